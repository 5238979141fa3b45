/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A reorder buffer for results that arrive before those of earlier orders. */
#ifndef SQUALL_WORKER_REORDER_BUFFER_H
#define SQUALL_WORKER_REORDER_BUFFER_H

#include "sim/worker/pool.h"

struct reorder_buffer {
    struct vec items; /* struct held_item */
    uint64_t next;    /* number of the order whose result is due next */
};

void reorder_buffer_init(struct reorder_buffer *held);
void reorder_buffer_release(struct reorder_buffer *held);
void reorder_buffer_put(struct reorder_buffer *held, const struct delivery *delivery);
/* Takes the result that is due. With `is_last` (no more will arrive), takes the earliest one.
 * Returns false if there is none. Fills `result` and points delivery->result at it. */
bool reorder_buffer_take(struct reorder_buffer *held, bool is_last, struct run_result *result,
                         struct delivery *delivery);

#endif
