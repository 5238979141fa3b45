/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/columns.h"

#include "sim/base/base.h"
#include "sim/input/table/calendar.h"
#include "sim/input/table/cell.h"

#include <ctype.h>
#include <string.h>

#define PROBED_ROWS 20

/* Bits for what a column contains. */
enum content { DATES = 1, CLOCKS = 2, NUMBERS = 4, DAYS = 8 /* dates without times */ };

static uint32_t content_of(const struct sheet *table, uint32_t column)
{
    const struct cell_style style = {0};
    uint32_t content = 0;
    bool has_clock = false;
    for (uint32_t i = 0; i < table->rows.count && i < PROBED_ROWS; i++) {
        const char *cell = sheet_cell(sheet_row(table, i), column);
        const bool is_date = calendar_read(cell, CELL_ORDER_UNKNOWN) != CELL_NO_TIME;
        const bool is_clock = calendar_is_clock(cell);
        const bool is_number = cell_duration(cell, &style) != CELL_NO_TIME;
        /* A cell such as "2024-05-31 12:00 CST" is a date that the reader must explain. */
        const bool is_other =
            !is_clock && !is_number && isdigit((unsigned char)*cell) && strchr(cell, ':') != NULL;
        content |=
            (is_date || is_other ? DATES : 0) | (is_clock ? CLOCKS : 0) | (is_number ? NUMBERS : 0);
        has_clock = has_clock || strchr(cell, ':') != NULL;
    }
    return content | ((content & DATES) != 0 && !has_clock ? DAYS : 0);
}

static bool is_taken(const uint32_t columns[COLUMNS], uint32_t column)
{
    bool is_found = false;
    for (enum column role = 0; role < COLUMNS; role++) {
        is_found = is_found || columns[role] == column;
    }
    return is_found;
}

/* The first free column with one of the words and one of the contents. */
static uint32_t find(const struct sheet *table, const uint32_t columns[COLUMNS], const char *words,
                     uint32_t contents)
{
    static const char others[] = "estimated|expected|planned|scheduled|updated|count|id";
    for (uint32_t i = 0; i < table->header.count; i++) {
        const char *name = table->header.cells[i];
        if (!is_taken(columns, i) && cell_has_word(name, words) && !cell_has_word(name, others) &&
            (content_of(table, i) & contents) != 0) {
            return i;
        }
    }
    return SHEET_NO_COLUMN;
}

/* `words` are in descending order of preference. A number is a time only with the first. */
static void find_instant(const struct sheet *table, uint32_t columns[COLUMNS], enum column role,
                         const char *const *words)
{
    for (uint32_t i = 0; words[i] != NULL && columns[role] == SHEET_NO_COLUMN; i++) {
        columns[role] = find(table, columns, words[i], DATES);
        if (columns[role] == SHEET_NO_COLUMN || (content_of(table, columns[role]) & DAYS) != 0) {
            const uint32_t clock = find(table, columns, words[i], CLOCKS);
            columns[role + 1] = clock != SHEET_NO_COLUMN ? clock : columns[role + 1];
        }
        if (columns[role + 1] != SHEET_NO_COLUMN) {
            return;
        }
    }
    for (uint32_t i = 0; words[i] != NULL && columns[role] == SHEET_NO_COLUMN; i++) {
        const uint32_t column = find(table, columns, words[i], NUMBERS);
        const char *name = sheet_cell(&table->header, column);
        if (column != SHEET_NO_COLUMN &&
            (strspn(sheet_cell(sheet_row(table, 0), column), "0123456789") >= 10 ||
             (i == 0 && !cell_has_word(name, "duration|delay|to")))) {
            columns[role] = column;
        }
    }
}

static uint32_t find_machine(const struct sheet *table)
{
    static const char *const words[] = {"machine",   "host",    "hostname", "node",  "server",
                                        "instance",  "device",  "unit",     "asset", "monitor",
                                        "component", "service", "site",     "system"};
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        char names[64];
        snprintf(names, sizeof(names), "%s|%s id|%s name", words[i], words[i], words[i]);
        if (sheet_column(table, names) != SHEET_NO_COLUMN) {
            return sheet_column(table, names);
        }
    }
    return SHEET_NO_COLUMN;
}

void columns_find(const struct sheet *table, uint32_t columns[COLUMNS])
{
    static const char *const begins[] = {"start|started|starts|begin|began|beginning|onset",
                                         "from|since|opened|down|failed|detected", "created", NULL};
    static const char *const ends[] = {
        "end|ended|ends|resolved|recovered|restored|restoration|finish|finished|stop",
        "until|to|up|closed|fixed|repaired|recovery|resolution", NULL};
    for (enum column role = 0; role < COLUMNS; role++) {
        columns[role] = SHEET_NO_COLUMN;
    }
    find_instant(table, columns, END, ends);
    find_instant(table, columns, BEGIN, begins);
    columns[DURATION] = find(table, columns, "duration|downtime|lasted|ttr", NUMBERS);
    if (columns[DURATION] == SHEET_NO_COLUMN) {
        columns[DURATION] = find(table, columns, "length|repair|minutes|hours|outage", NUMBERS);
    }
    bool has_outages = columns[BEGIN_CLOCK] != SHEET_NO_COLUMN || columns[END] != SHEET_NO_COLUMN;
    for (uint32_t i = 0; i < table->header.count; i++) {
        has_outages = has_outages || cell_has_word(table->header.cells[i], COLUMNS_OUTAGE_WORDS);
    }
    if (columns[BEGIN] == SHEET_NO_COLUMN && has_outages) {
        columns[BEGIN] =
            find(table, columns, "date|day|time|timestamp|datetime|" COLUMNS_OUTAGE_WORDS, DATES);
    }
    if (columns[BEGIN] != SHEET_NO_COLUMN && columns[BEGIN_CLOCK] == SHEET_NO_COLUMN &&
        (content_of(table, columns[BEGIN]) & DAYS) != 0) {
        columns[BEGIN_CLOCK] = find(table, columns, "time", CLOCKS);
    }
    columns[MACHINE] = find_machine(table);
}

void columns_refuse(struct import *import)
{
    struct sheet table;
    uint32_t columns[COLUMNS];
    sheet_init(&table, import->text, COLUMNS_HEADER_WORDS);
    columns_find(&table, columns);
    const char *cause = "no column is named as the start of an outage, and none has a unit of time";
    if (table.rows.count == 0) {
        cause = "it has no rows of data";
    } else if (table.header.count == 0) {
        cause = "it has no header";
    } else if (columns[BEGIN] != SHEET_NO_COLUMN) {
        cause =
            arena_printf(import->arena, "column %s has starts, but no column has ends or durations",
                         sheet_label(&table, columns[BEGIN]));
    } else if (columns[END] != SHEET_NO_COLUMN || columns[DURATION] != SHEET_NO_COLUMN) {
        const bool has_ends = columns[END] != SHEET_NO_COLUMN;
        cause = arena_printf(import->arena, "column %s has %s, but no column has starts",
                             sheet_label(&table, columns[has_ends ? END : DURATION]),
                             has_ends ? "ends" : "durations");
    }
    diag_error(import->diag, (struct spec_place){import->path, table.header.line, 1}, 1,
               MISTAKE_MISSING_COLUMN,
               "cannot import this table: %s. Outages need the columns 'start', and 'end' or "
               "'duration_min'. Latencies need a column with a unit, such as 'rtt_ms'",
               cause);
    sheet_release(&table);
}

void columns_note_rest(struct import *import, struct sheet *table, const uint32_t *used,
                       uint32_t count)
{
    const char *labels = "";
    for (uint32_t column = 0; column < table->width; column++) {
        bool is_used = false;
        for (uint32_t i = 0; i < count; i++) {
            is_used = is_used || used[i] == column;
        }
        if (!is_used) {
            labels = arena_printf(import->arena, "%s%s%s", labels, *labels == '\0' ? "" : ", ",
                                  sheet_label(table, column));
        }
        if (*labels != '\0' && (strlen(labels) > 60 || column + 1 == table->width)) {
            import_note(import, "Other columns: %s.", labels);
            labels = "";
        }
    }
    for (uint32_t i = 0; sheet_omissions(table, i) != NULL; i++) {
        import_note(import, "In the table, %s.", sheet_omissions(table, i));
    }
}
