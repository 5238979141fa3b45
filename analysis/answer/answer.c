/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the sentences of the answer. Findings come first: failed checks, recovery and
 * availability. The reason for the exit status follows, unless a finding is that reason. Checks and
 * thresholds are said to pass only if the campaign has no failed or unknown claim. */
#include "analysis/answer/answer.h"

#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/baseline.h"
#include "analysis/figures/setting_names.h"
#include "analysis/tables/outages.h"
#include "sim/base/base.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void answer_say(struct answering *answering, const char *format, ...)
{
    va_list arguments;
    char *sentence = NULL;
    va_start(arguments, format);
    const int length = vasprintf(&sentence, format, arguments);
    va_end(arguments);
    ASSERT(length > 0);
    const char *whole = arena_printf(answering->arena, "%s%s",
                                     answering->lead != NULL ? answering->lead : "", sentence);
    answering->lead = NULL;
    text_printf(&answering->text, "%s%s%s", answering->text.length > 0 ? " " : "",
                answer_capitalized(answering->arena, whole),
                sentence[length - 1] == '.' ? "" : ".");
    free(sentence);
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

void answer_cite(struct answering *answering, enum outcome_question question,
                 const struct outcome_claim *claim)
{
    answering->is_status_explained |= claim->status == answering->outcome->status;
    answer_about(answering, question, claim->cell, claim);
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

/* A failure elsewhere must not make a doubted configuration look safe. */
static void say_doubted_cell(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *best = NULL;
    for (uint32_t i = 0; i < outcome->claim_count && outcome->status != EXIT_UNKNOWN; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const bool is_doubt = claim->status == EXIT_UNKNOWN && claim->cell != OUTCOME_WHOLE &&
                              outcome->cells[claim->cell].status == EXIT_UNKNOWN;
        best = is_doubt && (best == NULL || rank_of(claim) > rank_of(best)) ? claim : best;
    }
    if (best != NULL) {
        answer_claim(answering, best);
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
        answer_say(answering, "%sno request succeeded: all %lld failed",
                   answer_with_all(answering, is_member), (long long)offered);
    }
    return offered > 0 && ok == 0;
}

/* What a model's passed checks cost. Real programs also fail requests while they start. */
static void say_errors(struct answering *answering)
{
    if (question_has_many_errors(&answering->outcome->cells[0]) &&
        !spec_has_programs(answering->asked->cells[0].spec)) {
        answer_measurements(answering);
    }
}

/* Says nothing unless all thresholds were met wherever they were evaluated. */
static void say_thresholds_met(struct answering *answering)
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
    /* Thresholds for single configurations also pin down bad results, so they approve nothing. */
    const struct run_spec *spec = answering->asked->cells[0].spec;
    bool is_by_cell = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        is_by_cell |= spec->thresholds[i].cell != NULL;
    }
    if (first != NULL && are_met) {
        answer_cite(answering, OUTCOME_ASKS_THRESHOLD, first);
        if (count == 1) {
            answer_say(answering, "%sthe threshold '%s' was met",
                       answer_with(answering, first->cell),
                       first->name + strlen(first->topic) + strlen(": "));
        } else if (!is_by_cell || answering->text.length == 0) {
            answer_say(answering,
                       is_by_cell ? "these are the results that the scenario's thresholds expect"
                                  : "all thresholds were met");
        }
    }
}

static const struct outcome_claim *find_change(const struct outcome *outcome, const char *topic)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (outcome->claims[i].kind == OUTCOME_BASELINE &&
            strcmp(outcome->claims[i].topic, topic) == 0) {
            return &outcome->claims[i];
        }
    }
    return NULL;
}

/* Adds the comparison with the baseline to the answer of a campaign that passed. */
static void say_baseline(struct answering *answering)
{
    const char *name = answering->asked->baseline->name;
    const struct outcome_claim *worse = find_change(answering->outcome, "worse");
    const struct outcome_claim *unclear = find_change(answering->outcome, "unclear");
    const struct outcome_claim *better = find_change(answering->outcome, "better");
    const struct outcome_claim *runs = find_change(answering->outcome, "runs");
    if (worse != NULL) {
        answer_say(answering, "%s%s got worse than in the baseline '%s', within the allowed limit",
                   answer_with(answering, worse->cell), worse->name, name);
    } else if (unclear != NULL && unclear->needed == 0) {
        answer_say(answering, "%s%s may differ from the baseline '%s': %s",
                   answer_with(answering, unclear->cell), unclear->name, name, unclear->observed);
    } else if (unclear != NULL) {
        answer_say(
            answering, "%s%s may differ from the baseline '%s': about %s would tell",
            answer_with(answering, unclear->cell), unclear->name, name,
            outcome_needed_text(answering->arena, unclear->needed, "seeds", unclear->boots_needed));
    } else if (runs != NULL && runs->is_open) {
        answer_say(answering, "the seeds are too few to compare metrics with the baseline '%s'",
                   name);
    } else if (better != NULL) {
        answer_say(answering, "no regression from the baseline '%s' was found, and %s%s improved",
                   name, answer_with(answering, better->cell), better->name);
    } else {
        answer_say(answering, "no regression from the baseline '%s' was found", name);
    }
}

/* ----------------------------------------------------------------------------------- the answer */

/* The answer of an outage test includes its failed checks. */
static bool say_checks(struct answering *answering)
{
    return answer_outages(answering) || answer_failed_checks(answering);
}

static void say_results(struct answering *answering, const struct outcome_claim *decisive)
{
    const struct outcome *outcome = answering->outcome;
    /* An outage test has its own table, and its cases are no designs to compare. */
    const bool is_outage_test = outcome_table_of(outcome, &outages_table)->row_count > 0;
    const bool is_sweep = outcome->cell_count > 1 && !is_outage_test;
    const bool names_metrics = answering->outcome->measurement_count > 0 && !is_outage_test;
    const bool is_decided = is_sweep && answer_decision(answering);
    const bool has_no_success = answering->lead == NULL && say_no_success(answering);
    bool has_finding = say_checks(answering);
    has_finding |= answer_recovery(answering);
    if (answering->lead != NULL) { /* only known bugs have failed */
        answer_say(answering, "the other configurations have failures");
    }
    has_finding |= answer_availability(answering);
    if (decisive != NULL) {
        answer_unrecovered(answering, decisive);
        if (!answering->is_status_explained) {
            answer_claim(answering, decisive);
        }
        if (is_sweep) {
            say_doubted_cell(answering);
        }
        return;
    }
    if (has_finding) {
        answer_known_bug(answering);
    }
    const bool has_figures =
        is_decided ? !has_finding : names_metrics || (!has_finding && !has_no_success);
    /* What differs between configurations, or has a caption, comes before what holds in all. */
    const struct question_metric *first = answering->answer.data->metrics;
    const bool figures_lead = is_sweep || (first != NULL && first->has_caption);
    if (has_figures && figures_lead) {
        answer_measurements(answering);
    }
    const bool has_checks = !has_finding && answer_passed_checks(answering);
    if (has_figures && !figures_lead && (names_metrics || !has_checks)) {
        answer_measurements(answering);
    } else if (has_figures && !figures_lead && outcome->cell_count == 1) {
        say_errors(answering);
    }
    if (!has_finding) {
        answer_slow_recovery(answering);
    }
    if (!has_finding && !is_decided) {
        say_thresholds_met(answering);
    }
    if (answering->asked->baseline != NULL) {
        say_baseline(answering);
    }
    if (answering->text.length == 0) {
        answer_say(answering, "%s ended without a failure, but no check or threshold was tested",
                   answer_runs(answering, outcome->runs));
    }
}

static void say_all(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *decisive = decisive_claim(outcome);
    if (outcome->status == EXIT_NONDETERMINISM) {
        answer_cite(answering, OUTCOME_ASKS_OTHER, decisive);
        answer_say(answering, "the system is not deterministic: %s", decisive->observed);
    } else if (outcome->status == EXIT_INTERRUPTED) {
        answer_cite(answering, OUTCOME_ASKS_OTHER, decisive);
        answer_say(answering, "the campaign was interrupted after %lld of %s",
                   (long long)outcome->runs, answer_total(answering, (int64_t)outcome->asked));
        answer_failed_checks(answering);
    } else if (answering->asked->cells[0].spec->regression.is_asked && decisive == NULL &&
               outcome->status == EXIT_HELD && !outcome->has_expected_failure) {
        answer_say(answering, "the regression test did not fail in %s",
                   answer_runs(answering, outcome->runs));
        answer_say(answering, "its faults and requests happened, and the system is alive");
    } else if (decisive != NULL && (outcome->runs == 0 || is_about_setup(decisive))) {
        answer_claim(answering, decisive);
        const bool is_load_untested =
            decisive->kind == OUTCOME_UNTESTED && decisive->cell != OUTCOME_WHOLE &&
            outcome->cells[decisive->cell].offered > 0 && outcome->cells[decisive->cell].ok == 0;
        if (!say_checks(answering) && is_load_untested && outcome->cell_count > 1) {
            answer_measurements(answering);
        }
    } else {
        say_results(answering, decisive);
        answer_saturation(answering);
        if (outcome->inconclusive > 0 && decisive == NULL) {
            answer_say(answering, "%lld of %s %s inconclusive", (long long)outcome->inconclusive,
                       answer_total(answering, outcome->runs),
                       outcome->inconclusive == 1 ? "was" : "were");
        }
        if (outcome->missing > 0 && (decisive == NULL || decisive->kind != OUTCOME_SEEDS)) {
            answer_say(answering, "only %lld of %s were completed", (long long)outcome->runs,
                       answer_total(answering, (int64_t)outcome->asked));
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
        .answer = {.cell = OUTCOME_WHOLE,
                   .remark = is_reproduced ? "expected failure reproduced" : ""}};
    answering.answer.data = outcome->downtime_count > 0 ? question_of_estimates(&answering)
                                                        : question_of_runs(&answering);
    struct question *question = answering.answer.data;
    question->order = names_order(arena, question->positions, question->position_count);
    text_init(&answering.text);
    answer_unrun_programs(&answering);
    say_all(&answering);
    say_withdrawn(&answering);
    ASSERT(answering.text.length > 0);
    answering.answer.text = text_finish(&answering.text, arena);
    return answering.answer;
}
