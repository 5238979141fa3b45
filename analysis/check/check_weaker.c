/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks for consistency models weaker than linearizability, evaluated on the client history at the
 * end of the run. analysis/history/weak_consistency.h and sequential.h define them. A client is one
 * identity on the wire that sends requests sequentially. */
#include "analysis/history/weak_consistency.h"

#include "analysis/check/check.h"
#include "analysis/history/sequential.h"
#include "analysis/history/stronger.h"
#include "sim/base/base.h"

void check_finish_weaker(struct check *check)
{
    enum weak_consistency_promise promise = WEAK_CONSISTENCY_COUNT;
    const bool is_known = weak_consistency_find(check->name, &promise);
    ASSERT(is_known);
    struct finding finding;
    finding_init(&finding);
    weak_consistency_judge(&check->run->op_history, promise, &finding);
    stronger_settle(&check->run->op_history, false, &finding);
    check_conclude(check, &finding);
    finding_release(&finding);
}

static void finish_sequential(struct check *check)
{
    const struct linearizability_options options = {.step_budget = LINEARIZABILITY_STEPS,
                                                    .initial = OP_HISTORY_NIL};
    struct finding finding;
    finding_init(&finding);
    sequential_judge(&check->run->op_history, &options, &finding);
    check_conclude(check, &finding);
    finding_release(&finding);
}

#define WEAKER {.needs_op_history = true, .finish = check_finish_weaker}

const struct check_ops check_causal = WEAKER;
const struct check_ops check_causal_convergence = WEAKER;
const struct check_ops check_causal_memory = WEAKER;
const struct check_ops check_monotonic_reads = WEAKER;
const struct check_ops check_pram = WEAKER;
const struct check_ops check_read_your_writes = WEAKER;
const struct check_ops check_sequential = {.needs_op_history = true, .finish = finish_sequential};
