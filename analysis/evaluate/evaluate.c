/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/evaluate/evaluate.h"

#include "analysis/answer/answer.h"
#include "analysis/claims/judging.h"
#include "analysis/doubt/doubts.h"
#include "analysis/evaluate/goodput.h"
#include "analysis/tables/tables.h"
#include "sim/base/base.h"

static void init_empty(struct outcome *outcome, const char *scenario, const char *file)
{
    *outcome = (struct outcome){.scenario = scenario,
                                .file = file,
                                .summary = "",
                                .description = "",
                                .seeds = "",
                                .digest = "",
                                .unanswered = "",
                                .conflicts = "",
                                .gone = "",
                                .explored = ""};
    arena_init(&outcome->arena);
}

static struct query begin(struct outcome *outcome, struct results *results,
                          const struct asked *asked, struct err *err)
{
    ASSERT(asked->cell_count > 0);
    init_empty(outcome, asked->scenario, asked->file);
    outcome->summary = asked->summary != NULL ? asked->summary : "";
    outcome->description = asked->description;
    outcome->seeds = asked->seeds_text;
    outcome->cell_count = asked->cell_count;
    outcome->is_estimate = true;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        outcome->is_estimate &= asked_is_estimate(asked->cells[i].spec);
    }
    return query_of(results, asked, &outcome->arena, err);
}

static bool evaluate(struct outcome *outcome, struct query query, bool has_points,
                     const struct point_ramp *ramps)
{
    struct outcome_cell *cells =
        arena_alloc_array(query.arena, outcome->cell_count, sizeof(*cells));
    outcome->cells = cells;
    struct figures figures;
    figures_init(&figures, &query, outcome, cells, ramps);

    struct judging judging;
    judging_init(&judging, outcome, cells, &figures, &query);
    judging.has_points = has_points;
    judging_make_claims(&judging);
    doubts_apply(&judging);
    judging_conclude(&judging);
    judging_release(&judging);

    const struct outage_review outages = tables_fill(outcome, &figures, &query);
    if (query.is_fine) {
        outcome->answer = answer_of(outcome, query.asked, &figures, &outages, &outcome->arena);
        goodput_load(outcome, &query);
    }
    figures_release(&figures);
    if (!query.is_fine) {
        outcome_release(outcome);
    }
    return query.is_fine;
}

bool outcome_judge(struct results *results, const struct asked *asked, struct outcome *outcome,
                   struct err *err)
{
    return evaluate(outcome, begin(outcome, results, asked, err), false, NULL);
}

bool outcome_judge_points(struct results *results, const struct asked *asked,
                          const struct point_ramp *ramps, struct outcome *outcome, struct err *err)
{
    return evaluate(outcome, begin(outcome, results, asked, err), true, ramps);
}

void outcome_init_failed(struct outcome *outcome, const char *scenario, const char *file,
                         int status)
{
    init_empty(outcome, scenario, file);
    outcome->status = status;
    outcome->tables = outcome_table_list(&outcome->arena, &outcome->table_count);
    outcome_set_error(outcome, "The scenario was not run.", 0);
}
