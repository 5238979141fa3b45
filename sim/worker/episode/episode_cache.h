/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The records of one system's episodes (episode_run.h), in memory. A campaign fills it, and its
 * workers inherit it. */
#ifndef SQUALL_WORKER_EPISODE_CACHE_H
#define SQUALL_WORKER_EPISODE_CACHE_H

#include "analysis/run/result.h"
#include "sim/base/map.h"
#include "sim/worker/episode/episode_warmup.h"

struct episode_cache {
    uint64_t system;    /* identity_of_episodes */
    struct map offsets; /* in `bytes`, by key */
    struct vec bytes;
    struct run_result inputs; /* of all records together; it has nothing else */
    struct map paths;         /* of those */
    struct warmup warmup;     /* the longest search among the records */
    bool is_foreign;          /* another build of squall has stored records, ... */
    uint32_t repeated;        /* ... and the number that were ordered again */
};

struct episode_cache *episode_cache_new(uint64_t system);
void episode_cache_free(struct episode_cache *cache);
void episode_cache_clear(struct episode_cache *cache);
/* A full cache takes no further record. Only recordings of CPU time are large enough to fill it. */
bool episode_cache_is_full(const struct episode_cache *cache);
/* Returns the record's flat form, which is valid until the next call. It has only those inputs
 * that no earlier record has. */
struct vec episode_cache_add(struct episode_cache *cache, uint64_t key,
                             const struct run_result *record);
/* False: there is no such record. */
bool episode_cache_read(const struct episode_cache *cache, uint64_t key, struct run_result *record);
/* Adds the inputs that the result lacks. */
void episode_cache_add_inputs(const struct episode_cache *cache, struct run_result *result);

#endif
