/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Node: a process on a host. Its work arrives in an inbox (messages, requests, timers, posted
 * calls) and is handled one item at a time on its main fiber, after the host's processor has spent
 * what the item costs; further fibers run where the model spawns them. What happens to a node's
 * life (crash, power loss, pause, restart, wipe) is decided elsewhere and done here. */
#ifndef SQUALL_SIM_NODE_H
#define SQUALL_SIM_NODE_H

#include "sim/base/node_address.h"
#include "sim/base/signature.h"
#include "sim/base/text.h"
#include "sim/core/net.h"
#include "sim/core/world.h"
#include "sim/host/acceptor.h"
#include "sim/host/clock.h"
#include "sim/host/cpu.h"
#include "sim/host/heap.h"
#include "sim/host/program/kernel.h"
#include "sim/host/plugin/statics.h"
#include "sim/host/supervisor.h"
#include "sim/spec/cpu_cost.h"

struct node;
struct task;

enum node_state {
    NODE_DOWN,    /* crashed, or host off */
    NODE_BOOTING, /* boot has not returned */
    NODE_UP,
};

/* A node's place in its group's cluster (sim/fault/membership.h). */
enum node_membership {
    NODE_MEMBER,
    NODE_JOINING, /* it has been started, and has not been ready yet */
    NODE_LEAVING, /* the command of its leave is running, or its program is stopping */
    NODE_SPARE,   /* it has never been started */
    NODE_LEFT,
};

enum item_kind {
    ITEM_MESSAGE,
    ITEM_REQUEST,
    ITEM_REPLY,
    ITEM_HANG_UP, /* a process that was called has died */
    ITEM_TIMER,
    ITEM_POST,
    ITEM_SIGNAL,
    ITEM_BROKEN, /* a connection */
};

/* One thing to handle. */
struct item {
    struct item *next;
    enum item_kind kind;
    struct packet *packet;                           /* MESSAGE to HANG_UP */
    uint64_t tag;                                    /* TIMER; BROKEN: the node at its other end */
    void (*run)(struct sq_env *env, void *argument); /* POST */
    void *argument;
    const char *name;          /* SIGNAL; lives as long as the spec */
    int64_t value;             /* SIGNAL; BROKEN: enum sq_status */
    enum sq_priority priority; /* of the request that it is for */
};

/* A fiber of a node. Slot 0 of node->tasks is the main one. */
struct task {
    struct node *node;
    struct fiber *fiber; /* NULL: the slot is free, or it rests */
    uint32_t slot;
    uint32_t generation;
    struct task *next_ready;
    bool is_ready;
    bool is_parked;
    bool is_resting;   /* it has nothing to do, and no stack */
    bool rests;        /* when its entry returns (sq_fiber_ops.rest) */
    bool has_permit;   /* an unpark came before the park */
    sched_handle wait; /* event that will wake it, 0 = none */
    void (*entry)(struct sq_env *env, void *argument);
    void *argument;
    enum sq_priority priority; /* of the request that it works for, and so of its calls */
    struct cpu_job job;        /* processor time that it waits for */
};

/* What a library keeps in place of a global variable (sq_mem_ops.slot). */
struct node_slot {
    struct node_slot *next;
    const void *key;
    void *value; /* NULL in each new life */
};

struct host {
    bool is_off;
    bool is_suspended; /* it hears nothing, and its nodes stand still */
    struct cpu cpu;
};

/* Allocations that fail though there is room. */
struct node_scarcity {
    uint64_t probability; /* out of 2^32 */
    struct rng rng;
    uint64_t asked; /* while it was there, and how many of them failed */
    uint64_t failed;
};

/* Of a process that its own code has ended. */
struct node_death {
    const char *how; /* name of the finding, "crash:SIGSEGV"; NULL: it is none */
    const char *text;
    const struct signature *signature; /* or NULL */
};

/* Why the code of a node is about to abort. */
struct node_last_words {
    const char *phrase;    /* from signature_phrases.h; NULL: see `assertion` */
    const char *assertion; /* "EXPRESSION (FILE:LINE)"; NULL: see `phrase` */
};

/* What nearly every event needs comes first, side by side: among thousands of nodes that is what an
 * event waits for. NODE_WARM_BYTES of it, up to the free lists of small blocks. */
struct node {
    struct sq_env env; /* first: an env is its node */
    struct world *world;
    const struct spec_group *group;
    const struct spec_program *program; /* of the group, or its own (program_options.h) */
    struct host *host;
    sq_node index;
    uint32_t life; /* changes at every crash and boot; events of another life are stale */
    enum node_state state;
    bool is_paused;
    uint32_t pauses;
    bool is_running; /* one of its fibers runs now, or node_run is looping */
    bool is_doomed;  /* crash as soon as the running fiber yields */
    bool main_busy;
    uint32_t inbox_count;
    uint32_t paid_costs; /* between time 0 and the time limit (sim/spec/cpu_cost.h) */
    struct item *inbox_first;
    struct item *inbox_last;
    struct item *current;    /* on the main fiber, or waiting for the processor */
    const char *last_signal; /* the name of the latest signal that it handled in this run */
    struct task *main;
    struct task *running;
    struct task *ready_first;
    struct task *ready_last;
    struct cpu_job main_job; /* processor time of `current` before it runs */
    struct disk *disk;
    struct vec tasks;     /* struct task * */
    uint64_t shown_bytes; /* of the heap, by the gauge process.memory */
    uint64_t quiet_from;  /* it has nothing new to show, and nothing is refused, above so many */
    uint64_t quiet_until; /* and below so many; 0: that is not known yet */
    struct node_scarcity scarcity;
    struct statics_set statics; /* of a plug-in whose ordinary calls are simulated too */
    struct clock clock;
    struct heap heap;
    struct rng rand;
    const struct spec_client *policies; /* of the calls that it makes, as group->clients */
    struct stub **stubs;                /* by group called; NULL until first used */
    uint32_t stub_count;
    uint32_t response_bytes; /* of its program, for which its next reply stands */
    enum sq_role role;
    const struct sq_model *model; /* of the group, which may be gone when the last process ends */
    uint32_t group_index;
    bool has_heap;
    bool has_left;       /* its last process has ended itself (sq_fiber_ops.exit) */
    bool has_disk_error; /* a fault has failed a disk call of its current process */
    enum node_membership membership;
    bool needs_new_address; /* its address ends with its process, and the next one gets another */
    uint32_t address_generation; /* of its latest address (sim/base/node_address.h) */
    struct node_death death;
    struct node_last_words last_words;
    struct supervisor supervisor;
    struct node_slot *slots;
    struct fs *fs;       /* its open files, locks and mappings (fs/fs.h); NULL: not mounted */
    uint64_t dropped;    /* items that did not fit */
    int64_t starved_ns;  /* the longest time in the inbox of a request that then found no core */
    bool is_dying;       /* the process has ended by itself, and is being removed */
    struct text unended; /* what it has printed of a line */
    struct acceptor acceptor;
    struct kernel kernel;
};

#define NODE_WARM_BYTES (offsetof(struct node, heap.free) + 24 * sizeof(void *))

/* What runs until node_step_back is no node's, though the code of one may wait for it. */
struct node *node_step_aside(void);
void node_step_back(struct node *node);

static inline struct node *node_of(struct sq_env *env)
{
    return (struct node *)env;
}

static inline void node_pay(struct node *node, uint32_t costs)
{
    const struct world *world = node->world;
    if (world->startup == NULL && !world->is_at_start && !world->is_auditing) {
        node->paid_costs |= costs;
    }
}

/* False for a spare, and for a node that has left its cluster. */
static inline bool node_is_member(const struct node *node)
{
    return node->membership != NODE_SPARE && node->membership != NODE_LEFT;
}

/* True if clients do not call nodes[index] of a group. They call the full members, or all nodes if
 * the group has none. */
static inline bool node_is_absent(const struct node *nodes, uint32_t count, uint32_t index)
{
    for (uint32_t i = 0; nodes[index].membership != NODE_MEMBER && i < count; i++) {
        if (nodes[i].membership == NODE_MEMBER) {
            return true;
        }
    }
    return false;
}

/* The node's latest IPv4 address, in host order. */
static inline uint32_t node_latest_address(const struct node *node)
{
    return node_address(node->index, node->address_generation);
}

/* The node whose code runs now on this thread, or NULL. */
struct node *node_current(void);

/* Its env, when ordinary calls of its code are simulated: files, the environment, waiting. */
static inline struct sq_env *node_hosted(void)
{
    struct node *node = node_current();
    return node != NULL && node->statics.of != NULL ? &node->env : NULL;
}

/* Tells the faults that wait for such an event. */
void node_happen(const struct node *node, enum spec_event_kind kind, uint32_t what,
                 const char *name);

void node_init(struct node *node, struct world *world, sq_node index);
void node_release(struct node *node);
/* For a new run: down, empty disk, no history. */
void node_reset(struct node *node, const struct spec_group *group, uint32_t group_index,
                struct host *host);
/* Starts the next incarnation. The node must be down and its host on. */
void node_boot(struct node *node);
/* Process gone: fibers abandoned, memory dropped, open files closed. `how` is CRASH, POWER or
 * EXIT. Power loss of the disk is the caller's affair. */
void node_crash(struct node *node, enum sq_life how);
void node_renew_chance(struct node *node, uint64_t chance); /* rng_renew, also of its disk */
/* The code that runs now has ended its process: a finding, whose texts are copied. Called on its
 * fiber, or from a signal handler on a stack of its own that has interrupted it. */
_Noreturn void node_die(struct node *node, struct node_death death);
/* Reports a violation as sq_trace_ops.always does. The node continues. */
void node_violate(struct node *node, struct node_death violation);
void node_pause(struct node *node);
void node_resume(struct node *node);
/* Its clocks change now, and its timers and pauses with them: they are over when the monotonic
 * clock has run for as long as they were to take. So they wait while it stands still, those that a
 * jump passes are over at once, and after a jump backwards all take longer. */
void node_jump(struct node *node, int64_t jump_ns);
void node_stop_clocks(struct node *node);
void node_start_clocks(struct node *node, enum spec_catch_up how);
/* Its calls are made by these policies from now on, one for each of group->clients
 * (stub_set_policy). */
void node_set_policies(struct node *node, const struct spec_client *policies);
/* A packet for this node's inbox; takes over the caller's reference. While the node boots only
 * answers to its own calls are taken; a node that is paused and full turns nobody away, it is as
 * if the packet had been lost. */
void node_receive(struct node *node, struct packet *packet);
/* What the packet would find here now. */
enum net_port node_port(const struct node *node, const struct packet *packet);
/* A connection to a peer has broken; false: the model will hear so when it sends again. */
bool node_hear_break(struct node *node, sq_node peer, enum sq_status how);
/* A signal of the scenario, in turn with the rest of the inbox; nothing when the node is not up. */
void node_signal(struct node *node, const char *name, int64_t value);
/* Runs what can run: ready fibers first, then the inbox. Harmless at any time. */
void node_run(struct node *node);

/* ---- for env.c, on the running fiber */
/* Suspends the running fiber until task_wake. */
void task_block(struct task *task);
/* Blocks for `ns` of true time; at once back when ns == 0. */
void task_sleep(struct task *task, int64_t ns, enum trace_kind kind);
/* Blocks until the host's processor has done `ns` of work. */
void task_work(struct task *task, int64_t ns);
/* Also adds the time on a core to `*account_ns` (struct cpu_job). */
void task_work_on_account(struct task *task, int64_t ns, int64_t *account_ns);
/* The same without a core. */
void task_pass(struct task *task, int64_t ns);
void task_wake(struct task *task);
/* The same before its time, if it has one. */
void task_interrupt(struct task *task);
/* Its code prints this: whole lines are told to who reads the trace. */
void node_say(struct node *node, const char *data, size_t size);
struct task *task_spawn(struct node *node, void (*entry)(struct sq_env *env, void *argument),
                        void *argument);
struct task *task_find(struct node *node, sq_fiber fiber);
sq_fiber task_id(const struct task *task);
void node_post(struct node *node, struct item item);
struct stub *node_stub(struct node *node, uint32_t group);

/* Something that takes no time happens on the running fiber. In a loop that never lets go of it the
 * run is over, and the fiber does not come back. */
static inline void env_step(struct sq_env *env)
{
    struct node *node = node_of(env);
    if (!world_step(node->world, &node->env)) {
        task_block(node->running);
    }
}

/* env.c: fills node->env with the tables. */
void env_init(struct node *node);

#endif
