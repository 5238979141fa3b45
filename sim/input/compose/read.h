/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The internal interface of the Compose reader. Each YAML document passes through these steps:
 *
 *   read_variables.c  interpolation, and the syntax of env files
 *   read_syntax.c     type checks, the long syntax, and absolute paths
 *   read.c            `include` and `extends`
 *   read_merge.c      the merge with the earlier documents
 *
 * read_finish.c then applies profiles and defaults to the merged project, and checks references.
 * Most steps are tables of rules for reading_rewrite. After an error a step continues with whatever
 * it can, and the next step does not start. */
#ifndef SQUALL_INPUT_COMPOSE_READ_H
#define SQUALL_INPUT_COMPOSE_READ_H

#include "sim/input/collection.h"
#include "sim/input/compose/compose.h"
#include "sim/input/convert.h"

/* Variables for interpolation. The outermost scope that has a name wins. */
struct reading_scope {
    const struct reading_scope *outer;
    struct collection values;
    struct collection *used; /* gets the names that are looked up; or NULL */
};

struct reading {
    struct arena *arena;
    struct diag *diag;
    const struct reading_scope *scope;
    const char *directory; /* base of relative paths */
    const char *project_directory;
    /* The keys from the root to the node that a rule gets. An item of a list has the key "[]". */
    const char *path[YAML_DEPTH_MAX + 8];
    uint32_t depth;
    struct collection unset; /* variables that have had their warning */
    size_t arena_start_bytes;
    uint64_t visit_count;
    uint32_t file_count;
    bool has_failed;
    bool is_exhausted; /* a limit on the total work was reached */
};

/* Returns the node's replacement, or NULL to remove the node. */
typedef const struct yaml_node *reading_step(struct reading *reading, const struct yaml_node *node);

struct reading_rule {
    const char *pattern; /* see reading_is_at. NULL ends a table. */
    reading_step *step;
};

/* ------------------------------------------------------------------------------- read_tree.c */

/* Reports an error at the node, and returns NULL. */
const struct yaml_node *reading_fail(struct reading *reading, const struct yaml_node *node,
                                     struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Counts one unit of work. Returns false, after a report, when the project is too large. */
bool reading_spend(struct reading *reading, const struct yaml_node *node);
/* A string with the place of `origin`. The text NULL gives YAML's null. */
const struct yaml_node *reading_string(const struct reading *reading,
                                       const struct yaml_node *origin, const char *text);
/* The text of a scalar under a key. NULL: the key is absent, null or a collection. */
const char *reading_text(const struct yaml_node *mapping, const char *key);
/* A copy of the mapping with the key set, or removed if `value` is NULL. */
const struct yaml_node *reading_with(const struct reading *reading, const struct yaml_node *mapping,
                                     const char *key, const struct yaml_node *value);
/* Adds the string unless the key has a value. */
const struct yaml_node *reading_default(const struct reading *reading,
                                        const struct yaml_node *mapping, const char *key,
                                        const char *text);
/* Does `words`, such as "a|b|c", contain the word? */
bool reading_is_one_of(const char *word, const char *words);
/* Does the current path match a pattern such as "services.*.dns|tmpfs"? `*` matches one key, the
 * pattern "**" matches every path, and "" matches the root. */
bool reading_is_at(const struct reading *reading, const char *pattern);
/* The current path for messages, such as "services.web.ports". */
const char *reading_path(const struct reading *reading);
/* Applies all matching rules to the node in table order, and then to the result's children. Rules
 * do not see nodes with the tag `!reset`, unless their pattern is "**". */
const struct yaml_node *reading_rewrite(struct reading *reading, const struct yaml_node *node,
                                        const struct reading_rule *rules);
/* The node, with the project directory in place of the fixed PWD at its start. */
const struct yaml_node *reading_unfix(struct reading *reading, const struct yaml_node *path);

/* ------------------------------------------------------------------------------- the steps */

/* NULL: the variable is unset. */
const char *reading_variable(const struct reading_scope *scope, const char *name);
/* Replaces variables in all values, and gives numbers and booleans the spelling of Compose. */
const struct yaml_node *reading_interpolate(struct reading *reading, const struct yaml_node *node);
/* Adds the variables of the env file that `path` names to `scope`, which also serves the file's
 * own interpolation. A raw file has no quotes and no interpolation. */
void reading_load_variables(struct reading *reading, const struct yaml_node *path, bool is_raw,
                            struct reading_scope *scope);

const struct yaml_node *reading_expand(struct reading *reading, const struct yaml_node *document);
/* Steps of reading_expand, in read_strings.c. */
const struct yaml_node *reading_expand_command(struct reading *reading,
                                               const struct yaml_node *node);
const struct yaml_node *reading_expand_ports(struct reading *reading, const struct yaml_node *node);
const struct yaml_node *reading_expand_volume(struct reading *reading,
                                              const struct yaml_node *node);
const struct yaml_node *reading_expand_device(struct reading *reading,
                                              const struct yaml_node *node);
const struct yaml_node *reading_expand_hosts(struct reading *reading, const struct yaml_node *node);

/* Merges two nodes at the current path. `base` may be NULL. The tags of `over` stay. */
const struct yaml_node *reading_merge(struct reading *reading, const struct yaml_node *base,
                                      const struct yaml_node *over);
/* Removes tags, reset values and the duplicates in lists. */
const struct yaml_node *reading_settle(struct reading *reading, const struct yaml_node *node);

/* Applies what depends on the directory and variables of the project or included project. */
const struct yaml_node *reading_bind(struct reading *reading, const struct yaml_node *project);
/* Completes the project, which has its `name`. */
const struct yaml_node *reading_finish(struct reading *reading, const struct yaml_node *project,
                                       const struct compose_request *request);
/* Checks the references between the services and resources of a complete project. */
void reading_check(struct reading *reading, const struct yaml_node *project,
                   const struct yaml_node *all_services);

#endif
