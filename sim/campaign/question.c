/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The stopping rules (stopping.h) decide from a cell's seeds, in order, which runs it no longer
 * needs. This file repeats those decisions on the stored runs, without running anything. */
#include "sim/campaign/question.h"

#include "analysis/fleet/fleet_quorum.h"
#include "analysis/outcome/status.h"
#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/base/text.h"
#include "sim/campaign/stopping.h"
#include "sim/input/about.h"
#include "sim/input/redaction.h"
#include "sim/worker/run/runner.h"

const char *question_seeds(struct plan *plan)
{
    const char *text = "";
    uint64_t before = 0;
    for (uint32_t i = 0; i < plan->seed_range_count; i++) {
        const struct seed_range *range = &plan->seeds[i];
        const unsigned long long first = range->first;
        const unsigned long long last = range->first + range->count - 1;
        const char *mark = i == 0 ? "" : before == plan->regressions ? ";" : ",";
        text = first == last
                   ? arena_printf(&plan->arena, "%s%s%llu", text, mark, first)
                   : arena_printf(&plan->arena, "%s%s%llu..%llu", text, mark, first, last);
        before += range->count;
    }
    return text;
}

/* Counts the seeds that each cell does not need. */
static bool count_unneeded_seeds(struct plan *plan, const struct question_options *options,
                                 struct results *results, struct asked *asked, struct err *err)
{
    struct stopping stopping;
    stopping_init(&stopping, plan);
    bool is_fine = true;
    uint32_t cell;
    uint64_t index;
    for (uint32_t i = 0; i < plan->cell_count; i++) { /* the other cells need all seeds */
        stopping.cells[i].look = stopping_may_stop(&stopping.cells[i]) ? stopping.cells[i].look : 1;
    }
    while (is_fine && stopping_next(&stopping, &cell, &index)) {
        if (!stopping_may_stop(&stopping.cells[cell])) {
            continue;
        }
        const int64_t cell_id = options->cell_ids[cell];
        bool has = false;
        is_fine = results_has_run(results, cell_id, plan_seed(plan, index), &has, err) &&
                  (!has || stopping_finish(&stopping, results, cell, cell_id, err));
    }
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        asked->cells[i].spared = plan->seed_count - stopping.cells[i].end;
    }
    stopping_release(&stopping);
    return is_fine;
}

static const char *text_to_store(struct plan *plan)
{
    return host_view_is_rooted()
               ? arena_printf(&plan->arena, HOST_VIEW_MARK "%s", plan->canonical)
               : redaction_apply(scenario_file(plan->scenario), plan->canonical, &plan->arena);
}

static void add_captions(struct plan *plan, struct asked *asked)
{
    const struct yaml_node *map = yaml_find(scenario_tree(plan->scenario), "captions");
    const uint32_t count = map != NULL ? map->count : 0;
    struct asked_caption *captions = arena_alloc_array(&plan->arena, count + 1, sizeof(*captions));
    for (uint32_t i = 0; i < count; i++) {
        const char *text = about_text(map, map->keys[i]->text);
        if (*text != '\0') {
            captions[asked->caption_count++] =
                (struct asked_caption){map->keys[i]->text, arena_one_line(&plan->arena, text)};
        }
    }
    asked->captions = captions;
}

bool question_of_plan(struct plan *plan, const struct question_options *options,
                      struct results *results, struct asked *asked, struct err *err)
{
    ASSERT(plan->cell_count > 0);
    ASSERT(options->cell_ids != NULL);
    *asked = (struct asked){
        .scenario = plan->name,
        .file = host_view_name(plan->cells[0].spec.file),
        .summary = scenario_summary(plan->scenario),
        .description = plan->cells[0].spec.description,
        .yaml = text_to_store(plan),
        .seeds_text = question_seeds(plan),
        .seeds = {plan->seed_count, plan_find_seed, plan, plan->regressions},
        .cells = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*asked->cells)),
        .cell_count = plan->cell_count,
        .is_part = options->set_count > 0,
    };
    add_captions(plan, asked);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct cell *cell = &plan->cells[i];
        asked->cells[i] = (struct asked_cell){
            .id = options->cell_ids[i],
            .label = cell->label,
            .because = cell->because,
            .spec = &cell->spec,
            .sets = cell->sets,
            .set_count = cell->set_count,
            .replay = replay_command(&plan->arena, cell, options->sets, options->set_count,
                                     options->folder),
        };
        if (cell->spec.fleet.is_asked) {
            struct run_spec *spec = arena_memdup(&plan->arena, &cell->spec, sizeof(*spec));
            asked->cells[i].spec = spec;
            if (!fleet_load_quorums(results, asked->cells[i].id, &spec->fleet, &plan->arena, err)) {
                return false;
            }
        }
    }
    return count_unneeded_seeds(plan, options, results, asked, err);
}

bool question_keep(struct plan *plan, const int64_t *cell_ids, struct results *results,
                   struct err *err)
{
    ASSERT(plan->cell_count > 0);
    ASSERT(cell_ids != NULL);
    int *statuses = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*statuses));
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        statuses[i] = EXIT_UNKNOWN;
    }
    const struct results_outcome nothing = {.scenario = plan->name,
                                            .file = host_view_name(plan->cells[0].spec.file),
                                            .yaml = text_to_store(plan),
                                            .seeds = question_seeds(plan),
                                            .ended = "interrupted",
                                            .asked = plan->seed_count * plan->cell_count,
                                            .missing = plan->seed_count * plan->cell_count,
                                            .status = EXIT_UNKNOWN,
                                            .cell_ids = cell_ids,
                                            .cell_statuses = statuses,
                                            .cell_count = plan->cell_count};
    return results_set_outcome(results, &nothing, err);
}

bool question_is_asked(const void *plan, uint64_t seed)
{
    uint64_t index;
    return plan_find_seed(plan, seed, &index);
}
