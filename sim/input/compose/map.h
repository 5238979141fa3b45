/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declarations for the files that turn a normalized Compose tree (compose.h) into groups. The
 * values of a group keep their places in the Compose files, so later errors point there. */
#ifndef SQUALL_INPUT_COMPOSE_MAP_H
#define SQUALL_INPUT_COMPOSE_MAP_H

#include "sim/base/vec.h"
#include "sim/input/convert.h"

struct compose_map {
    struct arena *arena;
    struct diag *diag;
    const char *folder;                 /* of the scenario, without symbolic links */
    const struct yaml_node *project;    /* the normalized tree */
    const struct yaml_node *services;   /* those that run */
    const struct yaml_node *changes;    /* the scenario's, by the name of the service */
    const struct yaml_node *image_path; /* a list, or NULL */
    struct convert_ignored ignored;
    struct vec mounts; /* of all services (map_mounts.c) */
};

/* ---------------------------------------------------------------------------------- map_keys.c */

/* Checks an entry of a section ("services", "volumes" and so on) against map_keys.def. */
void compose_check_keys(struct compose_map *map, const char *section, const struct yaml_node *name,
                        const struct yaml_node *entry);
/* True if the scenario runs without this key. */
bool compose_is_ignored(struct compose_map *map, const char *key);
/* Reports that `node`, which is at the path `key`, cannot be simulated. `reason` is a sentence. It
 * reports nothing if the scenario ignores that key. */
void compose_refuse(struct compose_map *map, const struct yaml_node *node, const char *key,
                    const char *reason);
/* The same as a warning, once for each key. */
void compose_warn(struct compose_map *map, const struct yaml_node *node, const char *key,
                  const char *reason);

/* ------------------------------------------------------------------------------- map_service.c */

uint64_t compose_replicas(const struct yaml_node *service);
const struct yaml_node *compose_group(struct compose_map *map, uint32_t index);

/* ---------------------------------------------------------------------------------- map_cpus.c */

/* Adds the options `cpus` and `cpuQuota` for the service's CPU limits. */
const struct yaml_node *compose_add_cpus(struct compose_map *map, const struct yaml_node *service,
                                         const struct yaml_node *options);

/* -------------------------------------------------------------------------------- map_memory.c */

/* Adds the option `memoryLimit`. */
const struct yaml_node *compose_add_memory(struct compose_map *map, const struct yaml_node *service,
                                           const struct yaml_node *options);

/* ------------------------------------------------------------------------------ map_settings.c */

/* Adds the options `sysctls` and `ulimits`. */
const struct yaml_node *compose_add_settings(struct compose_map *map,
                                             const struct yaml_node *service,
                                             const struct yaml_node *options);

/* ------------------------------------------------------------------- map_mounts.c, map_names.c */

/* Initializes and fills map->mounts. */
void compose_collect_mounts(struct compose_map *map);
/* Finds the bind mounts that are parts of one shared directory. */
void compose_share_nested_mounts(struct compose_map *map);
/* Each adds its options for the index-th service. */
const struct yaml_node *compose_add_mounts(struct compose_map *map, uint32_t index,
                                           const struct yaml_node *options);
const struct yaml_node *compose_add_names(struct compose_map *map, uint32_t index,
                                          const struct yaml_node *options);

#endif
