/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The plugin of the verdict matrix. It stores nothing, and rejects a share of its requests. */
#include "squall.h"

#include <stddef.h>
#include <stdint.h>

enum { OPTION_FIRST, OPTION_LATER, OPTION_STALLS_FROM };

#define PERIOD_S 20
#define STALL_S  2

static const struct sq_option options[] = {
    {"first", SQ_OPTION_COUNT, "0", NULL, "Errors per 1,000 requests until the first restart"},
    {"later", SQ_OPTION_COUNT, "0", NULL, "Errors per 1,000 requests after it"},
    {"stallsFrom", SQ_OPTION_COUNT, "0", NULL, "From this start on, 2 s of every 20 s are errors"},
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
    const int64_t from = env->options[OPTION_STALLS_FROM].number;
    const bool is_stalled =
        from > 0 && env->incarnation >= from &&
        env->clock->monotonic(env) / 1000000000 % PERIOD_S >= PERIOD_S - STALL_S;
    if ((int64_t)env->rand->below(env, 1000) < permille || is_stalled) {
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
