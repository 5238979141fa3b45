/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A reorder buffer for results that arrive before those of earlier orders. */
#ifndef SQUALL_WORKER_HELD_H
#define SQUALL_WORKER_HELD_H

#include "sim/worker/pool.h"

struct held {
    struct vec items; /* struct held_item */
    uint64_t next;    /* number of the order whose result is due next */
};

void held_init(struct held *held);
void held_release(struct held *held);
void held_put(struct held *held, const struct delivery *delivery);
/* Takes the result that is due. With `is_last` (no more will arrive), takes the earliest one.
 * Returns false if there is none. Fills `result` and points delivery->result at it. */
bool held_take(struct held *held, bool is_last, struct run_result *result,
               struct delivery *delivery);

#endif
