/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Small random transaction histories, and an exhaustive checker that tries every order and uses no
 * dependencies. A store with several bugs generates them: snapshots may be stale, steps may see
 * different snapshots, failed writes may persist, a transaction may see its own later writes, and
 * its steps may be reordered or dropped. The last transaction reads every key, so each list's order
 * is known. */
#ifndef SQUALL_TESTS_TRANSACTIONS_LAB_H
#define SQUALL_TESTS_TRANSACTIONS_LAB_H

#include "analysis/history/op_history.h"
#include "analysis/history/transactions.h"
#include "sim/base/rng.h"

#include <string.h>

#define LAB_TRANSACTIONS 5
#define LAB_STEPS        3
#define LAB_KEYS         2
#define LAB_VALUES       (LAB_TRANSACTIONS * LAB_STEPS)

struct lab_list {
    int64_t values[LAB_VALUES + 1];
    uint32_t count;
};

struct lab_step {
    bool is_write;
    uint32_t key;
    int64_t value;
    struct lab_list seen;
};

struct lab_transaction {
    enum sq_outcome outcome;
    uint64_t start;
    uint64_t finish;
    uint32_t place; /* its position in the generating store's commit order */
    bool is_there;  /* it took effect */
    uint32_t step_count;
    struct lab_step steps[LAB_STEPS];
};

/* In order of start. Registers: a read sees the last element of a list alone. */
struct lab {
    bool is_register;
    uint32_t count;
    struct lab_transaction items[LAB_TRANSACTIONS];
};

/* ------------------------------------------------------------------------------- a faulty store */

static inline bool lab_one_in(struct rng *rng, uint32_t count)
{
    return rng_below(rng, count) == 0;
}

/* Assigns each transaction two of 2 * count positions, in order of start. The last transaction
 * follows all others. */
static inline void lab_draw_times(struct lab *lab, struct rng *rng)
{
    const uint32_t count = lab->count - 1;
    uint64_t owner[2 * LAB_TRANSACTIONS];
    for (uint32_t i = 0; i < 2 * count; i++) {
        const uint32_t other = (uint32_t)rng_below(rng, i + 1);
        owner[i] = owner[other];
        owner[other] = i / 2;
    }
    uint32_t made = 0;
    for (uint32_t i = 0; i < 2 * count; i++) {
        bool is_start = true;
        for (uint32_t j = 0; j < i; j++) {
            is_start = is_start && owner[j] != owner[i];
        }
        for (uint32_t j = i + 1; is_start && j < 2 * count; j++) {
            if (owner[j] == owner[i]) {
                lab->items[made].start = i;
                lab->items[made++].finish = j;
            }
        }
    }
    lab->items[count].start = 2 * (uint64_t)count;
    lab->items[count].finish = 2 * (uint64_t)count + 1;
}

/* Chooses the commit order: by finish time, or at random. */
static inline void lab_draw_places(struct lab *lab, struct rng *rng)
{
    const uint32_t count = lab->count - 1;
    const bool is_timely = !lab_one_in(rng, 3);
    for (uint32_t i = 0; i < count; i++) {
        lab->items[i].place = 0;
        for (uint32_t j = 0; is_timely && j < count; j++) {
            lab->items[i].place += lab->items[j].finish < lab->items[i].finish ? 1 : 0;
        }
        if (!is_timely) {
            const uint32_t other = (uint32_t)rng_below(rng, i + 1);
            lab->items[i].place = lab->items[other].place;
            lab->items[other].place = i;
        }
    }
    lab->items[count].place = count;
}

static inline void lab_draw_steps(struct lab *lab, struct rng *rng)
{
    int64_t value = 1;
    for (uint32_t i = 0; i < lab->count; i++) {
        struct lab_transaction *item = &lab->items[i];
        const bool is_last = i + 1 == lab->count;
        item->step_count = is_last ? LAB_KEYS : 2 + (uint32_t)rng_below(rng, LAB_STEPS - 1);
        for (uint32_t j = 0; j < item->step_count; j++) {
            item->steps[j] = (struct lab_step){
                .is_write = !is_last && lab_one_in(rng, 2),
                .key = is_last ? j : (uint32_t)rng_below(rng, LAB_KEYS),
                .value = value++,
            };
        }
        item->outcome = SQ_OUTCOME_OK;
        item->is_there = true;
        if (!is_last && lab_one_in(rng, 10)) {
            item->outcome = SQ_OUTCOME_INFO;
            item->is_there = lab_one_in(rng, 2);
        } else if (!is_last && lab_one_in(rng, 8)) {
            item->outcome = SQ_OUTCOME_FAIL;
            item->is_there = lab_one_in(rng, 6);
        }
    }
}

static inline void lab_append(struct lab_list *list, int64_t value)
{
    list->values[list->count++] = value;
}

/* The key after the first `places` transactions, without `but`. */
static inline struct lab_list lab_state(const struct lab *lab, uint32_t key, uint32_t places,
                                        uint32_t but)
{
    struct lab_list list = {.count = 0};
    for (uint32_t place = 0; place < places; place++) {
        for (uint32_t i = 0; i < lab->count; i++) {
            const struct lab_transaction *item = &lab->items[i];
            for (uint32_t j = 0;
                 item->place == place && i != but && item->is_there && j < item->step_count; j++) {
                if (item->steps[j].is_write && item->steps[j].key == key) {
                    lab_append(&list, item->steps[j].value);
                }
            }
        }
    }
    return list;
}

/* Inserts one of the transaction's own writes, earlier or later, at any position of a read. */
static inline void lab_insert_own(const struct lab_transaction *item, struct lab_step *read,
                                  struct rng *rng)
{
    const struct lab_step *write = &item->steps[rng_below(rng, item->step_count)];
    struct lab_list *list = &read->seen;
    if (!write->is_write || write->key != read->key || list->count == LAB_VALUES) {
        return;
    }
    const uint32_t at = (uint32_t)rng_below(rng, list->count + 1);
    memmove(&list->values[at + 1], &list->values[at], (list->count - at) * sizeof(*list->values));
    list->values[at] = write->value;
    list->count++;
}

static inline void lab_read(struct lab *lab, uint32_t index, struct rng *rng)
{
    struct lab_transaction *item = &lab->items[index];
    const bool is_last = index + 1 == lab->count;
    uint32_t snapshot = item->place;
    if (!is_last && lab_one_in(rng, 2)) {
        snapshot = (uint32_t)rng_below(rng, snapshot + 1);
    }
    for (uint32_t i = 0; i < item->step_count; i++) {
        struct lab_step *step = &item->steps[i];
        const bool is_torn = !is_last && lab_one_in(rng, 4);
        step->seen = lab_state(lab, step->key,
                               is_torn ? (uint32_t)rng_below(rng, lab->count) : snapshot, index);
        for (uint32_t j = 0; j < i; j++) {
            if (item->steps[j].is_write && item->steps[j].key == step->key &&
                (is_last || !lab_one_in(rng, 20))) {
                lab_append(&step->seen, item->steps[j].value);
            }
        }
        if (!is_last && step->seen.count > 0 && lab_one_in(rng, 8)) {
            step->seen.count--;
        }
        if (!is_last && lab_one_in(rng, 8)) {
            lab_insert_own(item, step, rng);
        }
    }
}

/* The store executes the steps of one transaction in another order than the client issued them,
 * or drops its first write. All other reads agree with what the store did, so only the
 * transaction's own order reveals the anomaly. */
static inline void lab_reorder(struct lab *lab, struct rng *rng)
{
    struct lab_transaction *item = &lab->items[rng_below(rng, lab->count - 1)];
    for (uint32_t i = 1; i < item->step_count; i++) {
        const uint32_t other = (uint32_t)rng_below(rng, i + 1);
        const struct lab_step step = item->steps[i];
        item->steps[i] = item->steps[other];
        item->steps[other] = step;
    }
    if (item->step_count < LAB_STEPS && lab_one_in(rng, 2)) {
        item->steps[item->step_count++] = item->steps[1];
        item->steps[1] = item->steps[0];
        item->steps[0] =
            (struct lab_step){.is_write = true, .key = item->steps[1].key, .value = LAB_VALUES + 1};
    }
}

static inline void lab_draw(struct lab *lab, struct rng *rng, bool is_register)
{
    *lab = (struct lab){.is_register = is_register,
                        .count = 3 + (uint32_t)rng_below(rng, LAB_TRANSACTIONS - 2)};
    lab_draw_times(lab, rng);
    lab_draw_places(lab, rng);
    lab_draw_steps(lab, rng);
    for (uint32_t i = 0; i < lab->count; i++) {
        lab_read(lab, i, rng);
    }
    if (lab_one_in(rng, 4)) {
        lab_reorder(lab, rng);
    }
}

static inline void lab_write(const struct lab *lab, struct op_history *op_history)
{
    op_history_clear(op_history);
    for (uint32_t i = 0; i < lab->count; i++) {
        const struct lab_transaction *item = &lab->items[i];
        struct op_history_operation *operation = op_history_add(op_history, i, item->start);
        operation->outcome = item->outcome;
        operation->finish = item->outcome == SQ_OUTCOME_INFO ? OP_HISTORY_PENDING : item->finish;
        for (uint32_t j = 0; j < item->step_count; j++) {
            const struct lab_step *step = &item->steps[j];
            const uint32_t kind = lab->is_register
                                      ? (step->is_write ? SQ_STEP_WRITE : SQ_STEP_READ)
                                      : (step->is_write ? SQ_STEP_APPEND : SQ_STEP_LIST);
            struct op_history_step *made = op_history_add_step(op_history, kind, step->key,
                                                               step->is_write ? step->value : 0, 0);
            if (step->is_write || item->outcome != SQ_OUTCOME_OK) {
                continue;
            }
            const uint32_t skip =
                lab->is_register && step->seen.count > 0 ? step->seen.count - 1 : 0;
            op_history_set_results(op_history, made, step->seen.values + skip,
                                   step->seen.count - skip);
        }
    }
}

/* ------------------------------------------------------------------------------ every order */

static inline bool lab_is_same(const struct lab *lab, const struct lab_list *left,
                               const struct lab_list *right)
{
    if (lab->is_register) {
        const int64_t a = left->count == 0 ? 0 : left->values[left->count - 1];
        return a == (right->count == 0 ? 0 : right->values[right->count - 1]);
    }
    return left->count == right->count &&
           memcmp(left->values, right->values, left->count * sizeof(left->values[0])) == 0;
}

/* Does the transaction fit a store in this state? Returns the state after it. */
static inline bool lab_fits(const struct lab *lab, uint32_t index, struct lab_list state[LAB_KEYS])
{
    const struct lab_transaction *item = &lab->items[index];
    for (uint32_t i = 0; i < item->step_count; i++) {
        const struct lab_step *step = &item->steps[i];
        if (step->is_write) {
            lab_append(&state[step->key], step->value);
        } else if (item->outcome == SQ_OUTCOME_OK &&
                   !lab_is_same(lab, &step->seen, &state[step->key])) {
            return false;
        }
    }
    return true;
}

static inline bool lab_writes_same(const struct lab *lab, uint32_t left, uint32_t right)
{
    for (uint32_t i = 0; i < lab->items[left].step_count; i++) {
        for (uint32_t j = 0; j < lab->items[right].step_count; j++) {
            const struct lab_step *a = &lab->items[left].steps[i];
            const struct lab_step *b = &lab->items[right].steps[j];
            if (a->is_write && b->is_write && a->key == b->key) {
                return true;
            }
        }
    }
    return false;
}

/* Snapshot isolation in this commit order: true if the transaction at `place` may have read an
 * earlier state, after which no other transaction wrote a key that it writes. */
static inline bool lab_has_snapshot(const struct lab *lab, const uint32_t *order, uint32_t place,
                                    struct lab_list states[][LAB_KEYS])
{
    for (uint32_t from = place + 1; from-- > 0;) {
        if (from < place && lab_writes_same(lab, order[from], order[place])) {
            return false;
        }
        struct lab_list state[LAB_KEYS];
        memcpy(state, states[from], sizeof(state));
        if (lab_fits(lab, order[place], state)) {
            return true;
        }
    }
    return false;
}

static inline bool lab_order_holds(const struct lab *lab, const uint32_t *order, uint32_t count,
                                   enum transactions_promise promise)
{
    struct lab_list states[LAB_TRANSACTIONS + 1][LAB_KEYS] = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct lab_transaction *item = &lab->items[order[i]];
        for (uint32_t j = 0; promise == TRANSACTIONS_STRICT_SERIALIZABLE && j < i; j++) {
            if (item->outcome == SQ_OUTCOME_OK && item->finish < lab->items[order[j]].start) {
                return false;
            }
        }
        memcpy(states[i + 1], states[i], sizeof(states[i]));
        const bool fits = lab_fits(lab, order[i], states[i + 1]);
        if (promise != TRANSACTIONS_SNAPSHOT_ISOLATION) {
            if (!fits) {
                return false;
            }
            continue;
        }
        if (!lab_has_snapshot(lab, order, i, states)) {
            return false;
        }
        memcpy(states[i + 1], states[i], sizeof(states[i]));
        for (uint32_t j = 0; j < item->step_count; j++) {
            if (item->steps[j].is_write) {
                lab_append(&states[i + 1][item->steps[j].key], item->steps[j].value);
            }
        }
    }
    return true;
}

/* Advances to the next permutation in lexicographic order. Returns false after the last. */
static inline bool lab_permute(uint32_t *order, uint32_t count)
{
    uint32_t at = count;
    while (at >= 2 && order[at - 2] > order[at - 1]) {
        at--;
    }
    if (at < 2) {
        return false;
    }
    uint32_t with = count - 1;
    while (order[with] < order[at - 2]) {
        with--;
    }
    const uint32_t swap = order[at - 2];
    order[at - 2] = order[with];
    order[with] = swap;
    for (uint32_t low = at - 1, high = count - 1; low < high; low++, high--) {
        const uint32_t other = order[low];
        order[low] = order[high];
        order[high] = other;
    }
    return true;
}

/* True if some order of the transactions explains all reads. Failed transactions are excluded, and
 * those of unknown outcome are optional. */
static inline bool lab_holds(const struct lab *lab, enum transactions_promise promise)
{
    for (uint32_t set = 0; set < UINT32_C(1) << lab->count; set++) {
        uint32_t order[LAB_TRANSACTIONS];
        uint32_t count = 0;
        bool is_possible = true;
        for (uint32_t i = 0; i < lab->count; i++) {
            const bool is_in = (set >> i & 1) != 0;
            const enum sq_outcome outcome = lab->items[i].outcome;
            is_possible =
                is_possible && (is_in ? outcome != SQ_OUTCOME_FAIL : outcome != SQ_OUTCOME_OK);
            if (is_in) {
                order[count++] = i;
            }
        }
        do {
            if (is_possible && lab_order_holds(lab, order, count, promise)) {
                return true;
            }
        } while (is_possible && lab_permute(order, count));
    }
    return false;
}

/* ------------------------------------------------------------------------------- side by side */

struct lab_score {
    uint32_t histories;
    uint32_t valid;  /* according to exhaustive search */
    uint32_t missed; /* violated, and not found */
    uint32_t wrong;  /* valid, and called violated */
};

static inline void lab_compare(struct lab_score *score, const struct lab *lab,
                               struct op_history *op_history, enum transactions_promise promise)
{
    struct finding finding;
    finding_init(&finding);
    const struct transactions_options options = {.promise = promise};
    transactions_judge(op_history, &options, &finding);
    const bool holds = lab_holds(lab, promise);
    score->histories++;
    score->valid += holds ? 1 : 0;
    score->missed += !holds && finding.verdict != FINDING_VIOLATED ? 1 : 0;
    score->wrong += holds && finding.verdict != FINDING_NONE ? 1 : 0;
    finding_release(&finding);
}

/* Runs both checkers on histories of lists or of registers. */
static inline struct lab_score lab_run(uint32_t histories, bool is_register,
                                       enum transactions_promise promise)
{
    struct lab_score score = {0};
    struct op_history op_history;
    struct lab lab;
    struct rng rng = rng_stream(1, "transactions", 0, is_register ? "registers" : "lists");
    op_history_init(&op_history);
    for (uint32_t i = 0; i < histories; i++) {
        lab_draw(&lab, &rng, is_register);
        lab_write(&lab, &op_history);
        lab_compare(&score, &lab, &op_history, promise);
    }
    op_history_release(&op_history);
    return score;
}

#endif
