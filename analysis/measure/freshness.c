/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decided at each read, from S of its object, which is kept up to date. Memory grows with the
 * operations of a run, as the history does. */
#include "analysis/measure/freshness.h"

#include "analysis/measure/measure.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

#define OBJECTS_MAX (UINT32_C(1) << 28)
#define NOBODY      UINT64_MAX

void freshness_init(struct freshness *freshness)
{
    *freshness = (struct freshness){0};
    vec_init(&freshness->objects, sizeof(struct freshness_past), OBJECTS_MAX);
    vec_init(&freshness->operations, sizeof(struct freshness_past), OBJECTS_MAX);
    map_init(&freshness->writer_of);
    map_init(&freshness->audited);
    map_init(&freshness->deleting);
    map_init(&freshness->deleted);
}

void freshness_release(struct freshness *freshness)
{
    vec_release(&freshness->objects);
    vec_release(&freshness->operations);
    map_release(&freshness->writer_of);
    map_release(&freshness->audited);
    map_release(&freshness->deleting);
    map_release(&freshness->deleted);
}

void freshness_begin(struct freshness *freshness)
{
    vec_clear(&freshness->objects);
    vec_clear(&freshness->operations);
    map_clear(&freshness->writer_of);
    map_clear(&freshness->audited);
    map_clear(&freshness->deleting);
    map_clear(&freshness->deleted);
}

static uint64_t name_of(uint32_t object, uint64_t value)
{
    return hash_mix(object + UINT64_C(1), value);
}

static bool is_delete(const struct kv_operation *operation)
{
    return operation->kind == SQ_KV_UPDATE && operation->value == 0;
}

static uint64_t find_or_zero(const struct map *map, uint32_t object)
{
    const uint64_t *found = map_find(map, object);
    return found != NULL ? *found : 0;
}

/* The latest moment at which the object may have lost its value; 0: it was never deleted. */
static uint64_t deleted_at(const struct freshness *freshness, uint32_t object)
{
    return find_or_zero(&freshness->deleting, object) > 0
               ? KV_PENDING
               : find_or_zero(&freshness->deleted, object);
}

void freshness_on_invoke(struct freshness *freshness, const struct kv_history *history, uint64_t id)
{
    const struct kv_operation *mine = kv_history_at(history, id);
    const struct freshness_past nobody = {NOBODY, NOBODY};
    ASSERT(id == freshness->operations.count);
    while (freshness->objects.count <= mine->object) {
        vec_append(&freshness->objects, &nobody);
    }
    vec_append(&freshness->operations, vec_at(&freshness->objects, mine->object));
    if (is_delete(mine)) {
        map_put(&freshness->deleting, mine->object,
                find_or_zero(&freshness->deleting, mine->object) + 1);
    } else if (mine->kind == SQ_KV_UPDATE) {
        uint64_t name = name_of(mine->object, mine->value);
        bool is_again = map_find(&freshness->writer_of, name) != NULL;
        map_put(&freshness->writer_of, name, is_again ? NOBODY : id);
    }
}

uint64_t freshness_latest(const struct freshness *freshness, uint32_t object)
{
    return object < freshness->objects.count
               ? ((const struct freshness_past *)vec_at(&freshness->objects, object))->latest
               : NOBODY;
}

uint64_t freshness_writer(const struct freshness *freshness, uint32_t object, uint64_t value)
{
    const uint64_t *writer = map_find(&freshness->writer_of, name_of(object, value));
    return writer == NULL ? NOBODY : *writer;
}

bool freshness_is_overwritten(const struct freshness *freshness, const struct kv_history *history,
                              uint32_t object, uint64_t value, uint64_t update)
{
    const uint64_t *writer = map_find(&freshness->writer_of, name_of(object, value));
    if (value == 0) {
        return deleted_at(freshness, object) <= kv_history_at(history, update)->start;
    }
    if (writer == NULL || *writer == NOBODY) {
        return false; /* never written, or not by one: for `linearizable` to judge */
    }
    const struct kv_operation *write = kv_history_at(history, *writer);
    return write->finish <
           kv_history_at(history, update)->start; /* a pending one finishes after everything */
}

struct freshness_verdict freshness_on_complete(struct freshness *freshness,
                                               const struct kv_history *history, uint64_t id)
{
    const struct kv_operation *mine = kv_history_at(history, id);
    struct freshness_verdict verdict = {.update = NOBODY};
    if (is_delete(mine) && mine->outcome != SQ_OUTCOME_INFO) {
        --*map_find(&freshness->deleting, mine->object);
    }
    if (mine->outcome != SQ_OUTCOME_OK) {
        return verdict;
    }
    if (is_delete(mine)) {
        map_put(&freshness->deleted, mine->object, mine->finish);
    }
    if (mine->kind == SQ_KV_UPDATE) {
        struct freshness_past *past = vec_at(&freshness->objects, mine->object);
        if (past->latest == NOBODY || kv_history_at(history, past->latest)->start < mine->start) {
            past->latest = id;
        }
        ((struct freshness_past *)vec_at(&freshness->operations, (uint32_t)id))->last = past->last;
        past->last = id;
        return verdict;
    }
    verdict.update =
        ((const struct freshness_past *)vec_at(&freshness->operations, (uint32_t)id))->latest;
    if (mine->kind == SQ_KV_READ && verdict.update != NOBODY) {
        verdict.is_judged = true;
        verdict.is_stale =
            freshness_is_overwritten(freshness, history, mine->object, mine->value, verdict.update);
    }
    return verdict;
}

/* When the write that a read returned had ended; 0: it returned the initial state. */
static uint64_t written_at(const struct freshness *freshness, const struct kv_history *history,
                           const struct kv_operation *read)
{
    const uint64_t *writer = map_find(&freshness->writer_of, name_of(read->object, read->value));
    if (read->value == 0) {
        return deleted_at(freshness, read->object);
    }
    return writer == NULL || *writer == NOBODY ? KV_PENDING
                                               : kv_history_at(history, *writer)->finish;
}

/* Goes back through the updates in the order of their acknowledgements, until before the write that
 * the read saw had ended. */
struct freshness_lag freshness_lag_of(const struct freshness *freshness,
                                      const struct kv_history *history, uint64_t id)
{
    const struct kv_operation *read = kv_history_at(history, id);
    const struct freshness_past *pasts = freshness->operations.items;
    const uint64_t written = written_at(freshness, history, read);
    struct freshness_lag lag = {0};
    for (uint64_t at = pasts[id].last; at != NOBODY; at = pasts[at].last) {
        const struct kv_operation *update = kv_history_at(history, at);
        if (update->finish <= written) {
            break;
        }
        if (update->start >= written) {
            lag.versions++;
            lag.time = read->invoked - update->completed;
        }
    }
    return lag;
}

uint64_t freshness_find_missed(
    const struct freshness *freshness, const struct kv_history *history, uint64_t id,
    bool (*is_excused)(const void *context, const struct kv_operation *update), const void *context)
{
    const struct freshness_past *pasts = freshness->operations.items;
    const uint64_t written = written_at(freshness, history, kv_history_at(history, id));
    for (uint64_t at = pasts[id].last; at != NOBODY; at = pasts[at].last) {
        const struct kv_operation *update = kv_history_at(history, at);
        if (update->finish <= written) {
            break;
        }
        if (update->start >= written && !is_excused(context, update)) {
            return at;
        }
    }
    return NOBODY;
}

/* `visited` has, for each update, the oldest value that a read after it has returned. A read that
 * is no older stops there, so repeated stale reads cost little. */
uint64_t freshness_count_missed(const struct freshness *freshness, const struct kv_history *history,
                                uint64_t id, struct map *visited)
{
    const struct freshness_past *pasts = freshness->operations.items;
    const uint64_t written = written_at(freshness, history, kv_history_at(history, id));
    uint64_t count = 0;
    for (uint64_t at = pasts[id].last; at != NOBODY; at = pasts[at].last) {
        const struct kv_operation *update = kv_history_at(history, at);
        const uint64_t *before = map_find(visited, at);
        if (update->finish <= written || (before != NULL && *before <= written)) {
            break;
        }
        count += update->start >= written && (before == NULL || update->start < *before);
        map_put(visited, at, written);
    }
    return count;
}

/* ------------------------------------------------------------ measure */

static void init(void *state)
{
    freshness_init(state);
}

static void release(void *state)
{
    freshness_release(state);
}

static bool begin(struct measure *measure)
{
    const struct run_spec *spec = measure->run->spec;
    freshness_begin(measure->state);
    if (!measure_is_asked(spec, NULL, FRESHNESS_GAUGE) &&
        !measure_is_asked(spec, NULL, FRESHNESS_VERSIONS) &&
        !measure_is_asked(spec, NULL, FRESHNESS_AGE) &&
        !measure_is_asked(spec, NULL, FRESHNESS_LOST) &&
        !measure_is_asked(spec, "visibility", NULL)) {
        return false;
    }
    measure->run->freshness = measure->state;
    return true;
}

static void on_invoke(struct measure *measure, const struct sq_operation *operation)
{
    freshness_on_invoke(measure->state, measure->run->history, operation->id);
}

/* Each load has an audit of its own, and several may read the same keys. */
static void count_lost(struct measure *measure, const struct sq_operation *operation)
{
    struct freshness *freshness = measure->state;
    const struct kv_history *history = measure->run->history;
    const uint32_t object = kv_history_at(history, operation->id)->object;
    if (measure_is_asked(measure->run->spec, NULL, FRESHNESS_LOST) &&
        map_find(&freshness->audited, object) == NULL) {
        map_put(&freshness->audited, object, 1);
        measure_show(measure, operation, SQ_SEE_COUNTER, FRESHNESS_LOST,
                     freshness_lag_of(freshness, history, operation->id).versions);
    }
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    const struct run_spec *spec = measure->run->spec;
    const struct kv_history *history = measure->run->history;
    const struct freshness_verdict verdict =
        freshness_on_complete(measure->state, history, operation->id);
    if (!verdict.is_judged) {
        return;
    }
    if (measure_is_audit(spec, operation)) {
        if (spec_is_final_read(spec, operation->load)) {
            count_lost(measure, operation);
        }
        return;
    }
    measure_show(measure, operation, SQ_SEE_GAUGE, FRESHNESS_GAUGE, verdict.is_stale);
    const bool has_versions = measure_is_asked(spec, NULL, FRESHNESS_VERSIONS);
    const bool has_age = measure_is_asked(spec, NULL, FRESHNESS_AGE);
    if (has_versions || has_age) {
        const struct freshness_lag lag = freshness_lag_of(measure->state, history, operation->id);
        if (has_versions) {
            measure_show(measure, operation, SQ_SEE_GAUGE, FRESHNESS_VERSIONS, lag.versions);
        }
        if (has_age) {
            measure_show(measure, operation, SQ_SEE_GAUGE, FRESHNESS_AGE,
                         (uint64_t)(lag.time / 1000));
        }
    }
}

const struct measure_ops measure_freshness = {
    .state_size = sizeof(struct freshness),
    .needs_history = true,
    .init = init,
    .release = release,
    .begin = begin,
    .on_invoke = on_invoke,
    .on_complete = on_complete,
};
