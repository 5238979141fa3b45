/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Generates histories. Each client has one next event: it sends a request, the request takes
 * effect, or the response arrives. The earliest event is processed first. */
#include "tests/bench/histories.h"

#include "sim/base/rng.h"

#include <stdlib.h>

#define VALUES 5 /* of a register that is compared */

const char *const histories_names[HISTORIES_TYPES] = {
    "register", "cas", "mutex", "append", "set", "counter", "queue", "transactions"};

enum state {
    STATE_IDLE,
    STATE_ASKED,
    STATE_DONE,
};

struct client {
    uint64_t next; /* instant */
    uint64_t finish;
    uint32_t operation;
    uint32_t process;
    enum state state;
    bool is_lost;
};

struct store {
    int64_t value;
    struct vec list; /* int64_t */
    uint32_t first;
};

struct world {
    const struct histories_plan *plan;
    struct op_history *op_history;
    struct rng rng;
    struct client *clients;
    struct vec stores; /* struct store, by key */
    uint64_t order;
    uint32_t process_count;
};

static int64_t key_for(struct world *world)
{
    const struct histories_plan *plan = world->plan;
    const uint32_t generation =
        world->op_history->operations.count / ((uint32_t)plan->keys * plan->uses);
    return (int64_t)generation * plan->keys + (int64_t)rng_below(&world->rng, plan->keys);
}

static void ask_step(struct world *world)
{
    struct op_history *op_history = world->op_history;
    const int64_t unique = op_history->steps.count + 1;
    const int64_t key = key_for(world);
    const int64_t any = 1 + (int64_t)rng_below(&world->rng, VALUES);
    const bool is_read = rng_below(&world->rng, 2) == 0;
    switch (world->plan->type) {
    case HISTORIES_REGISTER:
    case HISTORIES_TRANSACTIONS:
        op_history_add_step(op_history, is_read ? SQ_STEP_READ : SQ_STEP_WRITE, key,
                            is_read ? 0 : unique, 0);
        break;
    case HISTORIES_CAS:
        op_history_add_step(op_history,
                            is_read    ? SQ_STEP_READ
                            : any <= 2 ? SQ_STEP_WRITE
                                       : SQ_STEP_COMPARE,
                            key, is_read ? 0 : any,
                            any <= 2 ? 0 : 1 + (int64_t)rng_below(&world->rng, VALUES));
        break;
    case HISTORIES_MUTEX:
        op_history_add_step(op_history, SQ_STEP_COMPARE, key, is_read, !is_read);
        break;
    case HISTORIES_APPEND:
    case HISTORIES_SET:
        op_history_add_step(op_history,
                            is_read                                 ? SQ_STEP_LIST
                            : world->plan->type == HISTORIES_APPEND ? SQ_STEP_APPEND
                                                                    : SQ_STEP_INCLUDE,
                            key, is_read ? 0 : unique, 0);
        break;
    case HISTORIES_COUNTER:
        op_history_add_step(op_history, is_read ? SQ_STEP_READ : SQ_STEP_ADD, key,
                            is_read ? 0 : any, 0);
        break;
    case HISTORIES_QUEUE:
        op_history_add_step(op_history, is_read ? SQ_STEP_TAKE : SQ_STEP_APPEND, key,
                            is_read ? 0 : unique, 0);
        break;
    case HISTORIES_TYPES:
        break;
    }
}

static void ask(struct world *world, struct client *client)
{
    client->operation = world->op_history->operations.count;
    op_history_add(world->op_history, client->process, world->order++);
    const uint32_t steps = world->plan->type == HISTORIES_TRANSACTIONS ? 3 : 1;
    for (uint32_t i = 0; i < steps; i++) {
        ask_step(world);
    }
    const uint64_t latency = 100 + rng_below(&world->rng, 1000);
    client->is_lost = rng_below(&world->rng, 1000000) < world->plan->lost_ppm;
    client->finish = client->next + latency;
    client->next += client->is_lost ? 20 * latency : 1 + rng_below(&world->rng, latency);
    client->state = STATE_ASKED;
}

/* Results of the step, or false: it cannot be done. */
static bool do_step(struct world *world, struct op_history_step *step, bool is_lost)
{
    while (world->stores.count <= step->key) {
        struct store *made = vec_push(&world->stores);
        vec_init(&made->list, sizeof(int64_t), UINT32_C(1) << 30);
    }
    struct store *store = vec_at(&world->stores, step->key);
    const int64_t *results = &store->value;
    uint32_t count = 0;
    if (step->kind == SQ_STEP_READ) {
        count = store->value != 0;
    } else if (step->kind == SQ_STEP_WRITE) {
        store->value = step->value;
    } else if (step->kind == SQ_STEP_COMPARE) {
        if (store->value != step->other) {
            return false;
        }
        store->value = step->value;
    } else if (step->kind == SQ_STEP_ADD) {
        store->value += step->value;
    } else if (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_INCLUDE) {
        vec_append(&store->list, &step->value);
    } else {
        results = (const int64_t *)store->list.items + store->first;
        const uint32_t length = store->list.count - store->first;
        count = step->kind == SQ_STEP_LIST ? length : length > 0;
        store->first += step->kind == SQ_STEP_TAKE && length > 0;
    }
    if (!is_lost && (step->kind == SQ_STEP_READ || step->kind >= SQ_STEP_LIST)) {
        op_history_set_results(world->op_history, step, results, count);
    }
    return true;
}

static void take_effect(struct world *world, struct client *client)
{
    struct op_history_operation *operation = op_history_at(world->op_history, client->operation);
    const bool happens = !client->is_lost || rng_below(&world->rng, 2) == 0;
    bool is_done = true;
    for (uint32_t i = 0; i < operation->step_count && happens && is_done; i++) {
        is_done =
            do_step(world, op_history_step_at(world->op_history, operation, i), client->is_lost);
    }
    operation->outcome = client->is_lost ? SQ_OUTCOME_INFO
                         : is_done       ? SQ_OUTCOME_OK
                                         : SQ_OUTCOME_FAIL;
    client->next = client->is_lost ? client->next + 1 : client->finish;
    client->state = STATE_DONE;
}

static void happen(struct world *world, struct client *client)
{
    switch (client->state) {
    case STATE_IDLE:
        ask(world, client);
        break;
    case STATE_ASKED:
        take_effect(world, client);
        break;
    case STATE_DONE:
        if (client->is_lost) {
            client->process = world->process_count++;
        } else {
            op_history_at(world->op_history, client->operation)->finish = world->order++;
        }
        client->next += 1 + rng_below(&world->rng, 100);
        client->state = STATE_IDLE;
        break;
    }
}

void histories_make(struct op_history *op_history, const struct histories_plan *plan)
{
    struct world world = {.plan = plan,
                          .op_history = op_history,
                          .rng = rng_stream(plan->seed, "history", 0, "bench"),
                          .clients = calloc(plan->clients, sizeof(struct client))};
    vec_init(&world.stores, sizeof(struct store), UINT32_C(1) << 30);
    for (uint32_t i = 0; i < plan->clients; i++) {
        world.clients[i] = (struct client){.next = i, .process = world.process_count++};
    }
    bool is_busy = true;
    while (is_busy) {
        struct client *first = NULL;
        const bool is_over = op_history->operations.count >= plan->operations;
        for (uint32_t i = 0; i < plan->clients; i++) {
            struct client *client = &world.clients[i];
            if ((!is_over || client->state != STATE_IDLE) &&
                (first == NULL || client->next < first->next)) {
                first = client;
            }
        }
        is_busy = first != NULL;
        if (is_busy) {
            happen(&world, first);
        }
    }
    for (uint32_t i = 0; i < world.stores.count; i++) {
        vec_release(&((struct store *)vec_at(&world.stores, i))->list);
    }
    vec_release(&world.stores);
    free(world.clients);
}

void histories_spoil(struct op_history *op_history)
{
    for (uint32_t i = op_history->operations.count / 2; i < op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        struct op_history_step *step = op_history_step_at(op_history, operation, 0);
        if (operation->outcome == SQ_OUTCOME_FAIL) {
            operation->outcome = SQ_OUTCOME_OK;
            return;
        }
        if (operation->outcome == SQ_OUTCOME_OK && step->count != OP_HISTORY_UNKNOWN &&
            step->count > (step->kind == SQ_STEP_LIST ? 1 : 0)) {
            int64_t *value = (int64_t *)op_history->values.items + step->first;
            *value = step->kind == SQ_STEP_TAKE ? *value - 100 : *value;
            *value = step->kind == SQ_STEP_READ ? *value % VALUES + 1 : *value;
            step->count -= step->kind == SQ_STEP_LIST;
            return;
        }
    }
}
