/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connects the life cycle of pods (pod.h) to their controllers, network and volumes. `main` is the
 * pod's main container. */
#ifndef SQUALL_SIM_POD_EVENTS_H
#define SQUALL_SIM_POD_EVENTS_H

struct node;
struct world;

/* The first start of a member is due, because the conditions of its `after` hold. */
void pod_events_on_due(struct node *main);
/* The pod gets a sandbox, while all its containers are down. `is_new` is false if the pod had one
 * before its machine lost power. */
void pod_events_on_sandbox(struct node *main, bool is_new);
/* The container boots next. */
void pod_events_on_start(struct node *container);
/* The phase, the readiness, the sandbox, the restart count or the machine's state has changed. */
void pod_events_on_change(struct node *main);
/* True while a controller is about to create or delete a pod by itself. */
bool pod_events_are_pending(const struct world *world);

#endif
