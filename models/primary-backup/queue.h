/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queues of requests at the primary, which wait first for their transaction and then for the
 * backups. */
#ifndef SQUALL_MODELS_PRIMARY_BACKUP_QUEUE_H
#define SQUALL_MODELS_PRIMARY_BACKUP_QUEUE_H

#include "../sqlite/answer.h"

/* A waiting request: first in the input queue, then in the queue of unstable requests. */
struct waiting {
    struct waiting *next;
    struct sq_reply_to reply_to;
    struct sq_kv_request request;
    struct answer answer;
    uint64_t position; /* log position that must be stable before the response */
    uint8_t padding[];
};

struct queue {
    struct waiting *first;
    struct waiting **last;
    uint32_t count;
};

void queue_init(struct queue *queue);
void queue_push(struct queue *queue, struct waiting *one);
/* Removes and returns the first request. The queue must not be empty. */
struct waiting *queue_pop(struct queue *queue);
/* Responds to all requests in the queue. */
void queue_answer(struct sq_env *env, struct queue *queue, enum sq_status status, sq_node leader);

/* Responds to the request and frees it. */
void waiting_answer(struct sq_env *env, struct waiting *one, enum sq_status status, sq_node leader);
bool waiting_only_looks(const struct waiting *one);

#endif
