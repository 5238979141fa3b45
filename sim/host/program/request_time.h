/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the real CPU time of a node's typical request. It never affects the run. */
#ifndef SQUALL_SIM_REQUEST_TIME_H
#define SQUALL_SIM_REQUEST_TIME_H

#include <stdint.h>

#define REQUEST_TIME_WINDOWS 32

struct request_window {
    int64_t ns;
    int64_t count; /* of the requests */
};

/* It starts zeroed. */
struct request_time {
    struct request_window windows[REQUEST_TIME_WINDOWS];
    uint32_t last;   /* the open window */
    uint32_t merges; /* each has doubled the length of a window */
};

void request_time_add(struct request_time *time, struct request_window work);
/* All requests, and the time that they would take if each were typical. It reorders the windows. */
struct request_window request_time_typical(struct request_time *time);

#endif
