/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report sections: the outcome's tables (analysis/outcome/outcome_table.h). In a sweep, the cell's
 * label follows the row's name, or takes its place. */
#include "reports/html/page.h"

#include "analysis/tables/case_causes.h"
#include "analysis/tables/outages.h"
#include "reports/text/recovery_summary.h"

#include <inttypes.h>
#include <math.h>

#define OPEN 12 /* lines above the fold */

static void add_recovery(struct page *page, const struct table_recovery *runs)
{
    const char *mean = runs->mean_s > 0 ? number_seconds(page->arena, runs->mean_s) : "0 s";
    const struct recovery_summary recovery = recovery_summary_of_row(runs, mean);
    table_field(page, recovery.unrecovered > 0 ? "no long" : "",
                runs->struck == 0 ? "no fault injected"
                                  : recovery_summary_text(page->arena, &recovery));
}

static void add_value(struct page *page, enum column_type type, const union table_value *value)
{
    struct arena *arena = page->arena;
    switch (type) {
    case COLUMN_NAME:
        table_field(page, "name", value->text);
        break;
    case COLUMN_TEXT:
        table_field(page, "", value->text);
        break;
    case COLUMN_RATIO:
        table_field(page, "n",
                    isnan(value->number) ? DASH : arena_printf(arena, "%.2f", value->number));
        break;
    case COLUMN_RATE:
        table_field(page, "n", number_rate(arena, value->number));
        break;
    case COLUMN_COUNT:
        table_field(page, "n", value->count < 0 ? DASH : number_grouped(arena, value->count));
        break;
    case COLUMN_PART:
        table_field(page, "n",
                    value->part.whole == 0 ? DASH
                                           : number_percent(arena, (double)value->part.count /
                                                                       (double)value->part.whole));
        break;
    case COLUMN_SHARE:
        table_field(page, "n", number_percent(arena, value->number));
        break;
    case COLUMN_SECONDS:
        table_field(page, "n", number_seconds(arena, value->number));
        break;
    case COLUMN_RECOVERY:
        add_recovery(page, &value->recovery);
        break;
    case COLUMN_WORST:
        table_field(page, "",
                    !value->worst.has_failures
                        ? DASH
                        : arena_printf(arena, "%s: %s, seed 0x%" PRIx64, value->worst.name,
                                       number_percent(arena, value->worst.share),
                                       value->worst.seed));
        break;
    }
}

/* The index of the column that the cell's label precedes; UINT32_MAX: no label is needed. */
static uint32_t label_index(const struct page *page, const struct outcome_table *table)
{
    const uint32_t index = table->schema->columns[0].type == COLUMN_NAME ? 1 : 0;
    const bool has_cells = table->first != NULL && table->first->cell != OUTCOME_WHOLE;
    const bool needs_name = has_cells && (page->outcome->cell_count > 1 ||
                                          standing_is_withdrawn(page->outcome->cells[0].standing));
    return needs_name && !table->is_uniform ? index : UINT32_MAX;
}

/* The titles as table_begin takes them. */
static const char *heads_of(const struct page *page, const struct outcome_table *table)
{
    const struct table_schema *schema = table->schema;
    const char *heads = "";
    for (uint32_t i = 0; i < schema->column_count; i++) {
        const struct table_column *column = &schema->columns[i];
        const bool is_number = column->type != COLUMN_NAME && column->type != COLUMN_RECOVERY &&
                               column->type != COLUMN_WORST && column->type != COLUMN_TEXT;
        if (i == label_index(page, table)) {
            heads = arena_printf(page->arena, "%sconfiguration|", heads);
        }
        if (column->html_title != NULL) {
            heads = arena_printf(page->arena, "%s%s%s|", heads, is_number ? "#" : "",
                                 column->html_title);
        }
    }
    return heads;
}

static void add_table(struct page *page, const struct outcome_table *table)
{
    const struct table_schema *schema = table->schema;
    const uint32_t shown = schema->view != NULL ? ROWS_SHOWN : UINT32_MAX;
    table_begin(
        page,
        arena_printf(page->arena, "<h2 id=\"%s\">%s</h2>\n", schema->name, schema->html_title),
        heads_of(page, table));
    page->table.open = OPEN;
    for (const struct table_row *row = table->first;
         row != NULL && page->table.rows < shown && (row->cell == 0 || !table->is_uniform);
         row = row->next) {
        table_row_begin(page);
        for (uint32_t i = 0; i < schema->column_count; i++) {
            if (i == label_index(page, table)) {
                table_field(page, i == 0 ? "name" : "",
                            page_name(page, &page->outcome->cells[row->cell]));
            }
            if (schema->columns[i].html_title != NULL) {
                add_value(page, schema->columns[i].type, &row->values[i]);
            }
        }
        table_row_end(page);
    }
    if (table_end(page) && table->row_count > shown) {
        text_printf(&page->text,
                    "<p>The first %u of %u rows are shown. The view <code>%s</code> of the results "
                    "file has all of them.</p>\n",
                    shown, table->row_count, schema->view);
    }
}

static void add_tables(struct page *page, bool is_prominent)
{
    for (uint32_t i = 0; page->outcome != NULL && i < page->outcome->table_count; i++) {
        const struct table_schema *schema = page->outcome->tables[i].schema;
        if (schema->is_prominent == is_prominent && schema != &outages_table &&
            schema != &outage_notes_table && schema != &causes_table) {
            add_table(page, &page->outcome->tables[i]);
        }
    }
}

static void add_sentences(struct page *page, const struct outcome_table *table, uint32_t column)
{
    for (const struct table_row *row = table->first; row != NULL; row = row->next) {
        if (*row->values[column].text != '\0') {
            text_add(&page->text, "<p>");
            html_escape(&page->text, row->values[column].text);
            text_add(&page->text, "</p>\n");
        }
    }
}

void page_outages(struct page *page)
{
    const struct outcome_table *notes = outcome_table_of(page->outcome, &outage_notes_table);
    const struct outcome_table *services = outcome_table_of(page->outcome, &outages_table);
    add_sentences(page, outcome_table_of(page->outcome, &causes_table), CAUSE_SENTENCE);
    add_table(page, services);
    add_sentences(page, notes, OUTAGE_NOTE_TEXT);
}

bool section_prominent_tables(struct page *page, struct err *)
{
    add_tables(page, true);
    return true;
}

bool section_other_tables(struct page *page, struct err *)
{
    add_tables(page, false);
    return true;
}
