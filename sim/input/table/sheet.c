/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/table/sheet.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/table/calendar.h"
#include "sim/input/table/cell.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define HEADER_ROWS_MAX 30 /* rows in which the header is searched */
#define LINES_SHOWN     8

static const char separators[] = "\t;,|";

/* The text of a row, before it is split. */
struct span {
    const char *begin;
    const char *end;
    uint32_t line;
    bool is_comment;
};

/* ---------------------------------------------------------------------------------------- rows */

static size_t line_break_at(const char *at)
{
    return at[0] == '\r' && at[1] == '\n' ? 2 : *at == '\r' || *at == '\n' ? 1 : 0;
}

/* A spreadsheet writes "#N/A" or "#DIV/0!" for a formula that has failed. That is no comment. */
static bool is_failed_formula(const char *cell)
{
    const size_t length = 1 + strspn(cell + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ/0");
    const char *end = cell + length + (cell[length] == '!' || cell[length] == '?');
    const bool is_error = (length > 1 && end > cell + length) || strncmp(cell, "#N/A", 4) == 0;
    return is_error && (*end == '\0' || strchr("\r\n,;|\t", *end) != NULL);
}

char *sheet_next_line(char **at, uint32_t *line)
{
    while (**at != '\0') {
        char *row = *at;
        char *end = row + strcspn(row, "\r\n");
        *at = end + line_break_at(end);
        *end = '\0';
        (*line)++;
        row += strspn(row, " \t");
        if (*row != '\0' && *row != '#') {
            return row;
        }
    }
    return NULL;
}

/* The quote that closes the cell at `at`. NULL: the cell is not quoted. */
static const char *closing_quote(const char *at)
{
    if (*at != '"') {
        return NULL;
    }
    at = strchr(at + 1, '"');
    while (at != NULL && at[1] == '"') {
        at = strchr(at + 2, '"');
    }
    return at != NULL && strchr("\t;,|\r\n", at[1 + strspn(at + 1, " ")]) != NULL ? at : NULL;
}

/* The end of the cell at `at`, if any character of `signs` separates cells. */
static const char *cell_end(const char *at, const char *signs)
{
    const char *quote = closing_quote(at + strspn(at, " "));
    at = quote != NULL ? quote : at;
    while (*at != '\0' && *at != '\r' && *at != '\n' && strchr(signs, *at) == NULL) {
        at++;
    }
    return at;
}

/* Finds the row after `span`. False: there is none. */
static bool next_span(struct span *span, const char *signs)
{
    for (;;) {
        for (const char *at = span->begin; at < span->end; at++) {
            span->line += line_break_at(at) == 1 ? 1 : 0;
        }
        const char *at = span->end + (span->line == 0 ? 0 : line_break_at(span->end));
        if (*at == '\0') {
            return false;
        }
        const char *first = at + strspn(at, " ");
        const bool is_comment = *first == '#' && (first[1] == '\0' || !strchr(",;\t", first[1])) &&
                                !is_failed_formula(first);
        const bool is_data = strncasecmp(first, "sep=", strlen("sep=")) != 0;
        const bool has_cells = is_comment ? isdigit((unsigned char)first[1]) != 0 : is_data;
        const char *end = has_cells ? cell_end(at, signs) : at + strcspn(at, "\r\n");
        while (*end != '\0' && line_break_at(end) == 0) {
            end = cell_end(end + 1, signs);
        }
        *span = (struct span){at, end, span->line + 1, is_comment};
        if (is_data && at + strspn(at, " \t,;\"") < end) {
            return true;
        }
    }
}

/* The length of the padding at `at`: a space, a no-break space, a quote, or a byte order mark. */
static size_t padding_at(const char *at)
{
    if (*at != '\0' && strchr(" \t\r\n\"'", *at) != NULL) {
        return 1;
    }
    return strncmp(at, "\xc2\xa0", 2) == 0 ? 2 : strncmp(at, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

static const char *cell_of(struct arena *arena, const char *at, const char *end)
{
    while (at < end && padding_at(at) > 0) {
        at += padding_at(at);
    }
    const char *last = at;
    for (const char *next = at; next < end;) {
        const size_t padding = padding_at(next);
        next += padding > 0 ? padding : 1;
        last = padding > 0 ? last : next;
    }
    return last > at ? arena_strndup(arena, at, (size_t)(last - at)) : "";
}

static uint32_t cells_in(const struct span *span, char separator)
{
    const char signs[] = {separator, '\0'};
    uint32_t count = 1;
    for (const char *at = cell_end(span->begin, signs); at < span->end && *at == separator;
         count++) {
        at = cell_end(at + 1, signs);
    }
    return count;
}

static struct sheet_row split(struct arena *arena, const struct span *span, char separator)
{
    const char signs[] = {separator, '\0'};
    const uint32_t count = cells_in(span, separator);
    struct sheet_row row = {.line = span->line};
    row.cells = arena_alloc_array(arena, count, sizeof(const char *));
    const char *at = span->begin;
    for (uint32_t i = 0; i < count; i++) {
        const char *end = cell_end(at, signs);
        row.cells[i] = cell_of(arena, at, end);
        row.count = *row.cells[i] != '\0' ? i + 1 : row.count;
        at = end + 1;
    }
    return row;
}

/* A comma may be part of a number, so it separates only if nothing stronger does. */
static char separator_of(const struct span *span)
{
    for (const char *sign = separators; *sign != '\0'; sign++) {
        if (cells_in(span, *sign) > 1) {
            return *sign;
        }
    }
    return '\0';
}

/* -------------------------------------------------------------------------------------- header */

/* How much the row resembles a header: 0 if it has values, and above 1000 with expected words. */
static uint32_t header_score(const struct sheet_row *row, const char *words)
{
    uint32_t score = 0;
    uint32_t values = 0;
    bool is_certain = false; /* next to such a name, a number is a name too */
    for (uint32_t i = 0; i < row->count; i++) {
        const char *name = row->cells[i];
        const bool is_value = cell_is_value(name);
        const bool is_expected = cell_has_word(name, words) || cell_unit_of(name, NULL) != 0;
        values += is_value ? 1 : 0;
        is_certain = is_certain || cell_is_among("time|timestamp|datetime", name, strlen(name));
        score += is_value || *name == '\0' ? 0 : is_expected ? 1001 : 1;
    }
    return values > 0 && !is_certain ? 0 : score;
}

static bool next_uncommented(struct span *span)
{
    bool is_found = next_span(span, separators);
    while (is_found && span->is_comment) {
        is_found = next_span(span, separators);
    }
    return is_found;
}

/* The line of the header, or 0. Sets the separator. */
static uint32_t find_header(struct sheet *table, const char *text, const char *words)
{
    struct span span = {text, text, 0, false};
    uint32_t best = 0;
    uint32_t line = 0;
    uint32_t value_rows = 0;
    for (uint32_t i = 0; i < HEADER_ROWS_MAX && next_uncommented(&span); i++) {
        const char separator = separator_of(&span);
        const struct sheet_row row = split(&table->arena, &span, separator);
        const uint32_t score = header_score(&row, words);
        const bool is_under_title = score == best && score == 1001 && value_rows == 0;
        const bool is_header = (score > best || is_under_title) &&
                               (value_rows == 0 || (score > 1000 && score % 1000 > 1));
        if (is_header) {
            best = score;
            line = span.line;
        }
        if (is_header || i == 0) {
            table->separator = separator;
        }
        value_rows += score == 0 ? 1 : 0;
        if (score == 0 && best % 1000 > 1 && best > 1000) {
            break;
        }
    }
    return line;
}

static bool is_same_row(const struct sheet_row *left, const struct sheet_row *right)
{
    bool is_same = left->count == right->count;
    for (uint32_t i = 0; i < left->count && is_same; i++) {
        is_same = strcmp(left->cells[i], right->cells[i]) == 0;
    }
    return is_same;
}

/* Appends a row of units, such as ",ms,ms", to the names above it. False: it is another row. */
static bool join_units(struct sheet *table, const struct sheet_row *row)
{
    bool is_units = table->rows.count == 0 && row->count <= table->header.count;
    for (uint32_t i = 0; i < row->count && is_units; i++) {
        size_t length = 0;
        is_units =
            *row->cells[i] == '\0' || (cell_unit_of(row->cells[i], &length) != 0 && length == 0);
    }
    for (uint32_t i = 0; i < row->count && is_units; i++) {
        if (*row->cells[i] != '\0') {
            table->header.cells[i] =
                arena_printf(&table->arena, "%s %s", table->header.cells[i], row->cells[i]);
        }
    }
    return is_units;
}

/* "#101" is data in a column of tickets. Any other comment that has the shape of a row is reported.
 * False: the span is not data. */
static bool keep_comment(struct sheet *table, const struct span *span)
{
    static const char tickets[] = "id|incident|ticket|issue|case|ref|reference|title|summary|name";
    if (table->width < 2 || cells_in(span, table->separator) != table->width) {
        return false;
    }
    const struct sheet_row row = split(&table->arena, span, table->separator);
    if (isdigit((unsigned char)row.cells[0][1]) &&
        cell_has_word(sheet_cell(&table->header, 0), tickets)) {
        return true;
    }
    for (uint32_t i = 1; i < row.count; i++) {
        if (cell_is_value(row.cells[i])) {
            sheet_omit(table, span->line, "a comment, because it begins with '#'");
            break;
        }
    }
    return false;
}

void sheet_init(struct sheet *table, const char *text, const char *words)
{
    *table = (struct sheet){0};
    arena_init(&table->arena);
    vec_init(&table->rows, sizeof(struct sheet_row), UINT32_MAX);
    vec_init(&table->left_out, sizeof(struct sheet_omission), UINT32_MAX);
    const uint32_t header_line = find_header(table, text, words);
    const char signs[] = {table->separator, '\0'};
    struct span span = {text, text, 0, false};
    while (next_span(&span, span.line < header_line ? separators : signs)) {
        if (span.is_comment && !keep_comment(table, &span)) {
            continue;
        }
        const struct sheet_row row = split(&table->arena, &span, table->separator);
        if (row.line < header_line) {
            sheet_omit(table, row.line, "text above the header");
        } else if (row.line == header_line) {
            table->header = row;
        } else if (header_line > 0 && is_same_row(&row, &table->header)) {
            sheet_omit(table, row.line, "a repeated header");
        } else if (row.count > 0 && !join_units(table, &row)) {
            vec_append(&table->rows, &row);
        }
        if (table->width == 0 && row.line >= header_line) {
            table->width = cells_in(&span, table->separator);
        }
    }
}

void sheet_release(struct sheet *table)
{
    vec_release(&table->left_out);
    vec_release(&table->rows);
    arena_release(&table->arena);
}

/* --------------------------------------------------------------------------------------- cells */

const struct sheet_row *sheet_row(const struct sheet *table, uint32_t index)
{
    return vec_at(&table->rows, index);
}

const char *sheet_cell(const struct sheet_row *row, uint32_t column)
{
    return column < row->count ? row->cells[column] : "";
}

const char *sheet_label(struct sheet *table, uint32_t column)
{
    const char *name = sheet_cell(&table->header, column);
    return *name != '\0' ? arena_printf(&table->arena, "'%s'", arena_one_line(&table->arena, name))
                         : arena_printf(&table->arena, "%" PRIu32, column + 1);
}

uint32_t sheet_column(const struct sheet *table, const char *names)
{
    for (uint32_t i = 0; i < table->header.count; i++) {
        const char *name = table->header.cells[i];
        size_t length = 0;
        (void)cell_unit_of(name, &length);
        if (cell_is_among(names, name, length)) {
            return i;
        }
    }
    return SHEET_NO_COLUMN;
}

/* ----------------------------------------------------------------------------------- omissions */

void sheet_omit(struct sheet *table, uint32_t line, const char *reason)
{
    const struct sheet_omission omission = {line, reason};
    vec_append(&table->left_out, &omission);
}

static bool has_date(const struct sheet_row *row)
{
    bool is_found = false;
    for (uint32_t i = 0; i < row->count && !is_found; i++) {
        is_found = calendar_read(row->cells[i], CELL_ORDER_UNKNOWN) != CELL_NO_TIME;
    }
    return is_found;
}

/* Why the row is not data, or NULL. A host may be called "max", so such words count only at the
 * end of the table. "Total outage" is the title of an incident if its row has a date. */
static const char *summary_kind(const struct sheet *table, const struct sheet_row *row, bool is_end)
{
    static const char totals[] = "total|totals|subtotal|grand total|summe|gesamt";
    static const char others[] =
        "sum|average|avg|mean|median|min|minimum|max|maximum|count|overall";
    uint32_t first = 0;
    while (*row->cells[first] == '\0') {
        first++;
    }
    const char *label = row->cells[first];
    const size_t length = strcspn(label, ":(");
    if (!isalpha((unsigned char)*label) && *label != '*' && *label != '(') {
        return NULL;
    }
    if (cell_is_among(totals, label, length) ||
        (is_end &&
         (cell_is_among(others, label, length) ||
          (cell_is_among("total|average", label, strcspn(label, " ")) && !has_date(row))))) {
        return "a total or an average";
    }
    const bool is_text = row->count == 1 && strchr(label, ' ') != NULL && !cell_is_value(label);
    return is_end && is_text && table->width > 1 ? "a footnote" : NULL;
}

void sheet_omit_summaries(struct sheet *table)
{
    uint32_t end = table->rows.count;
    while (end > 1 && summary_kind(table, sheet_row(table, end - 1), true) != NULL) {
        end--;
    }
    struct sheet_row *rows = table->rows.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < table->rows.count; i++) {
        const char *reason = summary_kind(table, &rows[i], i >= end);
        if (reason != NULL) {
            sheet_omit(table, rows[i].line, reason);
        } else {
            rows[kept++] = rows[i];
        }
    }
    table->rows.count = kept;
}

/* The reasons are few, so the search is linear. */
static const char *reason_at(const struct sheet *table, uint32_t index)
{
    const char *reasons[16];
    uint32_t count = 0;
    for (uint32_t i = 0; i < table->left_out.count && count <= index; i++) {
        const char *reason = ((const struct sheet_omission *)vec_at(&table->left_out, i))->reason;
        uint32_t known = 0;
        while (known < count && strcmp(reasons[known], reason) != 0) {
            known++;
        }
        if (known == count) {
            ASSERT(count < ARRAY_COUNT(reasons));
            reasons[count++] = reason;
        }
    }
    return count > index ? reasons[index] : NULL;
}

const char *sheet_omissions(struct sheet *table, uint32_t index)
{
    const char *reason = reason_at(table, index);
    const char *lines = "";
    uint32_t count = 0;
    if (reason == NULL) {
        return NULL;
    }
    for (uint32_t i = 0; i < table->left_out.count; i++) {
        const struct sheet_omission *omission = vec_at(&table->left_out, i);
        if (strcmp(omission->reason, reason) == 0 && ++count <= LINES_SHOWN) {
            lines = arena_printf(&table->arena, "%s%s%" PRIu32, lines, count > 1 ? ", " : "",
                                 omission->line);
        }
    }
    if (count > LINES_SHOWN) {
        lines = arena_printf(&table->arena, "%s and %" PRIu32 " more", lines, count - LINES_SHOWN);
    }
    return arena_printf(&table->arena, "%s %s %s left out: %s", count > 1 ? "lines" : "line", lines,
                        count > 1 ? "are" : "is", reason);
}
