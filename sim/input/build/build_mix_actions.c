/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the operator's actions of a fault model into faults of the mix. */
#include "sim/input/build/mixer.h"
#include "sim/spec/model.h"

#include <inttypes.h>

#define ACTION_NODES_MAX 5

/* Reads `unless` into `mixed`. False: the action is never safe with these options. */
static bool read_unless(struct mixer *mixer, uint32_t entry, struct view action,
                        struct spec_mixed *mixed)
{
    struct build *build = mixer->build;
    const struct spec_group *group = mixer_group(mixer, entry);
    const char *text = view_text(action, "unless");
    if (text == NULL) {
        return true;
    }
    const char *name = arena_strndup(build->arena, text, strcspn(text, "="));
    const uint32_t option = mix_find_option(group->model, name);
    if (strchr(text, '=') == NULL || option == group->model->option_count) {
        build_complain(build, action, "unless", MISTAKE_INVALID_VALUE,
                       "write 'unless: OPTION=VALUE' with an option of the model '%s'",
                       group->model->name);
        return false;
    }
    mixed->unless_value = strchr(text, '=') + 1;
    for (uint32_t i = 0; i < build->spec->mix->varied_count; i++) {
        const struct spec_varied *varied = &build->spec->mix->varied[i];
        if (varied->first_group == build->entries[entry].first && strcmp(varied->name, name) == 0) {
            mixed->unless = varied;
            return true;
        }
    }
    const struct yaml_node *value = yaml_find(view_node(build_entry_view(build, entry), "options"),
                                              group->model->options[option].name);
    value = strchr(name, '.') == NULL ? value : yaml_find(value, strchr(name, '.') + 1);
    return value == NULL || value->text == NULL || strcmp(value->text, mixed->unless_value) != 0;
}

static void add_action(struct mixer *mixer, uint32_t entry, struct view action, const char *set)
{
    struct build *build = mixer->build;
    struct arena *arena = build->arena;
    const char *signal = view_text(action, "signal");
    const char *role = view_text(action, "role");
    const char *group = build->entries[entry].name;
    const char *prefix = mixer_prefix(mixer, entry);
    const int64_t value = view_number(action, "value", -1);
    const uint32_t nodes = mixer_group(mixer, entry)->count;
    const int64_t last = nodes < ACTION_NODES_MAX ? nodes : ACTION_NODES_MAX;
    struct spec_mixed condition = {0};
    if (!read_unless(mixer, entry, action, &condition)) {
        return;
    }
    for (int64_t i = 1; i <= (value == SCHEMA_WORD ? last : 1); i++) {
        const char *number =
            value < 0 ? NULL : arena_printf(arena, "%" PRId64, value == SCHEMA_WORD ? i : value);
        const struct draft draft = {
            .row = {.name = arena_printf(arena, "%s%s%s%s", prefix, signal, number ? "-" : "",
                                         number ? number : ""),
                    .set = arena_printf(arena, "%s%s", prefix, set),
                    .keys = arena_printf(arena, "kind: AppChaos, signal: %s%s%s", signal,
                                         number ? ", value: " : "", number ? number : ""),
                    .is_action = true,
                    .every = (uint32_t)view_number(action, "every", 1),
                    .lasts = PERCENT}, /* for which a node that exits stays down */
            .groups = build->entry_count > 1 ? arena_printf(arena, "group: %s", group) : "",
            .selector = role != NULL ? arena_printf(arena, "role: %s", role) : "",
        };
        const char *why = NULL;
        struct spec_mixed *mixed = mixer_add_fault(mixer, &draft, &why);
        if (mixed == NULL) {
            build_complain(build, action, "signal", MISTAKE_UNSUPPORTED_BY_MODEL, "%s", why);
            return;
        }
        mixed->unless = condition.unless;
        mixed->unless_value = condition.unless_value;
    }
}

void mixer_add_actions(struct mixer *mixer, uint32_t entry)
{
    const struct spec_group *group = mixer_group(mixer, entry);
    for (uint32_t i = 0; i < view_count(mixer->models[entry], "actions"); i++) {
        const struct view action = view_item(mixer->models[entry], "actions", i);
        const char *signal = view_text(action, "signal");
        const char *set = view_has(action, "name") ? view_text(action, "name") : signal;
        const struct sq_signal *declared = spec_signal(group->model, signal);
        bool is_off = declared != NULL && !spec_has_effect(group->model, group->options, declared);
        is_off |= mixer_skips(mixer, signal);
        is_off |= mixer_skips(mixer, set);
        if (!is_off && !mix_skips(mixer->build, "actions")) {
            add_action(mixer, entry, action, set);
        }
    }
}
