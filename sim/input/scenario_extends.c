/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Follows `extends` from file to file, and merges the chain from its far end. One file of the
 * chain must state the format version. */
#include "sim/base/host_view.h"
#include "sim/base/units.h"
#include "sim/input/about.h"
#include "sim/input/base_groups.h"
#include "sim/input/base_paths.h"
#include "sim/input/convert.h"
#include "sim/input/scenario_private.h"
#include "sim/input/schema.h"
#include "sim/input/table/access_log.h"
#include "sim/input/table/samples.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>

#define CHAIN_MAX 16

struct link {
    const char *file;
    const struct yaml_node *tree; /* as written */
};

struct chain {
    struct scenario *scenario;
    struct diag *diag;
    struct link links[CHAIN_MAX]; /* the scenario's own file comes first */
    uint32_t count;
};

const char *scenario_folder_of(struct arena *arena, const char *file)
{
    const char *slash = strrchr(file, '/');
    if (slash == NULL) {
        return ".";
    }
    return slash == file ? "/" : arena_strndup(arena, file, (size_t)(slash - file));
}

bool scenario_check_root(const struct yaml_node *tree, struct diag *diag)
{
    return tree->kind == YAML_MAPPING ||
           diag_error(diag, tree->place, tree->width, MISTAKE_WRONG_TYPE,
                      "a scenario must be a mapping of keys");
}

/* ------------------------------------------------------------------------------------- reading */

static bool is_in_chain(const struct chain *chain, const char *file)
{
    char real[PATH_MAX];
    char other[PATH_MAX];
    const bool exists = host_view_realpath(file, real) != NULL;
    for (uint32_t i = 0; exists && i < chain->count; i++) {
        if (host_view_realpath(chain->links[i].file, other) != NULL && strcmp(real, other) == 0) {
            return true;
        }
    }
    return false;
}

/* Appends the file that the last one extends. False after a report. */
static bool add_base(struct chain *chain, const struct yaml_node *extends)
{
    struct arena *arena = &chain->scenario->arena;
    struct diag *diag = chain->diag;
    if (extends->kind != YAML_SCALAR || extends->text[0] == '\0') {
        return diag_error(diag, extends->place, extends->width, MISTAKE_WRONG_TYPE,
                          "'extends' must be a file, such as 'base.yaml'");
    }
    const char *folder = scenario_folder_of(arena, chain->links[chain->count - 1].file);
    const bool is_plain = extends->text[0] == '/' || strcmp(folder, ".") == 0;
    const char *path =
        is_plain ? extends->text : arena_printf(arena, "%s/%s", folder, extends->text);
    if (chain->count > 1 && is_in_chain(chain, path)) {
        return diag_error(diag, extends->place, extends->width, MISTAKE_INVALID_BASE,
                          "'extends' leads back to '%s', which forms a cycle", path);
    }
    if (chain->count == CHAIN_MAX) {
        return diag_error(diag, extends->place, extends->width, MISTAKE_INVALID_BASE,
                          "a chain of 'extends' can have at most %d files", CHAIN_MAX);
    }
    const uint32_t before = diag->count;
    const struct yaml_node *base = yaml_load(path, arena, diag);
    if (base == NULL || !scenario_check_root(base, diag)) {
        return diag->count > before && diag_error(diag, extends->place, extends->width,
                                                  MISTAKE_INVALID_BASE, "cannot extend '%s'", path);
    }
    chain->links[chain->count++] = (struct link){.file = path, .tree = base};
    return true;
}

static bool check_version(const struct yaml_node *node, struct diag *diag)
{
    uint64_t version = 0;
    if (node->kind != YAML_SCALAR || !units_u64(node->text, &version, NULL) || version == 0) {
        return diag_error(diag, node->place, node->width, MISTAKE_UNSUPPORTED_VERSION,
                          "'squall' must be the scenario format version: write 'squall: %d'",
                          SCHEMA_VERSION);
    }
    return version == SCHEMA_VERSION ||
           diag_error(diag, node->place, node->width, MISTAKE_UNSUPPORTED_VERSION,
                      "the scenario uses format version %" PRIu64
                      ", but this squall reads version %d. %s",
                      version, SCHEMA_VERSION,
                      version > SCHEMA_VERSION
                          ? "Upgrade squall"
                          : "Its defaults differ, so convert the file with `squall check "
                            "--upgrade --in-place` of squall 0.9.0");
}

static bool read_chain(struct chain *chain)
{
    for (uint32_t i = 0; i < chain->count; i++) {
        const struct yaml_node *version = yaml_find(chain->links[i].tree, "squall");
        const struct yaml_node *extends = yaml_find(chain->links[i].tree, "extends");
        if ((version != NULL && !check_version(version, chain->diag)) ||
            (extends != NULL && !add_base(chain, extends))) {
            return false;
        }
    }
    return true;
}

/* ------------------------------------------------------------------------------------- merging */

/* One file's own keys, with the tables that they name. */
static const struct yaml_node *prepare(const struct chain *chain, const struct link *link)
{
    struct arena *arena = &chain->scenario->arena;
    struct diag *diag = chain->diag;
    const struct yaml_node *tree = link->tree;
    const char *own = scenario_folder_of(arena, link->file);
    const char *folder = base_paths_directory(tree, own, arena);
    if (yaml_find(tree, "extends") != NULL && folder != own) {
        const struct yaml_node *node = yaml_find(yaml_find(tree, "system"), BASE_PATHS_KEY);
        diag_error(diag, node->place, node->width, MISTAKE_CONFLICTING_KEYS,
                   "'directory' cannot be combined with 'extends'; remove one of them");
    }
    tree = samples_take(tree, folder, arena, diag);
    tree = access_log_take(tree, "", folder, arena, diag);
    return scenario_without(arena, tree, "extends");
}

/* Drops each null that had nothing to remove. One for an unknown key stays, so that the misspelling
 * is reported. With `is_map`, the keys are names of such objects. The schema limits the recursion.
 */
static const struct yaml_node *drop_idle_nulls(const struct yaml_node *tree,
                                               const struct schema_object *object, bool is_map,
                                               struct arena *arena)
{
    for (uint32_t i = tree->kind == YAML_MAPPING ? tree->count : 0; i-- > 0;) {
        const struct schema_key *key = schema_find_key(object, tree->keys[i]->text);
        const struct yaml_node *item = tree->items[i];
        if (is_map) {
            item = drop_idle_nulls(item, object, false, arena);
        } else if (key != NULL && yaml_is_removal(item)) {
            item = NULL;
        } else if (key != NULL && key->object != NULL && key->form != SCHEMA_LIST) {
            item = drop_idle_nulls(item, key->object, key->form == SCHEMA_MAP, arena);
        }
        tree = item != tree->items[i] ? yaml_with(arena, tree, tree->keys[i], item) : tree;
    }
    return tree;
}

/* `base` is the result of the links after this one. */
static const struct yaml_node *merge(const struct chain *chain, const struct link *link,
                                     const struct yaml_node *base)
{
    struct arena *arena = &chain->scenario->arena;
    const struct yaml_node *tree = prepare(chain, link);
    base =
        base_paths_rebase(base, scenario_folder_of(arena, link->file),
                          scenario_folder_of(arena, yaml_find(link->tree, "extends")->text), arena);
    base = about_inherited(base, tree, arena);
    tree = base_groups_merge(base, tree, "the base scenario", arena, chain->diag);
    return drop_idle_nulls(base_groups_overlay(base, tree, arena), schema_root(), false, arena);
}

const struct yaml_node *scenario_resolve(struct scenario *scenario, const struct yaml_node *tree,
                                         struct diag *diag)
{
    struct chain chain = {scenario, diag, {{.file = scenario->file, .tree = tree}}, 1};
    if (!read_chain(&chain)) {
        return NULL;
    }
    scenario->own = tree;
    tree = prepare(&chain, &chain.links[chain.count - 1]);
    for (uint32_t i = chain.count - 1; i-- > 0;) {
        tree = merge(&chain, &chain.links[i], tree);
    }
    if (yaml_find(tree, "squall") != NULL) {
        return tree;
    }
    diag_error(diag, scenario->own->place, scenario->own->width, MISTAKE_MISSING_VERSION,
               "the key 'squall' (the scenario format version) is missing: write 'squall: %d'",
               SCHEMA_VERSION);
    /* With it, the file's other errors are found too. */
    struct arena *arena = &scenario->arena;
    return convert_with(arena, tree, "squall",
                        yaml_parse_own(arena_printf(arena, "%d", SCHEMA_VERSION), arena));
}
