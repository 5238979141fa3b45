/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Small random register histories of a few clients, and exhaustive checkers for the weak
 * consistency models, which try every order of the writes. Each model is coded from its definition,
 * without vector clocks or cycle search. */
#ifndef SQUALL_TESTS_WEAKER_LAB_H
#define SQUALL_TESTS_WEAKER_LAB_H

#include "analysis/history/sequential.h"
#include "analysis/history/weak_consistency.h"
#include "sim/base/rng.h"
#include "tests/unit/small_histories.h"

#define LAB_ACTS    9
#define LAB_CLIENTS 3

/* One read or write; in the order of their start. */
struct act {
    uint32_t client;
    uint32_t operation;
    uint32_t key;
    int64_t value; /* 0: nothing was there */
    bool is_write;
};

struct acts {
    struct act items[LAB_ACTS];
    uint32_t count;
    bool comes_before[LAB_ACTS][LAB_ACTS]; /* by causality */
    uint32_t source[LAB_ACTS];             /* of a read; LAB_ACTS: nothing */
};

/* Chooses a read's value: usually the newest, sometimes any. */
static inline int64_t draw_value(const struct acts *acts, uint32_t key, struct rng *rng,
                                 uint32_t staleness)
{
    int64_t newest = 0;
    int64_t any = 0;
    uint32_t seen = 0;
    for (uint32_t i = 0; i < acts->count; i++) {
        const struct act *act = &acts->items[i];
        if (act->is_write && act->key == key) {
            newest = act->value;
            any = rng_below(rng, ++seen + 1) == 0 ? any : act->value;
        }
    }
    return rng_below(rng, 100) < staleness ? any : newest;
}

static inline void draw_acts(struct acts *acts, struct rng *rng, uint32_t keys, uint32_t staleness)
{
    *acts = (struct acts){.count = 0};
    for (uint32_t operation = 0; acts->count < LAB_ACTS; operation++) {
        const uint32_t client = (uint32_t)rng_below(rng, LAB_CLIENTS);
        const bool is_write = rng_below(rng, 2) == 0;
        const uint32_t count = is_write || keys == 1 ? 1 : 1 + (uint32_t)rng_below(rng, 2);
        for (uint32_t i = 0; i < count && acts->count < LAB_ACTS; i++) {
            const uint32_t key = i > 0 ? (acts->items[acts->count - 1].key + 1) % keys
                                       : (uint32_t)rng_below(rng, keys);
            const int64_t value =
                is_write ? (int64_t)acts->count + 1 : draw_value(acts, key, rng, staleness);
            acts->items[acts->count++] = (struct act){client, operation, key, value, is_write};
        }
    }
}

static inline void find_past(struct acts *acts)
{
    for (uint32_t i = 0; i < acts->count; i++) {
        acts->source[i] = LAB_ACTS;
        for (uint32_t j = 0; j < acts->count; j++) {
            const struct act *a = &acts->items[i];
            const struct act *b = &acts->items[j];
            const bool is_source = !a->is_write && b->is_write && a->value == b->value;
            acts->source[i] = is_source ? j : acts->source[i];
            acts->comes_before[j][i] = (a->client == b->client && j < i) || is_source;
        }
    }
    for (uint32_t k = 0; k < acts->count; k++) {
        for (uint32_t i = 0; i < acts->count; i++) {
            for (uint32_t j = 0; j < acts->count; j++) {
                acts->comes_before[i][j] |= acts->comes_before[i][k] && acts->comes_before[k][j];
            }
        }
    }
}

static inline bool is_own_past(const struct acts *acts, uint32_t past, uint32_t act)
{
    return acts->items[past].client == acts->items[act].client && past < act;
}

/* Must the read know this write, whatever its key? */
static inline bool must_know(const struct acts *acts, enum weak_consistency_promise promise,
                             uint32_t read, uint32_t write)
{
    bool must = promise == WEAK_CONSISTENCY_CAUSAL_CONVERGENCE && acts->comes_before[write][read];
    must = must ||
           ((promise == WEAK_CONSISTENCY_READ_YOUR_WRITES || promise == WEAK_CONSISTENCY_PRAM) &&
            is_own_past(acts, write, read));
    for (uint32_t i = 0; i < acts->count; i++) {
        const uint32_t seen = acts->source[i];
        const bool is_beside = i != read && acts->items[i].operation == acts->items[read].operation;
        if (seen == LAB_ACTS) {
            continue;
        }
        must = must || (promise == WEAK_CONSISTENCY_MONOTONIC_READS && is_own_past(acts, i, read) &&
                        acts->items[i].key == acts->items[read].key && seen == write);
        must = must ||
               (promise == WEAK_CONSISTENCY_PRAM && (i == read || is_own_past(acts, i, read)) &&
                (seen == write || is_own_past(acts, write, seen)));
        must = must || (promise == WEAK_CONSISTENCY_MONOTONIC_WRITES && is_beside &&
                        is_own_past(acts, write, seen));
        for (uint32_t j = 0;
             promise == WEAK_CONSISTENCY_WRITES_FOLLOW_READS && is_beside && j < seen; j++) {
            must = must || (is_own_past(acts, j, seen) && acts->source[j] == write);
        }
    }
    return must;
}

/* True if the read returns the last of the writes that it must know or saw. `order` has each
 * write's position. */
static inline bool sees_last(const struct acts *acts, enum weak_consistency_promise promise,
                             uint32_t read, const uint32_t *order)
{
    for (uint32_t i = 0; i < acts->count; i++) {
        const uint32_t source = acts->source[read];
        if (acts->items[i].is_write && acts->items[i].key == acts->items[read].key && i != source &&
            must_know(acts, promise, read, i) && (source == LAB_ACTS || order[i] > order[source])) {
            return false;
        }
    }
    return true;
}

/* Puts the writes of `left` into every order; the first `placed` are there. */
static inline bool has_order(const struct acts *acts, enum weak_consistency_promise promise,
                             uint32_t left, uint32_t *order, uint32_t placed)
{
    bool is_kept = left == 0;
    for (uint32_t i = 0; i < acts->count && left == 0; i++) {
        is_kept = is_kept && (acts->items[i].is_write || sees_last(acts, promise, i, order));
    }
    for (uint32_t i = 0; i < acts->count && !is_kept; i++) {
        bool is_next = (left >> i & 1) != 0;
        for (uint32_t j = 0; j < acts->count; j++) {
            is_next = is_next && ((left >> j & 1) == 0 || !acts->comes_before[j][i]);
        }
        order[i] = is_next ? placed : order[i];
        is_kept = is_next && has_order(acts, promise, left & ~(1u << i), order, placed + 1);
    }
    return is_kept;
}

/* Is there an order of `left` that keeps to causality, in which the reads of `strict` see the last
 * write to their key? `present`: the write that each key has; LAB_ACTS: none. */
static inline bool has_sequence(const struct acts *acts, uint32_t left, uint32_t strict,
                                const uint32_t *present)
{
    bool is_found = left == 0;
    for (uint32_t i = 0; i < acts->count && !is_found; i++) {
        const struct act *act = &acts->items[i];
        bool is_next = (left >> i & 1) != 0;
        for (uint32_t j = 0; j < acts->count; j++) {
            is_next = is_next && ((left >> j & 1) == 0 || !acts->comes_before[j][i]);
        }
        if (!is_next || ((strict >> i & 1) != 0 && present[act->key] != acts->source[i])) {
            continue;
        }
        uint32_t after[2] = {present[0], present[1]};
        after[act->key] = act->is_write ? i : after[act->key];
        is_found = has_sequence(acts, left & ~(1u << i), strict, after);
    }
    return is_found;
}

/* Causal consistency and causal memory (Bouajjani et al., definitions 2 and 3). Each read, or each
 * client's last act, needs an order of its causal past that explains its response, or all of the
 * client's responses. */
static inline bool explains_pasts(const struct acts *acts, bool is_memory)
{
    const uint32_t nothing[2] = {LAB_ACTS, LAB_ACTS};
    for (uint32_t i = 0; i < acts->count; i++) {
        uint32_t past = 1u << i;
        uint32_t strict = acts->items[i].is_write ? 0 : 1u << i;
        for (uint32_t j = 0; j < acts->count; j++) {
            past |= (acts->comes_before[j][i] ? 1u : 0u) << j;
            const bool is_own = is_memory && is_own_past(acts, j, i) && !acts->items[j].is_write;
            strict |= (is_own ? 1u : 0u) << j;
        }
        if (!has_sequence(acts, past, strict, nothing)) {
            return false;
        }
    }
    return true;
}

static inline bool lab_keeps(struct acts *acts, enum weak_consistency_promise promise)
{
    uint32_t writes = 0;
    uint32_t order[LAB_ACTS] = {0};
    find_past(acts);
    for (uint32_t i = 0; i < acts->count; i++) {
        writes |= (acts->items[i].is_write ? 1u : 0u) << i;
        if (acts->comes_before[i][i] || (!acts->items[i].is_write && acts->items[i].value != 0 &&
                                         acts->source[i] == LAB_ACTS)) {
            return false;
        }
    }
    if (promise == WEAK_CONSISTENCY_CAUSAL || promise == WEAK_CONSISTENCY_CAUSAL_MEMORY) {
        return explains_pasts(acts, promise == WEAK_CONSISTENCY_CAUSAL_MEMORY);
    }
    return has_order(acts, promise, writes, order, 0);
}

static inline void write_acts(const struct acts *acts, struct op_history *op_history)
{
    op_history_clear(op_history);
    for (uint32_t i = 0; i < acts->count; i++) {
        const struct act *act = &acts->items[i];
        if (i == 0 || acts->items[i - 1].operation != act->operation) {
            struct op_history_operation *made =
                op_history_add(op_history, act->client, 2 * (uint64_t)i);
            made->finish = 2 * (uint64_t)i + 1;
            made->outcome = SQ_OUTCOME_OK;
        }
        struct op_history_step *step =
            op_history_add_step(op_history, act->is_write ? SQ_STEP_WRITE : SQ_STEP_READ, act->key,
                                act->is_write ? act->value : 0, 0);
        op_history_set_results(op_history, step, &act->value, !act->is_write && act->value != 0);
    }
}

/* -------------------------------------------------------------------------------- side by side */

/* Generates a history. Every second one must be a violation, which is rare for some models. */
static inline bool lab_draw(struct acts *acts, enum weak_consistency_promise promise,
                            struct rng *rng, bool is_violated)
{
    const bool is_weak =
        promise != WEAK_CONSISTENCY_CAUSAL && promise != WEAK_CONSISTENCY_CAUSAL_CONVERGENCE &&
        promise != WEAK_CONSISTENCY_CAUSAL_MEMORY && promise != WEAK_CONSISTENCY_PRAM;
    bool is_kept = true;
    for (uint32_t i = 0; i < 1000 && is_kept; i++) {
        draw_acts(acts, rng, 2, is_weak ? 100 : 60);
        is_kept = lab_keeps(acts, promise);
        i += is_violated ? 0 : 1000;
    }
    return is_kept;
}

static inline struct small_score lab_compare(enum weak_consistency_promise promise,
                                             uint32_t histories)
{
    struct small_score score = {0};
    struct rng rng = rng_stream(1, weak_consistency_name(promise), 0, "test");
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < histories; i++) {
        struct acts acts;
        struct finding finding;
        finding_init(&finding);
        const bool is_kept = lab_draw(&acts, promise, &rng, i % 2 == 0);
        write_acts(&acts, &op_history);
        weak_consistency_judge(&op_history, promise, &finding);
        score.valid += is_kept;
        score.wrong += is_kept != (finding.verdict == FINDING_NONE);
        finding_release(&finding);
    }
    op_history_release(&op_history);
    return score;
}

/* ----------------------------------------------------------------------------------------- sets */

/* An element that is added to one of two sets, or a read of a whole one. Sets of acts are bits. */
struct set_act {
    uint32_t client;
    uint32_t key;
    uint32_t seen;  /* adds whose elements the read found */
    uint32_t known; /* adds in its causal past */
    bool is_add;
};

static inline uint32_t adds_before(const struct set_act *acts, uint32_t count, uint32_t client)
{
    uint32_t adds = 0;
    for (uint32_t i = 0; i < count; i++) {
        adds |= (acts[i].is_add && acts[i].client == client ? 1u : 0u) << i;
    }
    return adds;
}

static inline uint32_t seen_before(const struct set_act *acts, uint32_t count, uint32_t client)
{
    uint32_t seen = 0;
    for (uint32_t i = 0; i < count; i++) {
        seen |= !acts[i].is_add && acts[i].client == client ? acts[i].seen : 0;
    }
    return seen;
}

/* The adds that the model requires the read to find, if they are on its key. */
static inline uint32_t wanted_by(const struct set_act *acts, uint32_t read,
                                 enum weak_consistency_promise promise)
{
    const uint32_t client = acts[read].client;
    const uint32_t own = adds_before(acts, read, client);
    const uint32_t before = seen_before(acts, read, client);
    uint32_t earlier = 0; /* adds of a client of whom a later one is seen */
    uint32_t sources = 0; /* what that client had seen */
    for (uint32_t i = 0; i < read; i++) {
        const bool is_seen = (acts[read].seen >> i & 1) != 0;
        const bool was_seen =
            is_seen || (promise == WEAK_CONSISTENCY_PRAM && (before >> i & 1) != 0);
        earlier |= was_seen ? adds_before(acts, i, acts[i].client) : 0;
        sources |= is_seen ? seen_before(acts, i, acts[i].client) : 0;
    }
    return promise == WEAK_CONSISTENCY_READ_YOUR_WRITES      ? own
           : promise == WEAK_CONSISTENCY_MONOTONIC_READS     ? before
           : promise == WEAK_CONSISTENCY_MONOTONIC_WRITES    ? earlier
           : promise == WEAK_CONSISTENCY_WRITES_FOLLOW_READS ? sources
           : promise == WEAK_CONSISTENCY_PRAM                ? own | before | earlier
                                                             : acts[read].known;
}

/* Generates a history of adds and possibly incomplete reads. True if it satisfies the model. */
static inline bool draw_sets(struct op_history *op_history, enum weak_consistency_promise promise,
                             struct rng *rng)
{
    struct set_act acts[LAB_ACTS];
    bool is_kept = true;
    op_history_clear(op_history);
    for (uint32_t i = 0; i < LAB_ACTS; i++) {
        struct set_act *act = &acts[i];
        int64_t found[LAB_ACTS];
        uint32_t count = 0;
        uint32_t there = 0;
        *act = (struct set_act){.client = (uint32_t)rng_below(rng, LAB_CLIENTS),
                                .key = (uint32_t)rng_below(rng, 4) / 3,
                                .is_add = rng_below(rng, 2) == 0};
        for (uint32_t j = 0; j < i; j++) {
            const bool is_there = acts[j].is_add && acts[j].key == act->key;
            there |= (is_there ? 1u : 0u) << j;
            act->known |=
                acts[j].client == act->client ? acts[j].known | (acts[j].is_add ? 1u : 0u) << j : 0;
            if (is_there && !act->is_add && rng_below(rng, 6) > 0) {
                act->seen |= 1u << j;
                act->known |= acts[j].known | 1u << j;
                found[count++] = j + 1;
            }
        }
        op_history_add(op_history, act->client, 2 * (uint64_t)i);
        struct op_history_step *step =
            op_history_add_step(op_history, act->is_add ? SQ_STEP_INCLUDE : SQ_STEP_LIST, act->key,
                                act->is_add ? i + 1 : 0, 0);
        op_history_set_results(op_history, step, found, count);
        op_history_at(op_history, i)->finish = 2 * (uint64_t)i + 1;
        op_history_at(op_history, i)->outcome = SQ_OUTCOME_OK;
        is_kept =
            is_kept && (act->is_add || (wanted_by(acts, i, promise) & there & ~act->seen) == 0);
    }
    return is_kept;
}

static inline struct small_score lab_compare_sets(enum weak_consistency_promise promise,
                                                  uint32_t histories)
{
    struct small_score score = {0};
    struct rng rng = rng_stream(1, weak_consistency_name(promise), 0, "sets");
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < histories; i++) {
        struct finding finding;
        bool is_kept = draw_sets(&op_history, promise, &rng);
        for (uint32_t tries = 0; tries < 100 && is_kept != (i % 2 == 0); tries++) {
            is_kept = draw_sets(&op_history, promise, &rng);
        }
        finding_init(&finding);
        weak_consistency_judge(&op_history, promise, &finding);
        score.valid += is_kept;
        score.wrong += is_kept != (finding.verdict == FINDING_NONE);
        finding_release(&finding);
    }
    op_history_release(&op_history);
    return score;
}

/* Like small_has_order, by client order instead of time. An operation without a response blocks
 * none. */
static inline bool has_sequential_order(const struct op_history *op_history, enum small_type type,
                                        uint32_t left, const struct small_store *store)
{
    bool is_done = true;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        is_done = is_done &&
                  ((left >> i & 1) == 0 || op_history_at(op_history, i)->outcome != SQ_OUTCOME_OK);
    }
    for (uint32_t i = 0; i < op_history->operations.count && !is_done; i++) {
        const struct op_history_operation *next = op_history_at(op_history, i);
        bool is_first = (left >> i & 1) != 0;
        for (uint32_t j = 0; j < i; j++) {
            const struct op_history_operation *other = op_history_at(op_history, j);
            is_first = is_first && ((left >> j & 1) == 0 || other->process != next->process ||
                                    other->outcome != SQ_OUTCOME_OK);
        }
        struct small_store after = *store;
        is_done = is_first && small_do(op_history, type, next, &after) &&
                  has_sequential_order(op_history, type, left & ~(1u << i), &after);
    }
    return is_done;
}

/* Assigns clients. Each sends requests sequentially, and stops after one without a response. */
static inline void draw_clients(struct op_history *op_history, struct rng *rng)
{
    const uint32_t count = op_history->operations.count;
    for (uint32_t i = 0; i < count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        operation->process = (uint32_t)rng_below(rng, 2);
        for (uint32_t j = 0; j < i; j++) {
            const struct op_history_operation *other = op_history_at(op_history, j);
            if (other->process == operation->process && other->finish > operation->start) {
                operation->process = 2 + i;
            }
        }
    }
}

static inline struct small_score lab_compare_sequential(enum small_type type, uint32_t histories)
{
    struct small_score score = {0};
    struct rng rng = rng_stream(1, small_names[type], 0, "sequential");
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < histories; i++) {
        const struct small_store empty = {0};
        const struct linearizability_options options = {
            .step_budget = 1000000, .initial = OP_HISTORY_NIL, .is_searched = i % 2 == 0};
        struct finding finding;
        uint32_t left = 0;
        finding_init(&finding);
        small_make(&op_history, type, &rng);
        if (type == SMALL_QUEUE) { /* else too few are violated */
            small_spoil(&op_history, &rng);
        }
        draw_clients(&op_history, &rng);
        for (uint32_t j = 0; j < op_history.operations.count; j++) {
            left |= (op_history_at(&op_history, j)->outcome == SQ_OUTCOME_FAIL ? 0u : 1u) << j;
        }
        sequential_judge(&op_history, &options, &finding);
        const bool is_kept = has_sequential_order(&op_history, type, left, &empty);
        score.valid += is_kept;
        score.wrong += is_kept != (finding.verdict == FINDING_NONE);
        finding_release(&finding);
    }
    op_history_release(&op_history);
    return score;
}

#endif
