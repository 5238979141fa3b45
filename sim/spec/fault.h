/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A fault, part of run_spec: its schedule, targets and effect. The words, keys and functions of
 * each fault are in fault.def. */
#ifndef SQUALL_SPEC_FAULT_H
#define SQUALL_SPEC_FAULT_H

#include "sim/base/dist.h"
#include "sim/base/node_set.h"
#include "sim/spec/client.h"
#include "sim/spec/fault_traits.h"
#include "squall.h"

enum spec_fault_kind {
#define FAULT_KIND(kind, name, actions, is_usual) SPEC_##kind,
#include "sim/spec/fault.def"
};

enum spec_fault_action {
#define FAULT(action, ...) SPEC_ACTION_##action,
#include "sim/spec/fault.def"
};

/* True for the actions that stop a process and start it again without a duration. */
static inline bool spec_is_restart(enum spec_fault_action action)
{
    return fault_traits[action].life == FAULT_LIFE_RESTART;
}

static inline bool spec_changes_members(enum spec_fault_action action)
{
    return fault_traits[action].life == FAULT_LIFE_MEMBERSHIP;
}

/* True for the actions that go through the API server, and last until Kubernetes has done them. */
static inline bool spec_is_pod_operation(enum spec_fault_action action)
{
    return fault_traits[action].life == FAULT_LIFE_POD;
}

/* True for the actions that discard unsynced data, and keep the rest of the disk. */
static inline bool spec_is_power_loss(enum spec_fault_action action)
{
    return fault_traits[action].life == FAULT_LIFE_POWER_LOSS;
}

/* True for the actions that take a node away with its synced data, and leave it without a
 * replacement. */
static inline bool spec_removes_node(enum spec_fault_action action)
{
    const bool stops = fault_traits[action].life == FAULT_LIFE_KILL || spec_is_power_loss(action);
    return stops && fault_traits[action].needs != FAULT_NEEDS_PODS;
}

/* The values of the key `to`. */
enum spec_rollout_version { SPEC_ROLLOUT_CURRENT, SPEC_ROLLOUT_UPGRADE, SPEC_ROLLOUT_ORIGINAL };

enum spec_mode {
    SPEC_MODE_ONE,
    SPEC_MODE_ALL,   /* all selected nodes together */
    SPEC_MODE_EACH,  /* every selected node by itself, each with its own timing and stream */
    SPEC_MODE_FIXED, /* `value` nodes */
    SPEC_MODE_FIXED_PERCENT,
    SPEC_MODE_RANDOM_MAX_PERCENT,
    SPEC_MODE_MINORITY, /* a random number below half, at least 1 */
    SPEC_MODE_MAJORITY, /* the smallest majority */
    SPEC_MODE_ROLLING,  /* all selected nodes, one batch after the other in order of index */
};

struct spec_selector {
    struct node_set nodes; /* candidates; node_set_all() = any */
    /* regions that are the whole selection, bit = index; a network fault on all nodes of a region
     * also affects its clients */
    uint64_t regions;
    enum sq_role role; /* SQ_ROLE_NONE = any; evaluated at injection */
    /* only the last targets of the fault with this name, or SPEC_AS_EVENT; NULL = any */
    const char *as;
    const char *except; /* likewise, but these nodes are left out */
};

#define SPEC_AS_EVENT "event" /* the node whose event triggered the fault */

enum spec_event_kind {
    SPEC_EVENT_NONE,
    SPEC_EVENT_PROBE, /* trace->sometimes */
    SPEC_EVENT_ROLE,  /* a node takes another role */
    SPEC_EVENT_SEEN,  /* trace->see */
    SPEC_EVENT_FSYNC, /* an fsync of a file begins */
    SPEC_EVENT_IO,    /* a file or a name has been changed, or is being synced */
    SPEC_EVENT_RESTART,
    SPEC_EVENT_ACKNOWLEDGED, /* the node's acknowledgement of an update has reached a load */
    SPEC_EVENT_DISK_ERROR,   /* a fault fails a disk call */
    SPEC_EVENT_MESSAGE,      /* a real program reaches a step (step.h) */
    SPEC_EVENT_COMMAND,      /* a random moment of an operator's command */
};

/* The calls of SPEC_EVENT_IO, in the order of the key `when.calls`. */
enum spec_io_call {
    SPEC_CALL_WRITE,
    SPEC_CALL_TRUNCATE,
    SPEC_CALL_CREATE,
    SPEC_CALL_RENAME,
    SPEC_CALL_REMOVE,
    SPEC_CALL_FSYNC,
};

/* Which unsynced data survives a power loss. */
enum spec_survival {
    SPEC_SURVIVAL_DRAWN, /* one of the others, at random */
    SPEC_SURVIVAL_NOTHING,
    SPEC_SURVIVAL_EVERYTHING,
    SPEC_SURVIVAL_SUBSET, /* a random subset, with torn sectors */
    SPEC_SURVIVAL_CHOSEN, /* the state of this number: disk_states */
};

/* Images that a fault with is_every_io leaves after each I/O: nothing, everything, two subsets. */
#define SPEC_CRASH_IMAGES 4

/* A node event that triggers a fault. */
struct spec_event {
    enum spec_event_kind kind;
    uint32_t
        what; /* ROLE: enum sq_role, SEEN: enum sq_see; IO: bits of enum spec_io_call, 0: all */
    const char
        *name; /* PROBE: its name; FSYNC, IO: glob of file names; others: as in the scenario */
    struct spec_selector selector; /* whose events count */
    uint64_t count;                /* which occurrence triggers, from 1 */
    uint32_t further_io_max;       /* it then waits for up to this many I/O calls of that node */
    struct dist ignore_for;        /* at the start and after each injection */
    int64_t after_ns;
    bool is_repeated; /* rearmed when the fault ends */
    /* MESSAGE: `name` is a glob of kinds of request, and `what` has bits of enum step_point. */
    const struct node_set *peers; /* NULL: any node or load */
    int64_t mean_wait_ns; /* not 0: steps or kinds of I/O count at random, each equally often */
    bool is_distinct;     /* each step or disk site (sim/fault/io_sites.h) counts only once */
    bool is_numbered;     /* `crashAt`: the run's number replaces `count` */
    int64_t wrap_ns;      /* not 0: from then on, a `count` beyond the sites so far wraps around */
};

enum spec_direction {
    SPEC_DIRECTION_BOTH,
    SPEC_DIRECTION_TO,   /* only from the selected nodes to the target */
    SPEC_DIRECTION_FROM, /* only from the target to the selected nodes */
};

struct spec_port_range {
    uint16_t first;
    uint16_t last;
};

/* Loss in bursts, by Gilbert and Elliott: a link is good or bad. Probabilities out of 2^32 for each
 * message, as those of `loss gemodel` of tc-netem(8). */
struct spec_bursts {
    uint64_t to_bad;
    uint64_t to_good;
    uint64_t loss_bad;
    uint64_t loss_good;
};

/* Messages that skip a delay and so overtake others, like `reorder` of tc-netem(8). */
struct spec_reorder {
    uint64_t probability; /* 0: none */
    uint64_t correlation;
    uint64_t gap; /* at most one in this many messages */
};

/* How a partition divides the selected nodes among themselves, as in Jepsen. */
enum spec_shape {
    SPEC_SHAPE_NONE, /* undivided: they are isolated from the other nodes */
    SPEC_SHAPE_HALVES,
    SPEC_SHAPE_BRIDGE, /* halves, and one node that both of them see */
    SPEC_SHAPE_RING,   /* each sees a majority, and no two the same one */
};

/* How wall-clock time is corrected after the clocks were stopped. */
enum spec_catch_up {
    SPEC_CATCH_UP_JUMP, /* immediately; the monotonic clock omits the stopped time */
    SPEC_CATCH_UP_SLEW, /* both clocks run faster until they catch up */
    SPEC_CATCH_UP_NONE, /* it stays behind */
};

enum spec_io_method {
    SPEC_IO_READ = 1,
    SPEC_IO_WRITE = 2,
    SPEC_IO_SYNC = 4,
    SPEC_IO_OPEN = 8,
    SPEC_IO_DIRECTORY = 16, /* create, remove, rename, sync_dir */
};

/* How far a fault got in a run. With several injections, the furthest counts. */
enum fault_reach {
    FAULT_WAITED,      /* never due, or disabled at random for this seed */
    FAULT_DREW_NOBODY, /* due, but a random fraction selected no node */
    FAULT_NO_NODE,     /* none of the selected nodes was up, or had the role */
    FAULT_NO_TARGET,   /* no node was on the other side */
    FAULT_NO_LINK,     /* no link joined the two sides */
    FAULT_BEGAN,
    FAULT_FOUND_FILE,   /* IOChaos: a matching file existed or was requested */
    FAULT_UNUSED_NODES, /* NodeChaos: its nodes neither sent nor received anything in the run */
    FAULT_KEPT_ALIVE,   /* IDLE_DROP: only keepalive probes kept a connection from being idle */
    FAULT_REACH_COUNT
};

/* Statistics of one fault in a run. Digests do not cover them. */
struct fault_count {
    uint64_t began; /* number of injections */
    /* items that it could have affected while active: messages on its links, disk calls, clock
     * reads, work, operations, nodes ... */
    uint64_t passed;
    uint64_t changed; /* ... and the items that it did affect */
    enum fault_reach reach;
};

#define SPEC_CODE_FILE_SIZE   48
#define SPEC_PAUSE_PLACES_MAX 64

/* An instruction of a real program. */
struct spec_code_place {
    char file[SPEC_CODE_FILE_SIZE]; /* the name of the executable, or the soname of a library */
    uint64_t offset;                /* as in the file's symbol table */
};

struct spec_mixed; /* mix.h */

struct spec_fault {
    const char *name;
    enum spec_fault_kind kind;
    enum spec_fault_action action;
    enum spec_mode mode;
    uint32_t mode_value; /* FIXED: nodes; percents: 0..100 */
    bool has_preferred;  /* the target is `preferred` whenever the selector allows it */
    sq_node preferred;
    struct spec_selector selector;
    /* NetworkChaos: the other side. Default: all other nodes (partition), or all linked to an
     * affected node (others). Clients are isolated only with `clients`.
     * JOIN, LEAVE: the nodes that may run the command */
    struct spec_selector target;
    bool has_target;
    bool targets_clients; /* links between selected nodes and clients are affected too */
    enum spec_direction direction;
    enum spec_shape shape; /* PARTITION */
    uint32_t port_count;   /* 0: the network fault affects all traffic */
    const struct spec_port_range *ports;
    /* Schedule: once at `at_ns`, once after an event in [from, until), or as a renewal process in
     * [from, until): wait `every`, inject, stay active for `duration`, and repeat. */
    bool has_at;
    bool has_no_end;
    int64_t at_ns;
    struct spec_event when;
    struct dist every;
    bool is_every_start; /* `every` is measured from start to start, not from end to start */
    int64_t from_ns;
    int64_t until_ns;
    struct dist duration; /* 0: instantaneous (kill: permanent if has_no_end) */
    /* Effect: */
    struct dist delay;    /* DELAY, IO_LATENCY: added */
    uint64_t probability; /* LOSS, CORRUPT, DUPLICATE, IO_FAULT, LOST_FSYNC, BIT_ROT, IO_LATENCY,
                             MALLOC: per operation */
    /* LOSS, CORRUPT, DUPLICATE, DELAY: correlation with the link's previous sample, out of 2^32 */
    uint64_t correlation;
    struct spec_bursts bursts;   /* LOSS, when loss_bad > 0: in place of the probability */
    struct spec_reorder reorder; /* DELAY */
    int64_t bandwidth;           /* BANDWIDTH: bytes/s */
    enum sq_status error;        /* IO_FAULT: SQ_E_IO or SQ_E_NOSPC */
    uint32_t methods;            /* enum spec_io_method bits */
    const char *path;            /* glob of file names */
    int64_t clock_offset_ns;
    int64_t clock_drift_ppm;
    bool jumps_monotonic;        /* the monotonic clock has the offset as well ... */
    bool keeps_date;             /* ... and the wall clock does not */
    int64_t strobe_ns;           /* STROBE: interval at which the offset is switched */
    enum spec_catch_up catch_up; /* STOP, SUSPEND */
    uint32_t slowdown_milli;     /* CPU: 3000 = three times slower */
    uint32_t limit;              /* CONNECTIONS. SCALE: of the loads' keys; 0: none */
    bool has_size;               /* MEMORY: memory_size applies instead of headroom_bytes */
    bool is_size_ratio;          /* MEMORY: memory_size is in millionths of the host's memory */
    uint32_t factor; /* millionths. CAPACITY: at most 1000000, SCALE: at most 100000000 */

    const char *command;  /* JOIN, LEAVE: a name from the option `commands`; NULL: none */
    const char *signal;   /* SIGNAL: its name ... */
    int64_t signal_value; /* ... its value at injection ... */
    bool has_end_value;   /* ... and whether signal_end_value is sent at the end */
    const bool *loads;    /* SCALE, POLICY: which, by index; NULL: none */
    const bool *groups;   /* POLICY: whose calls, by index; NULL: none */
    /* POLICY: for each of `loads`, its policy with the fault's changes */
    const struct spec_client *load_policies;
    const struct spec_client *const *group_policies; /* the same of `groups`: one for each of the
                                                        group's clients */
    uint32_t batch; /* ROLLING: nodes at a time, or a percentage of those selected */
    bool is_batch_percent;
    int64_t interval_ns; /* ROLLING: from the end of one batch to the next */

    /* POWER_LOSS: the seed number selects the I/O to crash after, and the surviving data. */
    bool is_every_io;
    bool is_every_state; /* ... in one history that all seeds share (run_spec.has_one_history) */
    enum spec_survival survival; /* POWER_LOSS */

    const char *const *patterns; /* DNSChaos: normalized globs of names; none: all names */
    uint32_t pattern_count;

    bool has_pauses; /* STALL: threads also wait inside computation */
    /* STALL: if there are any, threads wait only there */
    const struct spec_code_place *pause_places;
    uint32_t pause_place_count;

    /* The values of the keys that fault.def declares. */
#define FAULT_KEY(field, ...) int64_t field;
#include "sim/spec/fault.def"

    bool is_swarm; /* enabled or disabled at random for each seed */
    /* out of 2^32: maximum of a random per-seed factor that scales its frequency, delay and
     * probability; 0: no scaling */
    uint64_t strength;
    const struct spec_mixed *mixed; /* NULL: the fault is not part of the fault mix */
    bool is_trigger;                /* recovery test: the control run omits it */
    struct spec_place place;
};

#endif
