/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A model that counts simulations: each writes one byte to the host's descriptor 9. It does so
 * late in the run, so that forked simulations count too. */
#include "squall.h"

#include <sys/syscall.h>
#include <unistd.h>

#define COUNT_FILE 9
#define DELAY_NS   INT64_C(8000000000)

static enum sq_status boot(struct sq_env *env)
{
    env->clock->start(env, DELAY_NS, 0);
    return SQ_OK;
}

static void timer(struct sq_env *env, uint64_t tag)
{
    (void)env, (void)tag;
    (void)syscall(SYS_write, COUNT_FILE, ".", 1);
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_reply reply = {0};
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {
        .abi_version = SQ_ABI_VERSION,
        .size = sizeof(struct sq_model),
        .name = "counts",
        .version = "1",
        .description = "a model that counts simulations",
        .boot = boot,
        .timer = timer,
        .request = request,
    };
    return &model;
}
