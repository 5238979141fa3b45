/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks monotonic writes and writes follow reads (Terry et al. 1994): a server that has a write
 * also has its session predecessors, the previous write or the writes that had been read. This
 * concerns the state of one server, so it is visible where operations read several keys
 * (analysis/history/weak_consistency.h), and where replicas report incoming writes (SQ_SEE_STORED).
 *
 * When a write reaches a replica, the check finds the session's last earlier acknowledged operation
 * on another key: an update, or a read of a written value. The replica must not have a value of
 * that key that had certainly been overwritten by then (freshness.h). If it has no value, it may
 * not be responsible for the key. */
#include "analysis/check/check.h"

#include "analysis/measure/freshness.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>

#define OPERATIONS_MAX (UINT32_C(1) << 28)
#define NOBODY         UINT64_MAX

struct write_order {
    struct freshness freshness;
    struct vec before;  /* uint64_t by operation: the one before it in its session */
    struct map last_of; /* process -> its last operation */
    struct map held;    /* (process of a node, object) -> value */
    bool is_begun;
};

static void release(struct check *check)
{
    struct write_order *state = check->state;
    if (state->is_begun) {
        freshness_release(&state->freshness);
        vec_release(&state->before);
        map_release(&state->last_of);
        map_release(&state->held);
    }
}

static void begin(struct check *check)
{
    struct write_order *state = check->state;
    if (!state->is_begun) {
        freshness_init(&state->freshness);
        vec_init(&state->before, sizeof(uint64_t), OPERATIONS_MAX);
        map_init(&state->last_of);
        map_init(&state->held);
        state->is_begun = true;
    }
    freshness_begin(&state->freshness);
    vec_clear(&state->before);
    map_clear(&state->last_of);
    map_clear(&state->held);
}

static void on_invoke(struct check *check, const struct sq_operation *operation)
{
    struct write_order *state = check->state;
    freshness_on_invoke(&state->freshness, &check->run->history, operation->id);
    const uint64_t *last = map_find(&state->last_of, operation->process);
    const uint64_t before = last == NULL ? NOBODY : *last;
    vec_append(&state->before, &before);
    map_put(&state->last_of, operation->process, operation->id);
}

static void on_complete(struct check *check, const struct sq_operation *operation)
{
    struct write_order *state = check->state;
    (void)freshness_on_complete(&state->freshness, &check->run->history, operation->id);
}

/* Returns the update that a replica with `write` must also have, or NOBODY. */
static uint64_t find_known(const struct check *check, uint64_t write)
{
    const struct write_order *state = check->state;
    const struct kv_history *history = &check->run->history;
    const bool is_read = check_table[CHECK_writes_follow_reads].ops == check->ops;
    const uint32_t object = kv_history_at(history, write)->object;
    const uint64_t *before = state->before.items;
    for (uint64_t at = before[write]; at != NOBODY; at = before[at]) {
        const struct kv_operation *operation = kv_history_at(history, at);
        if (operation->outcome != SQ_OUTCOME_OK || operation->object == object ||
            operation->kind != (is_read ? SQ_KV_READ : SQ_KV_UPDATE)) {
            continue;
        }
        return is_read ? freshness_writer(&state->freshness, operation->object, operation->value)
                       : at;
    }
    return NOBODY;
}

static void on_seen(struct check *check, const struct sq_seen *seen)
{
    struct write_order *state = check->state;
    const struct kv_history *history = &check->run->history;
    const uint64_t process = hash_mix(seen->node, seen->incarnation);
    uint32_t object;
    if (!kv_history_object(history, check->run->nodes[seen->node].group, seen->a, &object)) {
        return;
    }
    if (seen->c != 0) {
        map_put(&state->held, hash_mix(process, object), seen->b);
    }
    const uint64_t write = freshness_writer(&state->freshness, object, seen->b);
    const uint64_t known = write == NOBODY ? NOBODY : find_known(check, write);
    const struct kv_operation *update = known == NOBODY ? NULL : kv_history_at(history, known);
    const uint64_t *held =
        update == NULL ? NULL : map_find(&state->held, hash_mix(process, update->object));
    if (held == NULL) {
        return;
    }
    check->comparisons++;
    if (!freshness_is_overwritten(&state->freshness, history, update->object, *held, known)) {
        return;
    }
    const uint32_t ids[] = {(uint32_t)known, (uint32_t)write};
    struct check_place place = check_place_of(seen);
    place.operations = ids;
    place.operation_count = ARRAY_COUNT(ids);
    const struct kv_object *key = vec_at(&history->objects, update->object);
    check_violate(
        check, &place,
        "%s has update #%" PRIu64 " of key %" PRIu64 ", but not the earlier update #%" PRIu64
        " (value %" PRIu64 ", key %" PRIu64
        ") that the same client had written or read: it still has the stale value %" PRIu64,
        check_node_name(check, seen->node), write, seen->a, known, update->value, key->key, *held);
}

#define WRITE_ORDER                                                                                \
    {                                                                                              \
        .needs_op_history = true,                                                                  \
        .sees = 1u << SQ_SEE_STORED,                                                               \
        .state_size = sizeof(struct write_order),                                                  \
        .release = release,                                                                        \
        .begin = begin,                                                                            \
        .on_seen = on_seen,                                                                        \
        .on_invoke = on_invoke,                                                                    \
        .on_complete = on_complete,                                                                \
        .finish = check_finish_weaker,                                                             \
    }

const struct check_ops check_monotonic_writes = WRITE_ORDER;
const struct check_ops check_writes_follow_reads = WRITE_ORDER;
