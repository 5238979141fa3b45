/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates each threshold in every cell that it applies to. Where a violation is expected, it is
 * only reported. A threshold that was evaluated in no cell proves nothing. */
#include "analysis/claims/judging.h"
#include "analysis/figures/compare.h"
#include "analysis/figures/crossing.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/error_budget.h"
#include "analysis/figures/replay_commands.h"
#include "analysis/fleet/data_loss.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/objective.h"

#include "sim/base/base.h"
#include "sim/spec/boot.h"
#include "sim/spec/interference.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* A threshold of one cell, on its way. */
struct limit {
    uint32_t cell;
    const struct spec_threshold *spec;
    struct threshold_data *data;
};

/* False: the threshold is not about this cell. */
static bool load_estimate(struct judging *judging, const struct limit *limit)
{
    const struct spec_estimate_tags *tags = &limit->spec->estimate;
    const struct asked_cell *cell = &judging->asked->cells[limit->cell];
    bool is_asked = (tags->machines == 0 || tags->machines == cell->spec->fleet.machines) &&
                    (tags->cell == NULL || strstr(cell->label, tags->cell) != NULL);
    if (is_asked && judging->query->is_fine) {
        judging->query->is_fine = threshold_data_load_estimate(
            limit->data, judging->query->results, cell->id, tags, &is_asked, judging->query->err);
    }
    if (is_asked && limit->data->has_estimate) {
        limit->data->episodes =
            outcome_episodes(judging->outcome, limit->cell, &limit->data->estimate);
    }
    limit->data->fleet = &cell->spec->fleet;
    struct spec_fleet fleet = cell->spec->fleet;
    fleet.objective.is_stated = true; /* the threshold is worth a large model */
    for (uint32_t i = 0; is_asked && i < fleet.service_count; i++) {
        if (limit->spec->limit.metric == THRESHOLD_MISSED_OBJECTIVE &&
            strcmp(fleet.services[i].name, tags->service) == 0) {
            limit->data->miss_chance = objective_miss_chance(&fleet, i, limit->data->episodes);
        }
    }
    return is_asked;
}

/* Loads the difference between the cell and the one that the threshold compares it with. */
static void load_difference(struct judging *judging, const struct limit *limit)
{
    const struct asked_cell *cells = judging->asked->cells;
    const struct compare_question question = {.left_id = cells[limit->cell].id,
                                              .right_id = cells[limit->spec->than_cell].id,
                                              .service = limit->spec->estimate.service};
    judging->query->is_fine =
        judging->query->is_fine &&
        threshold_data_load_difference(limit->data, judging->query->results, &question,
                                       &limit->spec->limit, judging->query->err);
}

/* Loads what the threshold looks at besides the runs. False: it is not about this cell. */
static bool load(struct judging *judging, const struct limit *limit)
{
    char metric[RESULT_METRIC_SIZE];
    if (limit->spec->hop.to != NULL) {
        judging->query->is_fine = threshold_data_load_hop(limit->data, judging->query->results,
                                                          judging->asked->cells[limit->cell].id,
                                                          limit->spec, judging->query->err);
        return judging->query->is_fine;
    }
    if (threshold_metric_of(limit->spec, metric, sizeof(metric)) && judging->query->is_fine) {
        judging->query->is_fine = threshold_data_load_values(limit->data, judging->query->results,
                                                             judging->asked->cells[limit->cell].id,
                                                             metric, judging->query->err);
    }
    if (limit->spec->limit.metric == THRESHOLD_FAILURES && judging->query->is_fine) {
        judging->query->is_fine = threshold_data_load_failed(
            limit->data, judging->query->results, judging->asked->cells[limit->cell].id,
            limit->spec->status, judging->query->err);
    }
    if (limit->spec->estimate.service != NULL && !load_estimate(judging, limit)) {
        return false;
    }
    if (limit->spec->than != NULL) {
        load_difference(judging, limit);
    }
    return judging->query->is_fine;
}

/* Points the claim of a crossed threshold to the run with the worst value. */
static void name_worst_run(struct judging *judging, const struct limit *limit,
                           struct outcome_claim *claim)
{
    struct crossing_run worst = {.is_found = false};
    const struct decompose_report *episodes = limit->data->episodes;
    const struct decompose_stuck *episode = NULL;
    if (limit->spec->estimate.service != NULL && episodes != NULL) {
        episode = limit->spec->limit.metric == THRESHOLD_DATA_LOSS
                      ? data_loss_of(limit->data->fleet, episodes, 0.95).first
                      : &episodes->worst;
    }
    if (episode != NULL && episode->label[0] != '\0') {
        claim->seed = episode->seed;
        claim->replay =
            query_replay_episode(judging->query, limit->cell, claim->seed, episode->label);
        const char *command = judging->asked->cells[limit->cell].replay;
        if (strchr(episode->label, '+') != NULL && command != NULL) {
            claim->replay = /* it has no stored digest */
                arena_printf(&judging->outcome->arena, "%s --seed 0x%016llx --episode %s", command,
                             (unsigned long long)claim->seed, episode->label);
        }
        return;
    }
    judging->query->is_fine =
        judging->query->is_fine &&
        crossing_find_worst(limit->spec, limit->data, judging->query->results,
                            judging->asked->cells[limit->cell].id, &worst, judging->query->err);
    if (worst.is_found) {
        claim->seed = worst.seed;
        claim->replay = query_replay(
            judging->query, limit->cell,
            arena_printf(&judging->outcome->arena, "0x%016llx", (unsigned long long)worst.seed));
    }
}

/* The doubt that has withheld an estimate which the threshold needs; NULL: none has. */
static const char *withheld_by(const struct judging *judging, const struct limit *limit)
{
    const struct outcome_cell *cells = judging->outcome->cells;
    const struct spec_threshold *spec = limit->spec;
    if (spec->estimate.service == NULL) {
        return NULL;
    }
    const char *own = cells[limit->cell].estimate.doubt;
    return own == NULL && spec->than != NULL ? cells[spec->than_cell].estimate.doubt : own;
}

/* Ruling out a small chance takes thousands of episodes, so the claim says how far they reach. */
static void bound_loss(struct arena *arena, const struct limit *limit, struct outcome_claim *claim)
{
    const struct data_loss loss = data_loss_of(limit->data->fleet, limit->data->episodes, 0.95);
    if (!threshold_holds(&limit->spec->limit, loss.interval.high)) {
        claim->observed =
            arena_printf(arena, "%s in %llu episodes, which rule out only %s",
                         loss.chance == 0 ? "no loss" : claim->observed,
                         (unsigned long long)loss.episodes, downtime_loss_bound(arena, &loss));
    }
}

static void claim_limit(struct judging *judging, const struct limit *limit,
                        const struct threshold_outcome *judged)
{
    static const int statuses[] = {EXIT_HELD, EXIT_THRESHOLD, EXIT_UNKNOWN};
    static const enum results_judgement judgements[] = {RESULTS_HELD, RESULTS_CROSSED,
                                                        RESULTS_UNSETTLED};
    const struct asked_cell *cells = judging->asked->cells;
    const struct asked_cell *cell = &cells[limit->cell];
    const struct spec_threshold *spec = limit->spec;
    struct arena *arena = &judging->outcome->arena;
    const bool is_expected = expects_violations(cell) && judged->verdict != THRESHOLD_HELD;
    char observed[THRESHOLD_OBSERVED_SIZE];
    threshold_write_observed(&spec->limit, limit->data, judged->observed, observed);
    struct outcome_claim claim = {
        .kind = OUTCOME_THRESHOLD,
        .cell = limit->cell,
        .threshold = spec,
        .topic = spec->text,
        .name = arena_printf(arena, "%s: %s", spec->text, spec->expression),
        .observed = query_text(judging->query, observed),
        .value = judged->observed,
        .needed = judged->trials_needed * spec_boot_size(cell->spec),
        .boots_needed = spec_shares_boots(cell->spec) ? judged->trials_needed : 0,
        .status = is_expected ? EXIT_HELD : statuses[judged->verdict],
        .is_expected = is_expected,
        .is_open = judged->verdict == THRESHOLD_UNDECIDED,
        .is_idle = isnan(judged->observed),
        .gap = judged->is_timed_out ? "client-timeout" : NULL,
        .names_cell = judged->reason == NULL && spec->than != NULL,
        .line = judging_line(judging, spec->place),
        .message =
            judged->reason != NULL ? judged->reason
            : spec->than == NULL
                ? ""
                : arena_printf(arena, "%s minus %s", judging->outcome->cells[limit->cell].name,
                               judging->outcome->cells[spec->than_cell].name),
    };
    if (spec->limit.aggregation == THRESHOLD_COUNT && judged->observed > 0 &&
        judging->outcome->cells[limit->cell].runs > 1) {
        claim.observed = arena_printf(arena, "%s per run on average", observed);
    }
    if (spec->limit.metric == THRESHOLD_DATA_LOSS && judged->verdict != THRESHOLD_CROSSED &&
        !isnan(judged->observed)) {
        bound_loss(arena, limit, &claim);
    }
    if (judged->verdict == THRESHOLD_CROSSED) {
        name_worst_run(judging, limit, &claim);
    }
    judging_claim(judging, claim);
    const struct results_threshold row = {cell->id, claim.name, judged->observed,
                                          judgements[judged->verdict],
                                          judging_line(judging, spec->place)};
    vec_append(&judging->thresholds, &row);
}

/* The requests of inconclusive runs count, but those runs add no confidence. */
static struct threshold_outcome judge_limit(const struct judging *judging,
                                            const struct limit *limit)
{
    const struct threshold *threshold = &limit->spec->limit;
    const struct outcome_cell *cell = &judging->outcome->cells[limit->cell];
    struct threshold_outcome judged = threshold_judge(threshold, limit->data);
    if (judged.verdict == THRESHOLD_HELD && threshold->confidence > 0 && cell->inconclusive > 0) {
        const struct threshold_outcome rest =
            threshold_judge_conclusive(threshold, limit->data, cell);
        if (rest.verdict != THRESHOLD_HELD) {
            judged.verdict = THRESHOLD_UNDECIDED;
            judged.interval = rest.interval;
            judged.trials_needed =
                rest.trials_needed + (rest.trials_needed > 0 ? (uint64_t)cell->inconclusive : 0);
        }
    }
    return judged;
}

/* `is_judged`: of the scenario's thresholds, by number; set where one is about this cell. */
static void judge_cell(struct judging *judging, uint32_t cell, bool *is_judged)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct threshold_data data;
    struct threshold_data scoped; /* of a region, a request or a hop */
    if (spec->threshold_count == 0 || !judging->query->is_fine) {
        return;
    }
    threshold_data_init(&data);
    threshold_data_init(&scoped);
    judging->query->is_fine = threshold_data_load(
        &data, judging->query->results, judging->asked->cells[cell].id, judging->query->err);
    for (uint32_t i = 0; i < spec->threshold_count && judging->query->is_fine; i++) {
        struct limit limit = {.cell = cell, .spec = &spec->thresholds[i], .data = &data};
        const bool is_of_runs = limit.spec->estimate.service == NULL && limit.spec->than == NULL;
        if (limit.spec->is_elsewhere && !is_of_runs) {
            continue;
        }
        if (limit.spec->hop.to != NULL) {
            limit.data = &scoped;
        } else if (limit.spec->scope != NULL) {
            limit.data = &scoped;
            judging->query->is_fine =
                threshold_data_load_region(&scoped, judging->query->results,
                                           judging->asked->cells[cell].id, limit.spec->scope,
                                           judging->query->err) &&
                threshold_data_load_waits(&scoped, judging->query->results,
                                          judging->asked->cells[cell].id, limit.spec->scope,
                                          judging->query->err);
        }
        if (!load(judging, &limit)) {
            continue;
        }
        struct threshold_outcome judged = judge_limit(judging, &limit);
        if (!limit.spec->is_elsewhere) {
            const char *doubt = withheld_by(judging, &limit);
            if (doubt != NULL) {
                judged = (struct threshold_outcome){
                    .verdict = THRESHOLD_UNDECIDED,
                    .observed = NAN,
                    .reason = arena_printf(&judging->outcome->arena,
                                           "the estimate is withheld (%s)", doubt)};
            }
            claim_limit(judging, &limit, &judged);
            is_judged[i] = true;
        }
        if (is_of_runs && !isnan(judged.observed)) {
            /* With more patience, more requests could have succeeded, and fewer failed. */
            const bool may_be_higher =
                judged.is_timed_out && limit.spec->limit.metric != THRESHOLD_FAILURES;
            const struct measurement measured = {
                .cell = cell,
                .threshold = limit.spec,
                .value = judged.observed,
                .is_crossed = !limit.spec->is_elsewhere && judged.verdict == THRESHOLD_CROSSED,
                .is_open = !limit.spec->is_elsewhere && judged.verdict == THRESHOLD_UNDECIDED,
                .is_lower_bound =
                    may_be_higher ||
                    threshold_is_cut_by_timeouts(&limit.spec->limit, limit.data, judged.observed)};
            vec_append(&judging->measurements, &measured);
        }
    }
    threshold_data_release(&data);
    threshold_data_release(&scoped);
}

/* A sweep looks for a configuration that meets the objective, so one is enough. */
static void judge_objective(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    const struct spec_objective *stated = NULL;
    enum budget_state best = BUDGET_MISSED;
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        const struct spec_objective *objective = &judging->asked->cells[i].spec->fleet.objective;
        if (objective->is_stated) {
            const enum budget_state state = error_budget_of_cell(judging->outcome, i, objective);
            best = state < best ? state : best;
            stated = objective;
        }
    }
    if (stated == NULL || best == BUDGET_MET || judging->outcome->downtime_count == 0) {
        return;
    }
    const char *text = error_budget_objective(arena, stated);
    const bool is_missed = best == BUDGET_MISSED;
    judging_claim(judging,
                  (struct outcome_claim){
                      .kind = OUTCOME_THRESHOLD,
                      .cell = OUTCOME_WHOLE,
                      .topic = OUTCOME_OBJECTIVE,
                      .name = arena_printf(arena, OUTCOME_OBJECTIVE ": %s", text),
                      .observed = !is_missed                       ? "not confirmed"
                                  : judging->asked->cell_count > 1 ? "missed by every configuration"
                                                                   : "missed",
                      .value = NAN,
                      .status = is_missed ? EXIT_THRESHOLD : EXIT_UNKNOWN,
                      .is_open = !is_missed,
                  });
}

void judge_limits(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    uint32_t count = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const uint32_t more = asked->cells[i].spec->threshold_count;
        count = more > count ? more : count;
    }
    bool *is_judged = calloc(count + 1, sizeof(*is_judged));
    ASSERT(is_judged != NULL);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        judge_cell(judging, i, is_judged);
    }
    const struct run_spec *first = asked->cells[0].spec;
    for (uint32_t i = 0; i < first->threshold_count && !asked->is_part; i++) {
        const struct spec_threshold *spec = &first->thresholds[i];
        if (!is_judged[i] && judging->query->is_fine) {
            judging_claim(judging, (struct outcome_claim){
                                       .kind = OUTCOME_THRESHOLD,
                                       .cell = OUTCOME_WHOLE,
                                       .topic = spec->text,
                                       .name = arena_printf(&judging->outcome->arena, "%s: %s",
                                                            spec->text, spec->expression),
                                       .observed = "applies to no configuration",
                                       .value = NAN,
                                       .status = EXIT_UNKNOWN,
                                       .line = judging_line(judging, spec->place),
                                   });
        }
    }
    free(is_judged);
    judge_objective(judging);
}
