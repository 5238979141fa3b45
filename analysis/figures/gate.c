/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The order of the seeds is that of the plan, not that of the file, so the runs of a cell are first
 * sorted by the places of their seeds; one that is not there says nothing. */
#include "analysis/figures/gate.h"

#include "analysis/metastability/tally.h"
#include "analysis/results/cursor.h"
#include "sim/base/base.h"
#include "sim/base/vec.h"

#include <stdio.h>
#include <stdlib.h>

#define SHARE_ONE 4294967296.0

struct gate_run {
    uint64_t index; /* of its seed; first, for compare_u64 */
    enum tally_class class;
};

bool gate_is_asked(const struct run_spec *spec)
{
    return spec->metastability.is_asked && spec->metastability.has_gate &&
           spec->verdicts_expected == 1u << SPEC_VERDICT_STABLE;
}

struct sprt gate_test(const struct run_spec *spec)
{
    const struct spec_metastability *asked = &spec->metastability;
    if (!asked->has_gate) {
        return sprt_usual;
    }
    return (struct sprt){.p0 = (double)asked->gate_accept / SHARE_ONE,
                         .p1 = (double)asked->gate_reject / SHARE_ONE,
                         .alpha = (double)asked->gate_error / SHARE_ONE,
                         .beta = (double)asked->gate_error / SHARE_ONE};
}

static struct gate_outcome take(const struct sprt *test, const struct vec *runs)
{
    struct gate_outcome outcome = {.decision = SPRT_OPEN};
    for (uint32_t i = 0; i < runs->count && outcome.decision == SPRT_OPEN; i++) {
        const enum tally_class class = ((const struct gate_run *)vec_at(runs, i))->class;
        outcome.stuck += class == TALLY_STUCK ? 1 : 0;
        outcome.taken += class == TALLY_STUCK || class == TALLY_STABLE ? 1 : 0;
        outcome.decision = sprt_decide(test, outcome.stuck, outcome.taken);
    }
    outcome.more =
        outcome.decision == SPRT_OPEN ? sprt_more_to_accept(test, outcome.stuck, outcome.taken) : 0;
    return outcome;
}

bool gate_judge(struct results *results, const struct run_spec *spec, int64_t cell_id,
                const struct asked_seeds *seeds, struct gate_outcome *outcome, struct err *err)
{
    ASSERT(!spec_shares_boots(spec)); /* each run must be an independent trial */
    struct vec runs;
    vec_init(&runs, sizeof(struct gate_run), UINT32_MAX);
    struct results_cursor row = results_select(results,
                                               "SELECT r.seed, m.verdict, a.outcome, "
                                               "r.reason='verdict' FROM run r JOIN "
                                               "metastability m USING(run_id) LEFT JOIN arm a ON "
                                               "a.run_id=r.run_id AND a.arm='doubled' WHERE "
                                               "r.cell_id=CAST(?1 AS INTEGER)",
                                               cell_id, NULL, err);
    while (results_next(&row)) {
        struct gate_run run = {.class = tally_class(row.values[1].text, row.values[2].text)};
        if (run.class == TALLY_STABLE && row.values[3].integer != 0) {
            run.class = TALLY_STUCK; /* it recovered later than `within` */
        }
        if (seeds->find(seeds->context, strtoull(row.values[0].text, NULL, 16), &run.index) &&
            run.index < seeds->count) {
            vec_append(&runs, &run);
        }
    }
    vec_sort(&runs, compare_u64);
    const struct sprt test = gate_test(spec);
    *outcome = take(&test, &runs);
    vec_release(&runs);
    return row.is_fine;
}
