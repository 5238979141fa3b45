/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Helpers shared by the report sections: escaped text, queries over the page's cells, and
 * figures. */
#include "reports/html/page.h"

#include "reports/html/data_uri.h"
#include "reports/html/html.h"
#include "sim/base/base.h"

#include <string.h>

void html_escape(struct text *page, const char *string)
{
    static const struct text_escape escapes[] = {{'&', "&amp;"},  {'<', "&lt;"},   {'>', "&gt;"},
                                                 {'"', "&quot;"}, {'\'', "&#39;"}, {0, NULL}};
    text_add_escaped(page, string, escapes);
}

bool page_ask(struct page *page, const char *sql,
              bool (*on_row)(void *context, const struct results_row *row), struct err *err)
{
    struct text whole;
    text_init(&whole);
    const char *from = sql;
    for (const char *at = strstr(from, "%s"); at != NULL; at = strstr(from, "%s")) {
        text_add_bytes(&whole, from, (size_t)(at - from));
        text_add(&whole, page->cell_ids);
        from = at + 2;
    }
    ASSERT(from != sql);
    text_add(&whole, from);
    bool is_fine = results_query(page->data->results, text_of(&whole), NULL, 0, on_row, page, err);
    text_release(&whole);
    return is_fine;
}

const char *page_label(const char *label)
{
    return *label == '\0' ? "all runs" : label;
}

const char *page_name(const struct page *page, const struct outcome_cell *cell)
{
    if (cell->plain_name == NULL) { /* a point of an experiment */
        return page_label(cell->label);
    }
    const char *name = strcmp(cell->plain_name, cell->label) == 0
                           ? page_label(cell->name)
                           : arena_printf(page->arena, "%s (%s)", cell->name, cell->label);
    return standing_marked(page->arena, name, cell->standing);
}

bool page_is_about_answer(const struct page *page, const struct plot_figure *figure)
{
    const struct outcome *outcome = page->outcome;
    return outcome == NULL || outcome->answer.cell >= outcome->cell_count ||
           (figure->cell != NULL &&
            figure->cell->cell_id == outcome->cells[outcome->answer.cell].id);
}

bool page_asks_recovery(const struct page *page)
{
    const enum outcome_question question = page->outcome->answer.question;
    return question == OUTCOME_ASKS_RECOVERY ||
           (question == OUTCOME_ASKS_OTHER && page->data->has_arms);
}

static void add_picture(struct page *page, const struct plot_figure *figure)
{
    struct text *text = &page->text;
    if (!figure->is_drawn) {
        text_add(text,
                 "<p class=\"none\">This chart is missing because gnuplot was not found.</p>");
        return;
    }
    if (page->context->format == REPORT_PDF) {
        text_printf(text, "<a href=\"img/%s.pdf\">img/%s.pdf</a>", figure->name, figure->name);
        return;
    }
    const char *path = arena_printf(page->arena, "%s/img/%s.%s", page->context->folder,
                                    figure->name, gnuplot_ending(page->context->format));
    const char *type = page->context->format == REPORT_SVG ? "image/svg+xml" : "image/png";
    text_add(text, "<img src=\"");
    page->is_whole = data_uri_add(text, type, path, page->err) && page->is_whole;
    text_printf(text, "\" width=\"%u\" height=\"%u\" alt=\"", figure->width, figure->height);
    html_escape(text, figure->title);
    text_add(text, "\">");
}

void page_note_picture(struct page *page, struct first_picture picture)
{
    if (page->first.chart == NULL && page->first.diagram == NULL) {
        page->first = picture;
    }
}

void page_figure_or(struct page *page, const struct plot_figure *figure, const struct text *phone,
                    const char *note)
{
    if (phone->length == 0) {
        page_figure(page, figure);
        return;
    }
    page_note_picture(page,
                      (struct first_picture){.chart = figure,
                                             .phone = arena_strdup(page->arena, text_of(phone))});
    text_printf(&page->text, "<div class=\"%s\">\n%s<p><small>", figure->is_drawn ? "narrow" : "",
                text_of(phone));
    html_escape(&page->text, note);
    /* The small chart of a run has no hops, so a phone also gets the full one. */
    const bool is_replaced = figure->is_drawn && (figure->run == NULL || !page->data->has_hops);
    text_printf(&page->text, "</small></p>\n</div><div class=\"%s\">\n", is_replaced ? "wide" : "");
    page_figure(page, figure);
    text_add(&page->text, "</div>\n");
}

void page_figure(struct page *page, const struct plot_figure *figure)
{
    struct text *text = &page->text;
    page_note_picture(page, (struct first_picture){.chart = figure});
    text_printf(text, "<figure id=\"plot-%s\"><div>", figure->name);
    add_picture(page, figure);
    text_add(text, "</div><figcaption><b>");
    html_escape(text, figure->title);
    text_add(text, ".</b> ");
    html_escape(text, figure->caption);
    if (!page->is_single) {
        if (figure->is_drawn) {
            text_printf(text, " <a href=\"img/%s.%s\">Chart</a>,", figure->name,
                        gnuplot_ending(page->context->format));
        }
        text_printf(text, " <a href=\"plot/%s.gp\">script</a>.", figure->name);
    }
    text_add(text, "</figcaption></figure>\n");
}
