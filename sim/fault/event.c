/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults triggered by an event on a node. Each fault process counts its own trigger events. It
 * injects the fault from a separate scheduler event, because a node cannot be crashed in the middle
 * of its code. The exception is a disk fault triggered by a sync: it is injected during the call,
 * and so affects that very sync.
 *
 * If no fault has a trigger, nodes test only one bit and disks have no filter. */
#include "sim/fault/process.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/time.h"
#include "sim/host/node.h"

#include <string.h>

/* A listener precedes the fault filters on each node's disk. */
struct listener {
    struct disk_filter filter; /* first */
    const struct node *node;
};

static bool is_selected(const struct spec_event *when, struct fault_event event)
{
    switch (event.kind) {
    case SPEC_EVENT_NONE:
        return false;
    case SPEC_EVENT_PROBE:
        return strcmp(when->name, event.name) == 0;
    case SPEC_EVENT_ROLE:
    case SPEC_EVENT_SEEN:
        return when->what == event.what;
    case SPEC_EVENT_FSYNC:
    case SPEC_EVENT_IO:
        return text_glob(when->name, event.name != NULL ? event.name : "");
    }
    UNREACHABLE();
}

static bool is_waiting(const struct fault_process *process, const struct node *node)
{
    const struct spec_fault *fault = process->fault;
    const int64_t now = world_now(process->set->world);
    return process->source == SQ_NODE_NONE &&
           (process->only == SQ_NODE_NONE || process->only == node->index) &&
           now >= fault->from_ns && now < fault->until_ns &&
           fault_is_selected(process, &fault->when.selector, node->index);
}

void fault_hear(struct fault_set *set, const struct node *node, struct fault_event event)
{
    for (uint32_t i = 0; i < set->count; i++) {
        struct fault_process *process = &set->processes[i];
        const struct spec_event *when = &process->fault->when;
        if (when->kind != event.kind || !is_selected(when, event) || !is_waiting(process, node) ||
            ++process->heard < when->count) {
            continue;
        }
        process->source = node->index;
        if (process->fault->kind == SPEC_IO_CHAOS && event.kind == SPEC_EVENT_FSYNC &&
            when->after_ns == 0) {
            fault_strike(process);
        } else {
            fault_strike_at(process, time_add(world_now(set->world), when->after_ns));
        }
    }
}

/* Run 1 leaves the first state after the first change, and so on. A run whose number exceeds the
 * states of a change continues with the next change. */
bool fault_is_its_turn(struct fault_process *process)
{
    struct world *world = process->set->world;
    const struct node *node = &world->nodes[process->source];
    const uint64_t states = disk_states(node->disk, world_now(world));
    if (process->state < states) {
        process->only = process->source;
        return true;
    }
    process->state -= states;
    process->source = SQ_NODE_NONE;
    return false;
}

static void on_disk_call(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    const struct node *node = ((const struct listener *)filter)->node;
    struct world *world = node->world;
    if (method_bit == SPEC_IO_SYNC && (world->awaited & (1u << SPEC_EVENT_FSYNC)) != 0) {
        fault_hear(world->faults, node, (struct fault_event){SPEC_EVENT_FSYNC, 0, call->path});
    }
    const uint32_t changes = SPEC_IO_WRITE | SPEC_IO_SYNC | SPEC_IO_DIRECTORY;
    if ((method_bit & changes) != 0 && (world->awaited & (1u << SPEC_EVENT_IO)) != 0) {
        call->extra_ns++; /* lets the power fail before the next call */
        fault_hear(world->faults, node, (struct fault_event){SPEC_EVENT_IO, 0, call->path});
    }
}

void fault_listen(struct fault_set *set)
{
    struct world *world = set->world;
    world->awaited = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        const enum spec_event_kind kind = set->processes[i].fault->when.kind;
        world->awaited |= kind == SPEC_EVENT_NONE ? 0 : 1u << kind;
    }
    if ((world->awaited & (1u << SPEC_EVENT_FSYNC | 1u << SPEC_EVENT_IO)) == 0) {
        return;
    }
    for (sq_node i = 0; i < world->node_count; i++) {
        struct listener *listener = arena_alloc(&world->arena, sizeof(*listener));
        listener->filter.apply = on_disk_call;
        listener->node = &world->nodes[i];
        disk_filter_add(world->nodes[i].disk, &listener->filter);
    }
}
