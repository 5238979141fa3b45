/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exits of a server that do not fail process.runs, because its restart policy heals them:
 *
 *   - an exit with status 0, if the policy also restarts after a success;
 *   - an exit with an error while a dependency is still starting;
 *   - with `system.healedExits: tolerate`, any other exit with an error.
 *
 * A crash is never healed. A node that has exited with an error must be stable at the end of the
 * run, for which services.h waits. So must one that ran steadily until the first fault, and has
 * since exited with status 0 after a shorter life. lifecycle.h handles jobs, and exits before
 * time 0. */
#ifndef SQUALL_SIM_HEALING_H
#define SQUALL_SIM_HEALING_H

#include "sim/host/node.h"
#include "sim/host/program/lifecycle.h"

/* The state of one node, which services.c stores. */
struct healing {
    struct node_set refusers; /* the peers that refused the latest connection of... */
    uint32_t refused_incarnation;
    uint32_t waiting_incarnation; /* the latest that exited after such a refusal */
    uint32_t healed_incarnation;  /* the latest whose exit was healed */
    uint32_t late_errors;         /* exits with an error after the time limit */
    /* The latest exits in a row that had the same error, without a fault or a broken dependency. */
    uint32_t repeats;
    int64_t repeated_from_ns;
    bool has_met_fault;
    int64_t fault_ns;       /* when the latest fault of the run began */
    int64_t calm_uptime_ns; /* the longest life that ended with an error, and in which none began */
    int64_t cycle_ns;       /* the same for the status 0 */
    int64_t steady_ns;      /* its uptime at the first fault; 0: it was recycling itself by then */
    bool quits_early;       /* its latest exit with status 0 came sooner than that */
    const struct lifecycle_failure *failure; /* the latest exit with an error; NULL: none */
};

/* ------------------------------------------------------------------------------- for the model */

/* The statuses are those of wait(2). */

/* Also true for the status 128+N, with which a shell or an init process reports its child's crash.
 */
bool healing_is_crash(int status);
bool healing_covers(struct sq_env *env, int status);
/* True if `healedExits: tolerate` would cover the exit. */
bool healing_could_cover(struct sq_env *env, int status);
/* Call for each completion and each covered exit with status 0, even before time 0. */
void healing_on_success(struct sq_env *env, bool is_completion);
/* Reports a covered exit, and ends the node's process. */
[[noreturn]] void healing_restart(struct sq_env *env, int status,
                                  const struct lifecycle_failure *failure);
/* Text that follows a clause, and names a peer that has refused the node; "": none has. */
const char *healing_name_refuser(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

void healing_on_connect(struct node *node, sq_node peer, bool is_accepted);
/* Call before each injection of a fault, whichever node it affects. */
void healing_on_fault(const struct node *node);
/* Notes the restart of a service or container. `verb` and `cause` form a clause. */
void healing_note_restart(const struct node *node, const char *verb, const char *cause);
/* The uptime that shows that exits after this long are not periodic. It also applies to pods. */
int64_t healing_proof_ns(int64_t life_ns);
/* True if the node has exited with an error or too early, and has not run for long enough since. */
bool healing_is_unstable(const struct node *node);
/* True if its starts have had one error for so long that the run need not wait for it. */
bool healing_is_stuck(const struct node *node);
/* The time that the node may need beyond its `readyTimeout`, to return and to prove stable. */
int64_t healing_delay_ns(const struct node *node);
/* Call at the end of the run. Fails process.runs if the node keeps exiting. */
void healing_report_loop(struct node *node);

#endif
