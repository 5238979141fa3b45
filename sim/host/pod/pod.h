/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The life cycle of pods (sim/spec/pod.h), as a kubelet runs it. A controller decides when a pod is
 * created and deleted. This module starts, probes, restarts and stops its containers, and tells the
 * other parts of the engine through pod_events.h.
 *
 * Only this module boots a container. Faults stop and release containers as they do other nodes.
 * A power loss of any container is one of the pod's machine. When the power returns, the pod keeps
 * its volumes, gets a new address, and runs its init containers again.
 *
 * Unless noted, each function takes any container of the pod. No container starts or stops during
 * a call, except in pod_remove, so a running node may be the caller. */
#ifndef SQUALL_SIM_POD_H
#define SQUALL_SIM_POD_H

#include "sim/include/squall_check.h"
#include "sim/spec/pod.h"

struct node;
struct world;

enum pod_phase {
    POD_ABSENT, /* it has not been created, or its termination has ended */
    POD_INITIALIZING,
    POD_RUNNING, /* its app containers may start; any of them may be down */
    POD_TERMINATING,
    POD_SUCCEEDED,
    POD_FAILED,
};

#define POD_OWN_GRACE (-1) /* the main group's `stopGracePeriod` */

/* ------------------------------------------------------------------------------------ structure */

/* These take any node. In a setup run, no node is in a pod. */
bool pod_has(const struct node *node);
/* The main container of the node's pod, or else the node itself. */
struct node *pod_main(const struct node *node);
/* The containers in the order of their groups. A node outside any pod is its only container. */
uint32_t pod_container_count(const struct node *node);
struct node *pod_container(const struct node *node, uint32_t index);

/* ---------------------------------------------------------------------------------------- state */

/* The phase does not change while the machine is off. */
enum pod_phase pod_phase(const struct node *node);
/* The kubelet's view of the condition Ready. A terminating pod can be ready. It is false while the
 * machine is off, and keeps its value while the machine is suspended. */
bool pod_is_ready(const struct node *node);
/* False while the machine is off or suspended, so that its kubelet reports nothing. */
bool pod_is_machine_up(const struct node *node);
/* True from the creation of the pod's sandbox until the pod has ended or lost its power. Its
 * address exists for that long, even while no container runs. */
bool pod_has_sandbox(const struct node *node);
/* True while a pod that is no job or standby should be ready, and is not. */
bool pod_awaits_ready(const struct node *node);
/* True if this container is not meant to run now, such as an init container that has succeeded. */
bool pod_is_idle(const struct node *node);
/* The number of pods that have been created on these nodes. */
uint32_t pod_generation(const struct node *node);
/* How often the present pod's containers have been restarted, in total. */
uint32_t pod_restart_count(const struct node *node);

/* ------------------------------------------------------------------------------ for controllers */

/* The pod must be absent. Its containers must be members or joining when they are to start. */
void pod_create(struct node *node);
/* Begins the termination, after which the pod is absent. A second call can shorten the grace
 * period. A machine that is down ends its pod only when it has returned. */
void pod_terminate(struct node *node, int64_t grace_ns);
/* Kills all containers, none of which may be the caller. The pod is absent on return. */
void pod_remove(struct node *node);
/* Nothing will replace a pod that keeps failing. Violates process.runs with its latest failure. */
void pod_report_failure(struct node *node);
/* Call when a machine has been suspended or resumed. It takes any node. */
void pod_wake(const struct node *node);

/* ------------------------------------------------------------------------------- for the engine */

/* Call before any node boots. Sets world->pods. */
void pod_begin(struct world *world);
/* A fault stops this container in an orderly way. The pod's restart policy applies afterwards. */
void pod_stop_container(struct node *node, int64_t grace_ns, bool has_new_image);
/* For node_boot, with any node. True: it is a container, which boots when its turn has come. */
bool pod_defers_boot(struct node *node);
/* For node_crash, with any node, even one that is down. */
void pod_on_stop(struct node *node, enum sq_life how);

#endif
