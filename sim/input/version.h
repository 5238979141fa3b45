/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scenario format versions. A file's version number (`squall: 1`) determines the meaning of its
 * keys. A file is upgraded to the newest version when it is read, so no other code knows older
 * ones.
 *
 * A table has one row per change: a renamed key, or a new default. Keys are renamed in the parsed
 * file and in every path that refers to them (sweep, zip, overrides, axes of experiments). Old
 * defaults are inserted where the whole scenario, including its base and all overrides, sets
 * nothing.
 *
 * A file and its base may have different versions. Content of the base gets the defaults of the
 * base's version, and everything else those of the extending file. */
#ifndef SQUALL_INPUT_VERSION_H
#define SQUALL_INPUT_VERSION_H

#include "sim/input/yaml.h"

#define VERSION_NEWEST 2

struct version_change {
    uint32_t since;      /* the version that has the new meaning, 2 or more */
    const char *path;    /* the key as `squall explain` prints it: "load.*.rate", "faults[].at" */
    const char *renamed; /* the key's new name, if `path` is its old name; else NULL */
    const char *was;     /* the old default as YAML, if the default changed */
    const char *is;      /* the new default as YAML */
    /* The row applies only if this sibling key has a single value ("every": not a distribution)
     * or one of the listed values ("action=delay|loss"). NULL: it always applies. */
    const char *beside;
    const char *only_for; /* the row applies only to files with this key; NULL: to all files */
};

struct version {
    uint32_t number;
    const struct version_change *changes; /* older ones first */
    uint32_t change_count;
};

/* 1 <= number <= VERSION_NEWEST */
struct version version_of(uint32_t number);

/* Reads a file's version number, or 0 if it has none. Returns false after reporting an error. */
bool version_read(const struct yaml_node *tree, uint32_t *number, struct diag *diag);

/* Renames the file's keys to the newest version. A new name that is already present is reported. */
const struct yaml_node *version_raise(const struct version *version, const struct yaml_node *tree,
                                      struct arena *arena, struct diag *diag);
/* Returns the path in a sweep key, which is "PATH" or "WORDS=PATH". */
const char *version_path_of_axis(const char *key);
/* Like version_raise, for an override's path and for its value, which may be NULL. */
void version_raise_setting(const struct version *version, const char **path,
                           const struct yaml_node **value, struct arena *arena, struct diag *diag);
/* Returns the tree with the version's old defaults inserted for absent keys. */
const struct yaml_node *version_fill(const struct version *version, const struct yaml_node *tree,
                                     struct arena *arena);
/* Returns true if this line of a normalised text is an old default that depends on another key.
 * A printed sweep has such a default in all cells, including those where it has no effect. */
bool version_is_conditional(const struct version *version, const char *line, size_t length);
/* Like version_fill, for the values of a sweep that is printed instead of run. */
const struct yaml_node *version_fill_sweep(const struct version *version,
                                           const struct yaml_node *sweep, struct arena *arena);
/* Like version_fill, for a base whose extending file has another version. It also inserts the
 * newer defaults. */
const struct yaml_node *version_fill_base(const struct version *version,
                                          const struct yaml_node *tree, struct arena *arena);
/* Rewrites the file in the newest version with the same meaning, on top of `base` (from
 * version_fill_base, or NULL). */
const struct yaml_node *version_rewrite(const struct version *version, const struct yaml_node *tree,
                                        const struct yaml_node *base, struct arena *arena,
                                        struct diag *diag);

struct schema_key;
/* Appends a line for each way in which the key differed in that version. */
void version_explain(const struct version *version, const struct schema_key *key, struct text *out);

#endif
