/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Request encoding and response decoding. Extra bytes at the end of a response are ignored. A
 * response without a value is not a valid response to a read. If the response to a list of steps is
 * too short, the steps still count as executed, with unknown results. */
#include "sim/client/request.h"

#include "sim/base/order.h"
#include "sim/core/world.h"

#include <string.h>

size_t request_size_max(uint32_t value_bytes)
{
    const size_t steps_bytes = SQ_STEPS_MAX * sizeof(struct sq_step);
    return sizeof(struct sq_kv_request) + sizeof(struct spec_http_wire) +
           (value_bytes > steps_bytes ? value_bytes : steps_bytes);
}

/* A padding that depends on the value, so that bytes under the wrong value differ. */
static void fill_padding(unsigned char *padding, uint32_t size, uint64_t value)
{
    uint64_t word = value;
    for (uint32_t at = 0; at < size; at += (uint32_t)sizeof(word)) {
        word = word * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
        uint32_t left = size - at;
        memcpy(padding + at, &word, left < sizeof(word) ? left : sizeof(word));
    }
}

uint32_t request_group(const struct spec_client *policy, const void *data, size_t size,
                       uint64_t otherwise)
{
    struct sq_kv_request request;
    if (spec_copies(policy) == 1) {
        return policy->target_group;
    }
    if (sq_kv_decode(data, size, &request)) {
        return spec_group_of(policy, request.key);
    }
    const uint32_t step_count = sq_steps_count(data, size, &request);
    const uint32_t group = spec_group_of(policy, step_count > 0 ? request.key : otherwise);
    for (uint32_t i = 0; i < step_count; i++) {
        const struct sq_step step = sq_steps_at(data, i);
        if (step.kind == SQ_STEP_SCAN || spec_group_of(policy, step.key) != group) {
            return UINT32_MAX;
        }
    }
    return group;
}

bool request_changes(const void *data, size_t size)
{
    const uint32_t reads =
        1U << SQ_STEP_READ | 1U << SQ_STEP_LIST | 1U << SQ_STEP_SCAN | 1U << SQ_STEP_GET;
    struct sq_kv_request request;
    if (sq_kv_decode(data, size, &request)) {
        return request.kind != SQ_KV_READ;
    }
    const uint32_t step_count = sq_steps_count(data, size, &request);
    for (uint32_t i = 0; i < step_count; i++) {
        const uint32_t kind = sq_steps_at(data, i).kind;
        if (kind >= 32 || (reads >> kind & 1) == 0) {
            return true;
        }
    }
    return false;
}

size_t request_write(unsigned char *data, const struct sq_operation *operation,
                     const struct request_sender *sender)
{
    const uint32_t steps_bytes = operation->step_count * (uint32_t)sizeof(struct sq_step);
    const bool is_http = sender->http != NULL && sender->http->magic != 0;
    const uint32_t padding = is_http ? (uint32_t)sizeof(*sender->http) + sender->value_bytes
                             : operation->kind == SQ_KV_UPDATE ? sender->value_bytes
                                                               : steps_bytes;
    const struct sq_kv_request request = {
        .kind = operation->kind,
        .padding = padding,
        .key = operation->key,
        .value = operation->argument,
        .session = sender->session,
        .sequence = sender->sequence,
    };
    memcpy(data, &request, sizeof(request));
    if (operation->kind == SQ_KV_STEPS) {
        memcpy(data + sizeof(request), operation->steps, steps_bytes);
    } else {
        fill_padding(data + sizeof(request), padding, operation->argument);
    }
    if (is_http) {
        memcpy(data + sizeof(request), sender->http, sizeof(*sender->http));
    }
    return sizeof(request) + padding;
}

static void keep_words(struct history *history, uint64_t id, const struct stub_result *result)
{
    struct sq_kv_reply reply = {0};
    if (result->size < sizeof(reply)) {
        return;
    }
    memcpy(&reply, result->data, sizeof(reply));
    if (reply.value > 0 && reply.value <= (result->size - sizeof(reply)) / sizeof(uint64_t)) {
        history_set_words(history, id, (const char *)result->data + sizeof(reply),
                          (uint32_t)reply.value);
    }
}

/* Does a step have a condition that may not hold? */
static bool has_condition(const struct sq_operation *operation)
{
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        const uint32_t always = 1U << SQ_STEP_COMPARE | 1U << SQ_STEP_COMPACT |
                                1U << SQ_STEP_RENEW | 1U << SQ_STEP_LOCK;
        if ((always >> step->kind & 1) != 0 || (step->kind == SQ_STEP_ADD && step->other == 1) ||
            (step->kind == SQ_STEP_GET && step->value != 0) ||
            (step->kind == SQ_STEP_SWAP && step->other != 0)) {
            return true;
        }
    }
    return false;
}

void request_complete(struct history *history, uint64_t id, const struct stub_result *result)
{
    struct sq_operation *operation = vec_at(&history->operations, (uint32_t)id);
    /* A stall of the store may have delayed the read, so the longest wait remains (read_back.h). */
    const int64_t took_ns = world_now(history->world) - operation->intended;
    operation->excused = min_i64(result->excused_ns, took_ns - result->excused_ns_max);
    enum sq_status status = result->status;
    struct sq_kv_reply reply = {0};
    if (status == SQ_OK && operation->kind == SQ_KV_READ) {
        if (result->size >= sizeof(reply)) {
            memcpy(&reply, result->data, sizeof(reply));
        } else {
            status = SQ_E_MALFORMED;
        }
    }
    if (status == SQ_OK && operation->kind == SQ_KV_STEPS) {
        keep_words(history, id, result);
    }
    if (status == SQ_E_PRECONDITION && operation->kind == SQ_KV_STEPS &&
        !has_condition(operation)) {
        status = SQ_E_ABORT; /* otherwise it would count as a success (sq_is_answered) */
    }
    if (result->status != SQ_OK) {
        reply.value = result->http_status;
    }
    enum sq_outcome outcome = SQ_OUTCOME_INFO;
    if (status == SQ_OK) {
        outcome = SQ_OUTCOME_OK;
    } else if (result->is_definite) {
        outcome = SQ_OUTCOME_FAIL;
    }
    history_complete(history, id, outcome, status, reply.value, result->replied_by);
}
