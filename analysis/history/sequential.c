/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sequential consistency checker. The problem is NP-complete (Gibbons & Korach 1997), so cheap
 * tests come first: a linearizable history is sequential, and one that violates causal convergence
 * is not. Other histories go to the search of linearizability.h. If its budget runs out, the causal
 * memory checker may still prove that no order exists. */
#include "analysis/history/sequential.h"

#include "analysis/history/weak_consistency.h"

/* Does the judge find it violated? Then it is told so. */
static bool is_refuted(const struct op_history *op_history, enum weak_consistency_promise promise,
                       struct finding *finding)
{
    struct finding other;
    finding_init(&other);
    weak_consistency_judge(op_history, promise, &other);
    const bool is_refuted = other.verdict == FINDING_VIOLATED;
    if (is_refuted) {
        other.compared = finding->compared;
        other.breaks = "sequential";
        finding_release(finding);
        *finding = other;
    } else {
        finding_release(&other);
    }
    return is_refuted;
}

/* A linearizable history is also sequentially consistent. Comparisons are always counted. */
static bool is_linearizable(const struct op_history *op_history,
                            const struct linearizability_options *options, struct finding *finding)
{
    struct finding strict;
    finding_init(&strict);
    linearizability_judge(op_history, options, &strict);
    const bool is_kept = strict.verdict == FINDING_NONE;
    finding->compared = strict.compared;
    finding->spent = strict.spent;
    finding_release(&strict);
    return is_kept;
}

void sequential_judge(const struct op_history *op_history,
                      const struct linearizability_options *options, struct finding *finding)
{
    ASSERT(!options->is_strict_fail);
    if (is_linearizable(op_history, options, finding) && !options->is_searched) {
        return;
    }
    const bool has_values = options->initial == OP_HISTORY_NIL && !options->is_searched;
    if (has_values && is_refuted(op_history, WEAK_CONSISTENCY_CAUSAL_CONVERGENCE, finding)) {
        return;
    }
    struct linearizability_options by_client = *options;
    by_client.order = SEARCH_BY_CLIENT;
    finding->compared = 0; /* they are counted again */
    linearizability_judge(op_history, &by_client, finding);
    if (has_values && finding->verdict == FINDING_UNKNOWN) {
        (void)is_refuted(op_history, WEAK_CONSISTENCY_CAUSAL_MEMORY, finding);
    }
}
