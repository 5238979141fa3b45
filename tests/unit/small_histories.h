/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Small random histories of each workload type, and an exhaustive linearizability checker written
 * from squall.h alone. A history is generated from a correct store. Most are then corrupted. */
#ifndef SQUALL_TESTS_UNIT_SMALL_HISTORIES_H
#define SQUALL_TESTS_UNIT_SMALL_HISTORIES_H

#include "analysis/history/elements.h"
#include "analysis/history/linearizability.h"
#include "sim/base/base.h"
#include "sim/base/rng.h"

#include <string.h>

enum small_type {
    SMALL_REGISTER,
    SMALL_UNIQUE, /* a register to which no value is written twice */
    SMALL_CAS,
    SMALL_MULTI, /* several registers in one operation */
    SMALL_MUTEX,
    SMALL_APPEND,
    SMALL_SET,
    SMALL_COUNTER,
    SMALL_QUEUE,
    SMALL_SCAN,
    SMALL_LISTS, /* several lists in one operation */
    SMALL_BANK,  /* transfers and audits, many without a response */
    SMALL_IDS,
    SMALL_ANY, /* all steps, several in an operation */
    SMALL_TYPES
};

static const char *const small_names[SMALL_TYPES] = {
    "register", "unique", "cas",  "multi", "mutex", "append",     "set",
    "counter",  "queue",  "scan", "lists", "bank",  "unique-ids", "any"};

#define SMALL_OPERATIONS 7U
#define SMALL_KEYS       3
#define SMALL_LIST       24

struct small_key {
    int64_t value;
    int64_t list[SMALL_LIST];
    uint32_t length;
    bool has_value;
};

struct small_store {
    struct small_key keys[SMALL_KEYS];
};

/* Does a step; false: it cannot be done. Results go to `results`, their number to `count`. */
static inline bool small_step(struct small_store *store, const struct op_history_step *step,
                              int64_t *results, uint32_t *count)
{
    struct small_key *key = &store->keys[step->key];
    *count = 0;
    switch ((enum sq_step_kind)step->kind) {
    case SQ_STEP_READ:
        results[0] = key->value;
        *count = key->has_value ? 1 : 0;
        return true;
    case SQ_STEP_COMPARE:
        if (key->value != (step->other == OP_HISTORY_NIL ? 0 : step->other)) {
            return false;
        }
        key->value = step->value == OP_HISTORY_NIL ? 0 : step->value;
        key->has_value = step->value != OP_HISTORY_NIL;
        return true;
    case SQ_STEP_WRITE:
        key->value = step->value;
        key->has_value = true;
        return true;
    case SQ_STEP_ADD:
        if (step->other == 1 && key->value + step->value < 0) {
            return false;
        }
        key->value += step->value;
        key->has_value = true;
        return true;
    case SQ_STEP_INCLUDE:
        for (uint32_t i = 0; i < key->length; i++) {
            if (key->list[i] == step->value) {
                return true;
            }
        }
        key->list[key->length++] = step->value;
        return true;
    case SQ_STEP_APPEND:
        results[0] = key->length;
        *count = 1;
        key->list[key->length++] = step->value;
        return true;
    case SQ_STEP_LIST:
        for (uint32_t i = (uint32_t)step->value;
             i < key->length && (step->other == 0 || *count < (uint32_t)step->other); i++) {
            results[(*count)++] = key->list[i];
        }
        return true;
    case SQ_STEP_TAKE:
        if (key->length > 0) {
            results[(*count)++] = key->list[0];
            memmove(key->list, key->list + 1, --key->length * sizeof(*key->list));
        }
        return true;
    case SQ_STEP_SCAN:
        for (uint32_t i = step->key; i < SMALL_KEYS && *count / 2 < (uint32_t)step->value; i++) {
            if (store->keys[i].has_value) {
                results[(*count)++] = i;
                results[(*count)++] = store->keys[i].value;
            }
        }
        return true;
    case SQ_STEP_ID:
        results[(*count)++] = 1 + key->length;
        key->list[key->length] = 1 + key->length;
        key->length++;
        return true;
    }
    return false;
}

/* Any id is valid that has not been issued before. */
static inline bool small_is_new(struct small_store *store, const struct op_history *op_history,
                                const struct op_history_step *step)
{
    struct small_key *key = &store->keys[step->key];
    const int64_t number = step->count == OP_HISTORY_UNKNOWN || step->count == 0
                               ? OP_HISTORY_NIL
                               : op_history_results(op_history, step)[0];
    for (uint32_t i = 0; i < key->length && number != OP_HISTORY_NIL; i++) {
        if (key->list[i] == number) {
            return false;
        }
    }
    key->list[key->length++] = number;
    return true;
}

static inline void small_sort(int64_t *values, uint32_t count)
{
    for (uint32_t i = 1; i < count; i++) {
        for (uint32_t j = i; j > 0 && values[j] < values[j - 1]; j--) {
            const int64_t other = values[j];
            values[j] = values[j - 1];
            values[j - 1] = other;
        }
    }
}

/* True if these results match the history's. No value equals 0, and a set's order is ignored. */
static inline bool small_is_same(const struct op_history *op_history,
                                 const struct op_history_step *step, enum small_type type,
                                 const int64_t *results, uint32_t count)
{
    if (step->count == OP_HISTORY_UNKNOWN || (step->kind == SQ_STEP_APPEND && step->count == 0)) {
        return true;
    }
    const int64_t *known = op_history_results(op_history, step);
    if (step->kind == SQ_STEP_READ) {
        return (step->count == 0 ? 0 : known[0]) == (count == 0 ? 0 : results[0]);
    }
    int64_t left[SMALL_LIST] = {0};
    int64_t right[SMALL_LIST] = {0};
    if (step->count != count) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        left[i] = known[i];
        right[i] = results[i];
    }
    if (type == SMALL_SET) {
        small_sort(left, count);
        small_sort(right, count);
    }
    return memcmp(left, right, sizeof(left)) == 0;
}

/* Applies the operation. Returns false if its recorded response is impossible. */
static inline bool small_do(const struct op_history *op_history, enum small_type type,
                            const struct op_history_operation *operation, struct small_store *store)
{
    struct small_store done = *store;
    bool can_be_done = true;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        int64_t results[SMALL_LIST];
        uint32_t count;
        if (type == SMALL_IDS) {
            return small_is_new(store, op_history, step);
        }
        can_be_done = can_be_done && small_step(&done, step, results, &count);
        if (can_be_done && operation->outcome == SQ_OUTCOME_OK &&
            !small_is_same(op_history, step, type, results, count)) {
            return false;
        }
    }
    if (operation->outcome == SQ_OUTCOME_FAIL) {
        return !can_be_done;
    }
    *store = done;
    return can_be_done;
}

/* `left`: bits of the operations that are still to be ordered. */
static inline bool small_has_order(const struct op_history *op_history, enum small_type type,
                                   uint32_t left, const struct small_store *store)
{
    bool is_done = true;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *one = op_history_at(op_history, i);
        is_done = is_done && ((left >> i & 1) == 0 || one->finish == OP_HISTORY_PENDING);
    }
    for (uint32_t i = 0; i < op_history->operations.count && !is_done; i++) {
        const struct op_history_operation *next = op_history_at(op_history, i);
        bool is_first = (left >> i & 1) != 0;
        for (uint32_t j = 0; j < op_history->operations.count; j++) {
            is_first = is_first &&
                       ((left >> j & 1) == 0 || op_history_at(op_history, j)->finish > next->start);
        }
        struct small_store after = *store;
        is_done = is_first && small_do(op_history, type, next, &after) &&
                  small_has_order(op_history, type, left & ~(1u << i), &after);
    }
    return is_done;
}

/* True if the operation only reads and changes values, and one of its steps can be refused. */
static inline bool small_can_fail(const struct op_history *op_history,
                                  const struct op_history_operation *operation)
{
    bool can_fail = false;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        if (step->kind > SQ_STEP_ADD) {
            return false;
        }
        can_fail = can_fail || step->kind == SQ_STEP_COMPARE ||
                   (step->kind == SQ_STEP_ADD && step->other == 1);
    }
    return can_fail;
}

/* With `is_strict_fail`, an operation that can be refused failed because it was impossible. Other
 * failed operations are omitted. */
static inline bool small_is_linearizable(const struct op_history *op_history, enum small_type type,
                                         bool is_strict_fail)
{
    const struct small_store empty = {0};
    uint32_t left = 0;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        const bool is_in = operation->outcome != SQ_OUTCOME_FAIL ||
                           (is_strict_fail && small_can_fail(op_history, operation));
        left |= (is_in ? 1u : 0u) << i;
    }
    return small_has_order(op_history, type, left, &empty);
}

/* ----------------------------------------------------------------------------------- generation */

static inline int64_t small_below(struct rng *rng, uint64_t bound)
{
    return (int64_t)rng_below(rng, bound);
}

static inline void small_add_step(struct op_history *op_history, enum small_type type,
                                  struct rng *rng)
{
    const int64_t unique = op_history->steps.count + 1;
    const bool is_look = rng_below(rng, 2) == 0;
    const int64_t any = 1 + small_below(rng, 3);
    const bool has_keys =
        type == SMALL_MULTI || type == SMALL_SCAN || type == SMALL_LISTS || type == SMALL_ANY;
    const int64_t key = has_keys ? small_below(rng, SMALL_KEYS) : 0;
    uint32_t kind = SQ_STEP_READ;
    int64_t value = 0;
    int64_t other = 0;
    if (type == SMALL_REGISTER || type == SMALL_UNIQUE || type == SMALL_MULTI) {
        kind = is_look ? SQ_STEP_READ : SQ_STEP_WRITE;
        value = is_look ? 0 : type == SMALL_UNIQUE ? unique : any;
    } else if (type == SMALL_CAS) {
        kind = is_look ? SQ_STEP_READ : any == 1 ? SQ_STEP_WRITE : SQ_STEP_COMPARE;
        value = is_look ? 0 : 1 + small_below(rng, 3);
        other = kind == SQ_STEP_COMPARE ? small_below(rng, 4) : 0;
    } else if (type == SMALL_MUTEX) {
        kind = SQ_STEP_COMPARE;
        value = is_look ? 1 : OP_HISTORY_NIL;
        other = is_look ? OP_HISTORY_NIL : 1;
    } else if (type == SMALL_APPEND || type == SMALL_SET) {
        kind = is_look ? SQ_STEP_LIST : type == SMALL_SET ? SQ_STEP_INCLUDE : SQ_STEP_APPEND;
        value = !is_look ? (any == 1 ? small_below(rng, 4) : unique) : 0;
        if (is_look && type == SMALL_APPEND && any == 1) {
            value = small_below(rng, 3);
            other = small_below(rng, 3);
        }
    } else if (type == SMALL_LISTS) {
        kind = is_look ? SQ_STEP_LIST : SQ_STEP_APPEND;
        value = is_look ? 0 : unique;
    } else if (type == SMALL_IDS) {
        kind = SQ_STEP_ID;
    } else if (type == SMALL_COUNTER) {
        kind = is_look ? SQ_STEP_READ : SQ_STEP_ADD;
        value = is_look ? 0 : any == 1 ? -1 : any == 2 ? 1 : 1 + small_below(rng, 2);
        other = !is_look && small_below(rng, 3) == 0 ? 1 : 0;
    } else if (type == SMALL_QUEUE) {
        kind = is_look ? SQ_STEP_TAKE : SQ_STEP_APPEND;
        value = is_look ? 0 : small_below(rng, 6) == 0 ? any : unique;
    } else if (type == SMALL_SCAN) {
        kind = is_look ? SQ_STEP_SCAN : SQ_STEP_WRITE;
        value = any;
    } else {
        kind = SQ_STEP_READ + (uint32_t)rng_below(rng, SQ_STEP_SCAN);
        value = kind == SQ_STEP_LIST ? 0 : any;
        other = kind == SQ_STEP_COMPARE ? small_below(rng, 3)
                : kind == SQ_STEP_LIST  ? SMALL_LIST /* so that no key is a set */
                                        : 0;
    }
    op_history_add_step(op_history, kind, key, value, other);
}

/* Adds a read of all accounts, or a transfer. */
static inline void small_add_business(struct op_history *op_history, struct rng *rng)
{
    const int64_t from = small_below(rng, SMALL_KEYS);
    const int64_t to = (from + 1 + small_below(rng, SMALL_KEYS - 1)) % SMALL_KEYS;
    const int64_t amount = 1 + small_below(rng, 2);
    if (rng_below(rng, 2) == 0) {
        op_history_add_step(op_history, SQ_STEP_ADD, from, -amount, from == 0 ? 0 : 1);
        op_history_add_step(op_history, SQ_STEP_ADD, to, amount, 0);
        return;
    }
    for (int64_t key = 0; key < SMALL_KEYS; key++) {
        op_history_add_step(op_history, SQ_STEP_READ, key, 0, 0);
    }
}

/* Starts and finishes are distinct instants, most of them near each other. */
static inline void small_add_operations(struct op_history *op_history, enum small_type type,
                                        struct rng *rng, uint32_t count)
{
    uint32_t instants[2 * SMALL_OPERATIONS];
    for (uint32_t i = 0; i < 2 * count; i++) {
        instants[i] = i / 2;
    }
    for (uint32_t i = 2 * count - 1; i > 0; i--) {
        const uint32_t near = i > 3 ? i - (uint32_t)rng_below(rng, 4) : 0;
        const uint32_t other = rng_below(rng, 8) == 0 ? (uint32_t)rng_below(rng, i) : near;
        const uint32_t swapped = instants[i];
        instants[i] = instants[other];
        instants[other] = swapped;
    }
    uint32_t index_of[SMALL_OPERATIONS];
    uint32_t is_open = 0;
    for (uint32_t i = 0; i < 2 * count; i++) {
        const uint32_t which = instants[i];
        if ((is_open >> which & 1) != 0) {
            op_history_at(op_history, index_of[which])->finish = i;
            continue;
        }
        is_open |= 1u << which;
        index_of[which] = op_history->operations.count;
        op_history_add(op_history, which, i);
        if (type == SMALL_BANK) {
            small_add_business(op_history, rng);
            continue;
        }
        const bool is_transaction = type == SMALL_MULTI || type == SMALL_LISTS || type == SMALL_ANY;
        const uint32_t steps = is_transaction ? 1 + (uint32_t)rng_below(rng, 3) : 1;
        for (uint32_t j = 0; j < steps; j++) {
            small_add_step(op_history, type, rng);
        }
    }
}

/* Applies the operation to the store and records its response. */
static inline void small_answer(struct op_history *op_history, enum small_type type,
                                struct op_history_operation *operation, struct small_store *store,
                                struct rng *rng)
{
    struct small_store done = *store;
    int64_t results[8][SMALL_LIST];
    uint32_t counts[8];
    bool can_be_done = true;
    for (uint32_t i = 0; i < operation->step_count && can_be_done; i++) {
        can_be_done =
            small_step(&done, op_history_step_at(op_history, operation, i), results[i], &counts[i]);
    }
    operation->outcome = can_be_done ? SQ_OUTCOME_OK : SQ_OUTCOME_FAIL;
    *store = can_be_done ? done : *store;
    for (uint32_t i = 0; i < operation->step_count && can_be_done; i++) {
        struct op_history_step *step = op_history_step_at(op_history, operation, i);
        const bool has_places = type == SMALL_APPEND || type == SMALL_LISTS;
        if (rng_below(rng, step->kind == SQ_STEP_APPEND ? 2 : 12) > 0 &&
            (step->kind != SQ_STEP_APPEND || has_places)) {
            op_history_set_results(op_history, step, results[i], counts[i]);
        }
    }
}

/* Every operation takes effect between its start and its finish. One without a response may also
 * take effect later, or never. */
static inline void small_play(struct op_history *op_history, enum small_type type, struct rng *rng)
{
    struct small_store store = {0};
    const uint64_t end = 2 * (uint64_t)SMALL_OPERATIONS;
    uint64_t instants[SMALL_OPERATIONS] = {0};
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        if (rng_below(rng, type == SMALL_BANK ? 3 : 6) == 0) {
            operation->finish = OP_HISTORY_PENDING;
        }
        const uint64_t last =
            operation->finish == OP_HISTORY_PENDING ? end * 3 / 2 : operation->finish;
        instants[i] =
            operation->start * 64 + 1 + rng_below(rng, (last - operation->start) * 64 - 1);
    }
    for (uint32_t done = 0; done < op_history->operations.count; done++) {
        uint32_t next = 0;
        for (uint32_t i = 1; i < op_history->operations.count; i++) {
            next = instants[i] < instants[next] ? i : next;
        }
        struct op_history_operation *operation = op_history_at(op_history, next);
        const bool is_lost = instants[next] >= end * 64;
        instants[next] = UINT64_MAX;
        if (operation->finish != OP_HISTORY_PENDING) {
            small_answer(op_history, type, operation, &store, rng);
        } else if (!is_lost) {
            struct small_store before = store;
            if (!small_do(op_history, SMALL_ANY, operation, &store)) {
                store = before;
            }
        }
    }
}

/* Corrupts one response, or changes whether its operation succeeded. */
static inline void small_spoil(struct op_history *op_history, struct rng *rng)
{
    struct op_history_operation *operation =
        op_history_at(op_history, (uint32_t)rng_below(rng, op_history->operations.count));
    struct op_history_step *step =
        op_history_step_at(op_history, operation, (uint32_t)rng_below(rng, operation->step_count));
    if (operation->outcome == SQ_OUTCOME_FAIL) {
        operation->outcome = SQ_OUTCOME_OK;
    } else if (operation->outcome == SQ_OUTCOME_OK && step->count != OP_HISTORY_UNKNOWN &&
               step->count > 0) {
        int64_t *results = (int64_t *)op_history->values.items + step->first;
        const uint32_t which = (uint32_t)rng_below(rng, step->count);
        const uint64_t how = rng_below(rng, 3);
        if (how == 0) {
            step->count--;
        } else if (how == 1 && which > 0) {
            const int64_t other = results[which];
            results[which] = results[which - 1];
            results[which - 1] = other;
        } else {
            const bool is_id = step->kind == SQ_STEP_ID; /* few others collide */
            results[which] = small_below(rng, is_id ? 3 : 2 * (uint64_t)SMALL_OPERATIONS);
        }
    } else if (operation->outcome == SQ_OUTCOME_OK && rng_below(rng, 2) == 0) {
        operation->outcome = SQ_OUTCOME_FAIL;
    }
}

static inline void small_make(struct op_history *op_history, enum small_type type, struct rng *rng)
{
    op_history_clear(op_history);
    for (uint32_t i = 0; i < SMALL_KEYS; i++) {
        (void)op_history_key(op_history, i);
    }
    small_add_operations(op_history, type, rng, 3 + (uint32_t)rng_below(rng, SMALL_OPERATIONS - 2));
    small_play(op_history, type, rng);
    const uint64_t spoiled = rng_below(rng, 8);
    for (uint64_t i = 0; i < spoiled; i++) {
        small_spoil(op_history, rng);
    }
}

struct small_score {
    uint32_t valid;
    uint32_t wrong; /* verdicts, and explanations */
};

/* True if an operation's line in the report goes on, to count identical operations. */
static inline bool small_is_abridged(const struct op_history *op_history,
                                     const struct finding *finding)
{
    bool is_abridged = false;
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        struct text line;
        text_init(&line);
        text_add(&line, "\n  ");
        op_history_print(&line, op_history, finding->operations[i]);
        text_add(&line, ",");
        is_abridged = is_abridged || strstr(text_of(&finding->text), text_of(&line)) != NULL;
        text_release(&line);
    }
    return is_abridged;
}

/* True if the reported operations contradict each other, whatever the others did. A report that
 * names only one of several identical operations cannot be verified, and is accepted. */
static inline bool small_is_explained(struct op_history *op_history, enum small_type type,
                                      const struct finding *finding)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        bool is_named = operation->outcome == SQ_OUTCOME_FAIL;
        for (uint32_t j = 0; j < finding->operation_count; j++) {
            is_named = is_named || finding->operations[j] == i;
        }
        if (!is_named) {
            operation->outcome = SQ_OUTCOME_INFO;
            operation->finish = OP_HISTORY_PENDING;
        }
    }
    return !small_is_linearizable(op_history, type, false) ||
           small_is_abridged(op_history, finding);
}

/* True if an element checker reports a violation although a valid order exists. */
static inline bool small_is_refuted_wrongly(const struct op_history *op_history, bool has_order)
{
    static const char *const judges[] = {"bank", "counter", "set", "log", "queue", "unique-ids"};
    bool is_refuted = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(judges) && has_order; i++) {
        struct finding finding;
        finding_init(&finding);
        elements_find(judges[i])(op_history, &finding);
        is_refuted = is_refuted || finding.verdict == FINDING_VIOLATED;
        finding_release(&finding);
    }
    return is_refuted;
}

/* Compares the checker with exhaustive search on `rounds` histories. Half use only the search.
 * Where operations can be refused, a third use is_strict_fail. */
static inline struct small_score small_compare(enum small_type type, uint32_t rounds)
{
    struct small_score score = {0};
    struct rng rng = rng_stream(1, small_names[type], 0, "small histories");
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t round = 0; round < rounds; round++) {
        small_make(&op_history, type, &rng);
        const struct linearizability_options options = {.step_budget = 1000000,
                                                        .initial = OP_HISTORY_NIL,
                                                        .is_searched = round % 2 == 0,
                                                        .is_strict_fail =
                                                            round % 3 == 0 && type != SMALL_ANY};
        const bool expected = small_is_linearizable(&op_history, type, options.is_strict_fail);
        struct finding finding;
        finding_init(&finding);
        linearizability_judge(&op_history, &options, &finding);
        score.wrong += finding.verdict != (expected ? FINDING_NONE : FINDING_VIOLATED);
        if (finding.verdict == FINDING_VIOLATED && options.is_searched && !options.is_strict_fail) {
            score.wrong += !small_is_explained(&op_history, type, &finding);
        }
        score.wrong += small_is_refuted_wrongly(&op_history, expected);
        score.valid += expected;
        finding_release(&finding);
    }
    op_history_release(&op_history);
    return score;
}

#endif
