/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts other tools' files to scenarios. Each format is a table row in import.c and a file of
 * its own, which reads the source tree and writes a draft scenario.
 *
 * Nothing is dropped silently. Reading a key marks it, and each key still unmarked at the end is
 * listed, with its line, in a comment in the scenario. */
#ifndef SQUALL_IMPORT_IMPORT_H
#define SQUALL_IMPORT_IMPORT_H

#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "sim/import/outline.h"
#include "sim/input/diag.h"
#include "sim/input/yaml.h"

struct import {
    struct arena *arena;
    struct diag *diag;
    const char *path;
    const char *text;      /* contents of the file, UTF-8 */
    struct outline *draft; /* the scenario */
    struct map taken;      /* nodes of the source that were read */
    struct vec watched;    /* const struct yaml_node *: subtrees that must be read completely */
    struct text missed;    /* report lines about settings that were not imported */
    uint32_t missed_count;
    struct map names;  /* hashes of the names already in use */
    int64_t end_ns;    /* minimum duration of the run */
    uint32_t nodes;    /* node count that the scenario needs; 0: any */
    bool has_policies; /* only client policies were imported, so a simple server suffices */
    bool is_judged;    /* the import supplies its own pass criteria */
};

struct import_kind {
    const char *name;
    const char *summary;
    /* Is the document in this format? NULL if the format is not YAML. */
    bool (*is_mine)(const struct yaml_node *document);
    void (*read)(struct import *import, const struct yaml_node *document);
    /* The same two functions for formats that are not YAML. */
    bool (*is_text)(const char *text);
    void (*read_text)(struct import *import);
};

extern const struct import_kind import_kinds[]; /* ends with a NULL name */

/* Reads the file and writes the scenario. A NULL `kind` detects the format from the content. With
 * `is_part`, writes only the parts that come from the file. False: `diag` has the reason. */
bool import_file(const char *kind, const char *path, bool is_part, struct text *out,
                 uint32_t *missed, struct diag *diag);

/* ------------------------------------------------------------------------ for the format
 * readers */

/* Returns the value of a key and marks it as read. Case and word separators are ignored
 * ("max_retries", "maxRetries"). NULL: the key is absent or empty. */
const struct yaml_node *import_take(struct import *import, const struct yaml_node *mapping,
                                    const char *key);
/* As import_take, for a scalar. Also NULL if the value is not a scalar. */
const char *import_take_text(struct import *import, const struct yaml_node *mapping,
                             const char *key);
/* Looks up a key without marking it. */
const struct yaml_node *import_find(const struct yaml_node *mapping, const char *key);
/* Marks keys, given as "a|b|c", that are irrelevant to squall. */
void import_skip(struct import *import, const struct yaml_node *mapping, const char *keys);
/* Marks a node and its descendants as read. */
void import_mark(struct import *import, const struct yaml_node *node);
/* Requires the whole subtree to be read. Unread parts are reported. */
void import_watch(struct import *import, const struct yaml_node *tree);
/* Reports that a node was not imported, and why. Marks it and its descendants. */
void import_miss(struct import *import, const struct yaml_node *node, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns a unique name derived from `text`. */
const char *import_name(struct import *import, const char *text, const char *otherwise);
/* Extends the run to at least `end_ns`. */
void import_until(struct import *import, int64_t end_ns);

enum import_form {
    IMPORT_DURATION, /* with its unit; a bare number is in seconds */
    IMPORT_MS,       /* a bare number is in milliseconds */
    IMPORT_PERCENT,  /* 25 means 25% */
    IMPORT_SHARE,    /* 0.25 means 25% */
    IMPORT_COUNT,
    IMPORT_DECIMAL,
    IMPORT_FLAG, /* true or false */
};

struct import_field {
    const char *from;
    const char *to;
    enum import_form form;
};

/* Copies the fields that the source has, adding a comment where the unit was implicit. */
void import_fields(struct import *import, const struct yaml_node *from, struct outline *to,
                   const struct import_field *fields, uint32_t count);
/* Converts one value to squall's notation, and may set `remark`. NULL: import_miss reported it. */
const char *import_value(struct import *import, const struct yaml_node *node, enum import_form form,
                         const char **remark);
/* A duration in ns; `otherwise` if the key is absent or not a duration. */
int64_t import_duration(struct import *import, const struct yaml_node *mapping, const char *key,
                        int64_t otherwise);

/* Removes duplicates and formats a list: "a, b, a" becomes "[a, b]". */
const char *import_unique(struct import *import, const char *words);

/* Returns the client policy to fill in: that of all clients if `name` is NULL, otherwise that of a
 * separate load with this name. */
struct outline *import_client(struct import *import, const char *name);

#endif
