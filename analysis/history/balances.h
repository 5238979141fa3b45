/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checkers for counters and banks (analysis/history/elements.h), whose keys grow and shrink. */
#ifndef SQUALL_ANALYSIS_BALANCES_H
#define SQUALL_ANALYSIS_BALANCES_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

void balances_judge_counter(const struct op_history *op_history, struct finding *finding);
void balances_judge_bank(const struct op_history *op_history, struct finding *finding);

/* True if the history has reads and the balances of none add up to 0, so the bank cannot have begun
 * empty. `total` is then the sum of the first read. */
bool balances_have_funds(const struct op_history *op_history, int64_t *total);

#endif
