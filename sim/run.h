/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs one simulation, from boot to audit. A world (the simulation state) is created once per
 * process and reused for many seeds; world_reset keeps its memory warm. Several worlds may
 * coexist. */
#ifndef SQUALL_SIM_RUN_H
#define SQUALL_SIM_RUN_H

#include "sim/core/world.h"

struct world *world_new(void);
void world_free(struct world *world);
/* Ends the previous run, and returns the spec that an observer of the next one must read. That is a
 * copy if the run can move its time limit (sim/fault/deadline.h). */
const struct run_spec *world_adopt_spec(struct world *world, const struct run_spec *spec);
/* Prepares a run: nodes boot at time 0, and loads start as the spec specifies. `observer` and
 * `spec` must outlive the run. A later reset or world_free does not access them. */
void world_reset(struct world *world, const struct run_spec *spec, uint64_t seed,
                 const struct sq_observer *observer);
/* Runs only the startup phase (sim/host/program/startup.h). True: the run is paused before the
 * first event of time 0, and `own_seed` may be set to another seed of the same boot. */
bool world_boot(struct world *world);
/* A paused case continues with the renewal of `spec`. Before spec_case_start_ns, that may be
 * another case of the same outage test. */
void world_set_case(struct world *world, const struct run_spec *spec);
/* Runs until the time limit, `until_ns` (INT64_MAX: no other bound), or event `until_event`
 * (UINT64_MAX: none). Does nothing if a bound has already passed. Call it again to continue: a run
 * in pieces equals a run in one call. A run that has ended does not change.
 *
 * A run whose virtual time stops advancing (steps_max) is ended. The observer is notified that the
 * invariant "engine.time-advances" is violated. */
enum world_end world_run(struct world *world, int64_t until_ns, uint64_t until_event);
/* Closes the history (open operations become INFO). Once, after the last world_run. */
void world_finish(struct world *world);
/* Ends the nodes and their processes, unobserved. world_reset and world_free do that too. */
void world_stop(struct world *world);

/* Replaces world_finish, so that a user can inspect the nodes. From now on no fault begins or ends,
 * the loads start no operation, the observer hears nothing, and time.cpuLimit restarts. */
void world_hold(struct world *world);
/* Fires the next event of a held run, whatever its limits. False: none is due by `until_ns`. */
bool world_fire_held(struct world *world, int64_t until_ns);

#endif
