/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits lists and sets into one register per element. A key's elements are ordered by their first
 * addition. Each read is compared with the elements added before it ended. One pass over them finds
 * the missing elements and each client's last element that is present. */
#include "analysis/history/element_registers.h"

#include "sim/base/arena.h"
#include "sim/base/hash.h"

#define ITEMS_MAX (UINT32_C(1) << 28)
#define NONE      UINT32_MAX

struct item {
    int64_t value;
    int64_t offset;  /* that its append was told; -1: not known */
    uint32_t key;    /* of the list */
    uint32_t adder;  /* the first operation that added it, or NONE */
    uint32_t next;   /* of its list */
    uint32_t sight;  /* 1 + the last step that found it */
    bool is_certain; /* its addition was acknowledged or observed */
    bool is_shared;  /* several operations may have added it */
};

struct whole {
    uint32_t kinds; /* of its steps, bits 1 << enum sq_step_kind */
    uint32_t first; /* item */
    uint32_t last;
};

struct taking {
    const struct op_history *from;
    struct op_history *to;
    struct arena arena;
    struct whole *wholes; /* by key */
    struct vec items;     /* struct item; each has the key of its index behind the others */
    struct map item_of;
    struct map seen; /* hash of a client and an item -> anything */
};

static uint32_t *find_kinds(const struct op_history *op_history, struct arena *arena)
{
    uint32_t *kinds = arena_alloc_array(arena, op_history->keys.count, sizeof(*kinds));
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        kinds[step->key] |= UINT32_C(1) << step->kind;
    }
    return kinds;
}

static bool is_whole(uint32_t kinds)
{
    const uint32_t adding = 1 << SQ_STEP_APPEND | 1 << SQ_STEP_INCLUDE;
    return (kinds & adding) != 0 && (kinds & ~(adding | 1 << SQ_STEP_LIST)) == 0;
}

bool element_registers_is_needed(const struct op_history *op_history)
{
    struct arena arena;
    arena_init(&arena);
    const uint32_t *kinds = find_kinds(op_history, &arena);
    bool is_needed = false;
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        is_needed = is_needed || is_whole(kinds[i]);
    }
    arena_release(&arena);
    return is_needed;
}

/* ---------------------------------------------------------------------------------------- items */

static struct item *item_at(const struct taking *taking, uint32_t index)
{
    return vec_at(&taking->items, index);
}

static uint32_t find_item(struct taking *taking, uint32_t key, int64_t value)
{
    uint64_t hash = hash_mix((uint64_t)value, key);
    const uint64_t *known;
    while ((known = map_find(&taking->item_of, hash)) != NULL) {
        const struct item *item = item_at(taking, (uint32_t)*known);
        if (item->key == key && item->value == value) {
            return (uint32_t)*known;
        }
        hash++;
    }
    const uint32_t index = taking->items.count;
    struct whole *whole = &taking->wholes[key];
    map_put(&taking->item_of, hash, index);
    vec_append(
        &taking->items,
        &(struct item){.value = value, .offset = -1, .key = key, .adder = NONE, .next = NONE});
    if (whole->first == NONE) {
        whole->first = index;
    } else {
        item_at(taking, whole->last)->next = index;
    }
    whole->last = index;
    return index;
}

/* Visits each step on a list. The first pass records the additions, and the second the
 * observations. */
static void find_items(struct taking *taking, bool has_adders)
{
    const struct op_history *from = taking->from;
    for (uint32_t i = 0; i < from->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(from, i);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(from, operation, j);
            if (!is_whole(taking->wholes[step->key].kinds)) {
                continue;
            }
            if (step->kind != SQ_STEP_LIST && !has_adders) {
                struct item *item = item_at(taking, find_item(taking, step->key, step->value));
                const bool had_failed =
                    item->adder == NONE ||
                    op_history_at(from, item->adder)->outcome == SQ_OUTCOME_FAIL;
                const bool has_failed = operation->outcome == SQ_OUTCOME_FAIL;
                item->is_shared = item->is_shared || (!had_failed && !has_failed);
                item->adder = item->adder == NONE || (had_failed && !has_failed) ? i : item->adder;
                item->is_certain = item->is_certain || operation->outcome == SQ_OUTCOME_OK;
                if (step->kind == SQ_STEP_APPEND && step->count == 1) {
                    item->offset = op_history_results(from, step)[0];
                }
            } else if (step->kind == SQ_STEP_LIST && has_adders &&
                       operation->outcome == SQ_OUTCOME_OK && step->count != OP_HISTORY_UNKNOWN) {
                for (uint32_t k = 0; k < step->count; k++) {
                    const int64_t value = op_history_results(from, step)[k];
                    item_at(taking, find_item(taking, step->key, value))->is_certain = true;
                }
            }
        }
    }
}

/* ---------------------------------------------------------------------------------------- steps */

/* A step of the newest operation, on a key by its index. Elements are never 0. */
static void add_step(const struct taking *taking, uint32_t kind, uint32_t key, int64_t value)
{
    struct op_history *to = taking->to;
    const bool is_read = kind == SQ_STEP_READ;
    struct op_history_step *step = vec_push(&to->steps);
    *step = (struct op_history_step){
        .kind = kind, .key = key, .value = is_read ? 0 : value, .count = OP_HISTORY_UNKNOWN};
    op_history_at(to, to->operations.count - 1)->step_count++;
    if (is_read) {
        op_history_set_results(to, step, &value, value != 0);
    }
}

static void tell_item(const struct taking *taking, uint32_t kind, uint32_t index, bool is_there)
{
    const struct item *item = item_at(taking, index);
    const int64_t value = item->value == 0 ? op_history_text(taking->to, "0") : item->value;
    if (!item->is_shared) {
        add_step(taking, kind, taking->from->keys.count + index, is_there ? value : 0);
    }
}

/* Records, for each client, the last of its elements that this list contains. */
static void tell_latest(struct taking *taking, const struct whole *whole, uint32_t sight)
{
    struct map latest; /* client -> item */
    map_init(&latest);
    for (uint32_t i = whole->first; i != NONE; i = item_at(taking, i)->next) {
        const struct item *item = item_at(taking, i);
        if (item->sight == sight && item->adder != NONE) {
            map_put(&latest, op_history_at(taking->from, item->adder)->process, i);
        }
    }
    for (uint32_t i = whole->first; i != NONE; i = item_at(taking, i)->next) {
        const struct item *item = item_at(taking, i);
        const uint64_t *last =
            item->adder == NONE
                ? NULL
                : map_find(&latest, op_history_at(taking->from, item->adder)->process);
        if (last != NULL && *last == i) {
            tell_item(taking, SQ_STEP_READ, i, true);
        }
    }
    map_release(&latest);
}

static bool reads_all(const struct op_history_step *step)
{
    return step->value <= 0 && step->other <= 0;
}

/* Was the item there for certain, as far as time goes, and is not in the list? A poll may return
 * fewer records than there are, so only an empty one shows that the log ends before its offset. */
static bool misses(const struct taking *taking, const struct op_history_operation *operation,
                   const struct op_history_step *step, uint32_t index, uint32_t sight)
{
    const struct item *item = item_at(taking, index);
    const bool is_in_range =
        reads_all(step) || (step->count == 0 && item->offset >= 0 && item->offset >= step->value);
    return is_in_range && item->sight != sight && item->is_certain && item->adder != NONE &&
           op_history_at(taking->from, item->adder)->start < operation->finish;
}

static void tell_list(struct taking *taking, const struct op_history_operation *operation,
                      const struct op_history_step *step)
{
    const struct op_history *from = taking->from;
    const struct whole *whole = &taking->wholes[step->key];
    const bool may_miss = reads_all(step) || step->count == 0;
    const uint32_t sight = (uint32_t)(step - (const struct op_history_step *)from->steps.items) + 1;
    for (uint32_t i = 0; i < step->count; i++) {
        const uint32_t index = find_item(taking, step->key, op_history_results(from, step)[i]);
        const uint64_t name = hash_mix(index, operation->process);
        item_at(taking, index)->sight = sight;
        if (map_find(&taking->seen, name) == NULL) {
            map_put(&taking->seen, name, 0);
            tell_item(taking, SQ_STEP_READ, index, true);
        }
    }
    bool is_missing = false;
    for (uint32_t i = whole->first; i != NONE && may_miss; i = item_at(taking, i)->next) {
        is_missing = is_missing || misses(taking, operation, step, i, sight);
    }
    if (!is_missing) {
        return;
    }
    tell_latest(taking, whole, sight);
    for (uint32_t i = whole->first; i != NONE; i = item_at(taking, i)->next) {
        if (misses(taking, operation, step, i, sight)) {
            tell_item(taking, SQ_STEP_READ, i, false);
        }
    }
}

static void tell_step(struct taking *taking, const struct op_history_operation *operation,
                      const struct op_history_step *step)
{
    if (!is_whole(taking->wholes[step->key].kinds)) {
        struct op_history_step *same = vec_push(&taking->to->steps);
        *same = *step;
        op_history_at(taking->to, taking->to->operations.count - 1)->step_count++;
        if (step->count != OP_HISTORY_UNKNOWN) {
            op_history_set_results(taking->to, same, op_history_results(taking->from, step),
                                   step->count);
        }
    } else if (step->kind != SQ_STEP_LIST) {
        const uint32_t item = find_item(taking, step->key, step->value);
        if (op_history_at(taking->from, item_at(taking, item)->adder) == operation) {
            tell_item(taking, SQ_STEP_WRITE, item, true);
        }
    } else if (operation->outcome == SQ_OUTCOME_OK && step->count != OP_HISTORY_UNKNOWN) {
        tell_list(taking, operation, step);
    }
}

static void copy_names(const struct taking *taking)
{
    for (uint32_t i = 0; i < taking->from->names.count; i++) {
        (void)op_history_text(taking->to, *(char **)vec_at(&taking->from->names, i));
    }
    for (uint32_t i = 0; i < taking->from->keys.count; i++) {
        vec_append(&taking->to->keys, vec_at(&taking->from->keys, i));
    }
    for (uint32_t i = 0; i < taking->items.count; i++) {
        vec_append(&taking->to->keys, vec_at(&taking->from->keys, item_at(taking, i)->key));
    }
}

void element_registers_make(const struct op_history *op_history, struct op_history *apart)
{
    struct taking taking = {.from = op_history, .to = apart};
    arena_init(&taking.arena);
    vec_init(&taking.items, sizeof(struct item), ITEMS_MAX);
    map_init(&taking.item_of);
    map_init(&taking.seen);
    const uint32_t *kinds = find_kinds(op_history, &taking.arena);
    taking.wholes =
        arena_alloc_array(&taking.arena, op_history->keys.count, sizeof(*taking.wholes));
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        taking.wholes[i] = (struct whole){.kinds = kinds[i], .first = NONE, .last = NONE};
    }
    find_items(&taking, false);
    find_items(&taking, true);
    apart->has_elements = true;
    copy_names(&taking);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        struct op_history_operation *same = vec_push(&apart->operations);
        *same = *operation;
        same->first_step = apart->steps.count;
        same->step_count = 0;
        for (uint32_t j = 0; j < operation->step_count; j++) {
            tell_step(&taking, operation, op_history_step_at(op_history, operation, j));
        }
    }
    vec_release(&taking.items);
    map_release(&taking.item_of);
    map_release(&taking.seen);
    arena_release(&taking.arena);
}
