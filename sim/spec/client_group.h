/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Groups whose nodes run the user's client (model `process` with `protocol: client`). They stand
 * between the loads and the system under test, and are not part of that system. */
#ifndef SQUALL_SPEC_CLIENT_GROUP_H
#define SQUALL_SPEC_CLIENT_GROUP_H

#include "sim/spec/run.h"

#include <string.h>

static inline bool spec_is_client_group(const struct spec_group *group)
{
    const struct sq_model *model = group->model;
    if (model == NULL || group->options == NULL || strcmp(model->name, "process") != 0) {
        return false;
    }
    for (uint32_t i = 0; i < model->option_count; i++) {
        if (strcmp(model->options[i].name, "protocol") == 0) {
            const char *choice = model->options[i].choices;
            for (int64_t k = 0; k < group->options[i].number; k++) {
                choice = strchr(choice, '|') + 1;
            }
            return strcspn(choice, "|") == strlen("client") &&
                   strncmp(choice, "client", strlen("client")) == 0;
        }
    }
    return false;
}

static inline struct node_set spec_client_nodes(const struct run_spec *spec)
{
    struct node_set nodes = {{0}};
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (spec_is_client_group(group)) {
            const struct node_set own = node_set_range(group->first, group->count);
            node_set_join(&nodes, &own);
        }
    }
    return nodes;
}

/* Removes the client nodes from a set, unless it has no other node. */
static inline void spec_spare_clients(const struct run_spec *spec, struct node_set *nodes)
{
    const struct node_set clients = spec_client_nodes(spec);
    struct node_set rest = node_set_range(0, spec->node_count);
    node_set_keep(&rest, nodes);
    if (!node_set_is_within(&rest, &clients)) {
        node_set_take(nodes, &clients);
    }
}

#endif
