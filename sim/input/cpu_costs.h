/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file that `system.cpuCosts` names. It maps the names of groups to their CPU costs, and
 * `squall calibrate` writes it. The costs become options of the groups when a scenario is compiled.
 * Stored results therefore contain them, and do not need the file.
 *
 * The member `program` of an entry is the fingerprint of the program that was measured. */
#ifndef SQUALL_INPUT_CPU_COSTS_H
#define SQUALL_INPUT_CPU_COSTS_H

#include "sim/input/yaml.h"

#define CPU_COSTS_KEY     "cpuCosts"
#define CPU_COSTS_PROGRAM "program"

/* A group of the scenario that runs a program other than a client. */
struct cpu_costs_group {
    const char *name;
    const char *fingerprint; /* of its command, its image's name, and the files in its command */
    bool is_measured;        /* the scenario has `cpuTime: measured` */
    uint32_t index;          /* in `system.groups` */
    const struct yaml_node *node;
};

/* `folder` is always that of the scenario file. */
const struct cpu_costs_group *cpu_costs_groups(const struct yaml_node *tree, const char *folder,
                                               struct arena *arena, uint32_t *count);
/* NULL: the scenario names no file. */
const char *cpu_costs_path(const struct yaml_node *tree, const char *folder, struct arena *arena);
/* Reads a file and checks its keys. NULL: `diag` has the reason. */
const struct yaml_node *cpu_costs_load(const char *path, struct arena *arena, struct diag *diag);
/* Replaces `system.cpuCosts` with options. An option that a group sets itself wins. Returns NULL
 * after an error, or if `tree` is NULL. */
const struct yaml_node *cpu_costs_expand(const struct yaml_node *tree, const char *folder,
                                         struct arena *arena, struct diag *diag);

/* For `squall calibrate`: this process reads no such file, and measures no capacity. */
void cpu_costs_begin_calibration(void);
bool cpu_costs_is_calibration(void);

#endif
