/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures how far a follower is behind while the load runs. squall asks it for the key of a write
 * that was acknowledged 1 s ago, or earlier by its declared delay. If it has that value or a later
 * one, its lag is 0. Otherwise a binary search among the earlier writes finds the last one that it
 * has. A follower that fails the read stays where it was last seen.
 *
 * Example: at 60 s, n2 lacks the write of 59 s. It has that of 54.5 s, but not that of 54.7 s. Its
 * lag is 5.5 s. */
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/client/replica/replica_state.h"
#include "sim/client/workload.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/redis_wire.h"
#include "sim/host/program/work.h"
#include "sim/spec/client_group.h"
#include "sim/spec/verdict.h"

/* In one measurement: of deleted keys, and of those of other shards. */
#define UNCLEAR_READS_MAX 16

struct lag_search {
    struct replica_store store; /* a copy whose only key is `key` */
    struct replica_key key;
    const struct replica_member *member;
    bool is_busy;
    bool is_list;
    int64_t now_ns;
    int64_t has_ns;   /* the member has the writes until then; it outlasts the measurement */
    int64_t lacks_ns; /* it lacks one before then; 0: none is known */
    int64_t asked_ns;
    uint32_t write; /* the place in the history of the write that is being read */
    uint32_t unclear_count;
};

struct lag_watch {
    /* A hash of a key with a value -> the place of its latest write. A deletion writes 0. */
    struct map places;
    uint32_t indexed;             /* operations of the history */
    struct lag_search searches[]; /* by node */
};

/* -------------------------------------------------------------------------------------- history */

static void index_history(const struct world *world, struct lag_watch *watch)
{
    for (; watch->indexed < world->history.operations.count; watch->indexed++) {
        const struct sq_operation *operation = vec_at(&world->history.operations, watch->indexed);
        if (operation->kind == SQ_KV_UPDATE) {
            map_put(&watch->places, hash_mix(operation->key, operation->argument), watch->indexed);
        }
        for (uint32_t i = 0; i < operation->step_count; i++) {
            const struct sq_step *step = &operation->steps[i];
            const bool deletes = step->kind == SQ_STEP_DELETE;
            if (deletes || spec_step_is_storing(step->kind)) {
                map_put(&watch->places, hash_mix(step->key, deletes ? 0 : step->value),
                        watch->indexed);
            }
        }
    }
}

/* The number of operations that were due until that instant. */
static uint32_t count_until(const struct world *world, int64_t until_ns)
{
    const struct sq_operation *operations = world->history.operations.items;
    uint32_t low = 0;
    for (uint32_t high = world->history.operations.count; low < high;) {
        const uint32_t middle = low + ((high - low) / 2);
        if (operations[middle].intended <= until_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* A counter, an account or a queue does not show which writes it has had. */
static bool leaves_mark(const struct replica_store *store, uint32_t load, struct sq_step step)
{
    const struct run_spec *spec = store->world->spec;
    const struct spec_group *target =
        &spec->groups[spec_group_of(&spec->loads[load].client, step.key)];
    const bool is_kept = step.kind == SQ_STEP_WRITE || step.kind == SQ_STEP_PUT ||
                         step.kind == SQ_STEP_APPEND || step.kind == SQ_STEP_INCLUDE;
    return is_kept && step.value != 0 &&
           spec_workload_row_of(spec->loads[load].workload, step.key)->read != SQ_STEP_TAKE &&
           (target == store->written_group || spec_is_client_group(target)) &&
           replica_store_has_load(store, load);
}

/* Goes back from `write` to an acknowledged write that the member may lack. Only a recent one shows
 * that the member is up to date. */
static bool find_write(struct lag_search *search)
{
    const struct world *world = search->store.world;
    const uint32_t first = count_until(
        world, search->lacks_ns > 0 ? search->has_ns : search->asked_ns - VERDICT_GRACE_NS);
    while (search->write > first) {
        const struct sq_operation *operation = vec_at(&world->history.operations, --search->write);
        const struct sq_step step =
            operation->step_count > 0
                ? operation->steps[0]
                : (struct sq_step){.kind = operation->kind == SQ_KV_UPDATE ? SQ_STEP_WRITE
                                                                           : SQ_STEP_READ,
                                   .key = operation->key,
                                   .value = operation->argument};
        if (operation->outcome == SQ_OUTCOME_OK && operation->completed <= search->asked_ns &&
            operation->load < world->load_count &&
            leaves_mark(&search->store, operation->load, step)) {
            search->key = (struct replica_key){.key = step.key, .load = operation->load};
            search->is_list = step.kind == SQ_STEP_APPEND || step.kind == SQ_STEP_INCLUDE;
            return true;
        }
    }
    return false;
}

/* ---------------------------------------------------------------------------------------- reads */

static void on_read(void *context, uint64_t word, const struct stub_result *result);

/* False: no write is left to ask for. */
static bool read_next(struct lag_search *search)
{
    struct world *world = search->store.world;
    if (!find_write(search)) {
        return false;
    }
    const struct spec_http_wire http =
        workload_http_read(world->spec, search->key.load, search->key.key);
    struct sq_step steps[SQ_STEPS_MAX];
    replicas_call(world,
                  &(struct replica_call){.kind = SPEC_READER_REPLICA,
                                         .operation = replica_keys_read(&search->store, 0, steps),
                                         .sender = {.http = &http},
                                         .member = search->member->node,
                                         .options = {.on_done = on_read, .context = search}});
    return true;
}

static bool ask_for(struct lag_search *search, int64_t time_ns)
{
    search->asked_ns = time_ns;
    search->write = count_until(search->store.world, time_ns);
    return read_next(search);
}

static void finish(struct lag_search *search, bool has_sample)
{
    const struct world *world = search->store.world;
    search->is_busy = false;
    world->replicas->busy_count--;
    if (has_sample) {
        work_add_lag(&world->nodes[search->member->node],
                     search->lacks_ns > 0 ? search->now_ns - search->has_ns : 0);
    }
}

static bool is_recent(const struct lag_search *search, uint64_t value)
{
    const uint64_t *place =
        map_find(&search->store.world->replicas->lag->places, hash_mix(search->key.key, value));
    return place != NULL && *place >= search->write;
}

/* The value that shows the member's latest write to the key. */
static uint64_t value_of(const struct lag_search *search, const struct stub_result *result)
{
    for (size_t i = 2; search->is_list && i < result->size / sizeof(uint64_t); i++) {
        if (is_recent(search, replica_keys_word(result, i))) {
            return replica_keys_word(result, i);
        }
    }
    return replica_keys_decode(&search->store, 0, result).value;
}

static void on_read(void *context, uint64_t, const struct stub_result *result)
{
    struct lag_search *search = context;
    const struct world *world = search->store.world;
    index_history(world, world->replicas->lag);
    const bool is_read = result->status == SQ_OK;
    const uint64_t value = is_read ? value_of(search, result) : 0;
    const bool is_foreign =
        result->status == SQ_E_NOT_LEADER && result->size == sizeof(struct redis_redirection);
    if (is_foreign || (is_read && value == 0 && is_recent(search, 0))) {
        if (++search->unclear_count == UNCLEAR_READS_MAX || !read_next(search)) {
            finish(search, search->lacks_ns > 0);
        }
        return;
    }
    *(is_read && is_recent(search, value) ? &search->has_ns : &search->lacks_ns) = search->asked_ns;
    if (!is_read) {
        const bool declines =
            result->status == SQ_E_NOT_LEADER || result->status == SQ_E_NOT_SUPPORTED;
        finish(search, !declines && (search->member->has_followed || search->member->is_declared));
        return;
    }
    while (search->lacks_ns - search->has_ns > VERDICT_LAG_STEP_NS) {
        if (ask_for(search, (search->has_ns + search->lacks_ns) / 2)) {
            return;
        }
        search->has_ns = search->asked_ns;
    }
    finish(search, true);
}

void replica_lag_measure(struct replica_store *store)
{
    struct world *world = store->world;
    struct replicas *replicas = world->replicas;
    ASSERT(!world->history.is_forgetful);
    if (replicas->lag == NULL) {
        replicas->lag =
            arena_alloc(&world->arena,
                        sizeof(struct lag_watch) + (world->node_count * sizeof(struct lag_search)));
        map_init(&replicas->lag->places);
    }
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        struct lag_search *search = &replicas->lag->searches[member->node];
        if (member->is_leader || member->is_left_out || search->is_busy) {
            continue;
        }
        *search = (struct lag_search){.store = *store,
                                      .member = member,
                                      .is_busy = true,
                                      .now_ns = min_i64(world_now(world), world->limit_ns),
                                      .has_ns = search->has_ns};
        search->store.table.keys = &search->key;
        if (member->node - store->written_group->first >= store->written_group->count) {
            services_peer(&world->nodes[member->node])->read_as =
                world->nodes[store->written_group->first].program;
        }
        replicas->busy_count++;
        if (!ask_for(search, search->now_ns - VERDICT_LAG_NS - store->reads[i].settings.delay_ns)) {
            finish(search, false);
        }
    }
}

void replica_lag_release(struct replicas *replicas)
{
    if (replicas->lag != NULL) {
        map_release(&replicas->lag->places);
    }
}
