/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Markdown for GitHub and GitLab. For each scenario it lists the claims that did not pass, with
 * replay commands, and the cells. GitHub rejects a summary above 1 MiB, so each scenario gets a
 * part of that limit. Tables are truncated there and state the number of omitted rows. */
#include "analysis/answer/question.h"
#include "analysis/tables/case_causes.h"
#include "reports/formats.h"
#include "reports/story/write_story.h"
#include "reports/text/percent.h"
#include "reports/text/recovery_summary.h"
#include "reports/text/text.h"

#include "analysis/outcome/tested.h"
#include "analysis/outcome/findings.h"
#include "analysis/tables/outages.h"
#include "analysis/story/moments.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define BYTES_MAX      ((size_t)1024 * 1024)
#define BYTES_RESERVED ((size_t)1024) /* of each share, for what is not a row */
#define CELLS_OPEN     20             /* a table with more rows is collapsed */

/* A character reference is never markup, whatever stands around it. */
static const struct text_escape escapes[] = {
    {'&', "&amp;"},  {'<', "&lt;"},   {'>', "&gt;"},  {'|', "&#124;"}, {'`', "&#96;"},
    {'*', "&#42;"},  {'_', "&#95;"},  {'[', "&#91;"}, {']', "&#93;"},  {'\\', "&#92;"},
    {'~', "&#126;"}, {'#', "&#35;"},  {'$', "&#36;"}, {'@', "&#64;"},  {':', "&#58;"},
    {'\n', "&#10;"}, {'\t', "&#32;"}, {0, NULL},
};

struct table {
    struct text *out;
    struct text row;
    size_t end; /* of the document, as far as this table may fill it */
    uint32_t left_out;
};

static void end_row(struct table *table)
{
    text_add(&table->row, "\n");
    if (table->out->length + table->row.length <= table->end) {
        text_add(table->out, text_of(&table->row));
    } else {
        table->left_out++;
    }
    text_clear(&table->row);
}

static void end_table(struct table *table)
{
    if (table->left_out > 0) {
        text_printf(table->out, "\n%u more are omitted.\n", table->left_out);
    }
    text_release(&table->row);
}

static void add_tagged(struct text *row, const char *before, const char *string, const char *after)
{
    if (string[0] != '\0') {
        text_add(row, before);
        text_add_escaped(row, string, escapes);
        text_add(row, after);
    }
}

static void add_claims(struct text *out, const struct outcome *outcome, size_t end)
{
    struct table table = {.out = out, .end = end};
    bool is_first = true;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (format_holds(claim)) {
            continue;
        }
        text_add(out, is_first
                          ? "\n| result | requirement | observed | replay |\n|---|---|---|---|\n"
                          : "");
        is_first = false;
        struct text name;
        text_init(&name);
        format_claim_name(&name, outcome, claim);
        text_printf(&table.row, "| %s |",
                    claim->status == EXIT_HELD ? "-" : exit_word(claim->status));
        add_tagged(&table.row, " ", text_of(&name), " |");
        add_tagged(&table.row, " ", claim->observed, "");
        add_tagged(&table.row, "<br>", claim->message, "");
        text_add(&table.row, " |");
        add_tagged(&table.row, " <code>", claim->replay, "</code>");
        text_add(&table.row, " |");
        end_row(&table);
        text_release(&name);
    }
    end_table(&table);
}

static void add_rows(struct text *out, const struct outcome *outcome, size_t end)
{
    struct table table = {.out = out, .end = end};
    struct arena arena;
    const char *before = "\n";
    arena_init(&arena);
    for (enum outcome_topic topic = 0; topic < TOPIC_COUNT; topic++) {
        const char *text = outcome_row_text(outcome, topic, true, &arena);
        if (text != NULL) {
            text_printf(&table.row, "%s* **%s** ", before, outcome_topic_name(topic));
            add_tagged(&table.row, "", text, "");
            end_row(&table);
            before = "";
        }
    }
    end_table(&table);
    arena_release(&arena);
}

static void add_tested(struct text *out, const struct outcome_tested *tested, size_t end)
{
    struct table table = {.out = out, .end = end};
    for (uint32_t i = 0; tested != NULL && i < tested->line_count; i++) {
        text_add(&table.row, i == 0 ? "\n**Tested**\n\n" : "");
        add_tagged(&table.row, "* ", tested->lines[i].topic, ": ");
        add_tagged(&table.row, "", tested->lines[i].text, "");
        end_row(&table);
    }
    end_table(&table);
}

static void add_sentences(struct table *table, const struct outcome_table *from, uint32_t column)
{
    for (const struct table_row *row = from->first; row != NULL; row = row->next) {
        if (*row->values[column].text != '\0') {
            add_tagged(&table->row, row == from->first ? "\n* " : "* ", row->values[column].text,
                       "");
            end_row(table);
        }
    }
}

static void add_outages(struct text *out, const struct outcome *outcome, size_t end)
{
    const struct table_schema *schema = &outages_table;
    const struct table_row *first = outcome_table_of(outcome, schema)->first;
    struct table table = {.out = out, .end = end};
    add_sentences(&table, outcome_table_of(outcome, &causes_table), CAUSE_SENTENCE);
    for (uint32_t line = 0; line < 2 && first != NULL; line++) {
        text_add(&table.row, "\n|");
        for (uint32_t i = 0; i < schema->column_count; i++) {
            const char *title = schema->columns[i].html_title;
            if (title != NULL) {
                text_printf(&table.row, " %s |", line == 0 ? title : "---");
            }
        }
    }
    for (const struct table_row *row = first; row != NULL; row = row->next) {
        text_add(&table.row, row == first ? "\n|" : "|");
        for (uint32_t i = 0; i < schema->column_count; i++) {
            if (schema->columns[i].type == COLUMN_COUNT) {
                text_printf(&table.row, " %" PRId64 " |", row->values[i].count);
            } else if (schema->columns[i].html_title != NULL) {
                add_tagged(&table.row, " ", row->values[i].text, " |");
            }
        }
        end_row(&table);
    }
    add_sentences(&table, outcome_table_of(outcome, &outage_notes_table), OUTAGE_NOTE_TEXT);
    end_table(&table);
}

static void add_share(struct text *row, double share)
{
    if (isfinite(share)) {
        text_printf(row, " %s |", percent_of_share(share).text);
    } else {
        text_add(row, " |");
    }
}

static void add_recovery(struct text *row, const struct outcome_cell *cell, struct arena *arena)
{
    const char *mean = question_duration(arena, recovery_summary_mean_s(cell));
    const struct recovery_summary recovery = recovery_summary_of_cell(cell, mean);
    text_add(row, " ");
    recovery_summary_add(row, &recovery);
    text_add(row, " |");
}

static void add_cells(struct text *out, const struct outcome *outcome, size_t end)
{
    struct table table = {.out = out, .end = end};
    struct arena arena;
    arena_init(&arena);
    text_printf(out,
                "\n<details%s><summary>%u %s</summary>\n\n"
                "| configuration | result | runs | passed | failed | unknown | errors "
                "| success rate | availability | recovery time |\n"
                "|---|---|--:|--:|--:|--:|--:|--:|--:|---|\n",
                outcome->cell_count > CELLS_OPEN ? "" : " open", outcome->cell_count,
                outcome->cell_count == 1 ? "configuration" : "configurations");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        add_tagged(&table.row, "| ", text_cell_name(cell, &arena), "");
        add_tagged(&table.row, " (", strcmp(cell->plain_name, cell->label) == 0 ? "" : cell->label,
                   ")");
        text_add(&table.row, " |");
        text_printf(&table.row, " %s | %lld | %lld | %lld | %lld | %lld |", exit_word(cell->status),
                    (long long)cell->runs, (long long)cell->pass, (long long)cell->fail,
                    (long long)cell->unknown, (long long)cell->error);
        add_share(&table.row, cell->success.value);
        add_share(&table.row, cell->availability.value);
        add_recovery(&table.row, cell, &arena);
        end_row(&table);
    }
    end_table(&table);
    text_add(out, "\n</details>\n");
    arena_release(&arena);
}

/* A diagram for each failure that was told; both draw Mermaid. */
static void add_stories(struct text *out, const struct outcome *outcome, size_t end)
{
    struct table table = {.out = out, .end = end};
    const struct outcome_failure *lead = outcome->answer.failure;
    for (uint32_t i = lead == NULL; i <= outcome->failure_count + outcome->claim_count; i++) {
        const struct outcome_failure shown =
            i == 0 ? *lead
            : i <= outcome->failure_count
                ? outcome->failures[i - 1]
                : outcome_example_of(&outcome->claims[i - 1 - outcome->failure_count]);
        const struct outcome_failure *failure = &shown;
        if (i > 0 && outcome_is_lead(outcome, failure)) {
            continue;
        }
        struct story story;
        if (failure->moments == NULL || failure->standing.kind != STANDING_HOLDS) {
            continue;
        }
        story_init(&story);
        moments_read(failure->moments, &story);
        add_tagged(&table.row, "\n<details><summary>Events before the failure of ", failure->reason,
                   "");
        text_printf(&table.row, ", seed 0x%" PRIx64 "</summary>\n\n```mermaid\n", failure->seed);
        story_write_mermaid(&story, &table.row);
        text_add(&table.row, "```\n\n</details>");
        end_row(&table);
        story_release(&story);
    }
    end_table(&table);
}

static void add_outcome(struct text *out, const struct outcome *outcome, size_t end)
{
    struct table head = {.out = out, .end = end};
    add_tagged(&head.row, "### ", outcome->scenario, ": ");
    text_add(&head.row, format_is_skipped(outcome) ? "skipped" : outcome_word(outcome));
    add_tagged(&head.row, " (", outcome->answer.remark, ")");
    add_tagged(&head.row, "\n\n", outcome->answer.text, "");
    text_add(&head.row, "\n\n");
    text_printf(&head.row, "%lld %s", (long long)outcome->runs,
                outcome->runs == 1 ? "run" : "runs");
    add_tagged(&head.row, " with seeds ", outcome->seeds, "");
    if (outcome->missing > 0) {
        text_printf(&head.row, ", %llu missing", (unsigned long long)outcome->missing);
    }
    if (outcome->gone[0] != '\0') { /* a check need not fail for it */
        add_tagged(&head.row, "\n\n", outcome->gone, "");
    }
    end_row(&head);
    end_table(&head);
    add_rows(out, outcome, end);
    add_outages(out, outcome, end);
    add_tested(out, outcome->tested, end);
    add_claims(out, outcome, end);
    add_stories(out, outcome, end);
    if (outcome->cell_count > 0) {
        add_cells(out, outcome, end);
    }
}

void markdown_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    const size_t start = out->length;
    for (uint32_t i = 0; i < count; i++) {
        const size_t used = out->length - start;
        const size_t share = used < BYTES_MAX ? (BYTES_MAX - used) / (count - i) : 0;
        if (share < 2 * BYTES_RESERVED) {
            text_printf(out, "\n%u more scenarios are omitted.\n", count - i);
            return;
        }
        text_add(out, i > 0 ? "\n" : "");
        add_outcome(out, &outcomes[i], out->length + share - BYTES_RESERVED);
    }
}
