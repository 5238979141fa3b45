/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Buffers results in the encoding that workers send. There are few, because the pool issues no more
 * orders while HELD_MAX results wait for a slow one. */
#include "sim/worker/reorder_buffer.h"

#include "analysis/run/result_flat.h"
#include "sim/base/base.h"

struct held_item {
    struct delivery delivery; /* without its result */
    struct vec bytes;
};

void reorder_buffer_init(struct reorder_buffer *held)
{
    ASSERT(held != NULL);
    held->next = 0;
    vec_init(&held->items, sizeof(struct held_item), UINT32_MAX);
}

void reorder_buffer_release(struct reorder_buffer *held)
{
    ASSERT(held != NULL);
    while (held->items.count > 0) {
        struct held_item *item = vec_pop(&held->items);
        vec_release(&item->bytes);
    }
    vec_release(&held->items);
}

void reorder_buffer_put(struct reorder_buffer *held, const struct delivery *delivery)
{
    ASSERT(delivery->order.number >= held->next);
    struct held_item *item = vec_push(&held->items);
    item->delivery = *delivery;
    vec_init(&item->bytes, 1, UINT32_MAX);
    result_encode(delivery->result, &item->bytes);
}

bool reorder_buffer_take(struct reorder_buffer *held, bool is_last, struct run_result *result,
                         struct delivery *delivery)
{
    ASSERT(result != NULL);
    struct held_item *first = NULL;
    for (uint32_t i = 0; i < held->items.count; i++) {
        struct held_item *item = vec_at(&held->items, i);
        if (first == NULL || item->delivery.order.number < first->delivery.order.number) {
            first = item;
        }
    }
    if (first == NULL || (!is_last && first->delivery.order.number != held->next)) {
        return false;
    }
    bool is_whole = result_decode(result, first->bytes.items, first->bytes.count, NULL);
    ASSERT(is_whole);
    *delivery = first->delivery;
    delivery->result = result;
    held->next = first->delivery.order.number + 1;
    vec_release(&first->bytes);
    struct held_item *last = vec_pop(&held->items);
    if (last != first) {
        *first = *last;
    }
    return true;
}
