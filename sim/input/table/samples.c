/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Every percentile of a sample file and some tail quantiles are kept, and the distribution is
 * linear between them. */
#include "sim/input/table/samples.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/input/table/latencies.h"

#include <string.h>

#define PARTS 10000 /* positions of quantiles are in hundredths of a percent */

/* ------------------------------------------------------------------------------- quantiles */

static const struct yaml_node *point_of(const struct vec *times, uint32_t part,
                                        struct spec_place place, struct arena *arena)
{
    const uint64_t position = (uint64_t)part * (times->count - 1);
    const uint32_t index = (uint32_t)(position / PARTS);
    const int64_t low = *(const int64_t *)vec_at(times, index);
    const int64_t high =
        *(const int64_t *)vec_at(times, index + 1 < times->count ? index + 1 : index);
    const int64_t value = low + (int64_t)((__int128)(high - low) * (position % PARTS) / PARTS);
    char texts[2][64];
    const struct yaml_node **keys = arena_alloc_array(arena, 2, sizeof(const struct yaml_node *));
    const struct yaml_node **values = arena_alloc_array(arena, 2, sizeof(const struct yaml_node *));
    keys[0] = yaml_scalar_new(arena, place, "at");
    keys[1] = yaml_scalar_new(arena, place, "value");
    units_format(UNITS_RATIO, (int64_t)part * 100, texts[0], sizeof(texts[0]));
    units_format_duration(value, texts[1], sizeof(texts[1]));
    values[0] = yaml_scalar_new(arena, place, arena_strdup(arena, texts[0]));
    values[1] = yaml_scalar_new(arena, place, arena_strdup(arena, texts[1]));
    return yaml_mapping_new(arena, place, keys, values, 2);
}

static const struct yaml_node *points_of(const struct vec *times, struct spec_place place,
                                         struct arena *arena)
{
    static const uint32_t tail[] = {9950, 9990, 9995, 9999, PARTS};
    const uint32_t count = 100 + ARRAY_COUNT(tail);
    const struct yaml_node **items =
        arena_alloc_array(arena, count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = point_of(times, i < 100 ? i * 100 : tail[i - 100], place, arena);
    }
    return yaml_sequence_new(arena, place, items, count);
}

/* ------------------------------------------------------------------------------- laws */

/* Returns a file's quantiles. After an error it returns valid quantiles, which cause no further
 * errors. */
static const struct yaml_node *load(const struct yaml_node *name, const char *folder,
                                    struct arena *arena, struct diag *diag)
{
    const bool is_plain = name->text[0] == '/' || strcmp(folder, ".") == 0;
    const char *path = is_plain ? name->text : arena_printf(arena, "%s/%s", folder, name->text);
    int64_t hour_ns = 3600 * NS_PER_S;
    const struct vec hour = {.items = &hour_ns, .count = 1, .item_size = sizeof(hour_ns)};
    const struct yaml_node *points = NULL;
    struct text content;
    text_init(&content);
    if (yaml_read(path, &content, diag)) {
        struct latencies latencies; /* an ambiguous table causes only a warning */
        if (latencies_init(&latencies, path, text_of(&content), diag_warn, diag)) {
            points = points_of(&latencies.times, name->place, arena);
        }
        for (uint32_t i = 0; points != NULL && sheet_omissions(&latencies.table, i) != NULL; i++) {
            diag_warn(diag, (struct spec_place){path, 0, 0}, 1, MISTAKE_OMITTED_ROWS, "%s",
                      sheet_omissions(&latencies.table, i));
        }
        latencies_release(&latencies);
    }
    text_release(&content);
    if (points == NULL) {
        diag_error(diag, name->place, name->width, MISTAKE_INVALID_TABLE,
                   "cannot read samples from '%s'", path);
    }
    return points != NULL ? points : points_of(&hour, name->place, arena);
}

/* Returns true for keys whose subkeys the user or a model names. */
static bool is_foreign(const char *key)
{
    return strcmp(key, "options") == 0 || strcmp(key, "labels") == 0;
}

const struct yaml_node *samples_take(const struct yaml_node *tree, const char *folder,
                                     struct arena *arena, struct diag *diag)
{
    if (tree == NULL || tree->kind == YAML_SCALAR) {
        return tree;
    }
    for (uint32_t i = 0; i < tree->count; i++) {
        const struct yaml_node *key = tree->kind == YAML_MAPPING ? tree->keys[i] : NULL;
        const struct yaml_node *item = tree->items[i];
        const struct yaml_node *taken =
            key != NULL && is_foreign(key->text) ? item : samples_take(item, folder, arena, diag);
        if (taken != item) {
            tree = key != NULL ? yaml_with(arena, tree, key, taken)
                               : yaml_with_item(arena, tree, i, taken);
        }
    }
    const struct yaml_node *name = yaml_find(tree, "samples");
    if (name == NULL || name->kind != YAML_SCALAR) {
        return tree;
    }
    if (yaml_find(tree, "points") != NULL) {
        diag_error(diag, name->place, name->width, MISTAKE_CONFLICTING_KEYS,
                   "write 'samples' or 'points', not both");
    }
    const struct yaml_node *points = load(name, folder, arena, diag);
    tree = yaml_with(arena, tree, yaml_find_key(tree, "samples"), NULL);
    return yaml_with(arena, tree, yaml_scalar_new(arena, name->place, "points"), points);
}
