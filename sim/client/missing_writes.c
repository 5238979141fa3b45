/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A read misses a write if what it returns had been written before that write began. The replicas
 * have settled once no missed write has reappeared for 75 s.
 *
 * Example: a replica lags by 20 s, and answers the final reads. Their repetitions return the new
 * values after 20 s, so no key is missing. */
#include "sim/client/missing_writes.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

static uint64_t name_of(const struct run_spec *spec, const struct sq_operation *operation)
{
    const struct spec_load *load = &spec->loads[operation->load % spec->load_count];
    return hash_mix(load->client.target_group + UINT64_C(1), operation->key);
}

static uint64_t find_or(const struct map *map, uint64_t name, uint64_t otherwise)
{
    const uint64_t *found = map_find(map, name);
    return found != nullptr ? *found : otherwise;
}

void missing_writes_init(struct missing_writes *missing, const struct run_spec *spec,
                         const struct history *history)
{
    *missing = (struct missing_writes){.spec = spec};
    map_init(&missing->latest);
    map_init(&missing->ends);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct sq_operation *operation = vec_at(&history->operations, i);
        if (operation->kind == SQ_KV_READ && operation->outcome == SQ_OUTCOME_OK) {
            missing->has_found |= operation->result != 0;
            missing->has_missed |= map_find(&missing->latest, name_of(spec, operation)) != nullptr;
        }
        if (operation->kind != SQ_KV_UPDATE || operation->outcome == SQ_OUTCOME_FAIL) {
            continue;
        }
        const uint64_t key = name_of(spec, operation);
        const uint64_t value = hash_mix(key, operation->argument);
        const bool is_acknowledged = operation->outcome == SQ_OUTCOME_OK;
        map_put(&missing->ends, value,
                max_u64(find_or(&missing->ends, value, 0),
                        is_acknowledged ? operation->complete_order : UINT64_MAX));
        if (is_acknowledged) {
            map_put(&missing->latest, key, operation->invoke_order + 1);
        }
    }
}

void missing_writes_release(struct missing_writes *missing)
{
    map_release(&missing->latest);
    map_release(&missing->ends);
}

bool missing_writes_await(struct missing_writes *missing, const struct sq_operation *read,
                          bool is_repeated)
{
    const uint64_t key = name_of(missing->spec, read);
    const uint64_t written =
        find_or(&missing->ends, hash_mix(key, read->result), read->result == 0 ? 0 : UINT64_MAX);
    missing->has_found |= read->result != 0;
    const bool is_missing = written < find_or(&missing->latest, key, 0);
    if (is_missing ? missing->due_ns == 0 : is_repeated) {
        missing->due_ns = (int64_t)read->completed + VERDICT_WITHIN_NS;
    }
    const bool has_settled = (int64_t)read->completed >= missing->due_ns;
    missing->count += is_missing && has_settled;
    return is_missing && !has_settled;
}

uint64_t missing_writes_count(const struct missing_writes *missing)
{
    const bool stores_nothing = missing->has_missed && !missing->has_found;
    return stores_nothing && missing->spec->fault_count > 0 ? 0 : missing->count;
}
