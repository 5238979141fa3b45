/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/machine_sets.h"

#include "sim/base/base.h"

uint64_t machine_sets_count(struct machine_sets sets)
{
    unsigned __int128 count = sets.size <= sets.machines;
    for (uint32_t i = 0; i < sets.size; i++) {
        count = count * (sets.machines - i) / (i + 1);
    }
    return (uint64_t)count;
}

static uint64_t common_divisor(uint64_t left, uint64_t right)
{
    while (right != 0) {
        const uint64_t rest = left % right;
        left = right;
        right = rest;
    }
    return left;
}

/* A step that is coprime to the count visits each rank of the combinatorial number system. */
uint64_t machine_sets_at(struct machine_sets sets, struct rng order, uint32_t number)
{
    const uint64_t count = machine_sets_count(sets);
    ASSERT(count > 0);
    const uint64_t first = rng_below(&order, count);
    uint64_t step = 1 + rng_below(&order, count);
    while (common_divisor(step, count) != 1) {
        step++;
    }
    uint64_t rank = (uint64_t)((first + (unsigned __int128)step * number) % count);
    uint64_t mask = 0;
    while (sets.size > 0) {
        ASSERT(sets.machines > 0 && sets.machines <= 64);
        sets.machines--;
        const uint64_t without = machine_sets_count(sets);
        if (rank >= without) {
            rank -= without;
            mask |= UINT64_C(1) << sets.machines;
            sets.size--;
        }
    }
    return mask;
}
