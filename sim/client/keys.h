/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Key distributions of a load: uniform, Zipf over the keys in order, or scrambled Zipf as in YCSB.
 * Every distribution consumes one random number per key. */
#ifndef SQUALL_SIM_KEYS_H
#define SQUALL_SIM_KEYS_H

#include "sim/base/dist.h"
#include "sim/base/scrambled_zipf.h"
#include "sim/spec/run.h"

struct keys {
    uint32_t count;
    uint32_t limit;                  /* at most `count`; a larger key is reduced modulo it */
    struct zipf ranked;              /* count is 0 if unused */
    uint64_t stride;                 /* between the keys of two ranks in `ranked` */
    struct scrambled_zipf scrambled; /* count is 0 if unused */
};

/* A world's Zipf tables. Building one takes longer than many runs do, so they are kept between
 * runs. */
struct zipf_cache {
    struct zipf_law *laws;
    uint32_t count;
    uint32_t capacity;
};

void zipf_cache_init(struct zipf_cache *cache);
void zipf_cache_release(struct zipf_cache *cache);
/* Returns the Zipf distribution over `count` keys, with theta in thousandths, building it on first
 * use. Its tables belong to the cache and are valid until zipf_cache_release. */
struct zipf zipf_cache_find(struct zipf_cache *cache, uint32_t count, uint32_t theta_milli);

/* Tables belong to the cache. */
void keys_init(struct keys *keys, const struct spec_load *spec, struct zipf_cache *cache);
uint64_t keys_draw(const struct keys *keys, struct rng *rng);

#endif
