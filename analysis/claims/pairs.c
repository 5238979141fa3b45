/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pairs runs with the baseline. Runs with the same digest are the same run, whatever a newer squall
 * measures in it, so the current values count on both sides. Their violations may still differ,
 * because models report those outside the events. */
#include "analysis/claims/pairs.h"

#include "analysis/measure/threshold.h"
#include "sim/base/base.h"
#include "sim/spec/boot.h"
#include "sim/spec/judging.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct pair {
    const struct baseline_run *before;
    const struct baseline_run *now;
};

/* Through the runs of a cell, by seed. */
struct walk {
    const struct vec *before;
    const struct vec *now;
    uint32_t next_before;
    uint32_t next_now;
    uint64_t only_before;
    uint64_t only_now;
};

static struct walk walk_of(const struct pairs *pairs, uint32_t cell)
{
    return (struct walk){.before = &pairs->baseline->runs.cells[cell].runs,
                         .now = &pairs->now.cells[cell].runs};
}

static bool next_pair(struct walk *walk, struct pair *pair)
{
    for (;;) {
        const bool has_before = walk->next_before < walk->before->count;
        const bool has_now = walk->next_now < walk->now->count;
        if (!has_before && !has_now) {
            return false;
        }
        pair->before = has_before ? vec_at(walk->before, walk->next_before) : NULL;
        pair->now = has_now ? vec_at(walk->now, walk->next_now) : NULL;
        if (!has_now || (has_before && pair->before->seed < pair->now->seed)) {
            walk->only_before += pair->before->is_asked ? 1 : 0;
            walk->next_before++;
        } else if (!has_before || pair->now->seed < pair->before->seed) {
            walk->only_now += pair->now->is_asked ? 1 : 0;
            walk->next_now++;
        } else {
            walk->next_before++;
            walk->next_now++;
            return true;
        }
    }
}

static bool is_same(const struct pair *pair)
{
    return pair->now->digest != 0 && pair->now->digest == pair->before->digest &&
           pair->now->violated == pair->before->violated;
}

/* ---------------------------------------------------------------------------------------- seeds */

/* The least common multiple of the cells' seeds per boot, or more than any campaign has seeds. */
static uint64_t find_block(const struct asked *asked)
{
    uint64_t block = 1;
    for (uint32_t i = 0; i < asked->cell_count && block < UINT32_MAX; i++) {
        const uint64_t step = block;
        while (block % spec_boot_size(asked->cells[i].spec) != 0) {
            block += step;
        }
    }
    return block;
}

static uint64_t block_of(const struct pairs *pairs, uint64_t seed)
{
    return seed == 0 ? 0 : (seed - 1) / pairs->block + 1;
}

/* Sorts, and keeps one of each. */
static void unite(struct vec *seeds)
{
    uint64_t *items = seeds->items;
    uint32_t kept = 0;
    vec_sort(seeds, compare_u64);
    for (uint32_t i = 0; i < seeds->count; i++) {
        if (kept == 0 || items[kept - 1] != items[i]) {
            items[kept++] = items[i];
        }
    }
    seeds->count = kept;
}

static void count_pairs(struct pairs *pairs)
{
    struct vec all; /* uint64_t */
    vec_init(&all, sizeof(uint64_t), UINT32_MAX);
    for (uint32_t cell = 0; cell < pairs->now.cell_count; cell++) {
        struct paired_cell *counts = &pairs->cells[cell];
        struct walk walk = walk_of(pairs, cell);
        struct pair pair;
        while (next_pair(&walk, &pair)) {
            counts->pairs++;
            counts->same += is_same(&pair) ? 1 : 0;
            const uint64_t block = block_of(pairs, pair.now->seed);
            vec_append(&all, &block);
            if (!is_same(&pair)) {
                vec_append(&pairs->seeds, &block);
            }
        }
        counts->only_before = walk.only_before;
        counts->only_now = walk.only_now;
        pairs->sum.pairs += counts->pairs;
        pairs->sum.same += counts->same;
    }
    unite(&all);
    unite(&pairs->seeds);
    pairs->alike = all.count - pairs->seeds.count;
    vec_release(&all);
}

/* The differences of a seed. */
static double *row_of(const struct pairs *pairs, uint64_t seed)
{
    const uint64_t block = block_of(pairs, seed);
    const uint64_t *found =
        bsearch(&block, pairs->seeds.items, pairs->seeds.count, sizeof(block), compare_u64);
    ASSERT(found != NULL);
    return pairs->differences +
           (size_t)(found - (const uint64_t *)pairs->seeds.items) * pairs->compared.count;
}

/* --------------------------------------------------------------------------------------- checks */

static uint32_t find_check(const struct pairs *pairs, const char *name)
{
    uint32_t i = 0;
    while (i < pairs->check_count &&
           strcmp(((struct compared *)vec_at(&pairs->compared, i))->name, name) != 0) {
        i++;
    }
    return i;
}

static void add_check(struct pairs *pairs, const char *name)
{
    if (find_check(pairs, name) == pairs->check_count) {
        const struct compared check = {
            .name = name, .cell = OUTCOME_WHOLE, .pairs = pairs->sum.pairs};
        vec_append(&pairs->compared, &check);
        pairs->check_count++;
    }
}

/* Lists the scenario's checks in order, and then other checks that were violated. */
static void list_checks(struct pairs *pairs, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word != SPEC_SOMETIMES) {
            add_check(pairs, spec->checks[i].name);
        }
    }
    const struct vec *const names[] = {&pairs->baseline->runs.checks, &pairs->now.checks};
    for (uint32_t side = 0; side < ARRAY_COUNT(names); side++) {
        for (uint32_t i = 0; i < names[side]->count; i++) {
            add_check(pairs, *(const char **)vec_at(names[side], i));
        }
    }
}

/* Violations of one side in a cell; those of runs that are the same are known from `now`. */
static void add_violations(struct pairs *pairs, const struct asked_cell *asked, uint32_t cell,
                           bool is_now)
{
    const struct baseline_runs *side = is_now ? &pairs->now : &pairs->baseline->runs;
    const struct vec *violations = &side->cells[cell].violations;
    for (uint32_t i = 0; i < violations->count; i++) {
        const struct baseline_violation *violation = vec_at(violations, i);
        const char *name = *(const char **)vec_at(&side->checks, violation->check);
        const struct pair pair = {
            baseline_find(&pairs->baseline->runs.cells[cell], violation->seed),
            baseline_find(&pairs->now.cells[cell], violation->seed)};
        if (pair.before == NULL || pair.now == NULL || asked_is_meant(asked, name)) {
            continue;
        }
        const uint32_t place = find_check(pairs, name);
        struct compared *check = vec_at(&pairs->compared, place);
        if (!is_same(&pair)) {
            double *difference = &row_of(pairs, violation->seed)[place];
            *difference += is_now ? 1 : -1;
            check->before += is_now ? 0 : 1;
            check->now += is_now ? 1 : 0;
            if (*difference > 0 && !check->has_example) {
                check->has_example = true;
                check->example_cell = cell;
                check->example_seed = violation->seed;
            }
        } else if (is_now) {
            check->before++;
            check->now++;
        }
    }
}

/* ------------------------------------------------------------------------------------- measured */

static void list_quantities(struct pairs *pairs)
{
    for (uint32_t cell = 0; cell < pairs->now.cell_count; cell++) {
        for (uint32_t i = 0; i < BASELINE_QUANTITIES; i++) {
            const struct compared compared = {.name = baseline_quantities[i].name,
                                              .cell = cell,
                                              .quantity = &baseline_quantities[i]};
            vec_append(&pairs->compared, &compared);
        }
    }
}

/* The values of a pair; false: it was not measured in both. */
static bool values_of(const struct pair *pair, const struct baseline_quantity *quantity,
                      double *before, double *now)
{
    const size_t place = (size_t)(quantity - baseline_quantities);
    *now = pair->now->values[place];
    *before = is_same(pair) ? *now : pair->before->values[place];
    return !isnan(*before) && !isnan(*now);
}

static void add_values(struct pairs *pairs, uint32_t cell)
{
    const uint32_t first = pairs->check_count + cell * BASELINE_QUANTITIES;
    struct walk walk = walk_of(pairs, cell);
    struct pair pair;
    while (next_pair(&walk, &pair)) {
        double *row = is_same(&pair) ? NULL : row_of(pairs, pair.now->seed);
        for (uint32_t i = 0; i < BASELINE_QUANTITIES; i++) {
            struct compared *compared = vec_at(&pairs->compared, first + i);
            double before;
            double now;
            if (values_of(&pair, compared->quantity, &before, &now)) {
                compared->pairs++;
                compared->before += before;
                compared->now += now;
                if (row != NULL) {
                    row[first + i] += now - before;
                }
            }
        }
    }
}

void pairs_list(const struct pairs *pairs, const struct compared *compared,
                struct boot_sample *sample)
{
    ASSERT(compared->quantity != NULL);
    struct walk walk = walk_of(pairs, compared->cell);
    struct pair pair;
    const bool is_share = threshold_is_share(&compared->quantity->as);
    while (next_pair(&walk, &pair)) {
        double before;
        double now;
        if (values_of(&pair, compared->quantity, &before, &now)) {
            boot_sample_add(sample, block_of(pairs, pair.now->seed), now - before,
                            is_share ? 1 : before);
        }
    }
}

/* --------------------------------------------------------------------------------------- public */

bool pairs_open(struct pairs *pairs, struct judging *judging)
{
    const struct asked *asked = judging->asked;
    struct arena *arena = &judging->outcome->arena;
    int64_t *ids = arena_alloc_array(arena, asked->cell_count, sizeof(*ids));
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        ids[i] = asked->cells[i].id;
    }
    *pairs = (struct pairs){.baseline = asked->baseline, .block = find_block(asked)};
    ASSERT(asked->baseline->runs.cell_count == asked->cell_count);
    if (!baseline_runs_load(&pairs->now, judging->query->results, ids, asked->cell_count,
                            judging->query->err)) {
        return false;
    }
    baseline_runs_mark(&pairs->now, &asked->seeds);
    pairs->cells = arena_alloc_array(arena, asked->cell_count, sizeof(*pairs->cells));
    vec_init(&pairs->seeds, sizeof(uint64_t), UINT32_MAX);
    vec_init(&pairs->compared, sizeof(struct compared), UINT32_MAX);
    count_pairs(pairs);
    list_checks(pairs, asked->cells[0].spec);
    list_quantities(pairs);
    pairs->differences =
        calloc((size_t)pairs->seeds.count * pairs->compared.count + 1, sizeof(*pairs->differences));
    ASSERT(pairs->differences != NULL);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        add_violations(pairs, &asked->cells[i], i, false);
        add_violations(pairs, &asked->cells[i], i, true);
        add_values(pairs, i);
    }
    return true;
}

void pairs_release(struct pairs *pairs)
{
    baseline_runs_release(&pairs->now);
    vec_release(&pairs->seeds);
    vec_release(&pairs->compared);
    free(pairs->differences);
}
