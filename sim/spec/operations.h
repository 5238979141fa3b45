/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The operations that a search counts: failovers, catch-ups, snapshot installations and the
 * commands of faults. A run has a metric for each one that it could have seen. */
#ifndef SQUALL_SIM_OPERATIONS_H
#define SQUALL_SIM_OPERATIONS_H

#include "sim/spec/cluster.h"
#include "sim/spec/mix.h"
#include "sim/spec/program.h"
#include "sim/spec/replicas.h"

/* The name of the operation follows. */
#define OPERATION_METRIC_ALL "operation: "
#define OPERATION_METRIC_HIT "operation hit: " /* those during which a fault began */
#define OPERATION_METRIC_OK  "operation ok: "  /* the commands that succeeded */

#define OPERATION_FAILOVER "failover"
#define OPERATION_CATCH_UP "catch-up on missed writes"
#define OPERATION_SNAPSHOT "snapshot installation"
#define OPERATION_COMMAND  "action " /* its name follows */

#define OPERATION_PROBE_STARTED   "snapshot.started"
#define OPERATION_PROBE_INSTALLED "snapshot.installed"

/* Commands, changes of the load and repairs are no faults inside an operation. */
static inline bool operation_is_disturbed_by(const struct spec_fault *fault)
{
    return fault->kind != SPEC_APP_CHAOS && fault->kind != SPEC_LOAD_CHAOS &&
           !spec_mix_is_repair(fault);
}

static inline bool spec_runs_command(const struct run_spec *spec, const struct spec_fault *fault)
{
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec};
         fault->action == SPEC_ACTION_SIGNAL && spec_next_part(&at);) {
        is_found |= spec_has_command(at.part, fault->signal);
    }
    return is_found;
}

/* True if a group has `failover: false`, and none promises a failover. */
static inline bool spec_has_fixed_leaders(const struct run_spec *spec)
{
    bool is_declined = false;
    for (uint32_t i = 0; spec->failovers != NULL && i < spec->group_count; i++) {
        if (spec->failovers[i].promise == SPEC_PROMISE_GIVEN) {
            return false;
        }
        is_declined |= spec->failovers[i].promise == SPEC_PROMISE_DECLINED;
    }
    return is_declined;
}

#endif
