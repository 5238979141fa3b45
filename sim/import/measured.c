/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports measurements from CSV tables. The scenario format reads latencies directly ('samples').
 * Outages become a machine's mean time to failure and to repair. An outage is a row with a start,
 * and an end or a duration; a column may name the machine. Every machine counts as observed from
 * the first start to the last end. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/input/samples.h"
#include "sim/input/table.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define COLUMNS_MAX 64
#define NO_COLUMN   COLUMNS_MAX

enum column { BEGIN, END, DURATION, MACHINE, COLUMNS };

struct header {
    char separator;
    uint32_t columns[COLUMNS];
    int64_t unit_ns[COLUMNS];
};

/* "minutes", "Duration (min)", "downtime_h" */
static int64_t long_unit_of(const char *name)
{
    size_t start = strlen(name);
    while (start > 0 && (isalpha((unsigned char)name[start - 1]) || name[start - 1] == ')')) {
        start--;
    }
    const size_t length = strcspn(name + start, ")");
    return table_is_among("minutes|min|mins|m", name + start, length) ? 60 * NS_PER_S
           : table_is_among("hours|h|hrs", name + start, length)      ? 3600 * NS_PER_S
                                                                      : 0;
}

static struct header header_of(char *row)
{
    static const char *const names[COLUMNS] = {
        [BEGIN] = "start|begin|from|down|started|start time|began|since|opened|down at",
        [END] = "end|until|to|up|ended|end time|resolved|recovered|closed|up at",
        [DURATION] = "duration|length|downtime|outage|minutes|hours|lasted|repair",
        [MACHINE] = "machine|host|node|server|instance|name"};
    struct header header = {.separator = table_separator(row),
                            .columns = {NO_COLUMN, NO_COLUMN, NO_COLUMN, NO_COLUMN}};
    for (uint32_t index = 0; index < COLUMNS_MAX && *row != '\0'; index++) {
        const char *name = table_next_field(&row, header.separator);
        size_t length = 0;
        const int64_t unit_ns = table_unit_of(name, &length);
        length = unit_ns == 0 && long_unit_of(name) != 0 && strcspn(name, " (_") > 0
                     ? strcspn(name, " (_")
                     : length;
        for (enum column column = 0; column < COLUMNS; column++) {
            if (header.columns[column] == NO_COLUMN &&
                table_is_among(names[column], name, length)) {
                header.columns[column] = index;
                header.unit_ns[column] = unit_ns != 0 ? unit_ns : long_unit_of(name);
                break;
            }
        }
    }
    return header;
}

/* A copy of the first rows of a text; false: it does not look like a table. */
static bool look(const char *text, char *rows, size_t size)
{
    if (strchr("{[-", text[strspn(text, " \t\r\n")]) != NULL) {
        return false;
    }
    snprintf(rows, size, "%s", text);
    return true;
}

bool outages_is(const char *text)
{
    char rows[2048];
    uint32_t line = 0;
    char *at = rows;
    char *row = look(text, rows, sizeof(rows)) ? table_next_row(&at, &line) : NULL;
    if (row == NULL) {
        return false;
    }
    const struct header header = header_of(row);
    return header.columns[BEGIN] != NO_COLUMN &&
           (header.columns[END] != NO_COLUMN || header.columns[DURATION] != NO_COLUMN);
}

bool latencies_is(const char *text)
{
    char rows[2048];
    uint32_t line = 0;
    char *at = rows;
    char *first = look(text, rows, sizeof(rows)) ? table_next_row(&at, &line) : NULL;
    char *second = first == NULL ? NULL : table_next_row(&at, &line);
    if (second == NULL) {
        return false;
    }
    const char separator = table_separator(first);
    bool is_time = false;
    for (uint32_t i = 0; i < COLUMNS_MAX && *second != '\0' && !is_time; i++) {
        size_t length = 0;
        const char *name = *first == '\0' ? "" : table_next_field(&first, separator);
        const int64_t unit_ns = table_unit_of(name, &length);
        const int64_t time =
            table_read_time(table_next_field(&second, separator), unit_ns, separator);
        is_time = time >= 0 || time == TABLE_NO_UNIT;
    }
    return is_time;
}

void latencies_read(struct import *import)
{
    struct arena *arena = import->arena;
    const struct spec_place place = {import->path, 0, 1};
    const struct yaml_node *key = yaml_scalar_new(arena, place, "samples");
    const struct yaml_node *file = yaml_scalar_new(arena, place, import->path);
    /* Its errors are those of the scenario, found here. */
    (void)samples_take(yaml_mapping_new(arena, place, &key, &file, 1), ".", arena, import->diag);
    struct outline *latency =
        outline_at(outline_at(outline_at(import->draft, "network"), "default"), "latency");
    outline_put_text(latency, "samples", import->path);
    char *at = arena_strdup(arena, import->text);
    uint32_t line = 0;
    const char *header = table_next_row(&at, &line);
    const bool is_ping = header != NULL &&
                         (strcasestr(header, "rtt") != NULL || strcasestr(header, "ping") != NULL ||
                          strcasestr(header, "round") != NULL);
    if (is_ping) {
        outline_put(latency, "roundTrip", "true", NULL);
    }
}

/* ------------------------------------------------------------------------------- outages */

struct outages {
    struct map machines;
    int64_t first_ns;
    int64_t last_ns;
    int64_t down_ns;
    uint32_t count;
};

/* "12m", or "12" in a column of minutes; below 0: neither. */
static int64_t lasted(const struct header *header, const char *field)
{
    int64_t ns = 0;
    if (units_duration(field, &ns, NULL)) {
        return ns;
    }
    return table_read_time(field, header->unit_ns[DURATION], header->separator);
}

static bool read_outage(struct import *import, const struct header *header, char *row,
                        struct spec_place place, struct outages *outages)
{
    const char *fields[COLUMNS] = {"", "", "", ""};
    for (uint32_t index = 0; index < COLUMNS_MAX && *row != '\0'; index++) {
        const char *field = table_next_field(&row, header->separator);
        for (enum column column = 0; column < COLUMNS; column++) {
            fields[column] = header->columns[column] == index ? field : fields[column];
        }
    }
    const int64_t begin_ns =
        table_read_instant(fields[BEGIN], header->unit_ns[BEGIN], header->separator);
    const int64_t lasted_ns = lasted(header, fields[DURATION]);
    const int64_t end_ns =
        *fields[END] == '\0'
            ? (lasted_ns < 0 ? -1 : begin_ns + lasted_ns)
            : table_read_instant(fields[END], header->unit_ns[END], header->separator);
    if (begin_ns < 0 || end_ns < begin_ns) {
        return diag_error(import->diag, place, 1,
                          "invalid outage from '%s' to '%s'; write times like "
                          "'2024-05-31T12:00:00', and durations with a unit, like '12m'",
                          fields[BEGIN], *fields[END] != '\0' ? fields[END] : fields[DURATION]);
    }
    map_put(&outages->machines, hash_text(fields[MACHINE]), 1);
    outages->first_ns =
        outages->count == 0 || begin_ns < outages->first_ns ? begin_ns : outages->first_ns;
    outages->last_ns = end_ns > outages->last_ns ? end_ns : outages->last_ns;
    outages->down_ns += end_ns - begin_ns;
    outages->count++;
    return true;
}

static void put_outages(struct import *import, const struct outages *outages)
{
    struct outline *availability = outline_at(import->draft, "availability");
    const int64_t machines = outages->machines.count;
    const int64_t up_ns = machines * (outages->last_ns - outages->first_ns) - outages->down_ns;
    char text[32];
    if (up_ns <= 0 || outages->down_ns == 0) {
        diag_error(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                   "the outages contain no uptime or no downtime. Provide at least two outages "
                   "that do not overlap");
        return;
    }
    const int64_t round_ns = NS_PER_S;
    units_format_duration(up_ns / outages->count / round_ns * round_ns, text, sizeof(text));
    outline_put(outline_at(availability, "life"), "mean", text,
                arena_printf(import->arena, "%" PRIu32 " outages of %" PRId64 " machines",
                             outages->count, machines));
    const int64_t repair_ns = outages->down_ns / outages->count;
    units_format_duration(repair_ns < round_ns ? repair_ns : repair_ns / round_ns * round_ns, text,
                          sizeof(text));
    outline_put(outline_at(availability, "repair"), "mean", text, NULL);
    outline_put(outline_at(import->draft, "sweep"), "availability.machines", "[1, 3, 5, 7]", NULL);
    import->is_judged = true;
}

void outages_read(struct import *import)
{
    struct outages outages = {0};
    struct spec_place place = {import->path, 0, 1};
    char *at = arena_strdup(import->arena, import->text);
    char *row = table_next_row(&at, &place.line);
    const struct header header = header_of(row == NULL ? at : row);
    map_init(&outages.machines);
    if (header.columns[BEGIN] == NO_COLUMN) {
        diag_error(import->diag, place, 1,
                   "the first line is not a header. Add one such as 'start,end,machine'");
    } else {
        bool is_fine = true;
        row = table_next_row(&at, &place.line);
        while (row != NULL && is_fine) {
            is_fine = read_outage(import, &header, row, place, &outages);
            row = table_next_row(&at, &place.line);
        }
        if (is_fine) {
            put_outages(import, &outages);
        }
    }
    map_release(&outages.machines);
}
