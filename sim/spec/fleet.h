/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fleet, part of run_spec: machine failures and repairs, and the services that depend on
 * them. */
#ifndef SQUALL_SPEC_FLEET_H
#define SQUALL_SPEC_FLEET_H

#include "sim/base/dist.h"
#include "sim/spec/place.h"

#include <stddef.h>

/* The fleet is a set of machines that fail and are repaired, whatever runs on them. It determines
 * when machines are available. Service availability is derived separately. */
enum spec_estimator {
    SPEC_ESTIMATOR_AUTO, /* exact when it can be, else is, else restart */
    SPEC_ESTIMATOR_EXACT,
    SPEC_ESTIMATOR_CRUDE,
    SPEC_ESTIMATOR_IS, /* importance sampling: balanced failure biasing on the jump chain */
    SPEC_ESTIMATOR_RESTART,
    SPEC_ESTIMATOR_DECOMPOSE, /* with the real code, in episodes around each transition */
};

/* How `needed` changes with the number of nodes. */
enum spec_quorum_rule { SPEC_QUORUM_FIXED, SPEC_QUORUM_MAJORITY, SPEC_QUORUM_ALL };

/* A service is up while at least `needed` machines are available and, if it has a failover time, a
 * leader is known. */
struct spec_service {
    const char *name;
    uint32_t needed;     /* 1 .. machines */
    int64_t failover_ns; /* mean time until the next leader is known, exponential; 0: no leader */
    struct spec_place place;
    bool is_observed; /* `needed` is only the default, which episodes replace */
    enum spec_quorum_rule rule;
};

#define SPEC_EPISODES_MAX 10000 /* per seed */

/* The ways in which a machine of the first group fails. */
enum spec_failure {
    SPEC_FAILURE_POWER,
    SPEC_FAILURE_PAUSE,
    SPEC_FAILURE_PARTITION,
    SPEC_FAILURE_DISK, /* a power loss, after which the disk is empty */
    SPEC_FAILURE_COUNT
};

struct spec_rate {
    int64_t mttf_ns; /* 0: it never fails */
    int64_t mttr_ns;
};

/* What the engine needs to know of one episode (sim/fault/episode_watch.h). */
struct spec_episode_run {
    int64_t at_ns;             /* the transition; 0: the run is no episode */
    int64_t earliest_ns;       /* at which the window may end early; 0: never */
    int64_t end_ns;            /* of the window */
    int64_t hold_ns;           /* for which all must have been normal, ... */
    uint64_t events_min;       /* ... and the events since the transition */
    int64_t tail_ns;           /* from the end of the window to the time limit */
    int64_t operator_after_ns; /* 0: no operator acts */
    /* The run sets these in its own copy of the spec. */
    int64_t saved_ns;    /* by which it has lowered the time limit */
    int64_t operated_ns; /* the operator's latest command */
};

/* Episodes of the real code around the fleet's transitions, and the long run that validates their
 * combined result. The machines are the nodes of the first group. */
struct spec_episodes {
    int64_t settle_ns;   /* from the preceding failures to the earliest transition */
    int64_t phase_ns;    /* the transition is uniform in this period after that; 0: immediate */
    int64_t window_ns;   /* observation time */
    int64_t wait_ns;     /* for a slow failover, before an outage counts as lasting */
    uint32_t pilot;      /* episodes of each class that decide how many it gets; 0 or >= 2 */
    uint32_t count;      /* episodes of a seed, over all classes; each class gets at least two */
    int64_t validate_ns; /* length of the run with accelerated faults; 0: none */
    int64_t validate_life_ns;         /* MTTF of a machine in that run, ... */
    int64_t validate_repair_ns;       /* ... and MTTR; all distributions are scaled equally */
    struct spec_place place;          /* of `episodes`; line 0: not given */
    struct spec_place validate_place; /* of `validate`, the same */
    bool is_settle_automatic;         /* the key is absent, so an episode may take longer */
    bool is_window_automatic;
    bool is_count_automatic; /* neither the key nor a confidence is asked for */
    bool asks_interval;      /* by `precision`, or by a threshold with a confidence level */
    bool measures_loss;      /* episodes end with reads of all written keys */
    bool tolerates_loss;
    const char *operator_command; /* NULL: none */
    int64_t operator_after_ns;
    struct spec_episode_run run;
    /* Only in the spec of an episode: all nodes are up at its end, and must work as before. */
    bool checks_return;
};

/* Replica placement and the number of nodes lost simultaneously (copysets.h). It is an alternative
 * to machines that fail and are repaired. */
enum spec_placement_policy {
    SPEC_PLACEMENT_RANDOM,   /* the replicas of a chunk are anywhere */
    SPEC_PLACEMENT_WINDOW,   /* the others are among the next `scatter` nodes of a ring */
    SPEC_PLACEMENT_COPYSETS, /* random permutations, cut into sets of replicas */
};
struct spec_placement {
    bool is_asked;
    enum spec_placement_policy policy;
    uint32_t nodes;
    uint32_t lost; /* replicas .. nodes */
    uint32_t replicas;
    uint32_t scatter;
    uint32_t chunks; /* RANDOM: replicas per node */
    uint32_t trials; /* per seed */
};

/* Groups of one kind: racks, zones, power feeds. Machine i is in group i modulo count. */
#define SPEC_GROUP_KINDS 4
struct spec_fleet_groups {
    const char *name; /* "rack" */
    uint32_t count;
    /* a group outage makes its machines unavailable, with their state intact; mean 0: groups never
     * fail on their own */
    struct dist life;
    struct dist repair;
    /* as for the fleet, but the correlated failures affect the machines of one group, which itself
     * stays up */
    uint64_t shock_share;
};

/* A machine with its own failure and repair distributions. */
struct spec_machine {
    struct dist life;
    struct dist repair;
};

/* A group of the system other than the first. Its nodes fail and are repaired independently of
 * each other and of the fleet's machines, apart from the zones that they share. */
#define SPEC_NODE_GROUPS_MAX 8
struct spec_node_group {
    const char *name;
    uint32_t group;  /* index in the run's groups, at least 1 */
    uint32_t nodes;  /* 1 .. 64 */
    uint32_t needed; /* by every service; 0 .. nodes */
    int64_t mttf_ns;
    int64_t mttr_ns;
    bool is_observed; /* as in struct spec_service */
    enum spec_quorum_rule rule;
    bool is_in_zones; /* node i is in zone i modulo their number */
    bool is_replaced; /* a Deployment moves its pods, and `mttr_ns` allows for that */
};

/* The zones as the scenario states them. `groups[0]` has their effect on the first group. */
#define SPEC_SHARED_ZONES_MAX 6 /* if further groups are in them */
struct spec_fleet_zones {
    uint32_t count; /* 0: none */
    int64_t mttf_ns;
    int64_t mttr_ns;
    int64_t replaced_ns; /* the mean time for which an outage affects a Deployment */
};

/* Something that every request needs, and of which only the availability is known. */
#define SPEC_EXTERNALS_MAX 8
struct spec_external {
    const char *name;
    uint64_t down_share; /* out of 2^32 */
    int64_t mttr_ns;
};

/* A service level objective. */
struct spec_objective {
    bool is_stated;
    bool is_by_time; /* downtime uses up its budget, and otherwise failed requests do */
    uint64_t target; /* out of 2^32 */
    int64_t period_ns;
};

/* What episodes have shown of the first group, apart from its quorum. */
struct spec_layout {
    /* While all machines are up. Further failures then ignore the roles. 0: any number of running
     * machines have one leader, or none. */
    uint32_t leaders;
    uint32_t fatal_size; /* of the smallest sets of machines whose loss is an outage; 0: none */
    uint32_t fatal_sets;
    uint32_t tried_sets; /* of that size */
};

struct spec_fleet {
    bool is_asked; /* the scenario specifies machine failures; else the rest is meaningless */
    struct spec_placement placement; /* is_asked: machines are its nodes, there is one service, and
                                        of the rest only estimator and precision mean something */
    uint32_t machines;               /* 1 .. 64; machine i is node i of the first group */
    struct dist life;                /* time to failure of a machine, from the end of its repair */
    struct dist repair;
    /* Further failures, only with the estimator decompose. SPEC_FAILURE_POWER is unset. */
    struct spec_rate failures[SPEC_FAILURE_COUNT];
    struct spec_layout layout;
    /* per-machine distributions instead of these two; each machine then has its own crew and shares
     * only groups. NULL: all are identical */
    const struct spec_machine *each;
    uint32_t crews; /* repair crews, serving groups first; 0: one per machine and group */
    /* fraction of a machine's failures that affect all running machines together (Marshall-Olkin;
     * beta factor), out of 2^32 */
    uint64_t shock_share;
    /* rho of a beta-binomial number of down machines, out of 2^32: a static model without
     * dynamics */
    uint64_t correlation;
    struct spec_fleet_groups groups[SPEC_GROUP_KINDS + 1]; /* those of count 0 end the list */
    /* each machine in turn is down for maintenance_ns, never two simultaneously; 0: never */
    int64_t maintenance_every_ns;
    int64_t maintenance_ns;
    /* Planned outages of a Kubernetes workload, only with the estimator decompose; 0: never. */
    int64_t rollout_every_ns;
    int64_t drain_every_ns;                    /* of each machine */
    const struct spec_node_group *node_groups; /* only with the estimators exact and decompose */
    uint32_t node_group_count;
    const struct spec_external *externals; /* the key `dependencies`; likewise */
    uint32_t external_count;
    struct spec_fleet_zones zones;
    struct spec_objective objective;
    bool is_replaced;      /* of the first group, as in struct spec_node_group */
    const char *pinned_to; /* the machine that all pods of the first group share; NULL: none */
    struct spec_service *services;
    uint32_t service_count; /* >= 1 */
    enum spec_estimator estimator;
    int64_t half_width_millionths; /* of the confidence interval, relative to the estimate */
    int64_t confidence_millionths;
    bool is_sequential; /* stop running seeds once all services reach that precision */
    struct spec_place precision_place; /* line 0: not given */
    uint32_t runs_min;                 /* minimum number of runs before stopping */
    struct spec_episodes episodes;     /* of the estimator decompose */
    struct spec_place place;           /* of the estimator; of `life` if none is specified */
};

/* The failure rates of the group with this index; NULL: it is the first group, or never fails. */
static inline const struct spec_node_group *spec_find_node_group(const struct spec_fleet *fleet,
                                                                 uint32_t group)
{
    for (uint32_t i = 0; i < fleet->node_group_count; i++) {
        if (fleet->node_groups[i].group == group) {
            return &fleet->node_groups[i];
        }
    }
    return NULL;
}

static inline struct spec_rate spec_rate_of(const struct spec_fleet *fleet,
                                            enum spec_failure failure)
{
    return failure == SPEC_FAILURE_POWER
               ? (struct spec_rate){dist_mean(&fleet->life), dist_mean(&fleet->repair)}
               : fleet->failures[failure];
}

#endif
