/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/core/request_flows.h"

#include "sim/base/order.h"
#include "sim/spec/hop_call.h"
#include "sim/spec/part.h"
#include "sim/spec/status.h"

void flows_init(struct flows *flows)
{
    *flows = (struct flows){0};
    vec_init(&flows->items, sizeof(struct request_flow), UINT32_MAX);
    vec_init(&flows->backlog, sizeof(uint32_t), UINT32_MAX);
}

void flows_release(struct flows *flows)
{
    for (uint32_t i = 0; i < flows->items.count; i++) {
        struct request_flow *flow = vec_at(&flows->items, i);
        vec_release(&flow->requests);
        vec_release(&flow->calls);
        vec_release(&flow->kinds);
    }
    vec_release(&flows->items);
    vec_release(&flows->backlog);
}

uint32_t flows_add(struct flows *flows, const struct request_flow *ends)
{
    if (flows->count == flows->items.count) {
        struct request_flow *added = vec_push(&flows->items);
        vec_init(&added->requests, sizeof(struct flow_request), UINT32_MAX);
        vec_init(&added->calls, sizeof(struct hop_call), UINT32_MAX);
        vec_init(&added->kinds, sizeof(struct call_kind), CALL_KINDS_MAX);
    }
    struct request_flow *flow = vec_at(&flows->items, flows->count);
    *flow = (struct request_flow){ends->role,     ends->caller, ends->callee,        ends->port,
                                  flow->requests, flow->calls,  .kinds = flow->kinds};
    vec_clear(&flow->requests);
    vec_clear(&flow->calls);
    vec_clear(&flow->kinds);
    return flows->count++;
}

struct flow_request *flows_end_request(struct request_flow *flow, uint32_t index,
                                       const struct sq_operation *operation)
{
    struct flow_request *request = vec_at(&flow->requests, index);
    request->end_ns = operation->completed - operation->excused;
    request->error = status_error_of(operation);
    const bool is_served = request->error == 0 || request->error == SQ_E_PRECONDITION;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        ASSERT(operation->steps[i].kind < 32);
        flow->ended_steps |= 1U << operation->steps[i].kind;
        flow->served_steps |= (uint32_t)is_served << operation->steps[i].kind;
    }
    return request;
}

static void add_loads(struct flows *flows, const struct run_spec *spec, enum flow_role role)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        flows_add(flows, &(struct request_flow){.role = role,
                                                .caller = i,
                                                .callee = spec->loads[i].client.target_group});
    }
}

void flows_begin(struct flows *flows, const struct run_spec *spec)
{
    const bool has_varying_load =
        spec->load_count == 1 && spec->loads[0].stage_count + spec->loads[0].access_count > 0;
    const bool may_be_disturbed = spec->fault_count > 0 || spec->load_count > 1 || has_varying_load;
    *flows = (struct flows){
        .items = flows->items, .backlog = flows->backlog, .is_wanted = flows->is_wanted};
    vec_clear(&flows->backlog);
    if (flows->is_wanted || spec->regression.is_observed || part_has_user_code(spec) ||
        part_checks_recovery(spec) || (may_be_disturbed && !spec->fleet.is_asked)) {
        add_loads(flows, spec, FLOW_LOAD);
    }
    if (part_has_user_code(spec)) {
        add_loads(flows, spec, FLOW_ATTEMPTS);
    }
}

static void put_items(struct vec *bytes, const struct vec *items)
{
    if (items->count > 0) {
        vec_append_all(bytes, items->items, items->count * items->item_size);
    }
}

/* `stored` gives the count. */
static const uint8_t *take_items(struct vec *items, const struct vec *stored, const uint8_t *bytes)
{
    if (stored->count > 0) {
        vec_append_all(items, bytes, stored->count);
    }
    return bytes + ((size_t)stored->count * stored->item_size);
}

void flows_encode(const struct flows *flows, struct vec *bytes)
{
    vec_append_all(bytes, flows, sizeof(*flows));
    if (flows->node_count > 0) {
        vec_append_all(bytes, flows->up_since_ns, flows->node_count * sizeof(int64_t));
    }
    put_items(bytes, &flows->backlog);
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *flow = flows_at(flows, i);
        vec_append_all(bytes, flow, sizeof(*flow));
        put_items(bytes, &flow->requests);
        put_items(bytes, &flow->calls);
        put_items(bytes, &flow->kinds);
    }
}

void flows_decode(struct flows *flows, const uint8_t *bytes)
{
    struct flows stored;
    memcpy(&stored, bytes, sizeof(stored));
    flows->until_ns = stored.until_ns;
    flows->seed = stored.seed;
    flows->count = 0;
    flows->up_since_ns = (const int64_t *)(const void *)(bytes + sizeof(stored));
    bytes += sizeof(stored) + (stored.node_count * sizeof(int64_t));
    vec_clear(&flows->backlog);
    bytes = take_items(&flows->backlog, &stored.backlog, bytes);
    for (uint32_t i = 0; i < stored.count; i++) {
        struct request_flow ends;
        memcpy(&ends, bytes, sizeof(ends));
        const uint32_t index = flows_add(flows, &ends);
        struct request_flow *flow = vec_at(&flows->items, index);
        bytes = take_items(&flow->requests, &ends.requests, bytes + sizeof(ends));
        bytes = take_items(&flow->calls, &ends.calls, bytes);
        bytes = take_items(&flow->kinds, &ends.kinds, bytes);
    }
}

static uint64_t digest_until(const struct flows *flows, int64_t until_ns)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *flow = flows_at(flows, i);
        for (uint32_t k = 0; k < flow->requests.count; k++) {
            const struct flow_request *request = vec_at(&flow->requests, k);
            digest += flow_is_success(request) && request->end_ns < until_ns
                          ? (uint64_t)request->end_ns
                          : 0;
        }
        for (uint32_t k = 0; k < flow->calls.count; k++) {
            const struct hop_call *call = vec_at(&flow->calls, k);
            digest += call->at_ns < until_ns ? (uint64_t)call->at_ns : 0;
        }
    }
    return digest;
}

bool flows_continue(const struct flows *later, const struct flows *flows)
{
    return later->until_ns > flows->until_ns &&
           digest_until(later, flows->until_ns) == digest_until(flows, flows->until_ns);
}
