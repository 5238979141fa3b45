/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults triggered by an event on a node. Each fault process counts its own trigger events. It
 * injects the fault from a separate scheduler event, because a node cannot be crashed in the middle
 * of its code. The exception is a disk fault triggered by a sync, a site or a drawn kind of I/O: it
 * is injected during the call, and so affects that very call.
 *
 * If no fault has a trigger, nodes test only one bit and disks have no filter. */
#include "sim/fault/process.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/base/time.h"
#include "sim/host/fs/fs_shared.h"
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
    case SPEC_EVENT_MESSAGE: /* aim.c */
        return false;
    case SPEC_EVENT_PROBE:
        return strcmp(when->name, event.name) == 0;
    case SPEC_EVENT_ROLE:
    case SPEC_EVENT_SEEN:
        return when->what == event.what;
    case SPEC_EVENT_FSYNC:
    case SPEC_EVENT_IO:
        return (when->what == 0 || (when->what >> event.what & 1) != 0) &&
               text_glob(when->name, event.name);
    case SPEC_EVENT_RESTART:
    case SPEC_EVENT_ACKNOWLEDGED:
    case SPEC_EVENT_DISK_ERROR:
    case SPEC_EVENT_COMMAND:
        return true;
    }
    UNREACHABLE();
}

bool fault_is_waiting(const struct fault_process *process, const struct node *node)
{
    const struct spec_fault *fault = process->fault;
    const int64_t now = world_now(process->set->world);
    return process->source == SQ_NODE_NONE &&
           (process->only == SQ_NODE_NONE || process->only == node->index) &&
           now >= fault->from_ns && now >= process->listens_from_ns && now < fault->until_ns &&
           fault_is_selected(process, &fault->when.selector, node->index);
}

void fault_await_event(struct fault_process *process)
{
    const struct spec_fault *fault = process->fault;
    const int64_t from_ns = max_i64(world_now(process->set->world), fault->from_ns);
    process->heard = 0;
    process->io_left = 0;
    process->source = SQ_NODE_NONE;
    process->listens_from_ns =
        time_add(from_ns, dist_sample(&fault->when.ignore_for, &process->when));
}

static void trigger(struct fault_process *process, enum spec_event_kind kind)
{
    const struct spec_fault *fault = process->fault;
    const bool chooses_calls = fault->when.mean_wait_ns > 0 || fault->when.is_distinct;
    const bool is_in_call =
        kind == SPEC_EVENT_FSYNC || (fault->when.kind == SPEC_EVENT_IO && chooses_calls);
    if (fault->kind == SPEC_IO_CHAOS && is_in_call && fault->when.after_ns == 0) {
        fault_strike(process);
    } else {
        fault_strike_at(process, time_add(world_now(process->set->world), fault->when.after_ns));
    }
}

/* The event that the fault has waited for. True: it has triggered the fault. */
static bool reach_event(struct fault_process *process, const struct node *node)
{
    const struct spec_event *when = &process->fault->when;
    process->source = node->index;
    if (when->further_io_max > 0) {
        process->io_left = (uint32_t)rng_below(&process->when, (uint64_t)when->further_io_max + 1);
    }
    if (process->io_left == 0) {
        trigger(process, when->kind);
    }
    return process->io_left == 0;
}

static void hear(struct fault_process *process, const struct node *node, struct fault_event event)
{
    const struct spec_event *when = &process->fault->when;
    if (process->io_left > 0) {
        if (event.kind == SPEC_EVENT_IO && node->index == process->source &&
            world_now(node->world) < process->fault->until_ns && --process->io_left == 0) {
            trigger(process, event.kind);
        }
        return;
    }
    if (when->kind != event.kind) {
        return;
    }
    if (when->is_distinct) { /* the other calls precede sites, so they matter too */
        if (fault_is_waiting(process, node) &&
            io_sites_visit(process, node, event.name, event.what, is_selected(when, event))) {
            reach_event(process, node);
        }
    } else if (is_selected(when, event) && fault_is_waiting(process, node) &&
               (when->mean_wait_ns == 0 || io_kinds_takes(process, event.name, event.what))) {
        fault_count_event(process, node);
    }
}

uint64_t fault_awaited_count(const struct fault_process *process)
{
    const struct spec_event *when = &process->fault->when;
    return when->is_numbered ? process->set->world->number : when->count;
}

bool fault_count_event(struct fault_process *process, const struct node *node)
{
    return ++process->heard >= fault_awaited_count(process) && reach_event(process, node);
}

void fault_hear(struct fault_set *set, const struct node *node, struct fault_event event)
{
    event.name = event.name != NULL ? event.name : "";
    for (uint32_t i = 0; i < set->count; i++) {
        hear(&set->processes[i], node, event);
    }
}

/* Clients, which see acknowledgements and changes of load, are on the other side of a link. */
static bool spares_other_nodes(const struct spec_fault *fault)
{
    if (fault->kind == SPEC_LOAD_CHAOS || fault->when.kind == SPEC_EVENT_ACKNOWLEDGED) {
        return true;
    }
    return (fault->kind == SPEC_NODE_CHAOS || fault->kind == SPEC_IO_CHAOS) &&
           fault->selector.as != NULL && strcmp(fault->selector.as, SPEC_AS_EVENT) == 0;
}

int64_t fault_isolation_ns(const struct fault_set *set, int64_t window_ns)
{
    int64_t ns = window_ns;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        if (fault->has_new_address || spec_changes_members(fault->action)) {
            return 0; /* all nodes learn the new addresses immediately */
        }
        if (fault->when.kind != SPEC_EVENT_NONE && !spares_other_nodes(fault) &&
            (process->source == SQ_NODE_NONE || process->io_left > 0) &&
            process->listens_from_ns - world_now(set->world) <= window_ns) {
            ns = min_i64(ns, fault->when.after_ns);
        }
    }
    return ns;
}

static void open_window(void *context, struct sched_event *)
{
    struct fault_process *process = context;
    aim_open_window(process);
    fault_strike_at(process, process->aim.due_ns);
}

void fault_plan_start(struct fault_process *process, int64_t time_ns)
{
    const struct spec_fault *fault = process->fault;
    struct world *world = process->set->world;
    if (fault->aim_window_ns == 0 || process->set->steps == NULL) {
        fault_strike_at(process, time_ns);
        return;
    }
    const int64_t from_ns = max_i64(time_ns - fault->aim_window_ns, fault->from_ns);
    struct sched_event *event =
        sched_push(&world->sched, max_i64(from_ns, world_now(world)), &process->event);
    event->fire = open_window;
    event->context = process;
    process->aim.due_ns = time_ns;
}

/* Run 1 leaves the first state after the first change, and so on. A run whose number exceeds the
 * states of a change continues with the next change. */
bool fault_is_its_turn(struct fault_process *process)
{
    struct world *world = process->set->world;
    const struct node *node = &world->nodes[process->source];
    const uint64_t states =
        max_u64(disk_states(node->disk, world_now(world)), fs_shared_states(node));
    if (process->state < states) {
        process->only = process->source;
        return true;
    }
    process->state -= states;
    process->source = SQ_NODE_NONE;
    return false;
}

static enum spec_io_call call_of(enum disk_method method)
{
    switch (method) {
    case DISK_OPEN:
    case DISK_LINK:
        return SPEC_CALL_CREATE;
    case DISK_WRITE:
    case DISK_ALLOCATE:
        return SPEC_CALL_WRITE;
    case DISK_TRUNCATE:
        return SPEC_CALL_TRUNCATE;
    case DISK_RENAME:
        return SPEC_CALL_RENAME;
    case DISK_REMOVE:
        return SPEC_CALL_REMOVE;
    case DISK_SYNC:
    case DISK_SYNC_DIR:
        return SPEC_CALL_FSYNC;
    case DISK_CLOSE:
    case DISK_READ:
    case DISK_SIZE:
        break;
    }
    UNREACHABLE();
}

/* An fsync is both kinds of event. It counts as I/O first, so that it is not its own further I/O.
 */
static void on_disk_call(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    const struct node *node = ((const struct listener *)filter)->node;
    const uint32_t changes = SPEC_IO_WRITE | SPEC_IO_SYNC | SPEC_IO_DIRECTORY;
    /* An open that creates no name still changes the file if it has O_TRUNC. */
    const bool truncates = method_bit == SPEC_IO_OPEN && (call->flags & SQ_OPEN_TRUNCATE) != 0;
    if (((method_bit & changes) != 0 || truncates) &&
        (node->world->awaited & (1u << SPEC_EVENT_IO)) != 0) {
        call->extra_ns++; /* lets the power fail before the next call */
        node_happen(node, SPEC_EVENT_IO, call_of(truncates ? DISK_TRUNCATE : call->method),
                    call->path);
    }
    if (method_bit == SPEC_IO_SYNC) {
        node_happen(node, SPEC_EVENT_FSYNC, 0, call->path);
    }
}

void fault_listen(struct fault_set *set)
{
    struct world *world = set->world;
    world->awaited = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct spec_event *when = &set->processes[i].fault->when;
        world->awaited |= when->kind == SPEC_EVENT_NONE ? 0 : 1u << when->kind;
        world->awaited |= when->further_io_max == 0 ? 0 : 1u << SPEC_EVENT_IO;
        world->awaited |=
            set->processes[i].fault->aim_window_ns == 0 ? 0 : 1u << SPEC_EVENT_MESSAGE;
        fault_await_event(&set->processes[i]);
    }
    if (set->has_disk_listeners ||
        (world->awaited & (1u << SPEC_EVENT_FSYNC | 1u << SPEC_EVENT_IO)) == 0) {
        return;
    }
    set->has_disk_listeners = true;
    for (sq_node i = 0; i < world->node_count; i++) {
        struct listener *listener = arena_alloc(&world->arena, sizeof(*listener));
        listener->filter.apply = on_disk_call;
        listener->node = &world->nodes[i];
        disk_filter_add(world->nodes[i].disk, &listener->filter);
    }
}
