/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The final-state checker. One pass records the additions to each key. A second records the takes
 * and compares the final reads with both. Each element is then checked for having been seen. */
#include "analysis/history/eventual.h"

#include "analysis/history/sequential_spec.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>
#include <stdlib.h>

#define ITEMS_MAX (UINT32_C(1) << 30)
#define NOBODY    UINT32_MAX

/* A value that was added to a list, or written. */
struct item {
    int64_t value;
    uint32_t key;
    uint32_t adder;  /* the first that may have done it */
    uint32_t adders; /* that may have */
    uint32_t taker;  /* the first certain take before the end, or NOBODY */
    uint32_t sight;  /* 1 + the last step that showed it in the end; 0: none */
    uint32_t sights; /* how many did */
    bool is_certain;
    bool is_gone; /* taken by whomever, before the end or later */
};

struct place {
    uint32_t kinds; /* bits 1 << enum sq_step_kind */
    uint32_t adder; /* the first that certainly added or wrote something, or NOBODY */
    uint32_t taken; /* most takes by operations with unknown outcomes */
    uint32_t last;  /* the final read of the whole value, or NOBODY */
    uint32_t looks; /* how many have read the whole list in the end, each perhaps of another node */
    __int128 sum;   /* of what was certainly added */
    __int128 less;  /* the most that may also have been subtracted */
    __int128 more;
};

struct settled {
    const struct op_history *op_history;
    struct finding *finding;
    struct place *places; /* by key */
    struct vec items;     /* struct item */
    struct map item_of;
    const struct map *repeated; /* may be NULL */
    uint32_t end;               /* the first operation that looks at it */
    uint64_t shared;            /* elements that two had taken */
};

static uint32_t bit(enum sq_step_kind kind)
{
    return UINT32_C(1) << (uint32_t)kind;
}

static uint64_t id_of(const struct settled *settled, uint32_t operation)
{
    return op_history_at(settled->op_history, operation)->id;
}

static void add_name(struct text *text, const struct settled *settled, int64_t value, uint32_t key)
{
    op_history_print_value(text, settled->op_history, value);
    text_add(text, " in key ");
    op_history_print_value(text, settled->op_history,
                           *(const int64_t *)vec_at(&settled->op_history->keys, key));
}

/* Returns NULL if no operation has added it. */
static struct item *find(const struct settled *settled, uint32_t key, int64_t value, uint64_t *hash)
{
    const uint64_t *index;
    *hash = hash_mix((uint64_t)value, key);
    while ((index = map_find(&settled->item_of, *hash)) != NULL) {
        struct item *item = vec_at(&settled->items, (uint32_t)*index);
        if (item->key == key && item->value == value) {
            return item;
        }
        (*hash)++;
    }
    return NULL;
}

/* ------------------------------------------------------------------------------- before the end */

static void add(struct settled *settled, uint32_t operation, const struct op_history_step *step)
{
    const bool is_certain = op_history_at(settled->op_history, operation)->outcome == SQ_OUTCOME_OK;
    struct place *place = &settled->places[step->key];
    uint64_t hash;
    struct item *item = find(settled, step->key, step->value, &hash);
    if (item == NULL) {
        map_put(&settled->item_of, hash, settled->items.count);
        vec_append(&settled->items, &(struct item){.value = step->value,
                                                   .key = step->key,
                                                   .adder = operation,
                                                   .taker = NOBODY});
        item = vec_at(&settled->items, settled->items.count - 1);
    }
    item->adders++;
    item->is_certain = item->is_certain || is_certain;
    place->adder = is_certain && place->adder == NOBODY ? operation : place->adder;
}

static void sum_up(struct settled *settled, uint32_t operation, const struct op_history_step *step)
{
    struct place *place = &settled->places[step->key];
    if (op_history_at(settled->op_history, operation)->outcome == SQ_OUTCOME_OK) {
        place->sum += step->value;
        place->adder = place->adder == NOBODY ? operation : place->adder;
    } else {
        *(step->value < 0 ? &place->less : &place->more) += step->value;
    }
}

/* Something is taken, before the end or in it. */
static void take(struct settled *settled, uint32_t operation, const struct op_history_step *step,
                 bool is_end)
{
    const struct op_history *op_history = settled->op_history;
    const enum sq_outcome outcome = op_history_at(op_history, operation)->outcome;
    struct place *place = &settled->places[step->key];
    if (outcome != SQ_OUTCOME_OK || step->count == OP_HISTORY_UNKNOWN) {
        place->taken += outcome != SQ_OUTCOME_FAIL;
        return;
    }
    for (uint32_t i = 0; i < step->count; i++) {
        const int64_t value = op_history_results(op_history, step)[i];
        uint64_t hash;
        struct item *item = find(settled, step->key, value, &hash);
        struct text *text = NULL;
        if (item == NULL) {
            text = finding_violate(settled->finding, "unexpected", operation, NOBODY);
        } else if (is_end && item->taker != NOBODY && item->adders == 1) {
            text = finding_violate(settled->finding, "back", item->taker, operation);
        }
        if (text != NULL) {
            text_printf(text, "#%" PRIu64 " removed ", id_of(settled, operation));
            add_name(text, settled, value, step->key);
            text_add(text, item == NULL ? ", which was never added" : ", but #");
        }
        if (text != NULL && item != NULL) {
            text_printf(text, "%" PRIu64 " had already removed it", id_of(settled, item->taker));
        }
        if (item != NULL) {
            settled->shared += !is_end && item->taker != NOBODY;
            item->taker = is_end || item->taker != NOBODY ? item->taker : operation;
            item->is_gone = true;
        }
    }
    if (is_end && step->count == 0) {
        place->last = operation;
    }
}

/* -------------------------------------------------------------------------------------- the end */

static bool is_whole_list(const struct op_history_step *step)
{
    return step->kind == SQ_STEP_LIST && step->value <= 0 && step->other == 0 &&
           step->count != OP_HISTORY_UNKNOWN;
}

static bool is_final(const struct settled *settled, uint32_t operation)
{
    return operation >= settled->end &&
           (settled->repeated == NULL || map_find(settled->repeated, operation) == NULL);
}

static void see_list(struct settled *settled, uint32_t operation, uint32_t index)
{
    const struct op_history *op_history = settled->op_history;
    const struct op_history_step *step = vec_at(&op_history->steps, index);
    for (uint32_t i = 0; i < step->count; i++) {
        const int64_t value = op_history_results(op_history, step)[i];
        uint64_t hash;
        struct item *item = find(settled, step->key, value, &hash);
        const bool is_again = item != NULL && item->sight == index + 1 && item->adders == 1;
        const bool is_back = item != NULL && item->taker != NOBODY && item->adders == 1;
        struct text *text =
            item == NULL ? finding_violate(settled->finding, "unexpected", operation, NOBODY)
            : is_again   ? finding_violate(settled->finding, "repeated", item->adder, operation)
            : is_back    ? finding_violate(settled->finding, "back", item->taker, operation)
                         : NULL;
        if (text != NULL) {
            text_printf(text, "final read #%" PRIu64 " found ", id_of(settled, operation));
            add_name(text, settled, value, step->key);
            text_add(text, item == NULL ? ", which was never added"
                           : is_again   ? " twice"
                                        : ", which had been removed");
        }
        if (item != NULL) {
            item->sights += item->sight != index + 1;
            item->sight = index + 1;
        }
    }
    settled->places[step->key].last = operation;
    settled->places[step->key].looks++;
}

static void see_sum(struct settled *settled, uint32_t operation, const struct op_history_step *step)
{
    const struct place *place = &settled->places[step->key];
    const int64_t value =
        step->count == 0 || *op_history_results(settled->op_history, step) == OP_HISTORY_NIL
            ? 0
            : *op_history_results(settled->op_history, step);
    settled->finding->compared++;
    if (value >= place->sum + place->less && value <= place->sum + place->more) {
        return;
    }
    struct text *text = finding_violate(settled->finding, "wrong-sum", operation, place->adder);
    if (text != NULL) {
        text_printf(text, "final read #%" PRIu64 " returned ", id_of(settled, operation));
        add_name(text, settled, value, step->key);
        text_printf(text, ", but the acknowledged increments total %" PRId64 "",
                    (int64_t)place->sum);
        if (place->less != 0 || place->more != 0) {
            text_printf(text, ", and those with unknown outcome add %" PRId64 " to %" PRId64 "",
                        (int64_t)place->less, (int64_t)place->more);
        }
    }
}

static void see_value(struct settled *settled, uint32_t operation,
                      const struct op_history_step *step)
{
    const struct place *place = &settled->places[step->key];
    const int64_t value =
        step->count == 0 ? OP_HISTORY_NIL : *op_history_results(settled->op_history, step);
    const bool is_nothing = value == OP_HISTORY_NIL;
    uint64_t hash;
    settled->finding->compared++;
    if ((is_nothing && place->adder == NOBODY) || find(settled, step->key, value, &hash) != NULL) {
        return;
    }
    struct text *text = finding_violate(settled->finding, is_nothing ? "lost" : "unexpected",
                                        operation, is_nothing ? place->adder : NOBODY);
    if (text != NULL) {
        text_printf(text, "final read #%" PRIu64 " returned ", id_of(settled, operation));
        add_name(text, settled, value, step->key);
        text_add(text,
                 is_nothing ? ", although a value had been written" : ", which was never written");
    }
}

static void look(struct settled *settled, uint32_t operation, uint32_t index)
{
    const struct op_history_step *step = vec_at(&settled->op_history->steps, index);
    const uint32_t kinds = settled->places[step->key].kinds;
    if (op_history_at(settled->op_history, operation)->outcome != SQ_OUTCOME_OK ||
        step->count == OP_HISTORY_UNKNOWN) {
        return;
    }
    if (is_whole_list(step)) {
        see_list(settled, operation, index);
    } else if (step->kind == SQ_STEP_READ && (kinds & bit(SQ_STEP_ADD)) != 0) {
        see_sum(settled, operation, step);
    } else if (step->kind == SQ_STEP_READ) {
        see_value(settled, operation, step);
    }
}

static bool has_value(const struct op_history *op_history, const struct op_history_step *step,
                      int64_t value)
{
    uint32_t at = 0;
    while (at < step->count && op_history_results(op_history, step)[at] != value) {
        at++;
    }
    return at < step->count;
}

/* Returns a final read of the list that lacks the element. */
static uint32_t who_missed(const struct settled *settled, const struct item *item)
{
    const struct op_history *op_history = settled->op_history;
    for (uint32_t i = settled->end; i < op_history->operations.count; i++) {
        const struct op_history_operation *at = op_history_at(op_history, i);
        for (uint32_t j = 0; j < at->step_count && at->outcome == SQ_OUTCOME_OK; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, at, j);
            if (step->key == item->key && is_final(settled, i) && is_whole_list(step) &&
                !has_value(op_history, step, item->value)) {
                return i;
            }
        }
    }
    return settled->places[item->key].last;
}

/* Every element that was certainly added must be in all final reads, or have been taken. */
static void find_lost(struct settled *settled)
{
    for (uint32_t i = 0; i < settled->items.count; i++) {
        const struct item *item = vec_at(&settled->items, i);
        struct place *place = &settled->places[item->key];
        const bool is_list = (place->kinds & (bit(SQ_STEP_APPEND) | bit(SQ_STEP_INCLUDE))) != 0;
        if (!is_list || !item->is_certain || place->last == NOBODY) {
            continue;
        }
        settled->finding->compared++;
        if (item->is_gone || (item->sights > 0 && item->sights == place->looks)) {
            continue;
        }
        if (place->taken > 0) {
            place->taken--;
            continue;
        }
        if (settled->finding->verdict != FINDING_VIOLATED && !settled->finding->allows_others) {
            const uint32_t reader = who_missed(settled, item);
            struct text *text = finding_violate(settled->finding, "lost", item->adder, reader);
            text_printf(text, "#%" PRIu64 " added ", id_of(settled, item->adder));
            add_name(text, settled, item->value, item->key);
            text_printf(text, ", it was never removed, but final read #%" PRIu64 " did not find it",
                        id_of(settled, reader));
        }
    }
}

/* ---------------------------------------------------------------------------------------- steps */

/* Does each kind of steps on the key leave the others their meaning? */
static bool is_judged(uint32_t kinds)
{
    const uint32_t list =
        bit(SQ_STEP_APPEND) | bit(SQ_STEP_INCLUDE) | bit(SQ_STEP_LIST) | bit(SQ_STEP_TAKE);
    const uint32_t counter = bit(SQ_STEP_READ) | bit(SQ_STEP_ADD);
    const uint32_t value = bit(SQ_STEP_READ) | bit(SQ_STEP_WRITE) | bit(SQ_STEP_COMPARE);
    return (kinds & ~list) == 0 || (kinds & ~counter) == 0 || (kinds & ~value) == 0;
}

/* Additions are processed first, because a take may start before the addition. */
static void go_through(struct settled *settled, uint32_t end, bool is_adding)
{
    const struct op_history *op_history = settled->op_history;
    const uint32_t adding =
        bit(SQ_STEP_WRITE) | bit(SQ_STEP_COMPARE) | bit(SQ_STEP_APPEND) | bit(SQ_STEP_INCLUDE);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *at = op_history_at(op_history, i);
        for (uint32_t j = 0; j < at->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, at, j);
            const bool may_be = at->outcome != SQ_OUTCOME_FAIL;
            if (!is_judged(settled->places[step->key].kinds)) {
                continue;
            }
            if (is_adding && may_be && step->kind == SQ_STEP_ADD) {
                sum_up(settled, i, step);
            } else if (is_adding && may_be && (adding >> step->kind & 1) != 0) {
                add(settled, i, step);
            } else if (!is_adding && step->kind == SQ_STEP_TAKE) {
                take(settled, i, step, i >= end);
            } else if (!is_adding && is_final(settled, i)) {
                look(settled, i, at->first_step + j);
            }
        }
    }
}

void eventual_judge(const struct op_history *op_history, uint32_t end, const struct map *repeated,
                    struct finding *finding)
{
    struct settled settled = {
        .op_history = op_history, .finding = finding, .end = end, .repeated = repeated};
    settled.places = calloc((size_t)op_history->keys.count + 1, sizeof(*settled.places));
    if (settled.places == NULL) {
        machine_refused("out of memory (history of %u keys)", op_history->keys.count);
    }
    vec_init(&settled.items, sizeof(struct item), ITEMS_MAX);
    map_init(&settled.item_of);
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        settled.places[i].adder = NOBODY;
        settled.places[i].last = NOBODY;
    }
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        settled.places[step->key].kinds |= UINT32_C(1) << step->kind;
    }
    go_through(&settled, end, true);
    go_through(&settled, end, false);
    find_lost(&settled);
    if (finding->verdict == FINDING_NONE) {
        text_printf(&finding->text,
                    "elements present at the end: %" PRIu64
                    "; dequeued on both sides of a partition: %" PRIu64,
                    finding->compared, settled.shared);
    }
    vec_release(&settled.items);
    map_release(&settled.item_of);
    free(settled.places);
}
