/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/pod/pod_events.h"

#include "sim/host/node.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/networks.h"

void pod_events_on_due(struct node *main)
{
    controller_start(main);
}

void pod_events_on_sandbox(struct node *main, bool is_new)
{
    networks_on_sandbox(main, is_new && pod_generation(main) == 1);
}

void pod_events_on_start(struct node *)
{
}

void pod_events_on_change(struct node *main)
{
    controller_on_change(main);
    endpoints_update(main);
}

bool pod_events_are_pending(const struct world *world)
{
    return controller_is_busy(world);
}
