/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fallback to linearizability. The checkers for transactions and weaker consistency models support
 * only registers, lists and sets. Queues, counters, banks and other types can be checked against
 * the strongest model, which implies all others. */
#ifndef SQUALL_ANALYSIS_STRONGER_H
#define SQUALL_ANALYSIS_STRONGER_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

/* Passes a finding that is undecided, or made no comparison, if the history is linearizable.
 * Otherwise the finding stays unknown and gives the reason. `is_strict`: the model is strict
 * serializability, which is the same property, so a violation counts too. */
void stronger_settle(const struct op_history *op_history, bool is_strict, struct finding *finding);

#endif
