/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of the recovery test: the configurations that did not recover, those that failed even
 * without the trigger, and those that recovered. */
#include "analysis/outcome/answer.h"

#include "analysis/metastability/metastability.h"
#include "sim/base/base.h"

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

/* Folds one trigger into `noun`, which becomes "trigger" if they are of several kinds. */
static const char *merge(const char *noun, const char *other)
{
    return noun == NULL || strcmp(noun, other) == 0 ? other : "trigger";
}

/* "process pause", "load spike" or "trigger" */
static const char *trigger_of(struct answering *answering)
{
    static const char *const actions[] = {
#define FAULT(action, kind, word, ...) [SPEC_ACTION_##action] = (word),
#include "sim/spec/fault.def"
    };
    const struct asked *asked = answering->judging->asked;
    const char *noun = NULL;
    for (uint32_t cell = 0; cell < asked->cell_count; cell++) {
        const struct run_spec *spec = asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->fault_count; i++) {
            if (spec->faults[i].is_trigger) {
                noun = merge(noun, answer_fault_noun(answering, actions[spec->faults[i].action]));
            }
        }
        for (uint32_t i = 0; i < spec->load_count; i++) {
            noun = spec->loads[i].is_trigger ? merge(noun, "load spike") : noun;
        }
    }
    return noun == NULL ? "trigger" : noun;
}

/* Cites the verdict claim of a member, preferably one that failed. */
static void cite(struct answering *answering, const struct subset *subset)
{
    const struct outcome *outcome = answering->outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && subset->is_member[claim->cell] &&
            claim->status == EXIT_CHECK_FAILED && metastability_description(claim->name) != NULL) {
            answer_cite(answering, OUTCOME_ASKS_RECOVERY, claim);
        }
    }
    answer_about(answering, OUTCOME_ASKS_RECOVERY, subset->first, NULL);
}

/* Names the most frequent kind of operation that stayed behind. */
static bool say_kind(struct answering *answering, const struct subset *subset)
{
    const char *kind = NULL; /* of operation */
    long long runs = 0;
    struct judging_rows row = judging_select(
        answering->judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, m.name, count(*) FROM run r CROSS JOIN metric m USING(run_id) "
        "WHERE m.name GLOB '" METASTABILITY_METRIC_KIND "*' GROUP BY r.cell_id, m.name "
        "ORDER BY 3 DESC, 2");
    while (judging_next(&row)) {
        const char *own = row.values[1].text + strlen(METASTABILITY_METRIC_KIND);
        if (subset->is_member[row.cell]) {
            kind = kind != NULL ? kind : judging_text(answering->judging, own);
            runs += strcmp(kind, own) == 0 ? row.values[2].integer : 0;
        }
    }
    if (kind != NULL) {
        answer_say(answering, "in %lld of %s, other operations recovered but %s did not", runs,
                   answer_total(answering, subset->runs), kind);
    }
    return kind != NULL;
}

static void say_not_recovered(struct answering *answering, const struct subset *subset)
{
    const struct outcome *outcome = answering->outcome;
    double observed_s = INFINITY; /* the shortest observation */
    int64_t degraded = 0;
    struct judging_rows row = judging_select(
        answering->judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, min(d.looked_ns)/1e9 FROM arm d CROSS JOIN run r USING(run_id) "
        "WHERE d.arm='doubled' AND d.outcome IN ('stuck', 'degraded') GROUP BY r.cell_id");
    while (judging_next(&row)) {
        observed_s =
            subset->is_member[row.cell] ? fmin(observed_s, row.values[1].real) : observed_s;
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        if (subset->is_member[i]) {
            degraded += outcome->cells[i].arms.verdicts[OUTCOME_DEGRADED];
        }
    }
    cite(answering, subset);
    answer_say(answering, "%sthe system did not %srecover from the %s%s in %lld of %s",
               answer_with_all(answering, subset->is_member), degraded > 0 ? "fully " : "",
               trigger_of(answering),
               observed_s >= 1 && isfinite(observed_s)
                   ? arena_printf(answering->arena, " within %.0f s", floor(observed_s))
                   : "",
               (long long)subset->matching, answer_total(answering, subset->runs));
}

/* Names the tier with the most attempts per request, if it at least doubles its load. */
static void say_retries(struct answering *answering, const struct subset *subset)
{
    enum { TIER = 0, ATTEMPTS_PER_REQUEST = 3 };
    const struct outcome *outcome = answering->outcome;
    const char *tier = NULL;
    double most = 2;
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        const bool is_tiers = strcmp(outcome->tables[i].schema->name, "tiers") == 0;
        for (const struct table_row *row = outcome->tables[i].first; is_tiers && row != NULL;
             row = row->next) {
            if (subset->is_member[row->cell] && row->values[ATTEMPTS_PER_REQUEST].number >= most) {
                tier = row->values[TIER].text;
                most = row->values[ATTEMPTS_PER_REQUEST].number;
            }
        }
    }
    if (tier != NULL) {
        answer_say(answering, "retries multiplied the load (%s: %.1f attempts per request)", tier,
                   most);
    }
}

static const char *seconds(struct answering *answering, double value)
{
    return arena_printf(answering->arena, value < 100 ? "%.3g s" : "%.0f s", value);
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
    const char *least = seconds(answering, cells[fastest].arms.recovery_s);
    const char *most = seconds(answering, cells[slowest].arms.recovery_s);
    const char *time = least;
    if (strcmp(least, most) != 0) {
        time = is_first ? arena_printf(answering->arena, "%s (%s) to %s (%s)", least,
                                       cells[fastest].name, most, cells[slowest].name)
                        : arena_printf(answering->arena, "%s to %s", least, most);
    }
    answer_about(answering, OUTCOME_ASKS_RECOVERY, slowest, NULL);
    answer_say(answering, "%s%s in %lld of %s, %safter %s",
               answer_with_all(answering, subset->is_member),
               is_first ? arena_printf(answering->arena, "the system recovered from the %s",
                                       trigger_of(answering))
                        : "it recovered",
               (long long)subset->matching, answer_total(answering, subset->runs),
               subset->matching > 1 ? "on average " : "", time);
    const struct spec_metastability *asked =
        &answering->judging->asked->cells[slowest].spec->metastability;
    if (asked->is_within_required && cells[slowest].fail > 0 &&
        cells[slowest].arms.recovery_s * 1e9 > (double)asked->within_ns) {
        cite(answering, subset);
        answer_say(answering, "that is too late, because the scenario allows %s",
                   seconds(answering, (double)asked->within_ns / 1e9));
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
    if (stuck.matching > 0 && unstable.matching + recovered.matching == 0 &&
        !say_kind(answering, &stuck)) {
        say_retries(answering, &stuck);
    }
    if (unstable.matching > 0) {
        cite(answering, &unstable);
        answer_say(answering,
                   "%sthe system could not serve its load in %lld of %s, even without "
                   "the %s",
                   answer_with_all(answering, unstable.is_member), (long long)unstable.matching,
                   answer_total(answering, unstable.runs), trigger_of(answering));
    }
    if (recovered.matching > 0) {
        say_recovered(answering, &recovered, stuck.matching + unstable.matching == 0);
    }
    if (stuck.matching > 0) {
        answer_feedback(answering, stuck.first);
    }
    return stuck.matching + unstable.matching + recovered.matching > 0;
}
