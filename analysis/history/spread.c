/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Update propagation. Each process has a list of the updates that it received. An update's
 * dependencies are a prefix of its maker's list, so nothing is copied per update. */
#include "analysis/history/spread.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#define ITEMS_MAX (UINT32_C(1) << 28)
#define NONE      SPREAD_NONE

struct parts {
    struct vec *vecs[4];
    struct map *maps[7];
};

static struct parts parts_of(struct spread *spread)
{
    return (struct parts){
        {&spread->items, &spread->updates, &spread->processes, &spread->arrivals},
        {&spread->process_of, &spread->first_of, &spread->last_of, &spread->has, &spread->reached,
         &spread->requests, &spread->operation_of},
    };
}

void spread_init(struct spread *spread)
{
    const struct parts parts = parts_of(spread);
    vec_init(&spread->items, sizeof(struct spread_item), ITEMS_MAX);
    vec_init(&spread->updates, sizeof(struct spread_update), ITEMS_MAX);
    vec_init(&spread->processes, sizeof(struct spread_process), ITEMS_MAX);
    vec_init(&spread->arrivals, sizeof(struct spread_arrival), ITEMS_MAX);
    for (uint32_t i = 0; i < ARRAY_COUNT(parts.maps); i++) {
        map_init(parts.maps[i]);
    }
}

void spread_release(struct spread *spread)
{
    const struct parts parts = parts_of(spread);
    for (uint32_t i = 0; i < ARRAY_COUNT(parts.vecs); i++) {
        vec_release(parts.vecs[i]);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(parts.maps); i++) {
        map_release(parts.maps[i]);
    }
}

void spread_clear(struct spread *spread)
{
    const struct parts parts = parts_of(spread);
    for (uint32_t i = 0; i < ARRAY_COUNT(parts.vecs); i++) {
        vec_clear(parts.vecs[i]);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(parts.maps); i++) {
        map_clear(parts.maps[i]);
    }
}

static uint64_t find(const struct map *map, uint64_t key, uint64_t otherwise)
{
    const uint64_t *value = map_find(map, key);
    return value == NULL ? otherwise : *value;
}

uint64_t spread_has(const struct spread *spread, uint32_t process, uint64_t author)
{
    return find(&spread->has, hash_mix(process, author), 0);
}

const struct spread_update *spread_missing(const struct spread *spread, uint32_t process,
                                           uint64_t author)
{
    const uint64_t had = spread_has(spread, process, author);
    uint32_t at = (uint32_t)find(&spread->first_of, author, NONE);
    while (at != NONE && spread_update_at(spread, at)->number <= had) {
        at = spread_update_at(spread, at)->next;
    }
    return at == NONE ? NULL : spread_update_at(spread, at);
}

void spread_on_invoke(struct spread *spread, const struct sq_operation *operation)
{
    const uint64_t sequence = find(&spread->requests, operation->process, 0) + 1;
    const uint64_t session = (uint64_t)operation->process + 1;
    map_put(&spread->requests, operation->process, sequence);
    map_put(&spread->operation_of, session << 32 | sequence, operation->id);
}

static uint32_t process_of(struct spread *spread, const struct sq_seen *seen)
{
    const uint64_t name = hash_mix(seen->node, seen->incarnation);
    const uint64_t known = find(&spread->process_of, name, NONE);
    if (known != NONE) {
        return (uint32_t)known;
    }
    map_put(&spread->process_of, name, spread->processes.count);
    vec_append(&spread->processes,
               &(struct spread_process){.node = seen->node, .first = NONE, .last = NONE});
    return spread->processes.count - 1;
}

static void arrive(struct spread *spread, uint32_t process, uint32_t update,
                   const struct sq_seen *seen)
{
    map_put(&spread->reached, hash_mix(process, seen->a), update);
    vec_append(&spread->arrivals,
               &(struct spread_arrival){seen->time, seen->event, process, update});
}

static void make(struct spread *spread, uint32_t process, const struct sq_seen *seen)
{
    const uint32_t index = spread->updates.count;
    const uint32_t before = (uint32_t)find(&spread->last_of, seen->a, NONE);
    const struct spread_update update = {
        .author = seen->a,
        .number = seen->b,
        .operation = find(&spread->operation_of, seen->c, UINT64_MAX),
        .maker = process,
        .last = spread_process_at(spread, process)->last,
        .next = NONE,
    };
    if (before == NONE) {
        map_put(&spread->first_of, seen->a, index);
    } else {
        spread_update_at(spread, before)->next = index;
    }
    map_put(&spread->last_of, seen->a, index);
    vec_append(&spread->updates, &update);
    arrive(spread, process, index, seen);
}

/* The author's updates up to that number which are new to the process. */
static void hear(struct spread *spread, uint32_t process, const struct sq_seen *seen)
{
    const uint32_t reached = (uint32_t)find(&spread->reached, hash_mix(process, seen->a), NONE);
    uint32_t at = reached == NONE ? (uint32_t)find(&spread->first_of, seen->a, NONE)
                                  : spread_update_at(spread, reached)->next;
    while (at != NONE && spread_update_at(spread, at)->number <= seen->b) {
        arrive(spread, process, at, seen);
        at = spread_update_at(spread, at)->next;
    }
}

void spread_on_seen(struct spread *spread, const struct sq_seen *seen)
{
    const uint32_t process = process_of(spread, seen);
    if (spread_has(spread, process, seen->a) >= seen->b) { /* nothing new */
        return;
    }
    if (seen->what == SQ_SEE_UPDATED) {
        make(spread, process, seen);
    } else {
        hear(spread, process, seen);
    }
    struct spread_process *getter = spread_process_at(spread, process);
    const uint32_t index = spread->items.count;
    if (getter->last == NONE) {
        getter->first = index;
    } else {
        spread_item_at(spread, getter->last)->next = index;
    }
    getter->last = index;
    vec_append(&spread->items, &(struct spread_item){seen->a, seen->b, NONE});
    map_put(&spread->has, hash_mix(process, seen->a), seen->b);
}
