/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Token buckets in front of a server. A request takes a token, or learns when the next is
 * available. A bucket starts full. */
#ifndef SQUALL_MODELS_SERVER_BUCKET_H
#define SQUALL_MODELS_SERVER_BUCKET_H

#include "squall.h"

struct bucket {
    uint32_t owner;
    unsigned __int128 level;
    sq_time seen;
};

struct buckets {
    uint64_t rate;           /* tokens per 1000 s; 0: no limit */
    unsigned __int128 burst; /* level of a full bucket */
    struct bucket *all;      /* sorted by owner */
    uint32_t count;
    uint32_t capacity;
};

/* `rate` is in tokens per 1000 s, and `burst` is the bucket size. A burst of 0 means one second's
 * tokens, but at least one. */
void buckets_init(struct buckets *buckets, int64_t rate, int64_t burst);
/* Takes a token from the owner's bucket and returns 0. If there is none, returns the time until the
 * next token. */
sq_time buckets_take(struct buckets *buckets, struct sq_env *env, uint32_t owner);

#endif
