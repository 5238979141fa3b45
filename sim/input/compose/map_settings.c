/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a service's `sysctls` and `ulimits` into the options of the same names. An entry that
 * squall cannot apply is left out with a warning. */
#include "sim/input/compose/map.h"

#include "sim/input/kernel_settings.h"
#include "sim/spec/ulimit.h"

#include <string.h>

static const char *limit_text(struct arena *arena, const struct yaml_node *value)
{
    return value->kind != YAML_MAPPING ? convert_text(value, "")
                                       : arena_printf(arena, "%s:%s", convert_text(value, "soft"),
                                                      convert_text(value, "hard"));
}

/* Returns the reason why the setting is left out, or NULL. */
static const char *apply_setting(struct sysctls *settings, const char *name, const char *text,
                                 struct arena *arena)
{
    const uint32_t row = sysctl_find(name);
    if (row == SYSCTL_ROW_rmem_default || row == SYSCTL_ROW_rmem_max ||
        row == SYSCTL_ROW_wmem_default || row == SYSCTL_ROW_wmem_max) {
        return "a container cannot change this setting of its host. Write the host's value in the "
               "group's option 'sysctls'";
    }
    return kernel_settings_apply(settings, name, text, arena);
}

static const struct yaml_node *entries_of(struct compose_map *map, const struct yaml_node *service,
                                          const char *key)
{
    const struct yaml_node *all = convert_at(service, key);
    const struct yaml_node *applied = NULL;
    const bool is_limit = strcmp(key, "ulimits") == 0;
    struct sysctls settings;
    struct ulimit limit;
    if (all == NULL || all->kind != YAML_MAPPING || compose_is_ignored(map, key)) {
        return NULL;
    }
    sysctl_init(&settings);
    for (uint32_t i = 0; i < all->count; i++) {
        const char *name = all->keys[i]->text;
        const char *text =
            is_limit ? limit_text(map->arena, all->items[i]) : convert_text(all->items[i], "");
        const char *wrong = is_limit ? ulimit_read(name, text, &limit)
                                     : apply_setting(&settings, name, text, map->arena);
        if (wrong == NULL) {
            applied = convert_with(map->arena, applied, name,
                                   convert_scalar(map->arena, all->items[i], text));
        } else {
            compose_warn(map, all->keys[i], arena_printf(map->arena, "%s.%s", key, name),
                         arena_printf(map->arena, "The service runs without it: %s.", wrong));
        }
    }
    return applied;
}

const struct yaml_node *compose_add_settings(struct compose_map *map,
                                             const struct yaml_node *service,
                                             const struct yaml_node *options)
{
    options = convert_with(map->arena, options, "sysctls", entries_of(map, service, "sysctls"));
    return convert_with(map->arena, options, "ulimits", entries_of(map, service, "ulimits"));
}
