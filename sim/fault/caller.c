/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * LoadChaos and ClientChaos: faults that scale the offered load or replace a client policy. When
 * faults overlap, scales multiply, and a caller uses the most recently injected policy. */
#include "sim/fault/process.h"

#include "sim/host/node.h"

/* The product of all scales that are active on the load, and the fewest keys that one allows. */
static void set_scale(const struct fault_set *set, uint32_t load)
{
    uint64_t factor = LOAD_SCALE_ONE;
    uint32_t keys = UINT32_MAX;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        if (process->is_active && fault->action == SPEC_ACTION_SCALE && fault->loads[load]) {
            factor = factor * fault->factor / LOAD_SCALE_ONE;
            factor = factor < LOAD_SCALE_MAX ? factor : LOAD_SCALE_MAX;
            keys = fault->limit > 0 && fault->limit < keys ? fault->limit : keys;
        }
    }
    load_confine_keys(set->world->loads[load], keys);
    load_set_scale(set->world->loads[load], (uint32_t)factor);
}

/* Returns the active policy fault that was last injected into the caller, or NULL. */
static const struct spec_fault *latest_policy(const struct fault_set *set, bool is_load,
                                              uint32_t index)
{
    const struct fault_process *latest = NULL;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        if (!process->is_active || fault->action != SPEC_ACTION_POLICY) {
            continue;
        }
        bool is_here = is_load ? fault->loads[index] : fault->groups[index];
        if (is_here && (latest == NULL || process->told.id > latest->told.id)) {
            latest = process;
        }
    }
    return latest != NULL ? latest->fault : NULL;
}

static void set_load_policy(const struct fault_set *set, uint32_t index)
{
    const struct spec_load *load = &set->world->spec->loads[index];
    const struct spec_fault *fault = latest_policy(set, true, index);
    load_set_policy(set->world->loads[index],
                    fault != NULL ? &fault->load_policies[index] : &load->client);
}

static void set_group_policy(const struct fault_set *set, uint32_t index)
{
    struct world *world = set->world;
    const struct spec_group *group = &world->spec->groups[index];
    const struct spec_fault *fault = latest_policy(set, false, index);
    for (uint32_t i = 0; i < group->count; i++) {
        node_set_policies(&world->nodes[group->first + i],
                          fault != NULL ? fault->group_policies[index] : group->clients);
    }
}

/* Recomputes the scales of the fault's loads from the active faults. */
void strike_scale(struct fault_process *process, struct node *)
{
    for (uint32_t i = 0; i < process->set->world->spec->load_count; i++) {
        if (process->fault->loads[i]) {
            set_scale(process->set, i);
        }
    }
}

void revert_scale(struct fault_process *process, struct node *node)
{
    strike_scale(process, node);
}

/* Recomputes the policies of the fault's callers from the active faults. */
void strike_policy(struct fault_process *process, struct node *)
{
    const struct run_spec *spec = process->set->world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (process->fault->loads[i]) {
            set_load_policy(process->set, i);
        }
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (process->fault->groups[i]) {
            set_group_policy(process->set, i);
        }
    }
}

void revert_policy(struct fault_process *process, struct node *node)
{
    strike_policy(process, node);
}
