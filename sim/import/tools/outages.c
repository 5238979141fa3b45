/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a table of outages as a machine's mean time to failure (MTTF) and to repair (MTTR).
 *
 * Overlapping outages of one machine are merged. Every machine counts as observed from the first
 * start to the last end. That period begins and ends with an outage, so N outages enclose N - 1
 * times to failure, and the MTTF is the total uptime divided by N - 1. */
#include "sim/import/kinds.h"

#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/import/tools/columns.h"
#include "sim/input/table/calendar.h"
#include "sim/input/table/cell.h"
#include "sim/input/table/latencies.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define DAY_NS          (86400 * NS_PER_S)
#define MEAN_MAX_NS     (36500 * DAY_NS)
#define INVALID_PERCENT 5 /* more invalid rows suggest that the table is misunderstood */

struct outage {
    uint64_t machine; /* hash of its name */
    int64_t begin_ns;
    int64_t end_ns;
};

struct outages {
    struct import *import;
    struct sheet table;
    uint32_t columns[COLUMNS];
    struct cell_style styles[COLUMNS];
    struct vec items;   /* struct outage */
    uint32_t planned;   /* rows that look like maintenance */
    uint32_t conflicts; /* rows whose duration differs from their end */
    uint32_t overnight; /* rows whose end is on the day after their date */
    uint32_t unnamed;   /* rows with an empty cell for the machine */
};

static bool has(const uint32_t columns[COLUMNS], enum column role)
{
    return columns[role] != SHEET_NO_COLUMN;
}

static bool has_end(const uint32_t columns[COLUMNS])
{
    return has(columns, END) || has(columns, END_CLOCK) || has(columns, DURATION);
}

/* A table that only mentions outages fits too, so that the reader can name what it lacks. */
bool outages_fits(const char *text)
{
    struct sheet table;
    uint32_t columns[COLUMNS];
    sheet_init(&table, text, COLUMNS_HEADER_WORDS);
    columns_find(&table, columns);
    bool is_fit = has(columns, BEGIN) && has_end(columns);
    for (uint32_t i = 0; i < table.header.count && has(columns, BEGIN); i++) {
        is_fit = is_fit || cell_has_word(table.header.cells[i], "outage|outages|downtime");
    }
    is_fit = is_fit && sheet_column(&table, LATENCIES_HISTOGRAM) == SHEET_NO_COLUMN;
    sheet_release(&table);
    return is_fit;
}

/* ---------------------------------------------------------------------------------------- rows */

static const char *cell_of(const struct outages *outages, const struct sheet_row *row,
                           enum column role)
{
    return sheet_cell(row, outages->columns[role]);
}

/* The text of a start or an end, joined from its date and its time of day. */
static const char *instant_of(struct outages *outages, const struct sheet_row *row,
                              enum column role)
{
    const char *clock = cell_of(outages, row, role + 1);
    const char *date = cell_of(outages, row, has(outages->columns, role) ? role : BEGIN);
    if (*clock == '\0') {
        return has(outages->columns, role) ? date : "";
    }
    return arena_printf(&outages->table.arena, "%s %s", date, clock);
}

/* The time zone of a start or an end, from its text or else from its header. */
static int64_t zone_of(const struct outages *outages, const char *text, enum column role)
{
    int64_t zone = calendar_zone(text);
    for (uint32_t i = 0; i < 2 && zone == CALENDAR_NO_ZONE; i++) {
        zone = calendar_zone_of_name(cell_of(outages, &outages->table.header, role + 1 - i));
    }
    return zone;
}

/* Parses the start or the end. Without a time zone, it takes that of the other one. */
static int64_t read_instant(const struct outages *outages, const char *text, const char *other,
                            enum column role)
{
    const struct cell_style *style = &outages->styles[has(outages->columns, role) ? role : BEGIN];
    const int64_t ns = cell_instant(text, style);
    int64_t zone = zone_of(outages, text, role);
    zone = zone != CALENDAR_NO_ZONE ? zone : zone_of(outages, other, role == END ? BEGIN : END);
    if (ns < DAY_NS || zone == CALENDAR_NO_ZONE || calendar_zone(text) != CALENDAR_NO_ZONE ||
        calendar_read(text, style->order) < 0) {
        return ns;
    }
    return ns - zone * 60 * NS_PER_S;
}

/* As in DNS, letter case and a final dot do not distinguish names. */
static uint64_t machine_of(struct outages *outages, const struct sheet_row *row)
{
    char *name = arena_strdup(&outages->table.arena, cell_of(outages, row, MACHINE));
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(*at == '.' && at[1] == '\0' ? 0 : tolower((unsigned char)*at));
    }
    return hash_text(name);
}

static bool is_missing(const char *cell)
{
    return *cell == '\0' ||
           cell_is_among("-|n/a|na|nan|nat|null|none|ongoing|open|unresolved", cell, strlen(cell));
}

/* A bare number is more likely a spreadsheet's serial date than a duration without a unit. */
static const char *explain_instant(struct arena *arena, const char *cell, int64_t error)
{
    return cell_explain(arena, cell, error == CELL_NO_UNIT ? CELL_NO_TIME : error,
                        "a time such as '2024-05-31T12:00:00+02:00'");
}

/* Returns why the row is invalid, or NULL. An outage without an end keeps end_ns below 0. */
static const char *read_outage(struct outages *outages, const struct sheet_row *row,
                               struct outage *outage)
{
    struct arena *arena = &outages->table.arena;
    const char *begin = instant_of(outages, row, BEGIN);
    const char *end = instant_of(outages, row, END);
    const char *lasted = cell_of(outages, row, DURATION);
    const int64_t lasted_ns = cell_duration(lasted, &outages->styles[DURATION]);
    outage->begin_ns = read_instant(outages, begin, end, BEGIN);
    if (outage->begin_ns < 0) {
        return explain_instant(arena, begin, outage->begin_ns);
    }
    if (is_missing(end)) {
        outage->end_ns = lasted_ns < 0 || outage->begin_ns > INT64_MAX - lasted_ns
                             ? -1
                             : outage->begin_ns + lasted_ns;
        return lasted_ns >= 0 || is_missing(lasted)
                   ? NULL
                   : cell_explain(arena, lasted, lasted_ns, "a duration such as '12m'");
    }
    outage->end_ns = read_instant(outages, end, begin, END);
    if (outage->end_ns < 0) {
        return explain_instant(arena, end, outage->end_ns);
    }
    if (outage->end_ns < outage->begin_ns && !has(outages->columns, END)) {
        outage->end_ns += DAY_NS;
        outages->overnight++;
    }
    if (outage->end_ns < outage->begin_ns) {
        return arena_printf(arena, "it ends at '%s', before its start '%s'", end, begin);
    }
    const int64_t gap_ns = outage->end_ns - outage->begin_ns - lasted_ns;
    const int64_t slack_ns = outages->styles[DURATION].unit_ns + 60 * NS_PER_S;
    outages->conflicts += lasted_ns >= 0 && (gap_ns > slack_ns || gap_ns < -slack_ns) ? 1 : 0;
    return NULL;
}

static bool is_planned(const struct sheet_row *row)
{
    bool is_found = false;
    for (uint32_t i = 0; i < row->count && !is_found; i++) {
        is_found =
            strchr("MPSmps", *row->cells[i]) != NULL &&
            cell_is_among("maintenance|planned|scheduled", row->cells[i], strlen(row->cells[i]));
    }
    return is_found;
}

static bool read_rows(struct outages *outages)
{
    struct sheet *table = &outages->table;
    struct spec_place place = {outages->import->path, 0, 1};
    const char *first_problem = NULL;
    uint64_t invalid = 0;
    for (uint32_t i = 0; i < table->rows.count; i++) {
        const struct sheet_row *row = sheet_row(table, i);
        struct outage outage = {.machine = machine_of(outages, row)};
        const char *problem =
            row->count > table->width && table->separator == ','
                ? "the row has more cells than the header: quote cells with commas"
                : read_outage(outages, row, &outage);
        if (problem != NULL && invalid++ == 0) {
            first_problem = problem;
            place.line = row->line;
        }
        if (problem != NULL || outage.end_ns < 0) {
            sheet_omit(table, row->line, problem != NULL ? "invalid" : "the outage has no end");
        } else {
            vec_append(&outages->items, &outage);
            outages->planned += is_planned(row) ? 1 : 0;
            outages->unnamed += *cell_of(outages, row, MACHINE) == '\0' ? 1 : 0;
        }
    }
    if (100 * invalid > (uint64_t)INVALID_PERCENT * table->rows.count) {
        return diag_error(outages->import->diag, place, 1, MISTAKE_INVALID_ROW,
                          "invalid outage: %s", first_problem);
    }
    if (first_problem != NULL) {
        import_note(outages->import, "Line %" PRIu32 " is the first invalid outage: %s.",
                    place.line, first_problem);
    }
    return true;
}

/* --------------------------------------------------------------------------------------- means */

struct totals {
    uint32_t outages; /* after merging */
    uint32_t machines;
    int64_t period_ns;
    __int128 down_ns;
};

static int compare_outages(const void *left, const void *right)
{
    const struct outage *a = left;
    const struct outage *b = right;
    return a->machine != b->machine ? compare_u64(&a->machine, &b->machine)
                                    : compare_i64(&a->begin_ns, &b->begin_ns);
}

static struct totals add_up(struct vec *items)
{
    struct totals totals = {0};
    int64_t first_ns = INT64_MAX;
    int64_t last_ns = 0;
    int64_t up_ns = 0; /* the end of the current machine's outages so far */
    vec_sort(items, compare_outages);
    for (uint32_t i = 0; i < items->count; i++) {
        const struct outage *outage = vec_at(items, i);
        const bool is_new_machine = i == 0 || outage[-1].machine != outage->machine;
        if (is_new_machine || outage->begin_ns > up_ns) {
            totals.machines += is_new_machine ? 1 : 0;
            totals.outages++;
            up_ns = outage->begin_ns;
        }
        if (outage->end_ns > up_ns) {
            totals.down_ns += outage->end_ns - up_ns;
            up_ns = outage->end_ns;
        }
        first_ns = outage->begin_ns < first_ns ? outage->begin_ns : first_ns;
        last_ns = up_ns > last_ns ? up_ns : last_ns;
    }
    totals.period_ns = items->count == 0 ? 0 : last_ns - first_ns;
    return totals;
}

static const char *mean_of(struct import *import, __int128 ns)
{
    return import_format_ns(import, (int64_t)(ns / NS_PER_S < 60 ? ns : ns / NS_PER_S * NS_PER_S));
}

static const char *hours_of(struct import *import, __int128 ns)
{
    const int64_t hundredths = (int64_t)((ns / NS_PER_S + 18) / 36);
    return arena_printf(import->arena,
                        hundredths % 100 == 0 ? "%" PRId64 : "%" PRId64 ".%02" PRId64,
                        hundredths / 100, hundredths % 100);
}

static void describe(struct outages *outages, const struct totals *totals)
{
    static const char *const roles[COLUMNS] = {
        "start", "start's time of day", "end", "end's time of day", "duration", "machine"};
    struct import *import = outages->import;
    for (enum column role = 0; role < COLUMNS; role++) {
        const bool is_spare =
            role == DURATION && (has(outages->columns, END) || has(outages->columns, END_CLOCK));
        if (has(outages->columns, role)) {
            import_note(import, "Column %s has the %s%s.",
                        sheet_label(&outages->table, outages->columns[role]), roles[role],
                        is_spare ? ", which counts only if the end is missing" : "");
        }
    }
    import_note(import,
                has(outages->columns, MACHINE)
                    ? "Machines without outages are not in the table, which lowers the MTTF."
                    : "No column is named 'machine' or 'host', so all rows count as one "
                      "machine.");
    import_note(import, "Times without a time zone take that of their header or row, or else UTC.");
    columns_note_rest(import, &outages->table, outages->columns, COLUMNS);
    if (outages->conflicts > 0) {
        import_note(import,
                    "In %" PRIu32 " rows, the duration differs from the end minus the start.",
                    outages->conflicts);
    }
    if (outages->overnight > 0) {
        import_note(import,
                    "Rows whose end is before their start end on the next day: %" PRIu32 ".",
                    outages->overnight);
    }
    if (outages->unnamed > 0 && has(outages->columns, MACHINE)) {
        import_note(import, "Rows that name no machine count as one more machine: %" PRIu32 ".",
                    outages->unnamed);
    }
    if (outages->planned > 0) {
        import_note(import, "%" PRIu32 " rows look like planned maintenance, and count as outages.",
                    outages->planned);
    }
    import_note(import,
                "The %" PRIu32 " rows form %" PRIu32 " outages of %" PRIu32
                " machine%s, down %s of %s hours.",
                outages->items.count, totals->outages, totals->machines,
                totals->machines == 1 ? "" : "s", hours_of(import, totals->down_ns),
                hours_of(import, (__int128)totals->machines * totals->period_ns));
}

static void put_means(struct outages *outages)
{
    struct import *import = outages->import;
    const struct totals totals = add_up(&outages->items);
    const __int128 up_ns = (__int128)totals.machines * totals.period_ns - totals.down_ns;
    const struct spec_place place = {import->path, 0, 0};
    if (totals.outages < 2 || up_ns <= 0 || totals.down_ns == 0) {
        diag_error(import->diag, place, 1, MISTAKE_TOO_FEW_ROWS,
                   "the outages contain no %s. Provide at least two outages that have ended and do "
                   "not overlap%s",
                   totals.down_ns == 0 ? "downtime" : "uptime",
                   has(outages->columns, MACHINE) ? "" : ", or add a column 'machine'");
        return;
    }
    if (up_ns / (totals.outages - 1) > (__int128)MEAN_MAX_NS) {
        diag_error(import->diag, place, 1, MISTAKE_TOO_LARGE,
                   "the mean time to failure exceeds 100 years: check the dates for a wrong year");
        return;
    }
    struct outline *availability = outline_at(import->draft, "availability");
    describe(outages, &totals);
    outline_put(
        outline_at(availability, "life"), "mean", mean_of(import, up_ns / (totals.outages - 1)),
        arena_printf(import->arena, "MTTF, %s hours: the uptime per gap between two outages",
                     hours_of(import, up_ns / (totals.outages - 1))));
    outline_put(outline_at(availability, "repair"), "mean",
                mean_of(import, totals.down_ns / totals.outages), "MTTR: the downtime per outage");
    outline_put(outline_at(import->draft, "sweep"), "availability.machines", "[1, 3, 5, 7]", NULL);
}

static bool check_columns(struct outages *outages)
{
    struct sheet *table = &outages->table;
    const struct spec_place place = {outages->import->path, table->header.line, 1};
    if (table->header.count == 0 || table->rows.count == 0) {
        return diag_error(
            outages->import->diag, place, 1, MISTAKE_MISSING_COLUMN,
            "the table needs a header such as 'start,end,machine', and rows below it");
    }
    if (!has(outages->columns, BEGIN)) {
        return diag_error(outages->import->diag, place, 1, MISTAKE_MISSING_COLUMN,
                          "no column has the starts of the outages: name it 'start', and write "
                          "times such as '2024-05-31T12:00:00'");
    }
    return has_end(outages->columns) ||
           diag_error(outages->import->diag, place, 1, MISTAKE_MISSING_COLUMN,
                      "column %s has the starts, but no column has the ends or the durations: add "
                      "a column 'end' or 'duration_min'",
                      sheet_label(table, outages->columns[BEGIN]));
}

void outages_read(struct import *import)
{
    struct outages outages = {.import = import};
    sheet_init(&outages.table, import->text, COLUMNS_HEADER_WORDS);
    sheet_omit_summaries(&outages.table);
    vec_init(&outages.items, sizeof(struct outage), UINT32_MAX);
    columns_find(&outages.table, outages.columns);
    for (enum column role = BEGIN; role <= DURATION; role += 2) {
        if (has(outages.columns, role)) {
            outages.styles[role] = cell_style_of(&outages.table, outages.columns[role]);
        }
    }
    if (check_columns(&outages) && read_rows(&outages)) {
        put_means(&outages);
    }
    vec_release(&outages.items);
    sheet_release(&outages.table);
}
