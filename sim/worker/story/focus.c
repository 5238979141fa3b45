/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/story/focus.h"

#include "sim/base/order.h"
#include "sim/core/net.h"
#include "sim/host/node.h"
#include "sim/host/program/recurring.h"
#include "sim/spec/check_kind.h"

#include <inttypes.h>
#include <string.h>

#define BEFORE_NS       INT64_C(1000000000) /* how far back a node's messages are relevant */
#define QUOTE_MIN       8                   /* a shorter line can match an unrelated message */
#define QUOTE_MAX       60                  /* a message may shorten a longer line */
#define QUOTE_PART      32
#define INTERRUPTED_MAX 4 /* of the latest such writes */

static void add_key(struct focus *focus, uint64_t key, uint64_t value)
{
    if (focus->key_count < FOCUS_KEYS_MAX) {
        focus->keys[focus->key_count++] = (struct focus_key){key, value};
    }
}

static bool is_write(const struct sq_step *step)
{
    return step->kind != SQ_STEP_READ && step->kind != SQ_STEP_LIST && step->kind != SQ_STEP_TAKE &&
           step->kind != SQ_STEP_SCAN && step->kind != SQ_STEP_ID;
}

/* A client that routes by key also calls other shards. Their lifecycle events are irrelevant. */
static void leave_out_shards(struct focus *focus, const struct run_spec *spec, uint32_t group)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        const struct spec_group *first = &spec->groups[client->target_group];
        if (group >= client->target_group && group - client->target_group < spec_copies(client)) {
            const struct node_set shards =
                node_set_range(first->first, spec_copies(client) * first->count);
            node_set_join(&focus->others, &shards);
        }
    }
}

/* The group that has the key of the operation. */
static uint32_t group_of(const struct run_spec *spec, const struct sq_operation *operation)
{
    return spec_group_of(&spec->loads[operation->load % spec->load_count].client, operation->key);
}

static void find_others(struct focus *focus, const struct world *world)
{
    const struct run_spec *spec = world->spec;
    struct node_set own = {{0}};
    for (uint32_t i = 0; i <= focus->operation_count; i++) {
        uint32_t group = 0;
        if (i < focus->operation_count) {
            group = group_of(spec, vec_at(&world->history.operations, focus->operations[i]));
        } else if (focus->node < spec->node_count) {
            group = world->nodes[focus->node].group_index;
        } else {
            continue;
        }
        const struct node_set nodes =
            node_set_range(spec->groups[group].first, spec->groups[group].count);
        node_set_join(&own, &nodes);
        leave_out_shards(focus, spec, group);
    }
    node_set_take(&focus->others, &own);
}

static bool is_written(const struct vec *operations, const struct sq_operation *read)
{
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *write = vec_at(operations, i);
        if (write->kind == SQ_KV_UPDATE && write->key == read->key &&
            write->argument == read->result) {
            return true;
        }
    }
    return false;
}

/* A value that no client wrote is often the remains of a write that a fault has interrupted. */
static void add_interrupted_writes(struct focus *focus, const struct vec *operations,
                                   const struct sq_operation *read)
{
    if (read->kind != SQ_KV_READ || read->outcome != SQ_OUTCOME_OK || read->result == 0 ||
        is_written(operations, read)) {
        return;
    }
    uint32_t count = 0;
    for (uint32_t i = operations->count;
         i > 0 && count < INTERRUPTED_MAX && focus->operation_count < RESULT_OPERATIONS_MAX; i--) {
        const struct sq_operation *write = vec_at(operations, i - 1);
        if (write->kind == SQ_KV_UPDATE && write->key == read->key &&
            write->outcome == SQ_OUTCOME_INFO && write->invoked <= read->completed) {
            focus->operations[focus->operation_count++] = i - 1;
            focus->from_ns = min_i64(focus->from_ns, write->invoked);
            count++;
        }
    }
}

/* The list of a cycle ends with its first operation (check_conclude). */
static bool is_cycle(const struct result_violation *violation)
{
    const uint32_t count = violation->operation_count;
    return count > 2 && violation->operations[count - 1] == violation->operations[0];
}

void focus_init(struct focus *focus, const struct world *world,
                const struct result_violation *violation)
{
    const struct vec *operations = &world->history.operations;
    *focus = (struct focus){.from_ns = violation->time_ns,
                            .until_ns = violation->time_ns,
                            .node = violation->node,
                            .is_cycle = is_cycle(violation),
                            .is_death = check_has(violation->check, CHECK_DEATH)};
    memcpy(focus->message, violation->message, sizeof(focus->message));
    for (uint32_t i = 0; i + (focus->is_cycle ? 1 : 0) < violation->operation_count; i++) {
        if (violation->operations[i] >= operations->count) {
            continue;
        }
        const struct sq_operation *operation = vec_at(operations, violation->operations[i]);
        focus->operations[focus->operation_count++] = violation->operations[i];
        focus->from_ns = operation->invoked < focus->from_ns ? operation->invoked : focus->from_ns;
        if (operation->kind != SQ_KV_STEPS) {
            add_key(focus, operation->key, operation->argument);
        }
        for (uint32_t k = 0; k < operation->step_count; k++) {
            const struct sq_step *step = &operation->steps[k];
            add_key(focus, step->key, is_write(step) ? step->value : 0);
        }
    }
    for (uint32_t i = 0, named = focus->operation_count; i < named; i++) {
        add_interrupted_writes(focus, operations, vec_at(operations, focus->operations[i]));
    }
    if (focus->operation_count == 0) {
        focus->from_ns -= BEFORE_NS;
    }
    find_others(focus, world);
}

static bool has_key(const struct focus *focus, uint64_t key)
{
    uint32_t i = 0;
    while (i < focus->key_count && focus->keys[i].key != key) {
        i++;
    }
    return i < focus->key_count;
}

enum story_weight focus_weight(const struct focus *focus, const struct sq_operation *operation)
{
    for (uint32_t i = 0; i < focus->operation_count; i++) {
        if (focus->operations[i] == operation->id) {
            return STORY_SHOWS;
        }
    }
    bool is_near = operation->kind != SQ_KV_STEPS && has_key(focus, operation->key);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        is_near = is_near || has_key(focus, operation->steps[i].key);
    }
    return is_near ? STORY_NEAR : STORY_ASIDE;
}

uint32_t focus_cycle_place(const struct focus *focus, const struct sq_operation *operation)
{
    for (uint32_t i = 0; focus->is_cycle && i < focus->operation_count; i++) {
        if (focus->operations[i] == operation->id) {
            return i + 1;
        }
    }
    return 0;
}

enum story_relevance focus_line_relevance(const struct focus *focus, const char *line)
{
    line += strspn(line, " \t");
    const size_t length = strlen(line);
    const size_t size = strlen(focus->message);
    const size_t part = min_u64(length, QUOTE_PART);
    const bool is_error = recurring_is_error(line);
    /* A message may omit the time at the start of a line, or shorten its end. */
    const bool is_quoted =
        length >= QUOTE_MIN &&
        (memmem(focus->message, size, line, min_u64(length, QUOTE_MAX)) != NULL ||
         memmem(focus->message, size, line + length - part, part) != NULL);
    return is_quoted && (is_error || !focus->is_death) ? STORY_PROOF
           : is_error                                  ? STORY_CONTEXT
                                                       : STORY_DETAIL;
}

bool focus_is_carried(const struct focus *focus, const struct packet *packet)
{
    for (uint32_t i = 0; i < focus->key_count; i++) {
        if (focus->keys[i].value != 0 &&
            memmem(packet->data, packet->size, &focus->keys[i], sizeof(focus->keys[i])) != NULL) {
            return true;
        }
    }
    return false;
}

bool focus_is_named(const struct focus *focus, const struct packet *packet, const char *words)
{
    struct sq_kv_request request;
    if (packet->kind == PACKET_REQUEST) {
        return sq_kv_decode(packet->data, packet->size, &request) && has_key(focus, request.key);
    }
    /* Only the model knows the format of its messages, and `words` is its description. */
    for (uint32_t i = 0; i < focus->key_count; i++) {
        char name[32];
        const int length = snprintf(name, sizeof(name), "key %" PRIu64, focus->keys[i].key);
        const char *at = strstr(words, name);
        if (at != NULL && (at[length] < '0' || at[length] > '9')) {
            return true;
        }
    }
    return false;
}
