/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Properties of `squall import`, tested on all samples in tests/import. The main one is that no
 * value is dropped silently: a changed value changes the output, or the output names it. */
#include "tests/unit/harness.h"

#include "sim/base/base.h"
#include "sim/import/document.h"
#include "sim/import/import.h"
#include "sim/input/table/cell.h"
#include "sim/input/table/latencies.h"

#include <ctype.h>
#include <glob.h>
#include <stdlib.h>

struct sample {
    struct arena *arena;
    const char *name;
    const char *kind;
    const char *text;
    const char *output; /* NULL: it is refused */
};

static uint32_t mutation_count;

static const char *convert(const struct sample *sample, const char *text)
{
    const struct import_options options = {
        .kind = sample->kind, .path = sample->name, .text = text};
    struct diag diag;
    struct text out;
    uint32_t missed = 0;
    diag_init(&diag);
    text_init(&out);
    const bool is_fine = import_file(&options, &out, &missed, &diag);
    const char *output = is_fine ? arena_strdup(sample->arena, text_of(&out)) : NULL;
    CHECK(is_fine == (diag.count == 0));
    text_release(&out);
    diag_release(&diag);
    return output;
}

static void visit_file(const char *text, void (*visit)(const struct sample *sample))
{
    struct arena arena;
    arena_init(&arena);
    for (const char *at = strstr(text, "=== "); at != NULL;) {
        const char *body = strchr(at, '\n') + 1;
        const char *expect = strstr(body, "--- expect\n");
        const char *kind = expect + strlen("--- expect\n");
        struct sample sample = {.arena = &arena,
                                .name = arena_strndup(&arena, at + 4, (size_t)(body - at - 5)),
                                .text = arena_strndup(&arena, body, (size_t)(expect - body))};
        if (strncmp(kind, "kind: ", 6) == 0) {
            sample.kind = arena_strndup(&arena, kind + 6, strcspn(kind + 6, "\n"));
        }
        sample.output = convert(&sample, sample.text);
        if (sample.output != NULL) {
            visit(&sample);
        }
        arena_reset(&arena);
        at = strstr(expect, "\n=== ");
        at = at == NULL ? NULL : at + 1;
    }
    arena_release(&arena);
}

static void visit_samples(void (*visit)(const struct sample *sample))
{
    glob_t files;
    REQUIRE(glob("tests/import/*.txt", 0, NULL, &files) == 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct diag diag;
        struct text content;
        diag_init(&diag);
        text_init(&content);
        CHECK(yaml_read(files.gl_pathv[i], &content, &diag));
        visit_file(text_of(&content), visit);
        text_release(&content);
        diag_release(&diag);
    }
    globfree(&files);
}

/* ----------------------------------------------------------------------------------- mutations */

static const char *line_at(const char *text, uint32_t line)
{
    for (uint32_t i = 1; i < line; i++) {
        text = strchr(text, '\n') + 1;
    }
    return text;
}

static bool changes_output(const struct sample *sample, const char *at, size_t length,
                           const char *replacement)
{
    const char *text = arena_printf(sample->arena, "%.*s%s%s", (int)(at - sample->text),
                                    sample->text, replacement, at + length);
    const char *output = convert(sample, text);
    mutation_count++;
    return output == NULL || strcmp(output, sample->output) != 0;
}

/* A number gets another first digit, so that it stays valid. A boolean is negated. Other text gets
 * another last letter. */
static bool is_noticed(const struct sample *sample, const char *at, size_t length)
{
    if (length == 4 && strncmp(at, "true", 4) == 0) {
        return changes_output(sample, at, length, "false");
    }
    if (length == 5 && strncmp(at, "false", 5) == 0) {
        return changes_output(sample, at, length, "true");
    }
    const char *digit = at + strcspn(at, "0123456789");
    if (digit < at + length) {
        const char other[] = {(char)(*digit == '9' ? '8' : *digit + 1), '\0'};
        return changes_output(sample, digit, 1, other);
    }
    while (length > 0 && !isalpha((unsigned char)at[length - 1])) {
        length--;
    }
    return length == 0 ||
           changes_output(sample, at + length - 1, 1, at[length - 1] == 'q' ? "z" : "q");
}

/* Does an entry such as "#   lines 3, 7-9: a.b: reason" have the line and a key of the path? An
 * entry without a key stands for a whole document or list item. */
static bool names_value(const struct sample *sample, const char *entry, uint32_t line,
                        const char *path)
{
    char *at = strchr(entry + strlen("#   line"), ' ');
    bool has_line = false;
    while (*at != ':') {
        const unsigned long first = strtoul(at + 1, &at, 10);
        const unsigned long last = *at == '-' ? strtoul(at + 1, &at, 10) : first;
        has_line = has_line || (first <= line && line <= last);
    }
    at += 2;
    const char *key = arena_strndup(sample->arena, at, strcspn(at, ":\n"));
    return has_line && (strstr(path, arena_printf(sample->arena, ".%s", key)) != NULL ||
                        strchr(key, ' ') != NULL);
}

static void mutate_tree(const struct sample *sample, const struct yaml_node *node, const char *path)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const bool has_key = node->kind == YAML_MAPPING;
        mutate_tree(sample, node->items[i],
                    has_key ? arena_printf(sample->arena, "%s.%s", path, node->keys[i]->text)
                            : path);
    }
    if (node->kind != YAML_SCALAR) {
        return;
    }
    const char *at = line_at(sample->text, node->place.line) + node->place.column - 1;
    bool is_accounted = is_noticed(sample, at, node->width);
    for (const char *entry = strstr(sample->output, "#   line"); entry != NULL && !is_accounted;
         entry = strstr(entry + 1, "#   line")) {
        is_accounted = names_value(sample, entry, node->place.line, path);
    }
    if (!is_accounted) {
        CHECK_TEXT(arena_printf(sample->arena, "%s:%u: %s", sample->name, node->place.line, path),
                   "changes the output or is named in it");
    }
}

/* Some columns of the samples hold no measurement, such as a machine's name. Their cells need not
 * change the result, but the output must name the column. */
static bool names_cell(const struct sample *sample, struct sheet *table, uint32_t column)
{
    const char *label = sheet_label(table, column);
    static const char descriptive[] = "'Name' 'site' 'server' 'Server' 'host' 'node' 'Zeit' 'time' "
                                      "'timeStamp' 'timestamp' 'Latency' "
                                      "'label' 'responseCode' 'responseMessage' 'Incident' "
                                      "'ticket' 'title' 'notes' 'Uptime (h)' 'n'";
    if (strstr(descriptive, label) == NULL) {
        return false;
    }
    for (const char *at = sample->output; *at == '#'; at = strchr(at, '\n') + 1) {
        const char *line = arena_strndup(sample->arena, at, strcspn(at, "\n"));
        if (strstr(line, label) != NULL) {
            return true;
        }
    }
    return false;
}

static void mutate_table(const struct sample *sample)
{
    struct sheet table;
    sheet_init(&table, sample->text, LATENCIES_WORDS "|start|duration|timestamp");
    sheet_omit_summaries(&table);
    for (uint32_t i = 0; i < table.rows.count; i++) {
        const struct sheet_row *row = sheet_row(&table, i);
        const char *at = line_at(sample->text, row->line);
        const bool is_left_out =
            strstr(sample->output, arena_printf(sample->arena, "line %u ", row->line)) ||
            (strstr(sample->text, "req_duration") && !strstr(row->cells[0], "req_duration"));
        for (uint32_t column = 0; column < row->count && !is_left_out; column++) {
            const size_t length = strlen(row->cells[column]);
            at = strstr(at, row->cells[column]);
            if (!is_noticed(sample, at, length) && !names_cell(sample, &table, column)) {
                CHECK_TEXT(arena_printf(sample->arena, "%s:%u: %s", sample->name, row->line,
                                        row->cells[column]),
                           "changes the output or is named in it");
            }
            at += length;
        }
    }
    sheet_release(&table);
}

static void mutate(const struct sample *sample)
{
    struct diag diag;
    if (document_is_table(sample->name, sample->text)) {
        mutate_table(sample);
        return;
    }
    diag_init(&diag);
    mutate_tree(sample, document_parse(sample->name, sample->text, false, sample->arena, &diag),
                "");
    diag_release(&diag);
}

TEST(import, every_changed_value_changes_the_output_or_is_named_in_it)
{
    mutation_count = 0;
    visit_samples(mutate);
    CHECK(mutation_count > 800);
}

/* ------------------------------------------------------------------------------------ variants */

static const char *replaced(struct arena *arena, const char *text, char old, const char *new)
{
    struct text out;
    text_init(&out);
    for (const char *at = text; *at != '\0'; at++) {
        text_add_bytes(&out, *at == old ? new : at, *at == old ? strlen(new) : 1);
    }
    const char *result = arena_strdup(arena, text_of(&out));
    text_release(&out);
    return result;
}

static void check_variant(const struct sample *sample, const char *text)
{
    const char *output = convert(sample, text);
    if (output == NULL || strcasecmp(output, sample->output) != 0) {
        CHECK_TEXT(output == NULL ? text : output, sample->output);
    }
}

static void vary(const struct sample *sample)
{
    check_variant(sample, replaced(sample->arena, sample->text, '\n', "\r\n"));
    check_variant(sample, replaced(sample->arena, sample->text, '\n', "\r"));
    check_variant(sample, arena_strndup(sample->arena, sample->text, strlen(sample->text) - 1));
    if (!document_is_table(sample->name, sample->text)) {
        return;
    }
    char *upper = arena_strdup(sample->arena, sample->text);
    for (char *at = upper; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    check_variant(sample, upper);
    if (strpbrk(sample->text, "\";") == NULL) {
        check_variant(sample, replaced(sample->arena, sample->text, ',', ";"));
        check_variant(sample, replaced(sample->arena, sample->text, ',', "\t"));
        check_variant(sample, replaced(sample->arena, sample->text, ',', " | "));
    }
}

TEST(import, line_ends_separators_and_letter_case_do_not_change_the_result)
{
    visit_samples(vary);
}

static void truncate_everywhere(const struct sample *sample)
{
    for (size_t length = 0; length < strlen(sample->text); length += 7) {
        (void)convert(sample, arena_strndup(sample->arena, sample->text, length));
    }
}

TEST(import, a_truncated_file_is_imported_or_refused_with_a_message)
{
    visit_samples(truncate_everywhere);
}

/* --------------------------------------------------------------------------------------- cells */

TEST(import, numbers_follow_the_decimal_separator_of_their_column)
{
    static const struct {
        const char *text;
        int64_t first_ns;
    } rows[] = {{"a;t_ns\nx;1.290\ny;30,5\n", 1290},
                {"a;t_us\nx;1,290\ny;30,5\n", 1290},
                {"a;t_us\nx;1.290\ny;30.5\n", 1290},
                {"a,t_ns\nx,\"1,290\"\ny,7\n", 1290},
                {"a,t_us\n192.168.100.200,1.290\n", 1290},
                {"a;t_us\nx;1.234.567,5\n", 1234567500},
                {"a;t_ns\nx;1'290\n", 1290},
                {"a;t_ns\nx;1.290\ny;7\n", CELL_AMBIGUOUS},
                {"a\tt_ns\nx\t1,290\n", CELL_AMBIGUOUS},
                {"a;t_ns\nx;1.29.0\ny;1\n", CELL_NO_TIME},
                {"a;t_s\nx;1e40\ny;1\n", CELL_NO_TIME},
                {"a;requests/s\nx;12\n", CELL_NO_UNIT}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        struct sheet table;
        sheet_init(&table, rows[i].text, "a");
        const struct cell_style style = cell_style_of(&table, 1);
        CHECK_EQUAL(cell_duration(sheet_cell(sheet_row(&table, 0), 1), &style), rows[i].first_ns);
        sheet_release(&table);
    }
}

TEST(import, one_instant_is_read_from_all_its_spellings)
{
    static const char *const texts[] = {"2024-02-29T13:05:00Z",
                                        "2024-02-29 14:05:00+01",
                                        "2024/2/29 18:35 +05:30",
                                        "29.02.2024 13:05",
                                        "29/02/24 1:05 pm",
                                        "29/Feb/2024:08:05:00 -0500",
                                        "February 29, 2024 5:05 AM PST",
                                        "Thu Feb 29 13:05:00 2024",
                                        "29 Feb 2024 14:05 GMT+1",
                                        "1709211900",
                                        "1709211900000"};
    const struct cell_style style = {.order = CELL_DAY_FIRST};
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        CHECK_EQUAL(cell_instant(texts[i], &style), INT64_C(1709211900000000000));
    }
    CHECK_EQUAL(cell_instant("2023-02-29 13:05", &style), CELL_NO_TIME);
    CHECK_EQUAL(cell_instant("2024-02-29 13:05 CST", &style), CELL_NO_TIME);
}
