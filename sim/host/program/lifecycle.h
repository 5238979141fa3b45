/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The life cycle of services, as in Docker Compose: start order, one-shot programs, and exits that
 * a restart policy repairs.
 *
 * A group is a service if it has `image`, `after`, `healthcheck`, `oneShot` or the restart policy
 * `always`, or if another group names it in `after`. The startup phase (startup.h) awaits all
 * services. Other groups behave as if this module did not exist.
 *
 * A workload is a group with `oneShot: true` whose completion no other group awaits. Its exit
 * status is a check. A run without load ends when all its workloads have completed,
 * unless it has test templates. */
#ifndef SQUALL_SIM_LIFECYCLE_H
#define SQUALL_SIM_LIFECYCLE_H

#include "sim/base/signature.h"
#include "sim/spec/lifecycle.h"
#include "squall.h"

struct node;
struct part_observer;
struct world;

/* An exit that would have failed process.runs without a restart policy. */
struct lifecycle_failure {
    const char *text;
    struct signature signature;
};

/* ------------------------------------------------------------------------------- for the model */

/* The time in which the node must become ready. */
int64_t lifecycle_ready_timeout_ns(struct sq_env *env);
/* The node's health check may need this long. Raises the default of `readyTimeout` to it. */
void lifecycle_allow(struct sq_env *env, int64_t ns);
/* The node's health has changed. */
void lifecycle_on_health(struct sq_env *env, bool is_healthy);
/* How long a node without readiness conditions must run before it counts as started. */
int64_t lifecycle_settle_ns(struct sq_env *env);
/* The name of a group that has not started, and awaits this condition of the node; NULL: none. */
const char *lifecycle_waiter(struct sq_env *env, enum spec_after condition);
/* True if the startup phase waits for the node to complete. */
bool lifecycle_must_complete(struct sq_env *env);
/* Call at each boot, before the node mounts its disk. */
void lifecycle_on_boot(struct sq_env *env);
/* True from the first start of a container until the hooks of `postStart` have ended. */
bool lifecycle_owes_hooks(struct sq_env *env);
void lifecycle_on_hooks_done(struct sq_env *env);
/* The node has failed to start. True: it is an optional dependency, and nothing awaits it now. */
bool lifecycle_give_up(struct sq_env *env);
bool lifecycle_is_given_up(struct sq_env *env);
/* True if an exit now makes Compose regard the node as a dependency that has failed to start. */
bool lifecycle_ends_wait(struct sq_env *env);
/* The node listens on a port. */
void lifecycle_on_listen(struct sq_env *env);
/* The node sends a packet to another node. */
void lifecycle_on_contact(struct sq_env *env);
bool lifecycle_has_shared_volume(struct sq_env *env);
/* True if an exit with status 0 is a completion. */
bool lifecycle_can_complete(struct sq_env *env);
/* True for a job that runs again after a power loss, that no group waits for, and that its
 * restart policy will not retry. */
bool lifecycle_ignores_status(struct sq_env *env);
[[noreturn]] void lifecycle_complete(struct sq_env *env);
/* Advice for a failure of the node, as text that follows a clause; "": there is none. */
const char *lifecycle_hint(struct sq_env *env);
/* Call before an exit fails process.runs. A workload does not run again after that. */
void lifecycle_on_failure(struct sq_env *env);
/* The program has exited with status 0. Call it before any question about that exit. */
void lifecycle_on_zero_status(struct sq_env *env);
/* True after such an exit of a container, which Docker's policy `on-failure` does not restart. */
bool lifecycle_is_exit_final(const struct node *node);
/* True if the restart policy gives the node another try, so that a failed exit is no violation. */
bool lifecycle_can_retry(struct sq_env *env);
/* Ends the node's process, and keeps a copy of the failure in case the node never recovers. */
[[noreturn]] void lifecycle_retry(struct sq_env *env, const struct lifecycle_failure *failure);

/* ------------------------------------------------------------------------------ for the engine */

/* Call before any node boots. Sets world->lifecycle and world->is_unchecked. */
void lifecycle_begin(struct world *world);
bool lifecycle_is_service(const struct node *node);
/* True for a workload that boots at time 0, because nothing in the startup phase needs it. */
bool lifecycle_starts_late(const struct node *node);
/* True if the startup phase lasts until the node is ready. */
bool lifecycle_is_awaited(const struct node *node);
/* True if the node is permanently down, because it has completed, or has failed as a workload. */
bool lifecycle_has_completed(const struct node *node);
/* True for a completed node whose files count as synced, and that no fault selects. Only the power
 * loss just after the installation (OUTAGE_FRESH) hits set-up jobs. */
bool lifecycle_is_beyond_faults(const struct node *node);
/* Call after a power loss has hit the node. A set-up job may then run again. */
void lifecycle_on_power_loss(const struct node *job);
/* True if the node has completed at least once, and has not failed since. */
bool lifecycle_has_succeeded(const struct node *node);
/* True if `test` holds for each member that the node's `after` names. */
typedef bool lifecycle_condition(struct node *node, enum spec_after condition, const void *context);
bool lifecycle_dependencies_meet(const struct node *node, lifecycle_condition *test,
                                 const void *context);
/* True if the conditions of `after` hold. `unready` has the nodes that are not ready. */
bool lifecycle_may_start(const struct node *node, const struct node_set *unready);
/* The node's latest exit that was retried; NULL: there was none. */
const struct lifecycle_failure *lifecycle_last_failure(const struct node *node);
const struct lifecycle_failure *lifecycle_copy_failure(struct world *world,
                                                       const struct lifecycle_failure *failure);
/* True if the node has listened on a port in this run. */
bool lifecycle_has_listened(const struct node *node);
/* A power loss has discarded data before the writeback of the first boot's files. */
void lifecycle_on_early_loss(const struct node *node);
/* Call when the node has gone down by itself. */
void lifecycle_on_exit(struct node *node);
/* A pod has succeeded, or has failed and will not be replaced. */
void lifecycle_on_pod_success(struct node *main);
void lifecycle_on_pod_failure(struct node *main);
/* Call at time 0. */
void lifecycle_start(struct world *world);
/* True if a workload has not completed yet. */
bool lifecycle_awaits_workload(const struct world *world);
/* Reports unfinished workloads, and a run that has checked nothing. */
void lifecycle_finish(struct world *world);
/* The observations for the same parts (sim/spec/part.h). */
void lifecycle_observe(const struct world *world, const struct part_observer *observer);

#endif
