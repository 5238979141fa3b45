/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Delta debugging on known predicates: it finds the minimal set with few tests. */
#include "sim/search/ddmin.h"
#include "tests/unit/harness.h"

#include "sim/base/rng.h"

#define THINGS 64

struct planted {
    uint64_t needed;    /* all of these ... */
    uint64_t or_needed; /* ... or all of those; 0: there is no other way */
    uint32_t questions;
};

static bool happens(struct planted *planted, const uint32_t *things, uint32_t count)
{
    uint64_t mask = 0;
    for (uint32_t i = 0; i < count; i++) {
        mask |= UINT64_C(1) << things[i];
    }
    planted->questions++;
    return (mask & planted->needed) == planted->needed ||
           (planted->or_needed != 0 && (mask & planted->or_needed) == planted->or_needed);
}

/* What is left of `count` things, as a mask. */
static uint64_t reduce(struct planted *planted, uint32_t count)
{
    struct arena arena;
    struct ddmin ddmin;
    uint32_t things[THINGS];
    arena_init(&arena);
    ddmin_init(&ddmin, count, &arena);
    while (ddmin_candidates(&ddmin) > 0) {
        uint32_t first = DDMIN_NONE;
        for (uint32_t i = 0; i < ddmin_candidates(&ddmin) && first == DDMIN_NONE; i++) {
            first = happens(planted, things, ddmin_candidate(&ddmin, i, things)) ? i : first;
        }
        ddmin_answer(&ddmin, first);
    }
    uint64_t mask = 0;
    for (uint32_t i = 0; i < ddmin.count; i++) {
        mask |= UINT64_C(1) << ddmin.kept[i];
    }
    arena_release(&arena);
    return mask;
}

TEST(ddmin, finds_nothing_where_nothing_is_needed)
{
    struct planted planted = {0};
    CHECK_EQUAL(reduce(&planted, 20), 0);
    CHECK_EQUAL(planted.questions, 1);
    CHECK_EQUAL(reduce(&planted, 0), 0);
    CHECK_EQUAL(planted.questions, 1);
}

TEST(ddmin, finds_exactly_what_is_needed_together)
{
    struct rng rng = rng_stream(1, "ddmin", 0, "needed");
    for (uint32_t round = 0; round < 500; round++) {
        const uint32_t count = 1 + (uint32_t)rng_below(&rng, THINGS);
        struct planted planted = {0};
        for (uint32_t i = 0; i <= round % 5; i++) {
            planted.needed |= UINT64_C(1) << rng_below(&rng, count);
        }
        CHECK_EQUAL(reduce(&planted, count), planted.needed);
        CHECK(planted.questions <= count * count + 3 * count + 1); /* the bound of the paper */
    }
}

TEST(ddmin, finds_a_single_one_in_logarithmic_time)
{
    struct planted planted = {.needed = UINT64_C(1) << 41};
    CHECK_EQUAL(reduce(&planted, THINGS), planted.needed);
    CHECK(planted.questions <= 13);
}

/* Of two ways it takes one, whole, and nothing of the other. */
TEST(ddmin, leaves_nothing_that_can_be_left_out_alone)
{
    struct rng rng = rng_stream(2, "ddmin", 0, "ways");
    for (uint32_t round = 0; round < 500; round++) {
        struct planted planted = {0};
        for (uint32_t i = 0; i < 3; i++) {
            planted.needed |= UINT64_C(1) << rng_below(&rng, THINGS);
            planted.or_needed |= UINT64_C(1) << rng_below(&rng, THINGS);
        }
        const uint64_t left = reduce(&planted, THINGS);
        CHECK(left == planted.needed || left == planted.or_needed);
    }
}
