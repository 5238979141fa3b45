/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/keys.h"

#include "sim/base/base.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define LAWS_INITIAL 4

struct zipf_law {
    uint32_t theta_milli;
    struct zipf zipf;
};

void zipf_cache_init(struct zipf_cache *cache)
{
    *cache = (struct zipf_cache){0};
}

void zipf_cache_release(struct zipf_cache *cache)
{
    for (uint32_t i = 0; i < cache->count; i++) {
        zipf_release(&cache->laws[i].zipf);
    }
    free(cache->laws);
    *cache = (struct zipf_cache){0};
}

struct zipf zipf_cache_find(struct zipf_cache *cache, uint32_t count, uint32_t theta_milli)
{
    for (uint32_t i = 0; i < cache->count; i++) {
        const struct zipf_law *law = &cache->laws[i];
        if (law->zipf.count == count && law->theta_milli == theta_milli) {
            return law->zipf;
        }
    }
    if (cache->count == cache->capacity) {
        uint32_t capacity = cache->capacity > 0 ? cache->capacity * 2 : LAWS_INITIAL;
        struct zipf_law *laws = calloc(capacity, sizeof(*laws));
        if (laws == NULL) {
            machine_refused("out of memory (%" PRIu32 " Zipf distributions)", capacity);
        }
        if (cache->count > 0) {
            memcpy(laws, cache->laws, cache->count * sizeof(*laws));
        }
        free(cache->laws);
        cache->laws = laws;
        cache->capacity = capacity;
    }
    struct zipf_law *law = &cache->laws[cache->count];
    cache->count++;
    law->theta_milli = theta_milli;
    zipf_init(&law->zipf, count, theta_milli);
    return law->zipf;
}

static bool are_coprime(uint64_t one, uint64_t other)
{
    while (other != 0) {
        const uint64_t rest = one % other;
        one = other;
        other = rest;
    }
    return one == 1;
}

/* Steps of the golden ratio spread any number of ranks evenly. They must reach each key once. */
static uint64_t spreading_stride(uint32_t count)
{
    uint64_t stride = (count * UINT64_C(0x9e3779b9)) >> 32;
    while (!are_coprime(count, stride)) {
        stride++;
    }
    return stride;
}

void keys_init(struct keys *keys, const struct spec_load *spec, struct zipf_cache *cache)
{
    *keys = (struct keys){.count = spec->record_count, .limit = spec->record_count};
    if (spec->zipf_theta_milli > 0 && spec->is_scrambled) {
        scrambled_zipf_init(&keys->scrambled, spec->record_count, spec->zipf_theta_milli);
    } else if (spec->zipf_theta_milli > 0) {
        keys->ranked = zipf_cache_find(cache, spec->record_count, spec->zipf_theta_milli);
        keys->stride = spec->is_permuted ? spreading_stride(spec->record_count) : 1;
    }
}

static uint64_t draw_any(const struct keys *keys, struct rng *rng)
{
    if (keys->scrambled.count > 0) {
        return scrambled_zipf_sample(&keys->scrambled, rng);
    }
    return keys->ranked.count > 0 ? zipf_sample(&keys->ranked, rng) * keys->stride % keys->count
                                  : rng_below(rng, keys->count);
}

uint64_t keys_draw(const struct keys *keys, struct rng *rng)
{
    const uint64_t key = draw_any(keys, rng);
    return keys->limit < keys->count ? key % keys->limit : key;
}
