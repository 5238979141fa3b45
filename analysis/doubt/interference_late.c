/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A measured computation runs to its end before it can be interrupted. A failed timing verdict is
 * unknown if that delay may have caused it. So is a passed one, if a deadline may have
 * cancelled enough requests. */
#include "analysis/doubt/interference.h"

#include "analysis/doubt/timing_claims.h"
#include "analysis/figures/threshold_data.h"
#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

/* squall does not know the timeouts of probes and heartbeats. This is the usual shortest one. */
#define PROGRAM_TIMEOUT_NS NS_PER_S

/* From half of a timeout on, a delay and the queue behind it can make requests fail. */
static bool may_explain(const struct timing_doubt *doubt, const struct speed_question *question,
                        const struct outcome_claim *claim)
{
    const int64_t delay_ns = doubt->delay_ns;
    for (uint32_t i = 0; i < question->spec->load_count; i++) {
        if (delay_ns >= question->spec->loads[i].client.timeout_ns / 2) {
            return true;
        }
    }
    if (delay_ns >= PROGRAM_TIMEOUT_NS / 2) {
        return true;
    }
    const struct threshold *limit =
        question->threshold != NULL ? &question->threshold->limit : NULL;
    return limit != NULL &&
           (limit->metric == THRESHOLD_LATENCY || limit->metric == THRESHOLD_OUTAGE) &&
           threshold_holds(limit, claim->value - (double)delay_ns);
}

/* group, its longest delay of an interrupt, the seed of that, whether the group is in a hop, and
 * its late deadlines in all runs */
static void take_interrupt(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const char *name = values[0].text;
    const char *text =
        arena_printf(&judging->outcome->arena,
                     "a computation in %s delayed a signal, a timeout or a thread "
                     "switch by %.0f ms, which Linux would not do",
                     judging_group(judging, name), (double)values[1].integer / NS_PER_MS);
    const struct timing_doubt late = {
        .found = {INTERFERENCE_LATE_INTERRUPT, name, text, .seed = values[2].text},
        .may_explain = may_explain,
        .delay_ns = values[1].integer,
        .is_reachable =
            interference_is_reachable(spec, spec_find_part(spec, name), values[3].integer != 0)};
    if (timing_claims_doubt_failures(judging, cell, &late) ||
        (late.is_reachable && values[4].integer > 0 &&
         interference_doubted_by_loss(judging, cell, values[4].integer) != NULL)) {
        judging_interference(judging, cell, &late.found);
    }
}

void judge_late_interrupts(struct judging *judging, uint32_t cell)
{
    judging_ask_cell(judging,
                     "SELECT c.group_name, max(c.value), r.seed, " INTERFERENCE_SQL_IS_IN_HOP
                     ", CAST(total(d.value) AS INTEGER) FROM run r CROSS JOIN computation c "
                     "USING(run_id) LEFT JOIN computation d ON d.run_id=c.run_id AND "
                     "d.group_name=c.group_name AND d.figure='deadlines' WHERE r.cell_id=?1 AND "
                     "c.figure='interrupt_ns_max' GROUP BY 1 ORDER BY 1",
                     cell, take_interrupt);
}
