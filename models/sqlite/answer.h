/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A store's response to a request (kv.h), buffered until it may be sent. */
#ifndef SQUALL_MODELS_SQLITE_ANSWER_H
#define SQUALL_MODELS_SQLITE_ANSWER_H

#include "kv.h"

struct answer {
    enum sq_status status; /* status of the request, within a committed transaction */
    struct sq_kv_reply reply;
    struct sq_kv_reply *whole; /* the reply with its words, in env->mem; NULL: it has none */
};

/* Wraps kv_apply. Any status but SQ_OK fails the transaction. `answer` starts zeroed, and may be
 * reused for a retry. */
enum sq_status answer_apply(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                            uint64_t position, struct answer *answer);
/* Wraps kv_look. */
enum sq_status answer_look(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                           struct answer *answer);
/* Sends the response, or `status` if that is not SQ_OK, and releases the response. */
void answer_send(struct sq_env *env, struct sq_reply_to to, struct answer *answer,
                 enum sq_status status, sq_node leader);
/* Releases the response without sending it. */
void answer_drop(struct sq_env *env, struct answer *answer);

#endif
