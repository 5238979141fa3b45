/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Means are taken for each verdict, because a mean over runs that recovered and runs that did not
 * describes neither. */
#include "reports/text/recovery.h"

#include "analysis/figures/gate.h"
#include "reports/text/layout.h"
#include "reports/text/text.h"

#include <math.h>

struct verdict_rows {
    struct layout layout;
    const struct outcome_cell *cell;
};

static void add_number(struct layout *layout, const struct results_value *value, bool is_percent)
{
    if (value->type == RESULTS_NULL) {
        layout_value(layout, "-");
    } else if (is_percent) {
        layout_value(layout, "%.1f%%", 100 * value->real);
    } else {
        layout_value(layout, "%.2f", value->real);
    }
}

/* verdict, runs, goodput, attempts, wasted work, recovery time, observation without a recovery */
static bool on_verdict(void *context, const struct results_row *row)
{
    struct verdict_rows *rows = context;
    struct layout *layout = &rows->layout;
    const struct results_value *values = row->values;
    layout_row(layout, text_cell_name(rows->cell, &layout->arena));
    layout_value(layout, "%s", values[0].text);
    layout_value(layout, "%lld of %lld", (long long)values[1].integer, (long long)rows->cell->runs);
    add_number(layout, &values[2], true);
    add_number(layout, &values[3], false);
    add_number(layout, &values[4], true);
    if (values[5].type != RESULTS_NULL) {
        layout_value(layout, "%.2fs", values[5].real);
    } else if (values[6].type != RESULTS_NULL) {
        layout_value(layout, "no recovery in %.0fs", floor(values[6].real));
    } else {
        layout_value(layout, "-");
    }
    return true;
}

static bool print_verdicts(struct results *results, const struct asked *asked,
                           const struct outcome *outcome, FILE *out, struct err *err)
{
    static const char sql[] =
        "SELECT m.verdict, count(*), avg(g.value), avg(a.value), avg(u.value), "
        "avg(m.recovery_ns)/1e9, min(d.looked_ns)/1e9 FROM run r CROSS JOIN metastability m "
        "USING(run_id) "
        "LEFT JOIN metric g ON g.run_id=r.run_id AND g.name='metastability.goodput_ratio' "
        "LEFT JOIN metric a ON a.run_id=r.run_id AND a.name='metastability.amplification' "
        "LEFT JOIN metric u ON u.run_id=r.run_id AND u.name='metastability.useless_share' "
        "LEFT JOIN arm d ON d.run_id=r.run_id AND d.arm='doubled' AND "
        "d.outcome IN ('stuck', 'degraded') "
        "WHERE r.cell_id=CAST(?1 AS INTEGER) GROUP BY m.verdict, d.outcome IS NULL AND "
        "m.verdict='undecided' ORDER BY 2 DESC, 1";
    struct verdict_rows rows;
    bool is_fine = true;
    layout_init(&rows.layout, "RECOVERY TEST");
    layout_column(&rows.layout, LAYOUT_WORD, "verdict");
    layout_column(&rows.layout, LAYOUT_NUMBER, "runs");
    layout_column(&rows.layout, LAYOUT_NUMBER, "goodput");
    layout_column(&rows.layout, LAYOUT_NUMBER, text_attempts_title(asked));
    layout_column(&rows.layout, LAYOUT_NUMBER, "wasted work");
    layout_column(&rows.layout, LAYOUT_WORD, "recovery time");
    for (uint32_t i = 0; i < outcome->cell_count && is_fine; i++) {
        rows.cell = &outcome->cells[i];
        is_fine = results_query_id(results, sql, outcome->cells[i].id, on_verdict, &rows, err);
    }
    layout_finish(&rows.layout, out);
    return is_fine;
}

static void print_probabilities(const struct asked *asked, const struct outcome *outcome, FILE *out)
{
    struct layout layout;
    layout_init(&layout, "PROBABILITY OF NO RECOVERY");
    layout_column(&layout, LAYOUT_NUMBER, "estimate");
    layout_column(&layout, LAYOUT_WORD, "95% CI");
    layout_column(&layout, LAYOUT_WORD, "gate");
    layout_column(&layout, LAYOUT_PHRASE, "its sequential test");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (!isnan(cell->stuck.value)) {
            layout_row(&layout, text_cell_name(cell, &layout.arena));
            layout_value(&layout, "%.1f%%", 100 * cell->stuck.value);
            layout_value(&layout, "%.1f%% to %.1f%%", 100 * cell->stuck.low,
                         100 * cell->stuck.high);
            layout_value(&layout, "%s", cell->arms.gate);
            const struct run_spec *spec = asked->cells[i].spec;
            const struct sprt test = gate_test(spec);
            layout_value(&layout, "%.4g%% against %.4g%%, risk %.4g%%%s", 100 * test.p0,
                         100 * test.p1, 100 * test.alpha,
                         spec->metastability.has_gate ? ""
                                                      : "; advisory without metastability.gate");
        }
    }
    layout_finish(&layout, out);
}

bool text_recovery(struct results *results, const struct asked *asked,
                   const struct outcome *outcome, FILE *out, struct err *err)
{
    if (!asked->cells[0].spec->metastability.is_asked || outcome->runs == 0) {
        return true;
    }
    if (!print_verdicts(results, asked, outcome, out, err)) {
        return false;
    }
    fputs("    Each row shows averages of its runs, measured after the trigger (a fault or load "
          "spike).\n"
          "    Goodput is the rate of timely successes, relative to a run without the trigger.\n"
          "    Wasted work is work on requests whose client has stopped waiting.\n",
          out);
    print_probabilities(asked, outcome, out);
    return true;
}
