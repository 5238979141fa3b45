/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A store that serves reads after a restart, but rejects writes for a while. */
#include "squall.h"

static const struct sq_option options[] = {
    {"outage", SQ_OPTION_DURATION, "0s", NULL, "how long writes fail after a restart"},
};

static enum sq_status boot(struct sq_env *env)
{
    sq_time *writable = env->mem->alloc(env, sizeof(*writable));
    *writable = env->clock->monotonic(env) + (env->incarnation > 1 ? env->options[0].number : 0);
    env->state = writable;
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const sq_time *writable = env->state;
    const struct sq_kv_reply reply = {0};
    struct sq_kv_request operation;
    const bool is_served =
        sq_kv_decode(request->data, request->size, &operation) &&
        (operation.kind == SQ_KV_READ || env->clock->monotonic(env) >= *writable);
    env->call->reply(env, request->reply_to, is_served ? SQ_OK : SQ_E_UNAVAILABLE, SQ_NODE_NONE,
                     &reply, sizeof(reply));
}

const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(model),
                                          .name = "read-only",
                                          .version = "1",
                                          .description = "rejects writes after a restart",
                                          .options = options,
                                          .option_count = 1,
                                          .boot = boot,
                                          .request = request};
    return &model;
}
