/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the four arms. P(stuck) covers the runs that were decided (recovered, or still down
 * after twice the run) and whose control arm passed. The sequential test is applied to every cell
 * with four arms. `metastability.gate` determines whether it affects the exit status. */
#include "analysis/check/evidence.h"
#include "analysis/figures/loading.h"
#include "analysis/metastability/metastability.h"
#include "analysis/metastability/tally.h"
#include "analysis/outcome/outcome.h"
#include "analysis/run/fact.h"
#include "sim/base/order.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/part.h"

#include <math.h>
#include <string.h>

/* Compares a verdict with those that are expected of the cell. */
static enum metastability_match match(uint32_t expected, uint32_t verdict, const char *doubled)
{
    if (verdict != OUTCOME_UNDECIDED) {
        return (expected & 1u << verdict) != 0 ? METASTABILITY_MATCHES : METASTABILITY_DIFFERS;
    }
    return strcmp(doubled, "stuck") == 0 ? metastability_match_unlabelled(expected)
                                         : METASTABILITY_MAY_MATCH;
}
/* In SQL: is the run unknown for a reason that its verdict does not explain? A system that has not
 * recovered may well fail the final reads. A stable one must answer them. */
#define IS_VAGUE "r.verdict='unknown' AND (r.reason<>'" EVIDENCE_REASON "' OR m.verdict='stable')"

static void take_verdict(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    struct outcome_arms *arms = &loading->outcome_cells[cell].arms;
    struct verdict_counts *expectation = &loading->cells[cell].verdicts;
    const struct results_value *values = row->values;
    struct tally tally = {0};
    tally_add(&tally, values[1].text, values[4].text, (uint64_t)values[2].integer);
    arms->stuck += (int64_t)tally.stuck;
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        if (strcmp(values[1].text, outcome_verdict_name(i)) != 0) {
            continue;
        }
        const int64_t runs = values[2].integer;
        arms->verdicts[i] += runs;
        const enum metastability_match matched =
            match(loading->asked->cells[cell].spec->verdicts_expected, i, values[4].text);
        if (matched == METASTABILITY_MATCHES) {
            expectation->right += runs;
            expectation->vague += values[3].integer;
        } else if (matched == METASTABILITY_DIFFERS) {
            expectation->wrong += runs;
        }
    }
}

/* cell, the time at which the mitigation ended, runs; the longest probe comes last */
static void take_probes(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    struct outcome_arms *arms = &loading->outcome_cells[cell].arms;
    const struct run_spec *spec = loading->asked->cells[cell].spec;
    const int64_t probe_ns = row->values[1].integer - spec->limit_ns;
    arms->probe_ns = probe_ns > 0 ? probe_ns : 0;
    arms->extended += probe_ns > spec->metastability.probe_ns ? row->values[2].integer : 0;
}

static void judge_share(struct outcome_cell *cell)
{
    const struct tally tally = {.stable = (uint64_t)cell->arms.verdicts[OUTCOME_STABLE],
                                .stuck = (uint64_t)cell->arms.stuck};
    if (tally_told(&tally) > 0) {
        const struct tally_stuck stuck = tally_stuck(&tally);
        cell->stuck = (struct outcome_range){
            .value = stuck.share, .low = stuck.interval.low, .high = stuck.interval.high};
    }
}

static const char *describe(struct loading *loading, const struct gate_outcome *gate)
{
    switch (gate->decision) {
    case SPRT_ACCEPT:
        return "accepted";
    case SPRT_REJECT:
        return "rejected";
    case SPRT_OPEN:
        break;
    }
    return arena_printf(&loading->outcome->arena, "open, %llu more seeds",
                        (unsigned long long)gate->more);
}

static void judge_gate(struct loading *loading, uint32_t index)
{
    const struct asked_cell *cell = &loading->asked->cells[index];
    struct outcome_arms *arms = &loading->outcome_cells[index].arms;
    struct gate_outcome *gate = &loading->cells[index].gate;
    if (!cell->spec->metastability.is_asked || !loading->query->is_fine) {
        return;
    }
    loading->query->is_fine = gate_judge(loading->query->results, cell->spec, cell->id,
                                         &loading->asked->seeds, gate, loading->query->err);
    arms->gate = describe(loading, gate);
    arms->gate_needed = gate->more;
}

/* A ramp reports the loads that the system sustains, so whatever puts `stable` in doubt applies. */
static void take_ramps(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->asked->cell_count; i++) {
        struct outcome_arms *arms = &loading->outcome_cells[i].arms;
        arms->verdicts[OUTCOME_STABLE] = loading->ramps[i].measured;
        arms->stuck = loading->ramps[i].collapsed;
    }
}

/* What tells one failed or easy recovery from another. */
static void load_details(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, m.name, count(*) FROM run r CROSS JOIN metric m USING(run_id) "
        "WHERE m.name GLOB '" METASTABILITY_METRIC_KIND "*' GROUP BY r.cell_id, m.name "
        "ORDER BY 3 DESC, 2");
    while (query_next(&row)) {
        const char *name = row.values[1].text + strlen(METASTABILITY_METRIC_KIND);
        const struct lagging_kind kind = {row.cell, query_text(loading->query, name),
                                          row.values[2].integer};
        vec_append(&loading->figures->lagging, &kind);
    }
    row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, min(d.looked_ns)/1e9 FROM arm d CROSS JOIN run r USING(run_id) "
        "WHERE d.arm='doubled' AND d.outcome IN ('stuck', 'degraded') GROUP BY r.cell_id");
    while (query_next(&row)) {
        loading->cells[row.cell].stuck_s = row.values[1].real;
    }
    row = query_select(loading->query, OUTCOME_WHOLE,
                       "SELECT DISTINCT r.cell_id FROM run r CROSS JOIN metric m USING(run_id) "
                       "WHERE m.name='host.overflows all'");
    while (query_next(&row)) {
        loading->cells[row.cell].has_full_queue = true;
    }
}

static void load_loops(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, CAST(max(h.value) AS INTEGER), count(s.value), max(EXISTS (SELECT 1 "
        "FROM note n WHERE n.run_id=r.run_id AND n.kind='" NOTE_CAUSE_WORD
        "' AND n.subject='" NOTE_CAUSE_LOOP
        "')) FROM metastability m CROSS JOIN run r USING(run_id) "
        "LEFT JOIN metric h ON h.run_id=r.run_id AND h.name='" METASTABILITY_METRIC_HIDDEN "' "
        "LEFT JOIN metric s ON s.run_id=r.run_id AND s.name='" METASTABILITY_METRIC_SHED
        "' GROUP BY 1");
    while (query_next(&row)) {
        struct outcome_arms *arms = &loading->outcome_cells[row.cell].arms;
        const int64_t shed = row.values[2].integer;
        loading->cells[row.cell].hidden = (enum result_hidden)row.values[1].integer;
        loading->cells[row.cell].has_loop = row.values[3].integer != 0;
        arms->probe = shed == 0             ? arms->probe
                      : shed >= arms->stuck ? SPEC_PROBE_SHED
                                            : SPEC_PROBE_NONE;
    }
}

static void load_slow_recoveries(struct loading *loading)
{
    struct query_rows row =
        query_select(loading->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, count(*) FROM run r CROSS JOIN metric m "
                     "USING(run_id) WHERE m.name='%s' GROUP BY 1",
                     fact_name(FACT_SLOW_RECOVERY, "", (char[RESULT_METRIC_SIZE]){0}));
    while (query_next(&row)) {
        loading->cells[row.cell].slow_recoveries = row.values[1].integer;
    }
}

/* A diagnosis stores only failures. If it has found one, the runs that recovered are the others of
 * the same test. */
static void count_undiagnosed(struct loading *loading)
{
    bool has_failure = false;
    for (uint32_t i = 0; i < loading->asked->cell_count; i++) {
        has_failure |= loading->outcome_cells[i].arms.stuck > 0;
    }
    for (uint32_t i = 0; i < loading->asked->cell_count && has_failure; i++) {
        struct outcome_cell *cell = &loading->outcome_cells[i];
        if (!loading->asked->cells[i].spec->metastability.is_asked) {
            cell->arms.verdicts[OUTCOME_STABLE] = min_i64(cell->recovered, cell->pass);
            cell->arms.recovery_s = cell->recovery_s;
        }
    }
}

void load_arms(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    bool is_asked = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        loading->outcome_cells[i].arms =
            (struct outcome_arms){.goodput = NAN,
                                  .attempts = NAN,
                                  .useless = NAN,
                                  .recovery_s = NAN,
                                  .censored_s = NAN,
                                  .probe = asked->cells[i].spec->metastability.probe,
                                  .gate = "-"};
        is_asked |= asked->cells[i].spec->metastability.is_asked ||
                    part_has_diagnosis(asked->cells[i].spec);
    }
    if (loading->ramps != NULL) {
        take_ramps(loading);
        return;
    }
    if (!is_asked) {
        return;
    }
    loading_ask(loading,
                "SELECT r.cell_id, m.verdict, count(*), sum(" IS_VAGUE "), d.outcome FROM "
                "metastability m JOIN run r USING(run_id) LEFT JOIN arm d ON d.run_id=r.run_id AND "
                "d.arm='doubled' GROUP BY r.cell_id, m.verdict, d.outcome",
                take_verdict);
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, avg(g.value), avg(a.value), avg(u.value), "
        "avg(m.recovery_ns)/1e9, max(m.censored_ns)/1e9 FROM metastability m JOIN run r "
        "USING(run_id) "
        "LEFT JOIN metric g ON g.run_id=r.run_id AND g.name='metastability.goodput_ratio' "
        "LEFT JOIN metric a ON a.run_id=r.run_id AND a.name='metastability.amplification' "
        "LEFT JOIN metric u ON u.run_id=r.run_id AND u.name='metastability.useless_share' "
        "GROUP BY r.cell_id");
    while (query_next(&row)) {
        struct outcome_arms *arms = &loading->outcome_cells[row.cell].arms;
        const struct results_value *values = row.values;
        arms->goodput = values[1].real;
        arms->attempts = values[2].real;
        arms->useless = values[3].real;
        arms->recovery_s = values[4].real;
        arms->censored_s = values[5].real;
    }
    loading_ask(loading,
                "SELECT r.cell_id, p.since_ns, count(*) FROM arm p JOIN run r USING(run_id) WHERE "
                "p.arm='probe' GROUP BY 1, 2 ORDER BY 1, 2",
                take_probes);
    load_details(loading);
    load_loops(loading);
    load_slow_recoveries(loading);
    count_undiagnosed(loading);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (asked->cells[i].spec->metastability.is_asked) {
            judge_share(&loading->outcome_cells[i]);
        }
        judge_gate(loading, i);
    }
}
