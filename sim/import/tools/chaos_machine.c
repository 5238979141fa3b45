/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The settings of each action are in a section with the action's name
 * (physical_machine_chaos_types.go in Chaos Mesh's api/v1alpha1). */
#include "sim/import/tools/chaos_machine.h"

#include "sim/base/base.h"

#include <string.h>

struct action {
    const char *name;
    const char *kind;
    const char *fixed;    /* keys of the new spec, as YAML */
    const char *moves[3]; /* "SETTING PATH": where the new spec has a setting */
};

static const struct action actions[] = {
    {"network-delay",
     "NetworkChaos",
     "{action: delay}",
     {"latency delay.latency", "jitter delay.jitter", "correlation delay.correlation"}},
    {"network-loss",
     "NetworkChaos",
     "{action: loss}",
     {"percent loss.loss", "correlation loss.correlation"}},
    {"network-corrupt",
     "NetworkChaos",
     "{action: corrupt}",
     {"percent corrupt.corrupt", "correlation corrupt.correlation"}},
    {"network-duplicate",
     "NetworkChaos",
     "{action: duplicate}",
     {"percent duplicate.duplicate", "correlation duplicate.correlation"}},
    {"network-bandwidth", "NetworkChaos", "{action: bandwidth}", {"rate bandwidth.rate"}},
    {"network-partition", "NetworkChaos", "{action: partition}", {"direction direction"}},
    {"network-down", "NetworkChaos", "{action: partition, direction: both}", {"duration duration"}},
    {"stress-cpu",
     "StressChaos",
     "{stressors: {cpu: {}}}",
     {"load stressors.cpu.load", "workers stressors.cpu.workers"}},
    {"stress-mem", "StressChaos", "{stressors: {memory: {}}}", {"size stressors.memory.size"}},
    {"clock", "TimeChaos", "{}", {"time-offset timeOffset"}},
};

/* Returns `tree` with `value` at a path such as "delay.latency". */
static const struct yaml_node *with_path(struct arena *arena, const struct yaml_node *tree,
                                         const char *path, const struct yaml_node *value)
{
    const size_t length = strcspn(path, ".");
    const char *key = arena_strndup(arena, path, length);
    const struct yaml_node *inner =
        path[length] == '\0' ? value
                             : with_path(arena, yaml_find(tree, key), path + length + 1, value);
    return yaml_with(arena, tree, yaml_scalar_new(arena, value->place, key), inner);
}

static const struct yaml_node *with_setting(struct import *import, const struct yaml_node *tree,
                                            const struct yaml_node *from, const char *move)
{
    const char *space = strchr(move, ' ');
    const struct yaml_node *value = import_find(
        from, space == NULL ? move : arena_strndup(import->arena, move, (size_t)(space - move)));
    return value == NULL ? tree
                         : with_path(import->arena, tree, space == NULL ? move : space + 1, value);
}

const struct yaml_node *chaos_machine_rewrite(struct import *import, const struct yaml_node *spec,
                                              const char **kind)
{
    static const char *const common[] = {"mode", "value", "duration"};
    const char *name = import_peek(spec, "action");
    const struct action *action = actions;
    while (action < actions + ARRAY_COUNT(actions) && !text_is_same_word(name, action->name)) {
        action++;
    }
    if (action == actions + ARRAY_COUNT(actions)) {
        import_miss(import, spec, "squall does not import the action '%s' of PhysicalMachineChaos",
                    name);
        return NULL;
    }
    const struct yaml_node *section = import_mapping(import, spec, action->name);
    const struct yaml_node *fixed = yaml_parse_own(action->fixed, import->arena);
    const struct yaml_node *tree =
        yaml_mapping_new(import->arena, spec->place, fixed->keys, fixed->items, fixed->count);
    for (uint32_t i = 0; i < ARRAY_COUNT(common); i++) {
        tree = with_setting(import, tree, spec, common[i]);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(action->moves) && action->moves[i] != NULL; i++) {
        tree = with_setting(import, tree, section, action->moves[i]);
    }
    tree = with_setting(import, tree, section, "source-port ports");
    tree = with_setting(import, tree, section, "egress-port ports");
    (void)import_value(import, import_find(spec, "action"), IMPORT_TEXT);
    import_ignore(import, spec, "address|uid");
    import_ignore(import, section, "device|pid");
    import_miss(import, import_find(section, "ip-protocol"), "the fault affects TCP and UDP");
    import_miss(import, import_find(spec, "selector"), "the fault can select any node");
    import_miss(import, import_find(section, "ip-address"), "the fault affects all addresses");
    import_miss(import, import_find(section, "hostname"), "the fault affects all hosts");
    *kind = action->kind;
    return tree;
}
