/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tasks and the inbox of a node, as far as node_life.c needs them from node.c. */
#ifndef SQUALL_SIM_HOST_NODE_PRIVATE_H
#define SQUALL_SIM_HOST_NODE_PRIVATE_H

#include "sim/host/node.h"

void node_task_abandon(struct task *task);
struct item *node_inbox_take(struct node *node);
void node_main_entry(struct sq_env *env, void *argument);

static inline void item_free(struct node *node, struct item *item)
{
    if (item->packet != NULL) {
        packet_unref(node->world->net, item->packet);
    }
    item->next = node->world->free_items;
    node->world->free_items = item;
}

#endif
