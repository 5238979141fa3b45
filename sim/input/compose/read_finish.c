/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completes a merged Compose project. It applies profiles, env files and defaults, adds the implied
 * dependencies, and removes unused resources. */
#include "sim/base/host_view.h"
#include "sim/base/vec.h"
#include "sim/input/compose/read.h"

#include <string.h>
#include <unistd.h>

static uint32_t count_of(const struct yaml_node *node)
{
    return node == NULL ? 0 : node->count;
}

static bool has_text(const struct yaml_node *mapping, const char *key, const char *text)
{
    const char *value = reading_text(mapping, key);
    return value != NULL && strcmp(value, text) == 0;
}

/* ------------------------------------------------------------------------------- binding */

/* A name without a value takes that of the variable. */
static const struct yaml_node *inherit(struct reading *reading, const struct yaml_node *node)
{
    const char *value = reading_variable(reading->scope, reading->path[reading->depth - 1]);
    return yaml_is_null(node) && value != NULL ? reading_string(reading, node, value) : node;
}

static const struct yaml_node *build_defaults(struct reading *reading, const struct yaml_node *node)
{
    node = reading_default(reading, node, "context", reading->directory);
    return yaml_find(node, "dockerfile_inline") != NULL
               ? node
               : reading_default(reading, node, "dockerfile", "Dockerfile");
}

static const struct yaml_node *content_of_variable(struct reading *reading,
                                                   const struct yaml_node *node)
{
    const char *name = reading_text(node, "environment");
    const char *value = name == NULL ? NULL : reading_variable(reading->scope, name);
    return value == NULL ? node : reading_default(reading, node, "content", value);
}

static const struct yaml_node *bound_device(struct reading *reading, const struct yaml_node *node)
{
    const struct yaml_node *options = yaml_find(node, "driver_opts");
    const char *device = reading_text(options, "device");
    if (device == NULL) {
        return node;
    }
    const struct yaml_node *path = reading_unfix(reading, yaml_find(options, "device"));
    if (has_text(node, "driver", "local") && has_text(options, "o", "bind") && device[0] != '/' &&
        device[0] != '~') {
        path =
            reading_string(reading, path, convert_join(reading->arena, reading->directory, device));
    }
    return reading_with(reading, node, "driver_opts",
                        reading_with(reading, options, "device", path));
}

const struct yaml_node *reading_bind(struct reading *reading, const struct yaml_node *project)
{
    static const struct reading_rule rules[] = {
        {"services.*.environment.*", inherit}, {"services.*.build.args.*", inherit},
        {"services.*.build", build_defaults},  {"configs|secrets.*", content_of_variable},
        {"volumes.*", bound_device},           {NULL, NULL},
    };
    return reading_rewrite(reading, project, rules);
}

/* ------------------------------------------------------------------------------- services */

/* Later files win over earlier ones, and `environment` wins over all files. */
static const struct yaml_node *fold_env_files(struct reading *reading, const struct yaml_node *node)
{
    const struct yaml_node *files = yaml_find(node, "env_file");
    const struct yaml_node *own = yaml_find(node, "environment");
    if (files == NULL) {
        return node;
    }
    struct reading_scope written = {.outer = reading->scope};
    struct reading_scope loaded = {.outer = &written};
    collection_init(&written.values, reading->arena, own);
    collection_init(&loaded.values, reading->arena, NULL);
    for (uint32_t index = 0; index < files->count; index++) {
        const struct yaml_node *file = files->items[index];
        const struct yaml_node *path = yaml_find(file, "path");
        const char *format = reading_text(file, "format");
        if (format != NULL && strcmp(format, "raw") != 0) {
            return reading_fail(reading, yaml_find(file, "format"), MISTAKE_UNKNOWN_VALUE,
                                "unknown format '%s' of an env file: only 'raw' exists", format);
        }
        if (!has_text(file, "required", "false") ||
            access(host_view_examine(path->text), F_OK) == 0) {
            reading_load_variables(reading, path, format != NULL, &loaded);
        }
    }
    for (uint32_t index = 0; index < count_of(own); index++) {
        collection_put(&loaded.values, own->keys[index], own->items[index]);
    }
    node = reading_with(reading, node, "env_file", NULL);
    return reading_with(reading, node, "environment",
                        collection_mapping(&loaded.values, own != NULL ? own : files));
}

static const struct yaml_node *fold_label_files(struct reading *reading,
                                                const struct yaml_node *node)
{
    const struct yaml_node *files = yaml_find(node, "label_file");
    const struct yaml_node *own = yaml_find(node, "labels");
    if (files == NULL) {
        return node;
    }
    struct reading_scope loaded = {0};
    collection_init(&loaded.values, reading->arena, NULL);
    for (uint32_t index = 0; index < files->count; index++) {
        reading_load_variables(reading, files->items[index], false, &loaded);
    }
    for (uint32_t index = 0; index < count_of(own); index++) {
        collection_put(&loaded.values, own->keys[index], own->items[index]);
    }
    node = reading_with(reading, node, "label_file", NULL);
    return reading_with(reading, node, "labels", collection_mapping(&loaded.values, files));
}

/* `reference` starts with a service's name, which ends at a colon. */
static void imply(struct reading *reading, struct collection *dependencies,
                  const struct yaml_node *origin, const char *reference, bool is_restarted)
{
    const char *name = arena_strndup(reading->arena, reference, strcspn(reference, ":"));
    if (collection_find(dependencies, name) != NULL) {
        return;
    }
    struct collection entry;
    collection_init(&entry, reading->arena, NULL);
    if (is_restarted) {
        collection_put_text(&entry, origin, "restart", "true");
    }
    collection_put(dependencies, reading_string(reading, origin, name),
                   collection_mapping(&entry, origin));
}

static const struct yaml_node *imply_dependencies(struct reading *reading,
                                                  const struct yaml_node *node)
{
    const struct yaml_node *written = yaml_find(node, "depends_on");
    struct collection dependencies;
    collection_init(&dependencies, reading->arena, written);
    for (uint32_t index = 0; index < node->count; index++) {
        const char *key = node->keys[index]->text;
        const struct yaml_node *value = node->items[index];
        const bool is_link = strcmp(key, "links") == 0;
        if (reading_is_one_of(key, "network_mode|ipc|pid|uts|cgroup") &&
            text_glob("service:*", value->text)) {
            imply(reading, &dependencies, value, value->text + strlen("service:"), true);
        }
        for (uint32_t at = 0; at < value->count && (is_link || strcmp(key, "volumes_from") == 0);
             at++) {
            const struct yaml_node *item = value->items[at];
            if (is_link || !text_glob("container:*", item->text)) {
                imply(reading, &dependencies, item, item->text, is_link);
            }
        }
    }
    return dependencies.count == 0
               ? node
               : reading_with(reading, node, "depends_on",
                              collection_mapping(&dependencies, written != NULL ? written : node));
}

static const struct yaml_node *default_network(struct reading *reading,
                                               const struct yaml_node *node)
{
    if (yaml_find(node, "network_mode") != NULL || yaml_find(node, "provider") != NULL ||
        count_of(yaml_find(node, "networks")) > 0) {
        return node;
    }
    struct collection networks;
    collection_init(&networks, reading->arena, NULL);
    collection_put_text(&networks, node, "default", NULL);
    return reading_with(reading, node, "networks", collection_mapping(&networks, node));
}

static const struct yaml_node *copy_scale(struct reading *reading, const struct yaml_node *node)
{
    const struct yaml_node *deploy = yaml_find(node, "deploy");
    const char *scale = reading_text(node, "scale");
    return deploy == NULL || scale == NULL
               ? node
               : reading_with(reading, node, "deploy",
                              reading_default(reading, deploy, "replicas", scale));
}

static const struct yaml_node *drop_null(struct reading *, const struct yaml_node *node)
{
    return yaml_is_null(node) ? NULL : node;
}

static const struct yaml_node *null_as_empty(struct reading *reading, const struct yaml_node *node)
{
    return yaml_is_null(node) ? reading_string(reading, node, "") : node;
}

static const struct yaml_node *dependency_defaults(struct reading *reading,
                                                   const struct yaml_node *node)
{
    node = reading_default(reading, node, "condition", "service_started");
    return reading_default(reading, node, "required", "true");
}

static const struct yaml_node *port_defaults(struct reading *reading, const struct yaml_node *node)
{
    node = reading_default(reading, node, "protocol", "tcp");
    return reading_default(reading, node, "mode", "ingress");
}

static const struct yaml_node *secret_defaults(struct reading *reading,
                                               const struct yaml_node *node)
{
    return reading_default(
        reading, node, "target",
        arena_printf(reading->arena, "/run/secrets/%s", reading_text(node, "source")));
}

static const struct yaml_node *pull_policy(struct reading *reading, const struct yaml_node *node)
{
    const bool is_old = node->kind == YAML_SCALAR && strcmp(node->text, "if_not_present") == 0;
    return is_old ? reading_string(reading, node, "missing") : node;
}

static int compare_texts(const void *left, const void *right)
{
    const struct yaml_node *const *first = left;
    const struct yaml_node *const *second = right;
    return strcmp((*first)->text, (*second)->text);
}

static const struct yaml_node *sorted(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SEQUENCE || node->count == 0) {
        return node;
    }
    struct collection items;
    collection_init(&items, reading->arena, node);
    sort_stable(items.values, items.count, sizeof(const struct yaml_node *), compare_texts);
    return collection_sequence(&items, node);
}

static const struct reading_rule service_rules[] = {
    {"services.*", fold_env_files},
    {"services.*", fold_label_files},
    {"services.*", imply_dependencies},
    {"services.*", default_network},
    {"services.*", copy_scale},
    {"services.*.*", drop_null},
    {"services.*.build.args.*", drop_null},
    {"services.*.labels|annotations|sysctls.*", null_as_empty},
    {"services.*.build|deploy.labels.*", null_as_empty},
    {"networks|volumes|configs|secrets.*.labels.*", null_as_empty},
    {"services.*.depends_on.*", dependency_defaults},
    {"services.*.ports.*", port_defaults},
    {"services.*.secrets.*", secret_defaults},
    {"services.*.pull_policy", pull_policy},
    {"services.*.extra_hosts", sorted},
    {"services.*.build.extra_hosts", sorted},
    {NULL, NULL},
};

/* ------------------------------------------------------------------------------- the project */

static void active_profiles(struct reading *reading, const struct compose_request *request,
                            const struct yaml_node *origin, struct collection *active)
{
    collection_init(active, reading->arena, NULL);
    for (uint32_t index = 0; index < request->profile_count; index++) {
        collection_put_text(active, origin, request->profiles[index], "");
    }
    const char *at =
        request->profile_count > 0 ? NULL : reading_variable(reading->scope, "COMPOSE_PROFILES");
    while (at != NULL && *at != '\0') {
        const size_t length = strcspn(at, ", ");
        collection_put_text(active, origin, arena_strndup(reading->arena, at, length), "");
        at += length + strspn(at + length, ", ");
    }
}

static const struct yaml_node *select_services(struct reading *reading,
                                               const struct yaml_node *services,
                                               const struct compose_request *request)
{
    struct collection active;
    struct collection known;
    struct collection selected;
    active_profiles(reading, request, services, &active);
    collection_init(&known, reading->arena, NULL);
    collection_init(&selected, reading->arena, NULL);
    collection_put_text(&known, services, "*", "");
    for (uint32_t index = 0; index < services->count; index++) {
        const struct yaml_node *profiles = yaml_find(services->items[index], "profiles");
        bool is_active = count_of(profiles) == 0 || collection_find(&active, "*") != NULL;
        for (uint32_t at = 0; at < count_of(profiles); at++) {
            is_active = is_active || collection_find(&active, profiles->items[at]->text) != NULL;
            collection_put(&known, profiles->items[at], profiles);
        }
        collection_put(&selected, services->keys[index], is_active ? services->items[index] : NULL);
    }
    for (uint32_t index = 0; index < request->profile_count; index++) {
        if (collection_find(&known, request->profiles[index]) == NULL) {
            diag_warn(reading->diag, services->place, 1, MISTAKE_NO_EFFECT,
                      "no service has the profile '%s'", request->profiles[index]);
        }
    }
    return collection_mapping(&selected, services);
}

static void add_references(struct collection *used, const struct yaml_node *references)
{
    for (uint32_t index = 0; index < count_of(references); index++) {
        const struct yaml_node *item = references->items[index];
        const struct yaml_node *name =
            references->kind == YAML_MAPPING ? references->keys[index] : yaml_find(item, "source");
        if (name != NULL && name->kind == YAML_SCALAR) {
            collection_put(used, name, name);
        }
    }
}

/* Keeps the resources of one kind that the services use, and gives each its full name. */
static const struct yaml_node *finish_resources(struct reading *reading,
                                                const struct yaml_node *project, const char *kind)
{
    const struct yaml_node *services = yaml_find(project, "services");
    const struct yaml_node *written = yaml_find(project, kind);
    struct collection used;
    struct collection resources;
    collection_init(&used, reading->arena, NULL);
    collection_init(&resources, reading->arena, written);
    for (uint32_t index = 0; index < services->count; index++) {
        add_references(&used, yaml_find(services->items[index], kind));
        add_references(&used, yaml_find(yaml_find(services->items[index], "build"), kind));
    }
    const struct yaml_node *implied = collection_find(&used, "default");
    if (strcmp(kind, "networks") == 0 && implied != NULL &&
        collection_find(&resources, "default") == NULL) {
        collection_put(&resources, implied,
                       yaml_mapping_new(reading->arena, implied->place, NULL, NULL, 0));
    }
    for (uint32_t index = 0; index < resources.count; index++) {
        const char *key = resources.keys[index]->text;
        const struct yaml_node *resource = resources.values[index];
        const char *name =
            has_text(resource, "external", "true")
                ? key
                : arena_printf(reading->arena, "%s_%s", reading_text(project, "name"), key);
        resources.values[index] = collection_find(&used, key) == NULL
                                      ? NULL
                                      : reading_default(reading, resource, "name", name);
    }
    const struct yaml_node *kept = collection_mapping(&resources, written ? written : project);
    return reading_with(reading, project, kind, kept->count > 0 ? kept : NULL);
}

const struct yaml_node *reading_finish(struct reading *reading, const struct yaml_node *project,
                                       const struct compose_request *request)
{
    static const char *const kinds[] = {"networks", "volumes", "configs", "secrets"};
    const struct yaml_node *services = yaml_find(project, "services");
    project =
        reading_with(reading, project, "services", select_services(reading, services, request));
    project = reading_rewrite(reading, project, service_rules);
    if (reading->has_failed) {
        return NULL;
    }
    for (size_t index = 0; index < sizeof(kinds) / sizeof(kinds[0]); index++) {
        project = finish_resources(reading, project, kinds[index]);
    }
    reading_check(reading, project, services);
    return project;
}
