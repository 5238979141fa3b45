/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Growable array of equal items. Every vector is created with a limit: reaching it is an assertion,
 * not a surprise. */
#ifndef SQUALL_BASE_VEC_H
#define SQUALL_BASE_VEC_H

#include "sim/base/base.h"

#include <stdint.h>

struct vec {
    void *items;
    uint32_t count;
    uint32_t capacity;
    uint32_t item_size; /* bytes */
    uint32_t limit;     /* items */
};

void vec_init(struct vec *vec, uint32_t item_size, uint32_t limit);
void vec_release(struct vec *vec);
/* Forgets the items, keeps the memory. */
void vec_clear(struct vec *vec);
/* Makes room for more. */
void vec_grow(struct vec *vec);
/* Appends a zeroed item; the pointer is good until the next push. */
void *vec_push(struct vec *vec);
/* Appends a copy of `item`. */
void vec_append(struct vec *vec, const void *item);
/* The same for so many; `items` are not in the vector. */
void vec_append_all(struct vec *vec, const void *items, uint32_t count);
static inline void *vec_at(const struct vec *vec, uint32_t index)
{
    ASSERT(index < vec->count);
    return (unsigned char *)vec->items + (size_t)index * vec->item_size;
}
/* As vec_push, but what is in the item is up to the caller. */
static inline void *vec_add(struct vec *vec)
{
    if (vec->count == vec->capacity) {
        vec_grow(vec);
    }
    vec->count++;
    return vec_at(vec, vec->count - 1);
}
/* Removes and returns the last item; good until the next push. */
static inline void *vec_pop(struct vec *vec)
{
    ASSERT(vec->count > 0);
    vec->count--;
    return (unsigned char *)vec->items + (size_t)vec->count * vec->item_size;
}
/* Stable merge sort: equal items keep their order. `compare` as for qsort. */
void vec_sort(struct vec *vec, int (*compare)(const void *left, const void *right));
void sort_stable(void *items, uint32_t count, uint32_t item_size,
                 int (*compare)(const void *left, const void *right));
/* For these and qsort: doubles in ascending order; none is NaN. */
int compare_doubles(const void *left, const void *right);
/* uint64_t in ascending order. */
int compare_u64(const void *left, const void *right);
/* int64_t in ascending order. */
int compare_i64(const void *left, const void *right);

#endif
