/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each acknowledged write of a register is in the first of these classes that fits it:
 *
 *   kept         the last read of its key returned it, and no fault began after that read
 *   lost         a later read returned an older value. If reads may be stale, it is only "missed".
 *   overwritten  a newer write took its place
 *   unconfirmed  no such read followed it, or the last read returned a corrupt value
 *
 * A client cannot tell whether a store still had a write when it was overwritten, so the lost
 * writes are a lower bound. An earlier read proves nothing, because the loss may have come after
 * that read.
 *
 * Example: a client writes 1, 2 and 3 to a key, and a failover drops 2 and 3. If a read then
 * returns 1, two writes are lost. If the client first writes 4, three writes are overwritten. */
#include "analysis/check/write_counts.h"

#include "sim/base/arena.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"

#define EMPTIED_LOSSES_MIN 10 /* fewer say too little about the rest of the store */

struct key_state {
    uint64_t deleted;    /* the latest end of a delete that may have taken effect; 0: none */
    uint64_t first_ack;  /* 0: none */
    uint64_t latest_ack; /* the latest start of an acknowledged write */
    const struct kv_operation *last_read;
    const struct kv_operation *next_read; /* as the backward pass has reached it */
    bool has_kept;
};

struct read_state {
    const struct kv_operation *next; /* of the same key */
    uint64_t oldest;                 /* the lowest written_at of this read and all later ones */
};

struct counter {
    const struct kv_history *history;
    sq_time last_fault; /* its start */
    struct key_state *keys;
    struct read_state *reads; /* by operation */
    struct map written;       /* (object, value) -> the end of the write */
    struct map sent;          /* (key, value): a tier returns what other loads wrote to its store */
    struct map seen;          /* (object, value) that a read returned */
};

static bool is_acknowledged(const struct kv_operation *operation, enum sq_kv_kind kind)
{
    return operation->kind == kind && operation->outcome == SQ_OUTCOME_OK;
}

static uint64_t name_of(const struct kv_operation *operation)
{
    return hash_mix(operation->object + UINT64_C(1), operation->value);
}

static uint64_t shared_name_of(const struct counter *counter, const struct kv_operation *operation)
{
    const struct kv_object *object = vec_at(&counter->history->objects, operation->object);
    return hash_mix(object->key + 1, operation->value);
}

static struct read_state *state_of(const struct counter *counter, const struct kv_operation *read)
{
    return &counter->reads[read - kv_history_at(counter->history, 0)];
}

/* The end of the write that a read returned. 0: the initial state. KV_PENDING: it is not known. */
static uint64_t written_at(const struct counter *counter, const struct kv_operation *read)
{
    const uint64_t *end = map_find(&counter->written, name_of(read));
    return read->value == 0 ? counter->keys[read->object].deleted : end != NULL ? *end : KV_PENDING;
}

static void take_operation(struct counter *counter, const struct kv_operation *operation)
{
    struct key_state *key = &counter->keys[operation->object];
    if (is_acknowledged(operation, SQ_KV_READ)) {
        key->last_read = operation;
        map_put(&counter->seen, name_of(operation), 0);
    }
    if (operation->kind != SQ_KV_UPDATE) {
        return;
    }
    map_put(&counter->sent, shared_name_of(counter, operation), 0);
    if (operation->outcome == SQ_OUTCOME_OK) {
        key->first_ack = key->first_ack > 0 ? key->first_ack : operation->finish;
        key->latest_ack = operation->start;
    }
    if (operation->value != 0) {
        const bool is_again = map_find(&counter->written, name_of(operation)) != NULL;
        map_put(&counter->written, name_of(operation), is_again ? KV_PENDING : operation->finish);
    } else if (operation->outcome != SQ_OUTCOME_FAIL) {
        key->deleted = max_u64(key->deleted, operation->finish);
    }
}

static bool is_corrupt(const struct counter *counter, const struct kv_operation *read)
{
    return read->value != 0 && map_find(&counter->sent, shared_name_of(counter, read)) == NULL;
}

enum fate { KEPT, MISSED, OVERWRITTEN, UNCONFIRMED, FATE_COUNT };

/* The backward pass has seen all operations that began after this write. */
static enum fate fate_of(struct counter *counter, const struct kv_operation *write)
{
    struct key_state *key = &counter->keys[write->object];
    const struct kv_operation *read = key->next_read;
    if (read != NULL && !key->has_kept && key->last_read->value == write->value) {
        key->has_kept = true;
        return key->last_read->invoked >= counter->last_fault ? KEPT : UNCONFIRMED;
    }
    while (read != NULL && read->start < write->finish) {
        read = state_of(counter, read)->next;
    }
    if (read != NULL && state_of(counter, read)->oldest <= write->start) {
        return MISSED;
    }
    return key->latest_ack > write->start || (read != NULL && !is_corrupt(counter, key->last_read))
               ? OVERWRITTEN
               : UNCONFIRMED;
}

/* True if a written key was absent after this lost write, and no read from then on returned any
 * write up to it. */
static bool is_emptied(const struct counter *counter, const struct kv_operation *lost)
{
    bool is_empty = false;
    for (uint32_t id = 0; id < counter->history->operations.count; id++) {
        const struct kv_operation *read = kv_history_at(counter->history, id);
        if (!is_acknowledged(read, SQ_KV_READ) || read->start < lost->finish) {
            continue;
        }
        const uint64_t first_ack = counter->keys[read->object].first_ack;
        is_empty |= written_at(counter, read) == 0 && first_ack > 0 && first_ack < read->start;
        if (is_empty && read->value != 0 && written_at(counter, read) <= lost->finish) {
            return false;
        }
    }
    return is_empty;
}

static void add_count(struct run_result *result, const char *name, uint64_t count)
{
    if (count > 0) {
        result_add_metric(result, name, (double)count);
    }
}

static void count_backward(struct counter *counter, struct write_counting counting,
                           struct run_result *result)
{
    const struct kv_operation *latest_missed = NULL;
    uint64_t fates[FATE_COUNT] = {0};
    uint64_t unread = 0;
    uint64_t corrupt = 0;
    for (uint32_t id = counter->history->operations.count; id-- > 0;) {
        const struct kv_operation *operation = kv_history_at(counter->history, id);
        if (is_acknowledged(operation, SQ_KV_READ)) {
            const struct kv_operation **next = &counter->keys[operation->object].next_read;
            const uint64_t later = *next != NULL ? state_of(counter, *next)->oldest : KV_PENDING;
            counter->reads[id] =
                (struct read_state){*next, min_u64(later, written_at(counter, operation))};
            *next = operation;
            corrupt += !counting.has_other_writers && is_corrupt(counter, operation);
        } else if (is_acknowledged(operation, SQ_KV_UPDATE)) {
            const enum fate fate = fate_of(counter, operation);
            fates[fate]++;
            unread += fate == OVERWRITTEN && map_find(&counter->seen, name_of(operation)) == NULL;
            latest_missed = latest_missed == NULL && fate == MISSED ? operation : latest_missed;
        }
    }
    add_count(result, WRITES_METRIC_ACKNOWLEDGED,
              fates[KEPT] + fates[MISSED] + fates[OVERWRITTEN] + fates[UNCONFIRMED]);
    add_count(result, WRITES_METRIC_KEPT, fates[KEPT]);
    add_count(result, counting.may_be_stale ? WRITES_METRIC_MISSED : WRITES_METRIC_LOST,
              fates[MISSED]);
    add_count(result, WRITES_METRIC_OVERWRITTEN, fates[OVERWRITTEN]);
    add_count(result, WRITES_METRIC_UNREAD, unread);
    add_count(result, WRITES_METRIC_CORRUPT, corrupt);
    add_count(result, WRITES_METRIC_EMPTIED,
              !counting.may_be_stale && latest_missed != NULL &&
                  fates[MISSED] >= EMPTIED_LOSSES_MIN && is_emptied(counter, latest_missed));
}

void write_counts_add(const struct kv_history *history, struct write_counting counting,
                      struct run_result *result)
{
    struct arena arena;
    arena_init(&arena);
    struct counter counter = {
        .history = history,
        .last_fault = counting.last_fault,
        .keys = arena_alloc_array(&arena, history->objects.count, sizeof(struct key_state)),
        .reads = arena_alloc_array(&arena, history->operations.count, sizeof(struct read_state))};
    map_init(&counter.written);
    map_init(&counter.sent);
    map_init(&counter.seen);
    for (uint32_t id = 0; id < history->operations.count; id++) {
        take_operation(&counter, kv_history_at(history, id));
    }
    count_backward(&counter, counting, result);
    map_release(&counter.written);
    map_release(&counter.sent);
    map_release(&counter.seen);
    arena_release(&arena);
}
