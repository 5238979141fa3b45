/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall calibrate: measures the CPU costs of a scenario's programs, and prints them as options. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/units.h"
#include "sim/worker/calibration.h"
#include "sim/worker/kernel_costs.h"

#include <inttypes.h>

#define ROUNDS_DEFAULT 8
#define ROUNDS_MIN     3
#define ROUNDS_MAX     1000
#define TOLERANCE      0.25 /* limit of the fit's and the measurement's error */

static const char doc[] =
    "Measures the CPU costs of a scenario's programs on this machine, and prints them as options "
    "to paste into the scenario. With these options, requests take simulated CPU time, so a high "
    "load can overload a program.\v"
    "32 clients send the workload of the scenario's first steady load, without faults. The "
    "programs receive the requests in batches of 1 to 32. Pauses between the batches keep the "
    "average CPU utilization below 50%. squall measures the real CPU time of the programs' own "
    "code, and splits it by least squares into a cost per request and a cost per wakeup (each time "
    "a thread resumes after waiting). A benchmark of this machine's kernel over loopback TCP gives "
    "the cost of system calls.\n\n"
    "The costs hold for this workload and this kind of machine. Run the command while the machine "
    "is otherwise idle. It prints no costs if the measurement or the least-squares fit is "
    "uncertain by more than 25%.\n\n"
    "Example:\n"
    "  squall calibrate etcd --allow-processes --set system.nodes=1\n\n"
    "Exit status: 0 the costs were measured, 2 usage or scenario error, 3 the costs could not be "
    "measured, 5 internal or host error.";

enum { KEY_SET = 256, KEY_CELL, KEY_ROUNDS };

static const struct argp_option options[] = {
    {"set", KEY_SET, "PATH=VALUE", 0, "override a key of the scenario", 0},
    {"cell", KEY_CELL, "LABEL", 0, "the configuration of a sweep to measure (default: the first)",
     0},
    {"rounds", KEY_ROUNDS, "N", 0,
     "measure each batch size N times (default 8); more rounds are more precise, and give a "
     "just-in-time compiler a longer warm-up",
     0},
    {0},
};

struct arguments {
    const char *scenario;
    const char *label;
    const char *sets[64];
    uint32_t set_count;
    uint32_t rounds;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case KEY_SET:
        add_setting(state, arguments->sets, ARRAY_COUNT(arguments->sets), &arguments->set_count,
                    argument);
        return 0;
    case KEY_CELL:
        arguments->label = argument;
        return 0;
    case KEY_ROUNDS:
        arguments->rounds = (uint32_t)parse_count(state, argument, ROUNDS_MAX);
        if (arguments->rounds < ROUNDS_MIN) {
            usage_error(state, MISTAKE_TOO_SMALL,
                        "--rounds: a confidence interval needs at least %d", ROUNDS_MIN);
        }
        return 0;
    case ARGP_KEY_ARG:
        if (arguments->scenario != NULL) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "more than one scenario given");
        }
        arguments->scenario = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* ------------------------------------------------------------------------------------ printing */

/* A duration with three significant digits. */
static const char *format_ns(double ns, char text[32])
{
    int64_t unit = 1;
    while (ns >= 1000.0 * (double)unit) {
        unit *= 10;
    }
    return units_format_duration(((int64_t)ns + (unit / 2)) / unit * unit, text, 32);
}

static void print_rows(const struct cost_fit *fit)
{
    char measured[32];
    char margin[32];
    char fitted[32];
    printf("  batch size  wakeups per request  CPU time per request (95%% CI)  fitted\n");
    for (uint32_t size = 0; size < CALIBRATION_SIZES; size++) {
        const struct cost_row *row = &fit->rows[size];
        printf("  %10u  %19.2f  %14s +/- %-10s  %s\n", calibration_batch[size], row->wakeups,
               format_ns(row->measured_ns, measured), format_ns(row->margin_ns, margin),
               format_ns(row->fitted_ns, fitted));
    }
}

static void print_costs(const struct cost_fit *fit)
{
    char text[32];
    printf("\n  Paste these lines into the group's 'options':\n\n");
    for (int cost = 0; cost < COST_COUNT; cost++) {
        if (cost == COST_PROCESS && fit->starts == 0) {
            printf("    # %s was not measured, because no new process served a request.\n",
                   program_cost_name(cost));
        } else {
            printf("    %s: %s\n", program_cost_name(cost), format_ns(fit->cost_ns[cost], text));
        }
    }
}

/* Returns the exit status for the group; -1: it served too few requests. */
static int print_group(const struct calibration *calibration, const struct spec_group *group)
{
    struct cost_fit fit;
    if (!cost_fit(calibration, group, &fit)) {
        printf("\nThe group '%s' was not measured, because it served too few requests on lasting "
               "connections.\n",
               group->name);
        return -1;
    }
    printf("\nThe group '%s' served %" PRId64 " requests.\n\n", group->name, fit.requests);
    print_rows(&fit);
    printf("\n  The fitted times differ from the measured times by up to %.1f%%.\n",
           100 * fit.error);
    if (fit.margin > TOLERANCE) {
        diagnostics_print(
            stdout, MISTAKE_NOISY_MEASUREMENT,
            "  No costs are printed, because a measured time is uncertain by %.1f%%.\n"
            "  Raise --rounds, or use an idle machine.",
            100 * fit.margin);
        return EXIT_UNKNOWN;
    }
    if (fit.error > TOLERANCE) {
        diagnostics_print(stdout, MISTAKE_POOR_FIT,
                          "  No costs are printed, because they would not describe this program.\n"
                          "  Try a single node, or a workload with one kind of request.");
        return EXIT_UNKNOWN;
    }
    print_costs(&fit);
    return EXIT_HELD;
}

static int print_results(const struct calibration *calibration, const struct run_spec *spec)
{
    int status = -1;
    printf("The load '%s' completed %" PRIu64 " operations, of which %" PRIu64 " failed.\n"
           "The CPU utilization of the busiest node was %.0f%%.\n",
           calibration->load, calibration->answered + calibration->failed, calibration->failed,
           100 * calibration->utilization);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (calibration->nodes[spec->groups[i].first].is_metered) {
            const int own = print_group(calibration, &spec->groups[i]);
            status = own > status ? own : status;
        }
    }
    return status < 0 ? EXIT_UNKNOWN : status;
}

/* --------------------------------------------------------------------------------- the command */

static int calibrate(const struct run_spec *spec, uint32_t rounds)
{
    struct calibration calibration = {.rounds = rounds};
    struct arena arena;
    struct err err = {0};
    int status = EXIT_UNKNOWN;
    if (!catalog_runs_programs(spec) || calibration_load(spec) == NULL) {
        diagnostics_error(
            catalog_runs_programs(spec) ? MISTAKE_MISSING_LOAD : MISTAKE_UNSUPPORTED_SCENARIO, "%s",
            catalog_runs_programs(spec)
                ? "the scenario has no steady load; add one under 'load'"
                : "the scenario runs no programs; only 'model: process' is calibrated");
        return EXIT_USAGE;
    }
    arena_init(&arena);
    if (kernel_costs_measure(calibration.kernel_ns, &err) &&
        calibration_run(&calibration, spec, &arena, &err)) {
        status = print_results(&calibration, spec);
    } else {
        diagnostics_error(err_kind_or(&err, MISTAKE_NOT_CALIBRATED),
                          "the costs were not measured: %s", err.text);
    }
    arena_release(&arena);
    return status;
}

int cmd_calibrate(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "SCENARIO", doc, trust_options, NULL, NULL};
    struct arguments arguments = {.rounds = ROUNDS_DEFAULT};
    struct opened opened;
    uint32_t cell = 0;
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    const struct plan_options plan_options = {.sets = arguments.sets,
                                              .set_count = arguments.set_count};
    int status = open_plan(&opened, arguments.scenario, &plan_options);
    if (status != EXIT_HELD) {
        return status;
    }
    status = choose_cell(&opened.plan, arguments.scenario, arguments.label, &cell);
    if (status == EXIT_HELD) {
        status = calibrate(&opened.plan.cells[cell].spec, arguments.rounds);
    }
    close_plan(&opened);
    return status;
}
