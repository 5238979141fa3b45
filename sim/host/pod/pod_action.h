/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One run of a probe or a hook: a command, an HTTP request, a TCP connection or a sleep. The engine
 * keeps its time, because the container may be paused. The model performs it. */
#ifndef SQUALL_SIM_POD_ACTION_H
#define SQUALL_SIM_POD_ACTION_H

#include "sim/host/program/lifecycle.h"
#include "sim/spec/pod.h"

#define POD_TEXT_SIZE 200

enum pod_result {
    POD_PENDING,
    POD_SUCCESS,
    POD_FAILURE,
    POD_ERROR, /* it could not be tried, or the body of its response broke off */
};

/* Each probe and each container's hooks have one, which is reused. */
struct pod_action {
    struct spec_entries handler; /* with the keys of a probe */
    const char *hook;            /* the hook's option; NULL: it is a probe */
    uint64_t serial;             /* changes when a run begins or is cancelled */
    enum pod_result result;
    char text[POD_TEXT_SIZE]; /* unless it has succeeded, such as "exited with status 1" */
    const char *excuse;       /* a refusal has caused the failure (blame.h); or NULL */
    /* The rest is the engine's own. */
    struct node *container;
    struct node *target; /* the container that performs the run; NULL: there is none yet */
    uint32_t target_life;
    bool is_active;
    bool is_wanted;   /* the target has yet to begin the run */
    bool awaits_body; /* an HTTP probe has the final headers, so an interruption is an error */
    int64_t due_ns;   /* of the next try to connect, or of the end of a sleep */
    int64_t deadline_ns;
};

/* ------------------------------------------------------------------------------- for the model */

/* The functions with a `void *` run on the node's main fiber. The program notices only those. */
struct pod_ops {
    /* Ends the earlier runs of a struct pod_action, and begins one if it is wanted. */
    void (*update)(struct sq_env *env, void *action);
    /* Connects to a port, which is an int64_t, and closes the connection. */
    void (*knock)(struct sq_env *env, void *port);
    bool (*is_backlog_full)(struct sq_env *env, uint32_t port);
    void (*on_ready)(struct sq_env *env);
    /* The refusal that may have held the program up this long, or NULL. */
    const char *(*blame)(struct sq_env *env, int64_t ns);
    /* Violates process.runs, and adds the program's last output to the text. */
    void (*report)(struct sq_env *env, const char *text, struct signature signature);
};

/* Call at each boot of a container. */
void pod_attach(struct sq_env *env, const struct pod_ops *ops);
/* True once for each run that this node is to begin. */
bool pod_action_take(struct pod_action *action, struct sq_env *env);
/* It ignores a run that has been cancelled. */
void pod_action_done(struct pod_action *action, uint64_t serial, enum pod_result result,
                     const char *text, const char *excuse);
/* The main program is ending. `failure` describes any status, 0 too. `is_violation`: it will fail
 * process.runs. */
void pod_on_exit(struct sq_env *env, int status, const struct lifecycle_failure *failure,
                 bool is_violation);

/* ----------------------------------------------------------------------------- for the kubelet */

struct pod_action_options {
    struct spec_entries handler;
    const char *hook;
    int64_t delay_ns;
    int64_t timeout_ns; /* 0: none */
};

/* No run may be active. */
void pod_action_begin(struct pod_action *action, struct node *container,
                      const struct pod_action_options *options);
/* Advances an active run, which a result ends. The pod is woken when there is more to do. */
enum pod_result pod_action_poll(struct pod_action *action);
/* Ends the run, if one is active. Only a probe's process is killed. */
void pod_action_cancel(struct pod_action *action);

#endif
