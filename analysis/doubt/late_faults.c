/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A random fault may end too late for a run to show a recovery. Such runs do not count if another
 * run of the cell had the whole time that `eventually` allows. That run would fail if the system
 * did not recover. */
#include "analysis/doubt/late_faults.h"

#include "analysis/measure/goodput_recovery.h"
#include "sim/spec/judging.h"
#include "sim/spec/mix.h"

/* The runs whose only undecided checks lacked time. */
#define LATE_RUNS                                                                                  \
    "FROM metric m CROSS JOIN run r USING(run_id) CROSS JOIN doubt d USING(run_id) WHERE "         \
    "m.name='" GOODPUT_RECOVERY_METRIC_LATE "' AND r.verdict='unknown' AND m.value=(SELECT "       \
    "count(*) FROM doubt WHERE run_id=r.run_id) AND r.cell_id IN (SELECT cell_id FROM run o "      \
    "WHERE verdict='pass' AND EXISTS (SELECT 1 FROM fault WHERE run_id=o.run_id) AND NOT EXISTS "  \
    "(SELECT 1 FROM metric WHERE run_id=o.run_id AND name='" GOODPUT_RECOVERY_METRIC_LATE "'))"

/* cell, check, runs */
static void take_check(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct check_row *check = judging_find_row(judging, cell, row->values[1].text);
    if (check != NULL) {
        check->runs -= row->values[2].integer;
        check->unknown -= row->values[2].integer;
    }
}

/* cell, runs */
static void take_runs(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    judging->sums[cell].cut += row->values[1].integer;
    judging->sums[cell].cut_accepted += row->values[1].integer;
}

void judge_late_faults(struct judging *judging)
{
    bool is_asked = false;
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->check_count; i++) {
            is_asked = is_asked || spec->checks[i].word == SPEC_EVENTUALLY;
        }
    }
    if (is_asked) {
        judging_ask(judging, "SELECT r.cell_id, d.invariant, count(*) " LATE_RUNS " GROUP BY 1, 2",
                    take_check);
        judging_ask(judging, "SELECT r.cell_id, count(DISTINCT r.run_id) " LATE_RUNS " GROUP BY 1",
                    take_runs);
    }
}

/* The mix's final reset is in no seed's draw, but is the likely cause of a failure soon after it.
 */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure)
{
    const struct run_spec *spec = judging->asked->cells[failure->cell].spec;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const double after_s = failure->at_s - (double)fault->at_ns / 1e9;
        if (spec_mix_is_repair(fault) && fault->mixed->set[0] == '\0' && after_s > -1e-6 &&
            after_s < 2) {
            return arena_printf(
                &judging->outcome->arena,
                "%s. Just before the failure, the mix reset all connections, as it does in "
                "every seed. `faultMix: {skip: [reconnect]}` omits that reset",
                failure->struck);
        }
    }
    return failure->struck;
}
