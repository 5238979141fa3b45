/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which requests of a load to programs succeeded, and when the last one did. These are the
 * observations for the parts `load` and `request` (sim/spec/part.h). */
#ifndef SQUALL_SIM_LOAD_TALLY_H
#define SQUALL_SIM_LOAD_TALLY_H

#include "sim/spec/part.h"
#include "squall_check.h"

struct load_tally;
struct world;

/* NULL: the run has no programs. The tally belongs to the world's arena. */
struct load_tally *load_tally_new(struct world *world, uint32_t load);
/* `request`: the index of an HTTP request in the load's `requests`. */
void load_tally_add(struct load_tally *tally, const struct sq_operation *operation,
                    uint32_t request);
/* Call at the end of the run. `quiet_ns` is when the last fault ended. A request's value is its
 * number of successes or, if there are none, minus its number of failures. */
void load_tally_observe(const struct load_tally *tally, int64_t quiet_ns,
                        const struct part_observer *observer);

#endif
