/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The chart or diagram after the finding. An expected failure shows its events, unless the answer
 * is a decision. Otherwise the curve or grid of a sweep comes first, then the events of a failed
 * check, the goodput with and without the trigger of a recovery test, the measured quantity of a
 * threshold, and at last a timeline. */
#include "reports/html/page.h"

#include "analysis/answer/question.h"
#include "reports/html/run_draw.h"
#include "reports/level.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define BINS_MAX        60  /* points of a line on a phone */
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

/* Ends the block of the phone's chart of `small`, and adds the full chart for wider screens. */
static void add_wide(struct page *page, const struct plot_figure *small,
                     const struct plot_figure *figure)
{
    text_add(&page->text, "<p><small>");
    html_escape(&page->text, small->title);
    text_add(&page->text,
             ". Shading marks active faults.</small></p>\n</div><div class=\"wide\">\n");
    page_figure(page, figure);
    text_add(&page->text, "</div>\n");
    page->lead = figure;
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
    text_add(&page->text, "<div class=\"narrow\">\n");
    run_draw_lines(&series, lines, "/s", &page->text);
    add_wide(page, figure, figure);
    vec_release(&lines[0].points);
    vec_release(&lines[1].points);
    report_series_release(&series);
    return is_fine;
}

static bool add_latency(struct page *page, const struct plot_figure *figure,
                        const struct plot_figure *timeline, struct err *err)
{
    struct report_series series;
    if (!report_series_load(&series, page->data, timeline->run, BINS_MAX, err)) {
        return false;
    }
    text_add(&page->text, "<div class=\"narrow\">\n");
    run_draw_latency(&series, &page->text);
    add_wide(page, timeline, figure);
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

/* The chart of estimates. The bars of a validation do not replace a curve. */
static const struct plot_figure *find_estimates(const struct page *page)
{
    static const char *const names[] = {"fleet-choice", "fleet-downtime", "fleet-loss"};
    const struct plot_figure *figure = page_find_figure(page, PLOT_ANSWER);
    figure = figure != NULL && !page->outcome->answer.data->is_curve ? figure : NULL;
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

static bool add_lead(struct page *page, const struct plot_figure *figure)
{
    if (figure != NULL) {
        page_figure(page, figure);
    }
    page->lead = figure;
    return true;
}

bool section_lead(struct page *page, struct err *err)
{
    const struct outcome *outcome = page->outcome;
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
    const bool has_overview = chart != NULL && chart->is_overview;
    const bool is_reproduction = outcome->has_expected_failure && outcome->answer.decision == NULL;
    if (page_lead_failure(page) != NULL && (is_reproduction || !has_overview)) {
        page_lead_story(page);
        return true;
    }
    if (has_overview) {
        return add_lead(page, chart);
    }
    const bool looks_healthy = outcome->answer.cell != OUTCOME_WHOLE &&
                               outcome->cells[outcome->answer.cell].arms.goodput > HEALTHY_GOODPUT;
    if (page_asks_recovery(page) && looks_healthy && page_find_figure(page, "loop-") != NULL) {
        return add_lead(page, page_find_figure(page, "loop-"));
    }
    if (page_asks_recovery(page) && page_find_figure(page, "arms-") != NULL) {
        return add_recovery(page, page_find_figure(page, "arms-"), err);
    }
    const struct plot_figure *figure = find_measured(page);
    const struct plot_figure *timeline = page_find_figure(page, "timeline-");
    if (figure != NULL && strcmp(figure->name, "latency") == 0 && timeline != NULL) {
        return add_latency(page, figure, timeline, err);
    }
    return figure != NULL ? add_lead(page, figure) : page_timeline(page, err);
}
