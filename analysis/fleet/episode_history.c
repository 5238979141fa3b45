/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_history.h"

#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/include/squall_check.h"
#include "sim/spec/workload.h"
#include "sim/spec/outage_test.h"

#include <stdlib.h>

/* An operation on one register. */
struct use {
    bool is_write;
    uint64_t key;
    uint64_t value;
};

static bool is_write(const struct sq_operation *operation)
{
    bool stores = operation->kind == SQ_KV_UPDATE;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        stores |= spec_step_is_storing(operation->steps[i].kind);
    }
    return stores;
}

static struct use use_of(const struct sq_operation *one)
{
    const bool writes = is_write(one);
    if (one->step_count == 0) {
        return (struct use){writes, one->key, writes ? one->argument : one->result};
    }
    return (struct use){writes, one->steps[0].key,
                        writes                ? one->steps[0].value
                        : one->word_count > 1 ? one->words[1]
                                              : 0};
}

struct episode_writes episode_history_writes(const struct run_spec *spec,
                                             const struct vec *operations, struct episode_span span)
{
    struct episode_writes writes = {0};
    struct map ends;   /* by key and value: the latest time at which its write can take effect */
    struct map latest; /* by load and key: the index of the last acknowledged write */
    map_init(&ends);
    map_init(&latest);
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *one = vec_at(operations, i);
        const uint32_t load = one->load % spec->load_count;
        const struct use use = use_of(one);
        const uint64_t *found = map_find(&ends, hash_mix(use.key + 1, use.value));
        const int64_t end_ns = found != NULL ? (int64_t)*found : -1;
        const bool is_ok = one->outcome == SQ_OUTCOME_OK;
        if (use.is_write) {
            map_put(&ends, hash_mix(use.key + 1, use.value),
                    (uint64_t)max_i64(end_ns, is_ok ? one->completed : INT64_MAX));
        }
        if (!is_ok || !spec_load_writes_registers(&spec->loads[load])) {
            continue;
        }
        const uint64_t *index = map_find(&latest, hash_mix(use.key + 1, load));
        writes.are_stored |= !use.is_write && use.value != 0 && found != NULL;
        if (use.is_write) {
            map_put(&latest, hash_mix(use.key + 1, load), i);
        } else if (one->load >= spec->load_count && index != NULL) {
            const struct sq_operation *write = vec_at(operations, (uint32_t)*index);
            const bool is_lost = end_ns < write->invoked && write->completed < one->invoked;
            writes.are_read = true;
            writes.has_loss |=
                is_lost && write->completed > span.from_ns && write->completed < span.until_ns;
        }
    }
    map_release(&ends);
    map_release(&latest);
    return writes;
}

int64_t episode_history_last_ack_ns(const struct run_spec *spec, const struct vec *operations,
                                    uint32_t group, struct episode_span span)
{
    int64_t any_ns = 0;
    int64_t own_ns = 0;
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *one = vec_at(operations, i);
        if (one->outcome == SQ_OUTCOME_OK && one->completed > span.from_ns &&
            one->completed < span.until_ns && is_write(one)) {
            const struct spec_client *client = &spec->loads[one->load % spec->load_count].client;
            any_ns = max_i64(any_ns, one->completed);
            own_ns = max_i64(own_ns, spec_group_of(client, one->key) == group ? one->completed : 0);
        }
    }
    return own_ns > 0 ? own_ns : any_ns;
}

static int compare_times(const void *left, const void *right)
{
    const int64_t times[] = {*(const int64_t *)left, *(const int64_t *)right};
    return (times[0] > times[1]) - (times[0] < times[1]);
}

struct episode_accesses episode_history_accesses(const struct run_spec *spec,
                                                 const struct vec *operations,
                                                 enum episode_access access,
                                                 struct episode_span span)
{
    struct episode_accesses sum = {0};
    struct vec latencies;
    vec_init(&latencies, sizeof(int64_t), UINT32_MAX);
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *one = vec_at(operations, i);
        const int64_t latency_ns = one->completed - one->intended;
        if (one->load < spec->load_count && one->intended >= span.from_ns &&
            one->intended < span.until_ns && is_write(one) == (access == EPISODE_WRITES)) {
            sum.asked++;
            if (sq_is_answered(one) && latency_ns <= spec->availability.p99_max_ns) {
                vec_append(&latencies, &latency_ns);
            }
        }
    }
    sum.failed = sum.asked - latencies.count;
    if (latencies.count > 0) {
        qsort(latencies.items, latencies.count, sizeof(int64_t), compare_times);
        sum.median_ns = *(const int64_t *)vec_at(&latencies, latencies.count / 2);
    }
    vec_release(&latencies);
    return sum;
}
