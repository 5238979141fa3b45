/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Events, handles and re-arming, above a queue of keys (sched_queue).
 *
 * A key in the queue is current when the event in its slot carries the same sequence number; else
 * it is garbage and is dropped when it comes up. So cancelling is: mark the slot free. A slot may
 * be used again while old keys for it are still queued, because sequence numbers never repeat. When
 * garbage outweighs the rest, the wheel is swept, so the queue's memory follows the number of
 * pending events however far ahead the cancelled ones were. A handle is (sequence of the push,
 * slot).
 *
 * Re-arming to a later time leaves the key in the queue as an anchor and writes the deadline, with
 * the sequence number that a push would have got now, to a side table. When the anchor comes up, a
 * key for the deadline is queued. A time-out that every message moves costs one store per message
 * and one queue operation per period. Re-arming to an earlier time queues a new anchor at once; the
 * old key has become garbage. The side table also remembers the sequence of the push, because
 * handles name it. Its memory is touched only for events that are re-armed. The sequence numbers of
 * these are marked, so that one comparison tells whether a key is due.
 *
 * An event fires from its slot, which becomes free with the next pop.
 *
 * A reset does not visit the slots: they are taken in order again, and the sequence numbers go on
 * where they were, so handles from before match nothing. Nothing that a run can see depends on
 * where they begin.
 *
 * All memory is one reservation of addresses; pages come when touched. The slab beyond its first 2
 * MiB and the chunks beyond theirs ask for 2 MiB pages: with a million pending events the page
 * walks would cost as much as the loads.
 *
 * Deliberately absent: threads, other orders, events larger than one cache line. */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS, MAP_NORESERVE, madvise */
#include "sim/core/sched.h"

#include "sim/base/base.h"
#include "sim/core/rewind.h"

#include <stdlib.h>
#include <sys/mman.h>

static_assert(sizeof(struct sched_event) == 64, "an event is one cache line");

/* So much garbage may be in the queue beside as much as there are events. */
#define GARBAGE_FREE 32768
#define SLOTS_MAX    (UINT32_C(1) << SCHED_SLOT_BITS)
#define SLOTS_MIN    (UINT32_C(1) << 16)
#define PAGE_BYTES   ((size_t)4096)
#define HUGE_BYTES   ((size_t)2 << 20)
/* Above this the sequence numbers start again at a reset; handles that old are not kept by anyone.
 */
#define SEQUENCE_KEPT_MAX (SCHED_SEQUENCE_MAX / 2)

/* Added to the sequence number of an event of which the side table has more. */
#define SEQUENCE_REARMED (SCHED_SEQUENCE_MAX + 1)

struct sched_rearm {
    int64_t deadline_ns;
    uint64_t sequence; /* of the last re-arm */
    uint64_t origin;   /* of the push */
};

/* Where the parts lie in the mapping, for a number of slots. */
struct layout {
    size_t heap_at;
    size_t rearms_at;
    size_t chunks_at;
    size_t events_at;
    size_t bytes;
    uint32_t key_limit;
    uint32_t chunk_limit;
};

static size_t round_up(size_t value, size_t unit)
{
    return (value + unit - 1) / unit * unit;
}

static struct layout layout_of(uint32_t slots)
{
    struct layout layout;
    layout.key_limit = 4 * slots; /* with the keys of cancelled events */
    layout.chunk_limit = layout.key_limit / SCHED_CHUNK_KEYS + 2 * SCHED_WHEEL_BUCKETS;
    layout.heap_at = round_up(sizeof(struct sched_queue), PAGE_BYTES);
    layout.rearms_at = layout.heap_at +
                       round_up(SCHED_HEAP_ROOM(layout.key_limit) * sizeof(sched_key), PAGE_BYTES);
    layout.chunks_at = round_up(layout.rearms_at + slots * sizeof(struct sched_rearm), HUGE_BYTES);
    layout.events_at =
        round_up(layout.chunks_at + layout.chunk_limit * sizeof(struct sched_chunk), HUGE_BYTES);
    layout.bytes = layout.events_at + slots * sizeof(struct sched_event);
    return layout;
}

/* Fewer slots when addresses are scarce (ulimit -v, strict overcommit). */
static void *sched_map(uint32_t *slots, struct layout *layout)
{
    for (*slots = SLOTS_MAX; *slots >= SLOTS_MIN; *slots /= 2) {
        *layout = layout_of(*slots);
        void *mapping = mmap(NULL, layout->bytes + HUGE_BYTES, PROT_READ | PROT_WRITE,
                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (mapping != MAP_FAILED) {
            return mapping;
        }
    }
    machine_refused("out of memory for the scheduler");
}

static void ask_for_huge_pages(char *begin, const char *end)
{
#ifdef MADV_HUGEPAGE
    if (begin + HUGE_BYTES < end) {
        (void)madvise(begin + HUGE_BYTES, (size_t)(end - begin) - HUGE_BYTES, MADV_HUGEPAGE);
    }
#else
    (void)begin;
    (void)end;
#endif
}

void sched_init(struct sched *sched, enum sched_queue_kind kind)
{
    uint32_t slots;
    struct layout layout;
    void *mapping = sched_map(&slots, &layout);
    char *base = (char *)round_up((size_t)(uintptr_t)mapping, HUGE_BYTES);
    *sched = (struct sched){
        .sequence = 1,
        .slot_limit = slots,
        .events = (struct sched_event *)(void *)(base + layout.events_at),
        .rearms = (struct sched_rearm *)(void *)(base + layout.rearms_at),
        .queue = (struct sched_queue *)(void *)base,
        .mapping = mapping,
        .mapping_bytes = layout.bytes + HUGE_BYTES,
    };
    ask_for_huge_pages(base + layout.chunks_at, base + layout.events_at);
    ask_for_huge_pages(base + layout.events_at, base + layout.bytes);
    sched_queue_init(sched->queue, kind, (sched_key *)(void *)(base + layout.heap_at),
                     layout.key_limit, (struct sched_chunk *)(void *)(base + layout.chunks_at),
                     layout.chunk_limit);
    sched_reset(sched);
}

void sched_release(struct sched *sched)
{
    ASSERT(sched->mapping != NULL);
    munmap(sched->mapping, sched->mapping_bytes);
    *sched = (struct sched){0};
}

void sched_reset(struct sched *sched)
{
    sched_queue_clear(sched->queue);
    sched->now_ns = 0;
    sched->pending = 0;
    sched->stats = (struct sched_ops_stats){0};
    sched->slot_free = 0;
    sched->slot_fired = 1;
    sched->slot_fresh = 2;
    sched->events[sched->slot_fired].sequence = 0;
    if (sched->sequence > SEQUENCE_KEPT_MAX) {
        sched->sequence = 1;
    }
}

static uint32_t slot_fresh(struct sched *sched)
{
    const uint32_t slot = sched->slot_fresh++;
    ASSERT(slot < sched->slot_limit); /* too many pending events */
    if (sched->slot_fresh > sched->slot_peak) {
        sched->slot_peak = sched->slot_fresh;
    }
    sched->events[slot].time_ns = 0;
    return slot;
}

static inline uint64_t sequence_next(struct sched *sched)
{
    ASSERT(sched->sequence <= SCHED_SEQUENCE_MAX); /* too many events in one run */
    return sched->sequence++;
}

/* The event that the handle names, or NULL when it is no longer pending. */
static struct sched_event *event_find(const struct sched *sched, sched_handle handle)
{
    uint32_t slot = sched_key_slot(handle);
    if (slot == 0 || slot >= sched->slot_fresh) {
        return NULL;
    }
    struct sched_event *event = &sched->events[slot];
    uint64_t origin =
        event->sequence > SEQUENCE_REARMED ? sched->rearms[slot].origin : event->sequence;
    return origin == handle >> SCHED_SLOT_BITS ? event : NULL;
}

struct sched_event *sched_push(struct sched *sched, int64_t time_ns, sched_handle *handle)
{
    ASSERT(time_ns >= sched->now_ns);
    const uint32_t slot = sched->slot_free != 0 ? sched->slot_free : slot_fresh(sched);
    const uint64_t sequence = sequence_next(sched);
    const sched_key key = sched_key_make(time_ns, sequence, slot);
    struct sched_event *event = &sched->events[slot];
    sched->slot_free = (uint32_t)event->time_ns;
    *event = (struct sched_event){.time_ns = time_ns, .sequence = sequence};
    sched->pending++;
    if (handle != NULL) {
        *handle = (sched_handle)key;
    }
    sched_queue_push(sched->queue, key);
    return event;
}

static bool key_is_current(void *context, sched_key key)
{
    const struct sched *sched = context;
    const uint64_t sequence = sched->events[sched_key_slot(key)].sequence;
    return sched_key_sequence(key) == (sequence & SCHED_SEQUENCE_MAX);
}

/* Garbage was made. A sweep visits at most twice as many keys as it removes. */
static inline void sched_sweep(struct sched *sched)
{
    struct sched_wheel *wheel = &sched->queue->wheel;
    if (__builtin_expect(wheel->count / 2 > sched->pending + GARBAGE_FREE, 0)) {
        sched_wheel_filter(wheel, sched, key_is_current);
    }
}

bool sched_cancel(struct sched *sched, sched_handle handle)
{
    struct sched_event *event = event_find(sched, handle);
    if (event == NULL) {
        return false;
    }
    ASSERT(sched->pending > 0);
    event->sequence = 0;
    sched_slot_give(sched, sched_key_slot(handle));
    sched->pending--;
    sched->stats.cancelled++;
    sched_sweep(sched);
    return true;
}

bool sched_is_pending(const struct sched *sched, sched_handle handle)
{
    return event_find(sched, handle) != NULL;
}

bool sched_rearm(struct sched *sched, sched_handle handle, int64_t time_ns)
{
    ASSERT(time_ns >= sched->now_ns);
    struct sched_event *event = event_find(sched, handle);
    if (event == NULL) {
        return false;
    }
    uint32_t slot = sched_key_slot(handle);
    struct sched_rearm *rearm = &sched->rearms[slot];
    if (event->sequence < SEQUENCE_REARMED) {
        rearm->origin = event->sequence;
        event->sequence += SEQUENCE_REARMED;
        if (slot >= sched->rearm_peak) {
            sched->rearm_peak = slot + 1;
        }
    }
    rearm->deadline_ns = time_ns;
    rearm->sequence = sequence_next(sched);
    if (time_ns < event->time_ns) {
        event->time_ns = time_ns;
        event->sequence = SEQUENCE_REARMED + rearm->sequence;
        sched_queue_push(sched->queue, sched_key_make(time_ns, rearm->sequence, slot));
        sched_sweep(sched);
    }
    sched->stats.rearmed++;
    return true;
}

static int compare_pending(const void *left, const void *right)
{
    const struct sched_pending *one = left;
    const struct sched_pending *other = right;
    if (one->time_ns != other->time_ns) {
        return one->time_ns < other->time_ns ? -1 : 1;
    }
    return one->sequence < other->sequence ? -1 : 1;
}

struct vec sched_list(const struct sched *sched,
                      bool (*is_meant)(const void *context, const struct sched_event *event),
                      const void *context)
{
    struct vec list;
    vec_init(&list, sizeof(struct sched_pending), SLOTS_MAX);
    for (uint32_t slot = 1; slot < sched->slot_fresh; slot++) {
        const struct sched_event *event = &sched->events[slot];
        if (event->sequence == 0 || !is_meant(context, event)) {
            continue;
        }
        struct sched_pending pending = {event->time_ns, event->sequence,
                                        event->sequence << SCHED_SLOT_BITS | slot};
        if (event->sequence > SEQUENCE_REARMED) {
            const struct sched_rearm *rearm = &sched->rearms[slot];
            pending = (struct sched_pending){rearm->deadline_ns, rearm->sequence,
                                             rearm->origin << SCHED_SLOT_BITS | slot};
        }
        vec_append(&list, &pending);
    }
    vec_sort(&list, compare_pending);
    return list;
}

#define EFFECT_KEYS_MAX 32

struct effect_search {
    const struct sched *sched;
    int64_t (*delay_of)(void *context, const struct sched_event *event);
    void *context;
    uint64_t bound_ns;
    uint32_t keys;
};

/* False: later keys cannot lower the bound. */
static bool lower_bound(struct effect_search *search, sched_key key)
{
    uint64_t time_ns = sched_key_time(key);
    if (time_ns >= search->bound_ns) {
        return false;
    }
    const struct sched_event *event = &search->sched->events[sched_key_slot(key)];
    if (++search->keys > EFFECT_KEYS_MAX || event->sequence > SEQUENCE_REARMED) {
        search->bound_ns = time_ns;
        return false;
    }
    if (sched_key_is_due(search->sched, key)) {
        time_ns += (uint64_t)search->delay_of(search->context, event);
        search->bound_ns = time_ns < search->bound_ns ? time_ns : search->bound_ns;
    }
    return true;
}

int64_t sched_first_effect(const struct sched *sched, int64_t limit_ns,
                           int64_t (*delay_of)(void *context, const struct sched_event *event),
                           void *context)
{
    const struct sched_queue *queue = sched->queue;
    const uint64_t wheel_ns = sched_key_time(queue->limit);
    struct effect_search search = {
        sched, delay_of, context, wheel_ns < (uint64_t)limit_ns ? wheel_ns : (uint64_t)limit_ns, 0};
    lower_bound(&search, queue->fresh);
    for (const sched_key *key = queue->next; lower_bound(&search, *key); key++) {
    }
    uint32_t stack[3 * EFFECT_KEYS_MAX + 1];
    stack[0] = SCHED_HEAP_ROOT;
    for (uint32_t count = 1; count > 0;) {
        const uint32_t at = stack[--count];
        if (at < SCHED_HEAP_ROOT + queue->heap.count &&
            lower_bound(&search, queue->heap.keys[at])) {
            for (uint32_t child = 4 * at - 8; child < 4 * at - 4; child++) {
                stack[count++] = child;
            }
        }
    }
    return (int64_t)search.bound_ns;
}

/* A key has come up whose number the event does not have: it is garbage, or the event was re-armed
 * and may be due all the same. If the key was an anchor, the deadline is queued. */
static bool key_settle(struct sched *sched, sched_key key)
{
    const uint32_t slot = sched_key_slot(key);
    struct sched_event *event = &sched->events[slot];
    const struct sched_rearm *rearm = &sched->rearms[slot];
    if (event->sequence != SEQUENCE_REARMED + sched_key_sequence(key)) {
        return false;
    }
    if (rearm->sequence == sched_key_sequence(key)) {
        return true;
    }
    ASSERT(rearm->deadline_ns >= event->time_ns);
    event->time_ns = rearm->deadline_ns;
    event->sequence = SEQUENCE_REARMED + rearm->sequence;
    sched_queue_push_late(sched->queue, sched_key_make(event->time_ns, rearm->sequence, slot));
    return false;
}

void sched_rewind(struct sched *sched, void (*visit)(struct sched_event *event, int64_t ns))
{
    const int64_t ns = sched->now_ns;
    sched_queue_clear(sched->queue);
    sched->now_ns = 0;
    for (uint32_t slot = 1; slot < sched->slot_fresh; slot++) {
        struct sched_event *event = &sched->events[slot];
        if (event->sequence == 0) {
            continue;
        }
        if (event->sequence > SEQUENCE_REARMED) {
            rewind_instant(&sched->rearms[slot].deadline_ns, ns);
        }
        rewind_instant(&event->time_ns, ns);
        ASSERT(event->time_ns >= 0);
        sched_queue_push_late(
            sched->queue,
            sched_key_make(event->time_ns, event->sequence & SCHED_SEQUENCE_MAX, slot));
        visit(event, ns);
    }
}

const struct sched_event *sched_ahead(const struct sched *sched, uint32_t ahead)
{
    const sched_key *key = sched->queue->next + ahead;
    return key < sched->queue->end ? &sched->events[sched_key_slot(*key)] : NULL;
}

struct sched_event *sched_pop_any(struct sched *sched, int64_t limit_ns)
{
    for (;;) {
        const sched_key key = sched_queue_take(sched->queue, (uint64_t)limit_ns);
        if (sched_key_time(key) > (uint64_t)limit_ns) {
            return NULL;
        }
        if (sched_key_is_due(sched, key) || key_settle(sched, key)) {
            return sched_begin(sched, key);
        }
    }
}

size_t sched_memory_bytes(const struct sched *sched)
{
    size_t events = sched->slot_peak * sizeof(struct sched_event);
    size_t rearms = sched->rearm_peak * sizeof(struct sched_rearm);
    size_t heap = SCHED_HEAP_ROOM(sched->queue->heap.peak) * sizeof(sched_key);
    size_t chunks = sched->queue->wheel.chunk_peak * sizeof(struct sched_chunk);
    return round_up(sizeof(*sched->queue), PAGE_BYTES) + round_up(events, PAGE_BYTES) +
           round_up(rearms, PAGE_BYTES) + round_up(heap, PAGE_BYTES) + round_up(chunks, PAGE_BYTES);
}
