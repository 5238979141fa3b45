/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Outline: a scenario under construction, as a tree of keys whose values may have comments. Empty
 * nodes are omitted. Short nodes without comments are written on one line. Everything is allocated
 * in one arena. */
#ifndef SQUALL_IMPORT_OUTLINE_H
#define SQUALL_IMPORT_OUTLINE_H

#include "sim/base/arena.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/input/yaml.h"

#include <stdint.h>

struct outline {
    struct arena *arena;
    const char *key;    /* NULL: the root, or an item of a list */
    const char *value;  /* YAML on one line; NULL: it has children */
    const char *remark; /* trailing comment; NULL: none */
    bool is_list;
    const struct yaml_node *origin; /* the input that it comes from; NULL: none */
    const struct outline *fallback; /* the default that it replaced; NULL: none */
    struct outline *original;       /* in a copy: the node that was copied */
    struct outline *first;
    struct outline *last;
    struct outline *next;
};

struct outline *outline_new(struct arena *arena);
struct outline *outline_copy(struct outline *draft);
/* Returns the mapping or list under this key, creating it if necessary. */
struct outline *outline_at(struct outline *parent, const char *key);
struct outline *outline_list(struct outline *parent, const char *key);
/* Appends a new mapping to a list. */
struct outline *outline_item(struct outline *list);
/* Sets a key to a value that is already YAML. An earlier default becomes its fallback. A NULL key
 * appends to a list. `remark` may be NULL. */
struct outline *outline_put(struct outline *parent, const char *key, const char *value,
                            const char *remark);
/* Restores the node's fallback, or else empties it. */
void outline_revert(struct outline *draft);
/* Any text as a YAML scalar. */
const char *outline_quote(struct arena *arena, const char *text);
/* NULL: there is no such key. */
const struct outline *outline_find(const struct outline *parent, const char *key);
bool outline_is_empty(const struct outline *draft);
/* Does any value come from the input? */
bool outline_has_origin(const struct outline *draft);
void outline_write(const struct outline *draft, struct text *out);
/* Writes a node without comments on one line. */
void outline_write_flow(const struct outline *draft, struct text *out);

/* A line of outline_write_lines. */
struct outline_line {
    struct outline *node;
    struct outline *owner; /* the node, or its nearest ancestor, with an origin; NULL: none */
};

/* Writes each node on a line of its own, without comments, so that the line of an error identifies
 * a node. Appends a struct outline_line to `lines` for each line. */
void outline_write_lines(struct outline *draft, struct text *out, struct vec *lines);

/* Derives a valid scenario name (a-z, 0-9, -) from the text; `otherwise` if nothing remains. */
const char *outline_name(struct arena *arena, const char *text, const char *otherwise);
/* Appends comment text on one line, without terminal control characters. */
void outline_add_remark(struct text *out, const char *text);

#endif
