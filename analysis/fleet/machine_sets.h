/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Numbers the sets of machines of one size, so that episodes can try each of them once. */
#ifndef SQUALL_ANALYSIS_MACHINE_SETS_H
#define SQUALL_ANALYSIS_MACHINE_SETS_H

#include "sim/base/rng.h"

struct machine_sets {
    uint32_t machines; /* at most 64 */
    uint32_t size;
};

uint64_t machine_sets_count(struct machine_sets sets);
/* The mask of a set. Consecutive numbers go through all sets, in an order that the stream decides.
 */
uint64_t machine_sets_at(struct machine_sets sets, struct rng order, uint32_t number);

#endif
