/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Moves the origin of virtual time to the present, at the end of a run's startup phase
 * (sim/host/program/startup.h). Each function subtracts `ns` from the instants that its module has
 * stored, so that all intervals stay the same. A module that stores an instant during the startup
 * phase needs such a function. */
#ifndef SQUALL_SIM_REWIND_H
#define SQUALL_SIM_REWIND_H

#include <stdint.h>

struct net;
struct sched;
struct sched_event;
struct tcp;

/* INT64_MAX means "never" and stays unchanged. The result may be negative. */
static inline void rewind_instant(int64_t *instant_ns, int64_t ns)
{
    *instant_ns -= *instant_ns == INT64_MAX ? 0 : ns;
}

/* Sets the time to 0. Pending events keep their order and handles. Calls `visit` for each. */
void sched_rewind(struct sched *sched, void (*visit)(struct sched_event *event, int64_t ns));
/* Includes the packets and the TCP connections. */
void net_rewind(struct net *net, int64_t ns);
void tcp_rewind(struct tcp *tcp, int64_t ns);
/* Corrects the time in a pending event of a connection. Accepts any pending event. */
void tcp_rewind_event(struct sched_event *event, int64_t ns);

#endif
