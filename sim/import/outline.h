/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Outline: a scenario under construction, as a tree of keys whose values may have comments. Empty
 * nodes are omitted. Short nodes without comments are written on one line. Everything is allocated
 * in one arena. */
#ifndef SQUALL_IMPORT_OUTLINE_H
#define SQUALL_IMPORT_OUTLINE_H

#include "sim/base/arena.h"
#include "sim/base/text.h"

#include <stdbool.h>
#include <stdint.h>

struct outline {
    struct arena *arena;
    const char *key;    /* NULL: the root, or an item of a list */
    const char *value;  /* YAML on one line; NULL: it has children */
    const char *remark; /* trailing comment; NULL: none */
    bool is_list;
    struct outline *first;
    struct outline *last;
    struct outline *next;
};

struct outline *outline_new(struct arena *arena);
/* Returns the mapping or list under this key, creating it if necessary. */
struct outline *outline_at(struct outline *parent, const char *key);
struct outline *outline_list(struct outline *parent, const char *key);
/* Appends a new mapping to a list. */
struct outline *outline_item(struct outline *list);
/* Sets a key to a value that is already YAML, replacing any earlier one. `remark` may be NULL. */
void outline_put(struct outline *parent, const char *key, const char *value, const char *remark);
void outline_put_text(struct outline *parent, const char *key, const char *text);
/* NULL: there is no such key. */
const struct outline *outline_find(const struct outline *parent, const char *key);
bool outline_is_empty(const struct outline *draft);
void outline_write(const struct outline *draft, struct text *out);

/* Derives a valid scenario name (a-z, 0-9, -) from the text; `otherwise` if nothing remains. */
const char *outline_name(struct arena *arena, const char *text, const char *otherwise);
/* Appends comment text on one line, without terminal control characters. */
void outline_add_remark(struct text *out, const char *text);

#endif
