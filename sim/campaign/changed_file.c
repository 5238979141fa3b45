/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/campaign/changed_file.h"

#include "sim/base/base.h"

#include <string.h>

/* One value in both normalized scenarios, and as it was read. Each may be NULL. */
struct versions {
    const struct yaml_node *stored;
    const struct yaml_node *current;
    const struct yaml_node *source;
};

static const struct yaml_node *counterpart(const struct yaml_node *other,
                                           const struct yaml_node *current, uint32_t index)
{
    if (current->kind == YAML_MAPPING) {
        return yaml_find(other, current->keys[index]->text);
    }
    return other != NULL && other->kind == YAML_SEQUENCE && index < other->count
               ? other->items[index]
               : NULL;
}

/* `source` gets the innermost node that was read around the first difference. The parser has
 * limited the depth. */
static bool differs(struct versions at, const struct yaml_node **source)
{
    const struct yaml_node *outer = *source;
    *source = at.source != NULL && at.source->place.line > 0 ? at.source : outer;
    if (at.stored == NULL || at.stored->kind != at.current->kind ||
        (at.current->kind == YAML_SCALAR && strcmp(at.stored->text, at.current->text) != 0)) {
        return true;
    }
    for (uint32_t i = 0; i < at.current->count; i++) {
        const struct versions item = {counterpart(at.stored, at.current, i), at.current->items[i],
                                      counterpart(at.source, at.current, i)};
        if (differs(item, source)) {
            return true;
        }
    }
    if (at.stored->count != at.current->count) {
        return true;
    }
    *source = outer;
    return false;
}

const char *changed_file_find(const struct scenario *scenario, const struct run_spec *stored,
                              const struct run_spec *current)
{
    static const char *const keys[] = {"services", "system"}; /* variables repeat the first */
    struct arena arena;
    arena_init(&arena);
    const struct versions all = {yaml_parse_own(stored->canonical, &arena),
                                 yaml_parse_own(current->canonical, &arena),
                                 scenario_expanded_tree(scenario)};
    const struct yaml_node *source = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys) && source == NULL; i++) {
        const struct versions part = {yaml_find(all.stored, keys[i]),
                                      yaml_find(all.current, keys[i]),
                                      yaml_find(all.source, keys[i])};
        if (part.current != NULL) {
            (void)differs(part, &source);
        }
    }
    arena_release(&arena);
    return source != NULL && source->is_converted ? source->place.file : NULL;
}
