/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads `system.compose`, chooses the services that run, finds their clusters, and applies the
 * scenario's changes to their groups. */
#include "sim/input/compose/system.h"

#include "sim/base/host_view.h"
#include "sim/input/base_groups.h"
#include "sim/input/compose/compose.h"
#include "sim/input/compose/map.h"
#include "sim/input/language.h"
#include "sim/spec/program.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define COMPOSE_PATH "system.compose"
/* Building the groups takes time and memory that are quadratic in this number. */
#define MOUNTS_MAX 5000

static const struct schema_key compose_keys[] = {
    {.name = "files",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Compose files, relative to the scenario file. Later files override earlier "
                    "ones, as with 'docker compose -f'. A directory stands for its compose.yaml "
                    "and compose.override.yaml",
     .example = "[./compose.yaml, ./compose.test.yaml]"},
    {.name = "profiles",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Active Compose profiles. Default: the variable COMPOSE_PROFILES",
     .example = "monitoring"},
    {.name = "envFiles",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Files with variables for interpolation, as with 'docker compose --env-file'. "
                    "Default: the file .env beside the first Compose file",
     .example = "./test.env"},
    {.name = "variables",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "Variables for interpolation, which override those of the env files. squall "
                    "does not read its own environment, so a run is the same in every shell",
     .example = "{TAG: v2}"},
    {.name = "imagePath",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "OCI layouts and image archives in which squall looks for the services' "
                    "images, before it asks Docker and Podman",
     .example = "./images.tar"},
    {.name = "ignore",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Compose keys that squall refuses or does not enforce, and that the services "
                    "can run without",
     .example = "[privileged, mem_limit]"},
};
const struct schema_object compose_object = OBJECT_SHORT("compose", compose_keys, "files");

/* ------------------------------------------------------------------------------------ clusters */

/* "etcd" of "etcd-1". NULL: the name has no final number. */
static const char *stem_of(const char *name, struct arena *arena)
{
    size_t length = strlen(name);
    while (length > 0 && isdigit((unsigned char)name[length - 1])) {
        length--;
    }
    return length < 2 || name[length] == '\0'
               ? NULL
               : arena_strndup(arena, name, length - (strchr("-_.", name[length - 1]) != NULL));
}

static bool has_same_image(const struct yaml_node *one, const struct yaml_node *other)
{
    const char *key = convert_at(one, "image") != NULL ? "image" : "build.context";
    return strcmp(convert_text(one, key), convert_text(other, key)) == 0;
}

/* Services form a cluster if they have one image, and names that differ only in a final number.
 * NULL: the index-th service is in none. */
static const char *cluster_of(const struct yaml_node *services, uint32_t index, struct arena *arena)
{
    const char *stem = stem_of(services->keys[index]->text, arena);
    uint32_t members = 0;
    for (uint32_t i = 0; stem != NULL && i < services->count; i++) {
        const char *other = stem_of(services->keys[i]->text, arena);
        const bool is_member = other != NULL && strcmp(other, stem) == 0;
        if (is_member ? !has_same_image(services->items[index], services->items[i])
                      : strcmp(services->keys[i]->text, stem) == 0) {
            return NULL;
        }
        members += is_member;
    }
    return members > 1 ? stem : NULL;
}

/* ------------------------------------------------------------------------------------- changes */

/* Returns the scenario's change to a service's group, or NULL. A change to a cluster applies to all
 * its members, and a member's own change is laid over it. */
static const struct yaml_node *change_of(struct compose_map *map, const struct yaml_node *changes,
                                         const char *name, const char **cluster)
{
    const struct yaml_node *own = yaml_find(changes, name);
    const struct yaml_node *chosen = yaml_find(own, "cluster");
    if (chosen != NULL) {
        *cluster = convert_at(chosen, "") != NULL ? chosen->text : NULL;
    }
    const bool has_own_name =
        *cluster != NULL && yaml_find(yaml_find(map->project, "services"), *cluster) == NULL;
    return yaml_overlay(map->arena, has_own_name ? yaml_find(changes, *cluster) : NULL, own, NULL);
}

static bool is_removed(const struct yaml_node *change)
{
    return change != NULL && yaml_is_removal(change);
}

/* Sets the services that run, and returns the changes to their groups, followed by the scenario's
 * own groups. `clusters` gets the cluster that was found for each service that has one. */
static const struct yaml_node *choose_services(struct compose_map *map,
                                               const struct yaml_node *changes,
                                               const struct yaml_node **clusters)
{
    const struct yaml_node *all = yaml_find(map->project, "services");
    const struct yaml_node *result = changes;
    map->services = all;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct yaml_node *key = all->keys[i];
        const char *found = cluster_of(all, i, map->arena);
        const char *cluster = found;
        const struct yaml_node *change = change_of(map, changes, key->text, &cluster);
        const bool runs = !is_removed(change) && compose_replicas(all->items[i]) > 0;
        if (cluster != NULL && yaml_find(all, cluster) == NULL) {
            result = yaml_with(map->arena, result, convert_scalar(map->arena, key, cluster), NULL);
        }
        if (found != NULL) {
            *clusters = convert_with(map->arena, *clusters, key->text,
                                     convert_scalar(map->arena, key, found));
        }
        result = yaml_with(map->arena, result, key, runs ? change : NULL);
        map->services = runs ? map->services : yaml_with(map->arena, map->services, key, NULL);
    }
    return result;
}

/* --------------------------------------------------------------------------------------- files */

/* False after a report. */
static bool read_project(struct compose_map *map, const struct yaml_node *node, const char *folder)
{
    const uint32_t before = map->diag->count;
    node = node->kind == YAML_MAPPING ? node : convert_with(map->arena, NULL, "files", node);
    node = schema_complete(&compose_object, node, COMPOSE_PATH, SCHEMA_FILL_ALL, map->arena,
                           map->diag);
    struct compose_request request = {.variables = yaml_find(node, "variables"),
                                      .has_fixed_directory = true};
    request.files =
        convert_paths_of(map->arena, yaml_find(node, "files"), folder, &request.file_count);
    request.env_files =
        convert_paths_of(map->arena, yaml_find(node, "envFiles"), folder, &request.env_file_count);
    request.profiles =
        convert_paths_of(map->arena, yaml_find(node, "profiles"), NULL, &request.profile_count);
    if (map->diag->count == before && request.file_count == 0) {
        diag_error(map->diag, node->place, node->width, MISTAKE_WRONG_LENGTH,
                   "'files' needs at least one Compose file");
    }
    /* The diag does not count an error again that another configuration has had. */
    const bool is_valid = map->diag->count == before && request.file_count > 0;
    map->project = is_valid ? compose_read(&request, map->arena, map->diag) : NULL;
    const struct yaml_node *services = yaml_find(map->project, "services");
    if (map->project != NULL && (services == NULL || services->count == 0)) {
        diag_error(map->diag, node->place, node->width, MISTAKE_MISSING_KEY,
                   "the Compose files have no service in the active profiles");
    } else if (services != NULL && services->count > CONVERT_GROUPS_MAX) {
        diag_error(map->diag, node->place, node->width, MISTAKE_TOO_MANY,
                   "the Compose files have more than %d services", CONVERT_GROUPS_MAX);
    } else if (services != NULL) {
        convert_check_entries(services, map->diag);
    }
    map->image_path = convert_image_path_of(map->arena, yaml_find(node, "imagePath"));
    map->ignored = convert_ignored_of(yaml_find(node, "ignore"), map->arena);
    return map->project != NULL && map->diag->count == before;
}

static void check_rest(struct compose_map *map)
{
    static const char *const known[] = {"name",    "services", "networks",
                                        "volumes", "configs",  "secrets"};
    for (uint32_t i = 0; i < map->project->count; i++) {
        const struct yaml_node *key = map->project->keys[i];
        const char *nearest = text_nearest(key->text, known, ARRAY_COUNT(known));
        if (nearest == NULL || strcmp(nearest, key->text) != 0) {
            compose_refuse(map, key, key->text, "squall does not know the key.");
        }
    }
    convert_check_ignored(&map->ignored, map->diag);
}

static const struct yaml_node *groups_of(struct compose_map *map, const struct yaml_node *clusters)
{
    const struct yaml_node *groups = yaml_sequence_new(map->arena, map->project->place, NULL, 0);
    compose_collect_mounts(map);
    if (map->mounts.count > MOUNTS_MAX) {
        diag_error(map->diag, map->services->place, 1, MISTAKE_TOO_MANY,
                   "the services have more than %d mounts in total", MOUNTS_MAX);
        vec_clear(&map->mounts);
    }
    compose_share_nested_mounts(map);
    for (uint32_t i = 0; i < map->services->count; i++) {
        const struct yaml_node *group = compose_group(map, i);
        if (strcmp(convert_text(group, "options.oneShot"), "true") != 0) {
            group = convert_with(map->arena, group, "cluster",
                                 yaml_find(clusters, map->services->keys[i]->text));
        }
        groups = convert_append(map->arena, groups, group);
    }
    check_rest(map);
    vec_release(&map->mounts);
    return groups;
}

/* Puts the scenario's own programs on all networks of the services, unless they name their own. */
static const struct yaml_node *with_networks(struct compose_map *map,
                                             const struct yaml_node *groups)
{
    const struct yaml_node *none = yaml_sequence_new(map->arena, groups->place, NULL, 0);
    const struct yaml_node *all = NULL;
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *own = convert_at(groups->items[i], "options.networks");
        for (uint32_t k = 0; own != NULL && own->kind == YAML_MAPPING && k < own->count; k++) {
            all = convert_with(map->arena, all, own->keys[k]->text, none);
        }
    }
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *options = convert_at(group, "options");
        if (options != NULL && options->kind == YAML_MAPPING &&
            spec_is_process_model(convert_text(group, "model")) &&
            convert_at(options, "networks") == NULL) {
            options = convert_with(map->arena, options, "networks", all);
            groups = yaml_with_item(map->arena, groups, i,
                                    convert_with(map->arena, group, "options", options));
        }
    }
    return groups;
}

/* The only TCP port of the container in a service's `ports`, or else in its `expose`. NULL: there
 * are none or several. Port 443 counts only with TLS. */
static const struct yaml_node *only_port_of(struct compose_map *map,
                                            const struct yaml_node *service, bool uses_tls)
{
    static const char *const keys[] = {"ports", "expose"};
    const struct yaml_node *found = NULL;
    for (uint32_t k = 0; k < ARRAY_COUNT(keys) && found == NULL; k++) {
        const struct yaml_node *list = convert_at(service, keys[k]);
        for (uint32_t i = 0; list != NULL && i < list->count; i++) {
            const struct yaml_node *item = list->items[i];
            const bool is_long = item->kind == YAML_MAPPING;
            const char *text = convert_text(item, is_long ? "target" : "");
            const char *port = arena_strndup(map->arena, text, strcspn(text, "/"));
            const char *protocol = is_long ? convert_text(item, "protocol") : strchr(text, '/');
            protocol = protocol == NULL ? "" : protocol + (*protocol == '/');
            if ((*protocol != '\0' && !text_is_same_word(protocol, "tcp")) ||
                (!uses_tls && strcmp(port, "443") == 0)) {
                continue;
            }
            if (port[strspn(port, "0123456789")] != '\0' ||
                (found != NULL && strcmp(found->text, port) != 0)) {
                return NULL;
            }
            found = convert_scalar(map->arena, item, port);
        }
    }
    return found;
}

/* Gives the option `port` to the services with `protocol: http` that lack it. */
static const struct yaml_node *with_http_ports(struct compose_map *map,
                                               const struct yaml_node *groups)
{
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *options = convert_at(group, "options");
        const struct yaml_node *port =
            only_port_of(map, yaml_find(map->services, convert_text(group, "name")),
                         text_is_same_word(convert_text(options, "tls"), "true"));
        if (port != NULL && strcmp(port->text, "80") != 0 && convert_at(options, "port") == NULL &&
            text_is_same_word(convert_text(options, "protocol"), "http")) {
            options = convert_with(map->arena, options, "port", port);
            groups = yaml_with_item(map->arena, groups, i,
                                    convert_with(map->arena, group, "options", options));
        }
    }
    return groups;
}

const struct yaml_node *compose_expand(const struct yaml_node *tree, const char *folder,
                                       struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *key = yaml_find_key(system, "compose");
    if (key == NULL) {
        return tree;
    }
    char real[PATH_MAX];
    struct compose_map map = {.arena = arena,
                              .diag = diag,
                              .folder = host_view_realpath(folder, real) != NULL ? real : ""};
    const struct yaml_node *changes = convert_changes_of(system, arena, diag);
    if (changes == NULL || !read_project(&map, yaml_find(system, "compose"), folder)) {
        return NULL;
    }
    const struct yaml_node *clusters = NULL;
    changes = choose_services(&map, changes, &clusters);
    map.changes = changes;
    const struct yaml_node *base = convert_with(arena, NULL, "groups", groups_of(&map, clusters));
    system = convert_with(arena, yaml_with(arena, system, key, NULL), "groups", changes);
    tree = base_groups_merge(convert_with(arena, NULL, "system", base),
                             yaml_with(arena, tree, yaml_find_key(tree, "system"), system),
                             "the Compose project", arena, diag);
    system = yaml_find(tree, "system");
    const struct yaml_node *groups = with_networks(&map, yaml_find(system, "groups"));
    groups =
        with_http_ports(&map, convert_with_image_path(arena, groups, map.services, map.image_path));
    return convert_with(
        arena, tree, "system",
        convert_with(arena, system, "groups", convert_with_servers_first(arena, groups)));
}
