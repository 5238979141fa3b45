/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prefetching runs in stages, and each stage follows pointers that the previous one fetched. First
 * come the node and the packet about to arrive; then its host, disk, model state and main fiber;
 * then the last data that its disk wrote. For a sleeping fiber, the fiber is known immediately; its
 * stack and node follow, then the disk.
 *
 * Prefetching a cache line costs 1/30 of a cache miss. So all data that one event in 20 touches is
 * prefetched. */
#include "sim/host/prefetch.h"

#include "sim/host/node.h"

#define LINE_BYTES  64
#define STACK_LINES 6  /* cache lines of a blocked fiber's stack */
#define DISK_LINES  5  /* up to the changes of its directory */
#define STATE_LINES 34 /* most cache lines of a model's state and adjacent allocations */

enum step { STEP_FIRST = 11, STEP_SECOND = 7, STEP_THIRD = 3 }; /* events from now */

/* Always inlined: GCC takes a function that only prefetches for one without effect and drops the
 * call. */
__attribute__((always_inline)) static inline void fetch(const void *pointer, uint32_t lines)
{
    for (uint32_t i = 0; i < lines; i++) {
        __builtin_prefetch((const char *)pointer + (size_t)i * LINE_BYTES);
    }
}

__attribute__((always_inline)) static inline void fetch_stack(const struct task *task)
{
    if (task->fiber != NULL) {
        fetch((const char *)task->fiber - (size_t)STACK_LINES * LINE_BYTES, STACK_LINES + 2);
    }
}

__attribute__((always_inline)) static inline void fetch_node(const struct node *node)
{
    fetch(node, (NODE_WARM_BYTES + LINE_BYTES - 1) / LINE_BYTES);
}

__attribute__((always_inline)) static inline void fetch_state(const struct node *node)
{
    const size_t lines = node->heap.used / 512;
    fetch(node->env.state, lines < STATE_LINES ? (uint32_t)lines : STATE_LINES);
}

__attribute__((always_inline)) static inline void fetch_disk(const struct disk *disk)
{
    const struct disk_trail *trail = disk_trail(disk);
    if (trail->places[0] != NULL) {
        fetch(disk, DISK_LINES);
        for (uint32_t i = 0; i < DISK_TRAIL; i++) {
            fetch(trail->places[i], 1);
        }
    }
}

/* The objects that an event will use. */
struct next {
    const struct node *node;
    const struct task *task; /* a fiber that is about to resume */
    const struct packet *packet;
};

static inline struct next look(const struct world *world, const struct sched_event *event)
{
    struct next next = {0};
    if (event->kind == TRACE_DELIVER) {
        next.packet = (const struct packet *)(uintptr_t)event->words[1];
        next.node = event->words[0] < world->node_count ? &world->nodes[event->words[0]] : NULL;
    } else if (event->kind == TRACE_TIMER) {
        next.node = event->context;
    } else if (event->kind == TRACE_CPU) {
        next.node = &world->nodes[event->words[1]];
    } else if (event->kind == TRACE_WAKE || event->kind == TRACE_DISK) {
        next.task = event->context;
    }
    return next;
}

__attribute__((always_inline)) static inline void fetch_first(const struct next *next,
                                                              const struct sched_event *event)
{
    if (next->node != NULL) {
        fetch_node(next->node);
    }
    if (next->task != NULL) {
        fetch(next->task, 3);
    }
    if (next->packet != NULL) {
        fetch(next->packet, 4);
        fetch(event->context, 5); /* its connection */
    }
}

__attribute__((always_inline)) static inline void fetch_second(const struct next *next)
{
    if (next->node != NULL) {
        fetch(next->node->host, 2);
        fetch(next->node->main, 2);
        fetch(next->node->disk, 1);
        if (next->packet == NULL || next->node->main_job.ns == 0) {
            fetch_state(next->node); /* otherwise the CPU runs first */
        }
    }
    if (next->task != NULL) {
        fetch_stack(next->task);
        fetch_node(next->task->node);
    }
}

__attribute__((always_inline)) static inline void fetch_third(const struct next *next)
{
    if (next->node != NULL && next->packet == NULL) {
        fetch_disk(next->node->disk);
    }
    if (next->task != NULL) {
        fetch_disk(next->task->node->disk);
        fetch_state(next->task->node);
    }
}

void prefetch_events(const struct world *world)
{
    const struct sched_event *event = sched_ahead(&world->sched, STEP_FIRST);
    if (event != NULL) {
        const struct next next = look(world, event);
        fetch_first(&next, event);
    }
    event = sched_ahead(&world->sched, STEP_SECOND);
    if (event != NULL) {
        const struct next next = look(world, event);
        fetch_second(&next);
    }
    event = sched_ahead(&world->sched, STEP_THIRD);
    if (event != NULL) {
        const struct next next = look(world, event);
        fetch_third(&next);
    }
}
