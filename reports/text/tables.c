/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A row has its own name, followed by that of its cell, or only the cell's name. */
#include "reports/text/tables.h"

#include "analysis/outcome/tested.h"
#include "analysis/tables/case_causes.h"
#include "analysis/tables/outages.h"
#include "analysis/answer/question.h"
#include "reports/text/downtime.h"
#include "reports/text/recovery_summary.h"
#include "reports/text/layout.h"
#include "reports/text/percent.h"
#include "reports/text/text.h"
#include "reports/text/wrap.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>

static void add_share(struct text *out, const struct table_column *column, double share)
{
    if (isnan(share)) {
        text_add(out, "-");
    } else if (column->decimals == COLUMN_DECIMALS_AUTO) {
        text_add(out, percent_of_share(share).text);
    } else {
        text_printf(out, "%.*f%%", column->decimals, 100 * share);
    }
}

static void add_value(struct text *out, const struct table_column *column,
                      const union table_value *value)
{
    switch (column->type) {
    case COLUMN_NAME:
        break;
    case COLUMN_TEXT:
        text_add(out, value->text);
        break;
    case COLUMN_RATIO:
        if (isnan(value->number)) {
            text_add(out, "-");
        } else {
            text_printf(out, "%.*f", column->decimals, value->number);
        }
        break;
    case COLUMN_RATE:
        text_printf(out, value->number < 1000 ? "%.4g/s" : "%.0f/s", value->number);
        break;
    case COLUMN_COUNT:
        if (value->count < 0) {
            text_add(out, "-");
        } else {
            text_printf(out, "%" PRId64, value->count);
        }
        break;
    case COLUMN_PART:
        text_add(out, percent_of_count(value->part.count, value->part.whole).text);
        break;
    case COLUMN_SHARE:
        add_share(out, column, value->number);
        break;
    case COLUMN_SECONDS:
        if (isnan(value->number)) {
            text_add(out, "-");
        } else {
            text_printf(out, "%.1fms", 1000 * value->number);
        }
        break;
    case COLUMN_RECOVERY: {
        char mean[32];
        snprintf(mean, sizeof(mean), "%.2fs", value->recovery.mean_s);
        const struct recovery_summary summary = recovery_summary_of_row(&value->recovery, mean);
        recovery_summary_add(out, &summary);
        break;
    }
    case COLUMN_WORST:
        if (value->worst.has_failures) {
            text_printf(out, "%s with seed 0x%" PRIx64 ": ", value->worst.name, value->worst.seed);
            add_share(out, column, value->worst.share);
        }
        break;
    }
}

static const char *name_of_row(const struct outcome *outcome, const struct outcome_table *table,
                               const struct table_row *row, struct arena *arena)
{
    const char *name = table->schema->columns[0].type == COLUMN_NAME ? row->values[0].text : "";
    if (row->cell == OUTCOME_WHOLE) {
        return name;
    }
    const struct outcome_cell *cell = &outcome->cells[row->cell];
    if (*name == '\0') {
        return text_cell_name(cell, arena);
    }
    if (table->is_uniform) {
        return name;
    }
    return standing_marked(
        arena, *cell->name == '\0' ? name : arena_printf(arena, "%s (%s)", name, cell->name),
        cell->standing);
}

static void print_table(const struct outcome *outcome, const struct outcome_table *table, FILE *out)
{
    const struct table_schema *schema = table->schema;
    struct layout layout;
    struct text field;
    text_init(&field);
    layout_init(&layout, schema->text_title);
    for (uint32_t i = 0; i < schema->column_count; i++) {
        const enum column_type type = schema->columns[i].type;
        /* The table of an outage test stays in one piece: a long entry follows its row. */
        const bool is_phrase = type == COLUMN_RECOVERY || type == COLUMN_WORST ||
                               (schema == &outages_table && i == OUTAGES_DATA_TEXT);
        if (schema->columns[i].text_title != NULL) {
            layout_column(&layout,
                          is_phrase             ? LAYOUT_PHRASE
                          : type == COLUMN_TEXT ? LAYOUT_WORD
                                                : LAYOUT_NUMBER,
                          schema->columns[i].text_title);
        }
    }
    const uint32_t count = table->row_count / (table->is_uniform ? outcome->cell_count : 1);
    const bool is_cut = schema->text_rows_max > 0 && count > schema->text_rows_max;
    const uint32_t shown = is_cut ? schema->text_rows_max : count;
    const struct table_row *row = table->first;
    for (uint32_t index = 0; index < shown; index++, row = row->next) {
        layout_row(&layout, name_of_row(outcome, table, row, &layout.arena));
        for (uint32_t i = 0; i < schema->column_count; i++) {
            if (schema->columns[i].text_title != NULL) {
                text_clear(&field);
                add_value(&field, &schema->columns[i], &row->values[i]);
                layout_value(&layout, "%s", text_of(&field));
            }
        }
    }
    if (is_cut) {
        layout_note(&layout, arena_printf(&layout.arena, "The report and JSON have all %u rows.",
                                          table->row_count));
    }
    layout_finish(&layout, out);
    text_release(&field);
}

void text_outages(const struct outcome *outcome, FILE *out)
{
    print_table(outcome, outcome_table_of(outcome, &outages_table), out);
}

void text_outage_notes(const struct outcome *outcome, FILE *out)
{
    const struct outcome_table *notes = outcome_table_of(outcome, &outage_notes_table);
    for (const struct table_row *row = notes->first; row != NULL; row = row->next) {
        fprintf(out, "%s  %s\n", row == notes->first ? "\n" : "",
                row->values[OUTAGE_NOTE_TEXT].text);
    }
}

void text_causes(const struct outcome *outcome, FILE *out)
{
    const struct table_row *first = outcome_table_of(outcome, &causes_table)->first;
    for (const struct table_row *row = first; row != NULL; row = row->next) {
        if (*row->values[CAUSE_SENTENCE].text != '\0') {
            fprintf(out, "%s  %s\n", row == first ? "\n" : "", row->values[CAUSE_SENTENCE].text);
        }
    }
}

void text_tables(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    for (uint32_t i = 0; i < outcome->table_count && !is_quiet; i++) {
        if (outcome->tables[i].schema == &outage_notes_table) {
            text_outage_notes(outcome, out);
        } else if (outcome->tables[i].schema == &causes_table) {
            text_causes(outcome, out);
        } else if (!outcome->tables[i].is_minor) {
            print_table(outcome, &outcome->tables[i], out);
        }
    }
}

void text_rows(const struct outcome *outcome, FILE *out)
{
    struct arena arena;
    arena_init(&arena);
    const int width = outcome->answer.rows[TOPIC_KNOWN_BUGS] != NULL ? 14 : 12;
    const char *before = "\n";
    for (enum outcome_topic topic = 0; topic < TOPIC_COUNT; topic++) {
        const char *text = outcome_row_text(outcome, topic, text_has_symbols(), &arena);
        if (text != NULL) {
            fprintf(out, "%s  %-*s", before, width - 2, outcome_topic_name(topic));
            wrap_hanging(out, (size_t)width, text);
            before = "";
        }
    }
    arena_release(&arena);
}

void text_tested(const struct outcome *outcome, bool is_brief, FILE *out)
{
    const struct outcome_tested *tested = outcome->tested;
    struct arena arena;
    arena_init(&arena);
    const char *heading = "\n  TESTED\n";
    for (uint32_t i = 0; tested != NULL && i < tested->line_count; i++) {
        const char *topic = tested->lines[i].topic;
        const bool has_row = outcome->answer.rows[TOPIC_FAULTS] != NULL &&
                             (strcmp(topic, "requests") == 0 || strcmp(topic, "faults") == 0);
        if (!is_brief || !has_row) {
            fprintf(out, "%s    %s: %s\n", heading, topic,
                    arena_one_line(&arena, tested->lines[i].text));
            heading = "";
        }
    }
    arena_release(&arena);
}

/* Advice for every row of a curve would repeat itself, so only the last row that has some gets it.
 */
static void print_doubt(const struct question *question, struct arena *arena, FILE *out)
{
    for (uint32_t point = question_point_count(question); point-- > 0;) {
        const struct outcome_downtime *row = question->metrics->figures[point].estimate;
        if (row != NULL && !row->is_loss && text_downtime_doubt(row) != NULL) {
            fprintf(out, "    ! %s: %s\n",
                    arena_one_line(arena, question_point_name(question, point, arena)),
                    text_downtime_doubt(row));
            return;
        }
    }
}

void text_question(const struct outcome *outcome, FILE *out)
{
    const struct question *question = outcome->answer.data;
    struct arena arena;
    struct layout layout;
    arena_init(&arena);
    const struct question_table table = question_table_of(question, &arena);
    char *heading = arena_strdup(&arena, table.title != NULL ? table.title : "results");
    for (char *at = heading; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    layout_init(&layout, heading);
    for (uint32_t i = 0; i < table.column_count; i++) {
        layout_column(&layout, LAYOUT_NUMBER, table.columns[i]);
    }
    for (uint32_t row = 0; row < table.row_count; row++) {
        layout_row(&layout, table.rows[row]);
        for (uint32_t i = 0; i < table.column_count; i++) {
            const struct question_figure *figure = table.figures[row * table.column_count + i];
            layout_value(&layout, "%s%s",
                         !figure->is_failed   ? ""
                         : text_has_symbols() ? "✗ "
                                              : "x ",
                         figure->text != NULL ? figure->text : "-");
        }
    }
    layout_finish(&layout, out);
    if (table.omitted > 0) {
        fprintf(out, "    The other %u rows are in --details and in JSON.\n", table.omitted);
    }
    if (outcome->downtime_count > 0) {
        fprintf(out, "    %s\n", arena_one_line(&arena, question->assumptions));
        print_doubt(question, &arena, out);
    }
    arena_release(&arena);
}
