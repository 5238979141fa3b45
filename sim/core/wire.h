/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A transmit queue with limited bandwidth. Messages leave it in order. A zeroed struct is an empty
 * queue without a length limit. */
#ifndef SQUALL_SIM_WIRE_H
#define SQUALL_SIM_WIRE_H

#include <stdint.h>

struct world;

struct wire {
    int64_t free_ns;     /* when the last queued message has left */
    int64_t *departures; /* with a limit: a ring of the times at which the queued messages leave */
    uint32_t limit;      /* messages; 0: unlimited */
    uint32_t capacity;
    uint32_t first;
    uint32_t count;
};

/* Queues a message now. Returns the time at which it has left; -1: the queue is full. The
 * bandwidth is in bytes per second, and must be positive. */
int64_t wire_depart(struct wire *wire, uint32_t size, struct world *world, int64_t bandwidth);
/* See sim/core/rewind.h. */
void wire_rewind(struct wire *wire, int64_t ns);

#endif
