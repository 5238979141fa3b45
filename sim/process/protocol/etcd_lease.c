/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Leases and locks on etcd. A lock is a key that is attached to its holder's lease. The fencing
 * token is the revision that created the key, as in etcd's own lock service. */
#include "sim/process/protocol/etcd.h"

#define MS_PER_S 1000

static enum sq_status on_granted(struct etcd_call *call, const char *result)
{
    SHM_ASSERT(call->steps[0].kind == SQ_STEP_GRANT);
    struct etcd *etcd = call->etcd;
    const uint64_t ttl_ms = etcd_read_number(etcd, result, "TTL") * MS_PER_S;
    etcd_expect(etcd, etcd_read_number(etcd, result, "ID") == call->steps[0].value,
                "it is for another lease");
    etcd_expect(etcd, ttl_ms > 0, "the lease has no TTL");
    etcd_add_results(etcd, &ttl_ms, 1);
    return SQ_OK;
}

static enum sq_status on_renewed(struct etcd_call *call, const char *result)
{
    struct etcd *etcd = call->etcd;
    etcd_expect(etcd, etcd_read_number(etcd, result, "ID") == call->steps[0].value,
                "it is for another lease");
    etcd_add_results(etcd, NULL, 0);
    return etcd_read_number(etcd, result, "TTL") > 0 ? SQ_OK : SQ_E_PRECONDITION;
}

static enum sq_status on_locked(struct etcd_call *call, const char *result)
{
    SHM_ASSERT(call->is_transaction && call->steps[0].kind == SQ_STEP_LOCK);
    struct etcd *etcd = call->etcd;
    const struct sq_step *step = &call->steps[0];
    const bool is_new = json_is_true(json_find(result, "succeeded"));
    struct etcd_responses responses = etcd_responses_of(call, result, 1);
    const char *response = etcd_next_response(&responses, is_new ? ETCD_PUT : ETCD_RANGE);
    uint64_t token = etcd_read_revision(etcd, result);
    if (!is_new) {
        const char *pair = etcd_read_pair(etcd, response, (struct etcd_key){ETCD_LOCKS, step->key});
        etcd_expect(etcd, pair != NULL, "the comparison failed, but the lock's key is missing");
        if (etcd_read_number(etcd, pair, "lease") != step->value) {
            return SQ_E_PRECONDITION;
        }
        token = etcd_read_number(etcd, pair, "create_revision");
    }
    etcd_add_results(etcd, &token, 1);
    return SQ_OK;
}

static enum sq_status post_lock(struct etcd_call *call, const struct sq_step *step)
{
    struct etcd *etcd = call->etcd;
    const struct etcd_key lock = {ETCD_LOCKS, step->key};
    etcd_begin_transaction(call);
    etcd_write_guard(etcd, lock, true, 0);
    etcd_write(etcd, "],\"success\":[");
    etcd_begin(call, ETCD_PUT, lock);
    etcd_write(etcd, "\"lease\":\"%" PRIu64 "\"", step->value);
    etcd_end(call);
    etcd_write(etcd, "],\"failure\":[");
    etcd_begin(call, ETCD_RANGE, lock);
    etcd_end(call);
    etcd_write(etcd, "]}");
    return etcd_post(call, on_locked);
}

static enum sq_status on_swapped(struct etcd_call *call, const char *result)
{
    SHM_ASSERT(call->is_transaction == (call->steps[0].other != 0));
    struct etcd *etcd = call->etcd;
    const bool is_done = !call->is_transaction || json_is_true(json_find(result, "succeeded"));
    struct etcd_responses responses = etcd_responses_of(call, result, is_done ? 1 : 0);
    if (!is_done) {
        return SQ_E_PRECONDITION;
    }
    const char *pair = json_find(etcd_next_response(&responses, ETCD_PUT), "prev_kv");
    etcd_expect(etcd,
                pair == NULL || etcd_read_key(etcd, pair, ETCD_RESOURCES) == call->steps[0].key,
                "prev_kv has another key");
    const uint64_t previous = etcd_read_value(etcd, pair, call->steps[0].key);
    etcd_add_results(etcd, &previous, 1);
    return SQ_OK;
}

static enum sq_status post_swap(struct etcd_call *call, const struct sq_step *step)
{
    struct etcd *etcd = call->etcd;
    if (step->other != 0) {
        etcd_begin_transaction(call);
        etcd_write_guard(etcd, (struct etcd_key){ETCD_LOCKS, step->key}, true, step->other);
        etcd_write(etcd, "],\"success\":[");
    }
    etcd_begin(call, ETCD_PUT, (struct etcd_key){ETCD_RESOURCES, step->key});
    etcd_write_value(etcd, &step->value, 1);
    etcd_write(etcd, "\"prev_kv\":true");
    etcd_end(call);
    if (call->is_transaction) {
        etcd_write(etcd, "]}");
    }
    return etcd_post(call, on_swapped);
}

enum sq_status etcd_lease_start(struct etcd_call *call)
{
    SHM_ASSERT(call->step_count == 1);
    const struct sq_step *step = &call->steps[0];
    if (step->kind == SQ_STEP_LOCK || step->kind == SQ_STEP_SWAP) {
        return step->kind == SQ_STEP_LOCK ? post_lock(call, step) : post_swap(call, step);
    }
    call->may_change = true;
    etcd_write(call->etcd, "{\"ID\":\"%" PRIu64 "\"", step->value);
    if (step->kind == SQ_STEP_GRANT) {
        call->path = "/v3/lease/grant";
        etcd_write(call->etcd, "\"TTL\":\"%" PRIu64 "\"}", (step->other + MS_PER_S - 1) / MS_PER_S);
        return etcd_post(call, on_granted);
    }
    call->path = step->kind == SQ_STEP_RENEW ? "/v3/lease/keepalive" : "/v3/lease/revoke";
    etcd_write(call->etcd, "}");
    return etcd_post(call, step->kind == SQ_STEP_RENEW ? on_renewed : etcd_on_done);
}
