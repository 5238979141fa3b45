/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declarations for the files that turn normalized objects (manifests.h) into a scenario's groups,
 * Services and budgets. */
#ifndef SQUALL_INPUT_KUBERNETES_MAP_H
#define SQUALL_INPUT_KUBERNETES_MAP_H

#include "sim/input/kubernetes/fields.h"
#include "sim/input/kubernetes/manifests.h"

#define KUBERNETES_POD_NAME_LABEL  "statefulset.kubernetes.io/pod-name"
#define KUBERNETES_POD_INDEX_LABEL "apps.kubernetes.io/pod-index"

struct kubernetes_container {
    const struct yaml_node *spec;
    const struct yaml_node *group;  /* its name */
    const struct yaml_node *change; /* the scenario's, or NULL */
    bool is_init;                   /* also a sidecar */
    bool runs;
};

struct kubernetes_workload {
    const struct yaml_node *object;
    const struct yaml_node *pod;             /* the `spec` of its pods */
    const struct yaml_node *labels;          /* of its pods, or NULL */
    struct kubernetes_container *containers; /* the main one, the init containers, the others */
    uint32_t container_count;
    bool runs;
};

struct kubernetes_map {
    struct arena *arena;
    struct kubernetes_report report;
    const struct yaml_node *objects;
    struct collection by_name; /* the applied objects, by "KIND NAMESPACE/NAME" */
    struct kubernetes_workload *workloads;
    uint32_t workload_count;
    const struct yaml_node *services;   /* as in the scenario's key */
    const struct yaml_node *image_path; /* a list, or NULL */
    struct collection claim_users;      /* the first workload that mounts each claim */
    size_t arena_start_bytes;
};

/* The container whose options are being built. */
struct kubernetes_subject {
    struct kubernetes_map *map;
    const struct kubernetes_workload *workload;
    const struct kubernetes_container *container;
    struct collection variables; /* templates (map_environment.c) */
};

/* ------------------------------------------------------------------------------ map_workload.c */

/* The items of a list, which may be NULL. */
static inline uint32_t kubernetes_count(const struct yaml_node *list)
{
    return list != NULL ? list->count : 0;
}

/* Is this the text at the path? */
bool kubernetes_has(const struct yaml_node *node, const char *path, const char *text);
/* The item of a list that has this `name`, or NULL. */
const struct yaml_node *kubernetes_named(const struct yaml_node *list, const char *name);
/* A number of seconds as a duration. NULL stays NULL. */
const struct yaml_node *kubernetes_seconds(struct arena *arena, const struct yaml_node *number);
/* A field of `parent`, or NULL. After a warning, `most` replaces a larger number. */
const struct yaml_node *kubernetes_at_most(struct kubernetes_report *report,
                                           const struct yaml_node *parent, const char *key,
                                           int64_t most);
#define KUBERNETES_SECONDS_MAX 86400 /* of the options for grace periods and probes */
/* The object of this kind and name that a workload's pods can see, or NULL. */
const struct yaml_node *kubernetes_find(const struct kubernetes_subject *subject, const char *kind,
                                        const char *name);
/* Reports that the pod needs the object that kubernetes_find has not found. */
void kubernetes_report_missing(const struct kubernetes_subject *subject, const char *kind,
                               const struct yaml_node *name);
/* The number of pods in the manifests. */
const struct yaml_node *kubernetes_replicas(struct arena *arena, const struct yaml_node *object);
/* Adds the groups of a workload that runs. */
void kubernetes_add_groups(struct kubernetes_map *map, const struct kubernetes_workload *workload,
                           struct collection *groups);

/* --------------------------------------------------------------------------- map_environment.c */

/* A template is UTF-8 text in which the byte 0xff stands for the `$` of a placeholder. */

/* Variables and volumes can multiply the size of a small input. False, after a report, if the
 * result has grown too large, or if a value of `size` bytes is too long. */
bool kubernetes_has_room(const struct kubernetes_subject *subject, const struct yaml_node *cause,
                         size_t size);
/* Fills subject->variables. */
void kubernetes_collect_variables(struct kubernetes_subject *subject);
/* Returns the template for a text in which each $(NAME) of `variables` is replaced. */
const char *kubernetes_substitute(const struct kubernetes_subject *subject,
                                  const struct yaml_node *text, const struct collection *variables);
/* A template as the value of an option. */
const struct yaml_node *kubernetes_render(const struct kubernetes_subject *subject,
                                          const struct yaml_node *cause, const char *template);
/* The rendered substitutions of a list's items. NULL stays NULL. */
const struct yaml_node *kubernetes_arguments(const struct kubernetes_subject *subject,
                                             const struct yaml_node *list,
                                             const struct collection *variables);
/* The template for the `fieldRef` or `resourceFieldRef` in `source`. NULL: it has neither. */
const char *kubernetes_downward(const struct kubernetes_subject *subject,
                                const struct yaml_node *source);

/* A value of a ConfigMap or Secret. */
struct kubernetes_datum {
    const struct yaml_node *node; /* NULL: the key is absent */
    bool is_base64;
};

/* All keys of a ConfigMap or Secret, as those of a mapping. `object` may be NULL. */
const struct yaml_node *kubernetes_data_keys(struct arena *arena, const struct yaml_node *object);
struct kubernetes_datum kubernetes_datum_of(const struct yaml_node *object, const char *key);

/* ---------------------------------------------- map_container.c, map_probes.c, map_volumes.c */

const struct yaml_node *kubernetes_container_options(struct kubernetes_subject *subject);
/* Adds the probes and the hooks. */
const struct yaml_node *kubernetes_add_probes(const struct kubernetes_subject *subject,
                                              const struct yaml_node *options);
const struct yaml_node *kubernetes_add_mounts(const struct kubernetes_subject *subject,
                                              const struct yaml_node *options);

/* ------------------------------------------------------------------------------ map_services.c */

/* Does a selector with `matchLabels` and `matchExpressions` match the labels? */
bool kubernetes_selects(const struct yaml_node *selector, const struct yaml_node *labels);
/* Each returns the list of the manifests, in which the scenario's `own` entries replace those of
 * the same name. Both may be NULL. */
const struct yaml_node *kubernetes_services(struct kubernetes_map *map,
                                            const struct yaml_node *own);
const struct yaml_node *kubernetes_budgets(struct kubernetes_map *map, const struct yaml_node *own);
/* Puts the variables that describe Services to a container. */
void kubernetes_put_service_variables(const struct kubernetes_subject *subject,
                                      struct collection *variables);

#endif
