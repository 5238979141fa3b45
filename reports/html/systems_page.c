/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The page of a report of several campaigns: the chart, its values with their causes, and the
 * assumptions. */
#include "reports/systems.h"

#include "reports/html/data_uri.h"
#include "reports/html/html.h"

#include <math.h>

static void add_element(struct text *page, const char *tag, const char *content)
{
    text_printf(page, "<%s>", tag);
    html_escape(page, content);
    text_printf(page, "</%s>", tag);
}

static void add_row(struct text *page, struct systems *systems, const char *name,
                    const struct systems_point *point)
{
    struct arena *arena = &systems->arena;
    const struct outcome_downtime *row = point->row;
    const char *causes = "";
    for (uint32_t i = 0; i < row->cause_count; i++) {
        causes = arena_printf(arena, "%s%s%s %.0f%%", causes, i == 0 ? "" : ", ",
                              row->causes[i].title, 100 * row->causes[i].share);
    }
    text_add(page, "<tr>");
    add_element(page, "td", name);
    add_element(page, "td", arena_printf(arena, "%u", row->replicas));
    add_element(page, "td", systems_downtime_text(systems, row));
    add_element(page, "td",
                estimate_is_exact(row->sums->method) ? "exact"
                : isnan(row->seconds.high)
                    ? "unknown"
                    : arena_printf(arena, "%s to %s", downtime_words(arena, row->seconds.low),
                                   downtime_words(arena, row->seconds.high)));
    add_element(page, "td",
                isnan(point->ideal_s) ? "unknown" : downtime_words(arena, point->ideal_s));
    add_element(page, "td", causes);
    text_add(page, "</tr>\n");
}

static bool add_chart(struct text *page, struct arena *arena, const struct report_options *options,
                      struct err *err)
{
    const char *file =
        arena_printf(arena, "img/" SYSTEMS_CHART ".%s", gnuplot_ending(options->format));
    if (options->format == REPORT_PDF) {
        text_printf(page, "<p><a href=\"%s\">Chart (PDF)</a></p>\n", file);
        return true;
    }
    text_add(page, "<img alt=\"Downtime per year by replica count\" src=\"");
    const bool is_added =
        data_uri_add(page, options->format == REPORT_SVG ? "image/svg+xml" : "image/png",
                     arena_printf(arena, "%s/%s", options->folder, file), err);
    text_add(page, "\" style=\"width:100%\">\n");
    return is_added;
}

bool systems_page(struct systems *systems, const struct report_options *options, bool has_chart,
                  struct err *err)
{
    struct text page;
    text_init(&page);
    html_begin(&page, options->title, 0);
    const bool is_drawn = !has_chart || add_chart(&page, &systems->arena, options, err);
    text_add(&page, "<div style=\"overflow-x:auto\"><table>\n<tr><th>system</th><th>replicas</th>"
                    "<th>downtime/year</th><th>confidence interval</th>"
                    "<th>with instant failover</th><th>causes</th></tr>\n");
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        const struct systems_curve *curve = &systems->curves[i];
        for (uint32_t k = 0; k < curve->point_count; k++) {
            add_row(&page, systems, curve->name, &curve->points[k]);
        }
    }
    text_add(&page, "</table></div>\n<h2>Assumptions</h2>\n<ul>\n");
    for (uint32_t i = 0; i < systems->assumptions.count; i++) {
        add_element(&page, "li", *(const char **)vec_at(&systems->assumptions, i));
    }
    text_add(&page, "</ul>\n</body></html>\n");
    const bool is_written =
        is_drawn && report_file_write(options->folder, "index.html", page.data, page.length, err);
    text_release(&page);
    return is_written;
}
