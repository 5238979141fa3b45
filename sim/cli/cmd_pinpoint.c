/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall pinpoint: when the failure of a run became inevitable, and what happened then. */
#include "sim/cli/cli.h"
#include "sim/cli/failure.h"
#include "sim/cli/run_doubts.h"
#include "sim/debug/trace_text.h"

#include "analysis/statistics/statistics.h"
#include "sim/base/diagnostics.h"
#include "sim/base/units.h"
#include "sim/search/pinpoint.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/run/rerun.h"

#include <argp.h>

#define CONTINUATIONS_USUAL 20
#define CONTINUATIONS_MAX   10000
#define BAR                 20 /* characters for 100 % */
#define CONFIDENCE          0.95

static const char doc[] =
    "Finds the time at which a failure became inevitable, and shows the events there. The run is "
    "forked at successive times, and each fork continues with different random choices. The output "
    "shows how many of these continuations fail.\v"
    "Exit status: 0 on success; 2 if no check fails in the run; 3 if the time budget ran out; 130 "
    "if interrupted.";

static const struct argp_option options[] = {
    {"continuations", 'n', "N", 0, "number of continuations from each time (default 20)", 0},
    {0},
};

struct arguments {
    struct failure_options failure;
    struct pinpoint_options pinpoint;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &arguments->failure;
        return 0;
    case 'n':
        arguments->pinpoint.continuations =
            (uint32_t)parse_count(state, argument, CONTINUATIONS_MAX);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void print_points(const struct pinpoint_found *found, uint32_t continuations)
{
    char when[32];
    printf("  From each time below, the run was continued %u times with different random choices.\n"
           "  The column 'failed' shows the percentage of these continuations that failed.\n",
           continuations);
    printf("  %-14s %-6s %s\n", "time", "failed", "95% CI");
    for (uint32_t i = 0; i < found->points.count; i++) {
        const struct pinpoint_point *point = vec_at(&found->points, i);
        const struct interval interval = interval_wilson(point->failed, continuations, CONFIDENCE);
        const uint32_t percent = 100 * point->failed / continuations;
        const uint32_t length = BAR * point->failed / continuations;
        printf("  %-14s %3u%%   %3.0f .. %3.0f%%    %.*s%s\n",
               units_format_instant(point->at_ns, when, sizeof(when)), percent, 100 * interval.low,
               100 * interval.high, (int)length, "####################",
               found->points.count > 1 && i == found->step ? "  <- the failure was decided here"
                                                           : "");
    }
}

/* Prints the events between the points before and after the step. */
static void print_events(const struct failure *failure, const struct pinpoint_found *found)
{
    const struct pinpoint_point *earlier = vec_at(&found->points, found->step);
    const struct pinpoint_point *later = vec_at(&found->points, found->step + 1);
    struct runner runner;
    struct trace_text trace;
    char when[32];
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    trace_text_init(&trace, runner.world);
    trace.keeps_last = true;
    trace.is_brief = true;
    trace_sink_add(&runner.world->trace, &trace.sink);
    const struct seed_request request = runner_request(&runner, failure->cell, failure->seed);
    rerun_begin(&request);
    world_run(runner.world, later->at_ns - 1, UINT64_MAX);
    printf("  The failure was decided at %s: later continuations fail more often.\n"
           "  The last events up to that time (columns: time, event number, node or client, kind, "
           "details):\n",
           units_format_instant(earlier->at_ns, when, sizeof(when)));
    trace_text_print_last(&trace, stdout);
    trace.keeps_last = false;
    rerun_stop(&request);
    runner_release(&runner);
    trace_text_release(&trace);
}

static int tell(const struct arguments *arguments, const struct failure *failure,
                const struct pinpoint_found *found)
{
    char when[32];
    if (found->violation.check[0] == '\0') {
        return failure_is_none(failure, &arguments->failure, "pinpoint");
    }
    if (found->lacking[0] != '\0') {
        diagnostics_error(MISTAKE_INCOMPLETE_BUNDLE, "a continuation has no verdict: %s",
                          found->lacking);
        return EXIT_UNKNOWN;
    }
    printf("%s seed 0x%016llx violates %s at %s\n", failure->cell->spec.name,
           (unsigned long long)failure->seed, found->violation.check,
           units_format_instant(found->violation.time_ns, when, sizeof(when)));
    print_points(found, arguments->pinpoint.continuations);
    if (!found->is_whole) {
        printf("  %s: the search is incomplete\n",
               interrupt_seen() ? "interrupted" : "the time budget ran out");
        return interrupt_seen() ? EXIT_INTERRUPTED : EXIT_UNKNOWN;
    }
    if (pinpoint_is_inevitable(found, &arguments->pinpoint)) {
        printf("  inevitable from the start: every continuation fails\n");
    } else if (found->points.count > 1) {
        print_events(failure, found);
        if (found->is_doubtful) {
            printf("  the confidence intervals before and after that time overlap; try "
                   "--continuations %u\n",
                   arguments->pinpoint.continuations * 5);
        }
    }
    return EXIT_HELD;
}

int cmd_pinpoint(int argc, char **argv)
{
    static const struct argp_child children[] = {
        {.argp = &failure_check_argp}, {.argp = &workers_argp}, {0}};
    static const struct argp argp = {options, parse, "SCENARIO|RESULTS|BUNDLE", doc, children,
                                     NULL,    NULL};
    struct arguments arguments = {.pinpoint = {.continuations = CONTINUATIONS_USUAL}};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct failure failure;
    int status = failure_open(&failure, &arguments.failure);
    if (status != EXIT_HELD) {
        return status;
    }
    arguments.pinpoint.on_original = run_doubts_warn;
    arguments.pinpoint.jobs = shared_options.jobs;
    arguments.pinpoint.deadline_ns = shared_options.deadline_ns;
    arguments.pinpoint.cell = failure.cell;
    arguments.pinpoint.seed = failure.seed;
    arguments.pinpoint.check = arguments.failure.check;
    struct pinpoint_found found;
    struct interrupt interrupt;
    struct err err = {0};
    interrupt_forget();
    interrupt_heed(&interrupt);
    const bool is_fine = pinpoint_run(&arguments.pinpoint, &found, &err);
    interrupt_restore(&interrupt);
    status = is_fine ? tell(&arguments, &failure, &found) : fail(&err);
    pinpoint_found_release(&found);
    failure_close(&failure);
    return status;
}
