/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Computes how far a program may run ahead of the simulation (sim/process/shm/shm.h). This is the
 * lookahead of conservative parallel simulation: an event on another node usually affects this one
 * only through the network, so no earlier than one link latency later. Any other event may affect
 * it immediately. A feature that lets nodes interact faster needs a condition in lookahead.c. */
#ifndef SQUALL_SIM_LOOKAHEAD_H
#define SQUALL_SIM_LOOKAHEAD_H

#include "squall.h"

/* The pending timer for the program's own deadlines, which does not limit the lookahead. */
struct lookahead_timer {
    uint64_t tag;
    int64_t left_ns; /* negative: there is none */
};

struct lookahead {
    int64_t quiet_ns;      /* for which nothing affects the node; it may be too low, or 0 */
    int64_t delay_ns;      /* until then, a timer is handled exactly this long after it expires */
    int64_t send_quiet_ns; /* for which the data that it sends to a program does not affect it */
};

/* The result holds until the program produces other output, if the calling handler does nothing
 * else. */
struct lookahead lookahead_of(struct sq_env *env, struct lookahead_timer timer);

#endif
