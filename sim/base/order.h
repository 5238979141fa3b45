/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Minimum and maximum of two numbers, the order of strings, and binary search. vec.h has the
 * comparators for numbers. The functions for doubles need no libm, and return `right` if an
 * argument is NaN. */
#ifndef SQUALL_BASE_ORDER_H
#define SQUALL_BASE_ORDER_H

#include <stdint.h>
#include <string.h>

static inline int64_t min_i64(int64_t left, int64_t right)
{
    return left < right ? left : right;
}

static inline int64_t max_i64(int64_t left, int64_t right)
{
    return left > right ? left : right;
}

static inline uint32_t min_u32(uint32_t left, uint32_t right)
{
    return left < right ? left : right;
}

static inline uint32_t max_u32(uint32_t left, uint32_t right)
{
    return left > right ? left : right;
}

static inline uint64_t min_u64(uint64_t left, uint64_t right)
{
    return left < right ? left : right;
}

static inline uint64_t max_u64(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

static inline double min_double(double left, double right)
{
    return left < right ? left : right;
}

static inline double max_double(double left, double right)
{
    return left > right ? left : right;
}

/* Comparator for an array of pointers to strings. */
static inline int compare_strings(const void *left, const void *right)
{
    return strcmp(*(const char *const *)left, *(const char *const *)right);
}

/* The index of the first item of a sorted array that is not less than `key`, or `count`. */
static inline uint32_t lower_bound(const void *key, const void *items, uint32_t count, size_t size,
                                   int (*compare)(const void *item, const void *key))
{
    uint32_t low = 0;
    for (uint32_t high = count; low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        if (compare((const char *)items + middle * size, key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

#endif
