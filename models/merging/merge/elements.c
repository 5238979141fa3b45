/* SPDX-License-Identifier: MIT
 *
 * A merge takes linear time: one pass parses the lines, and an open-addressing hash table matches
 * elements by name. The common prefix of the three states is skipped, which in a log is most of the
 * data. */
#include "elements.h"

#include <stdckdint.h>

#define SLOTS_MIN  16
#define NEIGHBOURS 8

static int compare_numbers(uint64_t left, uint64_t right)
{
    return left < right ? -1 : left > right;
}

int element_compare_names(const struct element *left, const struct element *right)
{
    int order = compare_numbers(left->session, right->session);
    order = order != 0 ? order : compare_numbers(left->sequence, right->sequence);
    return order != 0 ? order : compare_numbers(left->place, right->place);
}

/* Shorter texts come first, so that numbers sort correctly. */
static int compare_texts(struct merge_bytes left, struct merge_bytes right)
{
    const int order = compare_numbers(left.size, right.size);
    return order != 0 || left.size == 0 ? order : memcmp(left.data, right.data, left.size);
}

bool element_has_text(const struct element *element, struct merge_bytes text)
{
    return compare_texts(element->text, text) == 0;
}

int elements_compare(enum element_order order, const struct element *left,
                     const struct element *right)
{
    int result = 0;
    switch (order) {
    case ELEMENTS_BY_HEIGHT:
        result = compare_numbers(left->height, right->height);
        break;
    case ELEMENTS_BY_TEXT:
        result = compare_texts(left->text, right->text);
        break;
    case ELEMENTS_AS_PLACED:
        break;
    }
    return result != 0 ? result : element_compare_names(left, right);
}

/* A decimal number without leading zeros, and the character behind it. */
static bool read_number(const char **at, const char *end, uint64_t *number, char *then)
{
    const char *begin = *at;
    *number = 0;
    for (; *at < end && **at >= '0' && **at <= '9'; (*at)++) {
        const uint64_t digit = (uint64_t)(**at - '0');
        if (ckd_mul(number, *number, 10) || ckd_add(number, *number, digit)) {
            return false;
        }
    }
    if (*at == begin || *at == end || (*begin == '0' && *at > begin + 1)) {
        return false;
    }
    *then = *(*at)++;
    return true;
}

/* `line` has its line feed. */
static bool read_element(struct element *element, struct merge_bytes line, enum element_order order)
{
    const char *at = line.data;
    const char *end = at + line.size;
    uint64_t place = 0;
    char then;
    *element = (struct element){.line = line};
    if (order == ELEMENTS_BY_HEIGHT &&
        (!read_number(&at, end, &element->height, &then) || then != ' ' || element->height == 0)) {
        return false;
    }
    if (!read_number(&at, end, &element->session, &then) || then != '.' ||
        !read_number(&at, end, &element->sequence, &then)) {
        return false;
    }
    if (then == '.' &&
        (!read_number(&at, end, &place, &then) || place == 0 || place > UINT32_MAX)) {
        return false;
    }
    element->place = (uint32_t)place;
    element->text = (struct merge_bytes){at, (size_t)(end - 1 - at)};
    return then == ' ';
}

static uint32_t count_lines(struct merge_bytes state)
{
    uint32_t count = 0;
    const char *at = state.data;
    const char *end = at + state.size;
    while (at < end && (at = memchr(at, '\n', (size_t)(end - at))) != NULL) {
        at++;
        count++;
    }
    return count;
}

bool elements_read(struct elements *elements, struct sq_env *env, struct merge_bytes state,
                   enum element_order order)
{
    *elements = (struct elements){0};
    if (state.size == 0) {
        return true;
    }
    const char *at = state.data;
    const char *end = at + state.size;
    if (end[-1] != '\n') {
        return false;
    }
    elements->items = env->mem->alloc(env, count_lines(state) * sizeof(*elements->items));
    while (at < end) {
        const char *next = (const char *)memchr(at, '\n', (size_t)(end - at)) + 1;
        struct element *element = &elements->items[elements->count];
        if (!read_element(element, (struct merge_bytes){at, (size_t)(next - at)}, order) ||
            (order != ELEMENTS_AS_PLACED && elements->count > 0 &&
             elements_compare(order, element - 1, element) >= 0)) {
            elements_release(elements, env);
            return false;
        }
        elements->count++;
        at = next;
    }
    return true;
}

void elements_release(struct elements *elements, struct sq_env *env)
{
    env->mem->free(env, elements->items);
    *elements = (struct elements){0};
}

void element_write(struct merge_buffer *out, const struct element *element)
{
    if (element->height != 0) {
        merge_buffer_append_number(out, element->height);
        merge_buffer_append(out, " ", 1);
    }
    merge_buffer_append_number(out, element->session);
    merge_buffer_append(out, ".", 1);
    merge_buffer_append_number(out, element->sequence);
    if (element->place != 0) {
        merge_buffer_append(out, ".", 1);
        merge_buffer_append_number(out, element->place);
    }
    merge_buffer_append(out, " ", 1);
    merge_buffer_append(out, element->text.data, element->text.size);
    merge_buffer_append(out, "\n", 1);
}

bool merge_next_text(struct merge_bytes *rest, struct merge_bytes *text)
{
    const char *begin = rest->data;
    const char *end = rest->size == 0 ? NULL : memchr(begin, '\n', rest->size);
    struct element element;
    if (end == NULL) {
        return false;
    }
    const struct merge_bytes line = {begin, (size_t)(end + 1 - begin)};
    if (!read_element(&element, line, ELEMENTS_BY_HEIGHT) &&
        !read_element(&element, line, ELEMENTS_AS_PLACED)) {
        return false;
    }
    *text = element.text;
    *rest = (struct merge_bytes){end + 1, rest->size - line.size};
    return true;
}

/* ----------------------------------------------------------------------------- three-way merge */

/* Returns the size in bytes of the complete lines that all three states begin with. */
static size_t common_size(const struct merge_bytes *states)
{
    const char *old = states[SIDE_OLD].data;
    const char *left = states[SIDE_LEFT].data;
    const char *right = states[SIDE_RIGHT].data;
    size_t common = 0;
    for (size_t at = 0; at < states[SIDE_OLD].size && at < states[SIDE_LEFT].size &&
                        at < states[SIDE_RIGHT].size && old[at] == left[at] && old[at] == right[at];
         at++) {
        common = old[at] == '\n' ? at + 1 : common;
    }
    return common;
}

static uint64_t hash_name(uint64_t session, uint64_t sequence, uint64_t place)
{
    uint64_t hash = (session ^ place << 32) * UINT64_C(0x9e3779b97f4a7c15);
    hash = (hash ^ hash >> 32 ^ sequence) * UINT64_C(0xd6e8feb86659fd93);
    return hash ^ hash >> 32;
}

uint64_t element_hash(const struct element *element)
{
    return hash_name(element->session, element->sequence, element->place);
}

/* Returns the first slot to probe for a name. Consecutive operations are neighbours, as in the
 * lists, so most of them are in the CPU cache. */
static uint32_t first_slot(const struct trio *trio, const struct element *element)
{
    const uint64_t block =
        hash_name(element->session, element->sequence / NEIGHBOURS, element->place);
    return (uint32_t)(block * NEIGHBOURS + element->sequence % NEIGHBOURS) & (trio->slot_count - 1);
}

static const struct element *any_of(const struct trio *trio, const struct trio_slot *slot)
{
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        if (slot->index[side] != ELEMENT_NOWHERE) {
            return &trio->sides[side].items[slot->index[side]];
        }
    }
    return NULL;
}

/* False when a side has a name twice. */
static bool index_side(struct trio *trio, enum side side)
{
    struct elements *elements = &trio->sides[side];
    for (uint32_t i = 0; i < elements->count; i++) {
        struct element *element = &elements->items[i];
        uint32_t at = first_slot(trio, element);
        const struct element *other;
        while ((other = any_of(trio, &trio->slots[at])) != NULL &&
               element_compare_names(element, other) != 0) {
            at = (at + 1) & (trio->slot_count - 1);
        }
        if (trio->slots[at].index[side] != ELEMENT_NOWHERE) {
            return false;
        }
        trio->slots[at].index[side] = i;
        element->slot = at;
    }
    return true;
}

bool trio_open(struct trio *trio, struct merge_buffer *out, const struct merge_bytes *states,
               enum element_order order)
{
    const size_t common = common_size(states);
    uint32_t count = 0;
    bool is_good = true;
    *trio = (struct trio){.env = out->env, .slot_count = SLOTS_MIN};
    for (uint32_t side = 0; side < SIDE_COUNT && is_good; side++) {
        struct merge_bytes rest = states[side];
        if (common > 0) {
            rest = (struct merge_bytes){(const char *)rest.data + common, rest.size - common};
        }
        is_good = elements_read(&trio->sides[side], out->env, rest, order);
        count += trio->sides[side].count;
    }
    while (trio->slot_count < 2 * (uint64_t)count) {
        trio->slot_count *= 2;
    }
    const size_t size = trio->slot_count * sizeof(*trio->slots);
    trio->slots = out->env->mem->alloc(out->env, size);
    memset(trio->slots, 0xff, size);
    for (uint32_t side = 0; side < SIDE_COUNT && is_good; side++) {
        is_good = index_side(trio, side);
    }
    if (!is_good) {
        trio_release(trio);
        return false;
    }
    merge_buffer_append(out, states[SIDE_OLD].data, common);
    return true;
}

void trio_release(struct trio *trio)
{
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        elements_release(&trio->sides[side], trio->env);
    }
    trio->env->mem->free(trio->env, trio->slots);
}
