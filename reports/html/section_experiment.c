/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section for an experiment: its answer and its charts. Runs that do
 * not recover are not failures here. */
#include "reports/html/page.h"

static bool on_doubt(void *context, const struct results_row *row)
{
    struct page *page = context;
    text_add(&page->text, "<p><b>");
    html_escape(&page->text, row->values[0].text);
    text_add(&page->text, "</b></p>\n");
    return true;
}

static bool on_answer(void *context, const struct results_row *row)
{
    struct page *page = context;
    text_add(&page->text, "<div class=\"outcome\"><p class=\"answer\">");
    html_escape(&page->text, row->values[0].text);
    text_add(&page->text, "</p></div>\n");
    return true;
}

bool section_experiment(struct page *page, struct err *err)
{
    const struct report_data *data = page->data;
    int64_t runs = 0;
    int64_t errors = 0;
    if (!page->has_experiment) {
        return true;
    }
    if (!results_query(data->results, "SELECT note FROM experiment_value WHERE series='answer'",
                       NULL, 0, on_answer, page, err)) {
        return false;
    }
    for (uint32_t i = 0; i < data->cell_count; i++) {
        runs += data->cells[i].runs;
        errors += data->cells[i].error;
    }
    text_printf(&page->text, "<p>This experiment has %s runs", number_grouped(page->arena, runs));
    text_printf(&page->text, " in %s configurations.",
                number_grouped(page->arena, data->cell_count));
    if (errors > 0) {
        text_printf(&page->text, " <b>%s ended in an error.</b>",
                    number_grouped(page->arena, errors));
    }
    text_add(&page->text, "</p>\n");
    if (data->nondeterministic > 0) {
        text_printf(&page->text,
                    "<div class=\"outcome bad\"><p class=\"word\">\xe2\x9c\x97 %s runs were not "
                    "deterministic</p><p>Rerunning the same seed gave different results. Fix this "
                    "before you rely on the report; <code>squall doctor</code> helps to find the "
                    "cause.</p></div>\n",
                    number_grouped(page->arena, data->nondeterministic));
    }
    if (!results_query(data->results,
                       "SELECT note FROM experiment_value WHERE series IN ('doubt', "
                       "'doubt-warning') ORDER BY series, ord",
                       NULL, 0, on_doubt, page, err)) {
        return false;
    }
    page_figures(page, PLOT_OF_EXPERIMENT);
    return true;
}
