/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall hysteresis: the load climbs a staircase and comes down again, one run for each seed. Where
 * does goodput go, where does it come back, and how large is the loop between the two? Theory,
 * where it can read the scenario, says it beforehand: a server goes at the saddle-node at the
 * latest, and comes back at the first level below its hidden capacity.
 *
 * Cells of the scenario's own sweep are climbed side by side: loops of one retry and of two are two
 * pictures of one report. */

#include "analysis/results/cursor.h"
#include "analysis/theory/hysteresis_text.h"
#include "analysis/theory/predict_scenario.h"
#include "sim/base/base.h"
#include "sim/base/outfile.h"
#include "sim/base/units.h"
#include "sim/campaign/staircase.h"
#include "sim/cli/experiment/experiment.h"
#include "sim/cli/private_file.h"
#include "sim/input/base_paths.h"
#include "sim/spec/program_paths.h"
#include "sim/worker/run/runner.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define LEVELS      27
#define DWELL_LEAST (20 * NS_PER_S)
#define DWELL_ROUND (5 * NS_PER_S)
#define RATIO_USUAL INT64_C(900000)
#define MILLION     1e6
#define PER_1000S   1000.0

static const char doc[] =
    "Shows how far the load must fall before an overloaded system recovers. It measures goodput "
    "while the load rises in steps and falls again.\v"
    "A ramp replaces the scenario's load. Faults, trigger loads and checks are omitted. Each load "
    "level lasts --dwell and is measured in its second half. The system collapses at the first "
    "rising level where the percentage of requests that succeed within one timeout is below "
    "--ratio. It recovers at the first falling level that reaches --ratio again.\n\n"
    "If the theory covers the scenario, --load defaults to 27 levels, from a third of the hidden "
    "capacity (the load below which the system always recovers) to just above the capacity. "
    "--dwell defaults to twice the predicted time to fill and drain the queue, and at least "
    "20s.\n\n"
    "Examples:\n"
    "  squall hysteresis hysteresis --load 50/s..310/s/27\n"
    "  squall hysteresis mine.yaml --load load.web.rate=10/s..90/s/17 --dwell 60s\n\n"
    "The results and the report are written to out/NAME-hysteresis.\n\n"
    "Exit status: 0 done, 2 usage or scenario error, 3 a result is unknown, 4 nondeterminism, 5 "
    "internal error, 130 interrupted.";

enum { KEY_DWELL = EXPERIMENT_KEY_OWN, KEY_RATIO, KEY_TABLE };

static const struct argp_option options[] = {
    EXPERIMENT_LOAD("load levels, such as 50/s..310/s/27"),
    {"dwell", KEY_DWELL, "TIME", 0, "time at each level", 0},
    {"ratio", KEY_RATIO, "PERCENT", 0,
     "success rate below which the system counts as collapsed (default 90%)", 0},
    {"table", KEY_TABLE, NULL, 0, "print every level", 0},
    {0},
};

struct arguments {
    struct experiment_options options;
    int64_t dwell_ns; /* 0: from theory */
    int64_t ratio_millionths;
    bool has_table;
};

struct branch {
    struct predict_request request;
    bool has_theory;
    struct hysteresis_branch loop;
};

struct staircase {
    struct experiment *experiment;
    const struct arguments *arguments;
    struct hysteresis_ramp ramp;
    struct branch *branches;
    uint32_t branch_count;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case KEY_DWELL:
        if (!units_duration_like("20s", argument, &arguments->dwell_ns, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--dwell: %s", err.text);
        }
        if (arguments->dwell_ns < NS_PER_MS) {
            usage_error(state, MISTAKE_TOO_SMALL, "--dwell: '%s' is shorter than 1ms", argument);
        }
        return 0;
    case KEY_RATIO:
        if (!units_ratio(argument, &arguments->ratio_millionths, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--ratio: %s", err.text);
        }
        if (arguments->ratio_millionths < 1 || arguments->ratio_millionths > (int64_t)MILLION) {
            usage_error(state, MISTAKE_OUT_OF_RANGE,
                        "--ratio: '%s' must be above 0%% and at most 100%%", argument);
        }
        return 0;
    case KEY_TABLE:
        arguments->has_table = true;
        return 0;
    default:
        return experiment_parse(key, argument, state);
    }
}

/* ------------------------------------------------------------------------------------- the ramp */

/* From a third of the hidden capacity to a little above the capacity. */
static struct experiment_default levels_of_theory(struct staircase *stairs)
{
    struct experiment_default found = experiment_load_default(stairs->experiment, LEVELS);
    const struct predict_system *system = &stairs->experiment->request.system;
    if (found.to > 0) {
        int64_t whole = (int64_t)(PER_1000S * system->capacity_per_s) / 30 / 1000 * 1000;
        whole = whole > 0 ? whole : 1;
        found.from = whole > found.from ? found.from : whole * (found.from / 3 / whole + 1);
        found.to = whole * ((int64_t)(PER_1000S * system->capacity_per_s) / whole + 1);
    }
    return found;
}

static bool read_levels(struct staircase *stairs, struct err *err)
{
    struct arena *arena = &stairs->experiment->arena;
    const struct spec_load *load = staircase_load(stairs->experiment->spec);
    if (load == NULL) {
        return err_input(err, MISTAKE_MISSING_LOAD,
                         "the scenario has only trigger loads; add a steady load");
    }
    struct experiment_default usual = levels_of_theory(stairs);
    struct axis axis = {0};
    const char *text = stairs->arguments->options.load;
    if (text == NULL && usual.to == 0) {
        return err_input(
            err, MISTAKE_UNKNOWN_CAPACITY,
            "the capacity of this scenario is unknown; specify --load FROM..TO[/COUNT]");
    }
    bool is_read =
        text != NULL ? axis_parse(text, LEVELS, arena, &axis, err)
                     : axis_range(AXIS_RATE, usual.from, usual.to, usual.count, arena, &axis, err);
    if (!is_read) {
        return err_wrap(err, "--load");
    }
    const char *path = arena_printf(arena, "load.%s.rate", load->name);
    if (axis.path != NULL && strcmp(axis.path, path) != 0) {
        return err_input(err, MISTAKE_INVALID_AXIS, "--load: the ramp must vary '%s', not '%s'",
                         path, axis.path);
    }
    if (axis.unit != AXIS_RATE || axis.count < 2 || axis.count > HYSTERESIS_LEVELS_MAX) {
        return err_input(err, MISTAKE_INVALID_AXIS,
                         "--load: specify 2 to %d rates, such as 50/s..310/s/27",
                         HYSTERESIS_LEVELS_MAX);
    }
    stairs->ramp.levels = axis.steps;
    stairs->ramp.level_count = axis.count;
    return true;
}

/* What theory says of a cell of the scenario; false: nothing. */
static bool read_cell(const struct cell *cell, struct predict_request *request)
{
    struct text notes;
    struct err err = {0};
    *request = (struct predict_request){.system = {.servers = 1, .budget = -1},
                                        .trigger = {.load_factor = 1}};
    text_init(&notes);
    bool is_read = predict_from_spec(&cell->spec, request, &notes, &err) &&
                   request->system.capacity_per_s > 0 && request->system.timeout_s > 0 &&
                   predict_system_is_valid(&request->system);
    text_release(&notes);
    return is_read;
}

/* Chooses the dwell, or warns about one that is too short; and about queues without an end. */
static void settle(struct staircase *stairs)
{
    const struct plan *plan = &stairs->experiment->base.plan;
    double needed_s = 0;
    bool is_endless = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        struct predict_request request;
        if (read_cell(&plan->cells[i], &request)) {
            struct hysteresis_system system = hysteresis_system_of(&request.system);
            double own_s = hysteresis_settling_s(&stairs->ramp, &system);
            needed_s = own_s > needed_s ? own_s : needed_s;
            is_endless |= request.system.queue_limit <= 0;
        }
    }
    int64_t needed_ns = (int64_t)(2 * needed_s * (double)NS_PER_S);
    char dwell[32];
    char enough[32];
    int64_t whole = (needed_ns + DWELL_ROUND - 1) / DWELL_ROUND * DWELL_ROUND;
    whole = whole > DWELL_LEAST ? whole : DWELL_LEAST;
    stairs->ramp.dwell_ns = stairs->arguments->dwell_ns > 0 ? stairs->arguments->dwell_ns : whole;
    if (stairs->ramp.dwell_ns < needed_ns) {
        printf("  warning: a dwell of %s is too short for the queue to fill and drain; use --dwell "
               "%s\n",
               units_format_duration(stairs->ramp.dwell_ns, dwell, sizeof(dwell)),
               units_format_duration(whole, enough, sizeof(enough)));
    }
    if (is_endless) {
        printf("  warning: the queue has no limit, so its backlog hides the load at which the "
               "system recovers.\n"
               "  Use --set system.options.queueLimit=N, with N above capacity times timeout.\n");
    }
}

/* ------------------------------------------------------------------------------------ measuring */

static bool load_windows(struct experiment *experiment, uint32_t cell, uint64_t seed,
                         struct vec *windows, struct err *err)
{
    static const char sql[] =
        "SELECT w.t_ns, w.dur_ns, w.offered, w.attempts, w.queue, g.judged, g.good FROM run r "
        "JOIN window w USING(run_id) JOIN window_good g USING(run_id, t_ns) WHERE r.cell_id=?1 AND "
        "r.seed=?2 ORDER BY w.t_ns";
    char name[24];
    snprintf(name, sizeof(name), "0x%016llx", (unsigned long long)seed);
    vec_clear(windows);
    struct results_cursor row = results_select(experiment->folder.results, sql,
                                               experiment->outcome.cell_ids[cell], name, err);
    while (results_next(&row)) {
        const struct results_value *values = row.values;
        struct result_window *window = vec_push(windows);
        *window = (struct result_window){
            .t_ns = values[0].integer,
            .duration_ns = values[1].integer,
            .offered = (uint32_t)values[2].integer,
            .attempts = (uint32_t)values[3].integer,
            .in_flight = (uint32_t)values[4].integer,
            .judged = (uint32_t)values[5].integer,
            .good = (uint32_t)values[6].integer,
        };
    }
    return row.is_fine;
}

static bool measure_branch(struct staircase *stairs, uint32_t index, struct err *err)
{
    struct experiment *experiment = stairs->experiment;
    struct hysteresis_branch *loop = &stairs->branches[index].loop;
    const struct plan *plan = &experiment->opened.plan;
    uint32_t steps = hysteresis_steps(&stairs->ramp);
    struct vec windows;
    bool is_fine = true;
    vec_init(&windows, sizeof(struct result_window), RESULT_WINDOWS_MAX);
    for (uint64_t i = 0; i < plan->seed_count && is_fine; i++) {
        is_fine = load_windows(experiment, index, plan_seed(plan, i), &windows, err);
        bool is_whole =
            is_fine && hysteresis_measure(&stairs->ramp, &windows, &loop->all[loop->seeds * steps]);
        loop->seeds += is_whole ? 1 : 0;
        loop->cut += is_whole ? 0 : 1;
    }
    vec_release(&windows);
    if (is_fine && loop->seeds > 0) {
        hysteresis_summarise(loop, (double)stairs->arguments->ratio_millionths / MILLION);
    }
    return is_fine;
}

static bool measure(struct staircase *stairs, struct err *err)
{
    struct experiment *experiment = stairs->experiment;
    struct plan *plan = &experiment->opened.plan;
    struct arena *arena = &experiment->arena;
    uint32_t steps = hysteresis_steps(&stairs->ramp);
    stairs->branch_count = plan->cell_count;
    stairs->branches = arena_alloc_array(arena, plan->cell_count, sizeof(*stairs->branches));
    bool is_fine = true;
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        struct branch *branch = &stairs->branches[i];
        *branch = (struct branch){0};
        branch->loop = (struct hysteresis_branch){
            .label = plan->cells[i].label,
            .ramp = &stairs->ramp,
            .all = arena_alloc_array(arena, plan->seed_count * steps, sizeof(*branch->loop.all)),
            .steps = arena_alloc_array(arena, steps, sizeof(*branch->loop.steps)),
            .intervals = arena_alloc_array(arena, steps, sizeof(*branch->loop.intervals)),
            .scratch = arena_alloc_array(arena, 3 * plan->seed_count, sizeof(double)),
        };
        branch->has_theory = read_cell(&plan->cells[i], &branch->request);
        is_fine = measure_branch(stairs, i, err);
    }
    return is_fine;
}

/* Discards the measurements of the configurations that are in doubt. */
static bool judge(struct staircase *stairs, struct err *err)
{
    struct experiment *experiment = stairs->experiment;
    struct point_ramp *ramps =
        arena_alloc_array(&experiment->arena, stairs->branch_count, sizeof(*ramps));
    for (uint32_t i = 0; i < stairs->branch_count; i++) {
        const struct hysteresis_branch *loop = &stairs->branches[i].loop;
        const bool has_collapsed = loop->seeds > 0 && __builtin_isfinite(loop->tipping_median);
        ramps[i] = (struct point_ramp){loop->seeds, has_collapsed ? loop->seeds : 0};
    }
    if (!experiment_judge(experiment, ramps, err)) {
        return false;
    }
    for (uint32_t i = 0; i < stairs->branch_count; i++) {
        if (experiment->doubts.is_doubted[i]) {
            stairs->branches[i].loop.seeds = 0;
            stairs->branches[i].loop.left = 0;
        }
    }
    return true;
}

/* ----------------------------------------------------------------------------------- the report */

static void add_figure(struct staircase *stairs, const struct branch *branch, const char *series,
                       double x, struct interval interval)
{
    experiment_point(stairs->experiment, series, x, __builtin_nan(""), interval,
                     branch->loop.label);
}

static void add_points(struct staircase *stairs, const struct branch *branch)
{
    const struct hysteresis_branch *loop = &branch->loop;
    const struct interval none = {__builtin_nan(""), __builtin_nan("")};
    for (uint32_t i = 0; i < hysteresis_steps(&stairs->ramp) && loop->seeds > 0; i++) {
        const struct hysteresis_step *step = &loop->steps[i];
        experiment_point(stairs->experiment, step->is_up ? "up" : "down", step->load_per_s,
                         step->goodput_per_s, loop->intervals[i], loop->label);
    }
    for (uint32_t i = 0; i < stairs->ramp.level_count && loop->seeds > 0; i++) {
        const struct hysteresis_step *step = &loop->steps[i];
        const struct interval warning = {step->variance, step->correlation};
        experiment_point(stairs->experiment, "warning", step->load_per_s, step->in_flight, warning,
                         loop->label);
    }
    if (loop->seeds > 0) {
        add_figure(stairs, branch, "tipping", loop->tipping_median, loop->tipping);
        add_figure(stairs, branch, "return", loop->back_median, loop->back);
        add_figure(stairs, branch, "area", loop->area, none);
    }
    if (branch->has_theory) {
        const struct predict_system *system = &branch->request.system;
        add_figure(stairs, branch, "hidden", mean_field_hidden_capacity(system), none);
        add_figure(stairs, branch, "saddle", mean_field_saddle_node(system), none);
    }
    add_figure(stairs, branch, "dwell", (double)stairs->ramp.dwell_ns / 1e9, none);
}

/* ---------------------------------------------------------------------------------- the command */

/* Turns the scenario's load into the ramp. */
static int climb(struct staircase *stairs, struct experiment_options *given)
{
    struct experiment *experiment = stairs->experiment;
    struct err err = {0};
    char dwell[32];
    const char *sets[STAIRCASE_SETS_MAX];
    if (!read_levels(stairs, &err)) {
        return fail(&err);
    }
    settle(stairs);
    uint32_t count = staircase_sets(experiment->spec, &stairs->ramp, experiment->base.scenario,
                                    &experiment->arena, sets);
    if (count == UINT32_MAX || given->set_count + count > EXPERIMENT_SETS_MAX) {
        err_input(&err, MISTAKE_TOO_MANY,
                  "the scenario has too many triggers, or --set was given too often");
        return fail(&err);
    }
    memcpy(&given->sets[given->set_count], sets, count * sizeof(*sets));
    given->set_count += count;
    int status = experiment_open(experiment);
    if (status == EXIT_HELD && !given->is_quiet) {
        const struct plan *plan = &experiment->opened.plan;
        printf("%s  %u levels, %.6g/s to %.6g/s and back, %s each  %u %s × %llu %s\n", plan->name,
               stairs->ramp.level_count, (double)stairs->ramp.levels[0] / PER_1000S,
               (double)stairs->ramp.levels[stairs->ramp.level_count - 1] / PER_1000S,
               units_format_duration(stairs->ramp.dwell_ns, dwell, sizeof(dwell)), plan->cell_count,
               plan->cell_count == 1 ? "configuration" : "configurations",
               (unsigned long long)plan->seed_count, plan->seed_count == 1 ? "seed" : "seeds");
        fflush(stdout);
    }
    return status == EXIT_HELD ? experiment_run(experiment, NULL) : status;
}

/* Appends the scenario of the ramp. Paths such as ./server still name the same files when the text
 * is stored in the results directory. */
static void add_scenario(struct experiment *experiment, const char *path, struct text *out)
{
    const struct plan *plan = &experiment->opened.plan;
    const struct yaml_node *tree = yaml_parse_own(plan->canonical, &experiment->arena);
    const struct run_spec *spec = &plan->cells[0].spec;
    const struct yaml_node *moved =
        base_paths_move(tree, spec->file, path, spec_runs_host_programs(spec), &experiment->arena);
    if (moved == tree) {
        text_add(out, plan->canonical);
    } else {
        yaml_write(moved, out);
    }
}

/* Writes the scenario of the ramp into the folder: its settings are too long for a command line. */
static bool write_scenario(struct staircase *stairs, struct err *err)
{
    struct experiment *experiment = stairs->experiment;
    const struct plan *plan = &experiment->opened.plan;
    const char *path =
        arena_printf(&experiment->arena, "%s/staircase.yaml", experiment->folder.name);
    struct text text;
    text_init(&text);
    add_scenario(experiment, path, &text);
    const bool is_written = private_file_write(path, OUTFILE_SCENARIO, &text, err);
    text_release(&text);
    if (!is_written) {
        return false;
    }
    struct cell cell = plan->cells[0];
    cell.spec.file = path;
    printf("  replay    ");
    replay_line(stdout, &cell, NULL, 0, experiment->folder.name, plan_seed(plan, 0));
    printf("\n");
    return true;
}

static int conclude(struct staircase *stairs, int status)
{
    struct err err = {0};
    if (!measure(stairs, &err) || !judge(stairs, &err)) {
        return fail(&err);
    }
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < stairs->branch_count; i++) {
        hysteresis_add_answer(&text, &stairs->branches[i].loop);
    }
    printf("\n");
    experiment_answer(stairs->experiment, &text);
    text_init(&text);
    for (uint32_t i = 0; i < stairs->branch_count; i++) {
        struct branch *branch = &stairs->branches[i];
        hysteresis_add_branch(&text, &branch->loop, branch->has_theory ? &branch->request : NULL);
        if (stairs->experiment->doubts.is_doubted[i]) {
            text_add(&text, "    unknown\n");
        } else if (stairs->arguments->has_table) {
            hysteresis_add_table(&text, &branch->loop);
        }
        add_points(stairs, branch);
        status = branch->loop.cut > 0 ? exit_worse(status, EXIT_UNKNOWN) : status;
    }
    printf("%s\n", text_of(&text));
    text_release(&text);
    status = exit_worse(status, experiment_report(stairs->experiment));
    return write_scenario(stairs, &err) ? status : exit_worse(status, fail(&err));
}

static int run(struct experiment *experiment, void *arguments)
{
    struct arguments *given = arguments;
    struct staircase stairs = {.experiment = experiment, .arguments = given};
    int status = climb(&stairs, &given->options);
    bool has_runs = status == EXIT_HELD || status == EXIT_UNKNOWN || status == EXIT_NONDETERMINISM;
    return has_runs ? conclude(&stairs, status) : status;
}

int cmd_hysteresis(int argc, char **argv)
{
    static const struct experiment_command command = {.kind.name = "hysteresis",
                                                      .doc = doc,
                                                      .options = options,
                                                      .parse = parse,
                                                      .kind.is_series = true,
                                                      .kind.figure = POINT_GOODPUT,
                                                      .run = run};
    struct arguments arguments = {.ratio_millionths = RATIO_USUAL};
    return experiment_command(&command, &arguments, argc, argv);
}
