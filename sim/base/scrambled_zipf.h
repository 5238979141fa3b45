/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scrambled Zipf key distribution, YCSB's `zipfian` (ScrambledZipfianGenerator). A rank among
 * 10^10 items is sampled from a Zipf distribution and hashed to a key. So hot keys are scattered,
 * and the long tail is spread evenly over all keys. With an exponent of 0.99, the hottest of 1000
 * keys gets 3.9%, compared with 12.8% under a plain Zipf distribution over 1000 keys. */
#ifndef SQUALL_BASE_SCRAMBLED_ZIPF_H
#define SQUALL_BASE_SCRAMBLED_ZIPF_H

#include "sim/base/rng.h"

#include <stdint.h>

#define SCRAMBLED_ZIPF_ITEMS UINT64_C(10000000000)

struct scrambled_zipf {
    uint32_t count;       /* number of keys */
    uint32_t theta_milli; /* Zipf exponent in thousandths */
    uint64_t first;       /* a random number below this gives rank 0 */
    uint64_t second;      /* otherwise, one below this gives rank 1 */
    uint64_t eta;         /* with 62 fraction bits */
};

/* count >= 1; theta_milli in 1 .. 999, since the algorithm needs an exponent below 1. */
void scrambled_zipf_init(struct scrambled_zipf *law, uint32_t count, uint32_t theta_milli);
/* The rank, from 0, at the quantile draw / 2^64. */
uint64_t scrambled_zipf_rank(const struct scrambled_zipf *law, uint64_t draw);
/* The key that a rank is hashed onto. */
uint32_t scrambled_zipf_key(const struct scrambled_zipf *law, uint64_t rank);
uint32_t scrambled_zipf_sample(const struct scrambled_zipf *law, struct rng *rng);

#endif
