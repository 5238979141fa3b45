/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The deadline of an outage test with `within: auto`. It moves while the faults keep a node
 * stopping, backing off or starting, and the time limit of the run moves with it. Each case has
 * its own copy of the spec, in which the engine and the observers find the current times. */
#ifndef SQUALL_SIM_FAULT_DEADLINE_H
#define SQUALL_SIM_FAULT_DEADLINE_H

#include "sim/core/world.h"
#include "sim/spec/outage.h"

struct deadline {
    struct run_spec spec;
    struct spec_outage outage;
};

/* Returns the copy with the planned times, or `spec` itself if the run cannot change them. `spec`
 * may be the copy of any earlier run. */
const struct run_spec *deadline_init(struct deadline *deadline, const struct run_spec *spec);
/* Call at time 0 of every run. */
void deadline_start(struct deadline *deadline, struct world *world);
/* Replaces the fault and the renewal, and keeps the times. */
void deadline_set_case(struct deadline *deadline, const struct run_spec *spec);
/* Draws the duration of a fault. The seed that runs to its full length gets the longest outage,
 * because only it can show that a rare caller has given up. */
int64_t deadline_duration_ns(const struct world *world, const struct spec_fault *fault,
                             struct rng *rng);
/* Moves the time limit of the run. */
void deadline_set_limit(struct deadline *deadline, struct world *world, int64_t limit_ns);

#endif
