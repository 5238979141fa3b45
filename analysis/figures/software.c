/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists only files that are inputs of a run. A required program that no run has used was not
 * tested. */
#include "analysis/figures/loading.h"
#include "analysis/outcome/outcome.h"
#include "analysis/outcome/software.h"
#include "sim/base/fixed_path.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

#include <string.h>

/* The packages of shells and basic utilities, in Debian, Fedora and conda-forge. */
static const char basic_packages[] =
    " bash busybox coreutils dash debianutils diffutils findutils gawk glibc glibc-common grep "
    "hostname libc-bin mawk perl-base sed util-linux ";

struct listing {
    struct vec items; /* struct software_item */
    struct map index; /* hash of an item -> its index */
    struct map named; /* indexes of the items that the scenario names */
    bool is_by_name;  /* items with the same path and version differ by their names */
};

enum listed { LISTED_PROGRAMS, LISTED_FILES, LISTED_IMAGES };

static const char *last_component(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL && slash[1] != '\0' ? slash + 1 : path;
}

static void add_cell(struct loading *loading, struct software_item *item, uint32_t cell)
{
    uint32_t *cells =
        arena_alloc_array(&loading->outcome->arena, item->cell_count + 1, sizeof(*cells));
    uint32_t at = 0;
    for (; at < item->cell_count && item->cells[at] < cell; at++) {
        cells[at] = item->cells[at];
    }
    if (at < item->cell_count && item->cells[at] == cell) {
        return;
    }
    cells[at] = cell;
    for (; at < item->cell_count; at++) {
        cells[at + 1] = item->cells[at];
    }
    item->cells = cells;
    item->cell_count++;
}

/* cell, name, real_path, package, version, other, named */
static void take_item(struct loading *loading, struct listing *listing,
                      const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const char *place = values[2].text[0] != '\0' ? values[2].text : values[1].text;
    const uint64_t key = hash_mix(hash_text(place), hash_text(values[4].text)) ^
                         (listing->is_by_name ? hash_text(values[1].text) : 0);
    if (map_find(&listing->index, key) == NULL) {
        map_put(&listing->index, key, listing->items.count);
        vec_append(&listing->items,
                   &(struct software_item){
                       .name = query_text(loading->query, last_component(values[1].text)),
                       .path = query_text(loading->query, values[2].text),
                       .package = query_text(loading->query, values[3].text),
                       .version = query_text(loading->query, values[4].text),
                       .warning = "",
                       .other = "",
                   });
    }
    const uint32_t index = (uint32_t)*map_find(&listing->index, key);
    struct software_item *item = vec_at(&listing->items, index);
    if (values[5].text[0] != '\0') {
        item->other = query_text(loading->query, values[5].text);
    }
    if (values[6].integer != 0) {
        map_put(&listing->named, index, 0);
    }
    add_cell(loading, item, row->cell);
}

static bool is_basic(struct loading *loading, const struct software_item *item)
{
    return strstr(basic_packages, arena_printf(&loading->outcome->arena, " %s ", item->package)) !=
           NULL;
}

static bool shows_package(const struct software_item *items, uint32_t index)
{
    for (uint32_t i = 0; i < index && items[index].package[0] != '\0'; i++) {
        if (items[i].is_main && strcmp(items[i].package, items[index].package) == 0 &&
            strcmp(items[i].version, items[index].version) == 0) {
            return true;
        }
    }
    return false;
}

static void choose_main(struct loading *loading, struct listing *listing)
{
    struct arena *arena = &loading->outcome->arena;
    struct software_item *items = listing->items.items;
    bool has_main = false;
    for (uint32_t i = 0; i < listing->items.count; i++) {
        struct software_item *item = &items[i];
        item->is_main = !is_basic(loading, item) &&
                        (map_find(&listing->named, i) != NULL || !shows_package(items, i));
        has_main = has_main || item->is_main;
        if (item->is_main && item->other[0] != '\0') {
            item->warning =
                arena_printf(arena,
                             "squall tested %s, but PATH also has %s. To test that one, pass --set "
                             "system.programPath=%.*s",
                             item->path, item->other,
                             (int)(last_component(item->other) - item->other - 1), item->other);
        }
    }
    if (!has_main && listing->items.count > 0) {
        items[0].is_main = true;
    }
}

static struct software_list load(struct loading *loading, const char *sql, enum listed listed)
{
    struct listing listing = {.is_by_name = listed == LISTED_IMAGES};
    vec_init(&listing.items, sizeof(struct software_item), UINT32_MAX);
    map_init(&listing.index);
    map_init(&listing.named);
    struct query_rows row = query_select(loading->query, OUTCOME_WHOLE, "%s", sql);
    while (query_next(&row)) {
        take_item(loading, &listing, &row);
    }
    if (listed == LISTED_PROGRAMS) {
        choose_main(loading, &listing);
    }
    struct software_list list = {.count = listing.items.count};
    if (list.count > 0) {
        list.items = arena_memdup(&loading->outcome->arena, listing.items.items,
                                  list.count * sizeof(struct software_item));
    }
    map_release(&listing.named);
    map_release(&listing.index);
    vec_release(&listing.items);
    return list;
}

#define USED_FILES                                                                                 \
    "WITH used AS (SELECT DISTINCT r.cell_id, iif(p.path GLOB '" FIXED_PATH_TOP "/*', "            \
    "p.real_path, p.path) AS path, p.kind, p.real_path, p.package, p.version "                     \
    "FROM (SELECT DISTINCT cell_id, set_id FROM "                                                  \
    "run_input CROSS JOIN run USING(run_id)) r JOIN input USING(set_id) JOIN input_package p "     \
    "USING(path, state)) "
#define IMAGES_OF_KIND(kind)                                                                       \
    "SELECT cell_id, group_name, name, '', digest, '', 0 FROM cell_image WHERE kind='" kind "' "   \
    "ORDER BY ord, name, digest"

void load_software(struct loading *loading)
{
    struct outcome_software *software = &loading->outcome->software;
    software->programs =
        load(loading,
             USED_FILES "SELECT u.cell_id, ifnull(c.name, u.path), u.real_path, u.package, "
                        "u.version, ifnull(c.other, ''), ifnull(c.named, 0) FROM used u LEFT JOIN "
                        "cell_program c USING(cell_id, real_path) WHERE u.kind='program' OR "
                        "c.named ORDER BY 7 DESC, c.ord IS NULL, c.ord, u.path, u.version",
             LISTED_PROGRAMS);
    software->libraries = load(loading,
                               USED_FILES "SELECT cell_id, path, real_path, package, version, '', "
                                          "0 FROM used WHERE kind='library' ORDER BY 4, 2, 5",
                               LISTED_FILES);
    software->host = load(
        loading,
        "SELECT DISTINCT r.cell_id, h.name, '', '', h.version, '', 0 FROM (SELECT DISTINCT "
        "cell_id, shard_id FROM run JOIN run_cost USING(run_id)) r JOIN shard_host h "
        "USING(shard_id) WHERE h.name<>'directory' ORDER BY h.name<>'kernel', h.name, h.version",
        LISTED_FILES);
    software->images = load(loading, IMAGES_OF_KIND("image"), LISTED_IMAGES);
    software->mounts = load(loading, IMAGES_OF_KIND("mount"), LISTED_IMAGES);
}
