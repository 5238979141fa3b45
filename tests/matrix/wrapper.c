/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Plugin: the model WRAPPED_MODEL with two more options, `breakage` and `onset`. It intercepts the
 * requests that the model receives and the responses that it sends (breakage.h). Replication, the
 * disk and the model's reports to white-box checks are left alone. */
#include "breakage.h"

#include "../../models/models.h"
#include "../bugs/plants.h"

#ifndef WRAPPED_MODEL
#define WRAPPED_MODEL model_sqlite_single
#endif

#define OPTION_COUNT_MAX 64
#define EXTRA_CALL       UINT64_MAX /* marks requests that no client sent */
#define EXTRA_SESSIONS   (UINT64_C(1) << 60)

/* A request that the model has not responded to yet. */
struct pending {
    struct pending *next;
    struct sq_reply_to reply_to;
    bool has_steps;
    struct breakage_plan plan;
};

struct wrapper {
    struct sq_call_ops calls; /* first, so that env->call points to the wrapper */
    const struct sq_call_ops *engine;
    struct breakage breakage;
    struct pending *pending;
    uint64_t extra_count;
};

static struct wrapper *wrapper_of(struct sq_env *env)
{
    return *env->mem->slot(env, &WRAPPED_MODEL.boot);
}

/* The models are linked from the objects of tests/bugs, with no bug planted. */
bool plant_is(const struct sq_env *env, enum plant plant)
{
    (void)env;
    (void)plant;
    return false;
}

static struct pending *take_pending(struct wrapper *wrapper, struct sq_reply_to to)
{
    for (struct pending **at = &wrapper->pending; *at != NULL; at = &(*at)->next) {
        struct pending *pending = *at;
        if (memcmp(&pending->reply_to, &to, sizeof(to)) == 0) {
            *at = pending->next;
            return pending;
        }
    }
    return NULL;
}

static void reply_patched(struct sq_env *env, const struct pending *pending,
                          struct sq_reply_options reply)
{
    struct wrapper *wrapper = wrapper_of(env);
    const size_t room = reply.size / sizeof(uint64_t) + BREAKAGE_STEPS_MAX + 2;
    uint64_t *words = env->mem->alloc(env, 2 * room * sizeof(uint64_t));
    uint64_t *patched = words + room;
    memset(words, 0, 2 * room * sizeof(uint64_t));
    if (reply.size > 0) {
        memcpy(words, reply.data, reply.size);
    }
    if (pending->has_steps) {
        patched[0] = breakage_patch(&wrapper->breakage, &pending->plan, words + 1, patched + 1);
        reply.data = patched;
        reply.size = (1 + patched[0]) * sizeof(uint64_t);
    } else if (pending->plan.patches[0] != PATCH_NONE) {
        const uint64_t results[] = {1, words[0]};
        breakage_patch(&wrapper->breakage, &pending->plan, results, patched);
        reply.data = patched + 1;
        reply.size = sizeof(struct sq_kv_reply);
    }
    wrapper->engine->reply_with(env, &reply);
    env->mem->free(env, words);
}

static void reply_with(struct sq_env *env, const struct sq_reply_options *reply)
{
    struct wrapper *wrapper = wrapper_of(env);
    if (reply->to.call == EXTRA_CALL) {
        return;
    }
    struct pending *pending = take_pending(wrapper, reply->to);
    if (pending != NULL && reply->status == SQ_OK) {
        reply_patched(env, pending, *reply);
    } else {
        wrapper->engine->reply_with(env, reply);
    }
    env->mem->free(env, pending);
}

static void reply(struct sq_env *env, struct sq_reply_to to, enum sq_status status, sq_node leader,
                  const void *data, size_t size)
{
    reply_with(env, &(struct sq_reply_options){.to = to,
                                               .status = status,
                                               .has_leader = leader != SQ_NODE_NONE,
                                               .leader = leader,
                                               .data = data,
                                               .size = size});
}

/* Passes `transaction` to the model in the form of `head`: as steps, or as a read or an update. */
static void forward(struct sq_env *env, struct sq_request request, struct sq_kv_request head,
                    const struct transaction *transaction)
{
    struct {
        struct sq_kv_request head;
        struct sq_step steps[BREAKAGE_STEPS_MAX];
    } message = {.head = head};
    const struct sq_step *first = &transaction->steps[0];
    message.head.key = first->key;
    if (head.kind == SQ_KV_STEPS) {
        message.head.padding = transaction->count * (uint32_t)sizeof(struct sq_step);
        memcpy(message.steps, transaction->steps, message.head.padding);
    } else {
        message.head.kind = first->kind == SQ_STEP_READ ? SQ_KV_READ : SQ_KV_UPDATE;
        message.head.value = first->value;
        message.head.padding = 0;
    }
    request.data = &message;
    request.size = sizeof(message.head) + message.head.padding;
    WRAPPED_MODEL.request(env, &request);
}

static struct transaction decode(struct sq_env *env, const struct sq_request *request,
                                 struct sq_kv_request *head)
{
    struct transaction transaction = {.count = sq_steps_count(request->data, request->size, head)};
    if (sq_kv_decode(request->data, request->size, head)) {
        const uint32_t kind = head->kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE;
        return (struct transaction){
            .count = 1, .steps = {{.kind = kind, .key = head->key, .value = head->value}}};
    }
    if (transaction.count == 0 || transaction.count > BREAKAGE_STEPS_MAX) {
        env->fiber->fail(env, "wrapper.decodes", "the request is malformed or has too many steps");
    }
    for (uint32_t i = 0; i < transaction.count; i++) {
        transaction.steps[i] = sq_steps_at(request->data, i);
    }
    return transaction;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct wrapper *wrapper = wrapper_of(env);
    struct sq_kv_request head = {.kind = 0};
    const struct transaction transaction = decode(env, request, &head);
    const sq_time now = env->clock->realtime(env) - SQ_EPOCH;
    const struct breakage_plan plan = breakage_plan(&wrapper->breakage, now, &transaction);
    if (plan.action == ACTION_RESPOND) {
        wrapper->engine->reply(env, request->reply_to, plan.status, SQ_NODE_NONE, NULL, 0);
    }
    if (plan.action != ACTION_FORWARD) {
        return;
    }
    struct pending *pending = env->mem->alloc(env, sizeof(*pending));
    *pending = (struct pending){.next = wrapper->pending,
                                .reply_to = request->reply_to,
                                .has_steps = head.kind == SQ_KV_STEPS,
                                .plan = plan};
    wrapper->pending = pending;
    forward(env, *request, head, &plan.request);
    if (plan.extra.count > 0) { /* in a session of its own, or the model would deduplicate it */
        struct sq_request extra = *request;
        extra.reply_to.call = EXTRA_CALL;
        head.session = EXTRA_SESSIONS + ((uint64_t)env->self << 32) + ++wrapper->extra_count;
        head.sequence = 1;
        head.value = head.session;
        forward(env, extra, head, &plan.extra);
    }
}

static enum sq_status boot(struct sq_env *env)
{
    const struct sq_value *options = env->options + WRAPPED_MODEL.option_count;
    struct wrapper *wrapper = env->mem->alloc(env, sizeof(*wrapper));
    *wrapper = (struct wrapper){
        .calls = *env->call,
        .engine = env->call,
        .breakage = {.kind = (enum breakage_kind)options[0].number, .onset = options[1].number},
    };
    wrapper->calls.reply = reply;
    wrapper->calls.reply_with = reply_with;
    *env->mem->slot(env, &WRAPPED_MODEL.boot) = wrapper;
    env->call = &wrapper->calls;
    return WRAPPED_MODEL.boot(env);
}

/* The next incarnation gets the same env, and must find the engine's own table there. */
static void end(struct sq_env *env)
{
    if (WRAPPED_MODEL.end != NULL) {
        WRAPPED_MODEL.end(env);
    }
    env->call = ((const struct wrapper *)env->call)->engine;
}

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const char names[] =
#define BREAKAGE(symbol, name, description) "|" name
#include "breakage.def"
#undef BREAKAGE
        ;
    static struct sq_option options[OPTION_COUNT_MAX + 2];
    static struct sq_model model;
    model = WRAPPED_MODEL;
    if (model.option_count > OPTION_COUNT_MAX) {
        return NULL;
    }
    memcpy(options, model.options, model.option_count * sizeof(options[0]));
    options[model.option_count++] =
        (struct sq_option){"breakage", SQ_OPTION_CHOICE, "none", names + 1, "how the store breaks"};
    options[model.option_count++] =
        (struct sq_option){"onset", SQ_OPTION_DURATION, "0s", NULL, "when the breakage begins"};
    model.options = options;
    model.boot = boot;
    model.request = request;
    model.end = end;
    return &model;
}
