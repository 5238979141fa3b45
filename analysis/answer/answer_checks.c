/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of the checks. A failure names one check: an unexpected failure before an expected
 * one, and corrupt data or lost writes before anything else. A pass names only checks that passed
 * in every run. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/answer/stale_reads.h"
#include "analysis/figures/captions.h"
#include "analysis/fleet/episode_choice.h"
#include "analysis/outcome/findings.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/lifecycle.h"

#include <math.h>
#include <string.h>

#define CHECKS_NAMED  3
#define FEW_SUCCESSES 0.5
#define COST_MIN      0.05 /* of the success rate, which a safe configuration gives up */

static enum outcome_question question_of(const struct outcome_claim *claim)
{
    return strcmp(claim->topic, "eventually") == 0 ? OUTCOME_ASKS_RECOVERY
                                                   : OUTCOME_ASKS_CORRECTNESS;
}

static const char *passed_phrase(struct answering *answering, const char *name)
{
    const struct check_phrases *phrases = stale_reads_phrases(answering->outcome, name);
    const struct asked *asked = answering->asked;
    int64_t except_ns = 0;
    for (uint32_t i = 0; i < asked->cell_count && strcmp(name, SPEC_LOST_WRITES_CHECK) == 0; i++) {
        for (uint32_t k = 0; k < asked->cells[i].spec->check_count; k++) {
            except_ns = max_i64(except_ns, asked->cells[i].spec->checks[k].except_last_ns);
        }
    }
    if (except_ns > 0) {
        char text[UNITS_BYTES];
        return arena_printf(answering->arena, "no crash lost an acknowledged write older than %s",
                            units_format_duration(except_ns, text, sizeof(text)));
    }
    return phrases != NULL ? phrases->passed
                           : arena_printf(answering->arena, "the check '%s' passed", name);
}

/* The rest of the signature that all failures of the check share; "": they differ. */
static const char *shared_symptom(const struct outcome_findings *findings, const char *check)
{
    const char *symptom = NULL;
    for (uint32_t i = 0; findings != NULL && i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (strcmp(finding->example.reason, check) == 0) {
            const bool is_prefix = strncmp(finding->signature, check, strlen(check)) == 0;
            symptom = symptom == NULL && is_prefix ? finding->signature + strlen(check) : "";
        }
    }
    return symptom != NULL ? symptom : "";
}

/* The summary does not wrap a quotation, so it must fit on one line. */
static const char *first_words(struct arena *arena, const char *text)
{
    enum { QUOTED_MAX = 90 };
    if (strlen(text) <= QUOTED_MAX) {
        return text;
    }
    int last_space = 0;
    int last_character = 0;
    for (int at = 0; at <= QUOTED_MAX - (int)strlen(" ..."); at++) {
        last_space = text[at] == ' ' ? at : last_space;
        last_character = text_character(text + at) > 0 ? at : last_character;
    }
    return arena_printf(arena, "%.*s ...", last_space > 0 ? last_space : last_character, text);
}

/* How processes have ended, which the name of their check does not tell; NULL: not known. */
static const char *end_phrase(struct answering *answering, const char *check)
{
    const char *symptom = shared_symptom(answering->outcome->findings, check);
    if (strcmp(check, SPEC_CRASH_PREFIX "SIGKILL") == 0 &&
        strstr(symptom, "out of memory") != NULL) {
        return "a process ran out of memory";
    }
    /* Other signatures, such as a sanitizer's, are no clause. */
    if (strcmp(check, SPEC_RUNS_CHECK) != 0 ||
        !(text_glob(" exited *", symptom) || text_glob(" was killed *", symptom))) {
        return NULL;
    }
    /* A signature hides the number in "was killed by signal N (SIGABRT)". */
    const char *line = symptom + strcspn(symptom, ":");
    const char *signal =
        text_glob(" was killed by signal N (*)*", symptom) ? strchr(symptom, '(') + 1 : NULL;
    const char *end = signal != NULL
                          ? arena_printf(answering->arena, " was killed by %.*s",
                                         (int)strcspn(signal, ")"), signal)
                          : arena_strndup(answering->arena, symptom, strcspn(symptom, ":;"));
    return *line == '\0' ? arena_printf(answering->arena, "a program%s", end)
                         : arena_printf(answering->arena, "a program%s after logging `%s`", end,
                                        first_words(answering->arena, line + strspn(line, ": ")));
}

const char *answer_failed_phrase(struct answering *answering, const char *name)
{
    const struct check_phrases *phrases = stale_reads_phrases(answering->outcome, name);
    const char *own = captions_of_check(answering->asked, name);
    own = own != NULL ? own : end_phrase(answering, name);
    if (own != NULL) {
        return own;
    }
    if (phrases != NULL) {
        return check_phrases_with_variant(answering->arena, phrases->failed, name);
    }
    return arena_printf(answering->arena, "the check '%s' failed", name);
}

/* ------------------------------------------------------------------------------------ failures */

/* The verdicts of the recovery test have their own sentences. */
static bool is_failed(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_CHECK && !check_has(claim->name, CHECK_OF_ARMS) &&
           (claim->status == EXIT_CHECK_FAILED || claim->is_expected);
}

static uint32_t rank_of(const struct answering *answering, const struct outcome_claim *claim)
{
    const bool is_cause = !figures_check(answering->figures, claim->cell, claim->name)->is_late;
    const struct outcome_finding *finding = answer_finding_of(answering->outcome, claim);
    return (claim->is_expected ? 0u : 8u) + (is_cause ? 4u : 0u) +
           (finding != NULL && finding->is_corruption ? 2u : 0u) +
           (strcmp(claim->name, SPEC_LOST_WRITES_CHECK) == 0 ? 1u : 0u);
}

static const struct outcome_claim *main_failure(const struct answering *answering)
{
    const struct outcome_claim *best = NULL;
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &answering->outcome->claims[i];
        if (is_failed(claim) && !question_repeats_recovery(answering, claim->name) &&
            (best == NULL || rank_of(answering, claim) > rank_of(answering, best))) {
            best = claim;
        }
    }
    return best;
}

/* One check's results in some of the cells. */
struct subset {
    bool *is_member;
    int64_t runs;
    int64_t violated;
    int64_t undecided;
    int64_t lost;
    int64_t acknowledged; /* writes; 0: not counted */
    int64_t settled;      /* of these: kept or lost */
    int64_t emptied;      /* runs */
    int64_t offered;
    int64_t ok;
    bool is_corruption;      /* only the runs that read a corrupt value count as violated */
    bool is_sample;          /* false: the runs cover every crash point */
    uint64_t missing_faults; /* the complement of check_row.preceding, for all of these cells */
};

static void add_cell(const struct answering *answering, uint32_t index, const char *check,
                     struct subset *subset)
{
    const struct check_row *row = figures_check(answering->figures, index, check);
    const struct outcome_cell *cell = &answering->outcome->cells[index];
    subset->is_member[index] = true;
    subset->runs += question_runs_tested(answering, index);
    subset->is_sample |= !question_is_exhaustive(answering, index);
    subset->offered += cell->offered;
    subset->ok += cell->ok;
    if (row == NULL) {
        return;
    }
    const struct outcome_writes writes =
        strcmp(check, SPEC_LOST_WRITES_CHECK) == 0 ? cell->writes : (struct outcome_writes){0};
    const int64_t lost = writes.acknowledged == 0                   ? row->lost
                         : answering->outcome->has_only_stale_reads ? writes.missed
                                                                    : writes.lost;
    subset->violated += subset->is_corruption ? cell->writes.corrupt_runs : row->violated;
    subset->undecided += row->unknown;
    subset->missing_faults |= ~row->preceding;
    subset->lost += lost;
    subset->acknowledged += writes.acknowledged;
    subset->settled += writes.kept + writes.lost;
    subset->emptied += writes.emptied_runs;
}

static bool passed_every_run(const struct answering *answering, const struct outcome_claim *claim)
{
    const struct outcome_cell *cell = &answering->outcome->cells[claim->cell];
    const struct check_row *row = figures_check(answering->figures, claim->cell, claim->name);
    return cell->status != EXIT_UNKNOWN && claim->status == EXIT_HELD && !claim->is_open &&
           row != NULL && row->violated + row->known == 0 &&
           row->runs >= cell->runs - cell->inconclusive;
}

/* A configuration in which another check failed must not be presented as safe. */
static bool has_other_failure(const struct answering *answering, const struct outcome_claim *claim)
{
    const struct outcome *outcome = answering->outcome;
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        const char *name = outcome->checks[i].name;
        const struct check_row *row = figures_check(answering->figures, claim->cell, name);
        if (row != NULL && row->violated > 0 && !check_has(name, CHECK_OF_ARMS)) {
            return true;
        }
    }
    return false;
}

/* The first claim of a check that passed in every run; NULL: it did not. */
static const struct outcome_claim *passed_claim(const struct outcome *outcome,
                                                const struct outcome_check *check)
{
    const bool is_clean = check->violated + check->known + check->unknown + check->idle == 0;
    const bool is_complete = check->runs >= outcome->runs - outcome->inconclusive;
    for (uint32_t i = 0; i < outcome->claim_count && is_clean && is_complete; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && !claim->is_open &&
            strcmp(claim->name, check->name) == 0) {
            return claim;
        }
    }
    return NULL;
}

static void say_stale_reads(struct answering *answering)
{
    const struct stale_reads runs = answering->figures->stale_reads;
    if (runs.stale > 0 && runs.stale == runs.failed) {
        answer_say(answering, "later reads returned some of these writes, %s",
                   runs.behind == 0 ? "so the reads may only have been stale"
                                    : "but others may be lost");
    } else if (runs.stale > runs.behind) {
        answer_say(answering, "in %s, the reads may only have been stale",
                   answer_runs(answering, runs.stale - runs.behind));
    }
}

/* "at least 3 of 70 acknowledged writes were lost", in all runs together. */
static const char *damage_of(struct answering *answering, const char *check,
                             const struct subset *failed)
{
    struct arena *arena = answering->arena;
    if (failed->is_corruption) {
        return "reads returned values that no client wrote";
    }
    if (failed->lost == 0) {
        return answer_failed_phrase(answering, check);
    }
    const bool are_writes = strcmp(check, SPEC_LOST_WRITES_CHECK) == 0;
    const bool is_missed = are_writes && answering->outcome->has_only_stale_reads;
    const bool is_exact =
        is_missed || (failed->acknowledged > 0 && failed->settled == failed->acknowledged);
    const char *amount =
        arena_printf(arena, "%s%s%s%s acknowledged %s%s", is_exact ? "" : "at least ",
                     answer_count(arena, failed->lost), failed->acknowledged > 0 ? " of " : "",
                     failed->acknowledged > 0 ? answer_count(arena, failed->acknowledged) : "",
                     are_writes                    ? "write"
                     : strcmp(check, "queue") == 0 ? "job"
                                                   : "element",
                     failed->lost == 1 && failed->acknowledged == 0 ? "" : "s");
    return is_missed
               ? arena_printf(arena, "reads missed %s,", amount)
               : arena_printf(arena, "%s %s lost,", amount, failed->lost == 1 ? "was" : "were");
}

/* ", after power loss": the faults that came before the violation in each of these runs. An
 * episode has none of the scenario's faults. */
static const char *after_text(struct answering *answering, const struct subset *failed,
                              const struct outcome_claim *chosen)
{
    struct decompose_class class_;
    if (episode_class_in(chosen->replay, &class_)) {
        return arena_printf(answering->arena, ", after %s", episode_event_of(&class_));
    }
    const char *faults = answer_some_faults(answering, ~failed->missing_faults, " and ");
    return *faults == '\0' ? ""
                           : arena_printf(answering->arena, ", %safter %s",
                                          failed->violated > 1 ? "each time " : "", faults);
}

static bool has_died_without_disk(const struct outcome_findings *findings)
{
    bool has_died = false;
    for (uint32_t i = 0; findings != NULL && i < findings->count; i++) {
        const struct outcome_failure *example = &findings->items[i].example;
        struct decompose_class class_;
        has_died |= !findings->items[i].is_accepted && check_has(example->reason, CHECK_DEATH) &&
                    episode_class_in(example->replay, &class_) &&
                    class_.failure == SPEC_FAILURE_DISK;
    }
    return has_died;
}

/* ", but only 73% of the requests succeeded", if that is below the limit. */
static const char *cost_of(struct arena *arena, const struct subset *subset, double limit)
{
    const double success = (double)subset->ok / (double)subset->offered;
    return success < limit ? arena_printf(arena, ", but only %s of the requests succeeded",
                                          question_percent(arena, success))
                           : "";
}

/* The configurations that avoid the failure, and what that costs. */
static void say_control(struct answering *answering, const struct outcome_claim *chosen,
                        const struct subset *failed)
{
    const struct outcome *outcome = answering->outcome;
    struct subset passed = {
        .is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool))};
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && strcmp(claim->name, chosen->name) == 0 &&
            passed_every_run(answering, claim) && !has_other_failure(answering, claim)) {
            add_cell(answering, claim->cell, claim->name, &passed);
        }
    }
    /* A check that every run has, such as that for crashes, has no claim where it passed. */
    const bool has_claims = passed.runs > 0;
    for (uint32_t i = 0; i < outcome->cell_count && !has_claims; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (cell->status == EXIT_HELD && cell->pass == cell->runs &&
            !spec_has_check(answering->asked->cells[i].spec, chosen->name)) {
            add_cell(answering, i, chosen->name, &passed);
        }
    }
    if (passed.runs > 0) {
        answer_head(answering, "%s%s in %s%s%s", answer_with_all(answering, passed.is_member),
                    !has_claims ? "no check failed"
                    : captions_of_check(answering->asked, chosen->name) != NULL
                        ? "that did not happen"
                        : passed_phrase(answering, chosen->name),
                    answer_runs(answering, passed.runs),
                    passed.is_sample ? "" : ", which cover every crash point",
                    cost_of(answering->arena, &passed,
                            fmax(FEW_SUCCESSES,
                                 ((double)failed->ok / (double)failed->offered) - COST_MIN)));
    }
}

/* An example may ask about either of two failures that it expects. */
static void say_other_failure(struct answering *answering, const struct outcome_claim *chosen)
{
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &answering->outcome->claims[i];
        const struct check_row *row =
            claim->cell == chosen->cell && claim->is_expected && is_failed(claim)
                ? figures_check(answering->figures, claim->cell, claim->name)
                : NULL;
        if (row != NULL && row->violated > 0 && strcmp(claim->name, chosen->name) != 0) {
            answer_head(answering, "%s in %s", answer_failed_phrase(answering, claim->name),
                        answer_runs(answering, row->violated));
            return;
        }
    }
}

bool answer_failed_checks(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_claim *chosen = main_failure(answering);
    if (chosen == NULL) {
        return false;
    }
    const struct outcome_finding *finding = answer_finding_of(outcome, chosen);
    struct subset failed = {
        .is_member = arena_alloc_array(answering->arena, outcome->cell_count, sizeof(bool)),
        .is_corruption = finding != NULL && finding->is_corruption};
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (is_failed(claim) && strcmp(claim->name, chosen->name) == 0 &&
            claim->is_expected == chosen->is_expected &&
            (!failed.is_corruption || outcome->cells[claim->cell].writes.corrupt_runs > 0)) {
            add_cell(answering, claim->cell, claim->name, &failed);
        }
    }
    const struct check_row *row = figures_check(answering->figures, chosen->cell, chosen->name);
    const bool is_partial = row != NULL && row->is_partial;
    answer_cite(answering, question_of(chosen), chosen);
    const char *after = after_text(answering, &failed, chosen);
    answer_head(answering, "%s%s in %lld of %s%s", answer_with_all(answering, failed.is_member),
                is_partial ? PARTIAL_RECOVERY_PHRASE : damage_of(answering, chosen->name, &failed),
                (long long)failed.violated, answer_total(answering, failed.runs), after);
    if (failed.emptied > 0) {
        answer_head(answering, "the store was then empty in %s",
                    answer_runs(answering, failed.emptied));
    }
    const bool is_only_cell = failed.runs == question_runs_tested(answering, chosen->cell);
    const bool control_needs_room = outcome->cell_count > 1 && failed.emptied > 0;
    if (is_only_cell && !control_needs_room) {
        say_other_failure(answering, chosen);
    }
    if (answering->answer.decision == NULL) {
        say_control(answering, chosen, &failed);
    }
    if (has_died_without_disk(outcome->findings)) {
        answer_say(answering, "a member cannot rejoin after a lost disk, so it needs an operator");
    }
    if (failed.undecided > 0) {
        answer_say(answering, "the check '%s' was undecided in %s", chosen->name,
                   answer_runs(answering, failed.undecided));
    }
    if (strcmp(chosen->name, SPEC_LOST_WRITES_CHECK) == 0) {
        say_stale_reads(answering);
    }
    if (is_partial) {
        answer_say(answering, "in the shortest, %s", chosen->message);
    }
    if (is_partial && spec_has_programs(answering->asked->cells[chosen->cell].spec)) {
        answer_say(answering, "replay it with --program-log to see the programs' output");
    }
    if (outcome->filesystems.needed != NULL) {
        answer_say(answering, "runs failed only with the file system %s",
                   outcome->filesystems.needed);
    }
    return true;
}

/* -------------------------------------------------------------------------------------- passes */

/* " with power loss", " without injected faults" */
static const char *conditions_of(struct answering *answering)
{
    const int64_t injected = answer_runs_with_faults(answering->outcome);
    const bool is_in_all = injected == answering->outcome->runs;
    /* A run counts if it had any of the faults. */
    const char *faults = answer_some_faults(answering, UINT64_MAX, is_in_all ? " and " : " or ");
    if (injected == 0) {
        return " without injected faults";
    }
    if (*faults == '\0') {
        return "";
    }
    return is_in_all
               ? arena_printf(answering->arena, " with %s", faults)
               : arena_printf(answering->arena, ", %lld of them with %s",
                              (long long)(injected - answering->outcome->inconclusive), faults);
}

static const struct outcome_finding *known_bug_of(const struct outcome_findings *findings)
{
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (finding_is_known_bug(finding)) {
            return finding;
        }
    }
    return NULL;
}

void answer_known_bug(struct answering *answering)
{
    const struct outcome_findings *findings = answering->outcome->findings;
    const struct outcome_finding *finding = known_bug_of(findings);
    if (finding == NULL) {
        return;
    }
    unsigned count = 0;
    for (uint32_t i = 0; i < findings->count; i++) {
        count += finding_is_known_bug(&findings->items[i]);
    }
    /* The number of runs is that of one signature, and must not read as that of all. */
    const char *subject =
        count == 1 ? "a known bug occurred"
                   : arena_printf(answering->arena,
                                  "known bugs caused %u kinds of failure, one of them", count);
    answer_about(answering, OUTCOME_ASKS_CORRECTNESS, OUTCOME_WHOLE, NULL);
    answer_head(answering, "%s in %lld of %s: %s", subject, (long long)finding->runs,
                answer_total(answering, answering->outcome->runs),
                answer_failed_phrase(answering, finding->example.reason));
}

/* "the workload 'test' completed", or NULL if that is not known for all runs. */
static const char *workload_phrase(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct run_spec *spec = answering->asked->cells[0].spec;
    const char *unfinished = interference_row_of(INTERFERENCE_UNFINISHED_WORKLOAD)->word;
    const char *name = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_FINDING ||
            (claim->kind == OUTCOME_INTERFERENCE && strcmp(claim->topic, unfinished) == 0)) {
            return NULL;
        }
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_is_workload(spec, at.part)) {
            name = at.part->name;
            count++;
        }
    }
    return count == 0  ? NULL
           : count > 1 ? arena_printf(answering->arena, "%u workloads completed", count)
           : spec->group_count > 1
               ? arena_printf(answering->arena, "the workload '%s' completed", name)
               : "the workload completed";
}

bool answer_passed_checks(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const char **phrases =
        arena_alloc_array(answering->arena, outcome->check_count + 1, sizeof(*phrases));
    const bool has_known_bug = known_bug_of(outcome->findings) != NULL;
    const char *workload = has_known_bug ? NULL : workload_phrase(answering);
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        const struct outcome_claim *claim = passed_claim(outcome, &outcome->checks[i]);
        if (claim != NULL) {
            answer_cite(answering, question_of(claim), claim);
        }
    }
    for (enum check_rank rank = 0; rank < CHECK_RANK_COUNT; rank++) {
        if (rank == CHECK_RANK_VISIBLE && workload != NULL) {
            phrases[count++] = workload;
        }
        for (uint32_t i = 0; i < outcome->check_count; i++) {
            const struct outcome_check *check = &outcome->checks[i];
            if (check_kind_of(check->name)->rank == rank && passed_claim(outcome, check) != NULL) {
                phrases[count++] = passed_phrase(answering, check->name);
            }
        }
    }
    if (count > CHECKS_NAMED) {
        phrases[CHECKS_NAMED - 1] =
            arena_printf(answering->arena, "%u other checks passed", count - CHECKS_NAMED + 1);
        count = CHECKS_NAMED;
    }
    struct subset all = {0};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        all.offered += outcome->cells[i].offered;
        all.ok += outcome->cells[i].ok;
    }
    if (count > 0) {
        answer_head(answering, "%s in %s%s%s", answer_list(answering, phrases, count),
                    answer_runs(answering, outcome->runs - outcome->inconclusive),
                    conditions_of(answering), cost_of(answering->arena, &all, FEW_SUCCESSES));
    }
    return count > 0 || has_known_bug;
}
