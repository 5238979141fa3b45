/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The search for the edge of a map, on synthetic maps whose verdicts are all known. */
#include "sim/campaign/edge.h"

#include "sim/base/rng.h"
#include "tests/unit/harness.h"

#define VALUES    3
#define SIZES_MAX 40
#define SEEDS     2
#define CELLS_MAX (VALUES * SIZES_MAX)
#define UNDER_WAY 5

struct known {
    enum metastability verdicts[CELLS_MAX][SEEDS];
    bool is_run[CELLS_MAX][SEEDS];
    uint32_t runs;
};

/* A trigger sticks from a size on that is another one in each line. */
static void make_thresholds(struct known *known, uint32_t sizes, struct rng *rng)
{
    for (uint32_t line = 0; line < VALUES * SEEDS; line++) {
        const uint64_t threshold = rng_below(rng, sizes + 1);
        for (uint32_t i = 0; i < sizes; i++) {
            known->verdicts[line / SEEDS * sizes + i][line % SEEDS] =
                i < threshold ? METASTABILITY_STABLE : METASTABILITY_METASTABLE;
        }
    }
}

/* Answers come in another order than questions, several at a time. */
static void look_for(struct edge *edge, struct arena *arena, struct known *known, uint32_t sizes,
                     struct rng *rng)
{
    struct {
        uint32_t cell;
        uint64_t seed;
    } asked[UNDER_WAY];
    uint32_t count = 0;
    edge_init(edge, arena, VALUES, sizes, SEEDS);
    const struct campaign_source source = edge_source(edge, 2);
    for (;;) {
        while (count < UNDER_WAY &&
               source.next(source.context, &asked[count].cell, &asked[count].seed)) {
            REQUIRE(asked[count].cell < VALUES * sizes);
            CHECK(!known->is_run[asked[count].cell][asked[count].seed]);
            known->is_run[asked[count].cell][asked[count].seed] = true;
            known->runs++;
            count++;
        }
        if (count == 0) {
            return;
        }
        const uint32_t at = (uint32_t)rng_below(rng, count);
        const enum metastability verdict = known->verdicts[asked[at].cell][asked[at].seed];
        source.on_verdict(source.context, asked[at].cell, asked[at].seed, verdict,
                          verdict == METASTABILITY_METASTABLE ? ARM_STUCK : ARM_OUTCOME_COUNT);
        asked[at] = asked[--count];
    }
}

TEST(edge, every_threshold_is_found_and_the_rest_is_as_it_would_have_been)
{
    struct rng rng = rng_keyed(1, 2, 3, 4);
    for (uint32_t round = 0; round < 300; round++) {
        struct arena arena;
        struct edge edge;
        struct known known = {0};
        const uint32_t sizes = 1 + (uint32_t)rng_below(&rng, SIZES_MAX);
        arena_init(&arena);
        make_thresholds(&known, sizes, &rng);
        look_for(&edge, &arena, &known, sizes, &rng);
        uint64_t alike[CELLS_MAX][METASTABILITY_COUNT] = {{0}};
        edge_alike(&edge, alike);
        for (uint32_t cell = 0; cell < VALUES * sizes; cell++) {
            uint64_t stable = 0;
            uint64_t stuck = 0;
            for (uint32_t seed = 0; seed < SEEDS; seed++) {
                const bool is_stable = known.verdicts[cell][seed] == METASTABILITY_STABLE;
                stable += !known.is_run[cell][seed] && is_stable ? 1 : 0;
                stuck += !known.is_run[cell][seed] && !is_stable ? 1 : 0;
            }
            CHECK_EQUAL(alike[cell][METASTABILITY_STABLE], stable);
            CHECK_EQUAL(alike[cell][METASTABILITY_METASTABLE], stuck);
        }
        CHECK(known.runs <= edge_source(&edge, 1).expected);
        arena_release(&arena);
    }
}

TEST(edge, neighbours_of_what_tells_nothing_are_run)
{
    struct rng rng = rng_keyed(5, 6, 7, 8);
    struct arena arena;
    struct edge edge;
    struct known known = {0};
    arena_init(&arena);
    for (uint32_t cell = 0; cell < VALUES * SIZES_MAX; cell++) {
        const bool is_silent = cell / SIZES_MAX == 1 && cell % SIZES_MAX == SIZES_MAX - 1;
        known.verdicts[cell][0] = is_silent ? METASTABILITY_NONE : METASTABILITY_STABLE;
        known.verdicts[cell][1] = METASTABILITY_UNSTABLE;
    }
    look_for(&edge, &arena, &known, SIZES_MAX, &rng);
    uint64_t alike[CELLS_MAX][METASTABILITY_COUNT] = {{0}};
    edge_alike(&edge, alike);
    CHECK(known.is_run[2 * SIZES_MAX - 2][0]);
    CHECK_EQUAL(alike[2 * SIZES_MAX - 1][METASTABILITY_STABLE], 0);
    CHECK_EQUAL(alike[SIZES_MAX / 2][METASTABILITY_STABLE], 1);
    CHECK_EQUAL(alike[SIZES_MAX / 2][METASTABILITY_UNSTABLE], 1);
    CHECK_EQUAL(alike[0][METASTABILITY_UNSTABLE], 0); /* it was run */
    arena_release(&arena);
}
