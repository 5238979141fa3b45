/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the trees before and after a setting. They share every branch that it did not change.
 * Replacing a list or a single value is the purpose of a setting, and is not reported. The
 * recursion follows parse trees, whose depth YAML_DEPTH_MAX limits. */
#include "sim/input/lint/discard.h"

#include "sim/input/language.h"
#include "sim/input/preset.h"

#include <string.h>

struct comparison {
    const struct discard_step *step;
    struct arena *arena;
    struct diag *diag;
};

/* Would the key have this value anyway, by the preset's `retry` or by default? */
static bool is_restated(const struct yaml_node *retry, const char *key,
                        const struct yaml_node *value, struct arena *arena)
{
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *usual =
        yaml_find(schema_complete(&retry_object, retry, "", SCHEMA_FILL_ALL, arena, &diag), key);
    diag_release(&diag);
    return usual != NULL && yaml_is_same(usual, value);
}

static void check_key(const struct comparison *comparison, const struct discard_step *trees,
                      uint32_t index, const char *parent)
{
    const struct yaml_node *key = trees->before->keys[index];
    const char *path = comparison->step->setting->path;
    const bool is_retry = strcmp(parent, "retry") == 0;
    bool is_lost =
        yaml_find(trees->after, key->text) == NULL && yaml_find(trees->last, key->text) == NULL;
    if (is_lost && is_retry) { /* a normalised file spells out its preset */
        const struct yaml_node *preset =
            preset_tree(comparison->step->before, trees->before, comparison->arena);
        is_lost = !is_restated(yaml_find(preset, "retry"), key->text, trees->before->items[index],
                               comparison->arena);
    }
    const char *text = NULL;
    if (is_lost) {
        const bool is_preset = is_retry && trees->after != comparison->step->setting->value;
        text = arena_printf(comparison->arena, "setting '%s' discards '%s.%s': %s", path, parent,
                            key->text,
                            is_preset ? "a preset replaces the whole retry policy. To keep the "
                                        "key, sweep or set it after the preset"
                                      : "the new mapping replaces the old one. To keep the key, "
                                        "add it to the new mapping");
    }
    diag_effect(comparison->diag, key->place, key->width, MISTAKE_DISCARDED_VALUE, "discarded",
                text);
}

static void compare(const struct comparison *comparison, const struct discard_step *trees,
                    const char *name, bool is_new)
{
    const struct yaml_node *before = trees->before;
    const struct yaml_node *after = trees->after;
    if (after == NULL || after == before || after->kind != before->kind) {
        return;
    }
    is_new |= after == comparison->step->setting->value;
    const bool is_mapping = before->kind == YAML_MAPPING;
    if (!is_mapping && (is_new || before->count != after->count)) {
        return;
    }
    const struct yaml_node *last = trees->last;
    const bool has_last = last != NULL && last->kind == YAML_SEQUENCE;
    for (uint32_t i = 0; i < before->count; i++) {
        const char *key = is_mapping ? before->keys[i]->text : name;
        const struct discard_step below = {
            .before = before->items[i],
            .after = is_mapping ? yaml_find(after, key) : after->items[i],
            .last = is_mapping                    ? yaml_find(last, key)
                    : has_last && i < last->count ? last->items[i]
                                                  : NULL,
        };
        if (is_mapping) {
            check_key(comparison, trees, i, name);
        }
        compare(comparison, &below, key, is_new);
    }
}

void discard_check(const struct discard_step *step, struct arena *arena, struct diag *diag)
{
    const struct comparison comparison = {step, arena, diag};
    if (!yaml_is_removal(step->setting->value)) {
        compare(&comparison, step, "", false);
    }
}
