/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts that the readers of Compose files and of Kubernetes manifests share. */
#include "sim/input/convert.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/cpu_quota.h"

#include <inttypes.h>
#include <string.h>

/* --------------------------------------------------------------------------------------- trees */

const struct yaml_node *convert_at(const struct yaml_node *node, const char *path)
{
    while (node != NULL && *path != '\0') {
        char key[64];
        const size_t length = strcspn(path, ".");
        ASSERT(length < sizeof(key));
        (void)snprintf(key, sizeof(key), "%.*s", (int)length, path);
        node = yaml_find(node, key);
        path += length + (path[length] == '.');
    }
    return node == NULL || yaml_is_null(node) ? NULL : node;
}

const char *convert_text(const struct yaml_node *node, const char *path)
{
    node = convert_at(node, path);
    return node != NULL && node->kind == YAML_SCALAR ? node->text : "";
}

const struct yaml_node *convert_scalar(struct arena *arena, const struct yaml_node *cause,
                                       const char *text)
{
    struct yaml_node *node = yaml_scalar_new(arena, cause->place, text);
    node->width = cause->width;
    node->is_plain = false;
    node->is_converted = true;
    return node;
}

const struct yaml_node *convert_with(struct arena *arena, const struct yaml_node *mapping,
                                     const char *key, const struct yaml_node *value)
{
    if (value == NULL) {
        return mapping;
    }
    const struct yaml_node *name = yaml_find_key(mapping, key);
    return yaml_with(arena, mapping, name != NULL ? name : convert_scalar(arena, value, key),
                     value);
}

const struct yaml_node *convert_append(struct arena *arena, const struct yaml_node *list,
                                       const struct yaml_node *item)
{
    const uint32_t count = list != NULL ? list->count : 0;
    const struct yaml_node **items =
        arena_alloc_array(arena, count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = list->items[i];
    }
    items[count] = item;
    return yaml_sequence_new(arena, items[0]->place, items, count + 1);
}

/* YAML_DEPTH_MAX limits the recursion. */
const struct yaml_node *convert_literal(struct arena *arena, const struct yaml_node *node)
{
    if (node == NULL) {
        return NULL;
    }
    struct yaml_node *copy = arena_alloc(arena, sizeof(*copy));
    *copy = *node;
    copy->is_converted = true;
    if (node->kind == YAML_SCALAR) {
        struct text text;
        text_init(&text);
        for (const char *at = node->text; *at != '\0'; at++) {
            text_add(&text, strncmp(at, "${{", 3) == 0 ? "$" : "");
            text_add_bytes(&text, at, 1);
        }
        copy->text = arena_strdup(arena, text_of(&text));
        copy->is_plain = false;
        text_release(&text);
        return copy;
    }
    const struct yaml_node **items =
        arena_alloc_array(arena, node->count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < node->count; i++) {
        items[i] = convert_literal(arena, node->items[i]);
    }
    copy->items = items;
    return copy;
}

const char *convert_join(struct arena *arena, const char *directory, const char *path)
{
    const char *whole = path[0] == '/' ? path : arena_printf(arena, "%s/%s", directory, path);
    char *clean = arena_alloc(arena, strlen(whole) + 2);
    size_t used = 0;
    for (const char *at = whole + strspn(whole, "/"); *at != '\0'; at += strspn(at, "/")) {
        const size_t length = strcspn(at, "/");
        if (length == 2 && at[0] == '.' && at[1] == '.') {
            while (used > 0 && clean[used - 1] != '/') {
                used--;
            }
            used -= used > 0 ? 1 : 0;
        } else if (length != 1 || at[0] != '.') {
            clean[used++] = '/';
            memcpy(clean + used, at, length);
            used += length;
        }
        at += length;
    }
    clean[used] = '\0';
    return used == 0 ? "/" : clean;
}

/* ------------------------------------------------------------------------- the scenario's keys */

const struct yaml_node *convert_changes_of(const struct yaml_node *system, struct arena *arena,
                                           struct diag *diag)
{
    const bool is_compose = yaml_find(system, "compose") != NULL;
    const struct yaml_node *groups = yaml_find(system, "groups");
    const struct yaml_node *changes = yaml_mapping_new(arena, system->place, NULL, NULL, 0);
    for (uint32_t i = 0; groups != NULL && (i < groups->count || groups->kind == YAML_SCALAR);
         i++) {
        const bool is_map = groups->kind == YAML_MAPPING;
        const struct yaml_node *group = groups->kind == YAML_SCALAR ? groups : groups->items[i];
        const struct yaml_node *name = is_map ? groups->keys[i] : yaml_find(group, "name");
        if (name == NULL || name->kind != YAML_SCALAR) {
            diag_error(diag, group->place, group->width, MISTAKE_WRONG_TYPE,
                       "with '%s', 'groups' maps the names of %s to their changes, such as '{db: "
                       "{nodes: 3}}'",
                       is_compose ? "compose" : "kubernetes",
                       is_compose ? "services" : "workloads");
            return NULL;
        }
        group = is_map ? group : yaml_with(arena, group, yaml_find_key(group, "name"), NULL);
        changes = yaml_with(arena, changes, name, group);
    }
    return changes;
}

const char *const *convert_paths_of(struct arena *arena, const struct yaml_node *list,
                                    const char *directory, uint32_t *count)
{
    *count = list != NULL ? list->count : 0;
    const char **texts = arena_alloc_array(arena, *count + 1, sizeof(*texts));
    for (uint32_t i = 0; i < *count; i++) {
        const char *text = list->items[i]->text;
        text += directory != NULL && strncmp(text, "./", 2) == 0 && text[2] != '\0' ? 2 : 0;
        texts[i] = directory == NULL || text[0] == '/' || strcmp(directory, ".") == 0
                       ? text
                       : arena_printf(arena, "%s/%s", directory, text);
    }
    return texts;
}

const struct yaml_node *convert_image_path_of(struct arena *arena, const struct yaml_node *list)
{
    for (uint32_t i = 0; list != NULL && i < list->count; i++) {
        const struct yaml_node *item = list->items[i];
        if (!text_glob("/*", item->text) && !text_glob("./*", item->text) &&
            !text_glob("../*", item->text)) {
            list = yaml_with_item(
                arena, list, i,
                convert_scalar(arena, item, arena_printf(arena, "./%s", item->text)));
        }
    }
    return list;
}

/* YAML_DEPTH_MAX limits the recursion. */
void convert_check_entries(const struct yaml_node *node, struct diag *diag)
{
    if (node->count > CONVERT_ENTRIES_MAX) {
        diag_error(diag, node->place, 1, MISTAKE_TOO_MANY,
                   "a list or mapping in this file can have at most %d entries",
                   CONVERT_ENTRIES_MAX);
        return;
    }
    for (uint32_t i = 0; i < node->count; i++) {
        convert_check_entries(node->items[i], diag);
    }
}

struct convert_ignored convert_ignored_of(const struct yaml_node *list, struct arena *arena)
{
    struct convert_ignored ignored = {
        .list = list,
        .is_used = arena_alloc_array(arena, list != NULL ? list->count : 0, sizeof(bool))};
    collection_init(&ignored.warned, arena, NULL);
    return ignored;
}

bool convert_is_ignored(struct convert_ignored *ignored, const char *key)
{
    bool is_found = false;
    for (uint32_t i = 0; ignored->list != NULL && i < ignored->list->count; i++) {
        if (strcmp(convert_text(ignored->list->items[i], ""), key) == 0) {
            ignored->is_used[i] = is_found = true;
        }
    }
    return is_found;
}

bool convert_needs_warning(struct convert_ignored *ignored, const char *key)
{
    if (convert_is_ignored(ignored, key) || collection_find(&ignored->warned, key) != NULL) {
        return false;
    }
    collection_put_text(&ignored->warned, &(struct yaml_node){0},
                        arena_strdup(ignored->warned.arena, key), "");
    return true;
}

void convert_check_ignored(const struct convert_ignored *ignored, struct diag *diag)
{
    for (uint32_t i = 0; ignored->list != NULL && i < ignored->list->count; i++) {
        const struct yaml_node *key = ignored->list->items[i];
        if (!ignored->is_used[i]) {
            diag_warn(diag, key->place, key->width, MISTAKE_NO_EFFECT,
                      "'ignore: %s' has no effect, because squall has no message about that key",
                      key->text);
        }
    }
}

/* -------------------------------------------------------------------------------------- groups */

const struct yaml_node *convert_with_cpus(struct arena *arena, const struct yaml_node *options,
                                          const struct yaml_node *cause, struct convert_cpus limit)
{
    int64_t ns = min_i64(limit.quota_ns, CPU_QUOTA_NS_MAX);
    const int64_t cpus =
        limit.count > 0 ? limit.count : (ns + CPU_QUOTA_PERIOD_NS - 1) / CPU_QUOTA_PERIOD_NS;
    if (ns > 0) {
        ns = min_i64(max_i64(ns, CPU_QUOTA_NS_MIN), cpus * CPU_QUOTA_PERIOD_NS);
        const char *text = arena_printf(arena, "%" PRId64 "us", ns / NS_PER_US);
        options = convert_with(arena, options, "cpuQuota", convert_scalar(arena, cause, text));
    }
    const char *text = arena_printf(arena, "%" PRId64, cpus);
    return convert_with(arena, options, "cpus",
                        cpus > 0 ? convert_scalar(arena, cause, text) : NULL);
}

const struct yaml_node *convert_with_image_path(struct arena *arena, const struct yaml_node *groups,
                                                const struct yaml_node *converted,
                                                const struct yaml_node *image_path)
{
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *options = convert_at(group, "options");
        if (convert_at(options, "image") != NULL && yaml_find(options, "imagePath") == NULL &&
            yaml_find(converted, convert_text(group, "name")) == NULL) {
            options = convert_with(arena, options, "imagePath", image_path);
            groups =
                yaml_with_item(arena, groups, i, convert_with(arena, group, "options", options));
        }
    }
    return groups;
}

/* 0 for a group that clients can call, 1 for a replicated one, and 2 for the others. The further
 * containers of pods keep their order, because init containers start in it. */
static uint32_t rank_of(const struct yaml_node *group)
{
    const char *protocol = convert_text(group, "options.protocol");
    const char *pod = convert_text(group, "options.pod");
    if (*pod != '\0' && strcmp(pod, convert_text(group, "name")) != 0) {
        return 3;
    }
    if (*protocol != '\0' && strcmp(protocol, "none") != 0 && strcmp(protocol, "client") != 0) {
        return 0;
    }
    return convert_at(group, "cluster") != NULL || strcmp(convert_text(group, "nodes"), "1") != 0
               ? 1
               : 2;
}

const struct yaml_node *convert_with_servers_first(struct arena *arena,
                                                   const struct yaml_node *groups)
{
    const struct yaml_node *sorted = NULL;
    for (uint32_t rank = 0; rank <= 3; rank++) {
        for (uint32_t i = 0; i < groups->count; i++) {
            if (rank_of(groups->items[i]) == rank) {
                sorted = convert_append(arena, sorted, groups->items[i]);
            }
        }
    }
    return sorted;
}
