/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall shrink: the smallest scenario that still breaks the same check as a run. */
#include "sim/base/file_type.h"
#include "analysis/outcome/status.h"
#include "sim/base/diagnostics.h"
#include "sim/base/secrets.h"
#include "sim/campaign/recordings.h"
#include "sim/cli/cli.h"
#include "sim/cli/failure.h"
#include "sim/cli/open_bundle.h"

#include "analysis/figures/crossing.h"
#include "sim/base/units.h"
#include "sim/cli/private_file.h"
#include "sim/cli/run_doubts.h"
#include "sim/search/episode_scenario.h"
#include "sim/search/shrink.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/program.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/run/runner.h"

#include <argp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define RUNS_USUAL 10000

static const char doc[] =
    "Minimizes a failing run. It searches for the fewest faults, nodes and operations and the "
    "shortest time with which the same check still fails, and writes them as a scenario. If no "
    "check fails, it keeps a threshold crossed that the run crosses by itself. --check can name "
    "the "
    "metric of that threshold.\v"
    "The result does not depend on the number of workers. Ctrl-C writes the smallest scenario "
    "found so far.\n\n"
    "Exit status: 0 if a scenario was written; 2 if the run fails no check and crosses no "
    "threshold; 3 if the time "
    "budget ran out during the first run; 130 if interrupted.";

enum { KEY_RUNS = 256, KEY_EPISODE };

static const struct argp_option options[] = {
    {"max-runs", KEY_RUNS, "N", 0, "stop reducing after this many runs (default 10000)", 0},
    {"episode", KEY_EPISODE, "CLASS[#N]", 0,
     "minimize this episode of the estimator 'decompose' (default: the one that the results name)",
     0},
    {"quiet", 'q', NULL, 0, "do not print progress", 0},
    {0},
};

struct arguments {
    struct failure_options failure;
    const char *episode;
    const char *expected; /* --expect-hash of that episode */
    uint64_t runs_max;
    bool is_quiet;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &arguments->failure;
        return 0;
    case KEY_RUNS:
        arguments->runs_max = parse_count(state, argument, UINT32_MAX);
        return 0;
    case KEY_EPISODE:
        arguments->episode = argument;
        return 0;
    case 'q':
        arguments->is_quiet = true;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void on_step(uint64_t runs, const struct shrink_size *size)
{
    char length[32];
    fprintf(stderr,
            "%6llu runs tried; smallest failing scenario so far: faults %u, nodes %u, operations "
            "%llu, time %s\n",
            (unsigned long long)runs, size->faults, size->nodes,
            (unsigned long long)size->operations,
            units_format_duration(size->length_ns, length, sizeof(length)));
}

/* A scenario that goes to a pipe or a device has no place for its recording. */
static int write_recording(const struct arguments *arguments, const struct shrink_found *found)
{
    const char *file = arguments->failure.output;
    struct err err = {0};
    struct text path;
    struct stat status;
    if (file == NULL || stat(file, &status) != 0 || text_glob("/dev/std*", file) ||
        !S_ISREG(status.st_mode) || found->recording.count == 0) {
        diagnostics_warn(MISTAKE_MISSING_RECORDING,
                         "this scenario will measure its CPU time again, and may not fail. To keep "
                         "its recording, write it to a file with -o");
        return EXIT_HELD;
    }
    text_init(&path);
    recordings_add_path(&path, file, "", found->seed);
    const bool is_written = outfile_write(text_of(&path), OUTFILE_EDIT, found->recording.items,
                                          found->recording.count, &err);
    if (is_written && !arguments->is_quiet) {
        (void)fprintf(stderr, "Wrote %s. Keep this recording next to the scenario.\n",
                      text_of(&path));
    }
    text_release(&path);
    return is_written ? EXIT_HELD : fail(&err);
}

static int write_found(const struct arguments *arguments, const struct failure *failure,
                       const struct shrink_found *found)
{
    const char *file = arguments->failure.output;
    struct text scenario;
    text_init(&scenario);
    bundle_add_line(&scenario);
    text_add(&scenario, text_of(&found->scenario));
    struct err err = {0};
    int status = EXIT_HELD;
    if (!secrets_exist()) {
        status = failure_write(&arguments->failure, &scenario);
    } else if (!private_file_write(file != NULL ? file : "/dev/stdout",
                                   arguments->failure.output_kind, &scenario, &err)) {
        status = fail(&err);
    }
    text_release(&scenario);
    if (status == EXIT_HELD && spec_measures_cpu(&failure->cell->spec)) {
        status = write_recording(arguments, found);
    }
    if (status == EXIT_HELD && file != NULL && !arguments->is_quiet) {
        fprintf(stderr, "Wrote %s. To reproduce its failure:\nsquall replay %s%s --seed %llu\n",
                file, file, catalog_allows_programs() ? " --allow-processes" : "",
                (unsigned long long)found->seed);
    }
    return status;
}

static int shrink(const struct arguments *arguments, const struct failure *failure)
{
    /* The paths of a bundle's scenario lead into the bundle, wherever the result is. */
    const char *output = bundle_in_use() == NULL ? arguments->failure.output : NULL;
    const struct shrink_options asked = {.cell = failure->cell,
                                         .seed = failure->seed,
                                         .check = arguments->failure.check,
                                         .threshold = failure->threshold,
                                         .output = output,
                                         .on_original = run_doubts_warn,
                                         .jobs = shared_options.jobs,
                                         .runs_max = arguments->runs_max,
                                         .deadline_ns = shared_options.deadline_ns,
                                         .on_step = arguments->is_quiet ? NULL : on_step};
    struct shrink_found found;
    struct interrupt interrupt;
    struct diag diag;
    struct err err = {0};
    diag_init(&diag);
    interrupt_forget();
    interrupt_heed(&interrupt);
    const bool is_fine = shrink_run(&asked, &found, &diag, &err);
    interrupt_restore(&interrupt);
    int status = EXIT_HELD;
    if (diag.count > 0) {
        diag_print(&diag, stderr);
        status = EXIT_USAGE;
    } else if (!is_fine) {
        status = fail(&err);
    } else if (found.check[0] != '\0') {
        status = write_found(arguments, failure, &found);
    } else if (found.is_whole) {
        status = failure_is_none(failure, &arguments->failure, "shrink");
    } else {
        diagnostics_error(MISTAKE_STOPPED_EARLY, "%s during the first run; no scenario was written",
                          interrupt_seen() ? "interrupted" : "the time budget ran out");
        status = interrupt_seen() ? EXIT_INTERRUPTED : EXIT_UNKNOWN;
    }
    if (interrupt_seen()) {
        if (found.check[0] != '\0') {
            diagnostics_warn(MISTAKE_STOPPED_EARLY,
                             "interrupted; this is the smallest scenario so far");
        }
        status = exit_worse(status, EXIT_INTERRUPTED);
    }
    shrink_found_release(&found);
    diag_release(&diag);
    return status;
}

static bool plan_episode(const struct failure *failure, const char *label, struct episode *episode)
{
    const struct run_spec *spec = &failure->cell->spec;
    struct decompose_class class_;
    uint32_t number = 0;
    if (!episodes_are_asked(spec) || !episodes_parse(label, &class_, &number) ||
        !episode_is_possible(spec, &class_)) {
        diagnostics_error(MISTAKE_NO_MATCH, "'%s' has no episode '%s'", spec->name, label);
        return false;
    }
    *episode = episode_find(
        failure->cell, &(struct episode_id){EPISODE_MAIN, failure->seed, class_, .number = number},
        NULL);
    return true;
}

/* The threshold of an episode's scenario stands for the checks and thresholds of the estimate. */
static const char *check_in_episode(const struct run_spec *spec, const char *name)
{
    if (name == NULL || check_has(name, CHECK_OF_EPISODE)) {
        return NULL;
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        if (crossing_is_named(&spec->thresholds[i], name)) {
            return NULL;
        }
    }
    return name;
}

/* True if the name is that of a check or threshold about an outage, and not about lost writes. */
static bool names_outage(const struct run_spec *spec, const char *name)
{
    bool names_loss = false;
    for (uint32_t i = 0; name != NULL && i < spec->threshold_count; i++) {
        names_loss |= spec->thresholds[i].limit.metric == THRESHOLD_DATA_LOSS &&
                      crossing_is_named(&spec->thresholds[i], name);
    }
    return name != NULL && !names_loss && check_in_episode(spec, name) == NULL;
}

struct episode_run {
    const struct cell *cell;
    const struct episode *episode;
};

static uint64_t repeat_episode(const void *context)
{
    const struct episode_run *run = context;
    struct episode_scenario scenario;
    struct diag diag;
    uint64_t digest = RUNNER_NO_DIGEST;
    diag_init(&diag);
    if (episode_scenario_open(&scenario, run->cell, run->episode, &diag)) {
        digest = scenario.digest;
        episode_scenario_close(&scenario);
    }
    diag_release(&diag);
    return digest;
}

static int shrink_episode(const struct arguments *arguments, const struct failure *failure,
                          const char *label)
{
    struct episode episode;
    struct episode_scenario scenario;
    struct diag diag;
    if (!plan_episode(failure, label, &episode)) {
        return EXIT_USAGE;
    }
    const char *asked = arguments->failure.check;
    episode.checks_loss &=
        !names_outage(&failure->cell->spec, asked != NULL ? asked : failure->threshold);
    diag_init(&diag);
    int status = EXIT_USAGE;
    if (episode_scenario_open(&scenario, failure->cell, &episode, &diag)) {
        struct arguments own = *arguments;
        own.failure.check = check_in_episode(&failure->cell->spec, own.failure.check);
        const struct failure rewritten = {.cell = &scenario.opened.plan.cells[0],
                                          .seed = episode.seed};
        if (own.expected == NULL || strtoull(own.expected, NULL, 16) == scenario.digest) {
            status = shrink(&own, &rewritten);
        } else {
            diagnostics_error(MISTAKE_DIFFERENT_DIGEST,
                              "the episode has the digest %016llx instead of %s. To use it anyway, "
                              "omit --expect-hash",
                              (unsigned long long)scenario.digest, own.expected);
            struct stored_question original = failure_question(failure, &own.failure);
            original.episode = label;
            original.digest = own.expected;
            const struct episode_run again = {failure->cell, &episode};
            failure_explain_digest(failure, &own.failure, &original, scenario.digest,
                                   (struct mismatch_rerun){repeat_episode, &again});
            status = EXIT_NONDETERMINISM;
        }
        episode_scenario_close(&scenario);
    } else {
        diag_print(&diag, stderr);
    }
    diag_release(&diag);
    return status;
}

int cmd_shrink(int argc, char **argv)
{
    static const struct argp_child children[] = {
        {.argp = &failure_output_argp}, {.argp = &workers_argp}, {0}};
    static const struct argp argp = {options, parse, "SCENARIO|RESULTS|BUNDLE", doc, children,
                                     NULL,    NULL};
    struct arguments arguments = {.runs_max = RUNS_USUAL};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    const char *output = arguments.failure.output;
    if (output != NULL &&
        (file_starts_with(output, SHRINK_HEADER) || file_starts_with(output, SHRINK_OLD_HEADER) ||
         file_starts_with(output, BUNDLE_LINE))) {
        arguments.failure.output_kind = OUTFILE_SCENARIO; /* an earlier result of this command */
    }
    if (arguments.episode != NULL) {
        arguments.expected = arguments.failure.expected;
        arguments.failure.expected = NULL;
    }
    struct failure failure;
    int status = failure_open(&failure, &arguments.failure);
    if (status == EXIT_HELD) {
        const char *episode = arguments.episode != NULL ? arguments.episode : failure.episode;
        status = episode != NULL ? shrink_episode(&arguments, &failure, episode)
                                 : shrink(&arguments, &failure);
        failure_close(&failure);
    }
    return status;
}
