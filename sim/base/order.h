/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Minimum and maximum of two numbers, and the order of strings. vec.h has the comparators for
 * numbers. The functions for doubles need no libm, and return `right` if an argument is NaN. */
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

#endif
