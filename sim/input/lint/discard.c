/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the trees before and after a setting. They share every branch that it did not change.
 * Replacing a list or a single value is the purpose of a setting, and is not reported. */
#include "sim/input/lint/discard.h"

#include "sim/input/language.h"
#include "sim/input/lint/walk.h"
#include "sim/input/preset.h"

#include <string.h>

struct comparison {
    const struct discard_step *step;
    struct arena *arena;
    struct diag *diag;
};

/* The counterparts of a node of the tree before the setting. */
struct position {
    const struct yaml_node *after;
    const struct yaml_node *last; /* may be NULL */
    const char *name;             /* the nearest key */
    bool is_new;                  /* `after` is part of the setting's value */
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

static void check_key(const struct comparison *comparison, const struct walk_step *step)
{
    const struct position *trees = step->state;
    const struct yaml_node *key = step->key;
    const char *parent = trees->name;
    const char *path = comparison->step->setting->path;
    const bool is_retry = strcmp(parent, "retry") == 0;
    bool is_lost =
        yaml_find(trees->after, key->text) == NULL && yaml_find(trees->last, key->text) == NULL;
    if (is_lost && is_retry) { /* a normalised file spells out its preset */
        const struct yaml_node *preset =
            preset_tree(comparison->step->before, step->parent, comparison->arena);
        is_lost =
            !is_restated(yaml_find(preset, "retry"), key->text, step->node, comparison->arena);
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

/* Returns the state for the children of `before`, or NULL if they cannot have lost a key. */
static const void *enter(const struct comparison *comparison, const struct yaml_node *before,
                         struct position at)
{
    if (at.after == NULL || at.after == before || at.after->kind != before->kind) {
        return NULL;
    }
    at.is_new |= at.after == comparison->step->setting->value;
    if (before->kind != YAML_MAPPING && (at.is_new || before->count != at.after->count)) {
        return NULL;
    }
    return arena_memdup(comparison->arena, &at, sizeof(at));
}

static const void *visit(void *context, const struct walk_step *step)
{
    struct position at = *(const struct position *)step->state;
    if (step->key != NULL) {
        check_key(context, step);
        at.name = step->key->text;
        at.after = yaml_find(at.after, at.name);
        at.last = yaml_find(at.last, at.name);
    } else {
        const bool has_last =
            at.last != NULL && at.last->kind == YAML_SEQUENCE && step->index < at.last->count;
        at.after = at.after->items[step->index];
        at.last = has_last ? at.last->items[step->index] : NULL;
    }
    return enter(context, step->node, at);
}

void discard_check(const struct discard_step *step, struct arena *arena, struct diag *diag)
{
    struct comparison comparison = {step, arena, diag};
    const struct position root = {.after = step->after, .last = step->last, .name = ""};
    if (!yaml_is_removal(step->setting->value)) {
        walk_tree(step->before, enter(&comparison, step->before, root), visit, &comparison);
    }
}
