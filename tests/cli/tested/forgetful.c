/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin that rejects every update after a restart. */
#include "squall.h"

static enum sq_status boot(struct sq_env *env)
{
    (void)env;
    return SQ_OK;
}

static void answer(struct sq_env *env, const struct sq_request *request)
{
    const struct sq_kv_request *operation = request->data;
    const struct sq_kv_reply reply = {0};
    const bool is_rejected = env->incarnation > 1 && operation->kind == SQ_KV_UPDATE;
    env->call->reply(env, request->reply_to, is_rejected ? SQ_E_UNAVAILABLE : SQ_OK, SQ_NODE_NONE,
                     &reply, sizeof(reply));
}

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(model),
                                          .name = "forgetful",
                                          .version = "1",
                                          .description = "rejects updates after a restart",
                                          .boot = boot,
                                          .request = answer};
    return &model;
}
