/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A search heuristic for accounts. An operation of unknown outcome may have moved money at any
 * time, and probably did so when a read observed the move. A hundred such operations have 2^100
 * subsets, and few of those produce the balances of the next read.
 *
 * It applies to keys that are only read and added to. It orders the candidates and excludes
 * none. */
#ifndef SQUALL_ANALYSIS_DEBTS_H
#define SQUALL_ANALYSIS_DEBTS_H

#include "analysis/history/plays.h"

/* True if the operation only adds to such keys. */
bool debts_are_known(const struct plays *plays, const struct play *option);
/* How much closer the operation brings the balances to those observed by a read that began by
 * `limit`, or required by a withdrawal. Above 0 is closer; 0 is no change. */
int64_t debts_paid(const struct plays *plays, const struct play *option, uint64_t limit);

#endif
