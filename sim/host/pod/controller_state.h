/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that the files of the controllers share. controller.c keeps the API server's view,
 * controller_sync.c has the decisions of each kind of controller, and controller_budget.c those of
 * evictions. Instants here include the startup phase, so they need no rewinding. */
#ifndef SQUALL_SIM_CONTROLLER_STATE_H
#define SQUALL_SIM_CONTROLLER_STATE_H

#include "sim/core/sched.h"
#include "sim/host/pod/controller.h"

/* A pod template. Two equal templates are the same revision, so a rollback keeps older pods. */
struct revision {
    uint32_t restarts;
    bool is_upgraded;
};

/* The nodes of one pod, and the pod that is on them. */
struct pod_slot {
    struct workload_state *workload;
    struct node *node; /* the main container */
    const char *name;
    uint32_t machine;
    bool has_pod;
    bool is_ready;
    bool is_terminating;
    bool is_drained; /* the next pod gets another machine */
    bool has_ended;  /* a Job has counted the pod's success or failure */
    bool has_succeeded;
    struct revision revision;
    int64_t created_ns;
    int64_t ready_ns; /* since when it has been ready */
    int64_t freed_ns;
    int64_t down_ns; /* since when the machine has been down; INT64_MAX: it is up */
};

struct replica_set {
    struct replica_set *next; /* a newer one */
    struct revision revision;
    uint32_t size;
};

struct workload_state {
    struct world *world;
    struct spec_controller spec;
    const char *group;
    struct pod_slot *slots; /* the replicas, then the spares */
    uint32_t slot_count;
    bool has_started;
    sched_handle sync;
    int64_t sync_ns;
    int64_t awaited_ns; /* the end of the latest delay that holds up a pod's creation or deletion */
    struct revision update;
    uint32_t replaced_count;
    struct revision current;  /* StatefulSet: of the pods before the rollout */
    struct replica_set *sets; /* Deployment */
    uint32_t failures;        /* Job: in total, and since the latest success */
    uint32_t failures_in_row;
    int64_t retry_ns;         /* the end of the backoff */
    struct pod_slot *culprit; /* the latest pod that has failed */
    bool has_failed;
    bool has_lacked_slot;
};

static inline bool revision_equals(struct revision a, struct revision b)
{
    return a.restarts == b.restarts && a.is_upgraded == b.is_upgraded;
}

/* True for a pod that counts toward the replicas. */
static inline bool slot_is_active(const struct pod_slot *slot)
{
    return slot->has_pod && !slot->is_terminating;
}

/* controller.c */
struct pod_slot *slot_of(const struct node *node);
int64_t workload_now(const struct workload_state *workload);
/* Runs the controller again at this instant, at the latest. */
void workload_sync_at(struct workload_state *workload, int64_t at_ns);
/* True if the pod is active, and has been ready for minReadySeconds. */
bool slot_is_available(const struct pod_slot *slot);
/* True if the slot has no pod, and its machine accepts one. */
bool slot_is_free(const struct pod_slot *slot);
void slot_create(struct pod_slot *slot, struct revision revision);
/* `reason` completes "the pod is terminating, because ...". */
void slot_delete(struct pod_slot *slot, int64_t grace_ns, const char *reason);
/* Removes a pod whose containers have ended. */
void slot_clear(struct pod_slot *slot);

/* controller_sync.c */
void workload_reconcile(struct workload_state *workload);

#endif
