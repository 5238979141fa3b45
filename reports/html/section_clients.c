/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the clients' view over time. It is shown per region if there are several regions
 * and cells. Otherwise it shows the most informative run: one that did not pass, or the first. */
#include "reports/html/page.h"

#include "reports/html/places_draw.h"
#include "reports/html/run_draw.h"

#include <string.h>

#define BINS_MAX 120 /* points of a line */

/* Prefers the configuration of the answer, then a run that did not pass, then one with a story. */
static int rank_of(const struct page *page, const struct plot_figure *figure)
{
    return (page_is_about_answer(page, figure) ? 4 : 0) +
           (strcmp(figure->run->verdict, "pass") != 0 ? 2 : 0) + (figure->run->has_story ? 1 : 0);
}

static const struct plot_figure *find_telling(const struct page *page)
{
    const struct plot_figure *best = NULL;
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        if (strcmp(figure->name, PLOT_PLACES) == 0 && page->data->cell_count > 1) {
            return figure;
        }
        if (page_section_of(page, figure) == PLOT_OF_RUN &&
            (best == NULL || rank_of(page, figure) > rank_of(page, best))) {
            best = figure;
        }
    }
    return best;
}

/* The same, small enough for a phone. */
static bool draw_small(struct page *page, const struct plot_figure *figure, struct err *err)
{
    if (figure->run == NULL) {
        struct places places;
        if (!places_load(&places, page->data, err)) {
            return false;
        }
        places_draw(&places, page->arena, &page->text);
        places_release(&places);
        return true;
    }
    struct report_series series;
    if (!report_series_load(&series, page->data, figure->run, BINS_MAX, err)) {
        return false;
    }
    run_draw(&series, &page->text);
    text_add(&page->text, "<p><small>");
    html_escape(&page->text, figure->title);
    text_add(&page->text, ". Shading marks active faults.</small></p>\n");
    report_series_release(&series);
    return true;
}

bool page_timeline(struct page *page, struct err *err)
{
    const struct plot_figure *figure = find_telling(page);
    page->shown = figure;
    if (figure == NULL) {
        return true;
    }
    if (figure->cell != NULL && figure->cell->offered == 0) { /* there is no goodput to draw */
        page_figure(page, figure);
        return true;
    }
    text_printf(&page->text, "<div class=\"%s\">\n", figure->is_drawn ? "narrow" : "");
    if (!draw_small(page, figure, err)) {
        return false;
    }
    /* The small chart has no hops, so a phone also gets the full one. */
    text_printf(&page->text, "</div><div class=\"%s\">\n",
                figure->is_drawn && !page->data->has_hops ? "wide" : "");
    page_figure(page, figure);
    text_add(&page->text, "</div>\n");
    return true;
}

bool section_clients(struct page *page, struct err *err)
{
    return page->shown != NULL || page_timeline(page, err);
}
