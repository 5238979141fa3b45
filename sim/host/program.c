/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program.h"

#include "sim/base/base.h"
#include "sim/host/node.h"

bool program_charge_cpu(struct sq_env *env, int64_t ns)
{
    struct world *world = node_of(env)->world;
    world->programs_cpu_ns += ns;
    if (!world_programs_overrun(world)) {
        return true;
    }
    world->stop_asked = true;
    return false;
}

uint32_t program_pauses(struct sq_env *env)
{
    return node_of(env)->pauses;
}

const char *program_node_name(const struct sq_env *env, sq_node node)
{
    const struct world *world = node_of((struct sq_env *)(uintptr_t)env)->world;
    return node < world->node_count ? world->nodes[node].env.name : NULL;
}

const char *program_other_model(const struct sq_env *env, sq_node node)
{
    const struct node *own = node_of((struct sq_env *)(uintptr_t)env);
    ASSERT(node < own->world->node_count);
    const struct sq_model *model = own->world->nodes[node].model;
    return model != own->model ? model->name : NULL;
}
