/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Matches cells with the baseline by label, and only if they are tested under the same conditions.
 * The system may differ, because that is the subject of the comparison. */
#include "sim/campaign/baseline_load.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/figures/downtime.h"
#include "analysis/results/freeze.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/campaign/derived_costs.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/stored.h"
#include "sim/core/engine.h"
#include "sim/spec/program.h"

#include <string.h>

#define ALONE_NAMED 3

/* Matches each cell of the plan with a cell of the stored campaign. The id is 0 if no stored cell
 * matches. */
struct matching {
    struct baseline *baseline;
    struct plan *plan;
    const struct stored *stored;
    int64_t *ids;
};

static void match_cell(struct matching *matching, uint32_t place, uint32_t found)
{
    struct baseline *baseline = matching->baseline;
    struct arena *arena = &matching->plan->arena;
    const struct asked_cell *asked = &matching->stored->asked.cells[found];
    struct text key;
    text_init(&key);
    if (identity_asks_otherwise(&matching->plan->cells[place].spec, asked->spec, &key)) {
        const char *name = matching->stored->asked.scenario;
        baseline->obstacles[place] =
            strcmp(name, matching->plan->name) == 0
                ? arena_printf(arena, "'%s' differs from the baseline", text_of(&key))
                : arena_printf(arena, "the baseline is from another scenario, '%s'", name);
    } else {
        matching->ids[place] = asked->id;
        baseline->is_sequential[place] = asked->spared > 0;
    }
    text_release(&key);
}

static void match_cells(struct matching *matching)
{
    struct baseline *baseline = matching->baseline;
    const struct plan *plan = matching->plan;
    const struct asked *asked = &matching->stored->asked;
    struct map labels; /* hash of a label -> its cell in the plan */
    struct text alone;
    uint32_t alone_count = 0;
    map_init(&labels);
    text_init(&alone);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        map_put(&labels, hash_text(plan->cells[i].label), i);
        baseline->obstacles[i] = "the baseline has no such configuration";
    }
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const uint64_t *place = map_find(&labels, hash_text(asked->cells[i].label));
        if (place != NULL) {
            baseline->obstacles[*place] = "";
            match_cell(matching, (uint32_t)*place, i);
        } else if (alone_count++ < ALONE_NAMED) {
            text_printf(&alone, "%s'%s'", alone.length == 0 ? "" : ", ", asked->cells[i].label);
        }
    }
    if (alone_count > ALONE_NAMED) {
        text_printf(&alone, " and %u more configurations", alone_count - ALONE_NAMED);
    }
    baseline->alone = text_finish(&alone, &matching->plan->arena);
    map_release(&labels);
}

static bool read_downtimes(const struct matching *matching, struct results *results,
                           struct err *err)
{
    struct baseline *baseline = matching->baseline;
    struct plan *plan = matching->plan;
    const struct asked *asked = &matching->stored->asked;
    struct outcome outcome;
    bool has_fleet = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        has_fleet |= matching->ids[i] != 0 && plan->cells[i].spec.fleet.is_asked;
    }
    if (!has_fleet) {
        return true;
    }
    if (!outcome_judge(results, asked, &outcome, err)) {
        return false;
    }
    baseline->downtimes =
        arena_alloc_array(&plan->arena, outcome.downtime_count + 1, sizeof(*baseline->downtimes));
    for (uint32_t i = 0; i < outcome.downtime_count; i++) {
        const struct outcome_downtime *row = &outcome.downtimes[i];
        uint32_t cell = 0;
        while (cell < plan->cell_count && matching->ids[cell] != asked->cells[row->cell].id) {
            cell++;
        }
        if (cell < plan->cell_count && !row->is_loss) {
            baseline->downtimes[baseline->downtime_count++] =
                (struct outcome_downtime){.cell = cell,
                                          .service = arena_strdup(&plan->arena, row->service),
                                          .seconds = downtime_sampled(row)};
        }
    }
    outcome_release(&outcome);
    return true;
}

static bool on_engine(void *context, const struct results_row *row)
{
    const struct matching *matching = context;
    const int64_t engine = row->values[1].integer;
    for (uint32_t i = 0; i < matching->plan->cell_count && engine != ENGINE_NUMBER; i++) {
        matching->baseline->has_other_engine |= engine > 0 &&
                                                matching->ids[i] == row->values[0].integer &&
                                                !asked_is_estimate(&matching->plan->cells[i].spec);
    }
    return true;
}

static bool read(struct matching *matching, struct results *results, struct err *err)
{
    struct baseline *baseline = matching->baseline;
    const uint32_t count = matching->plan->cell_count;
    struct stored stored;
    if (!results_freeze(results, err) || !stored_open(&stored, results, NULL, err)) {
        return false;
    }
    matching->stored = &stored;
    match_cells(matching);
    bool is_fine = read_downtimes(matching, results, err) && results_choose_all(results, err) &&
                   results_query(results, "SELECT cell_id, engine FROM cell_identity", NULL, 0,
                                 on_engine, matching, err);
    for (uint32_t i = 0; i < count && is_fine; i++) {
        is_fine = !spec_measures_cpu(&matching->plan->cells[i].spec) ||
                  host_speed_load(results, matching->ids[i], &baseline->hosts[i], err);
    }
    if (is_fine && !baseline->has_other_engine && derived_costs_apply(matching->plan)) {
        baseline->yaml = arena_strdup(&matching->plan->arena, stored.asked.yaml);
        is_fine =
            derived_costs_measure(results, matching->plan, matching->ids, &baseline->uses, err);
    }
    is_fine = is_fine && baseline_runs_load(&baseline->runs, results, matching->ids, count, err);
    if (is_fine) {
        baseline_runs_mark(&baseline->runs, &stored.asked.seeds);
    }
    matching->stored = NULL;
    stored_close(&stored);
    return is_fine;
}

bool baseline_load_open(struct baseline *baseline, const struct baseline_load_options *options,
                        struct plan *plan, struct err *err)
{
    ASSERT(plan->cell_count > 0);
    struct arena *arena = &plan->arena;
    struct matching matching = {
        .baseline = baseline,
        .plan = plan,
        .ids = arena_alloc_array(arena, plan->cell_count, sizeof(int64_t)),
    };
    *baseline = (struct baseline){
        .name = options->name,
        .alone = "",
        .is_chosen = options->is_chosen,
        .obstacles = arena_alloc_array(arena, plan->cell_count, sizeof(const char *)),
        .is_sequential = arena_alloc_array(arena, plan->cell_count, sizeof(bool)),
        .hosts = arena_alloc_array(arena, plan->cell_count, sizeof(struct host_speed)),
    };
    if (options->path == NULL) {
        for (uint32_t i = 0; i < plan->cell_count; i++) {
            baseline->obstacles[i] = "the baseline has no results for this scenario";
        }
        baseline_runs_init(&baseline->runs, plan->cell_count);
        return true;
    }
    struct results *results = results_open(options->path, RESULTS_READ, err);
    const bool is_read = results != NULL && read(&matching, results, err);
    results_close(results, NULL); /* nothing was written */
    const char *stale = is_read ? freshness_check(options->path, arena) : NULL;
    for (uint32_t i = 0; i < plan->cell_count && stale != NULL; i++) {
        baseline->obstacles[i] = stale;
    }
    return is_read;
}

void baseline_load_close(struct baseline *baseline)
{
    baseline_runs_release(&baseline->runs);
}
