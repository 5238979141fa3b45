/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads Kubernetes manifests into the objects that the API server would store. Lists are replaced
 * by their items, and Helm's hooks are dropped unless they run in an installation.
 *
 * In the kinds that squall applies, each known field has its type and its default (fields.def).
 * Integers are decimal, booleans are `true` or `false`, and both are plain. Strings are not plain.
 * Null fields are absent. Each object has a name and a namespace. Unknown fields stay as they are,
 * so the caller must accept or refuse them. */
#ifndef SQUALL_INPUT_KUBERNETES_MANIFESTS_H
#define SQUALL_INPUT_KUBERNETES_MANIFESTS_H

#include "sim/input/yaml.h"

struct kubernetes_request {
    const char *const *files; /* a directory stands for all YAML and JSON files below it */
    uint32_t file_count;
    const char *default_namespace;
};

enum kubernetes_phase {
    KUBERNETES_PRE_INSTALL,
    KUBERNETES_INSTALL, /* the object is no hook */
    KUBERNETES_POST_INSTALL,
    KUBERNETES_NEVER,
};

/* Returns a sequence that lives as long as `arena`. NULL: `diag` says why. */
const struct yaml_node *kubernetes_read(const struct kubernetes_request *request,
                                        struct arena *arena, struct diag *diag);
/* The documents of one file as they are written, with only the heads of skipped objects. It changes
 * `content`. NULL: `diag` says why. */
const struct yaml_node *kubernetes_parse(const char *file, struct text *content,
                                         struct arena *arena, struct diag *diag);
/* Is the object one of these kinds, such as "Job|Pod", and not a custom kind of the same name? */
bool kubernetes_is_kind(const struct yaml_node *object, const char *names);
/* "" if the object lacks it. */
const char *kubernetes_annotation(const struct yaml_node *object, const char *name);
enum kubernetes_phase kubernetes_phase_of(const struct yaml_node *object);
/* The mapping with the `metadata` and `spec` of a workload's pods. NULL: it is no workload. */
const struct yaml_node *kubernetes_template_of(const struct yaml_node *object);

#endif
