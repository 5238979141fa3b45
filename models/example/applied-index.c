/* SPDX-License-Identifier: MIT
 *
 * A known bug in a one-file model. etcd 3.5.0 to 3.5.2 could persist an entry's index as applied
 * without the entry itself (etcd-io/etcd issue 13766), so members killed under load diverged
 * permanently from the rest.
 *
 * Each write is appended to a log, synced, applied to the data in memory and acknowledged. Every 10
 * ms the data and the applied index are persisted together. At startup the node loads them and
 * replays the log entries after that index. The bug is in the ordering: the index advances before
 * the entry is applied, so a state persisted in between claims an entry that it lacks. `atomic`
 * changes both together, as etcd 3.5.3 does. applied-index.yaml in this directory runs both
 * variants. */
#include "squall.h"

#define KEYS       64
#define STORE_TIME 10000000 /* ns between two stores */
#define APPLY_TIME 50000    /* CPU time per entry, in ns */

/* The stored state: the data, and the index of the last log entry that it includes. */
struct backend {
    uint64_t applied;
    uint64_t digest;
    uint64_t values[KEYS];
};

struct entry {
    uint64_t key;
    uint64_t value;
};

struct node {
    struct backend backend;
    uint64_t last; /* entry of the log */
    sq_file log;
    sq_file data;
};

enum { OPTION_ATOMIC };

static const struct sq_option options[] = {
    {"atomic", SQ_OPTION_BOOLEAN, "false", NULL,
     "update the applied index atomically with the data instead of before it"},
};

static void apply(struct sq_env *env, uint64_t index, struct entry entry)
{
    struct node *node = env->state;
    struct backend *backend = &node->backend;
    if (!env->options[OPTION_ATOMIC].number) {
        backend->applied = index;
    }
    env->cpu->work(env, APPLY_TIME); /* lets other fibers run, such as the store */
    backend->applied = index;
    backend->values[entry.key] = entry.value;
    backend->digest = (backend->digest ^ entry.value) * UINT64_C(0x9E3779B97F4A7C15);
    env->trace->see(env, SQ_SEE_APPLY, index, entry.value, 0, NULL);
    env->trace->see(env, SQ_SEE_STATE, index, backend->digest, 0, NULL);
}

static void store_main(struct sq_env *env, void *argument)
{
    struct node *node = argument;
    for (;;) {
        env->clock->sleep(env, STORE_TIME);
        const struct backend copy = node->backend;
        env->disk->write(env, node->data, &copy, sizeof(copy), 0);
        env->disk->sync(env, node->data);
    }
}

/* Applies the log entries that the data lacks. */
static enum sq_status recover(struct sq_env *env, struct node *node)
{
    size_t got = 0;
    enum sq_status status =
        env->disk->read(env, node->data, &node->backend, sizeof(node->backend), 0, &got);
    while (status == SQ_OK) {
        struct entry entry;
        status = env->disk->read(env, node->log, &entry, sizeof(entry), node->last * sizeof(entry),
                                 &got);
        if (status != SQ_OK || got < sizeof(entry)) {
            break;
        }
        node->last++;
        if (node->last > node->backend.applied) {
            apply(env, node->last, entry);
        }
    }
    return status;
}

static enum sq_status boot(struct sq_env *env)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    memset(node, 0, sizeof(*node));
    env->state = node;
    enum sq_status status = env->disk->open(env, "log", SQ_OPEN_CREATE, &node->log);
    if (status == SQ_OK) {
        status = env->disk->open(env, "data", SQ_OPEN_CREATE, &node->data);
    }
    if (status == SQ_OK) {
        status = env->disk->sync_dir(env);
    }
    if (status == SQ_OK) {
        status = recover(env, node);
    }
    if (status == SQ_OK) {
        env->fiber->spawn(env, store_main, node);
    }
    return status;
}

static enum sq_status update(struct sq_env *env, const struct sq_kv_request *request)
{
    struct node *node = env->state;
    const struct entry entry = {request->key, request->value};
    enum sq_status status =
        env->disk->write(env, node->log, &entry, sizeof(entry), node->last * sizeof(entry));
    if (status == SQ_OK) {
        status = env->disk->sync(env, node->log);
    }
    if (status == SQ_OK) {
        node->last++;
        apply(env, node->last, entry);
    }
    return status;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const struct node *node = env->state;
    struct sq_kv_request operation;
    enum sq_status status = SQ_OK;
    if (!sq_kv_decode(request->data, request->size, &operation) || operation.key >= KEYS) {
        env->call->reply(env, request->reply_to, SQ_E_MALFORMED, SQ_NODE_NONE, NULL, 0);
        return;
    }
    if (operation.kind == SQ_KV_UPDATE) {
        status = update(env, &operation);
    }
    const struct sq_kv_reply reply = {node->backend.values[operation.key]};
    env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, &reply, sizeof(reply));
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "applied-index",
    .version = "1",
    .description = "log, data and applied index as in etcd 3.5.0",
    .options = options,
    .option_count = 1,
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);
const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
