/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that scenario.c loads and scenario_compile.c compiles. */
#ifndef SQUALL_INPUT_SCENARIO_PRIVATE_H
#define SQUALL_INPUT_SCENARIO_PRIVATE_H

#include "sim/input/scenario.h"

#define AXES_MAX 16

struct scenario {
    struct arena arena;
    const char *file;
    const char *folder;
    const char *const *sets; /* the overrides, while it is loaded */
    uint32_t set_count;
    const struct catalog *catalog;
    const struct yaml_node *own;    /* the file as parsed */
    const struct yaml_node *tree;   /* as written, over its base, without `extends` */
    const struct yaml_node *system; /* of `tree`, before its Compose files became groups */
    const struct yaml_node *labels; /* or NULL */
    const char *summary;
    const char *seeds;
    struct spec_place seeds_place;
    struct scenario_axis axes[AXES_MAX];
    uint32_t axis_count;
    bool is_measured;         /* an automatic estimator is written as decompose */
    bool tolerates_cpu_costs; /* problems of that file are not reported */
};

const char *scenario_folder_of(struct arena *arena, const char *file);
bool scenario_check_root(const struct yaml_node *tree, struct diag *diag);
/* The tree over the files that it extends. NULL after a report. */
const struct yaml_node *scenario_resolve(struct scenario *scenario, const struct yaml_node *tree,
                                         struct diag *diag);
/* Returns the mapping without the key. */
const struct yaml_node *scenario_without(struct arena *arena, const struct yaml_node *tree,
                                         const char *key);
/* Sets scenario->system, and returns the tree with the groups of its Compose files. The files may
 * need overrides or the first values of the axes to be valid. NULL or incomplete after a report. */
const struct yaml_node *scenario_read_compose(struct scenario *scenario,
                                              const struct yaml_node *tree, struct diag *diag);
/* Returns an expanded tree with scenario->system, and without the Services of its manifests. */
const struct yaml_node *scenario_with_written_system(const struct scenario *scenario,
                                                     const struct yaml_node *tree,
                                                     struct arena *arena);
/* The path in a sweep key, which is "PATH" or "WORDS=PATH". */
const char *scenario_path_of_axis(const char *key);
bool scenario_is_fixed(const char *path);
void scenario_check_cells(const struct scenario *whole, struct diag *diag);

#endif
