/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/outcome_table.h"
#include "analysis/evaluate/evaluate.h"
#include "reports/formats.h"
#include "reports/html/page.h"
#include "reports/text/tables.h"
#include "sim/base/base.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define MARKUP      "<b>\"%s\x1b"
#define REPLACEMENT "\xef\xbf\xbd"

static const struct table_column columns[] = {
    {COLUMN_NAME, "queue", NULL, "queue", 0},
    {COLUMN_COUNT, "sent", "sent", "Sent", 0},
    {COLUMN_PART, "acked", "acknowledged", "Acked", 1},
    {COLUMN_SHARE, "json_only", NULL, NULL, 0},
    {COLUMN_SHARE, NULL, "full", "Full", 2},
    {COLUMN_SECONDS, "wait_s", "wait", "Wait", 0},
    {COLUMN_RECOVERY, "back_s", "back", "Back", 0},
    {COLUMN_WORST, "least", "worst", "Worst", 0},
};
static const union table_value known[] = {
    {.text = MARKUP},
    {.count = 8},
    {.part = {6, 8}},
    {.number = .125},
    {.number = .5},
    {.number = .25},
    {.recovery = {4, 2, 1, 1.5}},
    {.worst = {.25, MARKUP, 42, true}},
};
static const union table_value unknown[] = {
    {.text = "idle"},
    {.count = 0},
    {.part = {0, 0}},
    {.number = NAN},
    {.number = NAN},
    {.number = NAN},
    {.recovery = {0, 0, 0, NAN}},
    {.worst = {1, "n1", 1, false}},
};

/* An outcome of two cells with one empty table. */
struct fixture {
    struct table_schema schema;
    struct outcome_table table;
    struct outcome_cell cells[2];
    struct outcome outcome;
    struct text output;
    uint32_t skipped;
};

/* The table lacks the first `skipped` columns. */
static void fixture_init(struct fixture *fixture, uint32_t skipped)
{
    *fixture = (struct fixture){
        .schema = {.name = "queues",
                   .text_title = "QUEUES",
                   .html_title = "By queue",
                   .columns = columns + skipped,
                   .column_count = ARRAY_COUNT(columns) - skipped},
        .table = {.schema = &fixture->schema},
        .cells = {{.label = "a<1", .name = "a<1"}, {.label = "a=2", .name = "a=2"}},
        .skipped = skipped,
    };
    text_init(&fixture->output);
    outcome_init_failed(&fixture->outcome, "queues", "", EXIT_HELD);
    fixture->outcome.cells = fixture->cells;
    fixture->outcome.cell_count = 2;
    fixture->outcome.tables = &fixture->table;
    fixture->outcome.table_count = 1;
}

static void fixture_release(struct fixture *fixture)
{
    text_release(&fixture->output);
    outcome_release(&fixture->outcome);
}

static void add_row(struct fixture *fixture, uint32_t cell, const union table_value *values)
{
    outcome_table_add(&fixture->table, &fixture->outcome.arena, cell, values + fixture->skipped,
                      fixture->schema.column_count);
}

static const char *as_text(struct fixture *fixture, bool is_quiet)
{
    char *data = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&data, &size);
    ASSERT(out != NULL);
    text_tables(&fixture->outcome, is_quiet, out);
    fclose(out);
    text_clear(&fixture->output);
    text_add(&fixture->output, data);
    free(data);
    return text_of(&fixture->output);
}

static const char *as_html(struct fixture *fixture, bool (*section)(struct page *, struct err *))
{
    text_clear(&fixture->output);
    struct page page = {
        .text = fixture->output, .outcome = &fixture->outcome, .arena = &fixture->outcome.arena};
    CHECK(section(&page, NULL));
    fixture->output = page.text;
    return text_of(&fixture->output);
}

static const char *as_json(struct fixture *fixture)
{
    text_clear(&fixture->output);
    json_write(&fixture->output, &fixture->outcome, 1);
    return text_of(&fixture->output);
}

TEST(outcome_table, text_aligns_numbers_and_leaves_control_characters_to_the_guard)
{
    struct fixture fixture;
    fixture_init(&fixture, 0);
    add_row(&fixture, 0, known);
    add_row(&fixture, 1, unknown);
    CHECK_SNAPSHOT(as_text(&fixture, false),
                   "QUEUES ... sent ... acknowledged ... full ... wait ... back ... worst",
                   MARKUP " (a<1) ... 8 ... 75% ... 50.00% ... 250.0ms", MARKUP " ... 0x2a: 25%",
                   "back: ... 1 ... 3 ... 1.50s ... 1",
                   "idle (a=2) ... 0 ... 0% ... - ... - ... -");
    CHECK_TEXT(as_text(&fixture, true), "");
    fixture_release(&fixture);
}

TEST(outcome_table, html_escapes_names_and_labels)
{
    struct fixture fixture;
    fixture_init(&fixture, 0);
    add_row(&fixture, 0, known);
    add_row(&fixture, 1, unknown);
    const char *html = as_html(&fixture, section_other_tables);
    CHECK(strstr(html, "<h2 id=\"queues\">By queue</h2>") == html);
    CHECK(strstr(html, "<tr><th>queue</th><th>configuration</th><th class=\"n\">Sent</th>") !=
          NULL);
    CHECK(strstr(html, "<th>Back</th><th>Worst</th></tr>") != NULL);
    CHECK(strstr(html, "\"queue\">&lt;b&gt;&quot;%s" REPLACEMENT
                       "</td><td data-head=\"configuration\">a&lt;1<") != NULL);
    CHECK(strstr(html, "\"Acked\">75%</td><td class=\"n\" data-head=\"Full\">50%<") != NULL);
    CHECK_EXCERPT(
        html, "\"Wait\">250 ms</td><td class=\"no long\" data-head=\"Back\"> ... 1 ... 3 ... <");
    CHECK_EXCERPT(html, ": 25% ... 0x2a<");
    CHECK(strstr(html, "\"Acked\">" DASH "<") != NULL);
    CHECK_EXCERPT(html, "\"Back\"> ... </td><td data-head=\"Worst\">" DASH "<");
    CHECK(strstr(html, "<b>") == NULL);
    CHECK_TEXT(as_html(&fixture, section_prominent_tables), "");
    fixture_release(&fixture);
}

TEST(outcome_table, json_escapes_names_and_has_null_for_unknown_numbers)
{
    struct fixture fixture;
    fixture_init(&fixture, 0);
    add_row(&fixture, 0, known);
    add_row(&fixture, 1, unknown);
    CHECK(strstr(as_json(&fixture),
                 "\"queues\":[\n{\"cell\":0,\"queue\":\"<b>\\\"%s\\u001b\",\"sent\":8,\"acked\":6,"
                 "\"json_only\":0.125,\"wait_s\":0.25,\"struck\":4,\"recovered\":2,"
                 "\"never_recovered\":1,\"back_s\":1.5,\"least\":0.25,"
                 "\"name\":\"<b>\\\"%s\\u001b\",\"seed\":\"0x000000000000002a\"},\n"
                 "{\"cell\":1,\"queue\":\"idle\",\"sent\":0,\"acked\":0,\"json_only\":null,") !=
          NULL);
    fixture_release(&fixture);
}

TEST(outcome_table, a_row_without_a_name_begins_with_its_cell)
{
    struct fixture fixture;
    fixture_init(&fixture, 1);
    add_row(&fixture, 1, unknown);
    CHECK(strstr(as_text(&fixture, false), "\n    a=2      0 ") != NULL);
    CHECK(strstr(as_html(&fixture, section_other_tables),
                 "<tr><td class=\"name\" data-head=\"configuration\">a=2<") != NULL);
    fixture.outcome.cell_count = 1;
    fixture.cells[0].label = "";
    fixture.cells[0].name = "";
    fixture.table.first->cell = 0;
    CHECK_EXCERPT(as_text(&fixture, false), "\n     ...  0 ");
    CHECK(strstr(as_html(&fixture, section_other_tables), "configuration") == NULL);
    fixture_release(&fixture);
}

TEST(outcome_table, html_omits_rows_only_if_a_view_has_them)
{
    struct fixture fixture;
    fixture_init(&fixture, 0);
    for (uint32_t i = 0; i <= ROWS_SHOWN; i++) {
        add_row(&fixture, 0, i < ROWS_SHOWN ? known : unknown);
    }
    CHECK(strstr(as_html(&fixture, section_other_tables), "idle") != NULL);
    fixture.schema.view = "v_queue";
    const char *html = as_html(&fixture, section_other_tables);
    CHECK(strstr(html, "idle") == NULL);
    CHECK_EXCERPT(html, "<p> ... 400 ... 401 ... <code>v_queue<");
    fixture_release(&fixture);
}

TEST(outcome_table, only_json_mentions_an_empty_table)
{
    struct fixture fixture;
    fixture_init(&fixture, 0);
    CHECK_TEXT(as_text(&fixture, false), "");
    CHECK_TEXT(as_html(&fixture, section_other_tables), "");
    CHECK(strstr(as_json(&fixture), "\"queues\":[],\n\"downtime\"") != NULL);
    outcome_release(&fixture.outcome);
    outcome_init_failed(&fixture.outcome, "queues", "", EXIT_UNKNOWN);
    CHECK(strstr(as_json(&fixture), "\"cells\":[],\n\"regions\":[],\n\"shards\":[],\n") != NULL);
    fixture_release(&fixture);
}
