/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arithmetic of times and durations, int64_t nanoseconds. INT64_MAX is "never". */
#ifndef SQUALL_BASE_TIME_H
#define SQUALL_BASE_TIME_H

#include <stdckdint.h>
#include <stdint.h>

/* Virtual time 0 is 2026-01-01T00:00:00Z, unless time.date moves it (spec_date_ns). */
#define TIME_EPOCH_NS (INT64_C(1767225600) * 1000000000)

/* Saturating addition: "never" plus one second is still "never". */
static inline int64_t time_add(int64_t left, int64_t right)
{
    int64_t sum;
    if (ckd_add(&sum, left, right)) {
        return right > 0 ? INT64_MAX : INT64_MIN;
    }
    return sum;
}

/* count * factor / divisor for non-negative arguments, without intermediate overflow. It nearly
 * always avoids 128-bit division, which is a function call. */
static inline int64_t time_scale(uint64_t count, int64_t factor, int64_t divisor)
{
    uint64_t product;
    if (ckd_mul(&product, count, (uint64_t)factor)) {
        return (int64_t)((__int128)count * factor / divisor);
    }
    return (int64_t)(product / (uint64_t)divisor);
}

#endif
