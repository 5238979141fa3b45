/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rewrites the stored text of a scenario, in results and in bundles. Only squall 0.1.0 stored
 * `squall: 1`. Its text has every default of its first cell, apart from the keys that came later.
 * A mapping among the values of a sweep has none, so the old defaults go there too. */
#include "sim/base/architecture.h"
#include "sim/base/base.h"
#include "sim/image/run_bundle.h"
#include "sim/input/convert.h"
#include "sim/migrate/migrate.h"
#include "sim/migrate/steps.h"

#include <string.h>

/* The defaults of `squall: 1`. In a path, * stands for any load or fault. */
static const struct {
    const char *path;
    const char *key;
    const char *value;
} defaults[] = {
    {"", "presets", "1"},
    {"network", "default", "{}"},
    {"network.default", "transport", "datagram"},
    {"disk", "default", "{}"},
    {"disk.default", "directory", "strict"},
    {"client", "callers", "1"},
    {"client", "lateAnswers", "accept"},
    {"client", "dropped", "failed"},
    {"load.*", "arrivals", "poisson"},
    {"load.*.workload", "scrambled", "false"},
    {"faults.*", "direction", "both"},
    {"faults.*", "everyFrom", "end"},
};

const struct yaml_node *migrate_parse(const char *yaml, struct arena *arena)
{
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *tree = yaml_parse("stored", yaml, strlen(yaml), arena, &diag);
    diag_release(&diag);
    return tree;
}

/* Two keys of a fault exist only with another setting. */
static bool takes_key(const struct yaml_node *mapping, const char *key)
{
    static const char *const directed[] = {"delay", "loss", "duplicate", "bandwidth"};
    if (strcmp(key, "everyFrom") == 0) { /* and not with a distribution */
        return *convert_text(mapping, "every") != '\0' ||
               convert_at(mapping, "every.value") != nullptr;
    }
    bool takes = strcmp(key, "direction") != 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(directed); i++) {
        takes |= strcmp(convert_text(mapping, "action"), directed[i]) == 0;
    }
    return takes;
}

static const char *path_below(struct arena *arena, const char *path, const char *name)
{
    const bool is_any = strcmp(path, "load") == 0 || strcmp(path, "faults") == 0;
    return arena_printf(arena, "%s%s%s", path, *path != '\0' ? "." : "", is_any ? "*" : name);
}

/* "faults[0].selector" becomes "faults.*.selector". */
static const char *path_of_axis(struct arena *arena, const char *axis)
{
    const char *path = "";
    while (*(axis += strspn(axis, ".[]")) != '\0') {
        const size_t length = strcspn(axis, ".[]");
        path = path_below(arena, path, arena_strndup(arena, axis, length));
        axis += length;
    }
    return path;
}

/* The metric `failures` is now `violations`. It may have tags, as in "failures{cell:x}". */
static const struct yaml_node *renamed(struct arena *arena, const struct yaml_node *key,
                                       const char *path)
{
    const bool is_axis = strcmp(path, "sweep") == 0;
    const char *prefix = is_axis ? "thresholds." : "";
    const char *old = arena_printf(arena, "%sfailures", prefix);
    if ((!is_axis && strcmp(path, "thresholds") != 0) ||
        strncmp(key->text, old, strlen(old)) != 0) {
        return key;
    }
    return yaml_scalar_new(arena, key->place,
                           arena_printf(arena, "%sviolations%s", prefix, key->text + strlen(old)));
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth of a tree */
static const struct yaml_node *rewrite(struct arena *arena, const struct yaml_node *node,
                                       const char *path)
{
    for (uint32_t i = 0; node->kind == YAML_MAPPING && i < ARRAY_COUNT(defaults); i++) {
        const char *key = defaults[i].key;
        if (strcmp(path, defaults[i].path) == 0 && yaml_find(node, key) == nullptr &&
            takes_key(node, key)) {
            node = convert_with(arena, node, key, yaml_parse_own(defaults[i].value, arena));
        }
    }
    const struct yaml_node **keys = arena_alloc_array(arena, node->count + 1, sizeof(*keys));
    const struct yaml_node **items = arena_alloc_array(arena, node->count + 1, sizeof(*items));
    for (uint32_t i = 0; i < node->count; i++) {
        const char *name = node->kind == YAML_MAPPING ? node->keys[i]->text : "*";
        items[i] = node->items[i];
        keys[i] = node->kind == YAML_MAPPING ? renamed(arena, node->keys[i], path) : nullptr;
        if (strcmp(path, "sweep") != 0) {
            items[i] = rewrite(arena, items[i], path_below(arena, path, name));
            continue;
        }
        for (uint32_t k = 0; items[i]->kind == YAML_SEQUENCE && k < items[i]->count; k++) {
            items[i] = yaml_with_item(
                arena, items[i], k, rewrite(arena, items[i]->items[k], path_of_axis(arena, name)));
        }
    }
    return node->kind == YAML_MAPPING
               ? yaml_mapping_new(arena, node->place, keys, items, node->count)
           : node->kind == YAML_SEQUENCE ? yaml_sequence_new(arena, node->place, items, node->count)
                                         : node;
}

static const char *from_first_format(const char *yaml, struct arena *arena)
{
    const struct yaml_node *tree =
        text_glob("squall: 1\n*", yaml) ? migrate_parse(yaml, arena) : nullptr;
    if (tree == nullptr) {
        return yaml;
    }
    struct text text;
    text_init(&text);
    tree = convert_with(arena, tree, "squall", yaml_parse_own("2", arena));
    yaml_write(rewrite(arena, tree, ""), &text);
    return text_finish(&text, arena);
}

/* `zipfian` was the name of `ycsb`. Stored text has a fixed layout, and its comments must stay. */
const char *migrate_scenario(const char *yaml, struct arena *arena)
{
    static const char key[] = "\n      requestDistribution: ";
    static const char old[] = "zipfian\n";
    yaml = from_first_format(yaml, arena);
    for (const char *at = strstr(yaml, key); at != nullptr; at = strstr(at, key)) {
        at += strlen(key);
        if (strncmp(at, old, strlen(old)) == 0) {
            const int length = (int)(at - yaml);
            yaml = arena_printf(arena, "%.*sycsb\n%s", length, yaml, at + strlen(old));
            at = yaml + length;
        }
    }
    return yaml;
}

void migrate_bundle(struct run_bundle *bundle, struct arena *arena)
{
    constexpr uint64_t FIRST_ENGINE_WITH_YCSB = 39;
    if (bundle->engine < FIRST_ENGINE_WITH_YCSB) {
        bundle->scenario = migrate_scenario(bundle->scenario, arena);
    }
    /* The bundles of 0.4.0 name no architecture. They have CPU features only on x86-64. */
    if (bundle->architecture[0] == '\0') {
        bundle->architecture =
            bundle->cpu_features != 0 ? architecture_x86_64.name : architecture_arm64.name;
    }
}
