/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Git objects, which are immutable and named by the SHA-1 of their bytes, and lists and sets of
 * object names. All memory belongs to the node. */
#ifndef SQUALL_MODELS_OBJECTS_OBJECT_H
#define SQUALL_MODELS_OBJECTS_OBJECT_H

#include "squall.h"

#define OBJECT_NAME_BYTES 20
#define OBJECT_HEX_SIZE   41 /* with its NUL */

struct object_name {
    uint8_t bytes[OBJECT_NAME_BYTES]; /* all 0: none */
};

/* The values are those of git's pack format. */
enum object_kind {
    OBJECT_NONE = 0,
    OBJECT_COMMIT = 1,
    OBJECT_TREE = 2,
    OBJECT_BLOB = 3,
};

/* A copy of an object, in a buffer that can be reused for other objects. Zeroed: empty. */
struct object {
    enum object_kind kind;
    size_t size;
    uint8_t *data;
    size_t capacity;
};

void object_reserve(struct sq_env *env, struct object *object, size_t capacity);
void object_append(struct sq_env *env, struct object *object, const void *data, size_t size);
void object_release(struct sq_env *env, struct object *object);

static inline int object_name_compare(const struct object_name *left,
                                      const struct object_name *right)
{
    return memcmp(left->bytes, right->bytes, sizeof(left->bytes));
}

static inline bool object_name_equal(const struct object_name *left,
                                     const struct object_name *right)
{
    return object_name_compare(left, right) == 0;
}

static inline bool object_name_is_none(const struct object_name *name)
{
    static const struct object_name none;
    return object_name_equal(name, &none);
}

void object_name_print(const struct object_name *name, char hex[OBJECT_HEX_SIZE]);
/* Parses the first 40 characters. False: they are not lower-case hex digits. */
bool object_name_parse(const char *hex, struct object_name *name);

/* ------------------------------------------------------------------------------------------ sets
 */

struct object_entry {
    struct object_name name;
    uint32_t flags; /* for the caller's use */
    uint64_t word;  /* for the caller's use */
};

/* A set of names in insertion order. A zeroed struct is an empty set. Adding a name may move the
 * entries. */
struct object_set {
    struct object_entry *entries;
    uint32_t count;
    uint32_t capacity;
    uint32_t *slots; /* index + 1 */
    uint32_t slot_count;
};

/* Returns the index of the name, adding it if it is absent. */
uint32_t object_set_add(struct sq_env *env, struct object_set *set, const struct object_name *name);
/* Returns the index of the name, or UINT32_MAX if it is absent. */
uint32_t object_set_find(const struct object_set *set, const struct object_name *name);
bool object_set_has(const struct object_set *set, const struct object_name *name);
void object_set_release(struct sq_env *env, struct object_set *set);

#endif
