/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/reader.h"

#include "sim/base/base.h"
#include "sim/client/request.h"
#include "sim/client/workload.h"
#include "sim/core/world.h"

#define ORDINAL_BITS 40 /* as in workload.c */

static struct spec_client plain_policy(struct spec_client policy)
{
    policy.deadline_ns = INT64_MAX;
    policy.jitter = SPEC_JITTER_NONE;
    policy.pushback = SPEC_PUSHBACK_IGNORE;
    policy.backoff_throttled_ns = 0;
    policy.is_transparent = false;
    policy.budget = SPEC_BUDGET_NONE;
    policy.concurrency_max = 0;
    policy.hedging = (struct spec_hedging){0};
    policy.breaker = (struct spec_breaker){0};
    policy.limits = (struct spec_limits){0};
    policy.pacing = (struct spec_pacing){0};
    policy.throttling = (struct spec_throttling){0};
    policy.outlier = (struct spec_outlier){0};
    policy.connection = (struct spec_connection){0};
    return policy;
}

void reader_init(struct reader *reader, struct world *world, uint32_t load, enum spec_reader kind)
{
    const struct spec_client *policy = &world->spec->loads[load].client;
    *reader = (struct reader){
        .world = world,
        .load = load,
        .kind = kind,
        .policy = plain_policy(*policy),
        .counts = world_calls(world, load),
        .stubs = (struct stub **)arena_alloc_array(&world->arena, spec_copies(policy),
                                                   sizeof(struct stub *)),
    };
}

void reader_release(struct reader *reader)
{
    for (uint32_t copy = 0; copy < spec_copies(&reader->policy); copy++) {
        stub_free(reader->stubs[copy]);
    }
}

struct stub *reader_stub(struct reader *reader, uint32_t group)
{
    const uint32_t copy = group - reader->policy.target_group;
    ASSERT(copy < spec_copies(&reader->policy));
    if (reader->stubs[copy] == NULL) {
        const struct stub_caller caller = {.endpoint = reader->world->node_count + reader->load,
                                           .slot = 1,
                                           .name = "audit",
                                           .incarnation = reader->load,
                                           .client = reader->kind,
                                           .copy = copy,
                                           .counts = reader->counts};
        reader->stubs[copy] = stub_new(reader->world, &caller, &reader->policy);
    }
    return reader->stubs[copy];
}

struct sq_operation reader_read_of(const struct spec_load *spec, uint64_t key,
                                   struct sq_step *steps)
{
    const uint32_t kind = spec_workload_row_of(spec->workload, key)->read;
    const uint32_t count = spec->workload == SPEC_WORKLOAD_BANK ? spec->record_count : 1;
    if (spec->workload == SPEC_WORKLOAD_REGISTER) {
        return (struct sq_operation){.kind = SQ_KV_READ, .key = key};
    }
    for (uint32_t i = 0; i < count; i++) {
        steps[i] = (struct sq_step){.kind = kind, .key = key + i};
    }
    return (struct sq_operation){
        .kind = SQ_KV_STEPS, .key = key, .steps = steps, .step_count = count};
}

static void on_attempt(void *context, uint64_t word)
{
    const struct reader *reader = context;
    history_attempt(&reader->world->history, (uint32_t)word);
}

void reader_send(struct reader *reader, struct sq_operation operation,
                 struct stub_call_options options)
{
    struct world *world = reader->world;
    unsigned char payload[sizeof(struct sq_kv_request) + SQ_STEPS_MAX * sizeof(struct sq_step)];
    operation.load = spec_reader_load(world->spec, reader->load, reader->kind);
    if (operation.kind == SQ_KV_STEPS) { /* its value is new in the run as well */
        operation.argument = (uint64_t)operation.load << ORDINAL_BITS | operation.process;
    }
    const struct spec_http_wire http = workload_http_read(world->spec, reader->load, operation.key);
    const struct request_sender sender = {.session = (uint64_t)(reader->load + 1) << 48 |
                                                     operation.process,
                                          .sequence = 1,
                                          .http = &http};
    options.word |= history_invoke(&world->history, &operation, world_now(world));
    options.data = payload;
    options.size = request_write(payload, &operation, &sender);
    options.intended_ns = world_now(world);
    options.on_attempt = on_attempt;
    options.context = reader;
    stub_call(reader_stub(reader, spec_group_of(&reader->policy, operation.key)), &options);
}
