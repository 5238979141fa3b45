/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/read_back.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/load.h"
#include "sim/client/reader.h"
#include "sim/client/request.h"
#include "sim/core/net.h"
#include "sim/host/node.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"

#define WRITES_USUAL 32
/* Reads of one key after a restart that may find the store busy. A store whose reads hang must
 * still get its updates. */
#define TRIES_MAX 4

struct held {
    struct packet *packet;
    int64_t since_ns;
};

struct guard {
    uint32_t tries_left; /* 0: the key is not guarded */
    bool is_reading;
    struct vec held; /* struct held, in order of arrival */
};

struct load_reader {
    struct reader reader; /* first */
    struct read_back *read_back;
    uint64_t *recent; /* a ring of the names of the latest keys written */
    uint32_t size;    /* 0: the load does not read back */
    uint64_t written;
};

struct read_back {
    struct world *world;
    struct load_reader *loads;
    uint32_t load_count;
    struct map index;       /* name of a key -> index in `guards` */
    struct vec guards;      /* struct guard */
    uint64_t restart_order; /* of the history, at the last restart */
};

/* Recovery tests and availability episodes measure timing, which the reads would change. */
static uint32_t writes_of(const struct run_spec *spec, const struct spec_load *load)
{
    if (load->read_back_count != SPEC_READ_BACK_USUAL) {
        return load->read_back_count;
    }
    const bool is_checked = spec_has_check(spec, SPEC_LOST_WRITES_CHECK) ||
                            spec_has_check(spec, "linearizable") ||
                            spec_has_check(spec, "strict-serializable");
    const bool is_timed =
        (spec->metastability.is_asked && !spec->metastability.is_implied) || spec->fleet.is_asked;
    return is_checked && !is_timed && !spec_has_check(spec, "confluence") ? WRITES_USUAL : 0;
}

static void init_load(struct read_back *read_back, uint32_t index)
{
    struct world *world = read_back->world;
    struct load_reader *load = &read_back->loads[index];
    load->read_back = read_back;
    load->size = writes_of(world->spec, &world->spec->loads[index]);
    load->recent = arena_alloc_array(&world->arena, load->size, sizeof(*load->recent));
    reader_init(&load->reader, world, index, SPEC_READER_RESTART);
    load->reader.counts = NULL; /* start_read allocates them */
    struct spec_client *policy = &load->reader.policy;
    /* A read needs as much time as the load's own. A lost datagram must leave time for another. */
    const bool is_tcp = net_link_spec(world->spec, world->node_count + index,
                                      world->spec->groups[policy->target_group].first)
                            ->is_tcp;
    policy->timeout_ns = min_i64(max_i64(policy->timeout_ns / (is_tcp ? 1 : 2), 1), NS_PER_S);
    policy->attempts_max = 1;
}

struct read_back *read_back_new(struct world *world)
{
    const struct run_spec *spec = world->spec;
    uint32_t first = 0;
    while (first < spec->load_count && writes_of(spec, &spec->loads[first]) == 0) {
        first++;
    }
    if (first == spec->load_count) {
        return NULL;
    }
    struct read_back *read_back = arena_alloc(&world->arena, sizeof(*read_back));
    read_back->world = world;
    read_back->load_count = spec->load_count;
    read_back->loads =
        arena_alloc_array(&world->arena, spec->load_count, sizeof(*read_back->loads));
    map_init(&read_back->index);
    vec_init(&read_back->guards, sizeof(struct guard), UINT32_MAX);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        init_load(read_back, i);
    }
    return read_back;
}

void read_back_free(struct read_back *read_back)
{
    if (read_back == NULL) {
        return;
    }
    for (uint32_t i = 0; i < read_back->load_count; i++) {
        reader_release(&read_back->loads[i].reader);
    }
    for (uint32_t i = 0; i < read_back->guards.count; i++) {
        struct guard *guard = vec_at(&read_back->guards, i);
        while (guard->held.count > 0) {
            packet_unref(read_back->world->net, ((struct held *)vec_pop(&guard->held))->packet);
        }
        vec_release(&guard->held);
    }
    vec_release(&read_back->guards);
    map_release(&read_back->index);
}

struct stub *read_back_stub(struct read_back *read_back, uint32_t load, uint32_t group)
{
    ASSERT(load < read_back->load_count);
    return reader_stub(&read_back->loads[load].reader, group);
}

/* --------------------------------------------------------------------------------------- guards */

/* Loads with the same target share their keys. */
static uint64_t name_of(const struct load_reader *load, uint64_t key)
{
    ASSERT(key <= UINT32_MAX);
    return (uint64_t)load->reader.policy.target_group << 32 | key;
}

static void set_guard(struct read_back *read_back, uint64_t name)
{
    if (map_find(&read_back->index, name) == NULL) {
        map_put(&read_back->index, name, read_back->guards.count);
        struct guard *fresh = vec_push(&read_back->guards);
        vec_init(&fresh->held, sizeof(struct held), UINT32_MAX);
    }
    struct guard *guard = vec_at(&read_back->guards, (uint32_t)*map_find(&read_back->index, name));
    guard->tries_left = TRIES_MAX;
}

static void note_write(struct load_reader *load, const struct sq_operation *operation, uint64_t key)
{
    load->recent[load->written++ % load->size] = name_of(load, key);
    if (operation->invoke_order < load->read_back->restart_order) { /* it may predate the restart */
        set_guard(load->read_back, name_of(load, key));
    }
}

void read_back_on_success(struct read_back *read_back, const struct sq_operation *operation)
{
    struct load_reader *load = &read_back->loads[operation->load];
    if (load->size > 0 && operation->kind == SQ_KV_UPDATE) {
        note_write(load, operation, operation->key);
    }
    for (uint32_t i = 0; load->size > 0 && i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (step->kind == SQ_STEP_WRITE || step->kind == SQ_STEP_COMPARE) {
            note_write(load, operation, step->key);
        }
    }
}

void read_back_on_restart(struct read_back *read_back)
{
    read_back->restart_order = read_back->world->history.order;
    for (uint32_t i = 0; i < read_back->load_count; i++) {
        const struct load_reader *load = &read_back->loads[i];
        for (uint32_t k = 0; k < load->size && k < load->written; k++) {
            set_guard(read_back, load->recent[k]);
        }
    }
}

/* ---------------------------------------------------------------------------------------- reads */

static void on_done(void *context, uint64_t word, const struct stub_result *result)
{
    struct read_back *read_back = ((struct load_reader *)context)->read_back;
    struct world *world = read_back->world;
    struct guard *guard = vec_at(&read_back->guards, (uint32_t)(word >> 32));
    const struct sq_operation *read = vec_at(&world->history.operations, (uint32_t)word);
    ASSERT(guard->is_reading && guard->tries_left > 0);
    request_complete(&world->history, (uint32_t)word, result);
    const bool has_succeeded = read->outcome == SQ_OUTCOME_OK;
    const bool is_busy = result->status == SQ_E_TIMEOUT || result->status == SQ_E_OVERLOADED;
    if (has_succeeded && read->invoke_order >= read_back->restart_order) {
        guard->tries_left = 0;
    }
    guard->tries_left -= is_busy ? 1 : 0;
    guard->is_reading = false;
    struct vec held = guard->held;
    vec_init(&guard->held, sizeof(struct held), UINT32_MAX);
    for (uint32_t i = 0; i < held.count; i++) {
        const struct held *update = vec_at(&held, i);
        struct packet *packet = update->packet;
        /* A node that leaves the read unanswered would have kept the update waiting too. */
        if (result->status != SQ_E_TIMEOUT && packet->slot == 0) {
            stub_excuse(load_stub(world->loads[packet->from - world->node_count],
                                  packet_client(packet), world->nodes[packet->to].group_index),
                        packet, world_now(world) - update->since_ns);
        }
        /* Any other error, such as a redirect, is the update's as well. */
        if (!(has_succeeded || is_busy) || !read_back_holds(read_back, packet)) {
            node_receive(&world->nodes[packet->to], packet);
        }
    }
    vec_release(&held);
}

static void start_read(struct load_reader *load, uint64_t key, const struct node *node,
                       uint32_t guard)
{
    struct world *world = node->world;
    struct sq_step steps[SQ_STEPS_MAX];
    struct sq_operation read = reader_read_of(&world->spec->loads[load->reader.load], key, steps);
    read.process = load_new_process(world->loads[load->reader.load]);
    if (load->reader.counts == NULL) { /* its own, so that the load's stay unchanged */
        load->reader.counts =
            arena_alloc_array(&world->arena, world->spec->group_count, sizeof(struct stub_count));
    }
    reader_send(&load->reader, read,
                (struct stub_call_options){.has_index = true,
                                           .index = node->index - node->group->first,
                                           .on_done = on_done,
                                           .word = (uint64_t)guard << 32});
}

static bool holds_for(struct load_reader *load, struct packet *packet, uint64_t key)
{
    struct read_back *read_back = load->read_back;
    const struct node *node = &read_back->world->nodes[packet->to];
    const uint64_t *index = map_find(&read_back->index, name_of(load, key));
    struct guard *guard = index != NULL ? vec_at(&read_back->guards, (uint32_t)*index) : NULL;
    if (guard == NULL || guard->tries_left == 0 || node->state != NODE_UP ||
        spec_group_of(&load->reader.policy, key) != node->group_index) {
        return false;
    }
    vec_append(&guard->held, &(struct held){packet, world_now(node->world)});
    if (!guard->is_reading) {
        guard->is_reading = true;
        start_read(load, key, node, (uint32_t)*index);
    }
    return true;
}

bool read_back_holds(struct read_back *read_back, struct packet *packet)
{
    const struct world *world = read_back->world;
    if (read_back->guards.count == 0 || packet->from < world->node_count || world->is_auditing) {
        return false;
    }
    struct load_reader *load = &read_back->loads[packet->from - world->node_count];
    struct sq_kv_request request;
    if (load->size == 0) {
        return false;
    }
    if (sq_kv_decode(packet->data, packet->size, &request)) {
        return request.kind == SQ_KV_UPDATE && holds_for(load, packet, request.key);
    }
    const uint32_t step_count = sq_steps_count(packet->data, packet->size, &request);
    for (uint32_t i = 0; i < step_count; i++) {
        const struct sq_step step = sq_steps_at(packet->data, i);
        if (step.kind == SQ_STEP_WRITE && holds_for(load, packet, step.key)) {
            return true;
        }
    }
    return false;
}
