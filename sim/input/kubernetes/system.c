/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads `system.kubernetes`, names the groups, chooses the workloads and containers that run, and
 * applies the scenario's changes. */
#include "sim/input/kubernetes/system.h"

#include "sim/input/base_groups.h"
#include "sim/input/kubernetes/map.h"
#include "sim/input/kubernetes/value.h"
#include "sim/input/language.h"

#include <string.h>
#include <strings.h>

static const struct schema_key kubernetes_keys[] = {
    {.name = "files",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Rendered manifests in YAML or JSON, relative to the scenario file. A "
                    "directory stands for all such files below it",
     .example = "[./manifests.yaml, ./secrets.yaml]"},
    {.name = "namespace",
     .type = SCHEMA_TEXT,
     .initial = "default",
     .description = "Namespace of the objects that name none, as with 'kubectl apply --namespace'",
     .example = "shop"},
    {.name = "imagePath",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "OCI layouts and image archives in which squall looks for the containers' "
                    "images, before it asks Docker and Podman",
     .example = "./images.tar"},
    {.name = "ignore",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Kinds and fields that squall refuses or does not enforce, and that the pods "
                    "can run without",
     .example = "[NetworkPolicy, privileged]"},
};
const struct schema_object kubernetes_object = OBJECT_SHORT("kubernetes", kubernetes_keys, "files");

/* False after a report. */
static bool read_objects(struct kubernetes_map *map, const struct yaml_node *node,
                         const char *directory)
{
    struct arena *arena = map->arena;
    struct diag *diag = map->report.diag;
    const uint32_t before = diag->count;
    node = node->kind == YAML_MAPPING ? node : convert_with(arena, NULL, "files", node);
    node = schema_complete(&kubernetes_object, node, "system.kubernetes", SCHEMA_FILL_ALL, arena,
                           diag);
    if (node == NULL || node->is_bad || diag->count != before) {
        return false;
    }
    struct kubernetes_request request = {.default_namespace = convert_text(node, "namespace")};
    request.files =
        convert_paths_of(arena, yaml_find(node, "files"), directory, &request.file_count);
    if (request.file_count == 0) {
        return diag_error(diag, node->place, node->width, MISTAKE_WRONG_LENGTH,
                          "'files' needs at least one file or directory");
    }
    map->image_path = convert_image_path_of(arena, yaml_find(node, "imagePath"));
    map->report.ignored = convert_ignored_of(yaml_find(node, "ignore"), arena);
    map->objects = kubernetes_read(&request, arena, diag);
    for (uint32_t i = 0; i < kubernetes_count(map->objects); i++) {
        const struct yaml_node *object = map->objects->items[i];
        const char *key = arena_printf(arena, "%s %s/%s", convert_text(object, "kind"),
                                       convert_text(object, "metadata.namespace"),
                                       convert_text(object, "metadata.name"));
        if (kubernetes_is_kind(object, convert_text(object, "kind"))) {
            collection_put(&map->by_name, convert_scalar(arena, object, key), object);
        }
    }
    return map->objects != NULL;
}

/* ----------------------------------------------------------------------------------- workloads */

static void add_containers(struct kubernetes_workload *workload, const struct yaml_node *list,
                           bool is_init)
{
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        if (list->items[i] != workload->containers[0].spec) {
            workload->containers[workload->container_count++] =
                (struct kubernetes_container){.spec = list->items[i], .is_init = is_init};
        }
    }
}

/* The main container starts first. A postStart hook holds up the containers after its own, so the
 * annotation must not change the order around one. */
static const struct yaml_node *main_container_of(const struct yaml_node *template)
{
    const struct yaml_node *apps = convert_at(template, "spec.containers");
    const struct yaml_node *chosen = kubernetes_named(
        apps, kubernetes_annotation(template, "kubectl.kubernetes.io/default-container"));
    for (uint32_t i = 0;
         i < apps->count && convert_at(apps->items[i], "lifecycle.postStart") == NULL; i++) {
        if (apps->items[i] == chosen) {
            return chosen;
        }
    }
    return apps->items[0];
}

static struct kubernetes_workload workload_of(struct arena *arena, const struct yaml_node *object)
{
    const struct yaml_node *template = kubernetes_template_of(object);
    const struct yaml_node *apps = convert_at(template, "spec.containers");
    const struct yaml_node *inits = convert_at(template, "spec.initContainers");
    struct kubernetes_workload workload = {
        .object = object,
        .pod = yaml_find(template, "spec"),
        .labels = convert_at(template, "metadata.labels"),
        .containers = arena_alloc_array(arena, apps->count + kubernetes_count(inits),
                                        sizeof(struct kubernetes_container)),
        .container_count = 1};
    workload.containers[0].spec = main_container_of(template);
    add_containers(&workload, inits, true);
    add_containers(&workload, apps, false);
    if (kubernetes_is_kind(object, "Job")) {
        const struct yaml_node *name = convert_at(object, "metadata.name");
        workload.labels = convert_with(arena, workload.labels, "job-name", name);
        workload.labels =
            convert_with(arena, workload.labels, "batch.kubernetes.io/job-name", name);
    }
    return workload;
}

static void refuse_empty(struct kubernetes_map *map, const struct yaml_node *key)
{
    const char *custom = NULL;
    for (uint32_t i = 0; i < map->objects->count && custom == NULL; i++) {
        const struct yaml_node *object = map->objects->items[i];
        const char *kind = convert_text(object, "kind");
        custom = kubernetes_is_kind(object, kind) ? NULL : kind;
    }
    kubernetes_fail(&map->report, key, MISTAKE_MISSING_KEY,
                    "the manifests have no Deployment, StatefulSet, Job or Pod that runs%s",
                    custom == NULL ? ""
                                   : arena_printf(map->arena,
                                                  ". The kind '%s' needs an operator, which "
                                                  "squall does not simulate",
                                                  custom));
}

/* False after a report. */
static bool collect_workloads(struct kubernetes_map *map)
{
    uint32_t groups = 0;
    map->workloads = arena_alloc_array(map->arena, CONVERT_GROUPS_MAX + 1, sizeof(*map->workloads));
    for (uint32_t i = 0; i < map->objects->count; i++) {
        const struct yaml_node *object = map->objects->items[i];
        if (kubernetes_template_of(object) != NULL) {
            map->workloads[map->workload_count] = workload_of(map->arena, object);
            groups += map->workloads[map->workload_count++].container_count;
        }
        if (groups > CONVERT_GROUPS_MAX) {
            kubernetes_fail(&map->report, object, MISTAKE_TOO_MANY,
                            "the manifests have more than %d containers", CONVERT_GROUPS_MAX);
            return false;
        }
    }
    return true;
}

/* Gives a container's group the wanted name, with a number if another group has that name. */
static void name_group(struct kubernetes_container *container, const struct yaml_node *cause,
                       const char *wanted, struct collection *names)
{
    const char *name = arena_printf(names->arena, "%.76s", wanted);
    for (uint32_t number = 2; collection_find(names, name) != NULL; number++) {
        name = arena_printf(names->arena, "%.76s.%u", wanted, number);
    }
    container->group = convert_scalar(names->arena, cause, name);
    collection_put(names, container->group, container->group);
}

/* StatefulSets choose first, because the names of their nodes are those of their pods. */
static void name_groups(struct kubernetes_map *map, struct collection *names)
{
    for (uint32_t i = 0; i < 2 * map->workload_count; i++) {
        const struct kubernetes_workload *workload = &map->workloads[i % map->workload_count];
        const struct yaml_node *name = convert_at(workload->object, "metadata.name");
        if (kubernetes_is_kind(workload->object, "StatefulSet") == (i < map->workload_count)) {
            name_group(&workload->containers[0], name, name->text, names);
        }
    }
    for (uint32_t i = 0; i < map->workload_count; i++) {
        struct kubernetes_container *containers = map->workloads[i].containers;
        for (uint32_t k = 1; k < map->workloads[i].container_count; k++) {
            const struct yaml_node *name = yaml_find(containers[k].spec, "name");
            name_group(&containers[k], name,
                       arena_printf(map->arena, "%s-%s", containers[0].group->text, name->text),
                       names);
        }
    }
}

/* Sets what runs. Returns the changes without those to groups that do not run. */
static const struct yaml_node *choose(struct kubernetes_map *map, const struct yaml_node *changes)
{
    for (uint32_t i = 0; i < map->workload_count; i++) {
        struct kubernetes_workload *workload = &map->workloads[i];
        const struct yaml_node *own = yaml_find(changes, workload->containers[0].group->text);
        const bool has_pods =
            convert_at(own, "nodes") != NULL ||
            !kubernetes_has(kubernetes_replicas(map->arena, workload->object), "", "0");
        workload->runs = has_pods && !yaml_is_removal(own) && yaml_find(own, "model") == NULL;
        for (uint32_t k = 0; k < workload->container_count; k++) {
            struct kubernetes_container *container = &workload->containers[k];
            container->change = yaml_find(changes, container->group->text);
            container->runs = workload->runs && !yaml_is_removal(container->change);
            if (!container->runs && yaml_find(container->change, "model") == NULL) {
                changes = yaml_with(map->arena, changes, container->group, NULL);
            }
        }
    }
    return changes;
}

static const struct yaml_node *groups_of(struct kubernetes_map *map)
{
    struct collection groups;
    collection_init(&groups, map->arena, NULL);
    for (uint32_t i = 0; i < map->objects->count; i++) {
        if (kubernetes_template_of(map->objects->items[i]) == NULL) {
            kubernetes_check_object(&map->report, map->objects->items[i]);
        }
    }
    for (uint32_t i = 0; i < map->workload_count; i++) {
        if (map->workloads[i].runs) {
            kubernetes_check_object(&map->report, map->workloads[i].object);
            kubernetes_add_groups(map, &map->workloads[i], &groups);
        }
    }
    return collection_sequence(&groups, map->objects);
}

/* The only TCP port that a container declares. NULL: there are none or several. */
static const struct yaml_node *only_port_of(const struct yaml_node *container)
{
    const struct yaml_node *ports = yaml_find(container, "ports");
    const struct yaml_node *found = NULL;
    for (uint32_t i = 0; i < kubernetes_count(ports); i++) {
        if (kubernetes_has(ports->items[i], "protocol", "TCP") &&
            !kubernetes_has(ports->items[i], "containerPort", "443")) {
            if (found != NULL) {
                return NULL;
            }
            found = yaml_find(ports->items[i], "containerPort");
        }
    }
    return found;
}

/* Gives the option `port` to the containers with `protocol: http` that lack it. */
static const struct yaml_node *with_http_ports(struct kubernetes_map *map,
                                               const struct yaml_node *changes)
{
    struct arena *arena = map->arena;
    for (uint32_t i = 0; i < map->workload_count; i++) {
        for (uint32_t k = 0; k < map->workloads[i].container_count; k++) {
            const struct kubernetes_container *container = &map->workloads[i].containers[k];
            const struct yaml_node *options = convert_at(container->change, "options");
            if (container->runs && yaml_find(options, "port") == NULL &&
                text_is_same_word(convert_text(options, "protocol"), "http")) {
                options = convert_with(arena, options, "port",
                                       convert_literal(arena, only_port_of(container->spec)));
                changes = convert_with(arena, changes, container->group->text,
                                       convert_with(arena, container->change, "options", options));
            }
        }
    }
    return changes;
}

const struct yaml_node *kubernetes_expand(const struct yaml_node *tree, const char *directory,
                                          struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *key = yaml_find_key(system, "kubernetes");
    struct kubernetes_map map = {.arena = arena,
                                 .report = {.arena = arena, .diag = diag},
                                 .arena_start_bytes = arena->used_bytes};
    struct collection names;
    collection_init(&names, arena, NULL);
    collection_init(&map.by_name, arena, NULL);
    collection_init(&map.claim_users, arena, NULL);
    const struct yaml_node *changes = convert_changes_of(system, arena, diag);
    if (changes == NULL || !read_objects(&map, yaml_find(system, "kubernetes"), directory) ||
        !collect_workloads(&map)) {
        return NULL;
    }
    name_groups(&map, &names);
    changes = with_http_ports(&map, choose(&map, changes));
    map.services = kubernetes_services(&map, convert_at(tree, "services"));
    const struct yaml_node *groups = groups_of(&map);
    if (groups->count == 0) {
        refuse_empty(&map, key);
        return NULL;
    }
    system = convert_with(arena, yaml_with(arena, system, key, NULL), "groups", changes);
    system = convert_with(arena, system, "disruptionBudgets",
                          kubernetes_budgets(&map, convert_at(system, "disruptionBudgets")));
    convert_check_ignored(&map.report.ignored, diag);
    tree = yaml_with(arena, convert_with(arena, tree, "system", system),
                     convert_scalar(arena, key, "services"), map.services);
    const struct yaml_node *base = convert_with(arena, NULL, "groups", groups);
    tree = base_groups_merge(convert_with(arena, NULL, "system", base), tree, "'system.kubernetes'",
                             arena, diag);
    system = yaml_find(tree, "system");
    groups = convert_with_image_path(arena, yaml_find(system, "groups"), NULL, map.image_path);
    groups = convert_with_servers_first(arena, groups);
    return convert_with(arena, tree, "system", convert_with(arena, system, "groups", groups));
}
