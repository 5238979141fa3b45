/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Token bucket rate limiter. "In the token bucket algorithm, the burst is the maximum bucket size",
 * and "a token counts for a request" (Amazon API Gateway, "Throttling requests"). Tokens accrue
 * continuously, not in batches as Envoy's may (fill_interval). Requests never wait for a token
 * inside the server, as they would with nginx's limit_req without `nodelay`.
 *
 * A token is divided into as many parts as 1000 s has ns. Each ns thus adds `rate` parts, without
 * rounding. */
#include "bucket.h"

#define TOKEN UINT64_C(1000000000000)

void buckets_init(struct buckets *buckets, int64_t rate, int64_t burst)
{
    if (burst == 0) {
        burst = (rate + 999) / 1000;
    }
    *buckets = (struct buckets){.rate = (uint64_t)rate,
                                .burst = (unsigned __int128)(uint64_t)burst * TOKEN};
}

/* Returns the index of the first bucket that does not sort before the owner's. */
static uint32_t find(const struct buckets *buckets, uint32_t owner)
{
    uint32_t from = 0;
    uint32_t to = buckets->count;
    while (from < to) {
        const uint32_t middle = from + (to - from) / 2;
        if (buckets->all[middle].owner < owner) {
            from = middle + 1;
        } else {
            to = middle;
        }
    }
    return from;
}

static struct bucket *bucket_of(struct buckets *buckets, struct sq_env *env, uint32_t owner)
{
    const uint32_t index = find(buckets, owner);
    struct bucket *bucket = &buckets->all[index];
    if (index < buckets->count && bucket->owner == owner) {
        return bucket;
    }
    if (buckets->count == buckets->capacity) {
        buckets->capacity = buckets->capacity > 0 ? buckets->capacity * 2 : 16;
        buckets->all =
            env->mem->realloc(env, buckets->all, buckets->capacity * sizeof(*buckets->all));
        bucket = &buckets->all[index];
    }
    memmove(bucket + 1, bucket, (buckets->count - index) * sizeof(*bucket));
    buckets->count++;
    *bucket = (struct bucket){owner, buckets->burst, env->clock->monotonic(env)};
    return bucket;
}

sq_time buckets_take(struct buckets *buckets, struct sq_env *env, uint32_t owner)
{
    if (buckets->rate == 0) {
        return 0;
    }
    const sq_time now = env->clock->monotonic(env);
    struct bucket *bucket = bucket_of(buckets, env, owner);
    const uint64_t elapsed =
        now > bucket->seen ? (uint64_t)(now - bucket->seen) : 0; /* or jumped */
    bucket->level += (unsigned __int128)buckets->rate * elapsed;
    if (bucket->level > buckets->burst) {
        bucket->level = buckets->burst;
    }
    bucket->seen = now;
    if (bucket->level >= TOKEN) {
        bucket->level -= TOKEN;
        return 0;
    }
    const uint64_t missing = TOKEN - (uint64_t)bucket->level;
    return (sq_time)((missing + buckets->rate - 1) / buckets->rate);
}
