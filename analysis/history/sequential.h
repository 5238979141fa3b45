/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks sequential consistency (Lamport 1979): one order of all operations must respect each
 * client's order and explain every response. Unlike in linearizability.h, real time is ignored. All
 * keys are checked together, because each key may be consistent while the whole history is not. */
#ifndef SQUALL_ANALYSIS_SEQUENTIAL_H
#define SQUALL_ANALYSIS_SEQUENTIAL_H

#include "analysis/history/linearizability.h"

/* `finding` is initialised, and empty. The budget is for all operations together; is_strict_fail
 * must be false. */
void sequential_judge(const struct op_history *op_history,
                      const struct linearizability_options *options, struct finding *finding);

#endif
