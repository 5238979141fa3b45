/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first chart or diagram shows the finding of the headline. A failed check has the diagram of
 * its events, below the figures of the sweep. A system that does not recover has its goodput over
 * time. Without a failure, it is the chart of the sweep, the measured quantity of a threshold, or
 * else the goodput over time. A large sweep always opens with its chart. */
#include "reports/html/page.h"

#include "analysis/answer/question.h"
#include "reports/html/figures_draw.h"
#include "reports/html/outages_draw.h"
#include "reports/html/run_draw.h"
#include "reports/html/svg.h"
#include "reports/level.h"
#include "reports/plot/limits.h"
#include "reports/plot/sweep_chart.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define BINS_MAX        60  /* points of a line on a phone */
#define STORY_CELLS_MAX 12  /* whose figures fit above a diagram */
#define HEALTHY_GOODPUT 0.8 /* of the control run. A chart of that hardly shows a failure. */

const struct plot_figure *page_find_figure(const struct page *page, const char *prefix)
{
    const struct plot_figure *first = NULL;
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        if (strncmp(figure->name, prefix, strlen(prefix)) != 0) {
            continue;
        }
        if (page_is_about_answer(page, figure)) {
            return figure;
        }
        first = first == NULL ? figure : first;
    }
    return first;
}

/* Adds a chart and the SVG element that replaces it on a phone, which it releases. */
static void add_with(struct page *page, const struct plot_figure *figure, struct text *small,
                     const char *note)
{
    page_figure_or(page, figure, small, note);
    page->lead = figure;
    text_release(small);
}

/* Adds a chart, or nothing for NULL. A phone gets bars instead of a sweep's chart. */
static bool add_lead(struct page *page, const struct plot_figure *figure)
{
    struct text small;
    struct text bars;
    if (figure == NULL) {
        return true;
    }
    text_init(&small);
    text_init(&bars);
    /* A curve of replicas has its own chart, so this name then stands for a validation. */
    const bool is_answer =
        strcmp(figure->name, PLOT_ANSWER) == 0 && !page->outcome->answer.data->is_curve;
    const uint32_t height = is_answer || figure->section == PLOT_OF_FLEET
                                ? figures_draw(page->context, SVG_PHONE_WIDTH, &bars)
                                : 0;
    if (height > 0) {
        svg_begin(&small, &(struct svg_frame){"run", figure->title, SVG_PHONE_WIDTH, height});
        text_printf(&small, "%s</svg>\n", text_of(&bars));
    } else if (strcmp(figure->name, "outages") == 0) {
        outages_draw(page->outcome, page->arena, &small);
    }
    page->has_figures = is_answer && figures_are_whole(page->context);
    add_with(page, figure, &small, "");
    text_release(&bars);
    return true;
}

/* start, end, goodput */
static bool on_bin(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct report_bin bin = {.start_s = values[0].real,
                                   .end_s = values[1].real,
                                   .ok = values[2].type == RESULTS_NULL ? NAN : values[2].real};
    vec_append(context, &bin);
    return true;
}

/* Goodput as plot_arms.c computes it, up to the end of the run with the trigger. */
static bool load_goodput(struct page *page, const struct report_run *run, const char *arm,
                         const struct report_series *series, struct vec *points, struct err *err)
{
    static const char sql[] =
        "SELECT min(t_ns) / 1e9, max(t_ns + dur_ns) / 1e9, 1e9 * sum(offered) * sum(good) / "
        "nullif(sum(judged), 0) / sum(dur_ns) FROM arm_window WHERE run_id = ?1 AND arm = ?2 AND "
        "t_ns < CAST(?3 AS INTEGER) GROUP BY t_ns * ?4 / CAST(?3 AS INTEGER) ORDER BY 1";
    const char *const parameters[] = {
        arena_printf(page->arena, "%" PRId64, run->run_id), arm,
        arena_printf(page->arena, "%lld", llround(series->end_s * 1e9)),
        arena_printf(page->arena, "%d", BINS_MAX)};
    struct vec bins;
    vec_init(&bins, sizeof(struct report_bin), REPORT_WINDOWS_MAX);
    const bool is_fine = results_query(page->data->results, sql, parameters,
                                       ARRAY_COUNT(parameters), on_bin, &bins, err);
    level_bins(&bins);
    for (uint32_t i = 0; i < bins.count; i++) {
        const struct report_bin *bin = vec_at(&bins, i);
        const struct run_point point = {(bin->start_s + bin->end_s) / 2, bin->ok};
        vec_append(points, &point);
    }
    vec_release(&bins);
    return is_fine;
}

static bool add_recovery(struct page *page, const struct plot_figure *figure, struct err *err)
{
    struct run_line lines[] = {{.title = "goodput without the trigger", .class = "control"},
                               {.title = "goodput with the trigger", .class = "answered"}};
    struct report_series series;
    if (!report_series_load(&series, page->data, figure->run, BINS_MAX, err)) {
        return false;
    }
    vec_init(&lines[0].points, sizeof(struct run_point), REPORT_WINDOWS_MAX);
    vec_init(&lines[1].points, sizeof(struct run_point), REPORT_WINDOWS_MAX);
    const bool is_fine =
        load_goodput(page, figure->run, "control", &series, &lines[0].points, err) &&
        load_goodput(page, figure->run, "trigger", &series, &lines[1].points, err);
    struct text small;
    text_init(&small);
    run_draw_lines(&series, lines, "/s", &small);
    add_with(page, figure, &small, figure->title);
    vec_release(&lines[0].points);
    vec_release(&lines[1].points);
    report_series_release(&series);
    return is_fine;
}

/* A phone gets one run instead of the chart. */
static bool add_with_run(struct page *page, const struct plot_figure *figure,
                         void (*draw)(const struct report_series *series, struct text *out),
                         struct err *err)
{
    const struct plot_figure *timeline = page_find_timeline(page);
    struct report_series series;
    struct text small;
    if (timeline == NULL) {
        return add_lead(page, figure);
    }
    if (!report_series_load(&series, page->data, timeline->run, BINS_MAX, err)) {
        return false;
    }
    text_init(&small);
    draw(&series, &small);
    add_with(page, figure, &small, timeline->title);
    report_series_release(&series);
    return true;
}

/* The chart of a threshold's metric; NULL: a timeline shows it best. */
static const struct plot_figure *find_metric(const struct page *page, const char *metric)
{
    static const struct {
        const char *metric;
        const char *figure;
    } rows[] = {
        {"latency", "latency"},   {"gauge", "gauges-"}, {"counter", "gauges-"},
        {"user-uptime", "users"}, {"mcr", "users"},     {"harvest", "harvest"},
        {"yield", "harvest"},     {"gray", "gray"},     {"visibility", "visibility"},
    };
    const bool is_of_hop = strstr(metric, "to:") != NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(rows) && !is_of_hop; i++) {
        if (strncmp(metric, rows[i].metric, strlen(rows[i].metric)) == 0) {
            return page_find_figure(page, rows[i].figure);
        }
    }
    return NULL;
}

static const struct outcome_claim *first_threshold(const struct outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (outcome->claims[i].kind == OUTCOME_THRESHOLD) {
            return &outcome->claims[i];
        }
    }
    return NULL;
}

/* The chart of estimates. The bars of a validation do not replace a curve that has a limit. */
static const struct plot_figure *find_estimates(const struct page *page)
{
    static const char *const names[] = {"fleet-choice", "fleet-downtime", "fleet-loss"};
    const struct plot_figure *figure = page_find_figure(page, PLOT_ANSWER);
    if (figure != NULL && page->outcome->answer.data->is_curve &&
        limits_of_downtime(page->context).count > 0) {
        figure = NULL;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(names) && figure == NULL; i++) {
        figure = page_find_figure(page, names[i]);
    }
    return figure;
}

/* The chart of the figures or the metric that the answer is about; NULL: a timeline is best. */
static const struct plot_figure *find_measured(const struct page *page)
{
    const struct outcome_answer *answer = &page->outcome->answer;
    const struct plot_figure *bars = page_find_figure(page, PLOT_ANSWER);
    if (bars != NULL) {
        return bars;
    }
    if (answer->question == OUTCOME_ASKS_AVAILABILITY) {
        return page_find_figure(page, "availability");
    }
    if (answer->question == OUTCOME_ASKS_THRESHOLD && answer->claim != NULL) {
        return find_metric(page, answer->claim->topic);
    }
    return page->outcome->failing == 0 && first_threshold(page->outcome) != NULL
               ? find_metric(page, first_threshold(page->outcome)->topic)
               : NULL;
}

/* The goodput of all configurations, or NULL. */
static const struct plot_figure *find_goodputs(const struct page *page)
{
    const struct plot_figure *figure = page_find_figure(page, PLOT_CELLS);
    return figure != NULL && figure->is_overview ? figure : NULL;
}

/* False: no chart shows the recovery. */
static bool add_any_recovery(struct page *page, bool *is_fine, struct err *err)
{
    const struct outcome *outcome = page->outcome;
    const struct plot_figure *chart = page_find_figure(page, PLOT_ANSWER);
    const struct plot_figure *loop = page_find_figure(page, "loop-");
    const struct plot_figure *arms = page_find_figure(page, "arms-");
    const bool has_overview = chart != NULL && chart->is_overview;
    const bool looks_healthy = outcome->answer.cell != OUTCOME_WHOLE &&
                               outcome->cells[outcome->answer.cell].arms.goodput > HEALTHY_GOODPUT;
    if (looks_healthy && loop != NULL && !has_overview) {
        *is_fine = add_lead(page, loop);
    } else if (find_goodputs(page) != NULL && !(looks_healthy && has_overview)) {
        *is_fine = add_with_run(page, find_goodputs(page), run_draw, err);
    } else if (has_overview) {
        *is_fine = add_lead(page, chart);
    } else if (arms != NULL) {
        *is_fine = add_recovery(page, arms, err);
    }
    return page->lead != NULL || !*is_fine;
}

/* Equal bars say less than the requests during the faults. */
static bool compares_nothing(const struct outcome *outcome)
{
    const struct question *question = outcome->answer.data;
    return outcome->cell_count > 1 && outcome->fault_count > 0 && question->metrics != NULL &&
           question->metrics->is_share && sweep_is_even(question, question->metrics);
}

bool section_lead(struct page *page, struct err *err)
{
    const struct outcome *outcome = page->outcome;
    bool is_fine = true;
    if (page->context->fleet.point_count > 0) {
        return add_lead(page, find_estimates(page));
    }
    if (outcome == NULL) {
        return true;
    }
    if (page_find_figure(page, "outages") != NULL) {
        return add_lead(page, page_find_figure(page, "outages"));
    }
    const struct plot_figure *chart = page_find_figure(page, PLOT_ANSWER);
    if (page_lead_failure(page) != NULL &&
        (outcome->cell_count <= STORY_CELLS_MAX || chart == NULL)) {
        page_lead_story(page);
        return true;
    }
    if (page_asks_recovery(page) && add_any_recovery(page, &is_fine, err)) {
        return is_fine;
    }
    const bool is_even = compares_nothing(outcome) && find_goodputs(page) != NULL;
    const struct plot_figure *figure = is_even ? NULL : find_measured(page);
    if (figure != NULL && strcmp(figure->name, "latency") == 0) {
        return add_with_run(page, figure, run_draw_latency, err);
    }
    if (figure == NULL && find_goodputs(page) != NULL && (is_even || outcome_is_clean(outcome)) &&
        page_find_figure(page, PLOT_PLACES) == NULL) {
        return add_with_run(page, find_goodputs(page), run_draw, err);
    }
    return figure != NULL ? add_lead(page, figure) : page_timeline(page, err);
}
