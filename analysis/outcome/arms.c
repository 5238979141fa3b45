/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the four arms. P(stuck) covers the runs that were decided (recovered, or still down
 * after twice the run) and whose control arm passed. The sequential test is applied to every cell
 * with four arms. `metastability.gate` determines whether it affects the exit status. */
#include "analysis/outcome/judging.h"

#include "analysis/check/evidence.h"
#include "analysis/outcome/points.h"
#include "analysis/metastability/metastability.h"
#include "analysis/metastability/tally.h"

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

static void take_verdict(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome_arms *arms = &judging->outcome->cells[cell].arms;
    struct expectation *expectation = &judging->expectations[cell];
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
            match(judging->asked->cells[cell].spec->verdicts_expected, i, values[4].text);
        if (matched == METASTABILITY_MATCHES) {
            expectation->right += runs;
            expectation->vague += values[3].integer;
        } else if (matched == METASTABILITY_DIFFERS) {
            expectation->wrong += runs;
        }
    }
}

/* cell, the time at which the mitigation ended, runs; the longest probe comes last */
static void take_probes(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome_arms *arms = &judging->outcome->cells[cell].arms;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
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

static const char *describe(struct judging *judging, const struct gate_outcome *gate)
{
    switch (gate->decision) {
    case SPRT_ACCEPT:
        return "accepted";
    case SPRT_REJECT:
        return "rejected";
    case SPRT_OPEN:
        break;
    }
    return arena_printf(&judging->outcome->arena, "open, %llu more seeds",
                        (unsigned long long)gate->more);
}

static void judge_gate(struct judging *judging, uint32_t index)
{
    const struct asked_cell *cell = &judging->asked->cells[index];
    struct outcome_arms *arms = &judging->outcome->cells[index].arms;
    struct gate_outcome *gate = &judging->gates[index];
    if (!cell->spec->metastability.is_asked || !judging->is_fine) {
        return;
    }
    judging->is_fine = gate_judge(judging->results, cell->spec, cell->id, &judging->asked->seeds,
                                  gate, judging->err);
    arms->gate = describe(judging, gate);
    arms->gate_needed = gate->more;
}

/* A ramp reports the loads that the system sustains, so whatever puts `stable` in doubt applies. */
static void take_ramps(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        struct outcome_arms *arms = &judging->outcome->cells[i].arms;
        arms->verdicts[OUTCOME_STABLE] = judging->ramps[i].measured;
        arms->stuck = judging->ramps[i].collapsed;
    }
}

void judge_arms(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    bool is_asked = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        judging->outcome->cells[i].arms =
            (struct outcome_arms){.goodput = NAN,
                                  .attempts = NAN,
                                  .useless = NAN,
                                  .recovery_s = NAN,
                                  .censored_s = NAN,
                                  .probe = asked->cells[i].spec->metastability.probe,
                                  .gate = "-"};
        is_asked |= asked->cells[i].spec->metastability.is_asked;
    }
    if (judging->ramps != NULL) {
        take_ramps(judging);
        return;
    }
    if (!is_asked) {
        return;
    }
    judging_ask(judging,
                "SELECT r.cell_id, m.verdict, count(*), sum(" IS_VAGUE "), d.outcome FROM "
                "metastability m JOIN run r USING(run_id) LEFT JOIN arm d ON d.run_id=r.run_id AND "
                "d.arm='doubled' GROUP BY r.cell_id, m.verdict, d.outcome",
                take_verdict);
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, avg(g.value), avg(a.value), avg(u.value), "
        "avg(m.recovery_ns)/1e9, max(m.censored_ns)/1e9 FROM metastability m JOIN run r "
        "USING(run_id) "
        "LEFT JOIN metric g ON g.run_id=r.run_id AND g.name='metastability.goodput_ratio' "
        "LEFT JOIN metric a ON a.run_id=r.run_id AND a.name='metastability.amplification' "
        "LEFT JOIN metric u ON u.run_id=r.run_id AND u.name='metastability.useless_share' "
        "GROUP BY r.cell_id");
    while (judging_next(&row)) {
        struct outcome_arms *arms = &judging->outcome->cells[row.cell].arms;
        const struct results_value *values = row.values;
        arms->goodput = values[1].real;
        arms->attempts = values[2].real;
        arms->useless = values[3].real;
        arms->recovery_s = values[4].real;
        arms->censored_s = values[5].real;
    }
    judging_ask(judging,
                "SELECT r.cell_id, p.since_ns, count(*) FROM arm p JOIN run r USING(run_id) WHERE "
                "p.arm='probe' GROUP BY 1, 2 ORDER BY 1, 2",
                take_probes);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        judge_share(&judging->outcome->cells[i]);
        judge_gate(judging, i);
    }
}
