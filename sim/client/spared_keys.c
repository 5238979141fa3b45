/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/spared_keys.h"

#include "sim/base/order.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/peer.h"
#include "sim/spec/client_group.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/replicas.h"

#define RECORDS_MIN 10 /* a load with fewer keys is about contention on each of them */

/* False: the operation writes no register. */
static bool find_written_key(const struct sq_operation *operation, uint64_t *key)
{
    *key = operation->step_count > 0 ? operation->steps[0].key : operation->key;
    return operation->step_count > 0 ? operation->steps[0].kind != SQ_STEP_READ
                                     : operation->kind == SQ_KV_UPDATE;
}

/* The index of the key, or else their number. */
static uint32_t find_key(const struct spared_keys *spared, uint64_t key)
{
    uint32_t index = 0;
    while (index < spared->count && spared->keys[index] != key) {
        index++;
    }
    return index;
}

/* Takes the keys of the latest acknowledged writes, from this place of the history on. */
static void choose(struct spared_keys *spared, const struct world *world, uint32_t load,
                   uint32_t first, uint32_t wanted)
{
    const struct vec *operations = &world->history.operations;
    for (uint32_t i = operations->count; i-- > first && spared->count < wanted;) {
        const struct sq_operation *one = vec_at(operations, i);
        uint64_t key = 0;
        if (one->load == load && one->outcome == SQ_OUTCOME_OK && find_written_key(one, &key) &&
            find_key(spared, key) == spared->count) {
            spared->keys[spared->count++] = key;
        }
    }
    spared->is_chosen = true;
}

/* True if squall may read the replicas of the store that the load writes to. */
static bool has_replicas(const struct world *world, uint32_t load)
{
    const struct spec_group *target =
        &world->spec->groups[world->spec->loads[load].client.target_group];
    if (spec_is_client_group(target)) {
        return spec_program_of(target)->reads_replicas_of[0] != '\0';
    }
    bool has_any = target->count > 1;
    for (sq_node i = 0; i < world->node_count && !has_any; i++) {
        has_any = services_peer(&world->nodes[i])->has_followed;
    }
    return has_any;
}

/* Only the last of the keys is spared, so a load with many keys rarely changes. */
static bool is_last_evidence(struct spared_keys *spared, const struct world *world, uint32_t load,
                             const struct sq_operation *operation)
{
    const bool is_in_fault = fault_has_temporary(world->faults);
    if (is_in_fault && !spared->is_in_fault) {
        spared->fault_place = world->history.operations.count;
    } else if (!is_in_fault && spared->is_in_fault && has_replicas(world, load)) {
        struct spared_keys latest = {.is_wanted = true};
        choose(&latest, world, load, spared->fault_place, SPARED_KEYS_MAX);
        *spared = latest.count > 0 ? latest : *spared;
    }
    spared->is_in_fault = is_in_fault;
    uint64_t key = 0;
    const uint32_t index =
        find_written_key(operation, &key) ? find_key(spared, key) : spared->count;
    if (index < spared->count && spared->count > 1) {
        spared->keys[index] = spared->keys[--spared->count];
        return false;
    }
    return index < spared->count;
}

bool spared_keys_are_wanted(const struct run_spec *spec)
{
    return spec->fleet.episodes.measures_loss || spec_examines_replicas(spec);
}

bool spared_keys_are_hit(struct spared_keys *spared, const struct world *world, uint32_t load,
                         const struct sq_operation *operation)
{
    const struct spec_load *spec = &world->spec->loads[load];
    const int64_t at_ns = world->spec->fleet.episodes.run.at_ns;
    uint64_t key = 0;
    if (!spec_load_writes_registers(spec) || spec->access_count > 0) {
        return false;
    }
    if (!world->spec->fleet.episodes.measures_loss) {
        return spec->record_count >= RECORDS_MIN &&
               is_last_evidence(spared, world, load, operation);
    }
    if (at_ns == 0 || world_now(world) < at_ns) {
        return false;
    }
    if (!spared->is_chosen) { /* three quarters of the keys remain for the load */
        choose(spared, world, load, 0,
               (uint32_t)min_i64(((int64_t)spec->record_count + 2) / 4, SPARED_KEYS_MAX));
    }
    return find_written_key(operation, &key) && find_key(spared, key) < spared->count;
}
