/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `outages`. It stands for a sweep of `outages.case`, whose values depend on the
 * system's services. Each configuration is compiled from a tree that has only the fault of its own
 * case. The functions take trees that the schema has not checked yet, and skip what is malformed.
 */
#ifndef SQUALL_INPUT_OUTAGES_H
#define SQUALL_INPUT_OUTAGES_H

#include "sim/input/schema.h"
#include "sim/spec/outage.h"

#define OUTAGES_CASE_PATH "outages.case"

extern const struct schema_object outages_object;

struct outage_cases {
    struct spec_outage *items;
    uint32_t count;
};

/* The cases of the scenario `tree`, whose Compose files are expanded. None without the key. */
struct outage_cases outages_cases(const struct yaml_node *tree, struct arena *arena);
/* The case of that name, or the first one for "". NULL: there is none. */
const struct spec_outage *outages_find(struct outage_cases cases, const char *name);
/* Likewise for `outages.case`. */
const struct spec_outage *outages_case(const struct yaml_node *tree, struct arena *arena);
/* The shortest `time.limit` that leaves room for every case. */
int64_t outages_limit_ns(const struct yaml_node *tree, struct arena *arena);
/* Returns the tree with the default of `outages.fullSeed`. `seeds` are those of the scenario. */
const struct yaml_node *outages_with_full_seed(const struct yaml_node *tree, const char *seeds,
                                               struct arena *arena);
/* Returns the tree with such a limit, unless it has its own or lacks the key. */
const struct yaml_node *outages_with_limit(const struct yaml_node *tree, struct arena *arena);
/* Returns the tree as its case runs it. */
const struct yaml_node *outages_expand(const struct yaml_node *tree, struct arena *arena);
/* The same for any case but the random one. */
const struct yaml_node *outages_with_case(const struct yaml_node *tree,
                                          const struct spec_outage *outage, struct arena *arena);
/* A setting has replaced the whole key. The configuration must keep its case. */
const struct yaml_node *outages_keep_case(const struct yaml_node *before,
                                          const struct yaml_node *after, struct arena *arena);

#endif
