/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Object buffers, names and name sets. A set is an array in insertion order plus a hash table with
 * linear probing. A name is already a hash, so its first bytes are its table index. */
#include "object.h"

#define SLOTS_FIRST 64

void object_reserve(struct sq_env *env, struct object *object, size_t capacity)
{
    if (capacity > object->capacity) {
        size_t room = object->capacity > 0 ? object->capacity : 256;
        while (room < capacity) {
            room *= 2;
        }
        object->data = env->mem->realloc(env, object->data, room);
        object->capacity = room;
    }
}

void object_append(struct sq_env *env, struct object *object, const void *data, size_t size)
{
    object_reserve(env, object, object->size + size);
    if (size > 0) {
        memcpy(object->data + object->size, data, size);
    }
    object->size += size;
}

void object_release(struct sq_env *env, struct object *object)
{
    env->mem->free(env, object->data);
    *object = (struct object){0};
}

void object_name_print(const struct object_name *name, char hex[OBJECT_HEX_SIZE])
{
    static const char digits[] = "0123456789abcdef";
    for (size_t i = 0; i < OBJECT_NAME_BYTES; i++) {
        hex[2 * i] = digits[name->bytes[i] >> 4];
        hex[2 * i + 1] = digits[name->bytes[i] & 15];
    }
    hex[OBJECT_HEX_SIZE - 1] = '\0';
}

/* The digit's value plus 1, or 0 for other characters. Reading a history parses many names. */
static const int8_t digits_above[256] = {
    ['0'] = 1, ['1'] = 2,  ['2'] = 3,  ['3'] = 4,  ['4'] = 5,  ['5'] = 6,  ['6'] = 7,  ['7'] = 8,
    ['8'] = 9, ['9'] = 10, ['a'] = 11, ['b'] = 12, ['c'] = 13, ['d'] = 14, ['e'] = 15, ['f'] = 16,
};

static int digit(char character)
{
    return digits_above[(uint8_t)character] - 1;
}

bool object_name_parse(const char *hex, struct object_name *name)
{
    for (size_t i = 0; i < OBJECT_NAME_BYTES; i++) {
        int high = digit(hex[2 * i]);
        int low = high < 0 ? -1 : digit(hex[2 * i + 1]);
        if (low < 0) {
            return false;
        }
        name->bytes[i] = (uint8_t)(high << 4 | low);
    }
    return true;
}

/* ------------------------------------------------------------------------------------------ sets
 */

/* The slot that has the name, or the free one where it belongs. */
static uint32_t place_of(const struct object_set *set, const struct object_name *name)
{
    uint32_t at;
    memcpy(&at, name->bytes, sizeof(at));
    at &= set->slot_count - 1;
    while (set->slots[at] != 0 &&
           !object_name_equal(&set->entries[set->slots[at] - 1].name, name)) {
        at = (at + 1) & (set->slot_count - 1);
    }
    return at;
}

static void grow(struct sq_env *env, struct object_set *set)
{
    set->slot_count = set->slot_count == 0 ? SLOTS_FIRST : 2 * set->slot_count;
    set->capacity = set->slot_count / 2;
    env->mem->free(env, set->slots);
    set->slots = env->mem->alloc(env, set->slot_count * sizeof(*set->slots));
    memset(set->slots, 0, set->slot_count * sizeof(*set->slots));
    set->entries = env->mem->realloc(env, set->entries, set->capacity * sizeof(*set->entries));
    for (uint32_t i = 0; i < set->count; i++) {
        set->slots[place_of(set, &set->entries[i].name)] = i + 1;
    }
}

uint32_t object_set_add(struct sq_env *env, struct object_set *set, const struct object_name *name)
{
    if (set->count == set->capacity) {
        grow(env, set);
    }
    uint32_t place = place_of(set, name);
    if (set->slots[place] == 0) {
        set->entries[set->count++] = (struct object_entry){.name = *name};
        set->slots[place] = set->count;
    }
    return set->slots[place] - 1;
}

uint32_t object_set_find(const struct object_set *set, const struct object_name *name)
{
    /* A free slot has 0, and so the largest index. */
    return set->count > 0 ? set->slots[place_of(set, name)] - 1 : UINT32_MAX;
}

bool object_set_has(const struct object_set *set, const struct object_name *name)
{
    return object_set_find(set, name) != UINT32_MAX;
}

void object_set_release(struct sq_env *env, struct object_set *set)
{
    env->mem->free(env, set->entries);
    env->mem->free(env, set->slots);
    *set = (struct object_set){0};
}
