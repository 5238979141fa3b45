/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks the transaction checker: one history of a million transactions, and many small
 * histories against an exhaustive checker. */
#include "analysis/history/transactions.h"
#include "sim/base/vec.h"
#include "tests/bench/bench.h"
#include "tests/unit/transactions_lab.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#define OPERATIONS     UINT32_C(1000000)
#define CLIENTS        50
#define KEYS           10 /* at a time */
#define APPENDS        32 /* to a key before another one takes its place */
#define JUDGED         UINT32_C(100000)
#define REPETITIONS    3
#define IDLE           UINT32_MAX
#define VALUES_OF_LIST ((uint32_t)APPENDS + 64)

struct store {
    struct op_history op_history;
    struct rng rng;
    int64_t names[KEYS];
    int64_t lists[KEYS][VALUES_OF_LIST];
    uint32_t counts[KEYS];
    int64_t next_name;
};

/* One transaction of up to four steps, all at once: half of them append. */
static void invoke(struct store *store, uint32_t client, uint64_t time)
{
    op_history_add(&store->op_history, client, time)->outcome = SQ_OUTCOME_OK;
    const uint32_t steps = 1 + (uint32_t)rng_below(&store->rng, 4);
    for (uint32_t i = 0; i < steps; i++) {
        const uint32_t key = (uint32_t)rng_below(&store->rng, KEYS);
        const int64_t name = store->names[key];
        if (rng_below(&store->rng, 2) == 0) {
            const int64_t value = store->counts[key] + 1;
            op_history_add_step(&store->op_history, SQ_STEP_APPEND, name, value, 0);
            store->lists[key][store->counts[key]++] = value;
        } else {
            struct op_history_step *step =
                op_history_add_step(&store->op_history, SQ_STEP_LIST, name, 0, 0);
            op_history_set_results(&store->op_history, step, store->lists[key], store->counts[key]);
        }
    }
    for (uint32_t i = 0; i < KEYS; i++) {
        if (store->counts[i] >= APPENDS) {
            store->counts[i] = 0;
            store->names[i] = store->next_name++;
        }
    }
}

static void fill(struct store *store)
{
    uint32_t running[CLIENTS];
    for (uint32_t i = 0; i < CLIENTS; i++) {
        running[i] = IDLE;
    }
    for (uint32_t i = 0; i < KEYS; i++) {
        store->names[i] = store->next_name++;
    }
    for (uint64_t time = 0; store->op_history.operations.count < OPERATIONS; time++) {
        const uint32_t client = (uint32_t)rng_below(&store->rng, CLIENTS);
        if (running[client] == IDLE) {
            running[client] = store->op_history.operations.count;
            invoke(store, client, time);
        } else {
            op_history_at(&store->op_history, running[client])->finish = time;
            running[client] = IDLE;
        }
    }
}

static size_t peak_bytes(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_SELF, &usage);
    return (size_t)usage.ru_maxrss << 10;
}

struct question {
    const struct op_history *op_history;
    enum transactions_promise promise;
    enum finding_verdict expected;
};

static void work_judge(void *context, uint64_t operations)
{
    const struct question *question = context;
    struct finding finding;
    finding_init(&finding);
    const struct transactions_options options = {.promise = question->promise};
    transactions_judge(question->op_history, &options, &finding);
    if (finding.verdict != question->expected) {
        (void)fprintf(stderr, "bench: wrong verdict on %llu operations: %s\n",
                      (unsigned long long)operations, text_of(&finding.text));
        exit(1);
    }
    finding_release(&finding);
}

/* A list that was read whole loses its last element: stale by one. */
static void break_one_read(struct op_history *op_history)
{
    for (uint32_t i = op_history->steps.count / 2;; i++) {
        struct op_history_step *step = vec_at(&op_history->steps, i);
        if (step->kind == SQ_STEP_LIST && step->count > APPENDS / 2) {
            step->count -= APPENDS / 2;
            return;
        }
    }
}

void bench_transactions(const struct bench *bench)
{
    (void)bench;
    struct store *store = calloc(1, sizeof(*store));
    if (store == NULL) {
        return;
    }
    op_history_init(&store->op_history);
    store->rng = rng_keyed(1, 2, 0, 3);
    fill(store);
    const size_t before = peak_bytes();
    struct question question = {.op_history = &store->op_history,
                                .promise = TRANSACTIONS_STRICT_SERIALIZABLE,
                                .expected = FINDING_NONE};
    struct bench_row row = {.name = "transactions-strict", .what = "txn"};
    row.ns = bench_least(REPETITIONS, OPERATIONS, &question, work_judge);
    row.bytes = (double)(peak_bytes() - before) / OPERATIONS;
    bench_print(&row);
    question.promise = TRANSACTIONS_SERIALIZABLE;
    row = (struct bench_row){.name = "transactions", .what = "txn"};
    row.ns = bench_least(REPETITIONS, OPERATIONS, &question, work_judge);
    bench_print(&row);
    break_one_read(&store->op_history);
    question.promise = TRANSACTIONS_STRICT_SERIALIZABLE;
    question.expected = FINDING_VIOLATED;
    row = (struct bench_row){.name = "transactions-violated", .what = "txn"};
    row.ns = bench_least(1, OPERATIONS, &question, work_judge);
    bench_print(&row);
    op_history_release(&store->op_history);
    free(store);
}

void bench_transactions_judged(const struct bench *bench)
{
    (void)bench;
    for (uint32_t i = TRANSACTIONS_SNAPSHOT_ISOLATION; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        for (uint32_t j = 0; j < 2; j++) {
            const struct lab_score score = lab_run(JUDGED, j > 0, (enum transactions_promise)i);
            (void)printf("%-10s %-20s %u histories, %u of them valid, %u violations missed, %u "
                         "false alarms\n",
                         j > 0 ? "registers" : "lists",
                         transactions_promise_name((enum transactions_promise)i), score.histories,
                         score.valid, score.missed, score.wrong);
            if (score.wrong > 0 || (j == 0 && score.missed > 0)) {
                exit(1);
            }
        }
    }
}
