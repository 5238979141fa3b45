/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A service whose downtime is known analytically. The last node of the system, the front end,
 * serves the requests. One node of the first group sends it heartbeats. When they stop, the front
 * end rejects requests for a random failover time. No other failure has any effect. */
#include "squall.h"

#include <math.h>

#define MS           INT64_C(1000000)
#define HEARTBEAT_NS (200 * MS)
#define SUSPICION_NS (300 * MS)

enum {
    OPTION_FRONT,
    OPTION_VITAL,
    OPTION_LEADER,
    OPTION_USUAL,
    OPTION_SIGMA,
    OPTION_LONG,
    OPTION_RATE
};
enum { TIMER_HEARTBEAT, TIMER_SUSPECT, TIMER_RECOVER };

static const struct sq_option options[] = {
    {"front", SQ_OPTION_COUNT, "5", NULL, "Index of the front end among all nodes"},
    {"vital", SQ_OPTION_COUNT, "0", NULL, "Index of the node whose failure causes a failover"},
    {"hasLeader", SQ_OPTION_BOOLEAN, "true", NULL, "The first node leads, and the others follow"},
    {"usual", SQ_OPTION_DURATION, "1s", NULL, "Median of the usual failover time"},
    {"sigmaPercent", SQ_OPTION_COUNT, "0", NULL, "Standard deviation of its logarithm, times 100"},
    {"long", SQ_OPTION_DURATION, "12s", NULL,
     "The long failover time, which also limits the usual one"},
    {"longPercent", SQ_OPTION_COUNT, "0", NULL, "Percentage of long failovers"},
};

struct front {
    sq_timer suspicion;
    bool has_heard;
    bool is_down;
};

static double uniform(struct sq_env *env)
{
    return ((double)(env->rand->u64(env) >> 11) + 0.5) * 0x1p-53;
}

static sq_time draw_failover(struct sq_env *env)
{
    const struct sq_value *values = env->options;
    if ((int64_t)env->rand->below(env, 100) < values[OPTION_RATE].number) {
        return values[OPTION_LONG].number;
    }
    const double radius = sqrt(-2 * log(uniform(env)));
    const double normal = radius * cos(2 * acos(-1) * uniform(env));
    const double factor = exp((double)values[OPTION_SIGMA].number / 100 * normal);
    return (sq_time)fmin((double)values[OPTION_USUAL].number * factor,
                         (double)values[OPTION_LONG].number);
}

static enum sq_status boot(struct sq_env *env)
{
    struct front *front = env->mem->alloc(env, sizeof(*front));
    *front = (struct front){0};
    env->state = front;
    if (env->options[OPTION_LEADER].number != 0) {
        env->trace->role(env, env->self == 0 ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
    }
    if (env->self == env->options[OPTION_VITAL].number) {
        /* The random phase makes the outage independent of when requests arrive. */
        env->clock->start(env, MS + (sq_time)env->rand->below(env, HEARTBEAT_NS), TIMER_HEARTBEAT);
    }
    return SQ_OK;
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct front *front = env->state;
    (void)from;
    (void)data;
    (void)size;
    if (!front->has_heard || !env->clock->rearm(env, front->suspicion, SUSPICION_NS)) {
        front->suspicion = env->clock->start(env, SUSPICION_NS, TIMER_SUSPECT);
    }
    front->has_heard = true;
}

static void timer(struct sq_env *env, uint64_t tag)
{
    struct front *front = env->state;
    if (tag == TIMER_HEARTBEAT) {
        const struct sq_buffer beat = {"b", 1};
        env->net->send(env, (sq_node)env->options[OPTION_FRONT].number, &beat, 1);
        env->clock->start(env, HEARTBEAT_NS, TIMER_HEARTBEAT);
        return;
    }
    front->is_down = tag == TIMER_SUSPECT;
    if (front->is_down) {
        env->clock->start(env, draw_failover(env), TIMER_RECOVER);
    }
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const struct front *front = env->state;
    const struct sq_kv_reply reply = {0};
    env->call->reply(env, request->reply_to, front->is_down ? SQ_E_UNAVAILABLE : SQ_OK,
                     SQ_NODE_NONE, &reply, sizeof(reply));
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "failover",
    .version = "1",
    .description = "a service with a known distribution of failover times",
    .options = options,
    .option_count = sizeof(options) / sizeof(options[0]),
    .boot = boot,
    .deliver = deliver,
    .request = request,
    .timer = timer,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
