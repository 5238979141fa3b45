/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An index with a finish time, for sorting operations or elements by that time. */
#ifndef SQUALL_HISTORY_ENDING_H
#define SQUALL_HISTORY_ENDING_H

#include <stdint.h>

struct ending {
    uint64_t finish;
    uint32_t index;
};

/* For vec_sort and sort_stable: earliest finish first. */
static inline int compare_endings(const void *left, const void *right)
{
    const struct ending *a = left;
    const struct ending *b = right;
    return a->finish < b->finish ? -1 : a->finish > b->finish;
}

#endif
