/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/text/findings.h"

#include "analysis/outcome/findings.h"
#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>

#define RUNS_SHOWN 5

static void print_replay(const struct asked *asked, const struct outcome_failure *failure,
                         FILE *out)
{
    fprintf(out, "      %s\n", failure->replay);
    if (failure->struck[0] != '\0') {
        fprintf(out, "      %s%s\n",
                asked->cells[failure->cell].spec->mix != NULL ? "This seed randomly chose "
                                                              : "injected: ",
                failure->struck);
    }
    if (failure->filesystem != NULL) {
        fprintf(out, "      %s\n", failure->filesystem_text);
    }
}

/* Messages and signatures come from the code under test. */
static void print_text(const char *before, const char *string, FILE *out)
{
    static const struct text_escape indented[] = {{'\n', "\n      "}, {0, NULL}};
    struct text text;
    text_init(&text);
    text_add_escaped(&text, string, indented);
    fprintf(out, "%s%s", before, text_of(&text));
    text_release(&text);
}

static void print_reason(const struct outcome_failure *failure, FILE *out)
{
    print_text("    ", failure->reason, out);
    if (standing_is_withdrawn(failure->standing)) {
        fprintf(out, STANDING_MARK, failure->standing.doubt);
    }
    print_text(failure->message[0] != '\0' ? ": " : "", failure->message, out);
    fputc('\n', out);
}

static void print_stack(const char *stack, FILE *out)
{
    struct text line;
    text_init(&line);
    while (text_next_line(&stack, &line)) {
        print_text(text_of(&line)[0] == '#' ? "        " : "      ", text_of(&line), out);
        fputc('\n', out);
    }
    text_release(&line);
}

/* In single quotes, the line can be pasted into `knownDefects` as YAML. */
static void print_signature(const char *signature, FILE *out)
{
    static const struct text_escape quotes[] = {{'\'', "''"}, {0, NULL}};
    struct text text;
    text_init(&text);
    text_add_escaped(&text, signature, quotes);
    fprintf(out, "      " WRAP_SIGNATURE "'%s'\n", text_of(&text));
    text_release(&text);
}

static void print_finding(const struct asked *asked, const struct outcome_finding *finding,
                          FILE *out)
{
    print_reason(&finding->example, out);
    print_stack(finding->stack, out);
    fprintf(out, "      %s%s\n", finding->counts,
            standing_is_expected(finding->example.standing) ? ", as expected" : "");
    if (strcmp(finding->signature, finding->example.reason) != 0) {
        print_signature(finding->signature, out);
    }
    if (finding->conditions[0] != '\0') {
        print_text("      ", finding->conditions, out);
        fputc('\n', out);
    }
    if (strstr(finding->signature, " unnamed-") != NULL) {
        fputs("      The signature identifies this bug for `knownDefects`. It has generated names "
              "(unnamed-...) for functions without symbols.\n",
              out);
    }
    print_replay(asked, &finding->example, out);
}

/* A single group says nothing that its finding has not said. */
static void print_groups(const struct outcome_finding *finding, FILE *out)
{
    if (finding->group_count < 2) {
        return;
    }
    fputs("      Different faults came before this failure, so it may stand for several bugs:\n",
          out);
    for (enum finding_cause cause = 0; cause < FINDING_CAUSES; cause++) {
        const struct finding_group *group = &finding->groups[cause];
        if (group->runs > 0) {
            fprintf(out, "        %lld run%s after %s\n          %s\n", (long long)group->runs,
                    group->runs == 1 ? "" : "s", finding_cause_name(cause), group->example.replay);
        }
    }
}

static void print_accepted(const struct outcome_findings *findings, const char *gap, FILE *out)
{
    bool is_headed = false;
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (!finding->is_accepted) {
            continue;
        }
        if (!is_headed) {
            fprintf(out, "%s  KNOWN BUGS (listed in knownDefects, so they fail no run)\n", gap);
        }
        is_headed = true;
        print_text("    ", finding->signature, out);
        print_text(": ", finding->reason, out);
        fprintf(out, "\n      %s\n      %s\n", finding->counts, finding->example.replay);
        print_groups(finding, out);
    }
}

void text_known_bugs(const struct outcome *outcome, FILE *out)
{
    for (uint32_t i = 0; outcome->findings != NULL && i < outcome->findings->count; i++) {
        const struct outcome_finding *finding = &outcome->findings->items[i];
        if (finding->spoiled_runs > 0 && !finding->is_of_image) {
            print_text("  note: the known bug '", finding->signature, out);
            fprintf(out,
                    "' spoiled %lld of %lld runs, so squall checked repetitions with other random "
                    "choices.\n",
                    (long long)finding->spoiled_runs, (long long)outcome->runs);
        } else if (finding->is_accepted && !finding->is_of_image && outcome->status != EXIT_HELD) {
            /* The answer names it only in a PASS, but it may be why a check is undecided. */
            print_text("  note: the known bug '", finding->signature, out);
            fprintf(out, "' occurred in %lld of %lld runs.\n", (long long)finding->runs,
                    (long long)outcome->runs);
        }
    }
}

void text_unmatched(const struct outcome *outcome, FILE *out)
{
    const struct outcome_findings *findings = outcome->findings;
    for (uint32_t i = 0;
         findings != NULL && findings->may_be_fixed && i < findings->unmatched_count; i++) {
        print_text("  warning: no run showed the known bug '", findings->unmatched[i], out);
        fputs("'. If it is fixed, remove it from knownDefects.\n", out);
    }
}

/* `verdict`: only runs with this one; NULL: all. */
static void print_runs(const struct asked *asked, const struct outcome *outcome,
                       const char *verdict, FILE *out)
{
    for (uint32_t i = 0, shown = 0; i < outcome->failure_count && shown < RUNS_SHOWN; i++) {
        const struct outcome_failure *failure = &outcome->failures[i];
        if (verdict != NULL && strcmp(failure->verdict, verdict) != 0) {
            continue;
        }
        if (verdict != NULL && shown == 0) {
            fputs("  The shortest runs with an unknown result:\n", out);
        }
        shown++;
        print_reason(failure, out);
        print_replay(asked, failure, out);
    }
}

static bool are_grouped(const struct outcome_findings *findings)
{
    return findings != NULL && findings->is_informative && findings->count > 0 &&
           !findings->items[0].is_accepted;
}

/* True for the shortest run that ended in this way, on a Linux file system if there is one. */
static bool is_example(const struct asked *asked, const struct outcome *outcome,
                       const struct outcome_failure *failure)
{
    const bool is_weak = asked_has_weak_disk(&asked->cells[failure->cell], failure->seed);
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        const struct outcome_failure *other = &outcome->failures[i];
        const bool is_other_weak = asked_has_weak_disk(&asked->cells[other->cell], other->seed);
        const bool is_better = is_other_weak != is_weak ? is_weak : other < failure;
        if (is_better && strcmp(other->reason, failure->reason) == 0 &&
            other->standing.kind == failure->standing.kind) {
            return false;
        }
    }
    return true;
}

/* The failures that one round prints. */
struct kind {
    enum standing_kind standing;
    bool is_cited; /* by the answer */
};

static bool is_of_kind(const struct outcome *outcome, const struct outcome_failure *failure,
                       struct kind kind)
{
    const struct outcome_claim *cited = outcome->answer.claim;
    return failure->standing.kind == kind.standing &&
           kind.is_cited == (cited != NULL && strcmp(cited->name, failure->reason) == 0);
}

static void print_kinds(const struct asked *asked, const struct outcome *outcome, struct kind kind,
                        FILE *out)
{
    const struct outcome_findings *findings = outcome->findings;
    const bool is_grouped = are_grouped(findings);
    for (uint32_t i = 0; is_grouped && i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (!finding->is_accepted && is_of_kind(outcome, &finding->example, kind)) {
            print_finding(asked, finding, out);
        }
    }
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        const struct outcome_failure *failure = &outcome->failures[i];
        if ((!is_grouped || strcmp(failure->verdict, "unknown") == 0) &&
            is_of_kind(outcome, failure, kind) && is_example(asked, outcome, failure)) {
            print_reason(failure, out);
            print_replay(asked, failure, out);
        }
    }
}

void text_failures(const struct asked *asked, const struct outcome *outcome, FILE *out)
{
    if (outcome->failing > 0) {
        static const enum standing_kind order[] = {STANDING_HOLDS, STANDING_WITHDRAWN,
                                                   STANDING_EXPECTED};
        fprintf(out, "  %lld of %lld runs did not pass%s:\n", (long long)outcome->failing,
                (long long)outcome->runs,
                outcome->failing > 1 ? ". Each kind of failure, with its shortest run" : "");
        for (uint32_t i = 0; i < 2 * ARRAY_COUNT(order); i++) {
            print_kinds(asked, outcome, (struct kind){order[i / 2], i % 2 == 0}, out);
        }
    }
}

void text_findings(const struct asked *asked, const struct outcome *outcome, bool is_quiet,
                   FILE *out)
{
    const struct outcome_findings *findings = outcome->findings;
    const char *gap = is_quiet ? "" : "\n";
    const bool is_grouped = are_grouped(findings);
    if (outcome->failing > 0) {
        fprintf(out, "%s  %lld of %lld runs did not pass%s:\n", gap, (long long)outcome->failing,
                (long long)outcome->runs,
                is_grouped                      ? ". Each kind of failure, with its shortest run"
                : outcome->failing > RUNS_SHOWN ? ". The shortest of these, with replay commands"
                                                : "");
    }
    for (uint32_t i = 0; is_grouped && i < findings->count && !findings->items[i].is_accepted;
         i++) {
        print_finding(asked, &findings->items[i], out);
        print_groups(&findings->items[i], out);
    }
    print_runs(asked, outcome, is_grouped ? "unknown" : NULL, out);
    if (findings != NULL) {
        print_accepted(findings, gap, out);
        fputs(findings->may_be_fixed && findings->unmatched_count > 0 ? gap : "", out);
        text_known_bugs(outcome, out);
        text_unmatched(outcome, out);
    }
}

bool text_is_repetition(const struct outcome *outcome, const struct outcome_claim *claim)
{
    const struct outcome_claim *cited = outcome->answer.claim;
    if (outcome->answer.decision == NULL) {
        return false;
    }
    if (claim->is_open && claim->cell != OUTCOME_WHOLE &&
        outcome->cells[claim->cell].status == EXIT_THRESHOLD) {
        return true; /* another threshold has decided this configuration */
    }
    if (cited != NULL && strcmp(cited->name, claim->name) == 0 && cited->status == claim->status) {
        return cited != claim;
    }
    for (const struct outcome_claim *other = outcome->claims; other < claim; other++) {
        if (other->status == claim->status && other->is_open == claim->is_open &&
            other->is_expected == claim->is_expected && strcmp(other->name, claim->name) == 0) {
            return true;
        }
    }
    return false;
}
