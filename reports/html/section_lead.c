/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The chart that follows the answer. The kind of question chooses it: goodput with and without the
 * trigger for recovery, the measured quantity for a threshold, and otherwise a timeline. Estimates
 * of availability have their own section, which comes next. */
#include "reports/html/page.h"

#include "reports/html/run_draw.h"
#include "reports/level.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define BINS_MAX        60  /* points of a line on a phone */
#define HEALTHY_GOODPUT 0.8 /* of the control run. A chart of that hardly shows a failure. */

/* The first figure whose name starts with `prefix`, preferring the answer's configuration. */
static const struct plot_figure *find_figure(const struct page *page, const char *prefix)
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
    text_add(&page->text,
             "<h2 id=\"lead\">Goodput with and without the trigger</h2>\n<div class=\"narrow\">\n");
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
    text_add(&page->text, "<h2 id=\"lead\">Latency</h2>\n<div class=\"narrow\">\n");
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
            return find_figure(page, rows[i].figure);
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

bool section_lead(struct page *page, struct err *err)
{
    if (page->outcome == NULL || page->context->fleet.point_count > 0) {
        return true;
    }
    const struct outcome_answer *answer = &page->outcome->answer;
    const struct plot_figure *figure = NULL;
    if (page_outages(page)) {
        page->lead = find_figure(page, "outages");
        if (page->lead != NULL) {
            page_figure(page, page->lead);
        }
        return true;
    }
    const bool looks_healthy = answer->cell != OUTCOME_WHOLE &&
                               page->outcome->cells[answer->cell].arms.goodput > HEALTHY_GOODPUT;
    if (page_asks_recovery(page) && looks_healthy && find_figure(page, "loop-") != NULL) {
        text_add(&page->text, "<h2 id=\"lead\">The loop</h2>\n");
        page->lead = find_figure(page, "loop-");
        page_figure(page, page->lead);
        return true;
    }
    if (page_asks_recovery(page) && find_figure(page, "arms-") != NULL) {
        return add_recovery(page, find_figure(page, "arms-"), err);
    }
    if (answer->question == OUTCOME_ASKS_AVAILABILITY) {
        figure = find_figure(page, "availability");
    } else if (answer->question == OUTCOME_ASKS_THRESHOLD && answer->claim != NULL) {
        figure = find_metric(page, answer->claim->topic);
    } else if (page->outcome->failing == 0 && first_threshold(page->outcome) != NULL) {
        figure = find_metric(page, first_threshold(page->outcome)->topic);
    }
    if (figure == NULL) {
        return section_clients(page, err);
    }
    const struct plot_figure *timeline = find_figure(page, "timeline-");
    if (strcmp(figure->name, "latency") == 0 && timeline != NULL) {
        return add_latency(page, figure, timeline, err);
    }
    page_figure(page, figure);
    page->lead = figure;
    return true;
}
