/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The worker fiber, which makes all database calls. It commits the batches of a primary, and
 * applies the entries and dumps that a backup receives. */
#include "node.h"

#include "../shared/request.h"

#include <assert.h>

enum reads {
    READS_STABLE,
    READS_LOCAL,
};

/* ---------------------------------------------------------------------- the worker: any role */

/* After a failed transaction that would have led to position `aim`: returns once the database can
 * be read again and is either where it was or there, or is given up. */
static void recover(struct sq_env *env, struct node *node, enum sq_status status, uint64_t aim)
{
    env->trace->log(env, "a transaction failed: %s", kv_message(node->kv));
    env->trace->sometimes(env, "primary-backup.transaction-failed");
    while (status != SQ_OK && status != SQ_E_INVALID) {
        env->clock->sleep(env, RETRY_NS);
        status = kv_rollback(node->kv);
    }
    if (status == SQ_E_INVALID) {
        pb_give_up(env, node, kv_message(node->kv));
    } else if (kv_position(node->kv) != node->applied && kv_position(node->kv) != aim) {
        pb_give_up(env, node, "a failed transaction left the database at an impossible position");
    }
}

static void tell_applied(struct sq_env *env, struct node *node, uint64_t from)
{
    for (uint64_t i = from; i <= node->applied; i++) {
        const struct entry *entry = tail_at(&node->tail, i);
        struct sq_kv_request request;
        if (entry != NULL && request_decode(entry->data, entry->size, &request)) {
            env->trace->see(env, SQ_SEE_APPLY, i, kv_hash(&request, entry->data + sizeof(request)),
                            0, NULL);
        }
    }
    if (from <= node->applied) {
        env->trace->see(env, SQ_SEE_STATE, node->applied, kv_digest(node->kv), 0, NULL);
    }
}

void pb_acknowledge(struct sq_env *env, const struct node *node)
{
    if (node->role != ROLE_BACKUP || !node->is_joined || node->primary == SQ_NODE_NONE) {
        return;
    }
    struct message message = {
        .kind = MESSAGE_ACK, .epoch = node->epoch, .position = node->applied, .stamp = node->stamp};
    pb_send_message(env, node->primary, &message);
}

static enum sq_status apply_entry(struct node *node, uint64_t position)
{
    const struct entry *entry = tail_at(&node->tail, position);
    assert(entry != NULL);
    struct sq_kv_request request;
    struct sq_kv_reply reply;
    if (!request_decode(entry->data, entry->size, &request)) {
        return SQ_E_MALFORMED; /* the primary checked it */
    }
    enum sq_status status =
        kv_apply(node->kv, &request, entry->data + sizeof(request), position, &reply);
    return kv_is_of_request(status) ? SQ_OK : status;
}

static void remember_epochs(struct node *node, uint64_t last_epoch)
{
    kv_set_number(node->kv, NUMBER_EPOCH, (int64_t)node->epoch);
    kv_set_number(node->kv, NUMBER_LAST_EPOCH, (int64_t)last_epoch);
}

/* Applies what was received and not applied yet. */
static void apply_received(struct sq_env *env, struct node *node)
{
    uint64_t from = node->applied + 1;
    uint64_t to = node->applied + pb_count_of(env, OPTION_BATCH);
    to = to < node->tail.last ? to : node->tail.last;
    size_t bytes = 0;
    for (uint64_t i = from; i <= to; i++) {
        bytes += tail_at(&node->tail, i)->size;
    }
    env->cpu->charge(env, (uint32_t)(to - from + 1), bytes);
    enum sq_status status = kv_begin(node->kv);
    for (uint64_t i = from; i <= to && status == SQ_OK; i++) {
        status = apply_entry(node, i);
    }
    if (status == SQ_OK) {
        remember_epochs(node, tail_epoch(&node->tail, to));
        status = kv_commit(node->kv);
    }
    if (status != SQ_OK) {
        recover(env, node, status, to);
    }
    if (!node->is_broken) {
        node->applied = kv_position(node->kv);
        tell_applied(env, node, from);
        pb_acknowledge(env, node);
    }
}

static void load_dump(struct sq_env *env, struct node *node)
{
    struct dump dump = node->dump;
    node->dump = (struct dump){0};
    if (dump.epoch == node->epoch && node->role == ROLE_BACKUP) {
        node->is_replacing = true;
        env->cpu->charge(env, 1, dump.size);
        enum sq_status status = kv_begin(node->kv);
        if (status == SQ_OK) {
            status = kv_load(node->kv, dump.data, dump.size);
        }
        if (status == SQ_OK) {
            remember_epochs(node, dump.position_epoch);
            status = kv_commit(node->kv);
        }
        if (status != SQ_OK) {
            recover(env, node, status, dump.position);
        }
        if (!node->is_broken) {
            node->applied = kv_position(node->kv);
            uint64_t last_epoch = (uint64_t)kv_number(node->kv, NUMBER_LAST_EPOCH, 0);
            tail_reset(&node->tail, node->applied, last_epoch);
            env->trace->see(env, SQ_SEE_STATE, node->applied, kv_digest(node->kv), 0, NULL);
            env->trace->sometimes(env, "primary-backup.dump-loaded");
        }
        node->is_replacing = false;
        node->is_joined = status == SQ_OK && dump.epoch == node->epoch &&
                          node->role == ROLE_BACKUP && !node->is_broken;
        pb_acknowledge(env, node);
    }
    env->mem->free(env, dump.data);
}

/* Makes the new epoch durable, so that it is never taken again, and begins to serve. */
static void finish_promotion(struct sq_env *env, struct node *node)
{
    uint64_t epoch = node->epoch;
    enum sq_status status = kv_begin(node->kv);
    if (status == SQ_OK) {
        kv_set_number(node->kv, NUMBER_EPOCH, (int64_t)epoch);
        status = kv_commit(node->kv);
    }
    if (status != SQ_OK) {
        recover(env, node, status, node->applied);
    } else if (node->role == ROLE_PROMOTING && node->epoch == epoch) {
        pb_become_primary(env, node);
    }
}

/* ---------------------------------------------------------------------- the worker: primary */

static void send_dump(struct sq_env *env, struct node *node)
{
    uint64_t epoch = node->epoch;
    uint64_t wanted = node->dump_wanted;
    node->dump_wanted = 0;
    void *data = NULL;
    size_t size = 0;
    enum sq_status status = kv_dump(node->kv, &data, &size);
    if (status != SQ_OK) {
        recover(env, node, status, node->applied); /* the backup will ask again */
        return;
    }
    env->cpu->charge(env, 1, size);
    struct message message = {
        .kind = MESSAGE_DUMP,
        .epoch = epoch,
        .position = node->applied,
        .position_epoch = (uint64_t)kv_number(node->kv, NUMBER_LAST_EPOCH, 0),
        .stamp = now(env),
    };
    struct sq_buffer buffers[] = {{&message, sizeof(message)}, {data, size}};
    for (uint32_t i = 0; i < env->group_size; i++) {
        if ((wanted >> i & 1) != 0 && node->role == ROLE_PRIMARY && node->epoch == epoch) {
            node->backups[i].next = message.position + 1;
            node->backups[i].base = message.position;
            env->net->send(env, env->group_first + i, buffers, 2);
        }
    }
    env->mem->free(env, data);
}

/* Moves up to a batch of requests from the queue. */
static size_t batch_take(struct sq_env *env, struct node *node, struct queue *batch)
{
    size_t bytes = 0;
    queue_init(batch);
    while (node->queue.first != NULL && batch->count < pb_count_of(env, OPTION_BATCH)) {
        struct waiting *one = queue_pop(&node->queue);
        bytes += sizeof(one->request) + one->request.padding;
        queue_push(batch, one);
    }
    return bytes;
}

static enum sq_status batch_commit(struct node *node, const struct queue *batch, uint64_t epoch)
{
    struct kv *kv = node->kv;
    enum sq_status status = kv_begin(kv);
    for (struct waiting *one = batch->first; one != NULL && status == SQ_OK; one = one->next) {
        status =
            waiting_only_looks(one)
                ? answer_look(kv, &one->request, one->padding, &one->answer)
                : answer_apply(kv, &one->request, one->padding, kv_position(kv) + 1, &one->answer);
        one->position = kv_position(kv);
    }
    if (status == SQ_OK && kv_position(kv) != node->applied) {
        remember_epochs(node, epoch);
    }
    return status == SQ_OK ? kv_commit(kv) : status;
}

static uint32_t writes_of(const struct queue *batch)
{
    uint32_t count = 0;
    for (const struct waiting *one = batch->first; one != NULL; one = one->next) {
        count += !waiting_only_looks(one);
    }
    return count;
}

/* Adds the batch's writes up to the database's position to the log. */
static void batch_log(struct sq_env *env, struct node *node, const struct queue *batch,
                      uint64_t epoch)
{
    for (const struct waiting *one = batch->first; one != NULL; one = one->next) {
        uint32_t size = (uint32_t)sizeof(one->request) + one->request.padding;
        if (!waiting_only_looks(one) && node->tail.last < kv_position(node->kv)) {
            uint8_t *data = env->mem->alloc(env, size);
            memcpy(data, &one->request, sizeof(one->request));
            memcpy(data + sizeof(one->request), one->padding, one->request.padding);
            tail_append(&node->tail, epoch, data, size);
            env->mem->free(env, data);
        }
    }
    node->applied = kv_position(node->kv);
}

/* Ships what is new, or sees to it that it will be. */
static void ship_soon(struct sq_env *env, struct node *node)
{
    if ((enum acks)number(env, OPTION_ACKS) != ACKS_ASYNC) {
        pb_ship_all(env, node);
    } else if (node->ship == 0 && env->group_size > 1) {
        node->ship = env->clock->start(env, number(env, OPTION_SHIP_INTERVAL), TIMER_SHIP);
    }
}

static void serve(struct sq_env *env, struct node *node)
{
    if (pb_is_fenced(env, node)) {
        env->trace->sometimes(env, "primary-backup.fenced");
        queue_answer(env, &node->queue, SQ_E_UNAVAILABLE, SQ_NODE_NONE);
        return;
    }
    struct queue batch;
    uint64_t epoch = node->epoch;
    uint64_t from = node->applied + 1;
    size_t bytes = batch_take(env, node, &batch);
    assert(node->tail.last == node->applied);
    node->is_replacing = true; /* one that is deposed meanwhile must not append behind our back */
    env->cpu->charge(env, batch.count, bytes);
    enum sq_status status = SQ_E_NOT_LEADER; /* deposed before anything was done: definite */
    bool is_tried = node->role == ROLE_PRIMARY && node->epoch == epoch;
    if (is_tried) {
        status = batch_commit(node, &batch, epoch);
        if (status != SQ_OK) {
            recover(env, node, status, node->applied + writes_of(&batch));
            status = SQ_E_IO;
        }
        if (!node->is_broken) {
            batch_log(env, node, &batch, epoch);
            tell_applied(env, node, from);
        }
    }
    node->is_replacing = false;
    bool is_primary = node->role == ROLE_PRIMARY && node->epoch == epoch;
    if (status == SQ_OK && !is_primary) {
        status = SQ_E_TIMEOUT;
    }
    while (batch.first != NULL) {
        struct waiting *one = queue_pop(&batch);
        if (status == SQ_OK &&
            !(number(env, OPTION_READS) == READS_LOCAL && waiting_only_looks(one))) {
            queue_push(&node->unstable, one);
        } else {
            waiting_answer(env, one, status, node->primary);
        }
    }
    if (is_primary) {
        ship_soon(env, node);
        pb_answer_stable(env, node);
    }
}

void pb_worker_main(struct sq_env *env, void *argument)
{
    struct node *node = argument;
    while (!node->is_broken) {
        if (node->dump.data != NULL) {
            load_dump(env, node);
        } else if (node->applied < node->tail.last) {
            apply_received(env, node);
        } else if (node->role == ROLE_PROMOTING) {
            finish_promotion(env, node);
        } else if (node->role == ROLE_PRIMARY && node->dump_wanted != 0) {
            send_dump(env, node);
        } else if (node->role == ROLE_PRIMARY && node->queue.first != NULL) {
            serve(env, node);
        } else {
            env->fiber->park(env);
        }
    }
}
