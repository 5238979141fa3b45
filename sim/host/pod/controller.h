/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Kubernetes' control plane: the API server's view of each pod, and the controllers that create and
 * delete pods through the kubelet (pod.h). The view is the kubelet's, except while a machine is
 * down. It then stays unchanged for the grace period, after which the pod is unready. The pod is
 * deleted when its toleration has expired, and remains terminating until the machine returns.
 *
 * A StatefulSet's pod always runs on the same nodes. A Deployment's new pod takes the spare nodes
 * that have been free for longest. They are joining until the pod is ready, and leaving while it
 * terminates. After that, they are spares again.
 *
 * Unless noted, each function takes any container of a pod. */
#ifndef SQUALL_SIM_CONTROLLER_H
#define SQUALL_SIM_CONTROLLER_H

#include "sim/spec/controller.h"

struct node;
struct world;

/* ------------------------------------------------------------------------------- for the engine */

/* Call after pod_begin. Sets world->controllers. */
void controller_begin(struct world *world);
/* The workload of this pod exists from now on. Further calls have no effect. */
void controller_start(struct node *node);
/* Reads the kubelet's report. The controllers react in a later event. */
void controller_on_change(struct node *node);
/* True while a controller is about to create or delete a pod, without waiting for any pod. */
bool controller_is_busy(const struct world *world);

/* ------------------------------------------------------------------------ the API server's view */

bool controller_has_pod(const struct node *node);
bool controller_is_ready(const struct node *node);
bool controller_is_terminating(const struct node *node);
/* The name of the present or latest pod on these nodes, or else of the first one. */
const char *controller_pod_name(const struct node *node);
/* Each machine has its own number. A drained pod, and each new pod of a Deployment or Job, moves to
 * a new machine. */
uint32_t controller_machine_number(const struct node *node);

/* ----------------------------------------------------------------------------------- for faults */

const struct spec_controller *controller_spec(const struct node *node);
/* The main containers of all pods of the workload, with its spares. */
struct node_set controller_nodes(const struct node *node);
/* The pod must exist. `grace_ns` may be POD_OWN_GRACE. With 0, no container may be the caller. */
void controller_delete(struct node *node, int64_t grace_ns);
/* Deletes a pod that exists, unless a disruption budget forbids it. Returns the reason for a
 * refusal, or else NULL. */
const char *controller_evict(struct node *node);
/* A machine of the workload accepts pods again. */
void controller_wake(struct node *node);
/* Changes the pod template of a StatefulSet or Deployment. */
void controller_roll_out(struct node *node, enum spec_rollout_version version);
/* The number of the workload's pods that were created with its latest template, since it changed.
 */
uint32_t controller_replaced_count(const struct node *node);
/* What the latest rollout waits for, such as "db-1 was not ready". NULL: it has finished. */
const char *controller_rollout_obstacle(const struct node *node, char *text, size_t size);

#endif
