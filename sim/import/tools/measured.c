/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a table of measured latencies. The scenario refers to the file with the key 'samples', so
 * this file only checks the table and describes how it is read. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/import/tools/columns.h"
#include "sim/input/table/cell.h"
#include "sim/input/table/latencies.h"

#include <inttypes.h>
#include <string.h>

/* A table with the start and the duration of events may have requests or outages. Requests take
 * less than seconds, or their column is named like a latency. */
bool measured_fits(const char *text)
{
    struct sheet table;
    sheet_init(&table, text, LATENCIES_WORDS "|metric|timestamp");
    bool is_fit = latencies_fit(&table);
    bool is_short = false;
    bool has_outages = false;
    for (uint32_t i = 0; i < table.header.count; i++) {
        const char *name = table.header.cells[i];
        const int64_t unit_ns = cell_unit_of(name, NULL);
        is_short = is_short || (unit_ns > 0 && unit_ns < NS_PER_S) ||
                   cell_has_word(name, "latency|rtt|ping");
        has_outages = has_outages || cell_has_word(name, COLUMNS_OUTAGE_WORDS);
    }
    sheet_release(&table);
    return is_fit && ((is_short && !has_outages) || !outages_fits(text));
}

static void describe(struct import *import, struct latencies *latencies)
{
    const int64_t *times = latencies->times.items;
    const uint32_t count = latencies->times.count;
    __int128 sum = 0;
    ASSERT(count > 0);
    for (uint32_t i = 0; i < count; i++) {
        sum += times[i];
    }
    import_note(import, "The latencies come from column %s%s%s.",
                sheet_label(&latencies->table, latencies->column),
                latencies->tool == NULL ? "" : ", in milliseconds, as written by ",
                latencies->tool == NULL ? "" : latencies->tool);
    import_note(import, "The %" PRIu32 " values range from %s to %s, and their mean is %s.", count,
                import_format_ns(import, times[0]), import_format_ns(import, times[count - 1]),
                import_format_ns(import, (int64_t)(sum / count)));
    if (latencies->tool != NULL && strcmp(latencies->tool, "k6") == 0) {
        import_note(import, "Only the rows of http_req_duration and grpc_req_duration count.");
    }
    columns_note_rest(import, &latencies->table, &latencies->column, 1);
    import->slowest_ns = times[count - 1];
}

void measured_read(struct import *import)
{
    struct latencies latencies;
    if (latencies_init(&latencies, import->path, import->text, diag_error, import->diag)) {
        struct outline *latency =
            outline_at(outline_at(outline_at(import->draft, "network"), "default"), "latency");
        bool is_round_trip = latencies.tool != NULL;
        for (uint32_t i = 0; i < latencies.table.header.count; i++) {
            is_round_trip = is_round_trip || cell_has_word(latencies.table.header.cells[i],
                                                           "rtt|ping|round|roundtrip");
        }
        describe(import, &latencies);
        outline_put(latency, "samples", outline_quote(import->arena, import->path),
                    "relative to this scenario");
        if (is_round_trip) {
            outline_put(latency, "roundTrip", "true", "each direction takes half");
        } else {
            import_note(import, "Each value is the delay in one direction. For round trips, add "
                                "'roundTrip: true'.");
        }
        import->is_stateless = latencies.tool != NULL;
    }
    latencies_release(&latencies);
}
