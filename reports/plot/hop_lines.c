/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A window whose requests were not counted leaves a gap in its line. */
#include "reports/plot/hop_lines.h"

#include "sim/base/base.h"

#include <math.h>

#define TITLE_MAX 30 /* bytes of a hop's name in the legend */

struct loading {
    struct hop_lines *lines;
    struct arena *arena;
    int64_t ords[HOP_LINES_MAX];
    struct text csv;
};

/* ord, name, counted requests. The busiest hops come first. */
static bool on_hop(void *context, const struct results_row *row)
{
    struct loading *loading = context;
    struct hop_lines *lines = loading->lines;
    if (row->values[2].real <= 0 || lines->count == HOP_LINES_MAX) {
        lines->omitted++;
        return true;
    }
    loading->ords[lines->count] = row->values[0].integer;
    lines->names[lines->count++] = arena_strdup(loading->arena, row->values[1].text);
    return true;
}

/* middle of the window, then each quantity */
static bool on_window(void *context, const struct results_row *row)
{
    struct loading *loading = context;
    csv_number(&loading->csv, row->values[0].real);
    for (uint32_t i = 0; i < HOP_QUANTITY_COUNT; i++) {
        const struct results_value *stored = &row->values[1 + i];
        const double value = stored->type == RESULTS_NULL ? NAN : stored->real;
        text_add(&loading->csv, ",");
        csv_number(&loading->csv, value);
        loading->lines->high[i] = fmax(loading->lines->high[i], value);
    }
    text_add(&loading->csv, "\n");
    return true;
}

bool hop_lines_load(struct hop_lines *lines, struct report_data *data, const struct report_run *run,
                    struct err *err)
{
    static const char hops[] =
        "SELECT * FROM (SELECT h.ord, h.caller||' -> '||h.callee||':'||h.port, (SELECT "
        "total(w.requests) FROM hop_window w WHERE w.run_id=h.run_id AND w.ord=h.ord) n FROM hop h "
        "WHERE h.run_id=CAST(?1 AS INTEGER)) ORDER BY n DESC, 1";
    /* The last window may be too short for a rate. */
    static const char windows[] =
        "SELECT (t_ns+dur_ns/2)/1e9, 1e9*requests/dur_ns, 1.0*in_flight_max FROM hop_window WHERE "
        "run_id=CAST(?1 AS INTEGER) AND ord=CAST(?2 AS INTEGER) AND 2*dur_ns>(SELECT max(dur_ns) "
        "FROM hop_window WHERE run_id=CAST(?1 AS INTEGER)) ORDER BY t_ns";
    struct loading loading = {.lines = lines, .arena = &data->arena};
    *lines = (struct hop_lines){.count = 0};
    bool is_fine = results_query_id(data->results, hops, run->run_id, on_hop, &loading, err);
    text_init(&loading.csv);
    for (uint32_t i = 0; i < lines->count && is_fine; i++) {
        const char *parameters[] = {arena_printf(&data->arena, "%lld", (long long)run->run_id),
                                    arena_printf(&data->arena, "%lld", (long long)loading.ords[i])};
        text_clear(&loading.csv);
        text_add(&loading.csv, "middle_s,requests_per_s,in_flight_max\n");
        is_fine = results_query(data->results, windows, parameters, 2, on_window, &loading, err);
        lines->csv[i] = arena_strdup(&data->arena, text_of(&loading.csv));
    }
    text_release(&loading.csv);
    return is_fine;
}

bool hop_lines_write(const struct hop_lines *lines, struct report_data *data,
                     const struct figure *figure, struct err *err)
{
    struct text csv;
    bool is_fine = true;
    text_init(&csv);
    for (uint32_t i = 0; i < lines->count && is_fine; i++) {
        text_clear(&csv);
        text_add(&csv, lines->csv[i]);
        is_fine = figure_write_csv(figure, arena_printf(&data->arena, "-hop-%u", i + 1), &csv, err);
    }
    text_release(&csv);
    return is_fine;
}

void hop_lines_plot(const struct hop_lines *lines, enum hop_quantity quantity,
                    struct figure *figure)
{
    ASSERT(lines->count > 0);
    for (uint32_t i = 0; i < lines->count; i++) {
        /* Hops often carry the same requests, so dashes keep the lower line visible. */
        text_printf(&figure->script,
                    "%s'data/%s-hop-%u.csv' using 1:%u with lines linestyle %u dashtype %u title ",
                    i == 0 ? "" : ", \\\n", figure->name, i + 1, 2 + (uint32_t)quantity, i + 1,
                    1 + (i % 4));
        gnuplot_quote(&figure->script, lines->names[i], TITLE_MAX);
    }
    text_add(&figure->script, "\n");
}
