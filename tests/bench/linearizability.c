/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks the linearizability checker: on long histories of each type against Porcupine's
 * algorithm (Wing & Gong's search by key, with Lowe's memoization of whole sets and states), and on
 * many small ones against an exhaustive checker. */
#include "analysis/history/linearizability.h"
#include "analysis/history/sequential_spec.h"
#include "sim/base/hash.h"
#include "tests/bench/bench.h"
#include "tests/bench/histories.h"
#include "tests/unit/small_histories.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OPERATIONS  100000U
#define REPETITIONS 3
#define JUDGED      100000U
#define END         UINT32_MAX
#define PLAIN_STEPS 20000000U /* in all, until Porcupine's algorithm is given up */

/* ---------------------------------------------------------------------------- Porcupine's
 * algorithm */

struct entry {
    uint64_t time;
    uint32_t operation;
    uint32_t match; /* of an invocation: its return; END: it is one */
    uint32_t next;
    uint32_t previous;
};

struct frame {
    uint32_t entry;
    uint32_t changes;
};

struct plain {
    struct sequential_spec *machine;
    struct entry *entries; /* the first one is the head */
    struct frame *stack;
    uint32_t depth;
    uint64_t *placed; /* a bit for each operation */
    uint32_t words;
    struct map reached; /* hash of a set and a store -> its place in `sets` */
    struct vec sets;    /* uint64_t: the number of the store, and the set */
    uint64_t steps;
};

static int compare_times(const void *left, const void *right)
{
    const struct entry *a = left;
    const struct entry *b = right;
    return a->time < b->time ? -1 : a->time > b->time;
}

static void link_entries(struct plain *plain, const uint32_t *operations, uint32_t count)
{
    struct entry *sorted = calloc(2 * (size_t)count + 1, sizeof(*sorted));
    uint32_t *return_of = calloc((size_t)count + 1, sizeof(*return_of));
    for (uint32_t i = 0; i < count; i++) {
        const struct op_history_operation *operation =
            op_history_at(plain->machine->op_history, operations[i]);
        sorted[2 * (size_t)i] = (struct entry){.time = operation->start, .operation = i};
        sorted[2 * (size_t)i + 1] =
            (struct entry){.time = operation->finish, .operation = i, .match = END};
    }
    sort_stable(sorted, 2 * count, sizeof(*sorted), compare_times);
    for (uint32_t i = 2 * count; i > 0; i--) {
        struct entry *entry = &plain->entries[i];
        *entry = sorted[i - 1];
        entry->next = i == 2 * count ? END : i + 1;
        entry->previous = i - 1;
        if (entry->match == END) {
            return_of[entry->operation] = i;
        } else {
            entry->match = return_of[entry->operation];
        }
    }
    plain->entries[0] = (struct entry){.next = count > 0 ? 1 : END};
    free(sorted);
    free(return_of);
}

static void lift(struct plain *plain, uint32_t at)
{
    const struct entry *entry = &plain->entries[at];
    plain->entries[entry->previous].next = entry->next;
    if (entry->next != END) {
        plain->entries[entry->next].previous = entry->previous;
    }
}

static void unlift(struct plain *plain, uint32_t at)
{
    const struct entry *entry = &plain->entries[at];
    plain->entries[entry->previous].next = at;
    if (entry->next != END) {
        plain->entries[entry->next].previous = at;
    }
}

static bool was_reached(struct plain *plain)
{
    const uint64_t print = plain->machine->print;
    uint64_t hash = hash_mix(hash_bytes(plain->placed, plain->words * sizeof(uint64_t)), print);
    const uint64_t *known;
    while ((known = map_find(&plain->reached, hash)) != NULL) {
        const uint64_t *set = (const uint64_t *)plain->sets.items + *known;
        if (set[0] == print && memcmp(set + 1, plain->placed, plain->words * sizeof(*set)) == 0) {
            return true;
        }
        hash++;
    }
    map_put(&plain->reached, hash, plain->sets.count);
    vec_append(&plain->sets, &print);
    for (uint32_t i = 0; i < plain->words; i++) {
        vec_append(&plain->sets, &plain->placed[i]);
    }
    return false;
}

static bool try_entry(struct plain *plain, const uint32_t *operations, uint32_t at)
{
    const struct entry *entry = &plain->entries[at];
    const struct op_history_operation *operation =
        op_history_at(plain->machine->op_history, operations[entry->operation]);
    const uint32_t changes = plain->machine->changes.count;
    const uint64_t bit = UINT64_C(1) << entry->operation % 64;
    bool is_done = true;
    for (uint32_t i = 0; i < operation->step_count && is_done; i++) {
        is_done = sequential_spec_do(plain->machine, operation->first_step + i,
                                     operation->outcome == SQ_OUTCOME_OK);
    }
    plain->placed[entry->operation / 64] |= bit;
    if (!is_done || was_reached(plain)) {
        plain->placed[entry->operation / 64] &= ~bit;
        sequential_spec_undo(plain->machine, changes);
        return false;
    }
    plain->stack[plain->depth++] = (struct frame){at, changes};
    lift(plain, at);
    lift(plain, entry->match);
    return true;
}

/* FINDING_NONE, _VIOLATED, or _UNKNOWN when the steps are used up. */
static enum finding_verdict search_plainly(struct plain *plain, const uint32_t *operations)
{
    uint32_t at = plain->entries[0].next;
    while (at != END && plain->steps++ < PLAIN_STEPS) {
        const struct entry *entry = &plain->entries[at];
        if (entry->match != END) {
            at = try_entry(plain, operations, at) ? plain->entries[0].next : entry->next;
            continue;
        }
        if (entry->time == OP_HISTORY_PENDING) {
            return FINDING_NONE; /* only what need not have happened is left */
        }
        if (plain->depth == 0) {
            return FINDING_VIOLATED;
        }
        const struct frame last = plain->stack[--plain->depth];
        const struct entry *taken = &plain->entries[last.entry];
        unlift(plain, taken->match);
        unlift(plain, last.entry);
        plain->placed[taken->operation / 64] &= ~(UINT64_C(1) << taken->operation % 64);
        sequential_spec_undo(plain->machine, last.changes);
        at = taken->next;
    }
    return at == END ? FINDING_NONE : FINDING_UNKNOWN;
}

static enum finding_verdict judge_key(struct sequential_spec *machine, const struct vec *operations,
                                      uint64_t *steps)
{
    const uint32_t count = operations->count;
    struct plain plain = {.machine = machine,
                          .entries = calloc(2 * (size_t)count + 1, sizeof(struct entry)),
                          .stack = calloc((size_t)count + 1, sizeof(struct frame)),
                          .placed = calloc(count / 64 + 1, sizeof(uint64_t)),
                          .words = count / 64 + 1,
                          .steps = *steps};
    map_init(&plain.reached);
    vec_init(&plain.sets, sizeof(uint64_t), UINT32_MAX);
    link_entries(&plain, operations->items, count);
    const enum finding_verdict verdict = search_plainly(&plain, operations->items);
    sequential_spec_undo(machine, 0);
    map_release(&plain.reached);
    vec_release(&plain.sets);
    free(plain.entries);
    free(plain.stack);
    free(plain.placed);
    *steps = plain.steps;
    return verdict;
}

/* Of operations on one key each. */
static enum finding_verdict judge_plainly(const struct op_history *op_history)
{
    struct vec all;
    struct vec *by_key = calloc(op_history->keys.count, sizeof(*by_key));
    struct sequential_spec machine;
    vec_init(&all, sizeof(uint32_t), UINT32_C(1) << 28);
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        vec_init(&by_key[i], sizeof(uint32_t), UINT32_C(1) << 28);
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        const struct op_history_step *step = op_history_step_at(op_history, operation, 0);
        if (operation->outcome == SQ_OUTCOME_OK ||
            (operation->outcome == SQ_OUTCOME_INFO && !sequential_spec_only_looks(step->kind))) {
            vec_append(&all, &i);
            vec_append(&by_key[step->key], &i);
        }
    }
    sequential_spec_init(&machine, op_history, &all, OP_HISTORY_NIL);
    enum finding_verdict verdict = FINDING_NONE;
    uint64_t steps = 0;
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        if (verdict == FINDING_NONE) {
            verdict = judge_key(&machine, &by_key[i], &steps);
        }
        vec_release(&by_key[i]);
    }
    sequential_spec_release(&machine);
    vec_release(&all);
    free(by_key);
    return verdict;
}

/* ------------------------------------------------------------------------------------ benchmarks
 */

struct question {
    const struct op_history *op_history;
    enum finding_verdict verdict;
};

static void work_judge(void *context, uint64_t operations)
{
    struct question *question = context;
    const struct linearizability_options options = {.step_budget = LINEARIZABILITY_STEPS,
                                                    .initial = OP_HISTORY_NIL};
    struct finding finding;
    finding_init(&finding);
    linearizability_judge(question->op_history, &options, &finding);
    question->verdict = finding.verdict;
    finding_release(&finding);
    (void)operations;
}

static void work_plainly(void *context, uint64_t operations)
{
    struct question *question = context;
    question->verdict = judge_plainly(question->op_history);
    (void)operations;
}

/* Bytes of memory that were in use at once since the last call, as the kernel counts them. */
static size_t peak_bytes(void)
{
    char line[128];
    size_t peak = 0;
    FILE *file = fopen("/proc/self/status", "r");
    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        if (strncmp(line, "VmHWM:", 6) == 0) {
            peak = strtoull(line + 6, NULL, 10) * 1024;
        }
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    file = fopen("/proc/self/clear_refs", "w");
    if (file != NULL) {
        (void)fputs("5", file);
        (void)fclose(file);
    }
    return peak;
}

/* Judges the history, and has it judged plainly where every operation has one key. */
static void measure(const struct op_history *op_history, const char *name,
                    enum finding_verdict expected, bool is_joined)
{
    struct question question = {.op_history = op_history};
    struct bench_row row = {.name = name, .what = "op"};
    (void)malloc_trim(0);
    const size_t before = bench_resident_bytes();
    (void)peak_bytes();
    row.ns = bench_least(REPETITIONS, OPERATIONS, &question, work_judge);
    row.bytes = (double)(peak_bytes() - before) / OPERATIONS;
    if (question.verdict != expected) {
        (void)fprintf(stderr, "bench: wrong verdict on %s\n", name);
        exit(1);
    }
    if (!is_joined) {
        row.reference_ns = bench_least(1, OPERATIONS, &question, work_plainly);
        row.reference = question.verdict == FINDING_UNKNOWN ? "Porcupine's, which gave up"
                                                            : "Porcupine's algorithm";
    }
    bench_print(&row);
}

void bench_linearity(const struct bench *bench)
{
    (void)bench;
    for (enum histories_type type = 0; type < HISTORIES_TYPES; type++) {
        /* Blind writes of several keys together have too many orders for more clients. */
        const bool is_joined = type == HISTORIES_TRANSACTIONS;
        const struct histories_plan plan = {.type = type,
                                            .operations = OPERATIONS,
                                            .clients = is_joined ? 10 : 50,
                                            .keys = 20,
                                            .uses = 200,
                                            .lost_ppm = 10000,
                                            .seed = 1};
        struct op_history op_history;
        op_history_init(&op_history);
        histories_make(&op_history, &plan);
        char name[32];
        (void)snprintf(name, sizeof(name), "linear-%s", histories_names[type]);
        measure(&op_history, name, FINDING_NONE, is_joined);
        histories_spoil(&op_history);
        (void)snprintf(name, sizeof(name), " with a wrong answer");
        measure(&op_history, name, FINDING_VIOLATED, is_joined);
        op_history_release(&op_history);
    }
}

void bench_linearity_judged(const struct bench *bench)
{
    bool is_fine = true;
    (void)bench;
    for (enum small_type type = 0; type < SMALL_TYPES; type++) {
        const struct small_score score = small_compare(type, JUDGED);
        const bool is_mixed = score.valid >= JUDGED / 4 && score.valid <= JUDGED / 4 * 3;
        (void)printf("%-10s %u histories, %u of them valid, %u wrong verdicts%s\n",
                     small_names[type], JUDGED, score.valid, score.wrong,
                     score.wrong == 0 && is_mixed ? "" : "  FAIL");
        (void)fflush(stdout);
        is_fine = is_fine && score.wrong == 0 && is_mixed;
    }
    if (!is_fine) {
        exit(1);
    }
}
