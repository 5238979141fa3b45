/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks one side of a network partition (an island) for causal consistency (weak_consistency.h),
 * regardless of the other sides. An island's history consists of the operations that its nodes
 * served: all writes up to its end, and the reads since the partition began. Values read from other
 * sides' writes are omitted, because the island cannot know their dependencies. Keys other than
 * registers and grow-only lists or sets are omitted too. */
#ifndef SQUALL_ANALYSIS_ISLANDS_H
#define SQUALL_ANALYSIS_ISLANDS_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"
#include "sim/base/node_set.h"

struct island {
    struct node_set nodes;
    sq_time from;
    sq_time until;
};

/* `finding` is initialised, and empty. */
void island_judge(const struct op_history *op_history, const struct island *island,
                  struct finding *finding);

#endif
