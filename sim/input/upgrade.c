/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text is first fixed in its own version, one demand at a time, because one removal may reveal
 * the next. Names and defaults are then upgraded (version.h). Finally both texts are compiled, and
 * must give the same result. */
#include "sim/input/upgrade.h"

#include "sim/input/edit.h"
#include "sim/input/plan.h"
#include "sim/input/version.h"

#include <inttypes.h>
#include <string.h>

struct upgrade {
    const char *file;
    const char *base_text; /* replaces the content of the extended file; NULL: it is read */
    const struct catalog *catalog;
    struct arena arena;
    struct err *err;
};

/* A compiled scenario text. */
struct compiled {
    struct diag diag;
    struct scenario *scenario;
    struct plan plan;
};

static bool compile(const struct upgrade *upgrade, const char *text, struct compiled *compiled)
{
    diag_init(&compiled->diag);
    compiled->scenario = scenario_parse_over(upgrade->file, text, upgrade->base_text,
                                             upgrade->catalog, &compiled->diag);
    if (compiled->scenario != NULL && plan_build(&compiled->plan, compiled->scenario,
                                                 &(struct plan_options){0}, &compiled->diag)) {
        return true;
    }
    const struct diag_entry *first = &compiled->diag.entries[0];
    err_input(upgrade->err, first->kind, "%s:%" PRIu32 ":%" PRIu32 ": %s", upgrade->file,
              first->place.line, first->place.column, first->text);
    scenario_free(compiled->scenario);
    diag_release(&compiled->diag);
    return false;
}

static void forget(struct compiled *compiled)
{
    plan_release(&compiled->plan);
    scenario_free(compiled->scenario);
    diag_release(&compiled->diag);
}

/* ------------------------------------------------------------------------------- demands */

/* Returns true if the warning is about this node. A block mapping begins at its first key, but
 * only a scalar is wider than one column. */
static bool is_about(const struct diag_entry *warning, const struct yaml_node *node)
{
    return node->place.line == warning->place.line && node->place.column == warning->place.column &&
           node->width == warning->width;
}

/* Returns the tree without the subject of the warning. The parser limits the depth of the
 * recursion. */
static const struct yaml_node *without(struct arena *arena, const struct yaml_node *node,
                                       const struct diag_entry *warning)
{
    const size_t size = sizeof(const struct yaml_node *);
    const struct yaml_node **keys = arena_alloc_array(arena, node->count + 1, size);
    const struct yaml_node **items = arena_alloc_array(arena, node->count + 1, size);
    const bool is_mapping = node->kind == YAML_MAPPING;
    uint32_t count = 0;
    bool is_changed = false;
    for (uint32_t i = 0; i < node->count; i++) {
        const struct yaml_node *item = node->items[i];
        if (is_about(warning, item) || (is_mapping && is_about(warning, node->keys[i]))) {
            is_changed = true;
            continue;
        }
        items[count] = without(arena, item, warning);
        keys[count] = is_mapping ? node->keys[i] : NULL;
        is_changed |= items[count] != item;
        count++;
    }
    if (!is_changed) {
        return node;
    }
    return is_mapping ? yaml_mapping_new(arena, node->place, keys, items, count)
                      : yaml_sequence_new(arena, node->place, items, count);
}

/* Finds a demand on the file. It prefers a demand that the upgrade cannot fix. */
static const struct diag_entry *find_demand(const struct upgrade *upgrade, const struct diag *diag)
{
    const struct diag_entry *found = NULL;
    for (uint32_t i = 0; i < diag->warnings_kept; i++) {
        const struct diag_entry *warning = &diag->warnings[i];
        const bool is_ours = !warning->is_note && warning->place.file != NULL &&
                             strcmp(warning->place.file, upgrade->file) == 0;
        if (is_ours && (found == NULL || (found->is_idle && !warning->is_idle))) {
            found = warning;
        }
    }
    return found;
}

/* Returns the text without the settings that have no effect, or NULL after an error. */
static const char *remove_idle_keys(struct upgrade *upgrade, const char *text)
{
    for (bool is_mended = false; !is_mended;) {
        struct compiled compiled;
        if (!compile(upgrade, text, &compiled)) {
            return NULL;
        }
        const struct diag_entry *demand = find_demand(upgrade, &compiled.diag);
        const struct yaml_node *tree = scenario_tree(compiled.scenario);
        struct text edited;
        text_init(&edited);
        is_mended = demand == NULL;
        if (demand != NULL &&
            (!demand->is_idle ||
             !edit_text(text, tree, without(&upgrade->arena, tree, demand), &edited))) {
            err_input(upgrade->err, demand->kind,
                      "%s:%" PRIu32 ":%" PRIu32
                      ": version %d does not accept this; fix it and upgrade again: %s",
                      upgrade->file, demand->place.line, demand->place.column, VERSION_NEWEST,
                      demand->text);
            text = NULL;
            is_mended = true;
        } else if (demand != NULL) {
            text = arena_strdup(&upgrade->arena, text_of(&edited));
        }
        text_release(&edited);
        forget(&compiled);
    }
    return text;
}

/* ------------------------------------------------------------------------------- raising */

static bool is_same(const struct plan *left, const struct plan *right)
{
    bool is_same =
        strcmp(left->canonical, right->canonical) == 0 && left->cell_count == right->cell_count;
    for (uint32_t i = 0; is_same && i < left->cell_count; i++) {
        is_same = strcmp(left->cells[i].label, right->cells[i].label) == 0 &&
                  strcmp(left->cells[i].spec.canonical, right->cells[i].spec.canonical) == 0;
    }
    return is_same;
}

/* A file without a version takes that of its base. The upgrade must state it, on the first line. */
static const char *state_version(struct upgrade *upgrade, const char *text)
{
    struct compiled compiled;
    if (!compile(upgrade, text, &compiled)) {
        return NULL;
    }
    struct arena *arena = &upgrade->arena;
    const struct yaml_node *tree = scenario_tree(compiled.scenario);
    if (yaml_find(tree, "squall") == NULL) {
        const struct yaml_node *stated = yaml_parse_own(
            arena_printf(arena, "{squall: %" PRIu32 "}", scenario_version(compiled.scenario)),
            arena);
        struct text edited;
        text_init(&edited);
        if (edit_text(text, tree, yaml_overlay(arena, stated, tree, NULL), &edited)) {
            text = arena_strdup(arena, text_of(&edited));
        }
        text_release(&edited);
    }
    forget(&compiled);
    return text;
}

static bool raise(struct upgrade *upgrade, const char *text, struct text *out)
{
    struct compiled old;
    struct compiled new;
    if (!compile(upgrade, text, &old)) {
        return false;
    }
    struct text raised;
    text_init(&raised);
    bool is_raised = scenario_rewrite(old.scenario, text, &raised);
    if (is_raised && compile(upgrade, text_of(&raised), &new)) {
        is_raised = is_same(&old.plan, &new.plan);
        forget(&new);
    } else {
        is_raised = false;
    }
    if (is_raised) {
        text_add(out, text_of(&raised));
    } else if (upgrade->err->code == ERR_NONE) {
        err_input(
            upgrade->err, MISTAKE_UNSUPPORTED_YAML,
            "%s: its layout cannot be edited in place; `squall check --normalise` prints it in "
            "version %d",
            upgrade->file, VERSION_NEWEST);
    }
    text_release(&raised);
    forget(&old);
    return is_raised;
}

bool upgrade_text(const char *file, const char *text, const struct catalog *catalog,
                  struct text *out, struct err *err)
{
    struct upgrade upgrade = {.file = file, .catalog = catalog, .err = err};
    arena_init(&upgrade.arena);
    text = remove_idle_keys(&upgrade, text);
    text = text != NULL ? state_version(&upgrade, text) : NULL;
    const bool is_upgraded = text != NULL && raise(&upgrade, text, out);
    arena_release(&upgrade.arena);
    return is_upgraded;
}

/* ------------------------------------------------------------------------------- extends */

static bool has_idle(const struct diag *diag, const struct diag_entry *wanted, const char *child)
{
    for (uint32_t i = 0; i < diag->warnings_kept; i++) {
        const struct diag_entry *warning = &diag->warnings[i];
        if (warning->is_idle && warning->place.file != NULL &&
            strcmp(warning->place.file, child) != 0 && warning->place.line == wanted->place.line &&
            warning->place.column == wanted->place.column) {
            return true;
        }
    }
    return false;
}

/* The upgrade removes the keys that have no effect in the base. Do they have none in the child? */
static bool are_removals_harmless(const struct upgrade *base, const struct upgrade *child,
                                  const struct upgrade_pair *pair)
{
    struct compiled alone;
    struct compiled extended;
    if (!compile(base, pair->base_old, &alone)) {
        return false;
    }
    const bool is_compiled = compile(child, pair->text, &extended);
    bool is_harmless = is_compiled;
    for (uint32_t i = 0; i < alone.diag.warnings_kept && is_harmless; i++) {
        const struct diag_entry *warning = &alone.diag.warnings[i];
        is_harmless =
            !warning->is_idle || warning->is_note || has_idle(&extended.diag, warning, pair->file);
    }
    if (is_compiled) {
        forget(&extended);
    }
    forget(&alone);
    return is_harmless;
}

static bool is_same_over(struct upgrade *child, const char *text, const char *const bases[2])
{
    struct compiled old;
    struct compiled new;
    child->base_text = bases[0];
    if (bases[0] == NULL || !compile(child, text, &old)) {
        return false;
    }
    child->base_text = bases[1];
    bool is_kept = compile(child, text, &new);
    if (is_kept) {
        is_kept = is_same(&old.plan, &new.plan);
        forget(&new);
    }
    forget(&old);
    return is_kept;
}

bool upgrade_keeps_child(const struct upgrade_pair *pair, const struct catalog *catalog)
{
    struct upgrade base = {.file = pair->base_file, .catalog = catalog};
    struct upgrade child = {.file = pair->file, .catalog = catalog};
    const char *bases[] = {pair->base_old, pair->base_new};
    if (is_same_over(&child, pair->text, bases)) {
        return true;
    }
    arena_init(&base.arena);
    child.base_text = pair->base_old;
    bases[0] =
        are_removals_harmless(&base, &child, pair) ? remove_idle_keys(&base, pair->base_old) : NULL;
    const bool is_kept = is_same_over(&child, pair->text, bases);
    arena_release(&base.arena);
    return is_kept;
}
