/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One check per workload type whose elements or sums can be tracked individually. Each is evaluated
 * at the end of the run, after the audit has reread every key and drained every queue.
 * analysis/history/elements.h lists their anomalies. */
#include "analysis/history/elements.h"

#include "analysis/check/check.h"
#include "sim/base/base.h"

#include <string.h>

/* A lost element counts only if the run has reached its end. A wrong balance needs a final read. */
static bool is_early(const struct check *check, const struct finding *finding)
{
    const struct check_run *run = check->run;
    if (finding->verdict != FINDING_VIOLATED) {
        return false;
    }
    if (strcmp(finding->anomaly, PHRASE_WRONG_BALANCE) == 0) {
        return run->end < 0 ||
               op_history_at(&run->op_history, finding->operations[0])->invoked < run->end;
    }
    return run->end < 0 && strncmp(finding->anomaly, "lost", 4) == 0;
}

static void find(const struct check *check, struct finding *finding)
{
    const elements_judge judge = elements_find(check->name);
    ASSERT(judge != NULL);
    judge(&check->run->op_history, finding);
    finding->verdict = is_early(check, finding) ? FINDING_UNKNOWN : finding->verdict;
}

static void finish(struct check *check)
{
    check_conclude_elements(check, find);
}

const struct check_ops check_bank = {.needs_op_history = true, .finish = finish};
const struct check_ops check_counter = {.needs_op_history = true, .finish = finish};
const struct check_ops check_log = {.needs_op_history = true, .finish = finish};
const struct check_ops check_queue = {.needs_op_history = true, .finish = finish};
const struct check_ops check_set = {.needs_op_history = true, .finish = finish};
const struct check_ops check_unique_ids = {.needs_op_history = true, .finish = finish};
