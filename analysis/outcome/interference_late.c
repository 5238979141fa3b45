/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A measured computation runs to its end before it can be interrupted. A failed timing verdict is
 * unknown if that delay may have caused it. */
#include "analysis/outcome/interference.h"

#include "analysis/outcome/threshold_data.h"
#include "analysis/outcome/timing_claims.h"
#include "sim/base/units.h"

/* From half of a timeout on, a delay and the queue behind it can make requests fail. */
static bool may_explain(const struct speed_question *question, const struct outcome_claim *claim,
                        int64_t delay_ns)
{
    for (uint32_t i = 0; i < question->spec->load_count; i++) {
        if (delay_ns >= question->spec->loads[i].client.timeout_ns / 2) {
            return true;
        }
    }
    const struct threshold *limit =
        question->threshold != NULL ? &question->threshold->limit : NULL;
    return limit != NULL &&
           (limit->metric == THRESHOLD_LATENCY || limit->metric == THRESHOLD_OUTAGE) &&
           threshold_holds(limit, claim->value - (double)delay_ns);
}

/* group, its longest delay of an interrupt, and the seed of that */
static void take_interrupt(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const char *text = arena_printf(
        &judging->outcome->arena,
        "a computation in the group '%s' delayed a signal or a thread switch by %.0f ms, "
        "which Linux would not do",
        values[0].text, (double)values[1].integer / NS_PER_MS);
    const bool is_accepted =
        spec_accepts(spec, interference_row_of(INTERFERENCE_LATE_INTERRUPT)->word, values[0].text);
    bool is_doubted = false;
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        for (uint32_t i = 0; i < judging->claims.count; i++) {
            struct outcome_claim *claim = vec_at(&judging->claims, i);
            if (!timing_claim_is_failed(claim) || !may_explain(&at, claim, values[1].integer) ||
                !timing_claim_answers(judging, claim, cell, &at)) {
                continue;
            }
            is_doubted = true;
            if (!is_accepted) {
                timing_claim_withdraw(judging, claim);
                claim->message = text;
            }
        }
    }
    if (is_doubted && !is_accepted) {
        timing_claims_withdraw_findings(judging, cell);
    }
    if (is_doubted) {
        judging_interference(judging, cell,
                             &(struct interference){.kind = INTERFERENCE_LATE_INTERRUPT,
                                                    .subject = values[0].text,
                                                    .text = text,
                                                    .seed = values[2].text});
    }
}

void judge_late_interrupts(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        if (timing_claims_may_be_withdrawn(judging, i)) {
            judging_ask_cell(judging,
                             "SELECT c.group_name, max(c.value), r.seed FROM run r CROSS JOIN "
                             "computation c USING(run_id) WHERE r.cell_id=?1 AND "
                             "c.figure='interrupt_ns_max' GROUP BY 1 ORDER BY 1",
                             i, take_interrupt);
        }
    }
}
