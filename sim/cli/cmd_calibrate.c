/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall calibrate: measures the CPU costs of a scenario's programs, and prints them as options or
 * writes them to the scenario's file of costs. */
#include "sim/cli/cli.h"

#include "sim/base/diagnostics.h"
#include "sim/cli/cost_file.h"
#include "sim/input/cpu_costs.h"
#include "sim/spec/cluster.h"
#include "sim/spec/group_title.h"
#include "sim/spec/program.h"
#include "sim/worker/calibrate/calibration.h"
#include "sim/worker/calibrate/kernel_costs.h"

#include <inttypes.h>

#define ROUNDS_DEFAULT   8
#define ROUNDS_RETRY_MAX 32
#define ROUNDS_MIN       3
#define ROUNDS_MAX       1000
#define TOLERANCE        0.25 /* limit of the fit's and the measurement's error */

static const char doc[] =
    "Measures the CPU costs of all of a scenario's programs on this machine. It writes them to the "
    "file that the scenario names in 'system.cpuCosts'. Without that key, it prints them as "
    "options to paste into the scenario. With these costs, requests take simulated CPU time, so a "
    "high load can overload a program.\v"
    "32 clients send the workload of the scenario's first steady load, without faults. The "
    "programs receive the requests in batches of 1 to 32. Pauses between the batches keep the "
    "average CPU utilization below 50%. squall measures the real CPU time of the programs' own "
    "code, and splits it by least squares into a cost per request and a cost per wakeup (each time "
    "a thread resumes after waiting). A benchmark of this machine's kernel over loopback TCP gives "
    "the cost of system calls. A program that only other programs call is measured in the same "
    "run. The time of a program that serves no requests is averaged over its system calls.\n\n"
    "The costs hold for this workload and this kind of machine. Run the command while the machine "
    "is otherwise idle. It prints no costs if the measurement or the least-squares fit is "
    "uncertain by more than 25%. Such a group keeps its entry in the file. With a file and without "
    "--rounds, squall repeats an uncertain measurement with 16 and 32 rounds. If the scenario "
    "has 'system.derivedCosts', it measures nothing, and writes those.\n\n"
    "Example:\n"
    "  squall calibrate etcd --allow-processes --set system.nodes=1\n\n"
    "Exit status: 0 the costs were measured, 2 usage or scenario error, 3 the costs could not be "
    "measured, 5 internal or host error.";

enum { KEY_CELL = 256, KEY_ROUNDS };

static const struct argp_option options[] = {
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
    uint32_t rounds;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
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

static void print_rows(const struct cost_fit *fit)
{
    char measured[32];
    char margin[32];
    char fitted[32];
    printf("  batch size  wakeups per request  CPU time per request (95%% CI)  fitted\n");
    for (uint32_t size = 0; size < CALIBRATION_SIZES; size++) {
        const struct cost_row *row = &fit->rows[size];
        printf("  %10u  %19.2f  %14s +/- %-10s  %s\n", calibration_batch[size], row->wakeups,
               cost_file_format_ns(row->measured_ns, measured),
               cost_file_format_ns(row->margin_ns, margin),
               cost_file_format_ns(row->fitted_ns, fitted));
    }
}

static void print_costs(const struct cost_fit *fit, bool is_for_file)
{
    char text[32];
    printf("\n  %s:\n\n",
           is_for_file ? "Its costs are" : "Paste these lines into the group's 'options'");
    for (int cost = 0; cost < COST_COUNT; cost++) {
        if (cost == COST_START && fit->cost_ns[cost] == 0) {
            continue;
        }
        if (cost == COST_PROCESS && fit->starts == 0) {
            printf("    # %s was not measured, because no new process served a request.\n",
                   program_cost_name(cost));
        } else {
            printf("    %s: %s\n", program_cost_name(cost),
                   cost_file_format_ns(fit->cost_ns[cost], text));
        }
    }
}

/* False: the group did too little work. */
static bool print_fit(const struct calibration *calibration, const struct run_spec *spec,
                      const struct spec_group *group, struct cost_fit *fit)
{
    const struct group_title whole = spec_group_title(spec, group->name);
    const char *title = whole.text + 1; /* it starts a sentence */
    if (cost_fit(calibration, group, fit)) {
        printf("\nT%s served %" PRId64 " requests.\n\n", title, fit->requests);
        print_rows(fit);
        printf("\n  The fitted times differ from the measured times by up to %.1f%%.\n",
               100 * fit->error);
    } else if (!cost_fit_average(calibration, group, fit)) {
        printf("\nT%s was not measured, because it did too little work.\n", title);
        return false;
    } else if (fit->requests > 0) {
        printf("\nT%s served %" PRId64 " requests. Its CPU time is averaged over them, "
               "because too few used lasting connections.\n",
               title, fit->requests);
    } else {
        printf("\nT%s served almost no requests. Its CPU time is averaged over its "
               "system calls.\n",
               title);
    }
    return true;
}

static enum cost_state print_group(const struct calibration *calibration,
                                   const struct run_spec *spec, const struct spec_group *group,
                                   bool is_for_file, struct cost_fit *fit)
{
    if (!print_fit(calibration, spec, group, fit)) {
        return COST_STATE_IDLE;
    }
    if (fit->margin > TOLERANCE) {
        diagnostics_print(
            stdout, MISTAKE_NOISY_MEASUREMENT,
            "  No costs are printed, because a measured time is uncertain by %.1f%%.\n"
            "  Raise --rounds, or use an idle machine.",
            100 * fit->margin);
        return COST_STATE_REJECTED;
    }
    if (fit->error > TOLERANCE) {
        diagnostics_print(stdout, MISTAKE_POOR_FIT,
                          "  No costs are printed, because they would not describe this program.\n"
                          "  Try a single node, or a workload with one kind of request.");
        return COST_STATE_REJECTED;
    }
    print_costs(fit, is_for_file);
    return COST_STATE_MEASURED;
}

static int save(const struct cost_file *file, const struct cost_result *results, bool is_complete)
{
    struct err err = {0};
    if (file->path == NULL) {
        printf(
            "\nTo have the costs written to a file, add 'cpuCosts: ./costs.yaml' to 'system'.\n");
    } else if (cost_file_write(file, results, &err)) {
        printf("\nWrote %s%s\n", file->path,
               is_complete ? "" : ", without new costs for some groups");
    } else {
        diagnostics_error(err_kind_or(&err, MISTAKE_NOT_CALIBRATED), "%s", err.text);
        return err.code == ERR_INPUT ? EXIT_USAGE : EXIT_INTERNAL;
    }
    return is_complete ? EXIT_HELD : EXIT_UNKNOWN;
}

static int report(const struct calibration *calibration, const struct cost_file *file)
{
    const struct run_spec *spec = file->spec;
    struct cost_result *results =
        arena_alloc_array(file->arena, spec->group_count, sizeof(*results));
    bool has_costs = false;
    bool is_complete = true;
    printf("The load '%s' completed %" PRIu64 " operations, of which %" PRIu64 " failed.\n"
           "The CPU utilization of the busiest node was %.0f%%.\n",
           calibration->load, calibration->answered + calibration->failed, calibration->failed,
           100 * calibration->utilization);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        struct cost_result *result = &results[i];
        if (calibration->nodes[spec->groups[i].first].is_metered) {
            result->state =
                print_group(calibration, spec, &spec->groups[i], file->path != NULL, &result->fit);
        }
        const bool is_needed = file->path != NULL || result->fit.requests > 0;
        has_costs |= result->state == COST_STATE_MEASURED;
        is_complete &= result->state != COST_STATE_REJECTED || !is_needed;
    }
    return has_costs ? save(file, results, is_complete) : EXIT_UNKNOWN;
}

/* --------------------------------------------------------------------------------- the command */

static bool is_uncertain(const struct calibration *calibration, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        struct cost_fit fit;
        if ((cost_fit(calibration, &spec->groups[i], &fit) ||
             cost_fit_average(calibration, &spec->groups[i], &fit)) &&
            (fit.margin > TOLERANCE || fit.error > TOLERANCE)) {
            return true;
        }
    }
    return false;
}

static bool measure(struct calibration *calibration, const struct cost_file *file, bool may_repeat,
                    struct err *err)
{
    bool is_fine = kernel_costs_measure(calibration->kernel_ns, err) &&
                   calibration_run(calibration, file->spec, file->arena, err);
    while (is_fine && may_repeat && calibration->rounds < ROUNDS_RETRY_MAX &&
           is_uncertain(calibration, file->spec)) {
        struct calibration longer = *calibration;
        struct err ignored = {0};
        longer.rounds *= 2;
        printf("The measurement is uncertain, so squall repeats it with %u rounds.\n",
               longer.rounds);
        (void)fflush(stdout);
        if (!calibration_run(&longer, file->spec, file->arena, &ignored)) {
            printf("The longer measurement failed: %s.\n", ignored.text);
            break;
        }
        *calibration = longer;
    }
    return is_fine;
}

/* With measured CPU time, only the kernel's work needs costs. */
static int calibrate_kernel(const struct cost_file *file)
{
    struct cost_result *results =
        arena_alloc_array(file->arena, file->spec->group_count, sizeof(*results));
    struct cost_result result = {.state = COST_STATE_MEASURED};
    struct err err = {0};
    if (!kernel_costs_measure(result.fit.cost_ns, &err)) {
        diagnostics_error(err_kind_or(&err, MISTAKE_NOT_CALIBRATED),
                          "the costs were not measured: %s", err.text);
        return EXIT_UNKNOWN;
    }
    for (uint32_t i = 0; i < file->spec->group_count; i++) {
        results[i] = result;
    }
    printf("Each run measures the programs' own CPU time, so only the kernel is calibrated.\n");
    print_costs(&result.fit, file->path != NULL);
    return save(file, results, true);
}

/* A campaign has measured them, with the scenario's own load and restarts. */
static int save_derived(const struct cost_file *file)
{
    const struct run_spec *spec = file->spec;
    struct cost_result *results =
        arena_alloc_array(file->arena, spec->group_count, sizeof(*results));
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_program *program = spec_program_of(at.part);
        struct cost_result *result = &results[at.group];
        if (program->has_derived_costs) {
            result->state = COST_STATE_MEASURED;
            result->fit.cost_ns[COST_REQUEST] = (double)program->cost_ns[COST_REQUEST];
            result->fit.cost_ns[COST_START] = (double)program->cost_ns[COST_START];
            printf("The costs of '%s' come from system.derivedCosts.", at.part->name);
            print_costs(&result->fit, file->path != NULL);
        }
    }
    return save(file, results, true);
}

/* `rounds` is 0 without --rounds. */
static int calibrate(const struct run_spec *spec, uint32_t rounds)
{
    struct calibration calibration = {.rounds = rounds > 0 ? rounds : ROUNDS_DEFAULT};
    struct cost_file file;
    struct arena arena;
    struct err err = {0};
    int status = EXIT_UNKNOWN;
    if (!catalog_runs_programs(spec) ||
        (calibration_load(spec) == NULL && !spec_measures_cpu(spec))) {
        diagnostics_error(
            catalog_runs_programs(spec) ? MISTAKE_MISSING_LOAD : MISTAKE_UNSUPPORTED_SCENARIO, "%s",
            catalog_runs_programs(spec)
                ? "the scenario has no steady load; add one under 'load'"
                : "the scenario runs no programs; only 'model: process' is calibrated");
        return EXIT_USAGE;
    }
    arena_init(&arena);
    if (!cost_file_init(&file, spec, &arena, &err)) {
        diagnostics_error(err_kind_or(&err, MISTAKE_NOT_CALIBRATED), "%s", err.text);
        status = EXIT_USAGE;
    } else if (spec_has_derived_costs(spec)) {
        status = save_derived(&file);
    } else if (spec_measures_cpu(spec)) {
        status = calibrate_kernel(&file);
    } else if (measure(&calibration, &file, rounds == 0 && file.path != NULL, &err)) {
        status = report(&calibration, &file);
    } else {
        diagnostics_error(err_kind_or(&err, MISTAKE_NOT_CALIBRATED),
                          "the costs were not measured: %s", err.text);
    }
    arena_release(&arena);
    return status;
}

int cmd_calibrate(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "SCENARIO", doc, scenario_options, NULL, NULL};
    struct arguments arguments = {0};
    struct opened opened;
    uint32_t cell = 0;
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    const struct plan_options plan_options = {.sets = shared_options.sets,
                                              .set_count = shared_options.set_count};
    cpu_costs_begin_calibration();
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
