/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Short reads and writes on the TCP sockets of real programs. This fault sets probabilities, and
 * the node's kernel applies them (sim/process/preload/net/socket_short.c). */
#include "sim/fault/process.h"

#include "sim/host/node.h"
#include "sim/host/program/short_io.h"

/* The highest probability among the node's active faults that have this method. */
static uint64_t probability_of(const struct fault_set *set, const struct node *node,
                               enum spec_io_method method)
{
    uint64_t highest = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        if (process->is_active && fault->action == SPEC_ACTION_SHORT_IO &&
            (fault->methods & method) != 0 && node_set_has(&process->struck, node->index)) {
            highest = fault->probability > highest ? fault->probability : highest;
        }
    }
    return highest;
}

static void set_probabilities(const struct fault_set *set, struct node *node)
{
    operator_short_io(node)->reads.probability = probability_of(set, node, SPEC_IO_READ);
    operator_short_io(node)->writes.probability = probability_of(set, node, SPEC_IO_WRITE);
}

void strike_short_io(struct fault_process *process, struct node *node)
{
    operator_short_io(node)->rng = rng_u64(&process->what);
    set_probabilities(process->set, node);
}

void revert_short_io(struct fault_process *process, struct node *node)
{
    set_probabilities(process->set, node);
}
