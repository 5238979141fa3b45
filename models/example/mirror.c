/* SPDX-License-Identifier: MIT
 *
 * A model with two nodes. The first serves clients, and copies each write to the second. Both keep
 * their values only in memory, so the primary fetches the backup's values after a crash.
 *
 * With `wait: false`, the primary acknowledges a write before the backup has it. A crash can then
 * lose that write. */
#include "squall.h"

#define KEYS 100

enum kind { COPY, COPIED, FETCH, FETCHED };

struct message {
    uint64_t kind;
    struct sq_reply_to client; /* COPY and COPIED: the client that waits for the write */
    uint64_t key;
    uint64_t values[KEYS];
};

/* Each node has its own static variables, which a crash resets. */
static uint64_t values[KEYS];
static bool is_serving;

enum { OPTION_WAIT };

static const struct sq_option options[] = {
    {"wait", SQ_OPTION_BOOLEAN, "true", NULL, "acknowledge a write only once the backup has it"},
};

/* For brevity, every message carries all values. */
static void tell_peer(struct sq_env *env, struct message message)
{
    const sq_node peer = env->self == env->group_first ? env->self + 1 : env->group_first;
    memcpy(message.values, values, sizeof(values));
    if (env->group_size > 1) {
        env->net->send(env, peer, &(struct sq_buffer){&message, sizeof(message)}, 1);
    }
}

static void respond(struct sq_env *env, struct sq_reply_to client, uint64_t value)
{
    const struct sq_kv_reply reply = {value};
    env->call->reply(env, client, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

/* Messages can be lost, so the primary asks again whenever it must refuse a request. */
static void fetch(struct sq_env *env)
{
    if (env->self == env->group_first) {
        tell_peer(env, (struct message){.kind = FETCH});
    }
}

static enum sq_status boot(struct sq_env *env)
{
    fetch(env);
    return SQ_OK;
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct message message;
    (void)from;
    if (size != sizeof(message)) {
        return;
    }
    memcpy(&message, data, size);
    if (message.kind == COPY) {
        memcpy(values, message.values, sizeof(values));
        message.kind = COPIED;
        tell_peer(env, message);
    } else if (message.kind == COPIED && is_serving && env->options[OPTION_WAIT].number) {
        respond(env, message.client, message.values[message.key]);
    } else if (message.kind == FETCH) {
        tell_peer(env, (struct message){.kind = FETCHED});
    } else if (message.kind == FETCHED && !is_serving) {
        memcpy(values, message.values, sizeof(values));
        is_serving = true;
    }
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_request operation;
    if (!sq_kv_decode(request->data, request->size, &operation) || operation.key >= KEYS) {
        env->call->reply(env, request->reply_to, SQ_E_MALFORMED, SQ_NODE_NONE, NULL, 0);
        return;
    }
    if (!is_serving) {
        fetch(env);
        env->call->reply(env, request->reply_to, SQ_E_NOT_LEADER, env->group_first, NULL, 0);
        return;
    }
    if (operation.kind == SQ_KV_UPDATE) {
        values[operation.key] = operation.value;
        tell_peer(
            env, (struct message){.kind = COPY, .client = request->reply_to, .key = operation.key});
    }
    if (operation.kind != SQ_KV_UPDATE || !env->options[OPTION_WAIT].number) {
        respond(env, request->reply_to, values[operation.key]);
    }
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "mirror",
    .version = "1",
    .description = "a primary and a backup, both in memory",
    .options = options,
    .option_count = sizeof(options) / sizeof(options[0]),
    .boot = boot,
    .deliver = deliver,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
