/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ddmin algorithm. It tries the empty set, then halves, then quarters: each part alone, and
 * each complement. A subset that reproduces the failure is divided again. */
#include "sim/search/ddmin.h"

#include "sim/base/base.h"

/* Returns the start of a part. */
static uint32_t edge(const struct ddmin *ddmin, uint32_t part)
{
    return (uint32_t)((uint64_t)ddmin->count * part / ddmin->parts);
}

void ddmin_init(struct ddmin *ddmin, uint32_t count, struct arena *arena)
{
    *ddmin = (struct ddmin){
        .kept = arena_alloc_array(arena, count, sizeof(uint32_t)),
        .count = count,
        .parts = count > 0 ? 1 : 0,
    };
    for (uint32_t i = 0; i < count; i++) {
        ddmin->kept[i] = i;
    }
}

uint32_t ddmin_candidates(const struct ddmin *ddmin)
{
    /* With two parts, each part is the other's complement. */
    return ddmin->parts <= 2 ? ddmin->parts : 2 * ddmin->parts;
}

uint32_t ddmin_candidate(const struct ddmin *ddmin, uint32_t index, uint32_t *things)
{
    ASSERT(index < ddmin_candidates(ddmin));
    if (ddmin->parts == 1) {
        return 0;
    }
    const bool is_part = index < ddmin->parts;
    const uint32_t from = edge(ddmin, index % ddmin->parts);
    const uint32_t until = edge(ddmin, index % ddmin->parts + 1);
    uint32_t count = 0;
    for (uint32_t i = 0; i < ddmin->count; i++) {
        const bool is_inside = i >= from && i < until;
        if (is_inside == is_part) {
            things[count++] = ddmin->kept[i];
        }
    }
    return count;
}

void ddmin_answer(struct ddmin *ddmin, uint32_t index)
{
    const uint32_t parts = ddmin->parts;
    if (index == DDMIN_NONE) {
        const uint32_t finer = 2 * parts < ddmin->count ? 2 * parts : ddmin->count;
        ddmin->parts = parts < ddmin->count ? finer : 0;
        return;
    }
    ddmin->count = ddmin_candidate(ddmin, index, ddmin->kept);
    const uint32_t coarse = index < parts || parts < 3 ? 2 : parts - 1;
    ddmin->parts = ddmin->count > 1 ? coarse : 0;
}
