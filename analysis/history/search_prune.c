/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks the remaining readers and possible writers of each value that is read or expected. If all
 * operations finish in their order, a second rule applies: no reader of a value that is written
 * only once may begin after the next write must have taken effect. */
#include "analysis/history/search_prune.h"

#include "sim/base/hash.h"

/* A value of a key that is read or expected. */
struct need {
    uint32_t readers;    /* that must still be placed */
    uint32_t writers;    /* that may still be */
    uint32_t origins;    /* writers in all, and one if it is there from the start */
    uint64_t last_start; /* of its readers */
};

struct wish {
    uint32_t key;
    int64_t value;
};

/* An operation that must be placed and writes a key. */
struct writer {
    uint32_t key;
    uint32_t play;
    uint64_t finish;
};

/* The writers of one key by finish time: writers[first .. end). All before `next` are placed. */
struct chain {
    uint32_t first;
    uint32_t end;
    uint32_t next;
};

/* Are reads, writes, comparisons and scans all that is done with the key? */
static bool is_plain(const struct search_prune *needs, uint32_t key)
{
    const uint32_t plain =
        1 << SQ_STEP_READ | 1 << SQ_STEP_WRITE | 1 << SQ_STEP_COMPARE | 1 << SQ_STEP_SCAN;
    return (needs->plays->machine->habits[key] & ~plain) == 0;
}

/* Returns NULL if no operation needs it. */
static struct need *need_of(const struct search_prune *needs, uint32_t key, int64_t value)
{
    const uint64_t *known =
        map_find(&needs->item_of, hash_mix((uint64_t)sequential_spec_plain(value), key));
    return known == NULL ? NULL : vec_at(&needs->items, (uint32_t)*known);
}

static void add_need(struct search_prune *needs, uint32_t key, int64_t value)
{
    if (need_of(needs, key, value) == NULL) {
        map_put(&needs->item_of, hash_mix((uint64_t)sequential_spec_plain(value), key),
                needs->items.count);
        vec_push(&needs->items);
    }
}

/* The index-th value that must be there for the step, and its key; false: there are no more. */
static bool need_at(const struct search_prune *needs, const struct search_op *play,
                    const struct op_history_step *step, uint32_t index, struct wish *wish)
{
    const struct op_history *op_history = needs->plays->machine->op_history;
    *wish = (struct wish){step->key, step->other};
    if (step->kind == SQ_STEP_COMPARE) {
        return index == 0;
    }
    if (!play->is_answered || step->count == OP_HISTORY_UNKNOWN ||
        (step->kind != SQ_STEP_READ && step->kind != SQ_STEP_SCAN)) {
        return false;
    }
    const int64_t *results = op_history_results(op_history, step);
    if (step->kind == SQ_STEP_READ) {
        wish->value = step->count > 0 ? results[0] : 0;
        return index == 0;
    }
    if (2 * (uint64_t)index + 1 >= step->count) {
        return false;
    }
    const uint64_t *key = map_find(&op_history->key_of, (uint64_t)results[2 * (size_t)index]);
    *wish = (struct wish){key == NULL ? step->key : (uint32_t)*key, results[2 * (size_t)index + 1]};
    return true;
}

void search_prune_collect(struct search_prune *needs)
{
    for (uint32_t i = 0; i < needs->plays->count; i++) {
        const struct search_op *play = search_op_at(needs->plays, i);
        const struct op_history_operation *operation = search_op_operation(needs->plays, play);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step =
                op_history_step_at(needs->plays->machine->op_history, operation, j);
            struct wish wish;
            for (uint32_t k = 0; need_at(needs, play, step, k, &wish); k++) {
                if (is_plain(needs, wish.key)) {
                    add_need(needs, wish.key, wish.value);
                }
            }
        }
    }
}

bool search_prune_nothing_of(const struct search_prune *needs, const struct op_history_step *step)
{
    return is_plain(needs, step->key) && (sequential_spec_only_looks(step->kind) ||
                                          need_of(needs, step->key, step->value) == NULL);
}

/* The operation is still to be placed, or is so no more (`by` -1). */
static void count_needs(struct search_prune *needs, const struct search_op *play, int by)
{
    const struct op_history_operation *operation = search_op_operation(needs->plays, play);
    for (uint32_t i = 0; i < operation->step_count && needs->items.count > 0; i++) {
        const struct op_history_step *step =
            op_history_step_at(needs->plays->machine->op_history, operation, i);
        struct wish wish;
        struct need *need = NULL;
        for (uint32_t j = 0; play->kind != PLAY_OPTION && need_at(needs, play, step, j, &wish);
             j++) {
            need = need_of(needs, wish.key, wish.value);
            if (need != NULL) {
                need->readers += (uint32_t)by;
                need->last_start = play->start > need->last_start ? play->start : need->last_start;
            }
        }
        if (step->kind == SQ_STEP_WRITE || step->kind == SQ_STEP_COMPARE) {
            need = need_of(needs, step->key, step->value);
            if (need != NULL) {
                need->writers += (uint32_t)by;
            }
        }
    }
}

static int compare_writers(const void *left, const void *right)
{
    const struct writer *a = left;
    const struct writer *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return a->finish < b->finish ? -1 : a->finish > b->finish;
}

/* Collects the writers of each value, in order. Call it after the needs are counted. */
static void collect_writers(struct search_prune *needs)
{
    const struct sequential_spec *machine = needs->plays->machine;
    for (uint32_t i = 0; i < needs->plays->count && needs->items.count > 0; i++) {
        const struct search_op *play = search_op_at(needs->plays, i);
        const struct op_history_operation *operation = search_op_operation(needs->plays, play);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step =
                op_history_step_at(machine->op_history, operation, j);
            if (play->kind == PLAY_CHANGE && !sequential_spec_only_looks(step->kind)) {
                vec_append(&needs->writers, &(struct writer){step->key, i, play->finish});
            }
        }
    }
    vec_sort(&needs->writers, compare_writers);
    for (uint32_t i = 0; i < needs->writers.count; i++) {
        const uint32_t key = ((struct writer *)vec_at(&needs->writers, i))->key;
        if (map_find(&needs->chain_of, key) == NULL) {
            struct need *start = need_of(needs, key, machine->cells[key].value);
            if (start != NULL) {
                start->origins++;
            }
            map_put(&needs->chain_of, key, needs->chains.count);
            vec_append(&needs->chains, &(struct chain){i, i, i});
        }
        ((struct chain *)vec_at(&needs->chains, needs->chains.count - 1))->end = i + 1;
    }
    for (uint32_t i = 0; i < needs->items.count; i++) {
        struct need *need = vec_at(&needs->items, i);
        need->origins += need->writers;
    }
}

static struct chain *chain_of(const struct search_prune *needs, uint32_t key)
{
    const uint64_t *known = map_find(&needs->chain_of, key);
    return known == NULL ? NULL : vec_at(&needs->chains, (uint32_t)*known);
}

/* The operation is no longer placed: its keys have one more to be written by. */
static void reopen_chains(struct search_prune *needs, const struct search_op *play)
{
    const struct op_history_operation *operation = search_op_operation(needs->plays, play);
    for (uint32_t i = 0; i < operation->step_count && play->kind == PLAY_CHANGE; i++) {
        const struct op_history_step *step =
            op_history_step_at(needs->plays->machine->op_history, operation, i);
        struct chain *chain =
            sequential_spec_only_looks(step->kind) ? NULL : chain_of(needs, step->key);
        while (chain != NULL && chain->next > chain->first &&
               ((struct writer *)vec_at(&needs->writers, chain->next - 1))->finish >=
                   play->finish) {
            chain->next--;
        }
    }
}

/* Is this value there too early: must another one be written after it, and yet before the last of
 * its readers begins? */
static bool is_early(const struct search_prune *needs, uint32_t key, const struct need *need)
{
    struct chain *chain = chain_of(needs, key);
    if (need->readers == 0 || need->origins != 1 || chain == NULL) {
        return false;
    }
    const struct writer *writers = needs->writers.items;
    while (chain->next < chain->end &&
           search_op_at(needs->plays, writers[chain->next].play)->is_placed) {
        chain->next++;
    }
    return chain->next < chain->end && writers[chain->next].finish < need->last_start;
}

bool search_prune_are_in_vain(const struct search_prune *needs, uint32_t changes)
{
    const struct sequential_spec *machine = needs->plays->machine;
    for (uint32_t i = changes; i < machine->changes.count && needs->items.count > 0; i++) {
        int64_t value;
        const uint32_t key = sequential_spec_replaced(machine, i, &value);
        const struct need *old = need_of(needs, key, value);
        const struct need *new = need_of(needs, key, machine->cells[key].value);
        if ((new != old && old != NULL && old->readers > 0 && old->writers == 0) ||
            (new != NULL && is_early(needs, key, new))) {
            return true;
        }
    }
    return false;
}

void search_prune_begin(struct search_prune *needs, bool has_time)
{
    for (uint32_t i = 0; i < needs->plays->count; i++) {
        count_needs(needs, search_op_at(needs->plays, i), 1);
    }
    if (has_time) {
        collect_writers(needs);
    }
}

void search_prune_on_place(struct search_prune *needs, const struct search_op *play)
{
    count_needs(needs, play, -1);
}

void search_prune_on_take_back(struct search_prune *needs, const struct search_op *play)
{
    count_needs(needs, play, 1);
    reopen_chains(needs, play);
}

void search_prune_init(struct search_prune *needs, const struct search_ops *plays)
{
    needs->plays = plays;
    vec_init(&needs->items, sizeof(struct need), SEARCH_OPS_MAX);
    map_init(&needs->item_of);
    vec_init(&needs->writers, sizeof(struct writer), SEARCH_OPS_MAX);
    vec_init(&needs->chains, sizeof(struct chain), SEARCH_OPS_MAX);
    map_init(&needs->chain_of);
}

void search_prune_release(struct search_prune *needs)
{
    vec_release(&needs->items);
    map_release(&needs->item_of);
    vec_release(&needs->writers);
    vec_release(&needs->chains);
    map_release(&needs->chain_of);
}
