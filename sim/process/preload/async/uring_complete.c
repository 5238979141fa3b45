/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The completion queue of io_uring. Completions that do not fit wait in a list, in their order. */
#include "sim/process/preload/async/uring.h"

#include <sys/poll.h>

uint32_t uring_count_ready(const struct async_context *ring)
{
    return ring->uring.completion_tail - uring_header(ring)->completion_head;
}

static bool has_room(const struct async_context *ring)
{
    return uring_count_ready(ring) < ring->uring.completion_entries;
}

static void put(struct async_context *ring, struct uring_completion completion)
{
    struct uring_context *uring = &ring->uring;
    const size_t size = uring_completion_size(uring->flags);
    const size_t index = uring->completion_tail++ % uring->completion_entries;
    struct io_uring_cqe *entry =
        POINTER(struct io_uring_cqe, (uintptr_t)(uring_header(ring) + 1) + (index * size));
    memset(entry, 0, size);
    entry->user_data = completion.data;
    entry->res = (int32_t)completion.result;
    entry->flags = completion.flags;
    uring_header(ring)->completion_tail = uring->completion_tail;
}

static void announce(const struct async_context *ring)
{
    const struct uring_context *uring = &ring->uring;
    fd_notify(ring->description, POLLIN | POLLRDNORM);
    if (uring->eventfd != NULL && (!uring->is_eventfd_async || thread_self()->is_worker) &&
        (uring_header(ring)->completion_flags & IORING_CQ_EVENTFD_DISABLED) == 0) {
        eventfd_signal(uring->eventfd);
    }
}

static void end_reached_timeouts(const struct async_context *ring)
{
    for (struct async_request *at = ring->first; ring->uring.goals > 0 && at != NULL;
         at = at->next) {
        if (at->state == ASYNC_WAITING && at->uring.goal != 0 &&
            at->uring.goal <= ring->uring.completions) {
            async_end(at, 0);
        }
    }
}

void uring_post(struct async_context *ring, struct uring_completion completion)
{
    struct uring_context *uring = &ring->uring;
    const struct pool_node node = {
        .value = completion.data, .size = (uint32_t)completion.result, .count = completion.flags};
    if (ring->description == NULL) {
        return;
    }
    if (uring->overflow.first == NULL && has_room(ring)) {
        put(ring, completion);
    } else if (pool_append(&uring->overflow, node)) {
        uring_header(ring)->submission_flags |= IORING_SQ_CQ_OVERFLOW;
    } else {
        uring_header(ring)->lost++;
    }
    uring->completions++;
    announce(ring);
    end_reached_timeouts(ring);
}

bool uring_post_more(struct async_request *request, long result)
{
    struct async_context *ring = request->context;
    if (ring->uring.overflow.first != NULL || !has_room(ring)) {
        return false;
    }
    uring_post(ring, (struct uring_completion){request->uring.entry.user_data, result,
                                               request->uring.flags | IORING_CQE_F_MORE});
    request->uring.flags = 0;
    return true;
}

void uring_flush(struct async_context *ring)
{
    struct pool_list *overflow = &ring->uring.overflow;
    if (overflow->first == NULL || !has_room(ring)) {
        return;
    }
    while (overflow->first != NULL && has_room(ring)) {
        struct pool_node *node = overflow->first;
        put(ring, (struct uring_completion){node->value, (int32_t)node->size, node->count});
        pool_remove(overflow, node);
    }
    if (overflow->first == NULL) {
        uring_header(ring)->submission_flags &= ~IORING_SQ_CQ_OVERFLOW;
    }
    announce(ring);
}
