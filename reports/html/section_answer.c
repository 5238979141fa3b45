/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report sections: what follows the finding and its chart. That is the rest of the answer, the
 * table of its figures, and the replay command. */
#include "reports/html/page.h"

#include "analysis/answer/question.h"
#include "analysis/tables/outages.h"

#include <string.h>

static void add_table(struct page *page)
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
            table_field(page,
                        figure->is_failed ? "n failed"
                        : figure->is_open ? "n open"
                                          : "n",
                        figure->text != NULL ? figure->text : DASH);
        }
        table_row_end(page);
    }
    if (table_end(page) && table.omitted > 0) {
        text_printf(&page->text, "<p>The other %u rows are under Measurements.</p>\n",
                    table.omitted);
    }
}

static void add_paragraph(struct page *page, const char *opening, const char *text)
{
    if (*text != '\0') {
        text_add(&page->text, opening);
        html_escape(&page->text, text);
        text_add(&page->text, "</p>\n");
    }
}

static void add_rows(struct page *page)
{
    const char *opening = "<dl id=\"rows\">\n";
    for (enum outcome_topic topic = 0; topic < TOPIC_COUNT; topic++) {
        const char *text = outcome_row_text(page->outcome, topic, true, page->arena);
        if (text != NULL) {
            text_printf(&page->text, "%s<dt>%s</dt><dd>", opening, outcome_topic_name(topic));
            html_escape(&page->text, text);
            text_add(&page->text, "</dd>\n");
            opening = "";
        }
    }
    text_add(&page->text, *opening == '\0' ? "</dl>\n" : "");
}

static bool is_outage_test(const struct outcome *outcome)
{
    return outcome_table_of(outcome, &outages_table)->row_count > 0;
}

/* A large sweep with a failed check has opened with its chart. */
static void add_second_picture(struct page *page)
{
    if (!page->has_story && page_lead_failure(page) != NULL) {
        page_lead_story(page);
    }
}

static void add_replay(struct page *page)
{
    const struct outcome_failure *failure = page->outcome->answer.failure;
    const struct outcome_claim *claim = page->outcome->answer.claim;
    const char *replay = failure != NULL ? failure->replay : claim != NULL ? claim->replay : "";
    if (*replay != '\0') {
        text_add(&page->text, "<p class=\"code\">Replay: <code class=\"run\">");
        html_escape(&page->text, replay);
        text_add(&page->text, "</code></p>\n");
    }
}

bool section_answer(struct page *page, struct err *)
{
    const struct outcome *outcome = page->outcome;
    if (outcome == NULL) {
        return true;
    }
    const bool leads_with_story = page->has_story;
    if (leads_with_story) {
        add_replay(page);
    }
    add_rows(page);
    add_paragraph(page, "<p class=\"answer\">", outcome->answer.notes);
    page_outages(page);
    if (!is_outage_test(outcome) && !page->has_figures) {
        add_table(page);
    }
    if (outcome->downtime_count > 0) {
        add_paragraph(page, "<p id=\"assumptions\">", outcome->answer.data->assumptions);
    }
    add_second_picture(page);
    if (!leads_with_story) {
        add_replay(page);
    }
    return true;
}

bool section_comparison(struct page *page, struct err *)
{
    page_figures(page, PLOT_OF_ANSWER);
    if (page->outcome != NULL && !is_outage_test(page->outcome) && page->has_figures) {
        add_table(page);
    }
    return true;
}
