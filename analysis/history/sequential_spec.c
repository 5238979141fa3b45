/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model store. One store serves the whole history and is changed in place, with an undo log, so
 * a step's cost does not depend on the store's size. The state's fingerprint is the sum over all
 * keys of a hash of (key, value, list). A list's hash is a polynomial of its elements modulo 2^61 -
 * 1, which is updated on an append or a removal from the front. A set's hash is a sum. Two
 * different states collide with a probability of at most 2^-50.
 *
 * Reads of a list or set fix the positions of its elements in advance. An element at position 5 was
 * appended when the list had five. An element in a set of nine but in no set of seven was the
 * eighth or ninth. Unobserved elements come after all observed ones. Without this, the search would
 * detect a wrong order only at the read, too late to find the mistake. */
#include "analysis/history/sequential_spec.h"

#include "sim/base/hash.h"

#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX (UINT32_C(1) << 30)
#define NOTHING   UINT32_MAX
#define PRIME     ((UINT64_C(1) << 61) - 1)
#define BASE      UINT64_C(0x1b873593cc9e2d51)
/* A habit besides the kinds: lists are read in parts. */
#define PARTLY UINT32_C(1)

struct element {
    int64_t value;
    uint32_t key;
    uint32_t step_count; /* that bring it */
    uint32_t copies;     /* in the list now */
    uint32_t lowest;     /* it came when the list had from lowest to highest elements */
    uint32_t highest;
    bool is_seen;
    bool is_wanted; /* by a list that need not be explained */
};

struct change {
    struct sequential_spec_cell cell; /* before */
    uint64_t print;
    uint32_t key;
    uint32_t element; /* that came or went; NOTHING: none */
    int32_t copies;   /* of it, more than before */
};

static void *zeros(uint32_t count, size_t size)
{
    void *memory = calloc((size_t)count + 1, size);
    if (memory == NULL) {
        machine_refused("out of memory (history of %u)", count);
    }
    return memory;
}

static const struct op_history_step *step_at(const struct sequential_spec *machine, uint32_t step)
{
    return vec_at(&machine->op_history->steps, step);
}

/* -------------------------------------------------------------------------------------- numbers */

static uint64_t times(uint64_t left, uint64_t right)
{
    const unsigned __int128 product = (unsigned __int128)left * right;
    const uint64_t sum = (uint64_t)(product & PRIME) + (uint64_t)(product >> 61);
    return sum >= PRIME ? sum - PRIME : sum;
}

static uint64_t plus(uint64_t left, uint64_t right)
{
    const uint64_t sum = left + right;
    return sum >= PRIME ? sum - PRIME : sum;
}

static uint64_t print_of(int64_t value)
{
    return hash_mix((uint64_t)value, UINT64_C(0x8ebc6af09c88c6e3)) % PRIME;
}

/* BASE to the power of `exponent`. */
static uint64_t power_of(struct sequential_spec *machine, uint32_t exponent)
{
    while (machine->powers.count <= exponent) {
        const uint32_t count = machine->powers.count;
        const uint64_t next =
            count == 0 ? 1 : times(*(uint64_t *)vec_at(&machine->powers, count - 1), BASE);
        vec_append(&machine->powers, &next);
    }
    return *(uint64_t *)vec_at(&machine->powers, exponent);
}

static uint64_t mark_of(uint32_t key, const struct sequential_spec_cell *cell)
{
    const uint64_t list = hash_mix(cell->list, cell->end - cell->first);
    return hash_mix(hash_mix((uint64_t)sequential_spec_plain(cell->value), list), key);
}

/* ----------------------------------------------------------------------------------------- keys */

bool sequential_spec_is_look(const struct op_history *op_history,
                             const struct op_history_operation *operation)
{
    bool is_look = true;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        is_look = is_look &&
                  sequential_spec_only_looks(op_history_step_at(op_history, operation, i)->kind);
    }
    return is_look;
}

uint64_t sequential_spec_family(const struct op_history *op_history, uint32_t key, int64_t *number)
{
    const int64_t value = *(int64_t *)vec_at(&op_history->keys, key);
    *number = value;
    if (value < OP_HISTORY_TEXTS) {
        return 0;
    }
    const char *name = *(char **)vec_at(&op_history->names, (uint32_t)(value - OP_HISTORY_TEXTS));
    const char *slash = strrchr(name, '/');
    if (slash == NULL) {
        return 1;
    }
    *number = strtoll(slash + 1, NULL, 10);
    return hash_bytes(name, (size_t)(slash - name));
}

struct ranked_key {
    uint64_t family;
    int64_t number;
    uint32_t key;
};

static int compare_keys(const void *left, const void *right)
{
    const struct ranked_key *a = left;
    const struct ranked_key *b = right;
    if (a->family != b->family) {
        return a->family < b->family ? -1 : 1;
    }
    return a->number < b->number ? -1 : a->number > b->number;
}

static void rank_keys(struct sequential_spec *machine)
{
    const uint32_t count = machine->op_history->keys.count;
    struct ranked_key *keys = zeros(count, sizeof(*keys));
    for (uint32_t i = 0; i < count; i++) {
        keys[i].family = sequential_spec_family(machine->op_history, i, &keys[i].number);
        keys[i].key = i;
    }
    sort_stable(keys, count, sizeof(*keys), compare_keys);
    machine->ranked = zeros(count, sizeof(*machine->ranked));
    machine->rank_of = zeros(count, sizeof(*machine->rank_of));
    for (uint32_t i = 0; i < count; i++) {
        machine->ranked[i] = keys[i].key;
        machine->rank_of[keys[i].key] = i;
    }
    free(keys);
}

static bool is_set(const struct sequential_spec *machine, uint32_t key)
{
    return machine->habits[key] == (1 << SQ_STEP_INCLUDE | 1 << SQ_STEP_LIST);
}

/* A string key without appends is an ordinary register. */
static bool is_string(const struct sequential_spec *machine, uint32_t key)
{
    return machine->op_history->has_strings && (machine->habits[key] >> SQ_STEP_ADD & 1) != 0;
}

/* Do elements stay where they came in? */
static bool is_lasting(const struct sequential_spec *machine, uint32_t key)
{
    return (machine->habits[key] >> SQ_STEP_TAKE & 1) == 0;
}

/* ------------------------------------------------------------------------------------- elements */

/* NOTHING: no step brings it. `hash`: where it is, or would be. */
static uint32_t find_element(const struct sequential_spec *machine, uint32_t key, int64_t value,
                             uint64_t *hash)
{
    *hash = hash_mix((uint64_t)value, key);
    const uint64_t *known;
    while ((known = map_find(&machine->element_at, *hash)) != NULL) {
        const struct element *element = vec_at(&machine->elements, (uint32_t)*known);
        if (element->key == key && element->value == value) {
            return (uint32_t)*known;
        }
        ++*hash;
    }
    return NOTHING;
}

static uint32_t make_element(struct sequential_spec *machine, const struct op_history_step *step)
{
    uint64_t hash;
    uint32_t index = find_element(machine, step->key, step->value, &hash);
    if (index == NOTHING) {
        index = machine->elements.count;
        map_put(&machine->element_at, hash, index);
        vec_append(&machine->elements, &(struct element){.value = step->value, .key = step->key});
    }
    ((struct element *)vec_at(&machine->elements, index))->step_count++;
    return index;
}

static struct element *element_of(const struct sequential_spec *machine, uint32_t step)
{
    return vec_at(&machine->elements, machine->element_of[step]);
}

/* Is it told from all others by its place alone? An element that came twice has several. */
static bool has_place(const struct sequential_spec *machine, const struct element *element)
{
    return machine->has_learned && is_lasting(machine, element->key) &&
           (element->step_count == 1 || is_set(machine, element->key));
}

/* Can the element have come when the list had `length`? */
static bool is_its_turn(const struct sequential_spec *machine, const struct element *element,
                        uint32_t length)
{
    if (!has_place(machine, element)) {
        return true;
    }
    return element->is_seen ? length >= element->lowest && length <= element->highest
                            : length >= machine->seen[element->key];
}

static int compare_counts(const void *left, const void *right)
{
    const struct op_history_step *a = *(const struct op_history_step *const *)left;
    const struct op_history_step *b = *(const struct op_history_step *const *)right;
    return a->count < b->count ? -1 : a->count > b->count;
}

static void learn_from(struct sequential_spec *machine, const struct op_history_step *step)
{
    uint32_t *seen = &machine->seen[step->key];
    const bool has_order = !is_set(machine, step->key);
    const uint64_t from = (uint64_t)step->value;
    if (!is_lasting(machine, step->key) || from + step->count <= *seen || from > ITEMS_MAX) {
        return;
    }
    const int64_t *results = op_history_results(machine->op_history, step);
    for (uint32_t i = has_order && *seen > from ? *seen - (uint32_t)from : 0; i < step->count;
         i++) {
        uint64_t hash;
        const uint32_t index = find_element(machine, step->key, results[i], &hash);
        struct element *element = index == NOTHING ? NULL : vec_at(&machine->elements, index);
        if (element != NULL && !element->is_seen) {
            element->is_seen = true;
            element->lowest = has_order ? (uint32_t)from + i : *seen;
            element->highest = has_order ? element->lowest : step->count - 1;
        }
    }
    *seen = from <= *seen ? (uint32_t)from + step->count : *seen;
}

void sequential_spec_learn(struct sequential_spec *machine, struct vec *steps)
{
    machine->has_learned = true;
    vec_sort(steps, compare_counts);
    for (uint32_t i = 0; i < steps->count; i++) {
        learn_from(machine, *(const struct op_history_step **)vec_at(steps, i));
    }
}

void sequential_spec_learn_place(struct sequential_spec *machine,
                                 const struct op_history_step *step, bool is_taken)
{
    const int64_t place = op_history_results(machine->op_history, step)[0];
    struct sequential_spec_ends *ends = &machine->ends[step->key];
    if (place >= machine->seen[step->key]) {
        ends->count += is_taken ? 1 : 0;
        ends->last = place > ends->last ? place : ends->last;
    }
}

void sequential_spec_forget(struct sequential_spec *machine, uint32_t step)
{
    const struct op_history_step *forgotten = step_at(machine, step);
    machine->has_learned = false;
    machine->seen[forgotten->key] = 0;
    machine->ends[forgotten->key] = (struct sequential_spec_ends){.last = -1};
    if (forgotten->kind == SQ_STEP_APPEND || forgotten->kind == SQ_STEP_INCLUDE) {
        element_of(machine, step)->is_seen = false;
        element_of(machine, step)->is_wanted = false;
    }
}

void sequential_spec_want(struct sequential_spec *machine, const struct op_history_step *step)
{
    const int64_t *results = op_history_results(machine->op_history, step);
    for (uint32_t i = 0; i < step->count; i++) {
        uint64_t hash;
        const uint32_t index = find_element(machine, step->key, results[i], &hash);
        if (index != NOTHING) {
            ((struct element *)vec_at(&machine->elements, index))->is_wanted = true;
        }
    }
}

bool sequential_spec_is_unseen(const struct sequential_spec *machine, uint32_t step)
{
    const struct op_history_step *one = step_at(machine, step);
    const uint32_t whole = 1 << SQ_STEP_APPEND | 1 << SQ_STEP_INCLUDE | 1 << SQ_STEP_LIST;
    const struct sequential_spec_ends *ends = &machine->ends[one->key];
    const bool has_gap =
        ends->last >= 0 && ends->last + 1 != (int64_t)machine->seen[one->key] + ends->count;
    if (!machine->has_learned || (machine->habits[one->key] & ~whole) != 0 || has_gap) {
        return false;
    }
    const struct element *element =
        one->kind == SQ_STEP_LIST ? NULL : vec_at(&machine->elements, machine->element_of[step]);
    return element == NULL || (!element->is_seen && !element->is_wanted);
}

uint64_t sequential_spec_class(const struct sequential_spec *machine, uint32_t step,
                               bool is_answered)
{
    const struct op_history_step *one = step_at(machine, step);
    uint64_t value = (uint64_t)one->value;
    if (one->kind == SQ_STEP_APPEND || one->kind == SQ_STEP_INCLUDE) {
        const struct element *element = element_of(machine, step);
        if (has_place(machine, element) && element->step_count == 1) {
            value = element->is_seen ? hash_mix(element->lowest, element->highest) : NOTHING;
        }
    }
    uint64_t hash = hash_mix(hash_mix(value, (uint64_t)one->other), one->key);
    hash = hash_mix(hash, one->kind);
    if (is_answered && one->count != OP_HISTORY_UNKNOWN) {
        const int64_t *results = op_history_results(machine->op_history, one);
        hash = hash_mix(hash, hash_bytes(results, one->count * sizeof(*results)) + 1);
    }
    return hash;
}

/* -------------------------------------------------------------------------------- begin and end */

/* Counts what is done with each key, and gives each list room for all that may come. */
static void read_steps(struct sequential_spec *machine, const struct vec *operations)
{
    const struct op_history *op_history = machine->op_history;
    bool has_scans = false;
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, *(uint32_t *)vec_at(operations, i));
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const uint32_t index = operation->first_step + j;
            const struct op_history_step *step = step_at(machine, index);
            machine->habits[step->key] |= UINT32_C(1) << step->kind;
            has_scans = has_scans || step->kind == SQ_STEP_SCAN;
            if (step->kind == SQ_STEP_LIST && (step->value != 0 || step->other != 0)) {
                machine->habits[step->key] |= PARTLY;
            } else if (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_INCLUDE) {
                machine->element_of[index] = make_element(machine, step);
                machine->cells[step->key].end++;
            }
        }
    }
    if (has_scans) {
        rank_keys(machine);
    }
}

void sequential_spec_init(struct sequential_spec *machine, const struct op_history *op_history,
                          const struct vec *operations, int64_t initial)
{
    const uint32_t key_count = op_history->keys.count;
    *machine = (struct sequential_spec){
        .op_history = op_history,
        .cells = zeros(key_count, sizeof(struct sequential_spec_cell)),
        .habits = zeros(key_count, sizeof(uint32_t)),
        .seen = zeros(key_count, sizeof(uint32_t)),
        .ends = zeros(key_count, sizeof(struct sequential_spec_ends)),
        .element_of = zeros(op_history->steps.count, sizeof(uint32_t)),
    };
    vec_init(&machine->elements, sizeof(struct element), ITEMS_MAX);
    vec_init(&machine->powers, sizeof(uint64_t), ITEMS_MAX);
    vec_init(&machine->changes, sizeof(struct change), ITEMS_MAX);
    map_init(&machine->element_at);
    read_steps(machine, operations);
    prefixes_init(&machine->prefixes, op_history);
    uint32_t total = 0;
    for (uint32_t i = 0; i < key_count; i++) {
        struct sequential_spec_cell *cell = &machine->cells[i];
        const uint32_t room = cell->end;
        *cell = (struct sequential_spec_cell){.value = initial, .first = total, .end = total};
        total += room;
        if (is_string(machine, i)) {
            const struct op_history_step put = {.key = i, .value = initial};
            cell->value = prefixes_append(&machine->prefixes, &put, PREFIXES_EMPTY);
        }
    }
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *known = vec_at(&op_history->initials, i);
        machine->cells[known->key].value = known->value;
    }
    machine->items = zeros(total, sizeof(*machine->items));
}

void sequential_spec_release(struct sequential_spec *machine)
{
    free(machine->cells);
    free(machine->habits);
    free(machine->seen);
    free(machine->ends);
    free(machine->element_of);
    free(machine->ranked);
    free(machine->rank_of);
    free(machine->items);
    vec_release(&machine->elements);
    vec_release(&machine->powers);
    prefixes_release(&machine->prefixes);
    vec_release(&machine->changes);
    map_release(&machine->element_at);
}

/* ---------------------------------------------------------------------------------------- steps */

static struct sequential_spec_cell *begin_change(struct sequential_spec *machine, uint32_t key,
                                                 uint32_t element, int32_t copies)
{
    struct sequential_spec_cell *cell = &machine->cells[key];
    const struct change change = {
        .cell = *cell, .print = machine->print, .key = key, .element = element, .copies = copies};
    vec_append(&machine->changes, &change);
    machine->print -= mark_of(key, cell);
    if (element != NOTHING) {
        ((struct element *)vec_at(&machine->elements, element))->copies += (uint32_t)copies;
    }
    return cell;
}

static void end_change(struct sequential_spec *machine, uint32_t key)
{
    machine->print += mark_of(key, &machine->cells[key]);
}

void sequential_spec_undo(struct sequential_spec *machine, uint32_t count)
{
    while (machine->changes.count > count) {
        const struct change *last = vec_pop(&machine->changes);
        machine->cells[last->key] = last->cell;
        machine->print = last->print;
        if (last->element != NOTHING) {
            struct element *element = vec_at(&machine->elements, last->element);
            element->copies -= (uint32_t)last->copies;
        }
    }
}

uint32_t sequential_spec_replaced(const struct sequential_spec *machine, uint32_t index,
                                  int64_t *value)
{
    const struct change *change = vec_at(&machine->changes, index);
    *value = change->cell.value;
    return change->key;
}

static bool set_value(struct sequential_spec *machine, uint32_t key, int64_t value)
{
    begin_change(machine, key, NOTHING, 0)->value = value;
    end_change(machine, key);
    return true;
}

static bool add(struct sequential_spec *machine, const struct op_history_step *step)
{
    const int64_t value = sequential_spec_plain(machine->cells[step->key].value);
    const int64_t sum = (int64_t)((uint64_t)value + (uint64_t)step->value);
    if (step->other == 1 && sum < 0) {
        return false;
    }
    return set_value(machine, step->key, sum);
}

static bool append(struct sequential_spec *machine, uint32_t index, bool is_told)
{
    const struct op_history_step *step = step_at(machine, index);
    const struct sequential_spec_cell *cell = &machine->cells[step->key];
    const struct element *element = element_of(machine, index);
    const uint32_t length = cell->end - cell->first;
    if (step->kind == SQ_STEP_INCLUDE && element->copies > 0) {
        return true;
    }
    const bool has_answer = is_told && step->kind == SQ_STEP_APPEND && step->count > 0;
    if (!is_its_turn(machine, element, length) ||
        (has_answer && is_lasting(machine, step->key) &&
         op_history_results(machine->op_history, step)[0] != (int64_t)length)) {
        return false;
    }
    struct sequential_spec_cell *changed =
        begin_change(machine, step->key, machine->element_of[index], 1);
    const uint64_t list = is_set(machine, step->key) ? changed->list : times(changed->list, BASE);
    changed->list = plus(list, print_of(step->value));
    machine->items[changed->end++] = step->value;
    end_change(machine, step->key);
    return true;
}

static bool take(struct sequential_spec *machine, const struct op_history_step *step, bool is_told)
{
    const struct sequential_spec_cell *cell = &machine->cells[step->key];
    const int64_t *results = is_told ? op_history_results(machine->op_history, step) : NULL;
    const bool was_empty = is_told && (step->count == 0 || results[0] == OP_HISTORY_NIL);
    if (cell->first == cell->end) {
        return !is_told || was_empty;
    }
    const int64_t value = machine->items[cell->first];
    if (is_told && (was_empty || results[0] != value)) {
        return false;
    }
    uint64_t hash;
    const uint32_t element = find_element(machine, step->key, value, &hash);
    struct sequential_spec_cell *changed = begin_change(machine, step->key, element, -1);
    changed->first++;
    const uint64_t gone = times(print_of(value), power_of(machine, changed->end - changed->first));
    changed->list = plus(changed->list, PRIME - gone);
    end_change(machine, step->key);
    return true;
}

static bool list_fits(const struct sequential_spec *machine, const struct op_history_step *step)
{
    const struct sequential_spec_cell *cell = &machine->cells[step->key];
    const uint32_t length = cell->end - cell->first;
    const int64_t *results = op_history_results(machine->op_history, step);
    if (is_set(machine, step->key)) {
        uint64_t sum = 0;
        for (uint32_t i = 0; i < step->count && step->count == length; i++) {
            sum = plus(sum, print_of(results[i]));
        }
        return step->count == length && sum == cell->list;
    }
    const uint64_t from = (uint64_t)step->value;
    const uint64_t left = from < length ? length - from : 0;
    const uint64_t limit = (uint64_t)step->other;
    return step->count == (limit != 0 && limit < left ? limit : left) &&
           (step->count == 0 || memcmp(&machine->items[cell->first + from], results,
                                       step->count * sizeof(*results)) == 0);
}

static bool scan_fits(const struct sequential_spec *machine, const struct op_history_step *step)
{
    const struct op_history *op_history = machine->op_history;
    const int64_t *results = op_history_results(op_history, step);
    int64_t number;
    const uint64_t family = sequential_spec_family(op_history, step->key, &number);
    uint32_t found = 0;
    for (uint32_t at = machine->rank_of[step->key];
         at < op_history->keys.count && found / 2 < (uint64_t)step->value; at++) {
        const uint32_t key = machine->ranked[at];
        const int64_t value = machine->cells[key].value;
        if (sequential_spec_family(op_history, key, &number) != family) {
            break;
        }
        if (value == OP_HISTORY_NIL) {
            continue;
        }
        if (found + 2 > step->count || results[found] != number || results[found + 1] != value) {
            return false;
        }
        found += 2;
    }
    return found == step->count;
}

static bool do_string(struct sequential_spec *machine, uint32_t index, bool is_told)
{
    const struct op_history_step *step = step_at(machine, index);
    const int64_t state = machine->cells[step->key].value;
    if (step->kind == SQ_STEP_READ) {
        return !is_told || state == prefixes_of_step(&machine->prefixes, index);
    }
    return set_value(machine, step->key,
                     step->kind == SQ_STEP_WRITE
                         ? prefixes_of_step(&machine->prefixes, index)
                         : prefixes_append(&machine->prefixes, step, state));
}

bool sequential_spec_do(struct sequential_spec *machine, uint32_t index, bool is_answered)
{
    const struct op_history_step *step = step_at(machine, index);
    const int64_t value = sequential_spec_plain(machine->cells[step->key].value);
    const bool is_told = is_answered && step->count != OP_HISTORY_UNKNOWN;
    if (is_string(machine, step->key)) {
        return do_string(machine, index, is_told);
    }
    switch ((enum sq_step_kind)step->kind) {
    case SQ_STEP_READ:
        return !is_told || value == (step->count == 0 ? 0
                                                      : sequential_spec_plain(op_history_results(
                                                            machine->op_history, step)[0]));
    case SQ_STEP_WRITE:
        return set_value(machine, step->key, step->value);
    case SQ_STEP_COMPARE:
        return value == sequential_spec_plain(step->other) &&
               set_value(machine, step->key, step->value);
    case SQ_STEP_ADD:
        return add(machine, step);
    case SQ_STEP_APPEND:
    case SQ_STEP_INCLUDE:
        return append(machine, index, is_told);
    case SQ_STEP_LIST:
        return !is_told || list_fits(machine, step);
    case SQ_STEP_TAKE:
        return take(machine, step, is_told);
    case SQ_STEP_SCAN:
        return !is_told || scan_fits(machine, step);
    case SQ_STEP_ID:
        return true; /* whether it is new does not depend on the order */
    }
    UNREACHABLE();
}

/* ------------------------------------------------------------------------------------- in words */

#define SHOWN_MAX 4 /* of a list: its end, where orders differ */

void sequential_spec_print(struct text *text, const struct sequential_spec *machine, uint32_t key)
{
    const struct sequential_spec_cell *cell = &machine->cells[key];
    const uint32_t lists =
        1 << SQ_STEP_APPEND | 1 << SQ_STEP_INCLUDE | 1 << SQ_STEP_LIST | 1 << SQ_STEP_TAKE;
    if (is_string(machine, key)) {
        prefixes_print(text, &machine->prefixes, cell->value);
        return;
    }
    if ((machine->habits[key] & lists) == 0) {
        op_history_print_value(text, machine->op_history, cell->value);
        return;
    }
    const uint32_t length = cell->end - cell->first;
    text_add(text, length > SHOWN_MAX ? "[... " : "[");
    for (uint32_t i = length > SHOWN_MAX ? length - SHOWN_MAX : 0; i < length; i++) {
        op_history_print_value(text, machine->op_history, machine->items[cell->first + i]);
        text_add(text, i + 1 < length ? " " : "");
    }
    text_add(text, "]");
}
