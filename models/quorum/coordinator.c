/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The coordinator of an operation. It collects the responses of the replicas, repairs stale ones,
 * and handles timeouts. */
#include "node.h"

#include "../plant.h"

/* ------------------------------------------------------------------------------------ operations
 */

static struct operation *operation_new(struct sq_env *env, struct node *node)
{
    if (node->operation_free == 0) {
        size_t size = (node->operation_count + 1) * sizeof(*node->operations);
        if ((node->operation_count & (node->operation_count - 1)) == 0) {
            node->operations =
                env->mem->realloc(env, node->operations, 2 * size - sizeof(*node->operations));
        }
        node->operations[node->operation_count] = (struct operation){0};
        node->operation_free = ++node->operation_count;
    }
    uint32_t index = node->operation_free - 1;
    struct operation *operation = &node->operations[index];
    uint64_t uses = (operation->id >> 32) + 1;
    node->operation_free = operation->next_free;
    *operation = (struct operation){.id = uses << 32 | (index + 1)};
    node->in_flight++;
    return operation;
}

/* The id stays in the slot, with its index taken out: the next use counts on. */
static void operation_end(struct sq_env *env, struct node *node, struct operation *operation)
{
    uint32_t index = (uint32_t)operation->id;
    if (operation->timer != 0) {
        env->clock->cancel(env, operation->timer);
    }
    operation->id &= ~(uint64_t)UINT32_MAX;
    operation->next_free = node->operation_free;
    node->operation_free = index;
    node->in_flight--;
}

static struct operation *operation_find(const struct node *node, uint64_t id)
{
    uint32_t index = (uint32_t)id;
    if (index == 0 || index > node->operation_count || node->operations[index - 1].id != id) {
        return NULL;
    }
    return &node->operations[index - 1];
}

/* Index in the group of the node that is `steps` behind the first replica on the ring. */
static uint32_t on_ring(const struct sq_env *env, const struct operation *operation, uint32_t steps)
{
    return (operation->first + steps) % env->group_size;
}

static void ask(struct sq_env *env, const struct operation *operation, enum message_kind kind,
                uint32_t slot, uint32_t whom)
{
    struct message message = {
        .kind = kind,
        .meant = on_ring(env, operation, slot),
        .operation = operation->id,
        .row = operation->row,
    };
    send(env, env->group_first + whom, &message);
}

/* The replicas that have answered so far made the result. */
static void show_read(struct sq_env *env, const struct operation *operation)
{
    uint64_t used = 0;
    for (uint32_t i = 0; i < count_of(env, OPTION_REPLICAS); i++) {
        used |= (uint64_t)(operation->answered >> i & 1) << on_ring(env, operation, i);
    }
    env->trace->see(env, SQ_SEE_READ, read_id(self_index(env), operation->id), operation->row.key,
                    used, NULL);
}

static void answer(struct sq_env *env, struct operation *operation, enum sq_status status)
{
    struct sq_kv_reply reply = {operation->row.value};
    operation->is_answered = true;
    if (is_observed(env) && !operation->is_write && status == SQ_OK) {
        show_read(env, operation);
    }
    env->call->reply(env, operation->reply_to, status, SQ_NODE_NONE, &reply,
                     status == SQ_OK ? sizeof(reply) : 0);
    if (status == SQ_OK) {
        sq_time took = env->clock->monotonic(env) - operation->began;
        env->trace->see(env, SQ_SEE_GAUGE, (uint64_t)(took + 500) / 1000, 0, 0,
                        operation->is_write ? "quorum.write-latency-us" : "quorum.read-latency-us");
    }
}

/* Sends the newest version to the replicas that are known to lag. */
static void repair(struct sq_env *env, const struct operation *operation)
{
    struct operation quiet = *operation;
    quiet.id = operation->is_repairing ? operation->id : 0;
    for (uint32_t i = 0; i < count_of(env, OPTION_REPLICAS); i++) {
        bool is_known = operation->answered >> i & 1;
        if (operation->row.time != 0 && (is_known || operation->is_repairing) &&
            row_is_newer(&operation->row, &operation->seen[i])) {
            env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "quorum.read-repairs");
            ask(env, &quiet, MESSAGE_WRITE, i, on_ring(env, operation, i));
        }
    }
}

/* Replicas that are known to have what the read is going to answer. */
static uint32_t holders(const struct sq_env *env, const struct operation *operation)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < count_of(env, OPTION_REPLICAS); i++) {
        bool is_known = operation->answered >> i & 1;
        count += is_known && !row_is_newer(&operation->row, &operation->seen[i]);
    }
    return count;
}

/* A read has as many answers as it needs. */
static void conclude_read(struct sq_env *env, struct operation *operation)
{
    bool is_safe = number(env, OPTION_READ_REPAIR) != REPAIR_BLOCKING || operation->row.time == 0 ||
                   holders(env, operation) >= count_of(env, OPTION_WRITE_QUORUM);
    if (is_safe) {
        answer(env, operation, SQ_OK);
    } else if (!operation->is_repairing) {
        operation->is_repairing = true;
        env->trace->sometimes(env, "quorum.blocking-repair");
        repair(env, operation);
    }
}

/* All have answered: what is left to do. */
static void end_if_complete(struct sq_env *env, struct node *node, struct operation *operation)
{
    uint32_t all = (UINT32_C(1) << count_of(env, OPTION_REPLICAS)) - 1;
    if (!operation->is_answered || operation->answered != all) {
        return;
    }
    if (!operation->is_write && number(env, OPTION_READ_REPAIR) == REPAIR_ASYNC) {
        repair(env, operation);
    }
    operation_end(env, node, operation);
}

/* The slot of a replica among those of the key. */
static uint32_t slot_of(const struct sq_env *env, const struct operation *operation, uint32_t meant)
{
    return (meant + env->group_size - operation->first) % env->group_size;
}

void quorum_on_write_ack(struct sq_env *env, struct node *node, const struct message *message)
{
    struct operation *operation = operation_find(node, message->operation);
    uint32_t slot = operation == NULL ? REPLICAS_MAX : slot_of(env, operation, message->meant);
    if (slot >= count_of(env, OPTION_REPLICAS)) {
        return;
    }
    uint32_t bit = UINT32_C(1) << slot;
    if (!operation->is_write) { /* of a blocking repair */
        operation->answered |= bit;
        operation->seen[slot] = operation->row;
        if (!operation->is_answered) {
            conclude_read(env, operation);
        }
        end_if_complete(env, node, operation);
        return;
    }
    operation->acks += (operation->answered & bit) == 0;
    operation->answered |= bit;
    if (operation->acks >= count_of(env, OPTION_WRITE_QUORUM) && !operation->is_answered) {
        answer(env, operation, SQ_OK);
    }
    end_if_complete(env, node, operation);
}

void quorum_on_read_answer(struct sq_env *env, struct node *node, const struct message *message)
{
    struct operation *operation = operation_find(node, message->operation);
    uint32_t slot = operation == NULL ? REPLICAS_MAX : slot_of(env, operation, message->meant);
    if (slot >= count_of(env, OPTION_REPLICAS) || (operation->answered >> slot & 1)) {
        return;
    }
    operation->answered |= UINT32_C(1) << slot;
    operation->acks++;
    operation->seen[slot] = message->row;
    /* What comes after the answer, or while it is being made sure of, only shows who lags. */
    bool is_early = !operation->is_answered && !operation->is_repairing;
    bool may_repair = operation->is_answered && number(env, OPTION_READ_REPAIR) == REPAIR_ASYNC;
    if ((is_early || may_repair) && row_is_newer(&message->row, &operation->row)) {
        operation->row = message->row;
    }
    if (!operation->is_answered &&
        (operation->is_repairing || operation->acks >= count_of(env, OPTION_READ_QUORUM))) {
        conclude_read(env, operation);
    }
    end_if_complete(env, node, operation);
}

/* ------------------------------------------------------------------------------------ time-outs */

/* A hint that the coordinator keeps itself. */
static void keep_hint(struct sq_env *env, struct node *node, const struct operation *operation,
                      uint32_t slot)
{
    struct pending pending = {.to = SQ_NODE_NONE};
    pending.record = (struct log_record){
        .row = operation->row, .kind = LOG_HINT, .target = on_ring(env, operation, slot)};
    quorum_store(env, node, &pending);
}

/* Replicas have been silent for replicaTimeout. */
static void on_late(struct sq_env *env, struct node *node, struct operation *operation)
{
    enum hints hints = (enum hints)number(env, OPTION_HINTS);
    uint32_t replicas = count_of(env, OPTION_REPLICAS);
    uint32_t spare = replicas; /* the next node that may stand in */
    operation->is_late = true;
    for (uint32_t i = 0; i < replicas; i++) {
        if (operation->answered >> i & 1) {
            continue;
        }
        if (hints == HINTS_SLOPPY && spare < env->group_size) {
            env->trace->sometimes(env, "quorum.sloppy");
            ask(env, operation, operation->is_write ? MESSAGE_WRITE : MESSAGE_READ, i,
                on_ring(env, operation, spare));
            spare++;
        } else if (hints == HINTS_COORDINATOR && operation->is_write) {
            env->trace->sometimes(env, "quorum.hinted");
            keep_hint(env, node, operation, i);
        }
    }
}

void quorum_on_operation_timer(struct sq_env *env, struct node *node, uint64_t id)
{
    struct operation *operation = operation_find(node, id);
    if (operation == NULL) {
        return;
    }
    sq_time left = operation->began + number(env, OPTION_TIMEOUT) - env->clock->monotonic(env);
    operation->timer = 0;
    if (!operation->is_late && left > 0) {
        on_late(env, node, operation);
        /* A write that is answered has nothing more to wait for, nor has a read. */
        if (!operation->is_answered) {
            operation->timer = start_timer(env, left, TIMER_OPERATION, id);
            return;
        }
    }
    if (!operation->is_answered) {
        answer(env, operation, SQ_E_TIMEOUT);
    } else if (!operation->is_write && number(env, OPTION_READ_REPAIR) == REPAIR_ASYNC) {
        repair(env, operation);
    }
    operation_end(env, node, operation);
}

static uint64_t next_time(struct sq_env *env, struct node *node)
{
    uint64_t now = (uint64_t)env->clock->realtime(env);
    node->last_time = now > node->last_time ? now : node->last_time + 1;
    return node->last_time;
}

void quorum_on_request(struct sq_env *env, const struct sq_request *request)
{
    struct node *node = env->state;
    struct sq_kv_request kv;
    enum sq_status refusal = SQ_OK;
    if (!sq_kv_decode(request->data, request->size, &kv)) {
        refusal = SQ_E_MALFORMED;
    } else if (node->in_flight >= number(env, OPTION_MAX_IN_FLIGHT)) {
        refusal = SQ_E_OVERLOADED;
    }
    if (refusal != SQ_OK) {
        env->call->reply(env, request->reply_to, refusal, SQ_NODE_NONE, NULL, 0);
        return;
    }
    struct operation *operation = operation_new(env, node);
    operation->reply_to = request->reply_to;
    operation->began = env->clock->monotonic(env);
    operation->is_write = kv.kind == SQ_KV_UPDATE;
    operation->row = (struct row){.key = kv.key};
    operation->first = (uint32_t)((kv.key * UINT64_C(0x9e3779b97f4a7c15)) >> 32) % env->group_size;
    if (operation->is_write) {
        operation->row.time = next_time(env, node);
        operation->row.writer = self_index(env);
        operation->row.value = kv.value;
    }
    if (is_observed(env) && !operation->is_write) {
        env->trace->see(env, SQ_SEE_READ, read_id(self_index(env), operation->id), kv.key, 0, NULL);
    }
    sq_time late = number(env, OPTION_REPLICA_TIMEOUT);
    sq_time end = number(env, OPTION_TIMEOUT);
    operation->timer = start_timer(env, late < end ? late : end, TIMER_OPERATION, operation->id);
    if (PLANTED(env, OWN_COPY_FORETOLD) && operation->is_write &&
        slot_of(env, operation, self_index(env)) < count_of(env, OPTION_REPLICAS)) {
        operation->acks = 1;
    }
    for (uint32_t i = 0; i < count_of(env, OPTION_REPLICAS); i++) {
        ask(env, operation, operation->is_write ? MESSAGE_WRITE : MESSAGE_READ, i,
            on_ring(env, operation, i));
    }
}
