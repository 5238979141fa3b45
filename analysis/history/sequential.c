/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sequential consistency checker. The problem is NP-complete (Gibbons & Korach 1997), so cheap
 * tests come first: a linearizable history is sequential, and one that violates causal convergence
 * is not. Other histories go to the search of linearity.h. If its budget runs out, the causal
 * memory checker may still prove that no order exists. */
#include "analysis/history/sequential.h"

#include "analysis/history/weaker.h"

/* Does the judge find it violated? Then it is told so. */
static bool is_refuted(const struct chronicle *chronicle, enum weaker_promise promise,
                       struct finding *finding)
{
    struct finding other;
    finding_init(&other);
    weaker_judge(chronicle, promise, &other);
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

/* What is linearizable is sequential. Counts the comparisons in any case. */
static bool is_linearizable(const struct chronicle *chronicle,
                            const struct linearity_options *options, struct finding *finding)
{
    struct finding strict;
    finding_init(&strict);
    linearity_judge(chronicle, options, &strict);
    const bool is_kept = strict.verdict == FINDING_NONE;
    finding->compared = strict.compared;
    finding->spent = strict.spent;
    finding_release(&strict);
    return is_kept;
}

void sequential_judge(const struct chronicle *chronicle, const struct linearity_options *options,
                      struct finding *finding)
{
    ASSERT(!options->is_strict_fail);
    if (is_linearizable(chronicle, options, finding) && !options->is_searched) {
        return;
    }
    const bool has_values = options->initial == CHRONICLE_NIL && !options->is_searched;
    if (has_values && is_refuted(chronicle, WEAKER_CAUSAL_CONVERGENCE, finding)) {
        return;
    }
    struct linearity_options by_client = *options;
    by_client.order = SEARCH_BY_CLIENT;
    finding->compared = 0; /* they are counted again */
    linearity_judge(chronicle, &by_client, finding);
    if (has_values && finding->verdict == FINDING_UNKNOWN) {
        (void)is_refuted(chronicle, WEAKER_CAUSAL_MEMORY, finding);
    }
}
