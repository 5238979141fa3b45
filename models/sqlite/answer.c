/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Buffered responses. Only those to multi-step requests allocate memory. */
#include "answer.h"

static size_t size_of(const struct sq_kv_reply *whole)
{
    return sizeof(*whole) + whole->value * sizeof(uint64_t);
}

void answer_drop(struct sq_env *env, struct answer *answer)
{
    env->mem->free(env, answer->whole);
    answer->whole = NULL;
}

/* Records the outcome of the request that the store has just applied. */
static enum sq_status note(struct kv *kv, const struct sq_kv_request *request,
                           enum sq_status outcome, struct answer *answer)
{
    struct sq_env *env = sq_env_current();
    answer_drop(env, answer);
    if (!kv_is_of_request(outcome)) {
        return outcome;
    }
    answer->status = outcome;
    if (request->kind == SQ_KV_STEPS && outcome == SQ_OK) {
        const struct sq_kv_reply *whole = kv_whole_reply(kv);
        answer->whole = env->mem->alloc(env, size_of(whole));
        memcpy(answer->whole, whole, size_of(whole));
    }
    return SQ_OK;
}

enum sq_status answer_apply(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                            uint64_t position, struct answer *answer)
{
    const enum sq_status outcome = kv_apply(kv, request, padding, position, &answer->reply);
    return note(kv, request, outcome, answer);
}

enum sq_status answer_look(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                           struct answer *answer)
{
    const enum sq_status outcome = kv_look(kv, request, padding, &answer->reply);
    return note(kv, request, outcome, answer);
}

void answer_send(struct sq_env *env, struct sq_reply_to to, struct answer *answer,
                 enum sq_status status, sq_node leader)
{
    const enum sq_status said = status != SQ_OK ? status : answer->status;
    const struct sq_kv_reply *reply = answer->whole != NULL ? answer->whole : &answer->reply;
    const size_t size = answer->whole != NULL ? size_of(reply) : sizeof(*reply);
    env->call->reply(env, to, said, leader, reply, said == SQ_OK ? size : 0);
    answer_drop(env, answer);
}
