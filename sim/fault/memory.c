/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Memory exhaustion in real programs. These faults set limits, and the model `process` enforces
 * them (sim/process/shm/shm_memory.h). */
#include "sim/fault/process.h"

#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"

static uint64_t limit_of(const struct spec_fault *fault, struct node *node)
{
    if (!fault->has_size && operator_memory(node)->committed_bytes == 0) {
        return INT64_MAX; /* a spare has no usage to add the headroom to */
    }
    const uint64_t total = node->group->host.memory_bytes;
    const uint64_t size = (uint64_t)fault->memory_size;
    const uint64_t taken = fault->is_size_ratio ? total * size / UNITS_RATIO_ONE : size;
    const uint64_t limit =
        !fault->has_size ? operator_memory(node)->committed_bytes + (uint64_t)fault->headroom_bytes
        : taken < total  ? total - taken
                         : 0;
    return limit > 0 ? limit : 1; /* 0 would mean no limit */
}

/* Applies the lowest limits among the node's active faults. */
static void set_limits(const struct fault_set *set, struct node *node)
{
    struct program_memory *memory = operator_memory(node);
    memory->fail_bytes = memory->kill_bytes = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        if (process->is_active && process->fault->action == SPEC_ACTION_MEMORY &&
            node_set_has(&process->struck, node->index)) {
            const uint64_t own = process->memory_limits[node->index];
            uint64_t *limit =
                process->fault->memory_fails ? &memory->fail_bytes : &memory->kill_bytes;
            *limit = *limit == 0 || own < *limit ? own : *limit;
        }
    }
}

void strike_memory(struct fault_process *process, struct node *node)
{
    struct world *world = process->set->world;
    if (process->memory_limits == NULL) {
        process->memory_limits =
            arena_alloc_array(&world->arena, world->node_count, sizeof(*process->memory_limits));
    }
    process->memory_limits[node->index] = limit_of(process->fault, node);
    set_limits(process->set, node);
    operator_limit_memory(node);
}

void revert_memory(struct fault_process *process, struct node *node)
{
    set_limits(process->set, node);
}

static void count_kill(struct sq_env *, void *process)
{
    fault_pass(process, true);
}

/* A paused node loses its process when it resumes, unless another fault has killed it by then. */
void strike_oom_kill(struct fault_process *process, struct node *node)
{
    if (node->is_paused && operator_memory(node)->committed_bytes > 0) {
        node_post(node, (struct item){.kind = ITEM_POST, .run = count_kill, .argument = process});
        (void)operator_oom_kill(node);
    } else if (operator_oom_kill(node)) {
        fault_pass(process, true);
    }
}
