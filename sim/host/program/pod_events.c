/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/pod_events.h"

#include "sim/host/node.h"
#include "sim/host/program/pod.h"

void pod_events_on_due(struct node *main)
{
    pod_create(main);
}

void pod_events_on_sandbox(struct node *main, bool is_new)
{
    (void)main, (void)is_new;
}

void pod_events_on_start(struct node *container)
{
    (void)container;
}

void pod_events_on_change(struct node *main)
{
    if (pod_phase(main) == POD_FAILED) {
        pod_report_failure(main);
    }
}

bool pod_events_are_pending(const struct world *world)
{
    (void)world;
    return false;
}
