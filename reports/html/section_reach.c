/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the probes that the runs hit and missed, and the functions that they never
 * entered. */
#include "reports/html/page.h"

#include "analysis/outcome/reach.h"

#define ROWS_OPEN 8 /* the others are in a fold */

static void add_sentence(struct page *page, const char *sentence)
{
    if (sentence[0] != '\0') {
        text_add(&page->text, "<p>");
        html_escape(&page->text, sentence);
        text_add(&page->text, "</p>\n");
    }
}

static void add_probes(struct page *page, const struct outcome_reach *reach, bool is_missed)
{
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        const struct reach_probe *probe = &reach->probes[i];
        if ((probe->runs == 0) == is_missed) {
            table_row_begin(page);
            table_field(page, is_missed && probe->is_required ? "no" : "", probe->name);
            table_number(page, probe->runs);
            table_field(page, "long", probe->description);
            table_row_end(page);
        }
    }
}

static void add_commands(struct page *page, const struct outcome_reach *reach)
{
    table_begin(page, "", "test command|#runs|#starts|note");
    for (uint32_t i = 0; i < reach->command_count; i++) {
        const struct reach_command *command = &reach->commands[i];
        table_row_begin(page);
        table_field(page, "", command->name);
        table_number(page, command->runs);
        table_number(page, command->starts);
        table_field(page, "long", command->is_ignored ? "ignored: no known prefix" : "");
        table_row_end(page);
    }
    table_end(page);
}

bool section_reach(struct page *page, struct err *)
{
    const struct outcome_reach *reach = page->outcome != NULL ? page->outcome->reach : NULL;
    if (reach == NULL || reach->probe_count + reach->function_count == 0) {
        return true;
    }
    text_add(&page->text, "<h2 id=\"coverage\">Coverage</h2>\n");
    add_sentence(page, reach->events);
    add_sentence(page, reach->novelty_text);
    add_commands(page, reach);
    table_begin(page, "", "coverage probe|#runs that hit it|event");
    page->table.open = ROWS_OPEN;
    add_probes(page, reach, true);
    add_probes(page, reach, false);
    table_end(page);
    add_sentence(page, reach->functions);
    table_begin(page, "", "function that no run entered");
    page->table.open = ROWS_OPEN;
    for (uint32_t i = 0; i < reach->functions_missed_count; i++) {
        table_row_begin(page);
        table_field(page, "", reach->functions_missed[i]);
        table_row_end(page);
    }
    table_end(page);
    return true;
}
