/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records a run as a op_history. An operation's index is its id in the run. Keys of the first node
 * group are numbers. Those of another group are "GROUP/7", because they are different objects. */
#ifndef SQUALL_ANALYSIS_RECORD_H
#define SQUALL_ANALYSIS_RECORD_H

#include "analysis/history/op_history.h"
#include "sim/spec/run.h"

/* Ids must come dense and in order. */
void record_on_invoke(struct op_history *op_history, const struct run_spec *spec,
                      const struct sq_operation *operation);
void record_on_complete(struct op_history *op_history, const struct sq_operation *operation);
/* Does the response to a request of steps have the results of each step, and nothing else? */
bool record_is_whole(const struct sq_operation *operation);

#endif
