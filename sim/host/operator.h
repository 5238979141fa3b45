/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What an operator does to the nodes of the model `process`: commands, orderly stops and upgrades.
 * Also holds the settings of thread stalls. This state outlives the boots of a node.
 *
 * A command counts as failed until its node reports success, so a crash or the end of the run
 * cannot hide it. */
#ifndef SQUALL_SIM_OPERATOR_H
#define SQUALL_SIM_OPERATOR_H

#include "squall.h"

struct node;
struct spec_fault;
struct world;

/* One run of a shell command on a node. It lives as long as the simulated run. */
struct operator_job {
    struct operator_job *next;
    struct node *node;
    uint32_t life;       /* the node's incarnation when the job was issued */
    const char *command; /* a name from the option `commands`; NULL: the option `compare` */
    const char *fault;   /* the name of the fault that issued it */
    bool is_done;
    const char *failure; /* NULL: it has succeeded, or is not done */
    const char *output;  /* standard output of `compare`, followed by a NUL */
    size_t size;
};

/* `stop` and `run` are called on the node's main fiber. */
struct operator_ops {
    /* Sends the stop signal. The model calls sq_fiber_ops.exit when the program has ended. */
    void (*stop)(struct sq_env *env, void *unused);
    /* Starts a struct operator_job. The model calls operator_job_done when it has ended. */
    void (*run)(struct sq_env *env, void *job);
    /* The run has ended while the node is up. The program must not run again. */
    void (*finish)(struct sq_env *env);
};

struct operator_stalls {
    uint64_t probability; /* per system call, out of 2^32; 0: no fault is active */
    int64_t max_ns;
    uint64_t rng;   /* generator state, seeded by the fault */
    uint64_t calls; /* calls that could have stalled */
    uint64_t stalled;
};

/* ------------------------------------------------------------------------------- for the model */

/* Call at each boot. Swaps the values of the two options while the node is upgraded. Returns the
 * node's stall settings, which faults change between events. */
struct operator_stalls *operator_attach(struct sq_env *env, const struct operator_ops *ops,
                                        uint32_t command_option, uint32_t upgrade_option);
/* `failure` completes a sentence that starts with the command's name; NULL: it has succeeded. */
void operator_job_done(struct operator_job *job, const char *failure, const char *output,
                       size_t size);
/* The program has exited as the scenario expects. The node's restart policy applies. */
_Noreturn void operator_expected_exit(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

/* Issues a command to a node that is up. */
struct operator_job *operator_run(struct node *node, const char *command, const char *fault);
/* True until the job is done or its node has gone down. */
bool operator_job_is_running(const struct operator_job *job);
/* Stops a program, and kills it after the fault's grace period. The node then boots unless a fault
 * holds it. */
void operator_stop(struct node *node, const struct spec_fault *fault);
bool operator_is_stopping(struct node *node);
/* Selects the command of the node's next boots. False: it was selected already. */
bool operator_set_upgraded(struct node *node, bool is_upgraded);
struct operator_stalls *operator_stalls(struct node *node);

/* Call where the run would end. True: it continues until world->closing_ns at most, to finish
 * commands and to compare outputs. */
bool operator_begin_closing(struct world *world);
bool operator_has_closed(const struct world *world);
/* Reports the commands, stops and comparisons that have not finished. */
void operator_finish(struct world *world);

#endif
