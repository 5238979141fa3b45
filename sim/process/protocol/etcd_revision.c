/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The steps put, delete, get and compact on etcd. Several steps become one transaction. */
#include "sim/process/protocol/etcd.h"

static enum etcd_operation operation_of(const struct sq_step *step)
{
    SHM_ASSERT(step->kind != SQ_STEP_COMPACT);
    return step->kind == SQ_STEP_PUT      ? ETCD_PUT
           : step->kind == SQ_STEP_DELETE ? ETCD_DELETE
                                          : ETCD_RANGE;
}

static enum sq_status on_steps(struct etcd_call *call, const char *result)
{
    struct etcd *etcd = call->etcd;
    struct etcd_responses responses = etcd_responses_of(call, result, call->step_count);
    uint64_t words[3] = {etcd_read_revision(etcd, result)};
    for (uint32_t i = 0; i < call->step_count; i++) {
        const struct sq_step *step = &call->steps[i];
        const char *response = etcd_next_response(&responses, operation_of(step));
        if (step->kind == SQ_STEP_PUT) {
            etcd_add_results(etcd, words, 1);
        } else if (step->kind == SQ_STEP_DELETE) {
            words[1] = etcd_read_number(etcd, response, "deleted");
            etcd_expect(etcd, words[1] <= 1, "more than one key was deleted");
            etcd_add_results(etcd, words, 2);
        } else {
            const char *pair =
                etcd_read_pair(etcd, response, (struct etcd_key){ETCD_REVISIONED, step->key});
            words[1] = etcd_read_value(etcd, pair, step->key);
            words[2] = etcd_read_number(etcd, pair, "mod_revision");
            etcd_add_results(etcd, words, 3);
        }
    }
    return SQ_OK;
}

enum sq_status etcd_revision_start(struct etcd_call *call)
{
    struct etcd *etcd = call->etcd;
    bool only_reads = true;
    if (call->steps[0].kind == SQ_STEP_COMPACT) {
        call->path = "/v3/kv/compaction";
        call->may_change = true;
        etcd_write(etcd, "{\"revision\":\"%" PRIu64 "\"}", call->steps[0].value);
        return etcd_post(call, etcd_on_done);
    }
    for (uint32_t i = 0; i < call->step_count; i++) {
        only_reads = only_reads && call->steps[i].kind == SQ_STEP_GET;
    }
    if (call->step_count > 1) {
        etcd_begin_transaction(call);
        etcd_write(etcd, "],\"success\":[");
    }
    for (uint32_t i = 0; i < call->step_count; i++) {
        const struct sq_step *step = &call->steps[i];
        etcd_begin(call, operation_of(step), (struct etcd_key){ETCD_REVISIONED, step->key});
        if (step->kind == SQ_STEP_PUT) {
            etcd_write_padded(etcd, step, step->other);
        } else if (step->kind == SQ_STEP_GET && step->value != 0) {
            etcd_write(etcd, "\"revision\":\"%" PRIu64 "\"", step->value);
        }
        if (only_reads) {
            etcd_write_consistency(call);
        }
        etcd_end(call);
    }
    if (call->is_transaction) {
        etcd_write(etcd, "]}");
    }
    return etcd_post(call, on_steps);
}
