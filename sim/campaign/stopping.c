/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * To look often and to stop at the first good moment makes intervals too short, however many runs
 * there were before the first look (`make bench B=coverage` measures it). Looks are therefore few,
 * and the interval of a cell that may stop is wider by ESTIMATE_SEQUENTIAL, both when it is looked
 * at and when it is printed. A gate is made for looking after every run: it needs no such thing,
 * and is looked at in steps only so that workers have something to do. */
#include "sim/campaign/stopping.h"

#include "analysis/fleet/estimate_store.h"
#include "analysis/figures/gate.h"
#include "sim/base/base.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"

#include <stdlib.h>

#define POWER_MAX  50
#define RANK_USUAL (UINT64_C(1) << 63) /* a preferred cell lacks this bit */

uint64_t stopping_look(uint32_t power)
{
    ASSERT(power <= POWER_MAX);
    unsigned __int128 threes = 1;
    for (uint32_t i = 0; i < power; i++) {
        threes *= 3;
    }
    const unsigned __int128 twos = (unsigned __int128)1 << power;
    return (uint64_t)((threes + twos - 1) / twos);
}

/* The next look at more seeds than now; the last is at all of them. */
static void plan_look(struct stopping_cell *cell)
{
    const uint64_t now = cell->look;
    while (cell->look <= now && cell->power < POWER_MAX) {
        cell->power++;
        cell->look = stopping_look(cell->power);
    }
    cell->look = cell->look < cell->end ? cell->look : cell->end;
}

/* ---------------------------------------------------------------------------- cells that may run
 */

/* Seeds are the outer loop, cells the inner one. */
static bool is_before(const struct stopping *stopping, uint32_t left, uint32_t right)
{
    const uint64_t a = stopping->cells[left].next;
    const uint64_t b = stopping->cells[right].next;
    return a < b || (a == b && stopping->cells[left].rank < stopping->cells[right].rank);
}

static void sift_down(struct stopping *stopping, uint32_t at)
{
    uint32_t *heap = stopping->heap;
    const uint32_t cell = heap[at];
    for (uint32_t child = 2 * at + 1; child < stopping->heap_count; child = 2 * at + 1) {
        child +=
            child + 1 < stopping->heap_count && is_before(stopping, heap[child + 1], heap[child]);
        if (!is_before(stopping, heap[child], cell)) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = cell;
}

/* Puts a cell into the heap when one of its runs may start. */
static void make_ready(struct stopping *stopping, uint32_t index)
{
    struct stopping_cell *cell = &stopping->cells[index];
    const uint64_t limit = cell->look < cell->end ? cell->look : cell->end;
    if (cell->is_ready || cell->next >= limit) {
        return;
    }
    ASSERT(stopping->heap_count < stopping->plan->cell_count);
    cell->is_ready = true;
    uint32_t at = stopping->heap_count++;
    for (; at > 0 && is_before(stopping, index, stopping->heap[(at - 1) / 2]); at = (at - 1) / 2) {
        stopping->heap[at] = stopping->heap[(at - 1) / 2];
    }
    stopping->heap[at] = index;
}

/* ---------------------------------------------------------------------------------------- looks */

/* The cases of one service run together, so that its row of the outage table comes early. */
static void rank_cells(struct stopping *stopping)
{
    const struct cell *cells = stopping->plan->cells;
    for (uint64_t i = 0, first = 0; i < stopping->plan->cell_count; i++) {
        const struct run_spec *spec = &cells[i].spec;
        const uint64_t group = spec_case_start_ns(spec) == 0 ? 0
                               : spec->outage->service != NULL
                                   ? spec_group_of_service(spec, spec->outage->service)
                                   : NODE_SET_MAX;
        first = spec_cases_share_boot(spec, &cells[first].spec) ? first : i;
        stopping->cells[i].rank = RANK_USUAL + (((first * (NODE_SET_MAX + 1)) + group) << 32) + i;
    }
}

/* The seed chooses the node that is away. Web servers are identical, but any other program may have
 * roles that the scenario does not declare. */
static bool depends_on_chance(const struct run_spec *spec)
{
    const char *service = spec->outage->service;
    const struct spec_group *part = service != NULL ? spec_find_part(spec, service) : NULL;
    if (part == NULL) {
        return spec->outage->kind == OUTAGE_RANDOM;
    }
    const bool is_web =
        spec_runs_programs(part) && spec_program_of(part)->protocol == SPEC_PROTOCOL_HTTP &&
        spec_program_of(part)->roles.count == 0 && spec_program_of(part)->role_command[0] == '\0';
    return part->count - part->spare_count > 1 && !is_web;
}

uint64_t stopping_seed_count(const struct plan *plan, uint32_t cell)
{
    const struct run_spec *spec = &plan->cells[cell].spec;
    const uint64_t count = plan->seed_count;
    const bool omits_last =
        spec->outage != NULL && spec->outage->has_extra_seed && count > plan->regressions + 1 &&
        plan_seed(plan, count - 1) == spec->outage->extra_seed && !depends_on_chance(spec);
    return omits_last ? count - 1 : count;
}

const char *stopping_reason(const struct plan *plan)
{
    const struct run_spec *spec = &plan->cells[0].spec;
    return spec->outage != NULL           ? "their cases omit outages.extraSeed"
           : spec->metastability.has_gate ? "metastability.gate has decided"
                                          : "estimates have reached availability.precision";
}

void stopping_init(struct stopping *stopping, const struct plan *plan)
{
    *stopping = (struct stopping){.plan = plan};
    stopping->cells = calloc(plan->cell_count, sizeof(*stopping->cells));
    stopping->heap = calloc(plan->cell_count, sizeof(*stopping->heap));
    ASSERT(stopping->cells != NULL);
    ASSERT(stopping->heap != NULL);
    rank_cells(stopping);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct spec_fleet *fleet = &plan->cells[i].spec.fleet;
        struct stopping_cell *cell = &stopping->cells[i];
        cell->is_sequential =
            fleet->is_asked && fleet->is_sequential && fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE;
        cell->is_gated = gate_is_asked(&plan->cells[i].spec);
        cell->end = stopping_seed_count(plan, i);
        stopping->spared += plan->seed_count - cell->end;
        cell->look = cell->is_sequential && plan->seed_count > 1 ? 1 : plan->seed_count;
        if (cell->is_gated) {
            cell->look = STOPPING_STEP < plan->seed_count ? STOPPING_STEP : plan->seed_count;
        }
        make_ready(stopping, i);
    }
}

void stopping_go_blind(struct stopping *stopping, const uint64_t *ends)
{
    stopping->heap_count = 0;
    stopping->spared = 0;
    for (uint32_t i = 0; i < stopping->plan->cell_count; i++) {
        const uint64_t all = stopping_seed_count(stopping->plan, i);
        const uint64_t end = ends == NULL || ends[i] > all ? all : ends[i];
        stopping->cells[i] =
            (struct stopping_cell){.end = end, .look = end, .rank = stopping->cells[i].rank};
        make_ready(stopping, i);
    }
}

void stopping_prefer(struct stopping *stopping, uint32_t cell)
{
    stopping->cells[cell].rank &= ~RANK_USUAL;
    for (uint32_t at = stopping->heap_count / 2; at-- > 0;) {
        sift_down(stopping, at);
    }
}

void stopping_release(struct stopping *stopping)
{
    free(stopping->cells);
    free(stopping->heap);
    stopping->cells = NULL;
    stopping->heap = NULL;
}

bool stopping_next(struct stopping *stopping, uint32_t *cell, uint64_t *seed_index)
{
    ASSERT(cell != NULL);
    ASSERT(seed_index != NULL);
    if (stopping->heap_count == 0) {
        return false;
    }
    const uint32_t first = stopping->heap[0];
    struct stopping_cell *found = &stopping->cells[first];
    *cell = first;
    *seed_index = found->next++;
    if (found->next >= found->look || found->next >= found->end) {
        found->is_ready = false;
        stopping->heap_count--;
        stopping->heap[0] = stopping->heap[stopping->heap_count];
    }
    if (stopping->heap_count > 0) {
        sift_down(stopping, 0);
    }
    return true;
}

/* Is every service of the cell precise enough, by its first `look` seeds? */
static bool judge(const struct stopping *stopping, struct results *results, uint32_t index,
                  int64_t cell_id, bool *is_enough, struct err *err)
{
    const struct stopping_cell *cell = &stopping->cells[index];
    const struct spec_fleet *fleet = &stopping->plan->cells[index].spec.fleet;
    struct estimate_sums *sums = calloc(ESTIMATE_STORE_MAX, sizeof(*sums));
    uint64_t *seeds = calloc(cell->look, sizeof(*seeds));
    uint32_t count = 0;
    ASSERT(sums != NULL && seeds != NULL);
    for (uint64_t i = 0; i < cell->look; i++) {
        seeds[i] = plan_seed(stopping->plan, i);
    }
    qsort(seeds, cell->look, sizeof(*seeds), compare_u64);
    const struct estimate_seeds chosen = {seeds, cell->look};
    const bool is_fine = estimate_load(results, cell_id, &chosen, sums, &count, err);
    *is_enough = is_fine && count > 0;
    for (uint32_t i = 0; i < count; i++) {
        const bool is_early = !estimate_is_exact(sums[i].method) && cell->look < fleet->runs_min;
        *is_enough = *is_enough && !is_early &&
                     estimate_is_enough(&sums[i], (double)fleet->half_width_millionths / 1e6,
                                        (double)fleet->confidence_millionths / 1e6);
    }
    free(sums);
    free(seeds);
    return is_fine;
}

bool stopping_finish(struct stopping *stopping, struct results *results, uint32_t index,
                     int64_t cell_id, struct err *err)
{
    struct stopping_cell *cell = &stopping->cells[index];
    cell->finished++;
    ASSERT(cell->finished <= cell->next);
    if (!stopping_may_stop(cell) || cell->finished < cell->look || cell->look == cell->end) {
        return true;
    }
    bool is_enough = false;
    struct gate_outcome gate = {0};
    const struct asked_seeds seeds = {cell->look, plan_find_seed, stopping->plan, 0};
    const struct run_spec *spec = &stopping->plan->cells[index].spec;
    bool is_fine = cell->is_gated ? gate_judge(results, spec, cell_id, &seeds, &gate, err)
                                  : judge(stopping, results, index, cell_id, &is_enough, err);
    if (!is_fine) {
        return false;
    }
    is_enough |= cell->is_gated && gate.decision != SPRT_OPEN;
    if (is_enough) {
        stopping->spared += cell->end - cell->look;
        cell->end = cell->look;
    } else if (cell->is_gated) {
        uint64_t step = gate.more < STOPPING_STEP ? gate.more : STOPPING_STEP;
        cell->look = step < cell->end - cell->look ? cell->look + step : cell->end;
    } else {
        plan_look(cell);
    }
    make_ready(stopping, index);
    return true;
}
