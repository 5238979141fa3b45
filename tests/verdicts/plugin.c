/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The plugin of the verdict matrix. It stores nothing, and rejects a share of its requests. */
#include "squall.h"

#include <stddef.h>
#include <stdint.h>

enum { OPTION_FIRST, OPTION_LATER };

static const struct sq_option options[] = {
    {"first", SQ_OPTION_COUNT, "0", NULL, "Errors per 1,000 requests until the first restart"},
    {"later", SQ_OPTION_COUNT, "0", NULL, "Errors per 1,000 requests after it"},
};

static enum sq_status boot(struct sq_env *env)
{
    (void)env;
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    int64_t permille = env->options[env->incarnation == 1 ? OPTION_FIRST : OPTION_LATER].number;
    struct sq_kv_reply reply = {0};
    if ((int64_t)env->rand->below(env, 1000) < permille) {
        env->call->reply(env, request->reply_to, SQ_E_OVERLOADED, SQ_NODE_NONE, NULL, 0);
    } else {
        env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
    }
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "rejecting",
    .version = "1",
    .description = "rejects a share of its requests",
    .options = options,
    .option_count = sizeof(options) / sizeof(options[0]),
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
