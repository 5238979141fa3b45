/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sorts each key's versions by the start of their writers, and records for each suffix the version
 * whose write ended first. The writes that began after a given time are a suffix, found by binary
 * search. */
#include "analysis/history/version_order.h"

#define NONE VERSIONS_NONE

/* The versions of one key. */
struct row {
    const struct versions *versions;
    const uint32_t *items;   /* in order of start */
    const uint32_t *soonest; /* of each and all behind it the one that ended first */
    uint32_t count;
};

static const struct op_history_operation *writer_of(const struct versions *versions,
                                                    uint32_t version)
{
    return op_history_at(versions->op_history, versions->items[version].writer);
}

static bool is_timed(const struct versions *versions, uint32_t index)
{
    const struct version *version = &versions->items[index];
    return versions_is_open(versions, version) && !versions_is_list(&versions->keys[version->key]);
}

static uint32_t find_later(const struct row *row, uint32_t version)
{
    const uint64_t finish = writer_of(row->versions, version)->finish;
    uint32_t low = 0;
    uint32_t high = row->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (writer_of(row->versions, row->items[middle])->start > finish) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low < row->count ? row->soonest[low] : NONE;
}

static void find_soonest(const struct row *row, uint32_t *soonest)
{
    for (uint32_t i = row->count; i-- > 0;) {
        const bool is_sooner =
            i + 1 == row->count || writer_of(row->versions, row->items[i])->finish <
                                       writer_of(row->versions, soonest[i + 1])->finish;
        soonest[i] = is_sooner ? row->items[i] : soonest[i + 1];
    }
}

uint32_t *version_order_find(const struct versions *versions)
{
    const uint32_t keys = versions->op_history->keys.count;
    uint32_t *starts = arena_alloc_array(versions->arena, (size_t)keys + 2, sizeof(uint32_t));
    uint32_t count = 0;
    for (uint32_t i = 0; i < versions->count; i++) {
        if (is_timed(versions, i)) {
            starts[versions->items[i].key + 2]++;
            count++;
        }
    }
    if (count == 0) {
        return NULL;
    }
    for (uint32_t i = 2; i < keys + 2; i++) {
        starts[i] += starts[i - 1];
    }
    uint32_t *items = arena_alloc_raw(versions->arena, count * sizeof(uint32_t));
    uint32_t *soonest = arena_alloc_raw(versions->arena, count * sizeof(uint32_t));
    uint32_t *later = arena_alloc_raw(versions->arena, versions->count * sizeof(uint32_t));
    for (uint32_t i = 0; i < versions->count; i++) {
        later[i] = NONE;
        if (is_timed(versions, i)) {
            items[starts[versions->items[i].key + 1]++] = i;
        }
    }
    for (uint32_t key = 0; key < keys; key++) {
        const struct row row = {.versions = versions,
                                .items = items + starts[key],
                                .soonest = soonest + starts[key],
                                .count = starts[key + 1] - starts[key]};
        find_soonest(&row, soonest + starts[key]);
        for (uint32_t i = 0; i < row.count; i++) {
            later[row.items[i]] = find_later(&row, row.items[i]);
        }
    }
    return later;
}
