/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cells of an experiment are cells of a plan like any other: the scenario's text stays as it
 * is, so all points share one row of `scenario`, and another range in the same folder finds the
 * points again that both have. A sweep of the scenario's own would be a further axis that no
 * picture shows; it must be fixed by --set or be one of the axes.
 *
 * Cells that differ in nothing but the trigger get the same key, by which a worker runs the control
 * arm once for all of them (branches.h): it is the same run.
 *
 * Doubles here are for axes of pictures and for theory; what is run is written as text and read by
 * the language. */
#include "sim/campaign/points.h"

#include "analysis/figures/tally_load.h"
#include "analysis/theory/predict_scenario.h"
#include "reports/report.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/campaign/folder.h"
#include "sim/campaign/question.h"
#include "sim/worker/run/runner.h"

#include <stdlib.h>
#include <string.h>

#define POINTS_MAX      100000
#define RECHECK_PERCENT 1

/* ---------------------------------------------------------------------------------- beginning */

/* Reads the cell as theory does; what it says of that goes into `notes`. */
static bool read_theory(const struct run_spec *spec, struct predict_request *request,
                        struct text *notes)
{
    *request = (struct predict_request){.system = {.servers = 1, .budget = -1},
                                        .trigger = {.load_factor = 1}};
    struct err err = {0};
    if (!predict_from_spec(spec, request, notes, &err)) {
        text_printf(notes, "  - %s\n", err.text);
        return false;
    }
    return request->system.capacity_per_s > 0 && request->system.timeout_s > 0 &&
           predict_system_is_valid(&request->system);
}

static int plan_experiment(struct experiment *experiment, const struct plan_axis *axes,
                           uint32_t axis_count, struct opened *opened)
{
    const struct experiment_options *options = experiment->options;
    struct plan_options plan = {.sets = options->sets,
                                .set_count = options->set_count,
                                .seeds = options->seeds,
                                .is_quick = options->is_quick,
                                .axes = axes,
                                .axis_count = axis_count};
    return open_plan(opened, options->scenario, &plan);
}

/* All results of an experiment are statistics, for which a boot would count as one run. As an
 * override, the change also reaches the stored scenario and the replay commands. */
static void separate_boots(const struct experiment *experiment, struct experiment_options *options)
{
    static const char key[] = "seedsPerBoot=";
    bool is_shared = false;
    for (uint32_t i = 0; i < experiment->base.plan.cell_count; i++) {
        is_shared |= spec_shares_boots(&experiment->base.plan.cells[i].spec);
    }
    if (!is_shared) {
        return;
    }
    diagnostics_warn(MISTAKE_NO_EFFECT,
                     "'seedsPerBoot' has no effect: `squall %s` needs independent runs",
                     experiment->kind->name);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < options->set_count; i++) {
        if (strncmp(options->sets[i], key, strlen(key)) != 0) {
            options->sets[kept++] = options->sets[i];
        }
    }
    options->sets[kept] = "seedsPerBoot=1";
    options->set_count = kept + 1;
}

int experiment_begin(struct experiment *experiment, const struct experiment_kind *kind,
                     struct experiment_options *options)
{
    *experiment = (struct experiment){.kind = kind, .options = options};
    int status = plan_experiment(experiment, NULL, 0, &experiment->base);
    if (status != EXIT_HELD) {
        return status;
    }
    experiment->spec = &experiment->base.plan.cells[0].spec;
    if (!experiment->spec->metastability.is_asked && !kind->is_series) {
        struct err err = {0};
        err_input(
            &err, MISTAKE_MISSING_RECOVERY_TEST,
            "'%s' has no 'metastability' block, but this command needs the recovery test. Add "
            "the block, or use --set metastability.within=30s",
            options->scenario);
        close_plan(&experiment->base);
        return fail(&err);
    }
    separate_boots(experiment, options);
    arena_init(&experiment->arena);
    text_init(&experiment->theory);
    vec_init(&experiment->points, sizeof(struct results_point), POINTS_MAX);
    experiment->has_theory =
        read_theory(experiment->spec, &experiment->request, &experiment->theory);
    return EXIT_HELD;
}

void experiment_end(struct experiment *experiment)
{
    struct err err = {0};
    if (experiment->folder.results != NULL && !folder_close(&experiment->folder, &err)) {
        fail(&err);
    }
    if (experiment->has_plan) {
        close_plan(&experiment->opened);
    }
    close_plan(&experiment->base);
    vec_release(&experiment->points);
    text_release(&experiment->theory);
    arena_release(&experiment->arena);
}

/* --------------------------------------------------------------------------------------- axes */

static double number_of(enum axis_unit unit, int64_t step)
{
    switch (unit) {
    case AXIS_NUMBER:
        return (double)step;
    case AXIS_DURATION:
        return (double)step / 1e9;
    case AXIS_RATE:
        return (double)step / 1e3;
    case AXIS_PERCENT:
        return (double)step / 1e6;
    }
    UNREACHABLE();
}

bool experiment_add_axis(struct experiment *experiment, const char *name, const char *text,
                         const struct experiment_default *otherwise, struct err *err)
{
    ASSERT(experiment->axis_count < EXPERIMENT_AXES_MAX);
    struct arena *arena = &experiment->arena;
    struct axis axis = {0};
    if (text == NULL && otherwise->to == 0) {
        return err_input(err, MISTAKE_INVALID_AXIS,
                         "--%s: no range is known for this scenario; give FROM..TO[/COUNT]", name);
    }
    bool is_read = text != NULL ? axis_parse(text, otherwise->count, arena, &axis, err)
                                : axis_range(otherwise->unit, otherwise->from, otherwise->to,
                                             otherwise->count, arena, &axis, err);
    if (!is_read) {
        return err_wrap(err, "--%s", name);
    }
    axis.path = axis.path == NULL ? otherwise->path : axis.path;
    if (axis.path == NULL) {
        return err_input(err, MISTAKE_INVALID_AXIS,
                         "--%s: this scenario has no default key for this axis; give PATH=FROM..TO",
                         name);
    }
    const char **values = arena_alloc_array(arena, axis.count, sizeof(*values));
    double *numbers = arena_alloc_array(arena, axis.count, sizeof(*numbers));
    for (uint32_t i = 0; i < axis.count; i++) {
        char value[32];
        values[i] =
            arena_strdup(arena, axis_format(axis.unit, axis.steps[i], value, sizeof(value)));
        numbers[i] = number_of(axis.unit, axis.steps[i]);
    }
    for (uint32_t i = 0; i < experiment->axis_count; i++) {
        if (strcmp(experiment->axes[i].path, axis.path) == 0) {
            return err_input(err, MISTAKE_INVALID_AXIS, "--%s: '%s' is already the axis --%s", name,
                             axis.path, experiment->axes[i].name);
        }
    }
    experiment->axes[experiment->axis_count++] = (struct experiment_axis){
        .name = name,
        .path = axis.path,
        .unit = axis.unit,
        .values = values,
        .numbers = numbers,
        .count = axis.count,
    };
    return true;
}

/* Down to a multiple of the largest power of ten that is at most a hundredth of it. */
static int64_t round_off(int64_t steps, bool is_up)
{
    int64_t grain = 1;
    while (grain <= steps / 1000) {
        grain *= 10;
    }
    return (steps + (is_up ? grain - 1 : 0)) / grain * grain;
}

struct experiment_default experiment_load_default(struct experiment *experiment, uint32_t count)
{
    struct experiment_default found = {.unit = AXIS_RATE, .count = count};
    const struct run_spec *spec = experiment->spec;
    for (uint32_t i = 0; i < spec->load_count && found.path == NULL; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (!load->is_trigger && load->rate_per_1000s > 0 && load->stage_count == 0) {
            found.path = arena_printf(&experiment->arena, "load.%s.rate", load->name);
        }
    }
    if (found.path != NULL && experiment->has_theory) {
        const struct predict_system *system = &experiment->request.system;
        double hidden = mean_field_hidden_capacity(system);
        bool is_apart = hidden < 0.9 * system->capacity_per_s;
        double from = is_apart ? 0.9 * hidden : 0.5 * system->capacity_per_s;
        found.from = round_off((int64_t)(1e3 * from), false);
        found.to = round_off((int64_t)(1e3 * system->capacity_per_s), false);
        found.from = found.from < 1 ? 1 : found.from;
    }
    return found;
}

/* The shortest and the longest finite one at the values of the axis "load", or at the load of the
 * scenario; 0: none. */
static struct interval tipping_range(const struct experiment *experiment)
{
    const struct predict_request *request = &experiment->request;
    const struct experiment_axis *loads = NULL;
    for (uint32_t i = 0; i < experiment->axis_count; i++) {
        const struct experiment_axis *axis = &experiment->axes[i];
        loads = strcmp(axis->name, "load") == 0 && axis->unit == AXIS_RATE ? axis : loads;
    }
    struct interval range = {0, 0};
    for (uint32_t i = 0; i < (loads != NULL ? loads->count : 1) && experiment->has_theory; i++) {
        double load = loads != NULL ? loads->numbers[i] : request->load_per_s;
        if (load <= 0) {
            continue;
        }
        double tips =
            fluid_tipping_duration(&request->system, load, request->trigger, request->budget_burst);
        if (tips < 1e6) {
            range.low = range.low == 0 || tips < range.low ? tips : range.low;
            range.high = tips > range.high ? tips : range.high;
        }
    }
    return range;
}

static const char *trigger_name(const struct run_spec *spec, const char **kind)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->is_trigger && dist_mean(&fault->duration) > 0 && !fault->has_no_end) {
            *kind = "faults";
            return fault->name;
        }
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec->loads[i].is_trigger) {
            *kind = "load";
            return spec->loads[i].name;
        }
    }
    return NULL;
}

struct experiment_default experiment_trigger_default(struct experiment *experiment, uint32_t count)
{
    struct experiment_default found = {.unit = AXIS_DURATION, .count = count};
    const char *kind = "";
    const char *name = trigger_name(experiment->spec, &kind);
    if (name == NULL) {
        return found;
    }
    found.path = arena_printf(&experiment->arena, "%s.%s.duration", kind, name);
    struct interval tips = tipping_range(experiment);
    if (tips.high > 0) {
        found.to = round_off((int64_t)(3e9 * tips.high), true);
        found.from = found.to / count;
    }
    return found;
}

struct experiment_default experiment_search_default(struct experiment *experiment, uint32_t count)
{
    struct experiment_default found = experiment_trigger_default(experiment, count);
    struct interval tips = tipping_range(experiment);
    if (tips.high > 0) {
        found.from = round_off((int64_t)(0.6e9 * tips.low), false);
        found.to = round_off((int64_t)(1.4e9 * tips.high), true);
    }
    return found;
}

/* ---------------------------------------------------------------------------------- the cells */

/* Is this setting of a fault or a load that the control arm does without? Of a load that is left
 * out only rate and duration are without effect. */
static bool is_of_trigger(const struct run_spec *spec, const char *setting)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const char *name = spec->faults[i].name;
        size_t length = strlen(name);
        if (spec->faults[i].is_trigger && strncmp(setting, "faults.", 7) == 0 &&
            strncmp(setting + 7, name, length) == 0 && setting[7 + length] == '.') {
            return true;
        }
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const char *name = spec->loads[i].name;
        size_t length = strlen(name);
        if (spec->loads[i].is_trigger && strncmp(setting, "load.", 5) == 0 &&
            strncmp(setting + 5, name, length) == 0) {
            return strncmp(setting + 5 + length, ".rate=", 6) == 0 ||
                   strncmp(setting + 5 + length, ".duration=", 10) == 0;
        }
    }
    return false;
}

static void share_controls(struct plan *plan)
{
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        struct cell *cell = &plan->cells[i];
        uint64_t key = 1;
        for (uint32_t k = 0; k < cell->set_count; k++) {
            if (!is_of_trigger(&cell->spec, cell->sets[k])) {
                key = hash_mix(key, hash_text(cell->sets[k]));
            }
        }
        cell->control_key = key == 0 ? 1 : key;
    }
}

/* Does the override "PATH=VALUE" set the key of an axis? */
static bool is_on(struct experiment *experiment, const char *setting, const char *path)
{
    const char *own = arena_strndup(&experiment->arena, setting, strcspn(setting, "="));
    return strcmp(own, path) == 0;
}

/* An axis cannot be fixed as well. */
static bool check_sets(struct experiment *experiment, struct err *err)
{
    for (uint32_t i = 0; i < experiment->options->set_count; i++) {
        const char *setting = experiment->options->sets[i];
        for (uint32_t k = 0; k < experiment->axis_count; k++) {
            const struct experiment_axis *axis = &experiment->axes[k];
            if (is_on(experiment, setting, axis->path)) {
                return err_input(err, MISTAKE_CONFLICTING_OPTIONS,
                                 "--set %s: '%s' is the axis --%s; give it one value", setting,
                                 axis->path, axis->name);
            }
        }
    }
    return true;
}

/* A sweep that is neither an axis nor fixed would be hidden in the picture. */
static bool check_sweep(struct experiment *experiment, struct err *err)
{
    uint32_t count;
    const struct scenario_axis *axes = scenario_axes(experiment->base.scenario, &count);
    for (uint32_t i = 0; i < count; i++) {
        bool is_known = axes[i].value_count == 1;
        for (uint32_t k = 0; k < experiment->axis_count; k++) {
            is_known |= strcmp(experiment->axes[k].path, axes[i].path) == 0;
        }
        for (uint32_t k = 0; k < experiment->options->set_count; k++) {
            is_known |= is_on(experiment, experiment->options->sets[k], axes[i].path);
        }
        if (!is_known) {
            return err_input(
                err, MISTAKE_UNSUPPORTED_SCENARIO,
                "the scenario sweeps '%s', which is not an axis of this command. Choose "
                "one value with --set %s=VALUE",
                axes[i].path, axes[i].path);
        }
    }
    return true;
}

int experiment_open(struct experiment *experiment)
{
    struct err err = {0};
    struct plan_axis axes[EXPERIMENT_AXES_MAX];
    for (uint32_t i = 0; i < experiment->axis_count; i++) {
        const struct experiment_axis *axis = &experiment->axes[i];
        axes[i] = (struct plan_axis){axis->path, axis->values, axis->count};
    }
    bool is_fine = check_sets(experiment, &err) &&
                   (experiment->kind->is_series || check_sweep(experiment, &err));
    if (!is_fine) {
        return fail(&err);
    }
    int status = plan_experiment(experiment, axes, experiment->axis_count, &experiment->opened);
    if (status != EXIT_HELD) {
        return status;
    }
    experiment->has_plan = true;
    share_controls(&experiment->opened.plan);
    char name[2048];
    snprintf(name, sizeof(name), "%s-%s", experiment->opened.plan.name, experiment->kind->name);
    const struct folder_options folder = {experiment->options->out, name,
                                          experiment->options->is_restart};
    return folder_open(&experiment->folder, &folder, &err) ? EXIT_HELD : fail(&err);
}

int experiment_run(struct experiment *experiment, const struct campaign_source *source)
{
    ASSERT(experiment->kind->figure != POINT_NONE);
    const struct experiment_options *options = experiment->options;
    struct campaign_options campaign = {
        .sets = options->sets,
        .set_count = options->set_count,
        .jobs = options->jobs,
        .deadline_ns = options->deadline_ns,
        .fail_fast = UINT64_MAX,
        .recheck_percent = RECHECK_PERCENT,
        .windows = experiment->kind->is_series ? JUDGE_WINDOWS_ALL : JUDGE_WINDOWS_NONE,
        .point_figure = experiment->kind->figure,
        .has_no_windows = !experiment->kind->is_series,
        .is_quiet = options->is_quiet,
        .command_line = text_of(&options->command_line),
        .source = source,
    };
    struct err err = {0};
    struct campaign_outcome *outcome = &experiment->outcome;
    int64_t different = 0;
    if (!campaign_run(experiment->folder.results, &experiment->opened.plan, &campaign, outcome,
                      &err) ||
        !results_query_integer(experiment->folder.results,
                               "SELECT count(*) FROM v_nondeterministic", 0, &different, &err)) {
        return fail(&err);
    }
    int status = EXIT_HELD;
    if (outcome->is_interrupted) {
        printf("interrupted; rerun the same command to resume\n");
        status = EXIT_INTERRUPTED;
    } else if (outcome->is_late) {
        printf("the time budget is exhausted; rerun the same command to resume\n");
        status = EXIT_UNKNOWN;
    }
    if (different > 0) {
        printf("NONDETERMINISM: %lld runs gave a different result when rerun\n",
               (long long)different);
        status = exit_worse(status, EXIT_NONDETERMINISM);
    }
    /* A search may come back to what it has run itself. */
    bool is_resumed = outcome->skipped > 0 && (source == NULL || outcome->runs == 0);
    if (is_resumed && !options->is_quiet) {
        printf("%llu runs were reused from earlier results; use --restart to discard them\n",
               (unsigned long long)outcome->skipped);
    }
    return status;
}

const char *experiment_unit(const struct experiment_axis *axis)
{
    return axis->unit == AXIS_RATE ? "/s" : axis_unit_name(axis->unit);
}

/* -------------------------------------------------------------------------------------- theory */

bool experiment_request(const struct experiment *experiment, uint32_t cell,
                        struct predict_request *request)
{
    struct text notes;
    text_init(&notes);
    bool is_known = read_theory(&experiment->opened.plan.cells[cell].spec, request, &notes) &&
                    request->load_per_s > 0;
    text_release(&notes);
    return is_known;
}

/* The correction is that of `squall predict`. */
double experiment_tipping_duration(const struct experiment *experiment, uint32_t cell,
                                   double *with_service)
{
    struct predict_request request;
    double nothing = __builtin_nan("");
    *with_service = nothing;
    if (!experiment_request(experiment, cell, &request) ||
        (request.trigger.capacity_factor >= 1 && request.trigger.load_factor <= 1)) {
        return nothing;
    }
    struct predict_system *system = &request.system;
    double tips =
        fluid_tipping_duration(system, request.load_per_s, request.trigger, request.budget_burst);
    double service_s = system->servers / system->capacity_per_s;
    if (service_s < system->timeout_s / 2 && service_s >= system->timeout_s / 1000 &&
        system->queue_limit <= 0) {
        system->timeout_s -= service_s;
        system->retry_delay_s += service_s;
        *with_service = fluid_tipping_duration(system, request.load_per_s, request.trigger,
                                               request.budget_burst);
    }
    return tips;
}

/* ------------------------------------------------------------------------------------ verdicts */

bool experiment_judge(struct experiment *experiment, const struct point_ramp *ramps,
                      struct err *err)
{
    const struct experiment_options *options = experiment->options;
    const struct question_options question = {experiment->outcome.cell_ids, options->sets,
                                              options->set_count, experiment->folder.name};
    struct results *results = experiment->folder.results;
    struct asked asked;
    experiment->doubts.arena = &experiment->arena;
    return question_of_plan(&experiment->opened.plan, &question, results, &asked, err) &&
           points_judge(results, &asked, ramps, &experiment->doubts, err);
}

bool experiment_tally(struct experiment *experiment, struct tally *tallies, struct err *err)
{
    const struct plan *plan = &experiment->opened.plan;
    bool is_fine = true;
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        tallies[i] = (struct tally){0};
        is_fine = experiment->outcome.cell_ids[i] == 0 ||
                  tally_load(experiment->folder.results, experiment->outcome.cell_ids[i],
                             &tallies[i], err);
        if (experiment->doubts.is_doubted[i]) {
            tally_doubt(&tallies[i]);
        }
    }
    return is_fine;
}

/* ---------------------------------------------------------------------------------- the report */

void experiment_point(struct experiment *experiment, const char *series, double x, double y,
                      struct interval interval, const char *note)
{
    struct results_point *point = vec_push(&experiment->points);
    *point = (struct results_point){series, x, y, interval.low, interval.high, note};
}

static bool store(struct experiment *experiment, struct err *err)
{
    struct results_axis axes[EXPERIMENT_AXES_MAX];
    for (uint32_t i = 0; i < experiment->axis_count; i++) {
        const struct experiment_axis *axis = &experiment->axes[i];
        axes[i] = (struct results_axis){axis->name,   axis->path,    axis_unit_name(axis->unit),
                                        axis->values, axis->numbers, axis->count};
    }
    struct results_experiment row = {
        .kind = experiment->kind->name,
        .scenario_id = experiment->outcome.scenario_id,
        .build_id = experiment->outcome.build_id,
        .seeds = experiment->opened.plan.seed_count,
        .theory = experiment->theory.length == 0 ? "" : text_of(&experiment->theory),
        .axes = axes,
        .axis_count = experiment->axis_count,
        .points = experiment->points.items,
        .point_count = experiment->points.count,
    };
    return results_set_experiment(experiment->folder.results, &row, err) &&
           results_commit(experiment->folder.results, err);
}

static void print_example(const struct experiment *experiment)
{
    const struct plan *plan = &experiment->opened.plan;
    const struct experiment_options *options = experiment->options;
    const char *folder = options->out != NULL ? options->out : experiment->folder.name;
    uint32_t cell = plan->cell_count / 2;
    while (cell > 0 && experiment->outcome.cell_ids[cell] == 0) {
        cell--; /* a search did not need it */
    }
    printf("  replay    ");
    replay_line(stdout, &plan->cells[cell], options->sets, options->set_count, folder,
                plan_seed(plan, 0));
    printf("\n");
}

/* Prints the causes, and keeps them and the ids of the doubted cells for the report. */
static void report_doubts(struct experiment *experiment)
{
    const struct point_doubts *doubts = &experiment->doubts;
    const double nothing = __builtin_nan("");
    const struct interval none = {nothing, nothing};
    ASSERT(doubts->is_doubted != NULL);
    for (uint32_t i = 0; i < experiment->opened.plan.cell_count; i++) {
        if (doubts->is_doubted[i]) {
            experiment_point(experiment, "doubted-cell", (double)experiment->outcome.cell_ids[i],
                             nothing, none, "");
        }
    }
    for (uint32_t i = 0; i < doubts->cause_count; i++) {
        const struct point_cause *cause = &doubts->causes[i];
        const char *text = arena_printf(&experiment->arena, "%s at %u %s (%s): %s",
                                        cause->is_warning ? "warning" : "UNKNOWN", cause->points,
                                        cause->points == 1 ? "point" : "points", cause->name,
                                        cause->text);
        printf("  %s\n\n", text);
        experiment_point(experiment, cause->is_warning ? "doubt-warning" : "doubt", cause->points,
                         nothing, none, text);
    }
}

int experiment_report(struct experiment *experiment)
{
    struct err err = {0};
    char digest[17];
    char folder[4096];
    report_doubts(experiment);
    if (!store(experiment, &err) || !results_digest(experiment->folder.results, digest, &err)) {
        return fail(&err);
    }
    snprintf(folder, sizeof(folder), "%s/report", experiment->folder.name);
    struct report_options report = {.folder = folder, .format = REPORT_SVG};
    bool is_drawn = report_write(experiment->folder.results, &report, &err);
    printf("  results   %s  digest %s\n", experiment->folder.path, digest);
    if (!experiment->kind->is_series) {
        print_example(experiment);
    }
    printf("  report    %s/index.html\n", folder);
    if (!is_drawn) {
        return fail(&err);
    }
    return experiment->doubts.doubted > 0 ? EXIT_UNKNOWN : EXIT_HELD;
}
