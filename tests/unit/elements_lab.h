/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reference checkers for elements.h on small histories, written directly from its contract. Each
 * rule is tested against every operation, and uncertain operations are tried both ways. */
#ifndef SQUALL_TESTS_ELEMENTS_LAB_H
#define SQUALL_TESTS_ELEMENTS_LAB_H

#include "analysis/history/elements.h"
#include "sim/base/rng.h"
#include "tests/unit/small_histories.h"

/* A step with its operation. Histories have one step in each but those of banks. */
struct fact {
    const struct op_history_operation *operation;
    const struct op_history_step *step;
    const int64_t *values;
    uint32_t count;
    bool is_known; /* its response is known */
};

static inline struct fact fact_at(const struct op_history *op_history, uint32_t index,
                                  uint32_t step)
{
    const struct op_history_operation *operation = op_history_at(op_history, index);
    struct fact fact = {.operation = operation,
                        .step = op_history_step_at(op_history, operation, step)};
    fact.is_known = operation->outcome == SQ_OUTCOME_OK && fact.step->count != OP_HISTORY_UNKNOWN;
    fact.values = fact.is_known ? op_history_results(op_history, fact.step) : NULL;
    fact.count = fact.is_known ? fact.step->count : 0;
    return fact;
}

static inline bool fact_has(const struct fact *fact, int64_t value)
{
    for (uint32_t i = 0; i < fact->count; i++) {
        if (fact->values[i] == value) {
            return true;
        }
    }
    return false;
}

/* Counts the operations that may have added the value before `before`. */
static inline uint32_t count_adders(const struct op_history *op_history, uint32_t kind,
                                    int64_t value, uint64_t before)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact fact = fact_at(op_history, i, 0);
        count += fact.step->kind == kind && fact.step->value == value &&
                 fact.operation->outcome != SQ_OUTCOME_FAIL && fact.operation->start < before;
    }
    return count;
}

/* True if an operation that ended before `before` added or observed the value. */
static inline bool was_there(const struct op_history *op_history, uint32_t kind, int64_t value,
                             uint64_t before)
{
    bool was_there = false;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact fact = fact_at(op_history, i, 0);
        const bool is_added = fact.step->kind == kind && fact.step->value == value &&
                              fact.operation->outcome == SQ_OUTCOME_OK;
        const bool is_seen = fact.step->kind == SQ_STEP_LIST && fact_has(&fact, value);
        was_there = was_there || ((is_added || is_seen) && fact.operation->finish < before);
    }
    return was_there;
}

/* True if every listed value was added, and appears no more often than it was added. */
static inline bool lists_are_expected(const struct op_history *op_history, uint32_t kind)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact list = fact_at(op_history, i, 0);
        for (uint32_t j = 0; list.step->kind == SQ_STEP_LIST && j < list.count; j++) {
            const uint32_t adders = count_adders(op_history, kind, list.values[j], UINT64_MAX);
            bool is_again = false;
            for (uint32_t k = 0; k < j; k++) {
                is_again = is_again || list.values[k] == list.values[j];
            }
            if (count_adders(op_history, kind, list.values[j], list.operation->finish) == 0 ||
                (is_again && (adders == 1 || kind == SQ_STEP_INCLUDE))) {
                return false;
            }
        }
    }
    return true;
}

static inline bool lab_set_holds(const struct op_history *op_history)
{
    struct fact last = {.operation = NULL};
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact fact = fact_at(op_history, i, 0);
        last = fact.step->kind == SQ_STEP_LIST && fact.is_known ? fact : last;
    }
    for (int64_t value = 0; last.operation != NULL && value < 64; value++) {
        if (was_there(op_history, SQ_STEP_INCLUDE, value, last.operation->start) &&
            !fact_has(&last, value)) {
            return false;
        }
    }
    return lists_are_expected(op_history, SQ_STEP_INCLUDE);
}

/* -------------------------------------------------------------------------------------- counter */

static inline bool lab_counter_holds(const struct op_history *op_history)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact read = fact_at(op_history, i, 0);
        if (read.step->kind != SQ_STEP_READ || !read.is_known) {
            continue;
        }
        int64_t least = INT64_MAX;
        int64_t most = INT64_MIN;
        for (uint32_t set = 0; set < UINT32_C(1) << op_history->operations.count; set++) {
            int64_t sum = 0;
            bool is_possible = true;
            for (uint32_t j = 0; j < op_history->operations.count; j++) {
                const struct fact add = fact_at(op_history, j, 0);
                const bool is_in = (set >> j & 1) != 0;
                const bool can_be = add.step->kind == SQ_STEP_ADD &&
                                    add.operation->outcome != SQ_OUTCOME_FAIL &&
                                    add.operation->start < read.operation->finish;
                const bool must_be = can_be && add.operation->outcome == SQ_OUTCOME_OK &&
                                     add.operation->finish < read.operation->start;
                is_possible = is_possible && (is_in ? can_be : !must_be);
                sum += is_in ? add.step->value : 0;
            }
            least = is_possible && sum < least ? sum : least;
            most = is_possible && sum > most ? sum : most;
        }
        const int64_t value = read.count == 0 ? 0 : read.values[0];
        if (value < least || value > most) {
            return false;
        }
    }
    return true;
}

/* ---------------------------------------------------------------------------------------- queue */

/* `taken`: the values assumed for the takes without a response; -1: none. */
static inline bool lab_queue_lacks(const struct op_history *op_history, const int64_t *taken)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact empty = fact_at(op_history, i, 0);
        for (uint32_t j = 0; j < op_history->operations.count; j++) {
            const struct fact put = fact_at(op_history, j, 0);
            bool is_left =
                empty.step->kind == SQ_STEP_TAKE && empty.is_known && empty.count == 0 &&
                put.step->kind == SQ_STEP_APPEND && put.operation->outcome == SQ_OUTCOME_OK &&
                put.operation->finish < empty.operation->start &&
                count_adders(op_history, SQ_STEP_APPEND, put.step->value, UINT64_MAX) == 1;
            for (uint32_t k = 0; k < op_history->operations.count; k++) {
                const struct fact take = fact_at(op_history, k, 0);
                const bool has_it = take.step->kind == SQ_STEP_TAKE &&
                                    (fact_has(&take, put.step->value) ||
                                     (taken[k] == put.step->value &&
                                      take.operation->start < empty.operation->finish));
                is_left = is_left && !has_it;
            }
            if (is_left) {
                return true;
            }
        }
    }
    return false;
}

/* Tries every value for the takes without a response. */
static inline bool lab_queue_explains(const struct op_history *op_history, uint32_t from,
                                      int64_t *taken)
{
    if (from == op_history->operations.count) {
        return !lab_queue_lacks(op_history, taken);
    }
    const struct fact take = fact_at(op_history, from, 0);
    taken[from] = -1;
    bool is_explained = lab_queue_explains(op_history, from + 1, taken);
    if (take.step->kind != SQ_STEP_TAKE || take.is_known ||
        take.operation->outcome == SQ_OUTCOME_FAIL) {
        return is_explained;
    }
    for (uint32_t i = 0; i < op_history->operations.count && !is_explained; i++) {
        const struct fact put = fact_at(op_history, i, 0);
        taken[from] = put.step->kind == SQ_STEP_APPEND ? put.step->value : -1;
        is_explained = lab_queue_explains(op_history, from + 1, taken);
    }
    return is_explained;
}

static inline bool lab_queue_holds(const struct op_history *op_history)
{
    int64_t taken[32] = {0};
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact take = fact_at(op_history, i, 0);
        if (take.step->kind != SQ_STEP_TAKE || take.count == 0) {
            continue;
        }
        uint32_t takers = 0;
        for (uint32_t j = 0; j < op_history->operations.count; j++) {
            const struct fact other = fact_at(op_history, j, 0);
            takers += other.step->kind == SQ_STEP_TAKE && fact_has(&other, take.values[0]);
        }
        if (takers > count_adders(op_history, SQ_STEP_APPEND, take.values[0], UINT64_MAX) ||
            count_adders(op_history, SQ_STEP_APPEND, take.values[0], take.operation->finish) == 0) {
            return false;
        }
    }
    return lab_queue_explains(op_history, 0, taken);
}

/* ------------------------------------------------------------------------------------------ log */

/* The offset at which an operation has this value; -1: it has not. */
static inline int64_t lab_offset(const struct fact *fact, int64_t value)
{
    if (fact->step->kind == SQ_STEP_APPEND) {
        return fact->step->value == value && fact->count > 0 ? fact->values[0] : -1;
    }
    for (uint32_t i = 0; i < fact->count; i++) {
        if (fact->values[i] == value) {
            return fact->step->value + i;
        }
    }
    return -1;
}

static inline bool lab_log_has_place(const struct op_history *op_history, int64_t value,
                                     int64_t *place)
{
    *place = -1;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct fact fact = fact_at(op_history, i, 0);
        const int64_t offset = lab_offset(&fact, value);
        if (offset >= 0 && *place >= 0 && offset != *place) {
            return false;
        }
        *place = offset >= 0 ? offset : *place;
    }
    return true;
}

static inline bool lab_log_holds(const struct op_history *op_history)
{
    int64_t places[64];
    for (int64_t value = 0; value < 64; value++) {
        places[value] = -1;
        if (count_adders(op_history, SQ_STEP_APPEND, value, UINT64_MAX) != 1) {
            continue;
        }
        if (!lab_log_has_place(op_history, value, &places[value])) {
            return false;
        }
        for (int64_t other = 0; other < value; other++) {
            if (places[value] >= 0 && places[other] == places[value]) {
                return false;
            }
        }
        struct fact last = {.operation = NULL};
        for (uint32_t i = 0; i < op_history->operations.count; i++) {
            const struct fact poll = fact_at(op_history, i, 0);
            const int64_t place = places[value] < 0 ? 0 : places[value];
            const bool is_whole = poll.step->value == 0 && poll.step->other == 0;
            const bool reaches =
                poll.step->value <= place &&
                (poll.step->other == 0 || place < poll.step->value + poll.step->other);
            if (poll.step->kind == SQ_STEP_LIST && poll.is_known &&
                (places[value] < 0 ? is_whole : reaches)) {
                last = poll;
            }
        }
        if (last.operation != NULL && !fact_has(&last, value) &&
            was_there(op_history, SQ_STEP_APPEND, value, last.operation->start)) {
            return false;
        }
    }
    return lists_are_expected(op_history, SQ_STEP_APPEND);
}

/* ----------------------------------------------------------------------------------------- bank */

/* True if an operation that may have happened withdraws from the account unconditionally or, with
 * `is_any`, changes it at all. */
static inline bool lab_is_touched(const struct op_history *op_history, uint32_t key, bool is_any)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind == SQ_STEP_ADD && step->key == key &&
                operation->outcome != SQ_OUTCOME_FAIL &&
                (is_any || (step->value < 0 && step->other == 0))) {
                return true;
            }
        }
    }
    return false;
}

/* Do the operations in `subset` give the balances that the operation `read` returned? */
static inline bool lab_subset_explains(const struct op_history *op_history, uint32_t read,
                                       uint32_t subset)
{
    int64_t sums[3] = {0};
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        const bool is_in = (subset >> i & 1) != 0;
        if (is_in ? i > read || operation->outcome == SQ_OUTCOME_FAIL
                  : i <= read && operation->outcome == SQ_OUTCOME_OK) {
            return false;
        }
        for (uint32_t j = 0; is_in && j < operation->step_count; j++) {
            const struct fact fact = fact_at(op_history, i, j);
            ASSERT(i != read || fact.is_known);
            sums[fact.step->key] += i == read ? -fact.values[0] : fact.step->value;
        }
    }
    for (uint32_t key = 0; key < op_history->keys.count; key++) {
        if (sums[key] != 0 && lab_is_touched(op_history, key, true)) {
            return false;
        }
    }
    return true;
}

/* For the histories of make_bank, whose operations do not overlap. */
static inline bool lab_bank_holds(const struct op_history *op_history)
{
    uint32_t last_read = UINT32_MAX;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        int64_t sum = 0;
        bool is_whole = true;
        for (uint32_t key = 0; key < op_history->keys.count; key++) {
            bool is_read = !lab_is_touched(op_history, key, true);
            for (uint32_t j = 0; j < operation->step_count; j++) {
                const struct fact read = fact_at(op_history, i, j);
                if (read.count == 0 || read.step->kind != SQ_STEP_READ || read.step->key != key ||
                    is_read) {
                    continue;
                }
                if (read.values[0] < 0 && !lab_is_touched(op_history, key, false)) {
                    return false;
                }
                is_read = true;
                sum += read.values[0];
            }
            is_whole = is_whole && is_read;
        }
        if (is_whole && sum != 0) {
            return false;
        }
        last_read =
            is_whole && fact_at(op_history, i, 0).step->kind == SQ_STEP_READ ? i : last_read;
    }
    bool is_explained = last_read == UINT32_MAX;
    for (uint32_t subset = 0; subset >> op_history->operations.count == 0 && !is_explained;
         subset++) {
        is_explained = lab_subset_explains(op_history, last_read, subset);
    }
    return is_explained;
}

/* -------------------------------------------------------------------------------- side by side */

static inline void make_list_or_sum(struct op_history *op_history, enum small_type type,
                                    struct rng *rng)
{
    small_make(op_history, type, rng);
    if (type == SMALL_QUEUE) {
        small_spoil(op_history, rng);
    }
}

/* Transfers among three accounts, of which the first may be overdrawn, and reads. Some responses
 * are wrong. */
static inline void make_bank(struct op_history *op_history, struct rng *rng)
{
    int64_t balances[3] = {0};
    op_history_clear(op_history);
    for (uint64_t i = 0; i < 8; i++) {
        struct op_history_operation *operation = op_history_add(op_history, 0, 2 * i);
        const uint64_t from = rng_below(rng, 3);
        const uint64_t to = (from + 1 + rng_below(rng, 2)) % 3;
        operation->finish = 2 * i + 1;
        operation->outcome = SQ_OUTCOME_OK;
        if (rng_below(rng, 2) == 0) {
            const int64_t amount = 1 + (int64_t)rng_below(rng, 3);
            op_history_add_step(op_history, SQ_STEP_ADD, (int64_t)from, -amount, from != 0);
            op_history_add_step(op_history, SQ_STEP_ADD, (int64_t)to, amount, 0);
            const bool is_done = from == 0 || balances[from] >= amount;
            const bool is_lost = rng_below(rng, 4) == 0;
            operation->outcome = is_done ? SQ_OUTCOME_OK : SQ_OUTCOME_FAIL;
            if (rng_below(rng, 2) == 0) {
                operation->outcome = SQ_OUTCOME_INFO;
                operation->finish = OP_HISTORY_PENDING;
            }
            balances[from] -= is_done && !is_lost ? amount : 0;
            balances[to] += is_done && !is_lost ? amount : 0;
            continue;
        }
        int64_t seen[3] = {balances[0], balances[1], balances[2]};
        seen[from] -= rng_below(rng, 8) == 0 ? 1 : 0;
        seen[to] += rng_below(rng, 8) == 0 ? 1 : 0;
        for (int64_t key = 0; key < 2 + (int64_t)rng_below(rng, 2); key++) {
            op_history_set_results(op_history,
                                   op_history_add_step(op_history, SQ_STEP_READ, key, 0, 0),
                                   &seen[key], 1);
        }
    }
}

static inline struct small_score lab_compare_elements(const char *judge, uint32_t histories)
{
    static const struct {
        const char *judge;
        enum small_type type;
        bool (*holds)(const struct op_history *op_history);
    } rows[] = {
        {"set", SMALL_SET, lab_set_holds},     {"queue", SMALL_QUEUE, lab_queue_holds},
        {"log", SMALL_APPEND, lab_log_holds},  {"counter", SMALL_COUNTER, lab_counter_holds},
        {"bank", SMALL_TYPES, lab_bank_holds},
    };
    struct small_score score = {0};
    struct rng rng = rng_stream(1, judge, 0, "elements");
    struct op_history op_history;
    uint32_t row = 0;
    while (strcmp(rows[row].judge, judge) != 0) {
        row++;
    }
    op_history_init(&op_history);
    for (uint32_t i = 0; i < histories; i++) {
        struct finding finding;
        finding_init(&finding);
        if (rows[row].type == SMALL_TYPES) {
            make_bank(&op_history, &rng);
        } else {
            make_list_or_sum(&op_history, rows[row].type, &rng);
        }
        elements_find(judge)(&op_history, &finding);
        const bool is_valid = rows[row].holds(&op_history);
        score.valid += is_valid;
        score.wrong += is_valid != (finding.verdict == FINDING_NONE);
        finding_release(&finding);
    }
    op_history_release(&op_history);
    return score;
}

#endif
