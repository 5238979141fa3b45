/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall gate: the outcome of stored results, as `squall run` reported it. It runs nothing, needs
 * no scenario and does not change the file. */
#include "sim/cli/gate.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/figures/baseline.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/freeze.h"
#include "reports/text/summary.h"
#include "reports/text/text.h"
#include "reports/text/wrap.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/open.h"
#include "sim/campaign/shard_merge.h"
#include "sim/campaign/stored.h"
#include "sim/cli/cli.h"
#include "sim/worker/run/runner.h"

static const char doc[] =
    "Evaluates the stored results of a campaign without running anything.\v"
    "RESULTS is a results.sqlite, a directory that contains one, or the name of a scenario that "
    "was run "
    "(then out/NAME/results.sqlite). If requested seeds are missing, the outcome is unknown, "
    "unless each configuration has the runs that --min-runs requires. Results that are older than "
    "the "
    "shards in their directory are unknown too: run `squall merge` first.\n\n"
    "Exit status: the same as for `squall run`.\n\n"
    "With --baseline: " BASELINE_PROMISE;

enum { KEY_FORMAT = 256, KEY_MIN_RUNS, KEY_BASELINE, KEY_DETAILS };

static const struct argp_option options[] = {
    {"baseline", KEY_BASELINE, "OLD", 0, BASELINE_HELP, 0},
    {0},
};

static const struct argp_option judging_options[] = {
    {"seed", 's', "SEEDS", 0, "evaluate these seeds instead of the campaign's", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"min-runs", KEY_MIN_RUNS, "N", 0, "accept N runs per configuration", 0},
    {"format", KEY_FORMAT, "NAME[=FILE]", 0,
     "print the outcome in this format (`squall list formats`), or write it to FILE; may be "
     "repeated",
     0},
    {"quiet", 'q', NULL, 0, "print only failures and the verdict", 0},
    {"details", KEY_DETAILS, NULL, 0, "print all sections of the summary", 0},
    {0},
};

static error_t parse_shared(int key, char *argument, struct argp_state *state)
{
    struct gate_arguments *arguments = state->input;
    switch (key) {
    case 's':
        arguments->seeds = argument;
        return 0;
    case KEY_MIN_RUNS:
        arguments->runs_min = parse_count(state, argument, UINT64_MAX);
        return 0;
    case KEY_FORMAT:
        parse_format(state, argument, &arguments->outputs);
        return 0;
    case 'q':
        arguments->is_quiet = true;
        return 0;
    case KEY_DETAILS:
        arguments->has_details = true;
        return 0;
    case ARGP_KEY_END:
        if (arguments->is_quiet && arguments->has_details) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "give only one of --quiet and --details");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp gate_argp = {judging_options, parse_shared, NULL, NULL, NULL, NULL, NULL};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct gate_arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = arguments;
        return 0;
    case KEY_BASELINE:
        arguments->baseline = argument;
        return 0;
    case ARGP_KEY_ARG:
        if (arguments->results != NULL) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS,
                        "more than one results file given; gate evaluates only one");
        }
        arguments->results = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT,
                    "no results file, directory or scenario given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static bool print_missing(struct results *results, const struct stored *stored,
                          const struct outcome *outcome, FILE *out, struct err *err)
{
    struct text absent;
    text_init(&absent);
    const bool is_fine =
        shard_merge_tell_absent(results, &stored->plan, &stored->asked, &absent, err);
    fprintf(out, "  %llu of %llu runs are missing\n%s", (unsigned long long)outcome->missing,
            (unsigned long long)outcome->asked, text_of(&absent));
    text_release(&absent);
    return is_fine;
}

static bool judge(struct results *results, struct stored *stored, struct gate_arguments *arguments,
                  struct outcome *outcome, struct err *err)
{
    struct asked *asked = &stored->asked;
    FILE *out = arguments->outputs.text;
    const bool has_documents = arguments->outputs.count > 1;
    asked->runs_min = arguments->runs_min > 0 ? arguments->runs_min : asked->runs_min;
    if (!outcome_judge(results, asked, outcome, err)) {
        return false;
    }
    if (!arguments->is_quiet) {
        wrap_printf(out, "%s  seeds %s evaluated (the results contain %s)\n", asked->scenario,
                    asked->seeds_text, stored->there);
    }
    if (stored->vague > 0) {
        wrap_printf(out,
                    "  %llu runs have their latencies and coverage probes only as totals over all "
                    "seeds\n",
                    (unsigned long long)stored->vague);
    }
    const enum summary_length length = arguments->is_quiet      ? SUMMARY_QUIET
                                       : arguments->has_details ? SUMMARY_DETAILS
                                                                : SUMMARY_SCREEN;
    if (!summary_write(results, asked, outcome, length, out, err) ||
        !stored_complete(results, has_documents, outcome, err) ||
        !outcome_load_stories(outcome, results, err)) {
        outcome_release(outcome);
        return false;
    }
    if (outcome->missing > 0 && !print_missing(results, stored, outcome, out, err)) {
        outcome_release(outcome);
        return false;
    }
    if (asked->stale != NULL) {
        wrap_printf(out, "  %s\n", asked->stale);
    }
    if (arguments->is_quiet) {
        fprintf(out, "%s: ", asked->scenario);
    } else if (length == SUMMARY_SCREEN) {
        fputs("  report: squall report ", out);
        print_quoted(out, arguments->results);
        fputc('\n', out);
    }
    text_verdict(outcome, out);
    return true;
}

/* Evaluates the open results, and writes all formats. */
static int judge_all(struct results *results, const char *path, struct gate_arguments *arguments)
{
    struct err err = {0};
    struct stored stored;
    struct outcome outcome;
    struct baseline baseline;
    if (!results_freeze(results, &err) || !stored_open(&stored, results, arguments->seeds, &err)) {
        return fail(&err);
    }
    int status = EXIT_INTERNAL;
    const bool has_baseline = arguments->baseline != NULL;
    if (has_baseline && !open_baseline(&baseline, arguments->baseline, arguments->seeds != NULL,
                                       &stored.plan, &err)) {
        stored_close(&stored);
        return fail(&err);
    }
    stored.asked.stale = freshness_check(path, &stored.plan.arena);
    stored.asked.baseline = has_baseline ? &baseline : NULL;
    if (judge(results, &stored, arguments, &outcome, &err)) {
        status = outcome.status;
        if (!outputs_write(&arguments->outputs, &outcome, 1, &err)) {
            status = exit_worse(status, fail(&err));
        }
        outcome_release(&outcome);
    } else {
        status = fail(&err);
    }
    if (has_baseline) {
        baseline_load_close(&baseline);
    }
    stored_close(&stored);
    return status;
}

int gate_results(struct gate_arguments *arguments)
{
    struct err err = {0};
    struct text path;
    text_init(&path);
    const bool is_found =
        outputs_open(&arguments->outputs, &err) && find_results(arguments->results, &path, &err);
    struct results *results = is_found ? results_open(text_of(&path), RESULTS_READ, &err) : NULL;
    const int status = results != NULL ? judge_all(results, text_of(&path), arguments) : fail(&err);
    results_close(results, NULL); /* nothing was written */
    outputs_release(&arguments->outputs);
    text_release(&path);
    return status;
}

int cmd_gate(int argc, char **argv)
{
    static const struct argp_child children[] = {{&gate_argp, 0, NULL, 0}, {0}};
    static const struct argp argp = {options, parse, "RESULTS", doc, children, NULL, NULL};
    struct gate_arguments arguments = {.results = NULL};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    return gate_results(&arguments);
}
