/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin with bugs of different frequency. In its first second, a node breaks the invariant
 * `common` in most runs. Afterwards it may break `rare`, and then crash in one of two functions. A
 * restarted node always crashes once in the other function. */
#include "squall.h"

#include <assert.h>

#define MS INT64_C(1000000)

__attribute__((noinline)) static void compact(uint64_t index)
{
    assert(index > 1000);
}

__attribute__((noinline)) static void recover(uint64_t index)
{
    assert(index > 1000);
    __asm__ volatile("nop"); /* keeps the compiler from merging the two functions */
}

static enum sq_status boot(struct sq_env *env)
{
    env->clock->start(env, 100 * MS, 0);
    return SQ_OK;
}

static void timer(struct sq_env *env, uint64_t tag)
{
    const uint64_t draw = env->rand->below(env, 100);
    if (env->incarnation == 2) {
        recover(draw);
    }
    if (env->incarnation > 1) {
        return;
    }
    if (tag == 0) {
        env->trace->always(env, draw >= 70, "common", "the common bug");
    } else if (tag == 1) {
        env->trace->always(env, draw >= 10, "rare", "the <rare> & \"odd\" bug");
    } else if (draw < 10) {
        compact(draw);
    }
    if (tag < 2) {
        env->clock->start(env, 100 * MS, tag + 1);
    }
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const struct sq_kv_reply reply = {sq_buggify("odd-reply") ? 1 : 0};
    env->trace->always(env, reply.value == 0, "usual-reply", "buggify fired");
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(model),
                                          .name = "two-bugs",
                                          .version = "two-bugs 1.0",
                                          .description = "fails in several ways",
                                          .boot = boot,
                                          .timer = timer,
                                          .request = request};
    return &model;
}
