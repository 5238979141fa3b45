/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Assigns charts to report sections, and shows the charts that belong to no other section. */
#include "reports/html/page.h"

#include "sim/base/base.h"

enum plot_section page_section_of(const struct page *page, const struct plot_figure *figure)
{
    ASSERT(figure != NULL);
    return page->has_experiment && figure->section == PLOT_OF_RUN ? PLOT_OF_EXPERIMENT
                                                                  : figure->section;
}

static bool is_pending(const struct page *page, const struct plot_figure *figure,
                       enum plot_section section)
{
    return page_section_of(page, figure) == section && figure != page->shown &&
           figure != page->lead;
}

void page_figures(struct page *page, enum plot_section section)
{
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        if (is_pending(page, figure, section)) {
            page_figure(page, figure);
        }
    }
}

static uint32_t count_of(const struct page *page, enum plot_section section)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        count += is_pending(page, figure, section) ? 1 : 0;
    }
    return count;
}

bool section_plots(struct page *page, struct err *)
{
    if (count_of(page, PLOT_OF_CELLS) > 0) {
        text_add(&page->text, "<h2 id=\"plots\">Charts</h2>\n");
        page_figures(page, PLOT_OF_CELLS);
    }
    return true;
}

bool section_timelines(struct page *page, struct err *)
{
    const uint32_t count = count_of(page, PLOT_OF_RUN);
    if (count > 0) {
        text_printf(&page->text,
                    "<h2 id=\"timelines\">Timelines of other runs</h2>\n"
                    "<details><summary>%u more, on the same axes</summary>\n",
                    count);
        page_figures(page, PLOT_OF_RUN);
        text_add(&page->text, "</details>\n");
    }
    return true;
}
