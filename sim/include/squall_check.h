/* SPDX-License-Identifier: MIT
 *
 * squall_check.h: what a checker sees of a run, as it happens: client operations, faults, the life
 * of nodes, and what nodes tell about themselves (struct sq_seen). The engine calls an observer;
 * checkers, metrics and writers are observers. Everything arrives in the order of events, on one
 * thread; pointers are good during the call only. */
#ifndef SQUALL_CHECK_H
#define SQUALL_CHECK_H

#include "squall.h"

#ifdef __cplusplus
extern "C" {
#endif

enum sq_outcome {
    SQ_OUTCOME_OPEN, /* invoked, not completed */
    SQ_OUTCOME_OK,
    SQ_OUTCOME_FAIL, /* definitely did not happen */
    SQ_OUTCOME_INFO, /* may have happened, may still happen, or never */
};

/* One client operation. The engine keeps all of a run; operation ids are dense, from 0, in order
 * of invocation. */
struct sq_operation {
    uint64_t id;
    uint32_t load;     /* index of the load in the scenario */
    uint32_t process;  /* client identity; never used again after INFO */
    uint32_t kind;     /* enum sq_kv_kind */
    uint32_t attempts; /* sends so far */
    uint64_t key;
    uint64_t argument; /* UPDATE: value written; STEPS: that of the request */
    uint64_t result;   /* READ that is OK: value seen, 0 = none. Not OK: HTTP status, or 0 */
    sq_time intended;  /* when the load wanted to start it (latency counts from here) */
    sq_time invoked;   /* when its first attempt left */
    sq_time completed; /* INT64_MAX while OPEN; for INFO when the client gave up */
    enum sq_outcome outcome;
    enum sq_status status;
    uint64_t invoke_order; /* position among all invocations and completions of the run: breaks ties
                              of time */
    uint64_t complete_order; /* UINT64_MAX while OPEN */
    sq_node replied_by;      /* node whose answer completed it, or SQ_NODE_NONE */
    /* Who asks, from 0: the virtual user of a closed load; the operations of an open one are dealt
     * out to `client.count` users in turn. Unlike the process, a user goes on after INFO. */
    uint32_t user;
    /* STEPS: what was asked, and of one that is OK the words of the answer (squall.h). Good for the
     * whole run. */
    const struct sq_step *steps;
    const uint64_t *words;
    uint32_t step_count;
    uint32_t word_count;
    /* The time that squall's own reads after a restart have added to it. Since version 21. */
    sq_time excused;
};

/* The latency of an operation that has completed. */
static inline sq_time sq_latency(const struct sq_operation *operation)
{
    return operation->completed - operation->intended - operation->excused;
}

/* Was it answered as its client may expect? A condition that does not hold is an answer too: who
 * compares and sets has learned that somebody was faster. */
static inline bool sq_is_answered(const struct sq_operation *operation)
{
    return operation->outcome == SQ_OUTCOME_OK ||
           (operation->kind == SQ_KV_STEPS && operation->status == SQ_E_PRECONDITION);
}

/* What the simulated disks really hold, whatever the nodes believe. Questions change nothing. */
struct sq_disks {
    void *context;
    /* Would a power loss now leave all that was ever written to this file, and its name, even if it
     * took everything that it may take? 0: it would. Else a mark to ask with again. */
    uint64_t (*unsafe)(void *context, sq_node node, const char *file);
    /* Is what had been written when the mark was given safe by now? */
    bool (*is_safe)(void *context, sq_node node, uint64_t mark);
    /* Files as another process on the machine would find them: with all that was written, synced or
     * not, and after a power loss with what is left. Of a node that is down as well. */
    /* Name of the index-th file, oldest first; NULL behind the last one. */
    const char *(*list)(void *context, sq_node node, uint32_t index);
    /* Bytes; UINT64_MAX: there is no such file. */
    uint64_t (*size)(void *context, sq_node node, const char *file);
    /* Returns how many bytes were there. */
    size_t (*read)(void *context, sq_node node, const char *file, uint64_t offset, void *data,
                   size_t size);
};

/* An instant at which no node is running. */
struct sq_look {
    sq_time time;
    uint64_t event; /* number of the last event */
    const struct sq_disks *disks;
};

/* What a node said through env->trace->see. */
struct sq_seen {
    sq_time time;
    uint64_t event; /* number of the event being dispatched */
    sq_node node;
    uint32_t incarnation;
    enum sq_see what;
    uint64_t a, b, c;
    const char *text;             /* or NULL */
    const struct sq_disks *disks; /* NULL: nobody can be asked */
};

enum sq_life {
    SQ_LIFE_BOOT,  /* a new incarnation begins */
    SQ_LIFE_READY, /* boot returned SQ_OK */
    SQ_LIFE_PAUSE,
    SQ_LIFE_RESUME,
    SQ_LIFE_CRASH, /* process gone, page cache kept */
    SQ_LIFE_POWER, /* host gone, unsynced data lost */
    SQ_LIFE_WIPE,  /* disk emptied */
    SQ_LIFE_EXIT,  /* boot failed or the model gave up */
};

struct sq_life_event {
    sq_time time;
    uint64_t event;
    sq_node node;
    uint32_t incarnation;
    enum sq_life what;
    bool is_isolated; /* at a crash, power loss or wipe: it never exchanged a message with a node */
    bool is_spontaneous; /* at a crash or exit: the process ended by itself. Since version 21. */
    bool is_closing;     /* the faults and loads have ended. Since version 21. */
};

/* A fault as it really happened. Called at its start (end == INT64_MAX) and again at its end. */
struct sq_fault_event {
    uint32_t id;    /* the same at start and end, dense from 0 in order of start */
    uint32_t fault; /* index in the scenario */
    const char *name;
    const char *kind;   /* "NodeChaos" */
    const char *action; /* "kill" */
    const char *target; /* "n3" or "n1,n2 | n3" */
    sq_time start;
    sq_time end;
    const char *step; /* "after api-1 sends 'COMMIT' to db"; NULL: it was not aimed at a message */
};

/* Node as checkers know it. */
struct sq_node_info {
    const char *name;
    uint32_t group;
    sq_node group_first;
    uint32_t group_size;
};

struct sq_observer {
    void *context;
    /* Any of these may be NULL. */
    void (*on_invoke)(void *context, const struct sq_operation *operation);
    void (*on_attempt)(void *context, const struct sq_operation *operation, sq_time now);
    void (*on_complete)(void *context, const struct sq_operation *operation);
    void (*on_seen)(void *context, const struct sq_seen *seen);
    void (*on_life)(void *context, const struct sq_life_event *life);
    void (*on_fault)(void *context, const struct sq_fault_event *fault);
    void (*on_always)(void *context, sq_node node, sq_time time, uint64_t event, const char *name,
                      const char *text); /* called only when it does not hold */
    void (*on_sometimes)(void *context, sq_node node, sq_time time, const char *name);
    /* An attempt of an operation of this load was not answered within its time-out, or within the
     * operation's deadline when that came first. */
    void (*on_timeout)(void *context, uint32_t load, sq_time now);
    /* A good answer (SQ_OK) came for an operation of this load that nobody waits for any more: the
     * work behind it was useless. */
    void (*on_unwanted)(void *context, uint32_t load, sq_time now);
    /* A client of this load had no room for one more operation: there was none. */
    void (*on_dropped)(void *context, uint32_t load, sq_time now);
    /* on_look is called when all that happens until *look_at has happened, and must then move it
     * on. It may be set at any time; INT64_MAX: never. A run is the same with it and without. */
    const sq_time *look_at;
    void (*on_look)(void *context, const struct sq_look *look);
    /* Is on_seen called for SQ_SEE_UPDATED and SQ_SEE_HEARD? There are many in a large system. */
    bool wants_updates;
    /* A model evaluated one of its invariants, and it held. Since version 16. */
    void (*on_held)(void *context, sq_node node, sq_time time, const char *name);
    /* A node reported a new role (sq_trace_ops.role). Since version 16. */
    void (*on_role)(void *context, sq_node node, sq_time time, enum sq_role role);
    /* The code under test has a probe of this name, which it may never hit. squall does not call
     * this for a checker plugin. Since version 18. */
    void (*on_declared)(void *context, const char *name);
};

/* ------------------------------------------------------------------------------------ plug-ins
 *
 * A checker of your own is a shared object that exports
 *     const struct sq_checker *squall_checker_v1(void);
 * and stands in a scenario as `always: {plugin: ./my-check.so}`. It is an ordinary program: what it
 * allocates, opens or prints is the machine's, also while the code of a node waits for it. The run
 * is the same with it and without, so it may take its time, but it must not depend on anything else
 * than what it is shown. */
#define SQ_CHECKER_SYMBOL "squall_checker_v1"

/* What a checker says of a run. */
struct sq_judge {
    void *context;
    /* So many more things were put to the test. Where nothing was, nothing is known. */
    void (*compare)(void *context, uint64_t count);
    /* It does not hold; the first violation of a run counts. `node`: whose, or SQ_NODE_NONE. */
    void (*violate)(void *context, sq_time time, sq_node node, const char *text);
    /* Nobody can tell whether it holds, for this reason. */
    void (*doubt)(void *context, const char *text);
};

/* Good until the run has ended. */
struct sq_checked_run {
    uint64_t seed;
    const struct sq_node_info *nodes;
    uint32_t node_count;
    const char *options; /* as the scenario has them; "": it has none */
    const struct sq_judge *judge;
};

struct sq_checker {
    uint32_t abi_version; /* SQ_ABI_VERSION */
    uint32_t size;        /* of this struct */
    const char *description;
    /* What is wrong with the options of a scenario; NULL: nothing. The function may be absent: then
     * there must be none. */
    const char *(*refuse)(const char *options);
    /* A run begins. Sets what it wants to be called for; all of *observer is zero. */
    void (*begin)(const struct sq_checked_run *run, struct sq_observer *observer);
    /* The run is over. `look`: what its nodes have left; NULL: it was cut short. May be absent. */
    void (*end)(void *context, const struct sq_look *look);
};

#ifdef __cplusplus
}
#endif

#endif
