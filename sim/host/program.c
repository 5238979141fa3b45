/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program.h"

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
