/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that the files of the kubelet share (pod.h). Its instants are those of pod_now. */
#ifndef SQUALL_SIM_POD_STATE_H
#define SQUALL_SIM_POD_STATE_H

#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/pod/pod_action.h"
#include "sim/host/program/log_topic.h"

struct pod_probe {
    struct pod_action action;
    int64_t tick_ns;
    bool is_ticking;          /* `tick_ns` is its next run, and not only the phase of its ticks */
    enum pod_result result;   /* the latest that counts, of any start of the container */
    uint32_t streak;          /* equal results in a row */
    enum pod_result latest;   /* since the container's start, with errors */
    char text[POD_TEXT_SIZE]; /* of the latest run that did not succeed */
};

enum container_step {
    CONTAINER_WAITING,  /* for its turn, or for the end of its backoff */
    CONTAINER_STARTING, /* until `postStart` has ended, and the kubelet has seen it running */
    CONTAINER_RUNNING,
    CONTAINER_PRE_STOP,
    CONTAINER_QUEUED, /* a sidecar waits until the containers after it have stopped */
    CONTAINER_SIGNALED,
    CONTAINER_EXITED, /* it will not start again in this sandbox */
};

/* A container's exits and kills that no fault has ordered. */
struct container_failures {
    const struct lifecycle_failure *latest; /* NULL: there is none in this pod */
    bool is_reported;                       /* that one has violated process.runs */
    uint32_t streak;                        /* without a stable run between them */
    uint32_t late_count;                    /* of starts since the pod has been watched */
    uint32_t calm_count;   /* those of `streak` that no fault or other workload explains */
    uint32_t proven_count; /* the latest of those, back to a kill of an unfinished start */
    int64_t started_ns;    /* of the latest start that failed */
    int64_t uptime_ns_max; /* of those without a fault */
};

struct container {
    struct pod *pod;
    struct node *node;
    const struct pod_ops *ops;
    enum spec_container kind;
    enum container_step step;
    bool has_run;         /* in this pod */
    bool has_succeeded;   /* its latest start has exited with status 0 */
    bool has_started;     /* its startup probe has succeeded, or it has none */
    bool has_initialized; /* in this sandbox, so that the next container may start */
    bool is_ready;
    bool was_ready;          /* since its latest start */
    bool was_live;           /* it has passed its liveness probe since then */
    bool is_loop_cut;        /* it kept failing until the load ended */
    uint32_t flap_count;     /* losses of readiness that no fault explains */
    int64_t ready_ns;        /* when it last became ready */
    bool is_probe_kill;      /* the cause of the stop that has begun */
    int64_t start_ns;        /* of its latest start, or of the next one while it waits */
    int64_t end_ns;          /* of its latest process */
    int64_t previous_end_ns; /* of the one before; 0: there was none */
    int64_t signal_ns;
    int64_t grace_end_ns;
    struct pod_action hook;
    struct pod_probe probes[SPEC_PROBE_KINDS];
    struct container_failures failures;
};

struct pod {
    struct node *main;
    struct container **containers;
    uint32_t container_count;
    enum pod_phase phase;
    enum pod_phase outcome; /* once only sidecars are left to stop; else POD_ABSENT */
    bool is_due;            /* its controller knows that it should exist */
    bool is_ready;
    bool awaits_claim; /* it has logged that */
    bool has_sandbox;
    bool has_lost_power; /* and the kubelet has not handled that yet */
    bool is_reported;    /* as a violation */
    uint32_t ready_min;  /* the ready pods of its group that let it be a standby; 0: none do */
    uint32_t generation;
    uint32_t sandbox_count; /* of this pod */
    uint32_t restart_count;
    uint64_t announced;   /* a summary of the state of the latest pod_events_on_change */
    int64_t scheduled_ns; /* it gets no sandbox before then */
    int64_t sandbox_ns;   /* when the sandbox is set up; it is also the phase of the relists */
    int64_t grace_end_ns;
    int64_t wake_ns;
    sched_handle wake;
};

struct pods {
    struct container **by_node; /* NULL: the node is in no pod */
    struct pod *items;
    uint32_t count;
    const struct node *booting; /* the kubelet is calling node_boot */
    bool is_watching;           /* in the startup phase, and after the time limit */
    int64_t watch_ns;           /* since when */
    int64_t progress_ns;        /* the latest event that may let a pod recover */
    sched_handle poll;
    struct node_set loaded; /* the main nodes that a load or a model's client calls */
};

/* Unlike world_now, it does not return to 0 after the startup phase. */
static inline int64_t pod_now(const struct world *world)
{
    return world_now(world) + world->startup_ns;
}

static inline struct container *container_of_node(const struct node *node)
{
    ASSERT(pod_has(node));
    return node->world->pods->by_node[node->index];
}

static inline bool container_is_stopping(const struct container *container)
{
    return container->step >= CONTAINER_PRE_STOP && container->step <= CONTAINER_SIGNALED;
}

/* As the kubelet believes. The process may have ended since the latest relist. */
static inline bool container_is_alive(const struct container *container)
{
    return container->step != CONTAINER_WAITING && container->step != CONTAINER_EXITED;
}

/* ---------------------------------------------------------------------------------------- pod.c */

/* Lets the kubelet look at the pod at that instant, or now if it has passed. */
void pod_wake_at(struct pod *pod, int64_t instant_ns);
/* If the instant is still to come, the pod is woken then. */
bool pod_has_reached(struct pod *pod, int64_t instant_ns);
/* The first instant from `instant_ns` on at which the kubelet lists its containers. */
int64_t pod_next_relist(const struct pod *pod, int64_t instant_ns);

/* --------------------------------------------------------------------------------- pod_claims.c */

/* Call it before the pod gets a sandbox. False: it must wait for one of its `exclusiveClaims`. */
bool pod_claims_attach(struct pod *pod);

/* ------------------------------------------------------------------------------ pod_container.c */

/* Adds a line to the container's log. */
__attribute__((format(printf, 3, 4))) void
container_log(const struct container *container, enum log_topic topic, const char *format, ...);
/* False: it is in its backoff, or a fault holds it down. */
bool container_try_start(struct container *container);
/* Begins the stop of a container that is alive, or shortens it. */
void container_stop(struct container *container, int64_t grace_end_ns);
/* Stops a container whose probe or hook has failed. `cause` is a phrase of a signature. */
void container_kill(struct container *container, const char *cause,
                    const struct pod_action *action);
/* Advances a container that is alive. */
void container_sync(struct container *container);
/* Forgets the state of a container that is down, for a new sandbox. */
void container_reset(struct container *container);

/* ---------------------------------------------------------------------------------- pod_probe.c */

/* The container has begun to run. */
void pod_probes_begin(struct container *container);
/* Starts the probes that are due, cancels those that no longer apply, and handles results. */
void pod_probes_sync(struct container *container);
/* How long the probes may take to decide that a start has failed. */
int64_t pod_probes_allowance_ns(const struct container *container);

/* ---------------------------------------------------------------------------------- pod_watch.c */

/* The running container has exited by itself, or is being killed for `cause`. */
void pod_watch_on_failure(struct container *container, const struct lifecycle_failure *failure,
                          const char *cause);
/* The container is starting, or has become ready. */
void pod_watch_on_step(struct container *container);
/* The container's readiness probe has made it unready. */
void pod_watch_on_unready(struct container *container);
/* True if the pod is unready, but its group has as many ready pods as it had at the start. */
bool pod_watch_is_standby(const struct pod *pod);

#endif
