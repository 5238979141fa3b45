/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Version: the number of the language that a file is written in (`squall: 1`) decides what its
 * words mean. A file is raised to the newest language when it is read, and nobody else knows of
 * older ones.
 *
 * A table says what changed, a row each: a key got another name, or another default. Names are
 * changed in the file as it was read, and in every path that leads there (sweep, zip, overrides,
 * axes of experiments). Old defaults are written in where the whole scenario, with its base and all
 * overrides, has nothing.
 *
 * A file and the one that it extends may be of different versions. What stands in the base has the
 * defaults of the base's version, all else those of the file above it. */
#ifndef SQUALL_INPUT_VERSION_H
#define SQUALL_INPUT_VERSION_H

#include "sim/input/yaml.h"

#define VERSION_NEWEST 2
#define VERSION_DRAFT  2 /* may still change until it is released; 0: none */

struct version_change {
    uint32_t since;   /* the version that has the new meaning, 2 or more */
    const char *path; /* of the key as `squall explain` prints it: "load.*.rate", "faults[].at" */
    const char *renamed; /* what it is called since then; `path` has the old name. Or NULL, and */
    const char *was;     /* its default before, */
    const char *is;      /* and since then, as YAML; */
    const char *beside;  /* only where this key has a single value ("every": no law with a mean), or
                            one of these ("action=delay|loss"); NULL: everywhere */
    const char *only_for; /* it matters only to files that have a key of this name; NULL: to all */
};

struct version {
    uint32_t number;
    const struct version_change *changes; /* older ones first */
    uint32_t change_count;
};

/* 1 <= number <= VERSION_NEWEST */
struct version version_of(uint32_t number);

/* Reads the number of a file; 0 when it has none. False after a report. */
bool version_read(const struct yaml_node *tree, uint32_t *number, struct diag *diag);

/* The file with the names of the newest language. A name that stands there already is reported. */
const struct yaml_node *version_raise(const struct version *version, const struct yaml_node *tree,
                                      struct arena *arena, struct diag *diag);
/* The path in the key of a sweep, "PATH" or "WORDS=PATH". */
const char *version_path_of_axis(const char *key);
/* The same for a path, and for the value that is put there unless it is NULL. */
void version_raise_setting(const struct version *version, const char **path,
                           const struct yaml_node **value, struct arena *arena, struct diag *diag);
/* The tree with the defaults of the version where these have changed and the tree has nothing. */
const struct yaml_node *version_fill(const struct version *version, const struct yaml_node *tree,
                                     struct arena *arena);
/* Is this line of a normalised text a default of the version that only matters beside another key?
 * A printed sweep has such a default in all cells, including those where it has no effect. */
bool version_is_conditional(const struct version *version, const char *line, size_t length);
/* The values of a sweep with the same, for a sweep that is printed and not run. */
const struct yaml_node *version_fill_sweep(const struct version *version,
                                           const struct yaml_node *sweep, struct arena *arena);
/* The same for the base of a file of another version: newer defaults are written in as well. */
const struct yaml_node *version_fill_base(const struct version *version,
                                          const struct yaml_node *tree, struct arena *arena);
/* What the file has to say in the newest language to mean the same, over `base` as
 * version_fill_base gives it, or NULL. */
const struct yaml_node *version_rewrite(const struct version *version, const struct yaml_node *tree,
                                        const struct yaml_node *base, struct arena *arena,
                                        struct diag *diag);

struct schema_key;
/* Appends a line for each thing about the key that was different in the version. */
void version_explain(const struct version *version, const struct schema_key *key, struct text *out);

#endif
