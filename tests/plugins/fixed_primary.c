/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A service without a failover. Only the first node serves requests, so the service is down
 * whenever that node is, however many replicas there are. */
#include "squall.h"

static enum sq_status boot(struct sq_env *env)
{
    env->trace->role(env, env->self == 0 ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const struct sq_kv_reply reply = {0};
    env->call->reply(env, request->reply_to, env->self == 0 ? SQ_OK : SQ_E_NOT_LEADER, 0, &reply,
                     sizeof(reply));
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "fixed-primary",
    .version = "1",
    .description = "a service whose first node serves all requests",
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
