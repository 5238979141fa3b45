/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * YCSB's version of the Zipf generator of Gray et al. ("Quickly Generating Billion-Record Synthetic
 * Databases", SIGMOD 1994). The first two ranks are exact, and the others come from a closed form,
 * n * (eta * u - eta + 1)^(1 / (1 - theta)). YCSB's hash is FNV-1a over the eight bytes of the
 * rank, without the sign.
 *
 * The sum of all weights, zeta(n), adds the first 63 directly. The rest uses the Euler-Maclaurin
 * formula (DLMF 2.10.1) up to the first derivative. The error is below 1e-8 for theta = 0.99. */
#include "sim/base/scrambled_zipf.h"

#include "sim/base/base.h"
#include "sim/base/fixed.h"

#define ONE_Q62     (UINT64_C(1) << 62)
#define HEAD        64 /* the formula takes over here */
#define ZETA_BITS   28 /* fraction bits with which 10^10 fits in 62 bits */
#define RANK_BITS   20
#define HASH_START  UINT64_C(0xcbf29ce484222325)
#define HASH_FACTOR UINT64_C(1099511628211)

/* value^-theta with 62 fraction bits. */
static uint64_t weight_of(uint64_t value, uint32_t theta_milli)
{
    const swide exponent = (swide)log2_q48(value) * theta_milli / 1000;
    return (uint64_t)scale_exp2((int64_t)ONE_Q62, -exponent);
}

/* value^(1 - theta) with ZETA_BITS. */
static uint64_t power_of(uint64_t value, uint32_t theta_milli)
{
    const swide exponent = (swide)log2_q48(value) * (1000 - theta_milli) / 1000;
    return (uint64_t)scale_exp2(INT64_C(1) << ZETA_BITS, exponent);
}

/* The sum of k^-theta for k in 1 .. SCRAMBLED_ZIPF_ITEMS, with ZETA_BITS. */
static uint64_t zeta(uint32_t theta_milli)
{
    wide head = 0;
    for (uint64_t k = 1; k < HEAD; k++) {
        head += weight_of(k, theta_milli);
    }
    const uint64_t at_head = weight_of(HEAD, theta_milli);
    head += (at_head + weight_of(SCRAMBLED_ZIPF_ITEMS, theta_milli)) / 2;
    head += (wide)at_head * theta_milli / (UINT64_C(12000) * HEAD);
    const wide rest = power_of(SCRAMBLED_ZIPF_ITEMS, theta_milli) - power_of(HEAD, theta_milli);
    return (uint64_t)((head >> (62 - ZETA_BITS)) + rest * 1000 / (1000 - theta_milli));
}

void scrambled_zipf_init(struct scrambled_zipf *law, uint32_t count, uint32_t theta_milli)
{
    ASSERT(count >= 1);
    ASSERT(theta_milli >= 1);
    ASSERT(theta_milli <= 999);
    *law = (struct scrambled_zipf){.count = count, .theta_milli = theta_milli};
    law->first = (uint64_t)(((wide)1 << (64 + ZETA_BITS)) / zeta(theta_milli));
    law->second = multiply(law->first, ONE_Q62 + weight_of(2, theta_milli), 62);
    /* (1 - (2 / n)^(1 - theta)) / (1 - zeta(2) / zeta(n)) */
    const swide exponent =
        (swide)(log2_q48(SCRAMBLED_ZIPF_ITEMS) - log2_q48(2)) * (1000 - theta_milli) / 1000;
    const uint64_t above = ONE_Q62 - (uint64_t)scale_exp2((int64_t)ONE_Q62, -exponent);
    law->eta = (uint64_t)(((wide)above << 62) / (ONE_Q62 - (law->second >> 2)));
}

uint64_t scrambled_zipf_rank(const struct scrambled_zipf *law, uint64_t draw)
{
    if (draw < law->second) {
        return draw < law->first ? 0 : 1;
    }
    const uint64_t gap = multiply(law->eta, ~draw, 64);
    const uint64_t base = gap < ONE_Q62 ? ONE_Q62 - gap : 1;
    const swide exponent = ((swide)62 << 48) - (swide)log2_q48(base);
    const int64_t scaled = scale_exp2((int64_t)(SCRAMBLED_ZIPF_ITEMS << RANK_BITS),
                                      -exponent * 1000 / (1000 - (int32_t)law->theta_milli));
    return (uint64_t)scaled >> RANK_BITS;
}

uint32_t scrambled_zipf_key(const struct scrambled_zipf *law, uint64_t rank)
{
    uint64_t hash = HASH_START;
    for (uint32_t i = 0; i < sizeof(rank); i++) {
        hash = (hash ^ (rank >> 8 * i & 255)) * HASH_FACTOR;
    }
    return (uint32_t)((hash >> 63 != 0 ? -hash : hash) % law->count);
}

uint32_t scrambled_zipf_sample(const struct scrambled_zipf *law, struct rng *rng)
{
    return scrambled_zipf_key(law, scrambled_zipf_rank(law, rng_u64(rng)));
}
