/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the clients' view over time. It is shown per region if there are several regions
 * and cells. Otherwise it shows the most informative run: one that did not pass, or the first. */
#include "reports/html/page.h"

#include "reports/html/places_draw.h"
#include "reports/html/run_draw.h"

#include <string.h>

#define BINS_MAX 120 /* points of a line */

/* Prefers the replayed run, the configuration of the answer, a run that did not pass, one with a
 * story, one with a known bug, and one with failed requests. */
static int rank_of(const struct page *page, const struct plot_figure *figure)
{
    const struct report_run *run = figure->run;
    return (run->is_replayed ? 32 : 0) + (page_is_about_answer(page, figure) ? 16 : 0) +
           (strcmp(run->verdict, "pass") != 0 ? 8 : 0) + (run->has_story ? 4 : 0) +
           (run->has_known_bug ? 2 : 0) + (run->failed > 0 ? 1 : 0);
}

const struct plot_figure *page_find_timeline(const struct page *page)
{
    const struct plot_figure *best = NULL;
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        if (page_section_of(page, figure) == PLOT_OF_RUN &&
            (best == NULL || rank_of(page, figure) > rank_of(page, best))) {
            best = figure;
        }
    }
    return best;
}

/* The same, small enough for a phone. A run without a load has no goodput to draw. */
static bool draw_small(struct page *page, const struct plot_figure *figure, struct text *out,
                       struct err *err)
{
    if (figure->run == NULL) {
        struct places places;
        if (!places_load(&places, page->data, err)) {
            return false;
        }
        places_draw(&places, page->arena, out);
        places_release(&places);
    } else if (figure->cell == NULL || figure->cell->offered > 0) {
        struct report_series series;
        if (!report_series_load(&series, page->data, figure->run, BINS_MAX, err)) {
            return false;
        }
        run_draw(&series, out);
        report_series_release(&series);
    }
    return true;
}

bool page_timeline(struct page *page, struct err *err)
{
    const struct plot_figure *places =
        page->data->cell_count > 1 ? page_find_figure(page, PLOT_PLACES) : NULL;
    const struct plot_figure *figure = places != NULL ? places : page_find_timeline(page);
    page->shown = figure;
    if (figure == NULL) {
        return true;
    }
    struct text small;
    text_init(&small);
    const bool is_fine = draw_small(page, figure, &small, err);
    page_figure_or(page, figure, &small, figure->title);
    text_release(&small);
    return is_fine;
}

bool section_clients(struct page *page, struct err *err)
{
    return page->shown != NULL || page_timeline(page, err);
}
