/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks the weak consistency checkers: a long, non-linearizable history that passes them all,
 * and many small ones against exhaustive checkers. */
#include "analysis/history/sequential.h"
#include "tests/bench/bench.h"
#include "tests/unit/elements_lab.h"
#include "tests/unit/weaker_lab.h"

#include <stdio.h>
#include <stdlib.h>

#define OPERATIONS  UINT32_C(100000)
#define CLIENTS     50
#define KEYS        100
#define LAG_MAX     200 /* operations that a client may be behind */
#define JUDGED      UINT32_C(100000)
#define REPETITIONS 3

/* The newest value of a key among the first `seen` operations. */
static int64_t value_at(const struct op_history *op_history, uint32_t key, uint32_t seen)
{
    for (uint32_t i = seen; i > 0; i--) {
        const struct op_history_step *step =
            op_history_step_at(op_history, op_history_at(op_history, i - 1), 0);
        if (step->key == key && step->kind == SQ_STEP_WRITE) {
            return step->value;
        }
    }
    return 0;
}

/* One order of all writes; each client sees it up to a place that never goes back, and is not
 * before what it wrote itself. */
static void fill(struct op_history *op_history)
{
    struct rng rng = rng_keyed(1, 2, 0, 3);
    uint32_t seen[CLIENTS] = {0};
    for (uint32_t i = 0; i < KEYS; i++) {
        (void)op_history_key(op_history, i);
    }
    for (uint32_t i = 0; i < OPERATIONS; i++) {
        const uint32_t client = (uint32_t)rng_below(&rng, CLIENTS);
        const uint32_t key = (uint32_t)rng_below(&rng, KEYS);
        const uint32_t lag = (uint32_t)rng_below(&rng, LAG_MAX);
        struct op_history_operation *operation =
            op_history_add(op_history, client, 2 * (uint64_t)i);
        operation->finish = 2 * (uint64_t)i + 1;
        operation->outcome = SQ_OUTCOME_OK;
        seen[client] = i > seen[client] + lag ? i - lag : seen[client];
        if (rng_below(&rng, 2) == 0) {
            op_history_add_step(op_history, SQ_STEP_WRITE, key, (int64_t)i + 1, 0);
            seen[client] = i + 1;
            continue;
        }
        const int64_t value = value_at(op_history, key, seen[client]);
        struct op_history_step *step = op_history_add_step(op_history, SQ_STEP_READ, key, 0, 0);
        op_history_set_results(op_history, step, &value, value != 0);
    }
}

struct question {
    const struct op_history *op_history;
    enum weak_consistency_promise promise; /* WEAK_CONSISTENCY_COUNT: sequential */
};

static void work_judge(void *context, uint64_t operations)
{
    const struct question *question = context;
    const struct linearizability_options options = {.step_budget = LINEARIZABILITY_STEPS,
                                                    .initial = OP_HISTORY_NIL};
    struct finding finding;
    finding_init(&finding);
    if (question->promise == WEAK_CONSISTENCY_COUNT) {
        sequential_judge(question->op_history, &options, &finding);
    } else {
        weak_consistency_judge(question->op_history, question->promise, &finding);
    }
    if (finding.verdict != FINDING_NONE) {
        (void)fprintf(stderr, "bench: wrong verdict on %llu operations: %s\n",
                      (unsigned long long)operations, text_of(&finding.text));
        exit(1);
    }
    finding_release(&finding);
}

void bench_weaker(const struct bench *bench)
{
    (void)bench;
    struct op_history op_history;
    op_history_init(&op_history);
    fill(&op_history);
    for (enum weak_consistency_promise promise = 0; promise <= WEAK_CONSISTENCY_COUNT; promise++) {
        struct question question = {.op_history = &op_history, .promise = promise};
        struct bench_row row = {.name = promise == WEAK_CONSISTENCY_COUNT
                                            ? "sequential"
                                            : weak_consistency_name(promise),
                                .what = "op"};
        row.ns = bench_least(REPETITIONS, OPERATIONS, &question, work_judge);
        bench_print(&row);
    }
    op_history_release(&op_history);
}

static void print_score(const char *name, struct small_score score)
{
    (void)printf("%-20s %u histories, %u of them valid, %u wrong\n", name, JUDGED, score.valid,
                 score.wrong);
    (void)fflush(stdout);
    if (score.wrong > 0) {
        exit(1);
    }
}

void bench_weaker_judged(const struct bench *bench)
{
    static const char *const elements[] = {"set", "queue", "log", "counter", "bank"};
    (void)bench;
    for (uint32_t i = 0; i < ARRAY_COUNT(elements); i++) {
        print_score(elements[i], lab_compare_elements(elements[i], JUDGED));
    }
    for (enum weak_consistency_promise promise = 0; promise < WEAK_CONSISTENCY_COUNT; promise++) {
        print_score(weak_consistency_name(promise), lab_compare(promise, JUDGED));
    }
    for (enum small_type type = 0; type < SMALL_TYPES; type++) {
        (void)printf("sequential: ");
        print_score(small_names[type], lab_compare_sequential(type, JUDGED));
    }
}
