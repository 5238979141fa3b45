/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What an operator does to the nodes of the model `process`: commands, orderly stops and upgrades.
 * Also holds the settings of thread stalls and memory faults, and connects the model to
 * operator_ready.h and operator_check.h. This state outlives the boots of a node.
 *
 * A command counts as failed until its node reports success, so a crash or the end of the run
 * cannot hide it. */
#ifndef SQUALL_SIM_OPERATOR_H
#define SQUALL_SIM_OPERATOR_H

#include "sim/host/program/stacks.h"
#include "sim/host/program/program_memory.h"
#include "sim/host/program/session.h"
#include "sim/spec/program.h"

struct command_check;
struct node;
struct spec_fault;
struct world;

/* One run of a shell command on a node. It lives as long as the simulated run. */
struct operator_job {
    struct operator_job *next;
    struct node *node;
    uint32_t life;       /* the node's incarnation when the job was issued */
    const char *command; /* a name from `commands` or of a check; NULL: the option `compare` */
    const char *fault;   /* the name of the fault that issued it */
    struct command_check *check;  /* that issued it, or NULL */
    const char *text;             /* the shell command of `check` */
    const char *const *variables; /* further "NAME=VALUE", up to a NULL; NULL: none */
    int64_t start_ns;
    int64_t end_ns;
    bool is_done;
    bool has_timed_out;  /* the model sets this and the next before it calls operator_job_done */
    bool is_unstarted;   /* the shell or the command cannot be executed */
    const char *failure; /* NULL: it has succeeded, or is not done */
    const char *output;  /* standard output of `compare`, or a check's last lines; and a NUL */
    size_t size;
};

/* How far a restarted node is from meeting its conditions of readiness. */
struct operator_readiness {
    bool is_ready;
    /* Only conditions that may describe the first start are unmet: log lines and commands. */
    bool is_lenient;
    bool has_sent;       /* data to another node or a client, since its start */
    bool awaits_command; /* only commands are left, and the next one is due */
};

/* The functions with a second argument are called on the node's main fiber. */
struct operator_ops {
    /* Sends the stop signal. The model calls sq_fiber_ops.exit when the program has ended. */
    void (*stop)(struct sq_env *env, void *unused);
    /* Starts a struct operator_job. The model calls operator_job_done when it has ended. */
    void (*run)(struct sq_env *env, void *job);
    /* The run has ended while the node is up. The program must not run again. */
    void (*finish)(struct sq_env *env);
    /* An address or the membership has changed, and the options have been expanded again. The
     * program must not run in this call. */
    void (*refresh)(struct sq_env *env);
    /* Changes the future choices of threads and random bytes. The program must not run. */
    void (*renew_streams)(struct sq_env *env, uint64_t chance);
    /* These three apply after operator_await_ready. The program does not notice the first two. */
    struct operator_readiness (*readiness)(struct sq_env *env);
    void (*report_unready)(struct sq_env *env);
    /* True if the node serves a TCP or UDP port, and all ports of `ready`. The
     * program does not notice it. */
    bool (*is_listening)(struct sq_env *env);
    /* Reports each TCP port on which other nodes can connect. The program does not notice it. */
    void (*list_ports)(struct sq_env *env, void (*on_port)(void *context, uint16_t port),
                       void *context);
    /* Starts the command of a condition. */
    void (*test_ready)(struct sq_env *env, void *unused);
    /* Starts a struct session, or passes on its input and its signal. */
    void (*update_session)(struct sq_env *env, void *session);
    /* It may be called between events, and the program does not notice it. */
    enum session_need (*session_need)(struct sq_env *env, const struct session *session);
    /* A fault has lowered a limit of struct program_memory. */
    void (*limit_memory)(struct sq_env *env, void *unused);
    /* Kills the largest process. */
    void (*oom_kill)(struct sq_env *env, void *unused);
    /* Adds a report of the node's threads. The program does not notice it. */
    void (*inspect)(struct sq_env *env, enum stack_request request);
};

#define OPERATOR_PLACES_MAX 256

struct spec_code_place;

struct operator_stalls {
    uint64_t probability; /* per system call, out of 2^32; 0: no fault is active */
    int64_t max_ns;
    uint64_t rng;   /* generator state, seeded by the fault */
    uint64_t calls; /* calls and pause points that could have stalled */
    uint64_t stalled;
    bool is_at_calls;   /* threads stall after system calls */
    uint64_t selection; /* a hash of the following; 0: threads do not pause inside computation */
    bool is_anywhere;   /* they pause at places that the seed chooses */
    const struct spec_code_place **places; /* and at these */
    uint32_t place_count;
};

/* ------------------------------------------------------------------------------- for the model */

/* Call at each boot. While the node is upgraded, it swaps `command` with `upgrade` and `image` with
 * `upgradeImage`. It keeps `ops`. Returns the stall settings, which faults change between events.
 */
struct operator_stalls *operator_attach(struct sq_env *env, const struct operator_ops *ops);
bool operator_is_upgraded(struct sq_env *env);
/* The options with which the node booted before this boot; NULL: this is its first. */
const struct spec_program *operator_previous_options(struct sq_env *env);
struct program_memory *operator_memory_of(struct sq_env *env);
/* True from an upgrade or a downgrade until the node has been ready. */
bool operator_has_new_version(struct sq_env *env);
/* True in a case of an outage test that replaces containers. */
bool operator_tests_recreation(struct sq_env *env);
/* True from the start of a spare until it has been ready. */
bool operator_is_joining(struct sq_env *env);
/* True from the start of a leave. A server may exit when its cluster has removed it. */
bool operator_is_leaving(struct sq_env *env);
/* The node has restarted, and must become ready again. */
void operator_await_ready(struct sq_env *env);
/* `failure` completes a sentence that starts with the command's name; NULL: it has succeeded. */
void operator_job_done(struct operator_job *job, const char *failure, const char *output,
                       size_t size);
/* True if the stop that has begun runs the hooks of `preStop`. */
bool operator_has_stop_hooks(struct sq_env *env);
/* The hooks of `preStop` have ended, so the grace period begins. */
void operator_on_hooks_done(struct sq_env *env);
/* True if a fault has failed a disk call since the node started. */
bool operator_has_disk_error(struct sq_env *env);
/* Hits the probe process.stopped, unless a disk error may have kept the program from flushing. */
void operator_on_orderly_exit(struct sq_env *env);
/* The program has exited as the scenario expects. The node's restart policy applies. */
[[noreturn]] void operator_expected_exit(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

/* Call at time 0, after all nodes have booted. */
void operator_start(struct world *world);
/* An address or the membership has changed. Expands the placeholders of all programs again. */
void operator_refresh(struct world *world);
/* Renews the random streams of the running programs. */
void operator_renew_streams(struct world *world, uint64_t chance);
/* An injection of the fault has ended, or has begun and will not end. */
void operator_after_fault(struct world *world, const struct spec_fault *fault);
/* Issues a command to a node that is up. */
struct operator_job *operator_run(struct node *node, const char *command, const char *fault);
/* The same for a job whose node, command and issuer are set. Returns its copy. */
struct operator_job *operator_issue(const struct operator_job *wanted);
/* These call the functions of struct operator_ops for a node that runs programs and is not down. */
void operator_update_session(struct node *node, struct session *session);
enum session_need operator_session_need(struct node *node, const struct session *session);
/* True if a program is stopping or not yet ready, or a command, a join or a leave is running. */
bool operator_is_busy(const struct world *world);
/* True if the latest command of a fault whose name matches the pattern has not succeeded. */
bool operator_has_failed_command(const struct world *world, const char *pattern);
/* True from the node's restart until it is ready or has failed to be. */
bool operator_awaits_ready(struct node *node);
/* True if the node's latest start has failed to become ready. */
bool operator_is_late(struct node *node);
/* True if a check runs a command on any node. */
bool operator_runs_checks(const struct world *world);
/* True if a check runs a command on the node. */
bool operator_has_checks(const struct node *node);
/* True while such a command is running. */
bool operator_is_checking(const struct node *node);
/* True until the job is done or its node has gone down. */
bool operator_job_is_running(const struct operator_job *job);
/* Stops a program, and kills it after the fault's grace period. The node then boots unless a fault
 * holds it. */
void operator_stop(struct node *node, const struct spec_fault *fault);
bool operator_is_stopping(struct node *node);
/* Selects the command of the node's next boots. False: it was selected already. */
bool operator_set_upgraded(struct node *node, bool is_upgraded);
/* True if the node returns from this fault as a new container. */
bool operator_replaces_container(const struct node *node, const struct spec_fault *fault);
struct operator_stalls *operator_stalls(struct node *node);
struct program_memory *operator_memory(struct node *node);
/* The most memory that the node's programs have committed; 0: it runs no server. */
uint64_t operator_memory_peak(const struct world *world, sq_node node);
/* Call after lowering a limit. The node may already exceed it. */
void operator_limit_memory(struct node *node);
/* Kills the node's largest process. False: the node runs no server. */
bool operator_oom_kill(struct node *node);

/* Call where the run would end. True: it continues until world->closing_ns at most, to finish
 * commands, await restarted nodes, run checks and compare outputs. */
bool operator_begin_closing(struct world *world);
bool operator_has_closed(const struct world *world);
/* An earlier closing step, which runs `compare` while the lost nodes are still away. */
bool operator_begin_comparing_survivors(struct world *world);
bool operator_has_compared(const struct world *world);
/* Reports the commands, stops, restarts, checks and comparisons that have not finished. */
void operator_finish(struct world *world);
/* True if the node is up, and other nodes can connect to this TCP port. */
bool operator_listens_on(struct node *node, uint16_t port);
/* NULL: the node has run no program. */
const struct operator_ops *operator_ops_of(const struct node *node);

/* The node's program has become ready after this refusal. That holds for the rest of the run, on
 * every node of its group that runs the same version. */
void operator_note_harmless(struct sq_env *env, const char *refusal);
bool operator_is_harmless(struct sq_env *env, const char *refusal);

#endif
