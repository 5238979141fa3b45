/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scheduler: the pending-event set. Order is total: (time, sequence number of the push). Two
 * structures with provably the same order: an implicit 4-ary heap of 16-byte keys while few events
 * are pending, a stable radix wheel with look-ahead prefetch above; the set migrates by itself in
 * both directions (hysteresis).
 *
 * An event is 64 bytes: a function, a pointer of context, what kind it is, and 32 bytes of inline
 * payload. Events live in a slab; a handle names the push, so cancelling an event that has fired is
 * a harmless false. sched_cancel is O(1): it frees the event at once and lets the key go when it
 * comes up.
 *
 * At most 2^24 - 1 events may be pending at a time and 2^39 pushes and re-arms may happen in a run;
 * beyond is an assertion. Memory is reserved as addresses at init and taken from the system when it
 * is first touched. */
#ifndef SQUALL_SIM_SCHED_H
#define SQUALL_SIM_SCHED_H

#include "sim/base/vec.h"
#include "sim/core/sched_queue.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Names one push; 0 is never a valid handle. */
typedef uint64_t sched_handle;

struct sched_event {
    int64_t time_ns;
    void (*fire)(void *context, struct sched_event *event);
    void *context;
    uint64_t kind : 16; /* for the digest and the recorder: what this is, never an address */
    uint64_t sequence : 48;  /* owned by the scheduler */
    uint64_t words[4];       /* payload of the owner; words[0] goes into the digest */
};

struct sched_ops_stats {
    uint64_t fired;
    uint64_t cancelled;
    uint64_t rearmed;
};

struct sched_rearm;

struct sched {
    int64_t now_ns;
    uint64_t sequence; /* of the next push or re-arm */
    uint32_t pending;  /* live events, cancelled ones not counted */
    struct sched_ops_stats stats;
    /* The rest is for the scheduler alone. */
    uint32_t slot_free;  /* LIFO through time_ns; 0 when empty: slot 0 is never used */
    uint32_t slot_fresh; /* slots from here on were not used since the reset */
    uint32_t slot_fired; /* of the last event popped, which its owner still reads */
    uint32_t slot_limit;
    uint32_t slot_peak;
    uint32_t rearm_peak;        /* slots below it may have been re-armed */
    struct sched_event *events; /* by slot */
    struct sched_rearm *rearms; /* by slot */
    struct sched_queue *queue;  /* of keys */
    void *mapping;
    size_t mapping_bytes;
};

/* Out of address space ends the program. */
void sched_init(struct sched *sched, enum sched_queue_kind kind);
void sched_release(struct sched *sched);
/* Back to time 0 with nothing pending; keeps the memory warm. Handles from before are dead. Costs
 * at most a visit to each occupied bucket of the wheel, whatever was pending. */
void sched_reset(struct sched *sched);

/* A new event at time_ns >= now; the caller fills fire, context, kind and words before it returns
 * to the loop (what it does not fill is zero). The pointer is good until the next call of the
 * scheduler. `handle` may be NULL. The wheel prefetches the line at `context` shortly before the
 * event fires. */
struct sched_event *sched_push(struct sched *sched, int64_t time_ns, sched_handle *handle);

/* True when the event was pending and now will not fire. O(1). */
bool sched_cancel(struct sched *sched, sched_handle handle);
/* Is it pending? */
bool sched_is_pending(const struct sched *sched, sched_handle handle);
/* Moves a pending event to another time >= now as if cancelled and pushed again now (it gets a new
 * sequence number; the handle stays). Lazy: when the new time is not earlier, no queue operation
 * happens until the old one comes up. The observable order is that of cancel + push. Returns false
 * when the handle is dead. */
bool sched_rearm(struct sched *sched, sched_handle handle, int64_t time_ns);

struct sched_pending {
    int64_t time_ns;
    uint64_t sequence;
    sched_handle handle;
};

/* The pending events that `is_meant` picks, in their order: a vector of struct sched_pending, which
 * the caller releases. Looks at all that are pending. */
struct vec sched_list(const struct sched *sched,
                      bool (*is_meant)(const void *context, const struct sched_event *event),
                      const void *context);

/* The event that was popped last. There must be one. */
static inline const struct sched_event *sched_current(const struct sched *sched)
{
    return &sched->events[sched->slot_fired];
}

/* A lower bound for the earliest effect of a pending event, which is its time plus `delay_of` it.
 * The result is at most `limit_ns`. It examines a bounded number of events. */
int64_t sched_first_effect(const struct sched *sched, int64_t limit_ns,
                           int64_t (*delay_of)(void *context, const struct sched_event *event),
                           void *context);

/* Bytes of memory taken from the system, at most (what was touched at the largest), for the
 * benchmark. */
size_t sched_memory_bytes(const struct sched *sched);

/* What is expected to fire `ahead` events from now, at most SCHED_AHEAD_MAX: in the cache already.
 * NULL: not known, as always while few events are pending. For prefetching alone. */
#define SCHED_AHEAD_MAX 11
const struct sched_event *sched_ahead(const struct sched *sched, uint32_t ahead);

/* How far ahead of the front the event, and then what it points to, are prefetched. */
#define SCHED_AHEAD_EVENT   12
#define SCHED_AHEAD_CONTEXT 6
static_assert(SCHED_AHEAD_EVENT < SCHED_RUN_LOW, "the run is always known that far");
static_assert(SCHED_AHEAD_MAX < SCHED_AHEAD_EVENT, "what is asked for has been prefetched");

/* What push and pop do is written here, as every event does it. The rare ways are functions. */
struct sched_event *sched_pop_any(struct sched *sched, int64_t limit_ns);

static inline void sched_slot_give(struct sched *sched, uint32_t slot)
{
    sched->events[slot].time_ns = sched->slot_free;
    sched->slot_free = slot;
}

/* Does the event say so itself? */
static inline bool sched_key_is_due(const struct sched *sched, sched_key key)
{
    return sched->events[sched_key_slot(key)].sequence == sched_key_sequence(key);
}

/* The key has been taken out of the queue, and is due. */
static inline struct sched_event *sched_begin(struct sched *sched, sched_key key)
{
    const uint32_t slot = sched_key_slot(key);
    struct sched_event *event = &sched->events[slot];
    const sched_key *next = sched->queue->next;
    if (next + SCHED_AHEAD_EVENT < sched->queue->end) {
        __builtin_prefetch(&sched->events[sched_key_slot(next[SCHED_AHEAD_EVENT])]);
        __builtin_prefetch(sched->events[sched_key_slot(next[SCHED_AHEAD_CONTEXT])].context);
    }
    ASSERT(event->fire != NULL);
    event->sequence = 0; /* that of no key and no handle */
    sched_slot_give(sched, sched->slot_fired);
    sched->slot_fired = slot;
    sched->now_ns = (int64_t)sched_key_time(key);
    sched->pending--;
    sched->stats.fired++;
    return event;
}

/* Takes the next event whose time is <= limit_ns (>= 0) out of the set and advances now_ns. NULL
 * when there is none (now_ns is left alone). The caller calls event->fire(event->context, event);
 * the event is good until the next pop or reset. */
static inline struct sched_event *sched_pop(struct sched *sched, int64_t limit_ns)
{
    ASSERT(limit_ns >= 0);
    const sched_key key = *sched->queue->next;
    if (!sched_queue_is_plain(sched->queue) || sched_key_time(key) > (uint64_t)limit_ns ||
        !sched_key_is_due(sched, key)) {
        return sched_pop_any(sched, limit_ns);
    }
    sched->queue->next++;
    return sched_begin(sched, key);
}

#endif
