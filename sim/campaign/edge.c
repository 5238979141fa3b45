/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The edge search assumes no monotonicity. If a trigger causes sustained overload and a longer one
 * does not, there are two edges, and both are found if a point between them was run. An
 * inconclusive run differs from every other, so its neighbours are run too. */
#include "sim/campaign/edge.h"

#include "analysis/metastability/tally.h"
#include "analysis/theory/experiment.h"
#include "sim/base/base.h"

enum edge_state { EDGE_OPEN, EDGE_RUNNING, EDGE_RUN };

void edge_init(struct edge *edge, struct arena *arena, uint32_t values, uint32_t sizes,
               uint64_t seeds)
{
    ASSERT(sizes > 0);
    const uint64_t lines = values * seeds;
    *edge = (struct edge){
        .points = arena_alloc_array(arena, lines * sizes, sizeof(*edge->points)),
        .size_count = sizes,
        .seed_count = seeds,
        .line_count = lines,
    };
}

static bool are_equal(const struct edge_point *one, const struct edge_point *other)
{
    return one->class != TALLY_UNDECIDED && one->class == other->class &&
           one->verdict == other->verdict;
}

/* Returns the first point from `from` on that was run, or size_count. */
static uint32_t find_run(const struct edge *edge, const struct edge_point *line, uint32_t from)
{
    while (from < edge->size_count && line[from].state != EDGE_RUN) {
        from++;
    }
    return from;
}

static bool is_running(const struct edge *edge, const struct edge_point *line)
{
    uint32_t at = 0;
    while (at < edge->size_count && line[at].state != EDGE_RUNNING) {
        at++;
    }
    return at < edge->size_count;
}

/* False: the line is complete. */
static bool find_next(const struct edge *edge, const struct edge_point *line, uint32_t *size)
{
    const uint32_t last = edge->size_count - 1;
    if (line[0].state != EDGE_RUN || line[last].state != EDGE_RUN) {
        *size = line[0].state != EDGE_RUN ? 0 : last;
        return true;
    }
    for (uint32_t low = 0; low < last;) {
        const uint32_t high = find_run(edge, line, low + 1);
        if (high - low > 1 && !are_equal(&line[low], &line[high])) {
            *size = low + (high - low) / 2;
            return true;
        }
        low = high;
    }
    return false;
}

static bool next(void *context, uint32_t *cell, uint64_t *seed_index)
{
    struct edge *edge = context;
    uint32_t live = 0;
    for (uint64_t i = edge->first_open; i < edge->line_count && live < edge->live_max; i++) {
        struct edge_point *line = &edge->points[i * edge->size_count];
        uint32_t size;
        if (is_running(edge, line)) {
            live++;
        } else if (find_next(edge, line, &size)) {
            line[size].state = EDGE_RUNNING;
            *cell = (uint32_t)(i / edge->seed_count) * edge->size_count + size;
            *seed_index = i % edge->seed_count;
            return true;
        } else if (i == edge->first_open) {
            edge->first_open++;
        }
    }
    return false;
}

static void on_verdict(void *context, uint32_t cell, uint64_t seed_index,
                       enum metastability verdict, enum arm_outcome doubled)
{
    struct edge *edge = context;
    const uint64_t line = cell / edge->size_count * edge->seed_count + seed_index;
    struct edge_point *point = &edge->points[line * edge->size_count + cell % edge->size_count];
    ASSERT(point->state == EDGE_RUNNING);
    const char *outcome = doubled == ARM_OUTCOME_COUNT ? "" : arm_outcome_name(doubled);
    const enum tally_class end = tally_class(metastability_name(verdict), outcome);
    *point = (struct edge_point){EDGE_RUN, (uint8_t)end, (uint8_t)verdict};
}

struct campaign_source edge_source(struct edge *edge, uint32_t jobs)
{
    const uint64_t runs = 2 + bisection_halvings(edge->size_count);
    edge->live_max = 2 * jobs + 2;
    return (struct campaign_source){next, on_verdict, edge, edge->line_count * runs};
}

void edge_alike(const struct edge *edge, uint64_t (*seeds)[METASTABILITY_COUNT])
{
    for (uint64_t i = 0; i < edge->line_count; i++) {
        const struct edge_point *line = &edge->points[i * edge->size_count];
        const uint64_t first = i / edge->seed_count * edge->size_count;
        uint32_t low = find_run(edge, line, 0);
        while (low < edge->size_count) {
            const uint32_t high = find_run(edge, line, low + 1);
            const bool is_between = high < edge->size_count && are_equal(&line[low], &line[high]);
            for (uint32_t at = low + 1; at < high && is_between; at++) {
                seeds[first + at][line[low].verdict]++;
            }
            low = high;
        }
    }
}
