/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the chart and the table of the figures that answer the question. */
#include "reports/html/page.h"

#include "analysis/tables/outages.h"
#include "analysis/answer/question.h"

void page_answer_table(struct page *page)
{
    const struct question_table table =
        question_table_of(page->outcome != NULL ? page->outcome->answer.data : NULL, page->arena);
    /* Titles are HTML, in which table_begin also gives '|' a meaning. */
    static const struct text_escape escapes[] = {{'&', "&amp;"},  {'<', "&lt;"},   {'>', "&gt;"},
                                                 {'"', "&quot;"}, {'|', "&#124;"}, {0, NULL}};
    struct text heads;
    text_init(&heads);
    text_add_escaped(&heads, table.title != NULL ? table.title : "configuration", escapes);
    for (uint32_t i = 0; i < table.column_count; i++) {
        text_add(&heads, "|#");
        text_add_escaped(&heads, table.columns[i], escapes);
    }
    table_begin(page, "", text_finish(&heads, page->arena));
    for (uint32_t row = 0; row < table.row_count; row++) {
        table_row_begin(page);
        table_field(page, "name", table.rows[row]);
        for (uint32_t i = 0; i < table.column_count; i++) {
            const struct question_figure *figure = table.figures[row * table.column_count + i];
            table_field(page, figure->is_failed ? "n failed" : "n",
                        figure->text != NULL ? figure->text : DASH);
        }
        table_row_end(page);
    }
    if (table_end(page) && table.omitted > 0) {
        text_printf(&page->text, "<p>The tables below have the other %u rows.</p>\n",
                    table.omitted);
    }
}

bool section_answer(struct page *page, struct err *err)
{
    (void)err;
    /* Estimates and outage tests lead with their own sections. */
    if (page->outcome == NULL || page->has_experiment || page->context->fleet.point_count > 0 ||
        outcome_table_of(page->outcome, &outages_table)->row_count > 0) {
        return true;
    }
    if (page->outcome->cell_count == 1) {
        page_figures(page, PLOT_OF_ANSWER);
        return true;
    }
    text_add(&page->text, "<h2 id=\"answer\">Comparison</h2>\n<div class=\"wide\">\n");
    page_figures(page, PLOT_OF_ANSWER);
    text_add(&page->text, "</div>\n");
    page_answer_table(page);
    return true;
}
