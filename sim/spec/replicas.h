/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a scenario says about the replicas of real programs: the option `replicas`, the keys of
 * `faultModel` about failovers, and the checks that use them. */
#ifndef SQUALL_SPEC_REPLICAS_H
#define SQUALL_SPEC_REPLICAS_H

#include "sim/spec/check_kind.h"
#include "sim/spec/program.h"

/* The seeds of the fault mix that end with a failover. The period has no factor in common with
 * the cycle of mix_seeds.def, so a failover follows each kind of seed. */
#define SPEC_FAILOVER_PERIOD 7
#define SPEC_FAILOVER_SEED   3
/* `faultMix.skip` takes it. Every other one of those failovers follows a partition and an action.
 */
#define SPEC_FAILOVER_HASTY "failover-after-action"

/* The keys of the option `replicas`, and the choices of the first. */
enum spec_replicas_key { SPEC_REPLICAS_HOLD, SPEC_REPLICAS_DELAY, SPEC_REPLICAS_EXCEPT };
enum spec_hold { SPEC_HOLD_AUTO, SPEC_HOLD_ALL, SPEC_HOLD_QUORUM, SPEC_HOLD_NONE };

struct spec_replica {
    enum spec_hold hold;
    int64_t delay_ns;
};

enum spec_promise { SPEC_PROMISE_BY_PROTOCOL, SPEC_PROMISE_GIVEN, SPEC_PROMISE_DECLINED };

struct spec_failover {
    enum spec_promise promise;
    bool is_in_mix;        /* the fault mix may kill the group's leader */
    bool may_be_hasty;     /* it may also partition that leader just before */
    uint32_t write_copies; /* 0: not declared */
    int64_t timeout_ns;    /* in which the group detects a failure; 0: not declared */
    struct node_set never_leading;
};

/* The settings of the node with this name. */
struct spec_replica spec_replica_of(const struct spec_program *program, const char *node);
/* True if the scenario lists a check with CHECK_OF_REPLICAS. */
bool spec_lists_replica_check(const struct run_spec *spec);
/* False for the runs that only measure, and for those without real programs. */
bool spec_examines_replicas(const struct run_spec *spec);

#endif
