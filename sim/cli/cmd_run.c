/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall run: the command that people type. Plan, campaign, thresholds, summary; one scenario
 * after the other. */
#include "sim/cli/cli.h"

#include "analysis/evaluate/evaluate.h"
#include "reports/outputs.h"
#include "reports/text/summary.h"
#include "reports/text/text.h"
#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/text.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/folder.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/question.h"
#include "sim/campaign/rounds.h"
#include "sim/campaign/stopping.h"
#include "sim/cli/costed_run.h"
#include "sim/cli/open_bundle.h"
#include "sim/cli/run_cost.h"
#include "sim/cli/run_coverage.h"
#include "sim/cli/run_head.h"
#include "sim/cli/run_options.h"
#include "sim/search/corpus.h"
#include "sim/spec/cluster.h"
#include "sim/spec/versions.h"
#include "sim/worker/software/programs.h"
#include "sim/worker/story/failure_trace.h"

#include <argp.h>
#include <stdlib.h>
#include <string.h>

static const char doc[] =
    "Runs scenarios for each seed, checks every run, and writes out/NAME/results.sqlite.\v"
    "Runs that are already in the results file are reused, so an interrupted campaign resumes "
    "where it stopped.\n\n"
    "Seeds of " CORPUS_FILE " next to the scenario (`squall corpus`) run first, unless --seed is "
    "given. So does the seed of a BUNDLE, which is a file from `squall replay --pack`.\n\n"
    "SEEDS: 42, 0x2a, 1..1000, 1000@1 (count@first), and lists of these.\n"
    "Exit status: 0 passed, 1 a check failed, 2 usage or scenario error, 3 unknown, 4 "
    "nondeterminism, 5 internal or host error, 99 only thresholds crossed, 130 interrupted "
    "(completed runs are kept).\n\n"
    "To use many machines, run the same command on each with its own --shard I/N and "
    "--record-only. `squall merge` combines their results, and `squall gate` evaluates them. "
    "--shard auto reads the shard number from Slurm, Kubernetes, GitLab, CircleCI, Buildkite or "
    "MPI. "
    "`squall plan --export` writes such jobs.\n\n"
    "With --baseline: " BASELINE_PROMISE;

enum {
    KEY_FAIL_FAST = 256,
    KEY_RESTART,
    KEY_RESUME,
    KEY_RECHECK,
    KEY_SERIES,
    KEY_QUICK,
    KEY_SMOKE,
    KEY_LABEL,
    KEY_MIN_RUNS,
    KEY_FORMAT,
    KEY_BASELINE,
    KEY_NO_REGRESSIONS,
    KEY_SHARD,
    KEY_RECORD_ONLY,
    KEY_UNTIL_PRECISE,
    KEY_DETAILS,
    KEY_COVERAGE
};

static const struct argp_option options[] = {
    {"seed", 's', "SEEDS", 0, "seeds to run instead of the scenario's", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"min-runs", KEY_MIN_RUNS, "N", 0,
     "accept N runs per configuration if the time budget ends the campaign", 0},
    {"fail-fast", KEY_FAIL_FAST, "N", OPTION_ARG_OPTIONAL, "stop after N failing runs (default 1)",
     0},
    {"restart", KEY_RESTART, NULL, 0, "discard earlier results", 0},
    {"resume", KEY_RESUME, NULL, 0, "keep earlier results and run the missing seeds (the default)",
     0},
    {"recheck", KEY_RECHECK, "PERCENT", 0,
     "run this percentage of the seeds twice to check determinism (default 5%)", 0},
    {"keep-series", KEY_SERIES, "failing|all|none", 0,
     "runs whose time series are kept (default failing, and the first seeds)", 0},
    {"coverage", KEY_COVERAGE, NULL, 0,
     "list the programs' unreached functions, and keep the files of gcov and Go; implies --restart",
     0},
    {"out", 'o', "DIR", 0, "directory for results.sqlite (default out/NAME)", 0},
    {"quick", KEY_QUICK, NULL, 0, "run only the first ten seeds", 0},
    {"smoke", KEY_SMOKE, NULL, 0,
     "run a short form of an outage test, and first the cases that failed last time", 0},
    {"no-regressions", KEY_NO_REGRESSIONS, NULL, 0, "skip the seeds of " CORPUS_FILE, 0},
    {"baseline", KEY_BASELINE, "OLD", 0,
     BASELINE_HELP "; OLD is read before anything is written to it", 0},
    {"label", KEY_LABEL, "KEY=VALUE", 0, "run only scenarios with this label", 0},
    {"shard", KEY_SHARD, "I/N|auto", 0,
     "run the Ith of N parts of the campaign, into a subdirectory of the campaign's directory", 0},
    {"record-only", KEY_RECORD_ONLY, NULL, 0,
     "do not evaluate: exit 0 once the results are written", 0},
    {"until-precise", KEY_UNTIL_PRECISE, NULL, 0,
     "with --shard: run only the next round of seeds that the merged results need", 0},
    {"quiet", 'q', NULL, 0, "print only failures and the verdict", 0},
    {"details", KEY_DETAILS, NULL, 0, "print all sections of the summary", 0},
    {"format", KEY_FORMAT, "NAME[=FILE]", 0,
     "print the outcome in this format (`squall list formats`), or write it to FILE; may be "
     "repeated",
     0},
    {0},
};

struct arguments {
    const char *seeds;
    uint64_t fail_fast;
    uint64_t runs_min;
    bool is_restart;
    bool is_resume;
    bool has_coverage;
    bool is_quick;
    bool is_smoke;
    bool has_no_regressions;
    bool is_quiet;
    bool has_details;
    uint32_t recheck; /* UINT32_MAX while it is not set */
    enum judge_windows windows;
    const char *out;
    const char *baseline;
    const char *label;
    char **files;
    const char *command_line;
    struct shard shard;
    struct text engine; /* that named the shard; empty: the user did */
    bool is_record_only;
    bool is_until_precise;
    struct outputs outputs;
};

/* What only one of many machines is asked. */
static error_t parse_part(int key, const char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case KEY_SHARD:
        if (!shard_parse(argument, &arguments->shard, &arguments->engine, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_SHARD), "%s", err.text);
        }
        return 0;
    case KEY_RECORD_ONLY:
        arguments->is_record_only = true;
        return 0;
    case KEY_UNTIL_PRECISE:
        arguments->is_until_precise = true;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Options that mean nothing without another, or with it. */
static void check_arguments(struct argp_state *state, const struct arguments *arguments)
{
    for (char **file = arguments->files; *file != NULL; file++) {
        if (arguments->files[1] != NULL && needs_bundle(*file)) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "'%s' uses the files of a bundle, so it needs a `squall run` of its own",
                        *file);
        }
    }
    if (arguments->is_until_precise && arguments->shard.of == 0) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE,
                    "--until-precise needs --shard: a campaign without shards already stops "
                    "when it is precise enough");
    }
    if (arguments->has_coverage && (arguments->is_resume || arguments->is_until_precise)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--coverage runs all seeds again, so it excludes --resume and --until-precise");
    }
    if (arguments->is_quiet && arguments->has_details) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS, "give only one of --quiet and --details");
    }
    if (arguments->is_record_only && (arguments->outputs.count > 0 || arguments->baseline != NULL ||
                                      arguments->runs_min > 0 || arguments->has_details)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--record-only evaluates nothing: give --format, --details, --baseline and "
                    "--min-runs to `squall gate`");
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 's':
        arguments->seeds = argument;
        return 0;
    case KEY_FAIL_FAST:
        arguments->fail_fast = argument == NULL ? 1 : parse_count(state, argument, UINT64_MAX);
        return 0;
    case KEY_MIN_RUNS:
        arguments->runs_min = parse_count(state, argument, UINT64_MAX);
        return 0;
    case KEY_FORMAT:
        parse_format(state, argument, &arguments->outputs);
        return 0;
    case KEY_RESTART:
    case KEY_RESUME:
        arguments->is_restart = key == KEY_RESTART;
        arguments->is_resume = key == KEY_RESUME;
        return 0;
    case KEY_COVERAGE:
        arguments->has_coverage = true;
        return 0;
    case KEY_RECHECK:
        arguments->recheck = run_options_parse_percent(state, argument);
        return 0;
    case KEY_SERIES:
        arguments->windows = run_options_parse_series(state, argument);
        return 0;
    case 'o':
        arguments->out = argument;
        return 0;
    case KEY_BASELINE:
        arguments->baseline = argument;
        return 0;
    case KEY_QUICK:
        arguments->is_quick = true;
        return 0;
    case KEY_SMOKE:
        arguments->is_smoke = true;
        run_options_set_smoke(state);
        return 0;
    case KEY_NO_REGRESSIONS:
        arguments->has_no_regressions = true;
        return 0;
    case KEY_LABEL:
        arguments->label = argument;
        return 0;
    case 'q':
    case KEY_DETAILS:
        *(key == 'q' ? &arguments->is_quiet : &arguments->has_details) = true;
        return 0;
    case ARGP_KEY_ARGS:
        arguments->files = state->argv + state->next;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        return 0;
    case ARGP_KEY_SUCCESS:
        check_arguments(state, arguments);
        if (arguments->recheck == UINT32_MAX) {
            arguments->recheck = arguments->is_smoke ? 0 : 5;
        }
        return 0;
    default:
        return parse_part(key, argument, state);
    }
}

static bool has_label(const struct opened *opened, const char *label)
{
    const char *equals = strchr(label, '=');
    char key[128];
    snprintf(key, sizeof(key), "%.*s",
             (int)(equals == NULL ? strlen(label) : (size_t)(equals - label)), label);
    const char *value = scenario_label(opened->scenario, key);
    return value != NULL && (equals == NULL || strcmp(value, equals + 1) == 0);
}

/* One of the scenarios of the command line. */
struct entry {
    struct opened opened;
    int status;              /* of opening it */
    uint32_t regressions;    /* seeds of CORPUS_FILE, before ... */
    const char *usual_seeds; /* ... those that would run without it */
    bool is_skipped;
    bool is_wanted; /* it has the label that was asked for, or could not be opened */
    bool has_baseline;
    const char *out;   /* folder of the results; NULL: the usual one */
    const char *spare; /* used instead of out/NAME, which holds another scenario's failure */
    struct baseline baseline;
    struct costed_run costs;
    struct outcome outcome; /* without a claim until it is judged */
};

/* What there is to say of runs that were not made now. `lacking`: those that the file lacks. */
static void print_missing(const struct campaign_outcome *outcome, unsigned long long lacking,
                          const struct arguments *arguments, const struct plan *plan, FILE *out)
{
    const bool is_shard = arguments->shard.of > 1;
    const unsigned long long missing = is_shard ? outcome->missing : lacking;
    if (is_shard && lacking > missing && !arguments->is_record_only) {
        fprintf(out, "  %llu runs belong to other shards: combine them with `squall merge`\n",
                lacking - missing);
    }
    if (outcome->is_interrupted) {
        fprintf(out, "  interrupted: %llu %s missing; rerun the same command to resume\n", missing,
                missing == 1 ? "run is" : "runs are");
        return;
    }
    if (missing > 0 && outcome->futility != NULL) {
        fprintf(out, "  stopped, because the other runs would %s\n", outcome->futility);
    } else if (missing > 0) { /* a search with --min-runs lists more seeds than it needs */
        fprintf(out, "  %llu %s not done (%s)%s\n", missing,
                missing == 1 ? "run was" : "runs were",
                outcome->is_late ? "time budget" : "fail-fast",
                arguments->runs_min > 0 ? "" : "; rerun the same command to resume");
    }
    if (outcome->spared > 0 && !arguments->is_quiet) {
        fprintf(out, "  %llu runs were not needed: %s\n", (unsigned long long)outcome->spared,
                stopping_reason(plan));
    }
    if (outcome->skipped > 0 && !arguments->is_quiet) {
        fprintf(out, "  %llu of the runs were reused; use --restart to discard them\n",
                (unsigned long long)outcome->skipped);
    }
}

static enum asked_end end_of(const struct campaign_outcome *outcome)
{
    return outcome->is_interrupted     ? ASKED_INTERRUPTED
           : outcome->missing == 0     ? ASKED_WHOLE
           : outcome->futility != NULL ? ASKED_WHOLE
           : outcome->is_late          ? ASKED_LATE
                                       : ASKED_FAILED;
}

/* A campaign that has ended, on its way to its outcome. */
struct ended {
    struct results *results;
    struct plan *plan;
    const struct baseline *baseline; /* NULL: none */
    struct campaign_outcome *campaign;
    const struct arguments *arguments;
    const char *path; /* of the results */
    const char *out;  /* their folder; NULL: the usual one */
};

/* Judges the seeds that were asked for, whatever else the file holds, and prints the outcome. */
static bool judge(const struct ended *ended, struct asked *asked, struct outcome *outcome,
                  struct err *err)
{
    const struct arguments *arguments = ended->arguments;
    const struct question_options question = {ended->campaign->cell_ids, shared_options.sets,
                                              shared_options.set_count, ended->out};
    if (!question_of_plan(ended->plan, &question, ended->results, asked, err)) {
        return false;
    }
    asked->end = end_of(ended->campaign);
    asked->runs_min = arguments->runs_min;
    asked->baseline = ended->baseline;
    if (!outcome_judge(ended->results, asked, outcome, err)) {
        return false;
    }
    const enum summary_length length = arguments->is_quiet      ? SUMMARY_QUIET
                                       : arguments->has_details ? SUMMARY_DETAILS
                                                                : SUMMARY_SCREEN;
    if (!arguments->is_record_only &&
        !summary_write(ended->results, asked, outcome, length, arguments->outputs.text, err)) {
        outcome_release(outcome);
        return false;
    }
    return true;
}

static void show_progress(void *context)
{
    progress_tick(context);
}

/* Keeps what led to the failures that a report shows first. The outcome is in the file by now. */
static bool tell_failures(const struct ended *ended, struct outcome *outcome, struct err *err)
{
    const struct arguments *arguments = ended->arguments;
    struct progress progress;
    const struct pool_options pool = {.plan = ended->plan,
                                      .sets = shared_options.sets,
                                      .set_count = shared_options.set_count,
                                      .jobs = shared_options.jobs,
                                      .on_idle = show_progress,
                                      .context = &progress};
    if (ended->campaign->is_interrupted || ended->campaign->is_late ||
        arguments->windows == JUDGE_WINDOWS_NONE) {
        return true;
    }
    (void)fflush(arguments->outputs.text);
    progress_init(&progress, 0, arguments->is_quiet);
    progress.activity = "repeating the first failures to explain them";
    const bool is_stored =
        results_commit(ended->results, err) &&
        failure_trace_store(ended->results, &pool, outcome, &ended->campaign->account, err);
    progress_end(&progress);
    return is_stored && outcome_load_stories(outcome, ended->results, err);
}

/* Judges, and keeps what was judged. A shard that only records is judged as well: what led to its
 * first failures is told where the code is. False: there is no outcome. */
static bool conclude(const struct ended *ended, struct outcome *outcome, struct err *err)
{
    const struct arguments *arguments = ended->arguments;
    struct results_choice choice;
    struct asked asked;
    if (!results_choose(ended->results, question_is_asked, ended->plan, &choice, err) ||
        !judge(ended, &asked, outcome, err)) {
        return false;
    }
    char digest[17];
    const bool is_whole = choice.chosen == choice.there;
    bool is_fine = results_choose_all(ended->results, err) &&
                   outcome_store(ended->results, &asked, outcome, is_whole, err);
    if (arguments->is_record_only) {
        outcome->status = ended->campaign->is_interrupted ? EXIT_INTERRUPTED : EXIT_HELD;
    }
    is_fine =
        is_fine &&
        results_set_exit_code(ended->results, ended->campaign->shard_id, outcome->status, err) &&
        results_digest(ended->results, digest, err);
    if (is_fine) {
        outcome->digest = arena_strdup(&outcome->arena, digest);
        is_fine = tell_failures(ended, outcome, err);
    }
    if (!is_fine) {
        outcome_release(outcome);
    }
    return is_fine;
}

/* Says what there is, and where. */
static void print_end(const struct ended *ended, const struct outcome *outcome,
                      const char *coverage)
{
    FILE *out = ended->arguments->outputs.text;
    print_missing(ended->campaign, outcome->missing, ended->arguments, ended->plan, out);
    fputs(coverage, out);
    if (ended->arguments->is_record_only) {
        fprintf(out, "%s%s: %lld %s recorded in %s (exit %d)\n",
                ended->arguments->is_quiet ? "" : "  ", ended->plan->name, (long long)outcome->runs,
                outcome->runs == 1 ? "run" : "runs", ended->path, outcome->status);
    } else if (ended->arguments->is_quiet) {
        fprintf(out, "%s%s: ", ended->plan->name,
                ended->arguments->is_smoke ? " (smoke test, without random faults or long outages)"
                                           : "");
        text_verdict(outcome, out);
    } else {
        if (ended->arguments->has_details) {
            run_cost_print(&ended->campaign->account, ended->plan, out);
        }
        run_cost_suggest(&ended->campaign->boot_cost, ended->plan, ended->arguments->recheck, out);
        fprintf(out, "  results  %s  digest %s   report: squall report %s\n", ended->path,
                outcome->digest, ended->out != NULL ? ended->out : ended->plan->name);
        text_verdict(outcome, out);
    }
}

static bool run_plan(struct folder *folder, struct entry *entry, const struct arguments *arguments,
                     struct err *err)
{
    struct campaign_options asked = {
        .sets = shared_options.sets,
        .set_count = shared_options.set_count,
        .jobs = shared_options.jobs,
        .deadline_ns = shared_options.deadline_ns,
        .fail_fast = arguments->fail_fast,
        .recheck_percent = arguments->recheck,
        .trusts_forks = arguments->recheck == 0 && arguments->is_record_only,
        .windows = arguments->windows,
        .is_quiet = arguments->is_quiet,
        .command_line = arguments->command_line,
        .shard = arguments->shard,
        .tells_failures = arguments->windows != JUDGE_WINDOWS_NONE && !arguments->has_coverage,
        .starts_with_failures = arguments->is_smoke,
    };
    struct campaign_outcome campaign = {0};
    struct plan *plan = &entry->opened.plan;
    const struct ended ended = {
        folder->results, plan,      entry->has_baseline ? &entry->baseline : NULL,
        &campaign,       arguments, folder->path,
        entry->out};
    const char *coverage = "";
    entry->costs = (struct costed_run){&entry->opened, ended.baseline,
                                       .out = arguments->is_quiet ? NULL : arguments->outputs.text};
    if ((arguments->is_until_precise && !rounds_find(plan, arguments->out, &asked.ends, err)) ||
        (arguments->has_coverage
             ? (coverage = run_coverage(folder, plan, &asked, &campaign, err)) == NULL
             : !costed_run_campaign(&entry->costs, folder->results, &asked, &campaign, err)) ||
        (arguments->shard.of == 0 &&
         !freshness_record_directory(folder->results, folder->name, err)) ||
        !conclude(&ended, &entry->outcome, err)) {
        return false;
    }
    print_end(&ended, &entry->outcome, coverage);
    return true;
}

/* Shards of a campaign share its folder, where machines share their disks, and no file. */
static const char *place_results(struct entry *entry, const struct arguments *arguments)
{
    struct plan *plan = &entry->opened.plan;
    const struct shard *shard = &arguments->shard;
    const char *out = arguments->out != NULL ? arguments->out : entry->spare;
    const char *usual = out != NULL ? out : arena_printf(&plan->arena, "out/%s", plan->name);
    return shard->of == 0
               ? out
               : arena_printf(&plan->arena, "%s/shard-%u-of-%u", usual, shard->index, shard->of);
}

/* An expectation may apply only to some versions of the code under test. A scenario is skipped only
 * if another version is known to be in use. */
static bool is_skipped(struct entry *entry, FILE *out)
{
    struct plan *plan = &entry->opened.plan;
    const char *declared = plan->cells[0].spec.expect_library;
    if (declared == NULL) {
        return false;
    }
    const char *versions = programs_tested_versions(plan);
    const enum versions_result result = versions_compare(versions, declared);
    if (result == VERSIONS_UNKNOWN) {
        diagnostics_warn(MISTAKE_UNKNOWN_LIBRARY,
                         "warning: %s: expect.library names %s, but the known versions are: %s. "
                         "The scenario runs anyway",
                         plan->name, declared, versions);
    }
    if (result != VERSIONS_DIFFER) {
        return false;
    }
    const char *reason = arena_printf(&plan->arena,
                                      "skipped: its expectation applies to %s, but the tested "
                                      "version is %s. To run it anyway, add --set expect=pass",
                                      declared, versions);
    fprintf(out, "%s: %s\n", plan->name, reason);
    outcome_set_error(&entry->outcome, reason, 0);
    return true;
}

static int run_one(struct entry *entry, const struct arguments *arguments)
{
    struct plan *plan = &entry->opened.plan;
    entry->is_skipped = is_skipped(entry, arguments->outputs.text);
    if (entry->is_skipped) {
        return EXIT_HELD;
    }
    if (!arguments->is_quiet) {
        run_head_print(plan, entry->regressions, entry->usual_seeds, &arguments->shard,
                       arguments->outputs.text);
    }
    struct folder folder;
    entry->out = place_results(entry, arguments);
    const struct folder_options place = {entry->out, plan->name,
                                         arguments->is_restart || arguments->has_coverage};
    struct err err = {0};
    struct outcome *outcome = &entry->outcome;
    outcome_release(outcome); /* it says that the scenario was not run */
    const bool is_open = folder_open(&folder, &place, &err);
    if (!is_open || !run_plan(&folder, entry, arguments, &err)) {
        outcome_init_failed(outcome, plan->name, plan->cells[0].spec.file, fail(&err));
        outcome_set_error(outcome, err.text, 0);
    }
    costed_run_end(&entry->costs);
    if (is_open && !folder_close(&folder, &err)) {
        outcome->status = exit_worse(outcome->status, fail(&err));
    }
    if (is_open && arguments->out == NULL) {
        folder_link_latest(plan->name);
    }
    return outcome->status;
}

/* The seeds that once failed come first. */
static int add_regressions(struct entry *entry, const char *file, bool is_part)
{
    struct plan *plan = &entry->opened.plan;
    struct err err = {0};
    entry->usual_seeds = question_seeds(plan);
    const struct run_bundle *bundle = bundle_in_use();
    if (bundle == NULL ? corpus_apply(plan, is_part, &entry->regressions, &err)
                       : !is_bundle(file) || corpus_put_first(plan, bundle->seed, &err)) {
        return EXIT_HELD;
    }
    entry->opened.error = err;
    return fail(&err);
}

static void open_one(struct entry *entry, const char *file, const struct arguments *arguments)
{
    struct plan_options plan_options = {.sets = shared_options.sets,
                                        .set_count = shared_options.set_count,
                                        .seeds = arguments->seeds,
                                        .is_quick = arguments->is_quick};
    entry->status = open_input(&entry->opened, file, NULL, &plan_options);
    if (entry->status == EXIT_HELD && arguments->is_smoke) {
        entry->status = run_options_apply_smoke(&entry->opened, arguments->seeds != NULL);
    }
    if (entry->status == EXIT_HELD && arguments->seeds == NULL && !arguments->has_no_regressions) {
        entry->status = add_regressions(entry, file, shared_options.set_count > 0);
        if (entry->status != EXIT_HELD) {
            close_plan(&entry->opened);
        }
    }
    outcome_init_failed(&entry->outcome,
                        entry->status == EXIT_HELD ? entry->opened.plan.name : file, file,
                        entry->status);
    if (entry->status != EXIT_HELD) {
        outcome_set_error(&entry->outcome, entry->opened.error.text, entry->opened.error_line);
    }
    entry->is_wanted = entry->status != EXIT_HELD || arguments->label == NULL ||
                       has_label(&entry->opened, arguments->label);
}

/* Writes the documents of all formats. */
static int write_outcomes(const struct vec *entries, struct outputs *outputs, bool are_judged)
{
    struct vec outcomes; /* struct outcome */
    struct err err = {0};
    vec_init(&outcomes, sizeof(struct outcome), UINT32_MAX);
    for (uint32_t i = 0; i < entries->count; i++) {
        const struct entry *entry = vec_at(entries, i);
        if (entry->is_wanted && are_judged) {
            vec_append(&outcomes, &entry->outcome);
        }
    }
    const bool is_fine = outputs_write(outputs, outcomes.items, outcomes.count, &err);
    vec_release(&outcomes);
    return is_fine ? EXIT_HELD : fail(&err);
}

static void close_entries(struct vec *entries)
{
    for (uint32_t i = 0; i < entries->count; i++) {
        struct entry *entry = vec_at(entries, i);
        outcome_release(&entry->outcome);
        if (entry->has_baseline) {
            baseline_load_close(&entry->baseline);
        }
        if (entry->status == EXIT_HELD) {
            close_plan(&entry->opened);
        }
        costed_run_release(&entry->costs);
    }
    vec_release(entries);
}

/* Reads the baseline of each scenario while none is written to. Where one cannot be read, nothing
 * is run. */
static int open_baselines(const struct vec *entries, const struct arguments *arguments)
{
    const char *name = arguments->baseline;
    const bool is_chosen = arguments->seeds != NULL || arguments->is_quick || arguments->is_smoke;
    struct err err = {0};
    int status = EXIT_HELD;
    for (uint32_t i = 0; i < entries->count && name != NULL && status == EXIT_HELD; i++) {
        struct entry *entry = vec_at(entries, i);
        if (entry->is_wanted && entry->status == EXIT_HELD) {
            entry->has_baseline =
                open_baseline(&entry->baseline, name, is_chosen, &entry->opened.plan, &err);
            status = entry->has_baseline ? EXIT_HELD : fail(&err);
        }
    }
    for (uint32_t i = 0; i < entries->count && status != EXIT_HELD; i++) {
        struct entry *entry = vec_at(entries, i);
        entry->outcome.status = status;
        if (entry->status == EXIT_HELD) {
            outcome_set_error(&entry->outcome, err.text, 0);
        }
    }
    return status;
}

/* Do two different files write to the same out/NAME? */
static bool is_namesake(const struct entry *one, const struct entry *other,
                        const struct arguments *arguments)
{
    return arguments->out == NULL && one->is_wanted && other->is_wanted &&
           one->status == EXIT_HELD && other->status == EXIT_HELD &&
           strcmp(one->opened.plan.name, other->opened.plan.name) == 0 &&
           !is_same_file(scenario_file(one->opened.scenario),
                         scenario_file(other->opened.scenario));
}

/* Shards that only record cannot tell which outcome out/NAME must keep, so they refuse. */
static int check_names(const struct vec *entries, const struct arguments *arguments)
{
    int status = EXIT_HELD;
    for (uint32_t i = 1; i < entries->count; i++) {
        const struct entry *entry = vec_at(entries, i);
        uint32_t first = 0;
        while (first < i && !is_namesake(vec_at(entries, first), entry, arguments)) {
            first++;
        }
        if (first < i) {
            const struct entry *other = vec_at(entries, first);
            const char *name = entry->opened.plan.name;
            const char *earlier = scenario_file(other->opened.scenario);
            const char *later = scenario_file(entry->opened.scenario);
            if (arguments->is_record_only) {
                diagnostics_error(MISTAKE_DUPLICATE_NAME, SAME_NAME_MESSAGE, name, earlier, later);
                status = EXIT_USAGE;
            } else {
                diagnostics_warn(MISTAKE_DUPLICATE_NAME, "warning: " SAME_NAME_MESSAGE, name,
                                 earlier, later);
            }
        }
    }
    return status;
}

/* A scenario must not replace the failure of an earlier one with the same name. */
static void spare_failures(const struct vec *entries, uint32_t index,
                           const struct arguments *arguments)
{
    struct entry *entry = vec_at(entries, index);
    for (uint32_t i = 0; i < index && entry->spare == NULL; i++) {
        const struct entry *other = vec_at(entries, i);
        if (is_namesake(other, entry, arguments) && other->outcome.status != EXIT_HELD) {
            struct plan *plan = &entry->opened.plan;
            entry->spare = arena_printf(&plan->arena, "out/%s+%u", plan->name, index + 1);
            diagnostics_warn(
                MISTAKE_SHARED_RESULTS,
                "out/%s keeps the results of '%s', which did not pass; '%s' goes to %s", plan->name,
                scenario_file(other->opened.scenario), scenario_file(entry->opened.scenario),
                entry->spare);
        }
    }
}

/* All scenarios, until one is interrupted, or fails with --fail-fast. All are opened before the
 * first runs: errors come early, and models configure their libraries before a results file uses
 * the same library. */
static int run_entries(const struct vec *entries, const struct arguments *arguments)
{
    FILE *out = arguments->outputs.text;
    int status = EXIT_HELD;
    uint32_t total = 0;
    uint32_t held = 0;
    uint32_t skipped = 0;
    bool is_over = false;
    for (uint32_t i = 0; i < entries->count; i++) {
        struct entry *entry = vec_at(entries, i);
        bool is_run = entry->is_wanted && !is_over;
        if (is_run) {
            spare_failures(entries, i, arguments);
        }
        int one = is_run && entry->status == EXIT_HELD ? run_one(entry, arguments) : entry->status;
        status = exit_worse(status, one);
        total += entry->is_wanted ? 1 : 0;
        held += is_run && one == EXIT_HELD && !entry->is_skipped ? 1 : 0;
        skipped += entry->is_skipped ? 1 : 0;
        is_over |= one == EXIT_INTERRUPTED ||
                   (one == EXIT_CHECK_FAILED && arguments->fail_fast != UINT64_MAX);
    }
    if (total == 0) {
        diagnostics_error(MISTAKE_NO_MATCH, "no scenario has the label '%s'", arguments->label);
        return EXIT_USAGE;
    }
    if (total > 1 && arguments->out != NULL) {
        diagnostics_warn(MISTAKE_SHARED_RESULTS,
                         "'%s' keeps the outcome of the last scenario only, for `squall gate` and "
                         "`squall report`; without --out each scenario gets its own directory",
                         arguments->out);
    }
    if (entries->count > 1) {
        fprintf(out, "%u of %u scenarios passed", held, total);
        if (skipped > 0) {
            fprintf(out, ", %u skipped", skipped);
        }
        fprintf(out, ": %s (exit %d)\n", exit_word(status), status);
    }
    return status;
}

static int run_all(struct arguments *arguments)
{
    struct err err = {0};
    struct vec entries; /* struct entry */
    vec_init(&entries, sizeof(struct entry), UINT32_MAX);
    for (char **file = arguments->files; *file != NULL; file++) {
        open_one(vec_push(&entries), *file, arguments);
    }
    /* Outputs are validated after the inputs are known. */
    int status = outputs_open(&arguments->outputs, &err) ? EXIT_HELD : fail(&err);
    status = status == EXIT_HELD ? check_names(&entries, arguments) : status;
    if (status == EXIT_HELD) {
        status = open_baselines(&entries, arguments);
        status = status == EXIT_HELD ? run_entries(&entries, arguments) : status;
        status = exit_worse(
            status, write_outcomes(&entries, &arguments->outputs, !arguments->is_record_only));
    }
    close_entries(&entries);
    outputs_release(&arguments->outputs);
    return status;
}

int cmd_run(int argc, char **argv)
{
    static const struct argp_child children[] = {
        {.argp = &workers_argp}, {.argp = &set_argp}, {.argp = &trust_argp}, {0}};
    static const struct argp argp = {options, parse, "SCENARIO...|BUNDLE", doc, children,
                                     NULL,    NULL};
    struct text command_line;
    text_init(&command_line);
    add_command_line(&command_line, "run", argv);
    struct arguments arguments = {
        .fail_fast = UINT64_MAX,
        .recheck = UINT32_MAX,
        .windows = JUDGE_WINDOWS_FAILING,
        .command_line = text_of(&command_line),
    };
    text_init(&arguments.engine);
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    open_allow_calculations();
    if (arguments.engine.length > 0) {
        fprintf(stderr, "squall: shard %u/%u, by %s\n", arguments.shard.index, arguments.shard.of,
                text_of(&arguments.engine));
    }
    int status = run_all(&arguments);
    text_release(&arguments.engine);
    text_release(&command_line);
    return status;
}
