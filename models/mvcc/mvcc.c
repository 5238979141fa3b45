/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model `mvcc`: one node that serves the workloads `watch` and `lock`. It syncs each request
 * that may change its state to a log before it runs the request, and replays the log at boot. The
 * expiry of a lease is logged as its revocation. */
#include "store.h"

#include "../models.h"
#include "../shared/checksum.h"

struct record {
    uint64_t checksum; /* checksum of the offset and the steps */
    uint64_t count;
    struct sq_step steps[SQ_STEPS_MAX]; /* the log has only `count` of them */
};

struct mvcc {
    struct mvcc_store *store;
    sq_file log;
    uint64_t log_size; /* up to the end of the last record that was run */
    struct record record;
    struct mvcc_response response;
};

static size_t size_of(const struct record *record)
{
    return offsetof(struct record, steps) + record->count * sizeof(struct sq_step);
}

static uint64_t checksum_of(const struct mvcc *mvcc, const struct record *record)
{
    return checksum_bytes(mvcc->log_size, record->steps, record->count * sizeof(struct sq_step));
}

/* After an I/O error the next record overwrites this one. Until then, a restart may find it. */
static enum sq_status run(struct sq_env *env, struct record *record)
{
    struct mvcc *mvcc = env->state;
    if (mvcc_is_durable(record->steps, (uint32_t)record->count)) {
        record->checksum = checksum_of(mvcc, record);
        if (env->disk->write(env, mvcc->log, record, size_of(record), mvcc->log_size) != SQ_OK ||
            env->disk->sync(env, mvcc->log) != SQ_OK) {
            return SQ_E_IO;
        }
        mvcc->log_size += size_of(record);
    }
    return mvcc_run(mvcc->store, record->steps, (uint32_t)record->count, &mvcc->response);
}

static enum sq_status revoke_expired(struct sq_env *env)
{
    struct mvcc *mvcc = env->state;
    enum sq_status status = SQ_OK;
    for (uint64_t id; status == SQ_OK && (id = mvcc_find_expired(mvcc->store)) != 0;) {
        mvcc->record.count = 1;
        mvcc->record.steps[0] = (struct sq_step){.kind = SQ_STEP_REVOKE, .value = id};
        status = run(env, &mvcc->record);
    }
    return status;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct mvcc *mvcc = env->state;
    struct record *record = &mvcc->record;
    struct sq_kv_request head;
    enum sq_status status = revoke_expired(env);
    record->count = sq_steps_count(request->data, request->size, &head);
    for (uint32_t i = 0; i < record->count; i++) {
        record->steps[i] = sq_steps_at(request->data, i);
    }
    if (!mvcc_is_valid(record->steps, (uint32_t)record->count)) {
        status = SQ_E_NOT_SUPPORTED;
    } else if (status == SQ_OK) {
        env->cpu->charge(env, (uint32_t)record->count, request->size);
        status = run(env, record);
    }
    const size_t size = status == SQ_OK ? (1 + mvcc->response.count) * sizeof(uint64_t) : 0;
    env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, &mvcc->response, size);
}

/* The log ends at the first record that is incomplete. */
static enum sq_status replay(struct sq_env *env, struct mvcc *mvcc)
{
    struct record *record = &mvcc->record;
    for (;;) {
        size_t got = 0;
        const enum sq_status status =
            env->disk->read(env, mvcc->log, record, sizeof(*record), mvcc->log_size, &got);
        if (status != SQ_OK || got < offsetof(struct record, steps) ||
            record->count > SQ_STEPS_MAX || got < size_of(record) ||
            record->checksum != checksum_of(mvcc, record) ||
            !mvcc_is_valid(record->steps, (uint32_t)record->count)) {
            return status;
        }
        mvcc->log_size += size_of(record);
        mvcc_run(mvcc->store, record->steps, (uint32_t)record->count, &mvcc->response);
    }
}

static enum sq_status boot(struct sq_env *env)
{
    struct mvcc *mvcc = env->mem->alloc(env, sizeof(*mvcc));
    memset(mvcc, 0, sizeof(*mvcc));
    mvcc->store = mvcc_store_new(env);
    env->state = mvcc;
    enum sq_status status = env->disk->open(env, "log", SQ_OPEN_CREATE, &mvcc->log);
    status = status == SQ_OK ? env->disk->sync_dir(env) : status;
    status = status == SQ_OK ? env->disk->sync(env, mvcc->log) : status;
    status = status == SQ_OK ? replay(env, mvcc) : status;
    mvcc_resume(mvcc->store);
    env->trace->role(env, SQ_ROLE_LEADER);
    return status;
}

const struct sq_model model_mvcc = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "mvcc",
    .version = "1",
    .description =
        "A single-node store with revisions, watches, leases and locks, like etcd's. The store "
        "syncs each change to a log. It serves only the workloads `watch` and `lock`.",
    .boot = boot,
    .request = request,
    .roles = 1 << SQ_ROLE_LEADER,
    .steps = SQ_REVISION_STEPS | SQ_LEASE_STEPS,
};
