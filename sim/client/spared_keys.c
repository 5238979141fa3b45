/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/spared_keys.h"

#include "sim/base/order.h"
#include "sim/spec/outage_test.h"

/* False: the operation writes no register. */
static bool find_written_key(const struct sq_operation *operation, uint64_t *key)
{
    *key = operation->step_count > 0 ? operation->steps[0].key : operation->key;
    return operation->step_count > 0 ? operation->steps[0].kind != SQ_STEP_READ
                                     : operation->kind == SQ_KV_UPDATE;
}

static bool has_key(const struct spared_keys *spared, uint64_t key)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spared->count; i++) {
        is_found |= spared->keys[i] == key;
    }
    return is_found;
}

/* Three quarters of the keys remain for the load. */
static void choose(struct spared_keys *spared, const struct world *world, uint32_t load)
{
    const struct vec *operations = &world->history.operations;
    const int64_t wanted =
        min_i64(((int64_t)world->spec->loads[load].record_count + 2) / 4, SPARED_KEYS_MAX);
    for (uint32_t i = operations->count; i-- > 0 && spared->count < wanted;) {
        const struct sq_operation *one = vec_at(operations, i);
        uint64_t key = 0;
        if (one->load == load && one->outcome == SQ_OUTCOME_OK && find_written_key(one, &key) &&
            !has_key(spared, key)) {
            spared->keys[spared->count++] = key;
        }
    }
    spared->is_chosen = true;
}

bool spared_keys_are_hit(struct spared_keys *spared, const struct world *world, uint32_t load,
                         const struct sq_operation *operation)
{
    const int64_t at_ns = world->spec->fleet.episodes.run.at_ns;
    uint64_t key = 0;
    if (at_ns == 0 || world_now(world) < at_ns ||
        !spec_load_writes_registers(&world->spec->loads[load]) ||
        world->spec->loads[load].access_count > 0) {
        return false;
    }
    if (!spared->is_chosen) {
        choose(spared, world, load);
    }
    return find_written_key(operation, &key) && has_key(spared, key);
}
