/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the final state of stores that serve every side of a partition and merge afterwards. It
 * checks the state after all updates have propagated, and not individual reads.
 *
 *   lost         an element certainly added, and never taken, is missing from a final read
 *   unexpected   an element is present that was never added
 *   repeated     one read has an element twice
 *   back         an element is present again, although it was taken before the end
 *   wrong-sum    a counter is not the sum of its additions
 *
 * Two clients may take the same element on two sides. Such stores allow this by design, and it is
 * counted. An operation of unknown outcome took effect at most once. A key whose steps cannot be
 * checked against each other is skipped. */
#ifndef SQUALL_ANALYSIS_EVENTUAL_H
#define SQUALL_ANALYSIS_EVENTUAL_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

/* Operations from index `end` on read the final state, either whole or by taking elements until
 * none is left. `finding` must be initialised and empty.
 * `repeated` has the indices of the reads that a later one replaces, or is NULL. */
void eventual_judge(const struct op_history *op_history, uint32_t end, const struct map *repeated,
                    struct finding *finding);

#endif
