/* SPDX-License-Identifier: MIT
 *
 * Example of an in-memory model that serves transactions: multi-step requests (SQ_KV_STEPS in
 * squall.h). It declares the kinds of steps that it supports (`steps` at the end), and receives no
 * others.
 *
 * One transaction runs at a time, and each step takes time. Some transactions abort at the end,
 * like deadlock victims, and are rolled back. With `dirtyReads: true` the model has a common bug:
 * read-only transactions do not wait their turn, so they see partial changes and changes that are
 * later rolled back. */
#include "squall.h"

#define KEYS 1024

struct row {
    uint64_t value; /* 0: none, as the load writes no 0 */
    uint64_t *list;
    uint32_t length;
    uint32_t capacity;
};

/* A request in progress. */
struct transaction {
    struct transaction *next;
    struct sq_reply_to reply_to;
    uint32_t count;
    struct sq_step steps[SQ_STEPS_MAX];
    struct row before[SQ_STEPS_MAX]; /* each step's old row, for a rollback */
    uint64_t *words;                 /* the response: a count, then the results */
    uint32_t word_count;
};

struct store {
    struct row rows[KEYS];
    struct transaction *first; /* the queue of waiting transactions */
    struct transaction **last;
    sq_fiber worker;
};

enum { OPTION_DIRTY_READS, OPTION_THINK, OPTION_GIVE_UP };

static const struct sq_option options[] = {
    {"dirtyReads", SQ_OPTION_BOOLEAN, "false", NULL,
     "reads do not wait for the running transaction to finish"},
    {"think", SQ_OPTION_DURATION, "200us", NULL, "duration of a transaction step"},
    {"giveUp", SQ_OPTION_COUNT, "10", "1..",
     "one in this many transactions is rolled back at its end"},
};

static void say(struct sq_env *env, struct transaction *transaction, uint64_t word)
{
    const uint32_t count = transaction->word_count++;
    if ((count & (count - 1)) == 0) { /* 0, or a power of two: it is full */
        transaction->words =
            env->mem->realloc(env, transaction->words, (count == 0 ? 1 : 2 * count) * sizeof(word));
    }
    transaction->words[count] = word;
}

static void append(struct sq_env *env, struct row *row, uint64_t value)
{
    if (row->length == row->capacity) {
        row->capacity = row->capacity == 0 ? 16 : 2 * row->capacity;
        row->list = env->mem->realloc(env, row->list, row->capacity * sizeof(value));
    }
    row->list[row->length++] = value;
}

/* Executes a step and appends its results. Returns false if the step fails. */
static bool do_step(struct sq_env *env, struct transaction *transaction, const struct sq_step *step)
{
    struct row *row = &((struct store *)env->state)->rows[step->key];
    const uint64_t sum = row->value + step->value;
    switch (step->kind) {
    case SQ_STEP_READ:
        if (row->value != 0) {
            say(env, transaction, row->value);
        }
        return true;
    case SQ_STEP_WRITE:
        row->value = step->value;
        return true;
    case SQ_STEP_ADD:
        if (step->other == 1 && (int64_t)sum < 0) {
            return false;
        }
        row->value = sum;
        return true;
    case SQ_STEP_APPEND:
        say(env, transaction, row->length);
        append(env, row, step->value);
        return true;
    default: /* SQ_STEP_LIST */
        for (uint64_t i = step->value; i < row->length; i++) {
            if (step->other == 0 || i - step->value < step->other) {
                say(env, transaction, row->list[i]);
            }
        }
        return true;
    }
}

/* Rolls back the first `count` steps, the last one first. */
static void undo(struct sq_env *env, const struct transaction *transaction, uint32_t count)
{
    struct store *store = env->state;
    while (count > 0) {
        count--;
        struct row *row = &store->rows[transaction->steps[count].key];
        row->value = transaction->before[count].value;
        row->length = transaction->before[count].length;
    }
}

static void answer(struct sq_env *env, struct transaction *transaction, enum sq_status status)
{
    transaction->words[0] = transaction->word_count - 1;
    env->call->reply(env, transaction->reply_to, status, SQ_NODE_NONE, transaction->words,
                     status == SQ_OK ? transaction->word_count * sizeof(uint64_t) : 0);
    env->mem->free(env, transaction->words);
    env->mem->free(env, transaction);
}

/* `pause` is the duration of a step. Other code of the node runs meanwhile. */
static void run(struct sq_env *env, struct transaction *transaction, sq_time pause)
{
    const struct store *store = env->state;
    say(env, transaction, 0);
    for (uint32_t i = 0; i < transaction->count; i++) {
        const struct sq_step *step = &transaction->steps[i];
        const uint32_t place = transaction->word_count;
        transaction->before[i] = store->rows[step->key];
        say(env, transaction, 0);
        if (!do_step(env, transaction, step)) {
            undo(env, transaction, i);
            answer(env, transaction, SQ_E_PRECONDITION);
            return;
        }
        transaction->words[place] = transaction->word_count - place - 1;
        if (pause > 0) {
            env->clock->sleep(env, pause);
        }
    }
    if (pause > 0 && env->rand->below(env, (uint64_t)env->options[OPTION_GIVE_UP].number) == 0) {
        undo(env, transaction, transaction->count);
        answer(env, transaction, SQ_E_ABORT);
        return;
    }
    answer(env, transaction, SQ_OK);
}

static void work(struct sq_env *env, void *argument)
{
    struct store *store = argument;
    for (;;) {
        struct transaction *transaction = store->first;
        if (transaction == NULL) {
            env->fiber->park(env);
            continue;
        }
        store->first = transaction->next;
        if (store->first == NULL) {
            store->last = &store->first;
        }
        run(env, transaction, env->options[OPTION_THINK].number);
    }
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct store *store = env->state;
    struct sq_kv_request head;
    struct transaction *transaction = env->mem->alloc(env, sizeof(*transaction));
    *transaction = (struct transaction){.reply_to = request->reply_to};
    transaction->count = sq_steps_count(request->data, request->size, &head);
    bool is_known = transaction->count > 0;
    bool only_reads = true;
    for (uint32_t i = 0; i < transaction->count; i++) {
        const struct sq_step step = sq_steps_at(request->data, i);
        transaction->steps[i] = step;
        is_known = is_known && step.key < KEYS;
        only_reads = only_reads && (step.kind == SQ_STEP_READ || step.kind == SQ_STEP_LIST);
    }
    if (!is_known) {
        env->call->reply(env, request->reply_to, SQ_E_MALFORMED, SQ_NODE_NONE, NULL, 0);
        env->mem->free(env, transaction);
    } else if (only_reads && env->options[OPTION_DIRTY_READS].number) {
        run(env, transaction, 0);
    } else {
        *store->last = transaction;
        store->last = &transaction->next;
        env->fiber->unpark(env, store->worker);
    }
}

static enum sq_status boot(struct sq_env *env)
{
    struct store *store = env->mem->alloc(env, sizeof(*store));
    memset(store, 0, sizeof(*store));
    store->last = &store->first;
    store->worker = env->fiber->spawn(env, work, store);
    env->state = store;
    return SQ_OK;
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "transactions",
    .version = "1",
    .description = "transactions in memory, one at a time",
    .options = options,
    .option_count = sizeof(options) / sizeof(options[0]),
    .boot = boot,
    .request = request,
    .steps = 1 << SQ_STEP_READ | 1 << SQ_STEP_WRITE | 1 << SQ_STEP_ADD | 1 << SQ_STEP_APPEND |
             1 << SQ_STEP_LIST,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
