/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares one read of a bank's accounts with the transfers. The balances must be the initial ones,
 * plus all required transfers, plus some subset of the optional ones. A transfer is required if it
 * was acknowledged before the read began. It is optional if its outcome is unknown, or if it
 * overlaps the read. The order of transfers does not matter, so this holds at every isolation level
 * that keeps transfers atomic and durable.
 *
 * Each balance is first compared with its bounds, as in Jepsen's counter checker. Finding the
 * subset is NP-complete. The search is exhaustive for up to 18 optional transfers. If a larger one
 * exhausts its steps, the bounds alone decide. */
#ifndef SQUALL_ANALYSIS_HISTORY_TRANSFERS_H
#define SQUALL_ANALYSIS_HISTORY_TRANSFERS_H

#include "analysis/history/op_history.h"

struct transfers_question {
    uint32_t read;          /* index of an operation that successfully read every account */
    const bool *is_account; /* by key */
    int64_t lag_ns;         /* transfers acknowledged more recently before the read are optional */
};

/* Do the transfers explain the balances? If not, `why` receives the reason. */
bool transfers_explain(const struct op_history *op_history,
                       const struct transfers_question *question, struct text *why);

#endif
