/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the headline and the notes. Findings come first: failed checks, recovery and
 * availability. The reason for the exit status follows, unless a finding is that reason. Checks and
 * thresholds are said to pass only if the campaign has no failed or unknown claim.
 *
 * The first claim that a sentence cites also chooses the run for the replay and the diagram. */
#include "analysis/answer/answer.h"

#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/baseline.h"
#include "analysis/figures/setting_names.h"
#include "analysis/tables/outages.h"
#include "sim/base/base.h"
#include "sim/spec/interference.h"
#include "sim/spec/mix.h"
#include "sim/spec/program.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEADLINE_SENTENCES_MAX 3

static void append(struct answering *answering, bool is_headline, const char *format,
                   va_list arguments) __attribute__((format(printf, 3, 0)));

static void append(struct answering *answering, bool is_headline, const char *format,
                   va_list arguments)
{
    char *sentence = NULL;
    const int length = vasprintf(&sentence, format, arguments);
    ASSERT(length > 0);
    const char **text = is_headline ? &answering->answer.headline : &answering->answer.notes;
    *text = arena_printf(answering->arena, "%s%s%s%s", *text, **text != '\0' ? " " : "",
                         answer_capitalized(answering->arena, sentence),
                         sentence[length - 1] == '.' ? "" : ".");
    answering->headline_count += is_headline;
    free(sentence);
}

void answer_say(struct answering *answering, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    append(answering, false, format, arguments);
    va_end(arguments);
}

void answer_head(struct answering *answering, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    append(answering, answering->headline_count < HEADLINE_SENTENCES_MAX, format, arguments);
    va_end(arguments);
}

void answer_about(struct answering *answering, enum outcome_question question, uint32_t cell,
                  const struct outcome_claim *claim)
{
    if (!answering->has_subject) {
        answering->has_subject = true;
        answering->answer.question = question;
        answering->answer.cell = cell;
        answering->answer.claim = claim;
    }
}

const struct outcome_finding *answer_finding_of(const struct outcome *outcome,
                                                const struct outcome_claim *claim)
{
    const bool has_failed = claim->status == EXIT_CHECK_FAILED || claim->is_expected;
    for (uint32_t i = 0; has_failed && i < outcome->findings->count; i++) {
        const struct outcome_finding *finding = &outcome->findings->items[i];
        const char *name =
            claim->kind == OUTCOME_FINDING ? finding->signature : finding->example.reason;
        if (!finding->is_accepted && strcmp(name, claim->name) == 0 &&
            finding->example.standing.kind ==
                (claim->is_expected ? STANDING_EXPECTED : STANDING_HOLDS)) {
            return finding;
        }
    }
    return NULL;
}

static void follow_finding(struct answering *answering, const struct outcome_claim *claim)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_finding *finding = answer_finding_of(outcome, claim);
    if (finding == NULL) {
        return;
    }
    answering->answer.failure =
        arena_memdup(answering->arena, &finding->example, sizeof(finding->example));
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *other = &outcome->claims[i];
        if (other->cell == finding->example.cell && other->kind == claim->kind &&
            other->status == claim->status && strcmp(other->name, claim->name) == 0) {
            answering->answer.claim = other;
            answering->answer.cell = other->cell;
        }
    }
}

void answer_cite(struct answering *answering, enum outcome_question question,
                 const struct outcome_claim *claim)
{
    const bool is_first = !answering->has_subject;
    answering->is_status_explained |= claim->status == answering->outcome->status;
    answer_about(answering, question, claim->cell, claim);
    if (is_first) {
        follow_finding(answering, claim);
    }
}

/* ------------------------------------------------------------------------------ the exit status */

/* Did the scenario not run as written? Its results then describe another scenario. */
static bool is_about_setup(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_UNMET || claim->kind == OUTCOME_FAULT ||
           claim->kind == OUTCOME_LOAD || claim->kind == OUTCOME_INTERFERENCE ||
           claim->kind == OUTCOME_UNTESTED;
}

/* A cause ranks above its consequences. */
static uint32_t rank_of(const struct outcome_claim *claim)
{
    if (claim->kind == OUTCOME_INTERFERENCE &&
        interference_find(claim->topic) == INTERFERENCE_NOTHING_CHECKED) {
        return 7; /* it stops an outage test */
    }
    if (claim->kind == OUTCOME_SEEDS) {
        return 6;
    }
    if (claim->kind == OUTCOME_INTERFERENCE) {
        return 5;
    }
    if (is_about_setup(claim)) {
        return claim->kind == OUTCOME_UNMET || claim->kind == OUTCOME_UNTESTED ? 4 : 3;
    }
    if (claim->kind == OUTCOME_RUNS && strcmp(claim->topic, OUTCOME_INCONCLUSIVE) == 0) {
        return 2;
    }
    if (claim->kind == OUTCOME_RUNS) {
        /* The message of this claim is the stored reason of a run, which is an identifier. */
        const bool is_limit = interference_reach_of(claim->message) == REACH_CUT;
        return claim->status == EXIT_CHECK_FAILED || is_limit ? 2 : 0;
    }
    return 1;
}

/* The claim that best explains the exit status; NULL: the campaign passed. */
static const struct outcome_claim *decisive_claim(const struct outcome *outcome)
{
    const struct outcome_claim *best = NULL;
    for (uint32_t i = 0; i < outcome->claim_count && outcome->status != EXIT_HELD; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->status == outcome->status && (best == NULL || rank_of(claim) > rank_of(best))) {
            best = claim;
        }
    }
    return best;
}

/* No other sentence states a withdrawn result. This one names the first of them, and its doubt. */
static void say_withdrawn(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *first = NULL;
    bool *is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool));
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->withdrawn_by != NULL && claim->status == EXIT_UNKNOWN) {
            first = first != NULL ? first : claim;
            is_member[claim->cell] |= strcmp(claim->name, first->name) == 0 &&
                                      strcmp(claim->withdrawn_by, first->withdrawn_by) == 0;
        }
    }
    if (first != NULL && first != answering->answer.claim) {
        answer_say(answering, "%sthe %s '%s' failed, but squall withdrew that failure (%s)",
                   answer_with_all(answering, is_member), outcome_kind_name(first->kind),
                   first->name, first->withdrawn_by);
    }
}

/* --------------------------------------------------------------------------------- measurements */

/* Returns true if that holds for the whole campaign. A decision has excluded the failed cells. */
static bool say_no_success(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    bool *is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool));
    int64_t offered = 0;
    int64_t ok = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        is_member[i] =
            outcome->cells[i].offered > 0 && outcome->cells[i].ok == 0 &&
            answering->figures->cells[i].warmup_ns == 0 &&
            (answering->answer.decision == NULL || outcome->cells[i].status == EXIT_HELD);
        offered += is_member[i] ? outcome->cells[i].offered : 0;
        ok += outcome->cells[i].ok;
    }
    if (offered > 0) {
        answer_head(answering, "%sno request succeeded: all %lld failed",
                    answer_with_all(answering, is_member), (long long)offered);
    }
    return offered > 0 && ok == 0;
}

/* A known bug of the model's library must not pass for a property of the design. */
static void say_commit_stall(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    bool *is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool));
    bool has_any = false;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_INTERFERENCE &&
            interference_find(claim->topic) == INTERFERENCE_COMMIT_STALL) {
            const struct outcome_cell *cell = &outcome->cells[claim->cell];
            is_member[claim->cell] |= cell->status != EXIT_HELD ||
                                      cell->fail + cell->arms.stuck > 0 ||
                                      answering->answer.data->statements != NULL;
            has_any |= is_member[claim->cell];
        }
    }
    if (has_any && answering->answer.question != OUTCOME_ASKS_CORRECTNESS) {
        answering->headline_count = 0; /* it always has room for this */
        answering->named = NULL;
        answer_head(
            answering,
            "%sa known bug of libraft 0.15 stalled the commits, which 'groupCommit: true' avoids",
            answer_with_all(answering, is_member));
    }
}

/* Says nothing unless all thresholds were met wherever they were evaluated. */
static void say_thresholds_met(struct answering *answering, bool has_checks)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *first = NULL;
    bool are_met = true;
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_THRESHOLD) {
            are_met = are_met && !claim->is_open && !claim->is_expected;
            first = first == NULL ? claim : first;
            count++;
        }
    }
    if (first != NULL && are_met) {
        answer_cite(answering, OUTCOME_ASKS_THRESHOLD, first);
    }
    /* Thresholds for single configurations also pin down bad results, so they approve nothing. */
    if (first != NULL && are_met && !has_checks && !answer_compares_figures(answering)) {
        answer_head(answering, "%s met",
                    count > 1
                        ? "all thresholds were"
                        : arena_printf(answering->arena, "the threshold '%s' was", first->name));
    }
}

/* The section on the baseline has each change, and the seeds that an open one needs. */
static void say_baseline(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const char *words = "no regression was found";
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_BASELINE && strcmp(claim->topic, "worse") == 0) {
            words = arena_printf(answering->arena, "%s got worse, within the allowed limit",
                                 claim->name);
            break;
        }
        words = claim->kind == OUTCOME_BASELINE && claim->is_open
                    ? "the seeds are too few to rule out a change"
                    : words;
    }
    answer_head(answering, "compared with the baseline '%s', %s", answering->asked->baseline->name,
                words);
}

/* ----------------------------------------------------------------------------------- the answer */

/* The answer of an outage test includes its failed checks. */
static bool say_checks(struct answering *answering)
{
    return answer_outages(answering) || answer_failed_checks(answering);
}

/* What a campaign without a finding has shown. Figures that the scenario names come first. */
static void say_pass(struct answering *answering, bool is_decided, bool has_no_success)
{
    const struct outcome *outcome = answering->outcome;
    const struct question_metric *first = answering->answer.data->metrics;
    const bool is_sweep = outcome->cell_count > 1;
    const bool figures_lead =
        outcome->measurement_count > 0 && (is_sweep || (first != NULL && first->has_caption));
    if (figures_lead && !answering->has_edges) {
        answer_measurements(answering);
    }
    const bool has_checks = answer_passed_checks(answering);
    if (!figures_lead && (is_sweep || !has_checks) &&
        (outcome->measurement_count > 0 || !has_no_success)) {
        answer_measurements(answering);
    }
    if (!is_sweep && !has_checks && outcome->measurement_count == 0 &&
        outcome->cells->recovered == outcome->runs) {
        answer_head(answering, "the system recovered from the %s", answer_trigger(answering));
    }
    if (!is_decided) {
        say_thresholds_met(answering, has_checks);
    }
    answer_unchecked_recovery(answering);
}

static bool has_captions(const struct answering *answering)
{
    const struct question_metric *metric = answering->answer.data->metrics;
    while (metric != NULL && !metric->has_caption) {
        metric = metric->next;
    }
    return metric != NULL;
}

static void say_short_search(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct run_spec *spec = answering->asked->cells[0].spec;
    if (spec->mix != NULL && spec->outage == NULL && outcome->failing == 0 &&
        outcome->runs < SPEC_MIX_CYCLE) {
        answering->headline_count = 0; /* it always has room for this */
        answer_head(answering, "that is too few runs to rule out a bug: a search needs at least %d",
                    SPEC_MIX_CYCLE);
    }
}

static void say_results(struct answering *answering, const struct outcome_claim *decisive)
{
    const struct outcome *outcome = answering->outcome;
    /* An outage test has its own table, and its cases are no designs to compare. */
    const bool is_sweep =
        outcome->cell_count > 1 && outcome_table_of(outcome, &outages_table)->row_count == 0;
    const bool is_decided = is_sweep && answer_decision(answering);
    const bool has_no_success = say_no_success(answering);
    bool has_finding = say_checks(answering);
    has_finding |= answer_recovery(answering);
    has_finding |= answer_availability(answering);
    if (decisive != NULL) {
        if (!answering->is_status_explained) {
            answer_claim(answering, decisive);
        }
        return;
    }
    answer_known_bug(answering);
    if (!has_finding) {
        say_pass(answering, is_decided, has_no_success);
    } else if (is_decided && outcome->has_expected_failure && has_captions(answering)) {
        answer_measurements(
            answering); /* they tell the configurations apart that meet the checks */
    }
    say_short_search(answering);
    if (answering->asked->baseline != NULL) {
        say_baseline(answering);
    }
    if (answering->headline_count == 0) {
        answer_head(answering, "%s ended without a failure, but no check or threshold was tested",
                    answer_runs(answering, outcome->runs));
    }
}

/* A denial that causes no doubt is stored as a server's error, with its group as the subject. An
 * outage test has its own note on such errors. */
static void say_denial(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind != OUTCOME_UNMET || strcmp(claim->topic, "server-error") != 0 ||
            outcome->cells[claim->cell].status == EXIT_HELD) {
            continue;
        }
        const struct run_spec *spec = answering->asked->cells[claim->cell].spec;
        for (uint32_t k = 0; spec->outage == NULL && k < spec->group_count; k++) {
            if (strcmp(claim->name + strlen("server-error: "), spec->groups[k].name) == 0) {
                answer_say(answering, "%srequests were denied by %s",
                           answer_with(answering, claim->cell), claim->observed);
                return;
            }
        }
    }
}

/* A load that the scenario accepts as untested need not succeed after the faults. */
static bool has_waived_load(const struct run_spec *spec)
{
    const char *word = interference_row_of(INTERFERENCE_UNTESTED_LOAD)->word;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec_accepts(spec, word, spec->loads[i].name)) {
            return true;
        }
    }
    return false;
}

static void say_all(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *decisive = decisive_claim(outcome);
    if (outcome->status == EXIT_NONDETERMINISM) {
        answer_cite(answering, OUTCOME_ASKS_OTHER, decisive);
        answer_head(answering, "the system is not deterministic: %s", decisive->observed);
    } else if (outcome->status == EXIT_INTERRUPTED) {
        answer_cite(answering, OUTCOME_ASKS_OTHER, decisive);
        answer_head(answering, "the campaign was interrupted after %lld of %s",
                    (long long)outcome->runs, answer_total(answering, (int64_t)outcome->asked));
        answer_failed_checks(answering);
    } else if (answering->asked->cells[0].spec->regression.is_asked && decisive == NULL &&
               outcome->status == EXIT_HELD && !outcome->has_expected_failure) {
        answer_head(answering, "the regression test did not fail in %s",
                    answer_runs(answering, outcome->runs));
        answer_say(answering, "its faults and requests happened, %s",
                   has_waived_load(answering->asked->cells[0].spec)
                       ? "but the system may be dead, because `accept` has `untested-load`"
                       : "and the system is alive");
    } else if (decisive != NULL && (outcome->runs == 0 || is_about_setup(decisive))) {
        answer_claim(answering, decisive);
        say_checks(answering);
    } else {
        say_results(answering, decisive);
        answer_saturation(answering);
        say_denial(answering);
        if (outcome->inconclusive > 0 && decisive == NULL) {
            answer_say(answering, "%lld of %s %s inconclusive", (long long)outcome->inconclusive,
                       answer_total(answering, outcome->runs),
                       outcome->inconclusive == 1 ? "was" : "were");
        }
        if (outcome->missing > 0 && (decisive == NULL || decisive->kind != OUTCOME_SEEDS)) {
            const bool is_enough = outcome->needed == 0 && answering->asked->runs_min > 0;
            answer_say(answering, "%s%lld of %s were completed%s", is_enough ? "" : "only ",
                       (long long)outcome->runs, answer_total(answering, (int64_t)outcome->asked),
                       is_enough ? ", which meets --min-runs" : "");
        }
    }
    answer_provisional(answering);
}

struct outcome_answer answer_of(const struct outcome *outcome, const struct asked *asked,
                                const struct figures *figures, const struct outage_review *outages,
                                struct arena *arena)
{
    const bool is_reproduced = outcome->status == EXIT_HELD && outcome->has_expected_failure;
    struct answering answering = {
        .asked = asked,
        .figures = figures,
        .outages = outages,
        .outcome = outcome,
        .arena = arena,
        .answer = {.headline = "",
                   .notes = "",
                   .cell = OUTCOME_WHOLE,
                   .remark = is_reproduced ? "expected failure reproduced" : ""}};
    answering.answer.data = outcome->downtime_count > 0 ? question_of_estimates(&answering)
                                                        : question_of_runs(&answering);
    struct question *question = answering.answer.data;
    question->order = names_order(arena, question->positions, question->position_count);
    answer_unrun_programs(&answering);
    say_all(&answering);
    say_commit_stall(&answering);
    say_withdrawn(&answering);
    answer_state_figures(&answering);
    answer_rows(&answering);
    ASSERT(*answering.answer.headline != '\0');
    answering.answer.text =
        names_join_words(arena, answering.answer.headline, answering.answer.notes);
    return answering.answer;
}
