/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Random histories of a value that several replicas update and merge, including criss-cross merges.
 * They are compared with an operation-based model, which knows only the set of updates that each
 * state has seen. */
#ifndef SQUALL_TESTS_UNIT_MERGE_LAB_H
#define SQUALL_TESTS_UNIT_MERGE_LAB_H

#include "models/merging/merge/merge.h"
#include "sim/base/base.h"
#include "sim/base/rng.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MERGE_LAB_REPLICAS 4
#define MERGE_LAB_UPDATES  64 /* a bit each */
#define MERGE_LAB_COMMITS  512
#define MERGE_LAB_ACTIONS  90

/* -------------------------------------------------------------------------- a node that allocates
 */

static int64_t merge_lab_blocks;

static inline void *merge_lab_realloc(struct sq_env *, void *pointer, size_t size)
{
    merge_lab_blocks += pointer == NULL;
    void *block = realloc(pointer, size);
    ASSERT(block != NULL);
    return block;
}

static inline void *merge_lab_alloc(struct sq_env *env, size_t size)
{
    return merge_lab_realloc(env, NULL, size == 0 ? 1 : size);
}

static inline void merge_lab_free(struct sq_env *, void *pointer)
{
    merge_lab_blocks -= pointer != NULL;
    free(pointer);
}

static const struct sq_mem_ops merge_lab_mem = {
    .alloc = merge_lab_alloc, .realloc = merge_lab_realloc, .free = merge_lab_free};

static char merge_lab_broken[128]; /* message of the last violated invariant */

static inline void merge_lab_always(struct sq_env *, bool holds, const char *name, const char *text)
{
    if (!holds) {
        snprintf(merge_lab_broken, sizeof(merge_lab_broken), "%s: %s", name, text);
    }
}

static const struct sq_trace_ops merge_lab_trace = {.always = merge_lab_always};
static struct sq_env merge_lab_env = {.mem = &merge_lab_mem, .trace = &merge_lab_trace};

/* --------------------------------------------------------------------------------------- histories
 */

struct lab_update {
    struct sq_step step;
    uint64_t seen;  /* updates that its replica had seen */
    uint64_t taken; /* by a `take` */
};

struct lab_commit {
    char *state;
    size_t size;
    uint64_t seen;
    uint64_t ancestors[MERGE_LAB_COMMITS / 64]; /* and itself */
};

struct merge_lab {
    const struct merge_type *type;
    struct rng rng;
    struct lab_update updates[MERGE_LAB_UPDATES];
    uint32_t update_count;
    struct lab_commit commits[MERGE_LAB_COMMITS];
    uint32_t commit_count;
    uint32_t heads[MERGE_LAB_REPLICAS];
    uint64_t conflicts;
    const char *fault; /* the first violated law */
};

static inline void lab_blame(struct merge_lab *lab, bool holds, const char *fault)
{
    if (!holds && lab->fault == NULL) {
        lab->fault = fault;
    }
}

static inline struct merge_bytes lab_state(const struct merge_lab *lab, uint32_t commit)
{
    return (struct merge_bytes){lab->commits[commit].state, lab->commits[commit].size};
}

static inline bool lab_equal(struct merge_bytes left, struct merge_bytes right)
{
    return left.size == right.size &&
           (left.size == 0 || memcmp(left.data, right.data, left.size) == 0);
}

static inline bool lab_has_ancestor(const struct merge_lab *lab, uint32_t commit, uint32_t ancestor)
{
    return (lab->commits[commit].ancestors[ancestor / 64] >> ancestor % 64 & 1) != 0;
}

/* Takes the buffer's memory. A virtual commit, made only for a merge, is never an ancestor. */
static inline uint32_t lab_commit(struct merge_lab *lab, struct merge_buffer *state, uint32_t left,
                                  uint32_t right, bool is_virtual)
{
    ASSERT(lab->commit_count < MERGE_LAB_COMMITS);
    const uint32_t index = lab->commit_count++;
    struct lab_commit *commit = &lab->commits[index];
    commit->state = state->data;
    commit->size = state->size;
    commit->seen = lab->commits[left].seen | lab->commits[right].seen;
    for (uint32_t i = 0; i < ARRAY_COUNT(commit->ancestors); i++) {
        commit->ancestors[i] = lab->commits[left].ancestors[i] | lab->commits[right].ancestors[i];
    }
    if (!is_virtual) {
        commit->ancestors[index / 64] |= UINT64_C(1) << index % 64;
    }
    return index;
}

/* ------------------------------------------------------------------- what the operations demand */

/* True if the update was seen, is not a take, and was not undone by a later update that saw it. */
static inline bool lab_stands(const struct merge_lab *lab, uint64_t seen, uint32_t index)
{
    const struct lab_update *update = &lab->updates[index];
    if ((seen >> index & 1) == 0 || update->step.kind == SQ_STEP_TAKE) {
        return false;
    }
    for (uint32_t i = 0; i < lab->update_count; i++) {
        const struct lab_update *later = &lab->updates[i];
        const bool undoes = later->step.kind == SQ_STEP_TAKE ? later->taken == update->step.value
                                                             : later->step.kind == SQ_STEP_WRITE;
        if ((seen >> i & 1) != 0 && later->step.key == update->step.key && undoes &&
            (later->seen >> index & 1) != 0) {
            return false;
        }
    }
    return true;
}

/* True if the words are exactly the surviving values, each once. */
static inline bool lab_holds_all(const struct merge_lab *lab, uint64_t seen, uint64_t key,
                                 const struct merge_buffer *words)
{
    const uint64_t *values = (const uint64_t *)(const void *)words->data;
    const uint32_t count = (uint32_t)(words->size / sizeof(*values));
    uint32_t found = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool stands = false;
        for (uint32_t j = 0; j < lab->update_count; j++) {
            stands =
                stands || (lab->updates[j].step.key == key &&
                           lab->updates[j].step.value == values[i] && lab_stands(lab, seen, j));
        }
        for (uint32_t j = 0; j < i; j++) {
            stands = stands && values[j] != values[i];
        }
        found += stands;
    }
    for (uint32_t j = 0; j < lab->update_count; j++) {
        bool is_there = lab->updates[j].step.key != key || !lab_stands(lab, seen, j);
        for (uint32_t i = 0; i < count && !is_there; i++) {
            is_there = values[i] == lab->updates[j].step.value;
        }
        if (!is_there) {
            return false;
        }
    }
    return found == count;
}

/* True if no element of a log or queue precedes one that its writer had seen. */
static inline bool lab_keeps_causes(const struct merge_lab *lab, const struct merge_buffer *words)
{
    const uint64_t *values = (const uint64_t *)(const void *)words->data;
    const uint32_t count = (uint32_t)(words->size / sizeof(*values));
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t j = i + 1; j < count; j++) {
            /* Values of lists are the numbers of their updates, from 1. */
            if ((lab->updates[values[i] - 1].seen >> (values[j] - 1) & 1) != 0) {
                return false;
            }
        }
    }
    return true;
}

static inline bool lab_sums_up(const struct merge_lab *lab, uint64_t seen, uint64_t key,
                               const struct merge_buffer *words)
{
    uint64_t sum = 0;
    uint64_t value = 0;
    for (uint32_t i = 0; i < lab->update_count; i++) {
        sum += (seen >> i & 1) != 0 && lab->updates[i].step.key == key ? lab->updates[i].step.value
                                                                       : 0;
    }
    memcpy(&value, words->size == 0 ? (const void *)&value : words->data, sizeof(value));
    return value == sum;
}

/* All texts of a register, whose reads show one only. */
static inline void lab_read_register(struct merge_bytes state, struct merge_buffer *words)
{
    struct merge_bytes text;
    while (merge_next_text(&state, &text)) {
        char digits[24];
        snprintf(digits, sizeof(digits), "%.*s", (int)text.size, (const char *)text.data);
        const uint64_t value = strtoull(digits, NULL, 10);
        bool is_new = true;
        for (size_t at = 0; at < words->size; at += sizeof(value)) {
            is_new = is_new && memcmp(words->data + at, &value, sizeof(value)) != 0;
        }
        if (is_new) {
            merge_buffer_append_word(words, value);
        }
    }
}

/* In a tree, the type of each key. */
static const char *const lab_tree_types[] = {"counter", "queue", "set", "log"};

static inline void lab_judge(struct merge_lab *lab, uint32_t commit)
{
    const bool is_tree = strcmp(lab->type->name, "tree") == 0;
    const uint64_t seen = lab->commits[commit].seen;
    struct merge_buffer none = {.env = &merge_lab_env};
    for (uint64_t key = 0; key < (is_tree ? ARRAY_COUNT(lab_tree_types) : 1); key++) {
        const char *type = is_tree ? lab_tree_types[key] : lab->type->name;
        const bool is_counter = strcmp(type, "counter") == 0;
        struct merge_buffer words = {.env = &merge_lab_env};
        const struct merge_update look = {
            .step = {.kind = is_counter ? SQ_STEP_READ : SQ_STEP_LIST, .key = key}};
        if (strcmp(type, "register") == 0) {
            lab_read_register(lab_state(lab, commit), &words);
        } else {
            lab_blame(lab, lab->type->apply(&none, &words, lab_state(lab, commit), &look) == SQ_OK,
                      "a state can be read");
        }
        lab_blame(lab,
                  is_counter ? lab_sums_up(lab, seen, key, &words)
                             : lab_holds_all(lab, seen, key, &words),
                  "nothing is lost, repeated or back");
        lab_blame(lab,
                  (strcmp(type, "log") != 0 && strcmp(type, "queue") != 0) || lab->fault != NULL ||
                      lab_keeps_causes(lab, &words),
                  "no effect before its cause");
        merge_buffer_release(&words);
    }
    lab_blame(lab, none.size == 0, "looking changes nothing");
}

/* ---------------------------------------------------------------------------------------- merges
 */

static inline uint32_t lab_merge(struct merge_lab *lab, uint32_t left, uint32_t right,
                                 bool is_virtual);

/* The merge base: the merge of the nearest common ancestors. */
static inline uint32_t lab_base(struct merge_lab *lab, uint32_t left, uint32_t right)
{
    uint32_t base = 0; /* the first commit is everybody's ancestor */
    for (uint32_t i = 1; i < MERGE_LAB_COMMITS; i++) {
        bool is_nearest = lab_has_ancestor(lab, left, i) && lab_has_ancestor(lab, right, i);
        for (uint32_t j = i + 1; j < MERGE_LAB_COMMITS && is_nearest; j++) {
            is_nearest = !lab_has_ancestor(lab, left, j) || !lab_has_ancestor(lab, right, j) ||
                         !lab_has_ancestor(lab, j, i);
        }
        if (is_nearest) {
            base = base == 0 ? i : lab_merge(lab, base, i, true);
        }
    }
    return base;
}

static inline struct merge_buffer lab_merge_states(struct merge_lab *lab, struct merge_bytes old,
                                                   struct merge_bytes left,
                                                   struct merge_bytes right)
{
    struct merge_buffer out = {.env = &merge_lab_env};
    const enum merge_outcome outcome = merge_lawfully(lab->type, &out, old, left, right);
    lab_blame(lab, outcome != MERGE_MALFORMED, "states are well-formed");
    lab_blame(lab, (outcome == MERGE_CONFLICT) == (out.conflicts > 0), "conflicts are counted");
    lab_blame(lab, merge_lab_broken[0] == 0, merge_lab_broken);
    lab_blame(lab,
              outcome != MERGE_SAME || lab_equal(merge_buffer_bytes(&out), left) ||
                  lab_equal(merge_buffer_bytes(&out), right),
              "the same is one of the sides");
    lab->conflicts += out.conflicts;
    return out;
}

static inline uint32_t lab_merge(struct merge_lab *lab, uint32_t left, uint32_t right,
                                 bool is_virtual)
{
    const struct merge_bytes old = lab_state(lab, lab_base(lab, left, right));
    const struct merge_bytes one = lab_state(lab, left);
    const struct merge_bytes other = lab_state(lab, right);
    struct merge_buffer out = lab_merge_states(lab, old, one, other);
    const struct merge_bytes merged = merge_buffer_bytes(&out);
    const uint32_t commit = lab_commit(lab, &out, left, right, is_virtual);
    lab_judge(lab, commit);
    for (uint32_t i = 0; i < commit && lab->type->is_order_free; i++) {
        lab_blame(lab,
                  lab->commits[i].seen != lab->commits[commit].seen ||
                      lab_equal(lab_state(lab, i), merged),
                  "equal updates make equal states");
    }
    return commit;
}

/* --------------------------------------------------------------------------------------- updates
 */

/* A word of the list that the value is; 0: it is empty. */
static inline uint64_t lab_pick(struct merge_lab *lab, struct merge_bytes state, uint64_t key)
{
    struct merge_buffer none = {.env = &merge_lab_env};
    struct merge_buffer words = {.env = &merge_lab_env};
    const struct merge_update look = {.step = {.kind = SQ_STEP_LIST, .key = key}};
    uint64_t word = 0;
    (void)lab->type->apply(&none, &words, state, &look);
    if (words.size > 0) {
        memcpy(&word, words.data + rng_below(&lab->rng, words.size / 8) * 8, sizeof(word));
    }
    merge_buffer_release(&words);
    return word;
}

static inline struct sq_step lab_draw(struct merge_lab *lab, struct merge_bytes state)
{
    const uint64_t unique = lab->update_count; /* of this one, from 1 */
    const bool is_tree = strcmp(lab->type->name, "tree") == 0;
    const uint64_t key = is_tree ? rng_below(&lab->rng, ARRAY_COUNT(lab_tree_types)) : 0;
    const char *type = is_tree ? lab_tree_types[key] : lab->type->name;
    const bool takes = rng_below(&lab->rng, 5) < 2;
    if (strcmp(type, "counter") == 0) {
        return (struct sq_step){SQ_STEP_ADD, 0, key, rng_below(&lab->rng, 7) - 3, 0};
    }
    if (strcmp(type, "register") == 0) {
        return (struct sq_step){SQ_STEP_WRITE, 0, key, 1 + rng_below(&lab->rng, 5), 0};
    }
    if (takes && strcmp(type, "log") != 0) {
        const bool is_first = strcmp(type, "queue") == 0;
        return (struct sq_step){SQ_STEP_TAKE, 0, key, is_first ? 0 : lab_pick(lab, state, key), 0};
    }
    if (strcmp(type, "set") == 0) {
        return (struct sq_step){SQ_STEP_INCLUDE, 0, key, 1 + rng_below(&lab->rng, 4), 0};
    }
    const bool is_inside = strcmp(type, "rope") == 0 && rng_below(&lab->rng, 2) == 0;
    return (struct sq_step){SQ_STEP_APPEND, 0, key, unique,
                            is_inside ? lab_pick(lab, state, key) : 0};
}

/* Chooses the next update, or a client's retry of one that another replica has applied and this one
 * has not seen. Only log entries are retried, because a retry could restore a taken element. */
static inline uint32_t lab_original(struct merge_lab *lab, uint64_t seen)
{
    if (strcmp(lab->type->name, "log") == 0 && rng_below(&lab->rng, 5) == 0) {
        for (uint32_t i = 0; i < lab->update_count; i++) {
            if ((seen >> i & 1) == 0 && lab->updates[i].step.value == i + 1) {
                return i;
            }
        }
    }
    return lab->update_count;
}

static inline uint32_t lab_update(struct merge_lab *lab, uint32_t replica)
{
    const uint32_t head = lab->heads[replica];
    const struct merge_bytes state = lab_state(lab, head);
    const uint64_t seen = lab->commits[head].seen;
    const uint32_t original = lab_original(lab, seen);
    const uint32_t index = lab->update_count++;
    struct lab_update *done = &lab->updates[index];
    if (original == index) {
        *done = (struct lab_update){.step = lab_draw(lab, state), .seen = seen};
    } else {
        lab->updates[original].seen &= seen;
        *done = lab->updates[original];
    }
    struct merge_update update = {
        .step = done->step, .session = original % 3, .sequence = original};
    /* In a tree, `append` makes a queue unless there is something else. */
    if (strcmp(lab->type->name, "tree") == 0) {
        update.type = merge_type_find(lab_tree_types[update.step.key]);
    }
    struct merge_buffer out = {.env = &merge_lab_env};
    struct merge_buffer answer = {.env = &merge_lab_env};
    lab_blame(lab, lab->type->apply(&out, &answer, state, &update) == SQ_OK, "updates are applied");
    if (update.step.kind == SQ_STEP_TAKE && answer.size > 0) {
        memcpy(&done->taken, answer.data, sizeof(done->taken));
    }
    merge_buffer_release(&answer);
    const uint32_t commit = lab_commit(lab, &out, head, head, false);
    lab->commits[commit].seen |= UINT64_C(1) << index;
    lab_judge(lab, commit);
    return commit;
}

/* --------------------------------------------------------------------------------- whole histories
 */

static inline void lab_act(struct merge_lab *lab)
{
    const uint32_t one = (uint32_t)rng_below(&lab->rng, MERGE_LAB_REPLICAS);
    const uint32_t other =
        (one + 1 + (uint32_t)rng_below(&lab->rng, MERGE_LAB_REPLICAS - 1)) % MERGE_LAB_REPLICAS;
    const uint64_t action = rng_below(&lab->rng, 10);
    const uint32_t ours = lab->heads[one];
    const uint32_t theirs = lab->heads[other];
    if (action < 7 && lab->update_count < MERGE_LAB_UPDATES) {
        lab->heads[one] = lab_update(lab, one);
    } else if (lab_has_ancestor(lab, ours, theirs)) {
        lab->heads[other] = ours;
    } else if (lab_has_ancestor(lab, theirs, ours)) {
        lab->heads[one] = theirs;
    } else {
        lab->heads[one] = lab_merge(lab, ours, theirs, false);
        if (action == 9) { /* both merge before they hear of it */
            lab->heads[other] = lab_merge(lab, theirs, ours, false);
        }
    }
}

/* All heads as one state, merged one after another from `first` on. */
static inline uint32_t lab_gather(struct merge_lab *lab, uint32_t first)
{
    uint32_t all = lab->heads[first];
    for (uint32_t i = 1; i < MERGE_LAB_REPLICAS; i++) {
        all = lab_merge(lab, all, lab->heads[(first + i) % MERGE_LAB_REPLICAS], false);
    }
    return all;
}

/* The law that a history broke, or NULL. */
static inline const char *merge_lab_run(const struct merge_type *type, uint64_t seed,
                                        uint64_t *conflicts)
{
    struct merge_lab *lab = calloc(1, sizeof(*lab));
    ASSERT(lab != NULL);
    const int64_t blocks = merge_lab_blocks;
    struct merge_buffer none = {.env = &merge_lab_env};
    lab->type = type;
    merge_lab_broken[0] = '\0';
    lab->rng = rng_keyed(seed, 0, 0, 0);
    (void)lab_commit(lab, &none, 0, 0, false);
    for (uint32_t i = 0; i < MERGE_LAB_ACTIONS && lab->fault == NULL; i++) {
        lab_act(lab);
    }
    for (uint32_t i = 0; i < MERGE_LAB_REPLICAS && lab->fault == NULL; i++) {
        (void)lab_gather(lab, i);
    }
    const char *fault = lab->fault;
    *conflicts += lab->conflicts;
    for (uint32_t i = 0; i < lab->commit_count; i++) {
        merge_lab_free(&merge_lab_env, lab->commits[i].state);
    }
    free(lab);
    return fault != NULL || merge_lab_blocks == blocks ? fault : "all memory is released";
}

#endif
