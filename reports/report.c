/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One report: read the results, make the folders, let every plot write its data and its script,
 * draw the pictures, then write the page. A missing gnuplot stops only the drawing: data, scripts
 * and page are written first, and the error comes at the end. */
#include "reports/report.h"

#include "analysis/answer/question.h"
#include "reports/html/html.h"
#include "reports/plot/draw.h"
#include "reports/plot/experiment.h"
#include "reports/plot/plot.h"
#include "reports/systems.h"
#include "sim/base/base.h"
#include "sim/base/directory.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define FIGURES_MAX 256
#define NOTES_MAX   64

bool report_plot(uint32_t index, const char **name, const char **summary)
{
    for (uint32_t i = 0; plots[i].name != NULL; i++) {
        if (i == index) {
            *name = plots[i].name;
            *summary = plots[i].summary;
            return true;
        }
    }
    return false;
}

static bool make_folders(const char *folder, struct err *err)
{
    static const char *const names[] = {"", "/img", "/plot", "/data"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        struct text path;
        text_init(&path);
        text_printf(&path, "%s%s", folder, names[i]);
        bool is_fine = directory_create(text_of(&path), 0777, err);
        text_release(&path);
        if (!is_fine) {
            return false;
        }
    }
    return true;
}

static bool write_plots(struct plot_context *context, const char *only, struct err *err)
{
    bool has_experiment = false;
    if (!report_has_experiment(context->data, &has_experiment, err)) {
        return false;
    }
    for (const struct plot *plot = plots; plot->name != NULL; plot++) {
        bool is_usual =
            !has_experiment || plot->section == PLOT_OF_EXPERIMENT || plot->section == PLOT_OF_RUN;
        bool is_wanted = only == NULL ? is_usual : strcmp(only, plot->name) == 0;
        context->section = plot->section;
        if (is_wanted && !plot->write(context, err)) {
            return err_wrap(err, "plot '%s'", plot->name);
        }
    }
    if (only != NULL && context->figures.count == 0) {
        return err_input(err, MISTAKE_UNSUPPORTED_RESULTS,
                         "plot '%s' has nothing to show for these results", only);
    }
    return true;
}

static bool draw_figures(const struct plot_context *context, struct err *err)
{
    const char *names[FIGURES_MAX];
    const uint32_t count = context->has_gnuplot ? context->figures.count : 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct plot_figure *figure = vec_at(&context->figures, i);
        names[i] = figure->name;
    }
    return gnuplot_draw(context->folder, context->format, names, count, err);
}

static void take_cells(struct report_data *data, const struct report_options *options)
{
    const struct outcome *outcome = options->outcome;
    struct map cells; /* id -> index in the outcome */
    map_init(&cells);
    for (uint32_t i = 0; outcome != NULL && i < outcome->cell_count; i++) {
        map_put(&cells, (uint64_t)outcome->cells[i].id, i);
    }
    for (uint32_t i = 0; outcome != NULL && i < data->cell_count; i++) {
        const uint64_t *index = map_find(&cells, (uint64_t)data->cells[i].cell_id);
        if (index != NULL && outcome->cells[*index].name[0] != '\0') {
            data->cells[i].name = standing_marked(&data->arena, outcome->cells[*index].name,
                                                  outcome->cells[*index].standing);
        }
        data->cells[i].judged = index != NULL ? &outcome->cells[*index] : NULL;
        if (index != NULL && options->asked != NULL) {
            data->cells[i].warmup_s = (double)options->asked->cells[*index].spec->warmup_ns / 1e9;
        }
    }
    map_release(&cells);
}

static void mark_replayed(struct report_data *data, const struct outcome *outcome)
{
    const struct outcome_failure *failure = outcome != NULL ? outcome->answer.failure : NULL;
    for (uint32_t i = 0; failure != NULL && i < data->cell_count; i++) {
        const struct report_cell *cell = &data->cells[i];
        for (uint32_t k = 0; k < cell->kept_count; k++) {
            cell->kept[k].is_replayed = cell->judged == &outcome->cells[failure->cell] &&
                                        strtoull(cell->kept[k].seed, NULL, 16) == failure->seed;
        }
    }
}

static bool check_options(const struct report_options *options, struct err *err)
{
    ASSERT(options->folder != NULL);
    return !options->is_single || options->format != REPORT_PDF ||
           err_input(err, MISTAKE_CONFLICTING_OPTIONS,
                     "--single-file cannot embed PDF charts; use --format svg or pngcairo");
}

static bool lacks_charts(const struct err *missing, const char *folder, struct err *err)
{
    return err_system(err, MISTAKE_MISSING_TOOL,
                      "%s; the page, data and scripts were written to '%.300s' without charts",
                      missing->text, folder);
}

bool report_write_systems(const struct report_campaign *campaigns, uint32_t count,
                          const struct report_options *options, struct err *err)
{
    static const char *const names[] = {SYSTEMS_CHART};
    struct report_options own = *options;
    struct systems systems;
    struct err missing = {0};
    char version[64];
    own.title = own.title != NULL ? own.title : "Downtime per year by replica count";
    const bool has_gnuplot = gnuplot_version(version, sizeof(version), &missing);
    const bool is_fine = systems_load(&systems, campaigns, count, err) &&
                         check_options(&own, err) && make_folders(own.folder, err) &&
                         systems_plot(&systems, &own, err) &&
                         gnuplot_draw(own.folder, own.format, names, has_gnuplot ? 1 : 0, err) &&
                         systems_page(&systems, &own, has_gnuplot, err);
    systems_release(&systems);
    return is_fine && (has_gnuplot || lacks_charts(&missing, own.folder, err));
}

/* Gives the lines and the axis of the charts the names that they have in the answer. */
static void name_fleet(struct report_fleet *fleet, struct arena *arena,
                       const struct outcome *outcome)
{
    const struct question *question = outcome->answer.data;
    const bool has_same_axis = question->position_count == fleet->first.count &&
                               question->is_curve == fleet->counts_machines;
    for (uint32_t at = 0; at < question_point_count(question) && has_same_axis; at++) {
        const struct outcome_downtime *row = question->metrics->figures[at].estimate;
        const char *variant = question->variants[at / question->position_count];
        for (uint32_t i = 0; row != NULL && i < fleet->point_count; i++) {
            const struct fleet_point *point = &fleet->points[i];
            if (point->cell->cell_id != outcome->cells[row->cell].id ||
                strcmp(point->service, row->service) != 0) {
                continue;
            }
            /* Episodes find the quorum, so the default name of their service may be untrue. */
            const bool is_unnamed = row->extras != NULL && strcmp(row->service, "majority") == 0;
            fleet->series[point->series].title = *variant != '\0' ? variant
                                                 : is_unnamed     ? "downtime"
                                                                  : row->service;
            fleet->first.names[point->column] = question->positions[at % question->position_count];
            const char *value = strchr(fleet->first.names[point->column], '=');
            if (!question->is_curve && value != NULL) {
                fleet->first.labels[point->column] = value + 1;
            }
        }
    }
    if (has_same_axis && question->unit != NULL) {
        fleet->first.title = arena_printf(arena, "%ss", question->unit);
    }
}

/* The interval of a decomposition needs the scenario, so only an outcome has it. Without one, the
 * charts show no error bar. They leave out an estimate that the outcome withholds. */
static bool load_fleet(struct report_fleet *fleet, struct report_data *data,
                       const struct outcome *outcome, struct err *err)
{
    if (!report_fleet_load(fleet, data, err)) {
        return false;
    }
    if (outcome != NULL && outcome->downtime_count > 0 && !fleet->is_loss) {
        name_fleet(fleet, &data->arena, outcome);
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < fleet->point_count; i++) {
        const struct outcome_cell *judged = fleet->points[i].cell->judged;
        const bool is_stale =
            outcome != NULL && judged == NULL && fleet->points[i].method == ESTIMATE_DECOMPOSE;
        if (is_stale || (judged != NULL && standing_is_withdrawn(judged->estimate))) {
            continue;
        }
        struct fleet_point *point = &fleet->points[kept++];
        *point = fleet->points[i];
        if (!point->has_estimate || point->method != ESTIMATE_DECOMPOSE) {
            continue;
        }
        const double value = point->estimate.unavailability;
        point->estimate.interval = (struct interval){value, value};
        for (uint32_t k = 0; outcome != NULL && k < outcome->downtime_count; k++) {
            const struct outcome_downtime *row = &outcome->downtimes[k];
            if (outcome->cells[row->cell].id == point->cell->cell_id) {
                point->estimate = row->estimate;
                point->downtime = row;
                point->is_reached = row->estimate.half_width <= point->theory.half_width;
            }
        }
    }
    fleet->point_count = kept;
    return true;
}

bool report_write(struct results *results, const struct report_options *options, struct err *err)
{
    ASSERT(results != NULL);
    struct report_data data;
    if (!check_options(options, err) || !report_data_load(&data, results, err)) {
        return false;
    }
    take_cells(&data, options);
    mark_replayed(&data, options->outcome);
    char version[64];
    struct err missing = {0};
    struct plot_context context = {.data = &data,
                                   .outcome = options->outcome,
                                   .asked = options->asked,
                                   .is_selected = options->plot != NULL,
                                   .folder = options->folder,
                                   .format = options->format};
    vec_init(&context.figures, sizeof(struct plot_figure), FIGURES_MAX);
    vec_init(&context.notes, sizeof(const char *), NOTES_MAX);
    context.has_gnuplot = gnuplot_version(version, sizeof(version), &missing);
    const struct html_options html = {
        .is_single = options->is_single,
        .refresh_s = options->refresh_s,
        .outcome = options->outcome,
        .title = options->title != NULL ? options->title : data.scenario,
        .gnuplot = version,
    };
    bool is_fine = load_fleet(&context.fleet, &data, options->outcome, err) &&
                   make_folders(options->folder, err) &&
                   write_plots(&context, options->plot, err) && draw_figures(&context, err) &&
                   html_write(&context, &html, err);
    if (is_fine && !context.has_gnuplot) {
        is_fine = lacks_charts(&missing, options->folder, err);
    }
    vec_release(&context.notes);
    vec_release(&context.figures);
    report_data_release(&data);
    return is_fine;
}
