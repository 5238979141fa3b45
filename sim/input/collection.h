/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds a YAML sequence or mapping in linear time. All its memory is in the arena. */
#ifndef SQUALL_INPUT_COLLECTION_H
#define SQUALL_INPUT_COLLECTION_H

#include "sim/input/yaml.h"

struct collection {
    struct arena *arena;
    const struct yaml_node **keys;
    const struct yaml_node **values;
    uint32_t *slots; /* index + 1 of a key, or 0. There are twice `capacity` slots. */
    uint32_t count;
    uint32_t capacity;
};

/* `from` is NULL, or a sequence or mapping whose entries are copied. */
void collection_init(struct collection *collection, struct arena *arena,
                     const struct yaml_node *from);
void collection_append(struct collection *collection, const struct yaml_node *value);
/* A key keeps its first position. The value NULL removes the key. */
void collection_put(struct collection *collection, const struct yaml_node *key,
                    const struct yaml_node *value);
/* Puts a string under a new key. Both get the place of `origin`. */
void collection_put_text(struct collection *collection, const struct yaml_node *origin,
                         const char *key, const char *text);
const struct yaml_node *collection_find(const struct collection *collection, const char *key);
/* The result has the place and the tag of `origin`. */
const struct yaml_node *collection_sequence(const struct collection *collection,
                                            const struct yaml_node *origin);
const struct yaml_node *collection_mapping(const struct collection *collection,
                                           const struct yaml_node *origin);

/* A string with the place of `origin`. The text NULL gives YAML's null. */
struct yaml_node *collection_string(struct arena *arena, const struct yaml_node *origin,
                                    const char *text);

#endif
