/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records a run as a chronicle. An operation's index is its id in the run. Keys of the first node
 * group are numbers. Those of another group are "GROUP/7", because they are different objects. */
#ifndef SQUALL_ANALYSIS_RECORD_H
#define SQUALL_ANALYSIS_RECORD_H

#include "analysis/history/chronicle.h"
#include "sim/spec/run.h"

/* Ids must come dense and in order. */
void record_on_invoke(struct chronicle *chronicle, const struct run_spec *spec,
                      const struct sq_operation *operation);
void record_on_complete(struct chronicle *chronicle, const struct sq_operation *operation);
/* Does the response to a request of steps have the results of each step, and nothing else? */
bool record_is_whole(const struct sq_operation *operation);

#endif
