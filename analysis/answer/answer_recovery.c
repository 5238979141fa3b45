/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of the recovery test: the configurations that did not recover, those that failed even
 * without the trigger, and those that recovered. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/captions.h"
#include "analysis/figures/setting_names.h"
#include "analysis/metastability/mitigation_text.h"
#include "analysis/outcome/action_nouns.h"
#include "analysis/tables/outages.h"
#include "analysis/tables/utilization.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <string.h>

enum result { NOT_RECOVERED, UNSTABLE, RECOVERED };

/* The cells with one result. */
struct subset {
    bool *is_member;
    uint32_t first;
    int64_t runs;
    int64_t matching; /* runs with the result */
};

static int64_t runs_with(const struct outcome_arms *arms, enum result result)
{
    if (standing_is_withdrawn(arms->standing)) {
        return 0;
    }
    switch (result) {
    case NOT_RECOVERED:
        return arms->stuck;
    case UNSTABLE:
        return arms->verdicts[OUTCOME_UNSTABLE];
    case RECOVERED: /* a cell with another result is reported under that */
        return arms->stuck + arms->verdicts[OUTCOME_UNSTABLE] > 0 ? 0
                                                                  : arms->verdicts[OUTCOME_STABLE];
    }
    UNREACHABLE();
}

static struct subset subset_of(struct answering *answering, enum result result)
{
    const struct outcome *outcome = answering->outcome;
    struct subset subset = {
        .is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool))};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const int64_t matching = runs_with(&outcome->cells[i].arms, result);
        if (matching > 0) {
            subset.first = subset.matching == 0 ? i : subset.first;
            subset.is_member[i] = true;
            subset.runs += outcome->cells[i].runs;
            subset.matching += matching;
        }
    }
    return subset;
}

/* Folds one trigger into `noun`, which becomes "" if they are of several kinds. */
static const char *merge(const char *noun, const char *other)
{
    return noun == NULL || strcmp(noun, other) == 0 ? other : "";
}

const char *answer_trigger(struct answering *answering)
{
    const struct asked *asked = answering->asked;
    const char *noun = NULL;
    for (uint32_t cell = 0; cell < asked->cell_count; cell++) {
        const struct run_spec *spec = asked->cells[cell].spec;
        const bool is_test = spec->metastability.is_asked;
        for (uint32_t i = 0; i < spec->fault_count; i++) {
            const struct spec_fault *fault = &spec->faults[i];
            const bool is_spike = fault->action == SPEC_ACTION_SCALE && fault->factor > 1000000;
            const char *caption = captions_find(asked, fault->name);
            if (is_test ? fault->is_trigger
                        : spec->mix == NULL && spec_fault_is_temporary(spec, fault)) {
                noun = merge(noun, caption != NULL ? caption
                                   : is_spike
                                       ? "load spike"
                                       : answer_fault_noun(answering, action_word(fault->action)));
            }
        }
        for (uint32_t i = 0; i < spec->load_count; i++) {
            const bool is_spike = spec_load_has_rise(&spec->loads[i]) ||
                                  (is_test ? spec->loads[i].is_trigger
                                           : spec->mix == NULL && spec_load_is_surge(spec, i));
            noun = is_spike ? merge(noun, "load spike") : noun;
        }
    }
    return noun != NULL && noun[0] != '\0'                ? noun
           : asked->cells[0].spec->metastability.is_asked ? "trigger"
                                                          : "faults";
}

/* Cites the verdict claim of a member, preferably one that failed. */
static void cite(struct answering *answering, const struct subset *subset)
{
    const struct outcome *outcome = answering->outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && subset->is_member[claim->cell] &&
            claim->status == EXIT_CHECK_FAILED &&
            (check_has(claim->name, CHECK_OF_ARMS) ||
             question_repeats_recovery(answering, claim->name))) {
            answer_cite(answering, OUTCOME_ASKS_RECOVERY, claim);
        }
    }
    answer_about(answering, OUTCOME_ASKS_RECOVERY, subset->first, NULL);
}

/* Names the most frequent kind of operation that stayed behind. */
static void say_kind(struct answering *answering, const struct subset *subset)
{
    const char *kind = NULL; /* of operation */
    long long runs = 0;
    for (uint32_t i = 0; i < answering->figures->lagging.count; i++) {
        const struct lagging_kind *lagging = vec_at(&answering->figures->lagging, i);
        if (subset->is_member[lagging->cell]) {
            kind = kind != NULL ? kind : lagging->name;
            runs += strcmp(kind, lagging->name) == 0 ? lagging->runs : 0;
        }
    }
    if (kind != NULL) {
        answer_say(answering, "in %lld of %s, other operations recovered but %s did not", runs,
                   answer_total(answering, subset->runs), kind);
    }
}

/* False: the first cell has nothing of that sort. */
static bool say_hidden(struct answering *answering, const struct subset *subset, bool is_harm)
{
    const enum result_hidden hidden = answering->figures->cells[subset->first].hidden;
    if (hidden == RESULT_HIDDEN_NONE || (hidden != RESULT_HIDDEN_HARMLESS) != is_harm) {
        return false;
    }
    (is_harm ? answer_head : answer_say)(
        answering, "%s%s", answer_with(answering, subset->first),
        hidden == RESULT_HIDDEN_REPLICA
            ? "a replica stayed behind, even while the clients were served"
        : is_harm ? "the programs kept repeating extra work, even while the clients were served"
                  : "the programs kept doing extra work, which less load did not end and which "
                    "harmed no request");
    return true;
}

/* "" unless one mitigation had the same effect in all runs that did not recover. */
static const char *mitigation_of(struct answering *answering, const struct subset *subset)
{
    const struct outcome_cell *cells = answering->outcome->cells;
    const enum spec_probe probe = cells[subset->first].arms.probe;
    bool is_metastable = true;
    bool is_permanent = probe != SPEC_PROBE_NONE;
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        const struct outcome_arms *arms = &cells[i].arms;
        if (subset->is_member[i]) {
            is_metastable &=
                arms->probe == probe && arms->verdicts[OUTCOME_METASTABLE] == arms->stuck;
            is_permanent &=
                arms->probe == probe && arms->verdicts[OUTCOME_PERMANENT] == arms->stuck;
        }
    }
    const char *words = is_metastable ? "metastable, and ended" : "permanent, and continued";
    return is_metastable || is_permanent
               ? arena_printf(answering->arena, ": the failure is %s after %s", words,
                              mitigation_words_of(probe)->event)
               : "";
}

static void say_not_recovered(struct answering *answering, const struct subset *subset)
{
    const struct outcome *outcome = answering->outcome;
    double observed_s = INFINITY; /* the shortest observation */
    int64_t degraded = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        if (subset->is_member[i]) {
            observed_s = fmin(observed_s, answering->figures->cells[i].stuck_s);
            degraded += outcome->cells[i].arms.verdicts[OUTCOME_DEGRADED];
        }
    }
    cite(answering, subset);
    /* The summary of a diagnosis has no tables of the test, which show the bottleneck. */
    answering->has_collapse |= !answering->asked->cells[subset->first].spec->metastability.is_asked;
    /* A decision has named the system and the trigger. */
    const bool has_lead = answering->answer.decision != NULL && outcome->measurement_count == 0;
    answer_head(answering, "%s%s did not %srecover%s%s%s in %lld of %s%s",
                answer_with_all(answering, subset->is_member), has_lead ? "it" : "the system",
                degraded > 0 ? "fully " : "", has_lead ? "" : " from the ",
                has_lead ? "" : answer_trigger(answering),
                observed_s >= 1 && isfinite(observed_s)
                    ? arena_printf(answering->arena, " within %.0f s", floor(observed_s))
                    : "",
                (long long)subset->matching, answer_total(answering, subset->runs),
                mitigation_of(answering, subset));
}

/* Names the tier with the most attempts per request, if it at least doubles its load. */
static void say_retries(struct answering *answering, uint32_t cell)
{
    enum { TIER = 0, ATTEMPTS_PER_REQUEST = 3 };
    const union table_value *most = NULL;
    for (const struct table_row *row = outcome_table_of(answering->outcome, &tiers_table)->first;
         row != NULL; row = row->next) {
        if (row->cell == cell && row->values[ATTEMPTS_PER_REQUEST].number >=
                                     (most != NULL ? most[ATTEMPTS_PER_REQUEST].number : 2)) {
            most = row->values;
        }
    }
    if (most != NULL) {
        answer_say(answering, "%sretries multiplied the load (%s: %.1f attempts per request)",
                   answer_with(answering, cell), most[TIER].text,
                   most[ATTEMPTS_PER_REQUEST].number);
    }
}

/* A host that drops requests has a smaller backlog to recover from. */
static void say_full_queue(struct answering *answering, const struct subset *subset)
{
    bool *is_full =
        arena_alloc_array(answering->arena, answering->outcome->cell_count, sizeof(bool));
    bool has_any = false;
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        is_full[i] = subset->is_member[i] && answering->figures->cells[i].has_full_queue;
        has_any |= is_full[i];
    }
    if (has_any) {
        answer_say(
            answering,
            "%sa full queue (host.queue.limit) capped the backlog, which can shorten the recovery",
            answer_with_all(answering, is_full));
    }
}

/* `is_first`: no earlier sentence has named the system and the trigger. */
static void say_recovered(struct answering *answering, const struct subset *subset, bool is_first)
{
    const struct outcome_cell *cells = answering->outcome->cells;
    uint32_t fastest = subset->first;
    uint32_t slowest = subset->first;
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        if (subset->is_member[i]) {
            fastest = cells[i].arms.recovery_s < cells[fastest].arms.recovery_s ? i : fastest;
            slowest = cells[i].arms.recovery_s > cells[slowest].arms.recovery_s ? i : slowest;
        }
    }
    const char *least = question_duration(answering->arena, cells[fastest].arms.recovery_s);
    const char *most = question_duration(answering->arena, cells[slowest].arms.recovery_s);
    const char *time =
        strcmp(least, most) == 0 ? least : arena_printf(answering->arena, "%s to %s", least, most);
    answer_about(answering, OUTCOME_ASKS_RECOVERY, slowest, NULL);
    answer_head(answering, "%s%s in %lld of %s, %s", answer_with_all(answering, subset->is_member),
                is_first ? arena_printf(answering->arena, "the system recovered from the %s",
                                        answer_trigger(answering))
                         : "it recovered",
                (long long)subset->matching, answer_total(answering, subset->runs),
                cells[slowest].arms.recovery_s == 0
                    ? "at once"
                    : names_join_words(answering->arena,
                                       subset->matching > 1 ? "on average after" : "after", time));
    if (is_first && strcmp(least, most) != 0 &&
        answering->answer.data->metrics->source == QUESTION_RECOVERY) {
        answer_metric(answering, answering->answer.data->metrics);
    }
    const struct spec_metastability *asked = &answering->asked->cells[slowest].spec->metastability;
    if (question_recovers_late(answering, slowest)) {
        cite(answering, subset);
        answer_head(answering, "%s is too late, because the scenario allows %s",
                    strcmp(least, most) == 0 ? "that" : "the longest of these times",
                    question_duration(answering->arena, (double)asked->within_ns / 1e9));
    }
}

/* A load that fades out right after its peak ends any overload. */
void answer_unchecked_recovery(struct answering *answering)
{
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        const struct outcome_cell *cell = &answering->outcome->cells[i];
        const struct run_spec *spec = answering->asked->cells[i].spec;
        const bool is_harmed = (cell->offered - cell->ok) * UNITS_RATIO_ONE >
                               cell->offered * VERDICT_MARGIN_MILLIONTHS;
        const int64_t steady_ns = load_shape_steady_until_ns(spec);
        const bool fades_from_peak =
            spec->load_count > 0 && spec->loads[0].stage_count > 0 &&
            steady_ns < min_i64(spec_load_end(&spec->loads[0]), spec->limit_ns) &&
            (steady_ns == 0 || (spec->mix == NULL && !spec_has_temporary_trouble(spec)));
        if (is_harmed && fades_from_peak) {
            answer_say(answering,
                       "%sthe recovery was not checked, because no stage with a steady load "
                       "follows the peak",
                       answer_with(answering, i));
            return;
        }
    }
}

bool answer_recovery(struct answering *answering)
{
    const struct subset stuck = subset_of(answering, NOT_RECOVERED);
    const struct subset unstable = subset_of(answering, UNSTABLE);
    const struct subset recovered = subset_of(answering, RECOVERED);
    if (stuck.matching > 0) {
        say_not_recovered(answering, &stuck);
    }
    if (stuck.matching > 0 && !say_hidden(answering, &stuck, true)) {
        say_kind(answering, &stuck);
    }
    if (unstable.matching > 0) {
        cite(answering, &unstable);
        answer_head(answering,
                    "%sthe system could not serve its load in %lld of %s, even without "
                    "the %s",
                    answer_with_all(answering, unstable.is_member), (long long)unstable.matching,
                    answer_total(answering, unstable.runs), answer_trigger(answering));
    }
    const bool is_first = stuck.matching + unstable.matching == 0;
    if (recovered.matching > 0 && (is_first || answering->answer.decision == NULL)) {
        say_recovered(answering, &recovered, is_first);
    }
    if (recovered.matching > 0) {
        say_full_queue(answering, &recovered);
        say_hidden(answering, &recovered, false);
    }
    if (stuck.matching > 0) {
        const uint32_t cited = answering->answer.cell;
        const uint32_t cell =
            cited != OUTCOME_WHOLE && stuck.is_member[cited] ? cited : stuck.first;
        say_retries(answering, cell);
        answer_feedback(answering, cell);
    }
    return stuck.matching + unstable.matching + recovered.matching > 0;
}
