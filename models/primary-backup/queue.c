/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The request queue, a linked list. */
#include "queue.h"

#include <assert.h>

#include "../shared/request.h"

void queue_init(struct queue *queue)
{
    *queue = (struct queue){.last = &queue->first};
}

void queue_push(struct queue *queue, struct waiting *one)
{
    one->next = NULL;
    *queue->last = one;
    queue->last = &one->next;
    queue->count++;
}

struct waiting *queue_pop(struct queue *queue)
{
    struct waiting *one = queue->first;
    assert(one != NULL);
    queue->first = one->next;
    if (queue->first == NULL) {
        queue->last = &queue->first;
    }
    queue->count--;
    return one;
}

void waiting_answer(struct sq_env *env, struct waiting *one, enum sq_status status, sq_node leader)
{
    answer_send(env, one->reply_to, &one->answer, status, leader);
    env->mem->free(env, one);
}

void queue_answer(struct sq_env *env, struct queue *queue, enum sq_status status, sq_node leader)
{
    while (queue->first != NULL) {
        waiting_answer(env, queue_pop(queue), status, leader);
    }
}

bool waiting_only_looks(const struct waiting *one)
{
    return request_only_looks(&one->request, one->padding);
}
