/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pins faults. The first injection keeps its fault's name, and so its random streams. The second is
 * "NAME-2", and so on. Faults added by the swarm are written as the seed chose them, at full
 * strength. */
#include "sim/search/pin.h"

#include "analysis/run/result.h"
#include "sim/base/arena.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/search/tree_edit.h"
#include "sim/spec/judging.h"
#include "sim/spec/mix.h"
#include "sim/spec/replicas.h"

#include <string.h>

static const char *duration_text(struct arena *arena, int64_t ns)
{
    char text[32];
    return arena_strdup(arena, units_format_duration(ns, text, sizeof(text)));
}

/* The item of the scenario with this name, or NULL. */
static const struct yaml_node *find_item(const struct yaml_node *faults, const char *name)
{
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        const char *own = tree_edit_text(faults->items[i], "name");
        if (own != NULL && strcmp(own, name) == 0) {
            return faults->items[i];
        }
    }
    return NULL;
}

/* Writes a fault of the swarm as a YAML item. Returns NULL for a load, which is also reported as a
 * fault. */
static const struct yaml_node *write_item(const struct run_spec *spec,
                                          const struct result_fault *struck, struct arena *arena)
{
    const struct spec_fault *fault = NULL;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        fault = strcmp(spec->faults[i].name, struck->name) == 0 ? &spec->faults[i] : fault;
    }
    if (fault == NULL) {
        return NULL;
    }
    char text[UNITS_BYTES];
    const struct yaml_node *item = tree_edit_with(arena, NULL, "name", struck->name);
    item = tree_edit_with(arena, item, "kind", struck->kind);
    item = tree_edit_with(arena, item, "action", struck->action);
    if (fault->kind == SPEC_NETWORK_CHAOS && fault->probability > 0) {
        units_format(UNITS_PERCENT, (int64_t)fault->probability, text, sizeof(text));
        item = tree_edit_with(arena, item, struck->action, text);
    }
    if (fault->delay.a > 0) {
        item = tree_edit_with(arena, item, "delay", duration_text(arena, fault->delay.a));
    }
    return item;
}

/* "{node: [n1, n2]}" for "n1,n2". */
static const char *selector_text(struct arena *arena, const char *names, size_t length)
{
    return arena_printf(arena, "{node: [%.*s]}", (int)length, names);
}

/* Names the affected nodes and those on the other side. A selector of regions may include clients,
 * which have no names. */
static const struct yaml_node *pin_targets(const struct yaml_node *item, const char *target,
                                           struct arena *arena)
{
    const char *bar = strstr(target, " | ");
    const char *shape = tree_edit_text(item, "shape");
    const bool is_halves = shape != NULL && strcmp(shape, "halves") == 0;
    const bool is_rolling = tree_edit_text(item, "mode") != NULL &&
                            strcmp(tree_edit_text(item, "mode"), "rolling") == 0;
    const bool is_cut = strlen(target) == RESULT_TARGET_SIZE - 1;
    if (is_cut || (shape != NULL && !is_halves) || tree_edit_at(item, "selector.region") != NULL) {
        return item;
    }
    const size_t length = bar != NULL ? (size_t)(bar - target) : strlen(target);
    const bool is_one = memchr(target, ',', length) == NULL;
    item = tree_edit_with(arena, item, "selector", selector_text(arena, target, length));
    if (!is_rolling) {
        const bool is_signal = tree_edit_at(item, "signal") != NULL;
        item = tree_edit_with(arena, item, is_signal ? "count" : "value", NULL);
        item = tree_edit_with(arena, item, "mode", is_one ? NULL : "all");
    }
    if (bar != NULL && tree_edit_at(item, "target.region") == NULL) {
        const char *other = bar + strlen(" | ");
        item = tree_edit_with(arena, item, "target", selector_text(arena, other, strlen(other)));
    }
    return is_halves ? tree_edit_with(arena, item, "shape", NULL) : item;
}

static const struct yaml_node *pin_one(const struct yaml_node *item,
                                       const struct result_fault *struck, uint32_t number,
                                       struct arena *arena)
{
    static const char *const timing[] = {"at",      "every",   "everyFrom", "when",
                                         "crashAt", "between", "swarm",     "aimWindow"};
    const struct yaml_node *duration = tree_edit_at(item, "duration");
    const bool is_span = duration == NULL && tree_edit_at(item, "between") != NULL;
    /* The triggering event must come first, although it has the same time. */
    const int64_t is_caused =
        tree_edit_at(item, "when") != NULL || tree_edit_at(item, "crashAt") != NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(timing); i++) {
        item = tree_edit_with(arena, item, timing[i], NULL);
    }
    if (number > 1) {
        item =
            tree_edit_with(arena, item, "name", arena_printf(arena, "%s-%u", struck->name, number));
    }
    item = tree_edit_with(arena, item, "at", duration_text(arena, struck->start_ns + is_caused));
    const bool is_drawn = duration != NULL && duration->kind != YAML_SCALAR;
    if (is_span || is_drawn || (duration == NULL && struck->end_ns > struck->start_ns)) {
        const bool has_end = struck->end_ns != INT64_MAX;
        item = tree_edit_with(arena, item, "duration",
                              has_end ? duration_text(arena, struck->end_ns - struck->start_ns)
                                      : "forever");
    }
    const bool is_about_callers =
        strcmp(struck->kind, "LoadChaos") == 0 || strcmp(struck->kind, "ClientChaos") == 0;
    return is_about_callers ? item : pin_targets(item, struck->target, arena);
}

/* Returns how often this fault has been injected, including this time. */
static uint32_t number_of(const struct vec *struck, uint32_t index)
{
    const struct result_fault *own = vec_at(struck, index);
    uint32_t number = 0;
    for (uint32_t i = 0; i <= index; i++) {
        const struct result_fault *other = vec_at(struck, i);
        number += strcmp(other->name, own->name) == 0 ? 1 : 0;
    }
    return number;
}

const struct yaml_node *pin_faults(const struct pin *pin, struct arena *arena)
{
    const struct yaml_node *faults = tree_edit_at(pin->tree, "faults");
    const uint32_t before = faults != NULL ? faults->count : 0;
    const struct yaml_node **items =
        arena_alloc_array(arena, before + pin->struck->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < before && pin->only != NULL; i++) {
        const char *name = tree_edit_text(faults->items[i], "name");
        if (name == NULL || strcmp(name, pin->only) != 0) {
            items[count++] = faults->items[i];
        }
    }
    for (uint32_t i = 0; i < pin->struck->count; i++) {
        const struct result_fault *struck = vec_at(pin->struck, i);
        if (pin->only != NULL && strcmp(pin->only, struck->name) != 0) {
            continue;
        }
        const struct yaml_node *item = find_item(faults, struck->name);
        item = item != NULL ? item : write_item(pin->spec, struck, arena);
        if (item != NULL) {
            items[count++] = pin_one(item, struck, number_of(pin->struck, i), arena);
        }
    }
    return tree_edit_list(arena, items, count);
}

const struct yaml_node *pin_check(const struct yaml_node *tree, const char *check,
                                  struct arena *arena)
{
    const struct yaml_node *checks = tree_edit_at(tree, "checks");
    const uint32_t count = checks != NULL ? checks->count : 0;
    const struct yaml_node **items = (const struct yaml_node **)arena_alloc_array(
        arena, count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = checks->items[i];
    }
    items[count] = yaml_parse_own(arena_printf(arena, "{always: {invariant: %s}}", check), arena);
    return tree_edit_put_node(arena, tree, "checks", tree_edit_list(arena, items, count + 1));
}

const struct yaml_node *pin_mix(const struct yaml_node *tree, const struct run_spec *spec,
                                uint64_t seed, const char *check, struct arena *arena)
{
    const struct yaml_node *faults = tree_edit_at(tree, "faults");
    const struct yaml_node *groups = tree_edit_at(tree, "system.groups");
    const struct yaml_node **items = (const struct yaml_node **)arena_alloc_array(
        arena, spec->fault_count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (; faults != NULL && count < faults->count; count++) {
        items[count] = faults->items[count];
    }
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        struct text text;
        text_init(&text);
        if (spec_mix_write_fault(spec, &spec->faults[i], seed, &text)) {
            const struct yaml_node *item =
                yaml_parse_own(arena_strdup(arena, text_of(&text)), arena);
            items[count++] = tree_edit_with(arena, item, "swarm", "false");
        }
        text_release(&text);
    }
    tree = tree_edit_put_node(arena, tree, "faults", tree_edit_list(arena, items, count));
    for (uint32_t i = 0; i < spec->mix->varied_count; i++) {
        const struct spec_varied *varied = &spec->mix->varied[i];
        const struct sq_value *drawn = spec_mix_value(spec, varied, seed);
        if (drawn == NULL) {
            continue;
        }
        const char *value = arena_strdup(arena, drawn->text);
        tree = tree_edit_put_node(arena, tree, arena_strdup(arena, varied->path),
                                  yaml_scalar_new(arena, (struct spec_place){0}, value));
    }
    /* Without the mix, only the listed check leaves a leader down. It needs the fault models. */
    if (tree != NULL && strcmp(check, SPEC_FAILOVER_CHECK) == 0) {
        return tree_edit_drop(
            arena, spec_has_check(spec, check) ? tree : pin_check(tree, check, arena), "faultMix");
    }
    for (uint32_t i = 0; tree != NULL && groups != NULL && i < groups->count; i++) {
        tree = tree_edit_drop(arena, tree, arena_printf(arena, "system.groups[%u].faultModel", i));
    }
    tree = tree == NULL ? NULL : tree_edit_drop(arena, tree, "system.faultModel");
    return tree == NULL ? NULL : tree_edit_drop(arena, tree, "faultMix");
}
