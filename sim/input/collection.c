/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A mapping has a hash index with linear probing. */
#include "sim/input/collection.h"

#include "sim/base/hash.h"

#include <string.h>

static uint32_t *slot_of(const struct collection *collection, const char *key)
{
    const uint32_t mask = 2 * collection->capacity - 1;
    uint32_t at = (uint32_t)hash_text(key) & mask;
    while (collection->slots[at] != 0 &&
           strcmp(collection->keys[collection->slots[at] - 1]->text, key) != 0) {
        at = (at + 1) & mask;
    }
    return &collection->slots[at];
}

static void make_room(struct collection *collection)
{
    if (collection->count < collection->capacity) {
        return;
    }
    const struct collection old = *collection;
    const size_t size = sizeof(const struct yaml_node *);
    collection->capacity = old.capacity == 0 ? 4 : 2 * old.capacity;
    collection->keys = arena_alloc_array(old.arena, collection->capacity, size);
    collection->values = arena_alloc_array(old.arena, collection->capacity, size);
    collection->slots = arena_alloc_array(old.arena, collection->capacity, 2 * sizeof(uint32_t));
    for (uint32_t index = 0; index < old.count; index++) {
        collection->keys[index] = old.keys[index];
        collection->values[index] = old.values[index];
        if (old.keys[index] != NULL) {
            *slot_of(collection, old.keys[index]->text) = index + 1;
        }
    }
}

void collection_init(struct collection *collection, struct arena *arena,
                     const struct yaml_node *from)
{
    *collection = (struct collection){.arena = arena};
    for (uint32_t index = 0; from != NULL && index < from->count; index++) {
        if (from->kind == YAML_MAPPING) {
            collection_put(collection, from->keys[index], from->items[index]);
        } else {
            collection_append(collection, from->items[index]);
        }
    }
}

void collection_append(struct collection *collection, const struct yaml_node *value)
{
    make_room(collection);
    collection->values[collection->count++] = value;
}

void collection_put(struct collection *collection, const struct yaml_node *key,
                    const struct yaml_node *value)
{
    make_room(collection);
    uint32_t *slot = slot_of(collection, key->text);
    if (*slot == 0) {
        *slot = ++collection->count;
    }
    collection->keys[*slot - 1] = key;
    collection->values[*slot - 1] = value;
}

struct yaml_node *collection_string(struct arena *arena, const struct yaml_node *origin,
                                    const char *text)
{
    struct yaml_node *node = yaml_scalar_new(arena, origin->place, text == NULL ? "null" : text);
    node->is_plain = text == NULL;
    node->width = origin->width;
    return node;
}

void collection_put_text(struct collection *collection, const struct yaml_node *origin,
                         const char *key, const char *text)
{
    collection_put(collection, collection_string(collection->arena, origin, key),
                   collection_string(collection->arena, origin, text));
}

const struct yaml_node *collection_find(const struct collection *collection, const char *key)
{
    const uint32_t slot = collection->count == 0 ? 0 : *slot_of(collection, key);
    return slot == 0 ? NULL : collection->values[slot - 1];
}

static const struct yaml_node *collect(const struct collection *collection,
                                       const struct yaml_node *origin, enum yaml_kind kind)
{
    const size_t size = sizeof(const struct yaml_node *);
    const struct yaml_node **keys = arena_alloc_array(collection->arena, collection->count, size);
    const struct yaml_node **values = arena_alloc_array(collection->arena, collection->count, size);
    uint32_t count = 0;
    for (uint32_t index = 0; index < collection->count; index++) {
        if (collection->values[index] != NULL) {
            keys[count] = collection->keys[index];
            values[count++] = collection->values[index];
        }
    }
    struct yaml_node *node =
        kind == YAML_MAPPING
            ? yaml_mapping_new(collection->arena, origin->place, keys, values, count)
            : yaml_sequence_new(collection->arena, origin->place, values, count);
    node->tag = origin->tag;
    node->width = origin->width;
    return node;
}

const struct yaml_node *collection_sequence(const struct collection *collection,
                                            const struct yaml_node *origin)
{
    return collect(collection, origin, YAML_SEQUENCE);
}

const struct yaml_node *collection_mapping(const struct collection *collection,
                                           const struct yaml_node *origin)
{
    return collect(collection, origin, YAML_MAPPING);
}
