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

static void print_finding(const struct outcome_finding *finding, bool has_counts, FILE *out)
{
    print_reason(&finding->example, out);
    print_stack(finding->stack, out);
    if (has_counts) {
        fprintf(out, "      %s%s\n", finding->counts,
                standing_is_expected(finding->example.standing) ? ", as expected" : "");
    }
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

/* The finding of the headline comes first. A short list does not repeat its command. */
static void print_findings(const struct asked *asked, const struct outcome *outcome,
                           bool has_groups, FILE *out)
{
    const struct outcome_findings *findings = outcome->findings;
    for (uint32_t i = 0; i < 2 * findings->count; i++) {
        const bool is_first = i < findings->count;
        const struct outcome_finding *finding =
            &findings->items[is_first ? i : i - findings->count];
        if (!finding->is_accepted && outcome_is_lead(outcome, &finding->example) == is_first) {
            const struct outcome_failure *lead = outcome->answer.failure;
            print_finding(finding, findings->is_informative, out);
            if (has_groups || is_first || lead == NULL ||
                strcmp(lead->replay, finding->example.replay) != 0) {
                print_replay(asked, &finding->example, out);
            }
            if (has_groups) {
                print_groups(finding, out);
            }
        }
    }
}

void text_failures(const struct asked *asked, const struct outcome *outcome, FILE *out)
{
    if (outcome->failing == 0) {
        return;
    }
    fprintf(out, "  %lld of %lld runs did not pass%s:\n", (long long)outcome->failing,
            (long long)outcome->runs,
            outcome->failing > 1 ? ". Each kind of failure, with one of its runs" : "");
    print_findings(asked, outcome, false, out);
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        const struct outcome_failure *failure = &outcome->failures[i];
        bool is_new = true;
        for (uint32_t k = 0; k < i; k++) {
            is_new &= strcmp(outcome->failures[k].reason, failure->reason) != 0;
        }
        for (uint32_t k = 0;
             k < outcome->findings->count && strcmp(failure->verdict, "unknown") != 0; k++) {
            const char *check = outcome->findings->items[k].example.reason;
            is_new &= strncmp(check, failure->reason, strlen(check)) != 0;
        }
        if (is_new) {
            print_reason(failure, out);
            print_replay(asked, failure, out);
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
                is_grouped                      ? ". Each kind of failure, with one of its runs"
                : outcome->failing > RUNS_SHOWN ? ". The shortest of these, with replay commands"
                                                : "");
    }
    if (is_grouped) {
        print_findings(asked, outcome, true, out);
    }
    print_runs(asked, outcome, is_grouped ? "unknown" : NULL, out);
    if (findings != NULL) {
        print_accepted(findings, gap, out);
        fputs(findings->may_be_fixed && findings->unmatched_count > 0 ? gap : "", out);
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
