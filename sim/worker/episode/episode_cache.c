/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/episode_cache.h"

#include "analysis/run/result_flat.h"
#include "sim/base/hash.h"
#include "sim/worker/episode/episode_run.h"

#include <stdlib.h>

#define BYTES_MAX (UINT32_C(1) << 30)

struct episode_cache *episode_cache_new(uint64_t system)
{
    struct episode_cache *cache = calloc(1, sizeof(*cache));
    ASSERT(cache != NULL);
    cache->system = system;
    map_init(&cache->offsets);
    map_init(&cache->paths);
    vec_init(&cache->bytes, 1, UINT32_MAX);
    result_init(&cache->inputs);
    return cache;
}

void episode_cache_free(struct episode_cache *cache)
{
    map_release(&cache->offsets);
    map_release(&cache->paths);
    vec_release(&cache->bytes);
    result_release(&cache->inputs);
    free(cache);
}

void episode_cache_clear(struct episode_cache *cache)
{
    map_clear(&cache->offsets);
    map_clear(&cache->paths);
    vec_clear(&cache->bytes);
    result_clear(&cache->inputs);
    cache->is_foreign = false;
    cache->warmup = (struct warmup){0};
}

bool episode_cache_is_full(const struct episode_cache *cache)
{
    return cache->bytes.count >= BYTES_MAX;
}

/* Adds the inputs that `paths` lacks to it, and to `to` unless that is NULL. */
static void add_new_inputs(struct map *paths, const struct run_result *from, struct run_result *to)
{
    struct result_input input;
    for (uint32_t at = 0; result_next_input(from, &at, &input);) {
        const uint64_t key = hash_mix(input.kind, hash_text(input.path));
        if (map_find(paths, key) == NULL && to != NULL) {
            result_add_input(to, &input);
        }
        map_put(paths, key, 0);
    }
}

struct vec episode_cache_add(struct episode_cache *cache, uint64_t key,
                             const struct run_result *record)
{
    const uint32_t offset = cache->bytes.count;
    struct run_result kept = *record;
    const struct warmup warmup = episode_warmup_of(record);
    cache->warmup = warmup.observed_ns > cache->warmup.observed_ns ? warmup : cache->warmup;
    vec_init(&kept.inputs, 1, UINT32_MAX);
    add_new_inputs(&cache->paths, record, &kept);
    vec_append_all(&cache->inputs.inputs, kept.inputs.items, kept.inputs.count);
    result_encode(&kept, &cache->bytes);
    vec_release(&kept.inputs);
    map_put(&cache->offsets, key, offset);
    return (struct vec){.items = vec_at(&cache->bytes, offset),
                        .count = cache->bytes.count - offset,
                        .item_size = 1};
}

bool episode_cache_read(const struct episode_cache *cache, uint64_t key, struct run_result *record)
{
    const uint64_t *offset = map_find(&cache->offsets, key);
    const void *bytes = offset != NULL ? vec_at(&cache->bytes, (uint32_t)*offset) : NULL;
    struct err err = {0};
    return bytes != NULL && result_decode(record, bytes, result_encoded_size(bytes), &err);
}

void episode_cache_add_inputs(const struct episode_cache *cache, struct run_result *result)
{
    struct map paths;
    map_init(&paths);
    add_new_inputs(&paths, result, NULL);
    add_new_inputs(&paths, &cache->inputs, result);
    map_release(&paths);
}
