/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A search heuristic for accounts. An operation of unknown outcome may have moved money at any
 * time, and probably did so when a read observed the move. A hundred such operations have 2^100
 * subsets, and few of those produce the balances of the next read.
 *
 * It applies to keys that are only read and added to. It orders the candidates and excludes
 * none. */
#ifndef SQUALL_ANALYSIS_SEARCH_HEURISTIC_H
#define SQUALL_ANALYSIS_SEARCH_HEURISTIC_H

#include "analysis/history/search_ops.h"

/* True if the operation only adds to such keys. */
bool search_heuristic_are_known(const struct search_ops *plays, const struct search_op *option);
/* How much closer the operation brings the balances to those observed by a read that began by
 * `limit`, or required by a withdrawal. Above 0 is closer; 0 is no change. */
int64_t search_heuristic_paid(const struct search_ops *plays, const struct search_op *option,
                              uint64_t limit);

#endif
