/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The polls and timeouts of io_uring, and the operations that change or cancel other requests. */
#include "sim/process/preload/async/uring.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/poll_report.h"

#include <stdckdint.h>
#include <sys/poll.h>

#define POLL_ALWAYS  (POLLERR | POLLHUP | POLLRDHUP)
#define POLL_UPDATES (IORING_POLL_UPDATE_EVENTS | IORING_POLL_UPDATE_USER_DATA)
#define TIMEOUT_FLAGS                                                                              \
    (IORING_TIMEOUT_ABS | IORING_TIMEOUT_CLOCK_MASK | IORING_TIMEOUT_ETIME_SUCCESS)
#define CANCEL_SEVERAL (IORING_ASYNC_CANCEL_ALL | IORING_ASYNC_CANCEL_ANY)
#define CANCEL_FLAGS   (CANCEL_SEVERAL | IORING_ASYNC_CANCEL_FD | IORING_ASYNC_CANCEL_FD_FIXED)

/* The waiting request with this operation whose user data is the `addr` of `request`, or NULL. */
static struct async_request *find_waiting(const struct async_request *request, uint8_t opcode)
{
    struct async_request *at = request->context->first;
    while (at != NULL && (at->state != ASYNC_WAITING || at->uring.entry.opcode != opcode ||
                          at->uring.entry.user_data != request->uring.entry.addr)) {
        at = at->next;
    }
    return at;
}

/* --------------------------------------------------------------------------------------- polls */

long uring_prepare_poll(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const bool is_removal = entry->opcode == IORING_OP_POLL_REMOVE;
    if ((entry->len & ~(IORING_POLL_ADD_MULTI | (is_removal ? POLL_UPDATES : 0))) != 0) {
        return async_refuse("a poll with the flags", entry->len);
    }
    return entry->len == IORING_POLL_ADD_MULTI && (is_removal || request->uring.is_quiet) ? -EINVAL
                                                                                          : 0;
}

/* A multishot poll is edge-triggered: it runs again only after an event. */
long uring_run_poll(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint32_t wanted = (entry->poll32_events & UINT16_MAX) | POLL_ALWAYS;
    const uint32_t events = poll_report(request->file, async_poll(request) & wanted);
    if (events != 0 && (entry->len & IORING_POLL_ADD_MULTI) == 0) {
        return events;
    }
    const long error = async_watch(request, wanted);
    return events == 0 || (error == ASYNC_AGAIN && uring_post_more(request, events)) ? error
                                                                                     : events;
}

long uring_run_poll_remove(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    struct async_request *poll = find_waiting(request, IORING_OP_POLL_ADD);
    if (poll == NULL) {
        return -ENOENT;
    }
    if ((entry->len & IORING_POLL_UPDATE_EVENTS) != 0) {
        poll->uring.entry.poll32_events = entry->poll32_events;
    }
    if ((entry->len & IORING_POLL_UPDATE_USER_DATA) != 0) {
        poll->uring.entry.user_data = entry->off;
    }
    if ((entry->len & POLL_UPDATES) != 0) {
        async_schedule(poll, shm->now_ns);
    } else {
        async_end(poll, -ECANCELED);
    }
    return 0;
}

/* ------------------------------------------------------------------------------------ timeouts */

long uring_prepare_timeout(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint32_t flags = entry->timeout_flags;
    const bool is_removal = entry->opcode == IORING_OP_TIMEOUT_REMOVE;
    if ((flags & ~(is_removal ? IORING_TIMEOUT_UPDATE_MASK | IORING_TIMEOUT_ABS : TIMEOUT_FLAGS)) !=
        0) {
        return async_refuse("a timeout with the flags", flags);
    }
    if (is_removal && (flags & IORING_TIMEOUT_UPDATE_MASK) == 0) {
        return flags == 0 ? 0 : -EINVAL;
    }
    if ((!is_removal && entry->len != 1) ||
        (flags & IORING_TIMEOUT_CLOCK_MASK) == IORING_TIMEOUT_CLOCK_MASK) {
        return -EINVAL;
    }
    const struct timespec time =
        *POINTER(const struct timespec, is_removal ? entry->addr2 : entry->addr);
    request->uring.time_ns = time_add(0, &time);
    return time.tv_sec >= 0 && time.tv_nsec >= 0 ? 0 : -EINVAL;
}

long uring_start_timeout(struct async_request *request)
{
    const uint32_t flags = request->uring.entry.timeout_flags;
    int64_t clock_ns = 0;
    if ((flags & IORING_TIMEOUT_ABS) != 0) {
        time_read((flags & IORING_TIMEOUT_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                  &clock_ns);
    }
    const int64_t from_ns = shm->now_ns - clock_ns;
    int64_t due_ns = 0;
    request->uring.is_started = true;
    request->uring.is_timing = true;
    return async_schedule(request,
                          ckd_add(&due_ns, from_ns, request->uring.time_ns) ? SHM_NEVER : due_ns);
}

/* It runs once to start its clock, and again when that expires. */
long uring_run_timeout(struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    const uint32_t count = (uint32_t)request->uring.entry.off;
    if (request->uring.is_timing) {
        return -ETIME;
    }
    if (count != 0) {
        request->uring.goal = uring->completions + count;
        uring->goals++;
    }
    return uring_start_timeout(request);
}

long uring_run_link_timeout(struct async_request *request)
{
    struct async_request *target = request->uring.target;
    if (target->state != ASYNC_WAITING) {
        return target->state == ASYNC_RUNNING ? -EALREADY : -ENOENT;
    }
    async_end(target, -ECANCELED);
    return -ETIME;
}

long uring_run_timeout_remove(struct async_request *request)
{
    const uint32_t flags = request->uring.entry.timeout_flags;
    struct async_request *timeout =
        find_waiting(request, (flags & IORING_LINK_TIMEOUT_UPDATE) != 0 ? IORING_OP_LINK_TIMEOUT
                                                                        : IORING_OP_TIMEOUT);
    if (timeout == NULL || !timeout->uring.is_timing) {
        return -ENOENT;
    }
    if (flags == 0) {
        async_end(timeout, -ECANCELED);
        return 0;
    }
    struct uring_request *changed = &timeout->uring;
    request->context->uring.goals -= changed->goal != 0 ? 1 : 0;
    changed->goal = 0;
    changed->time_ns = request->uring.time_ns;
    changed->entry.timeout_flags &= ~IORING_TIMEOUT_ABS;
    changed->entry.timeout_flags |= flags & IORING_TIMEOUT_ABS;
    uring_start_timeout(timeout);
    return 0;
}

/* -------------------------------------------------------------------------------- cancellation */

static bool is_selected(const struct async_request *request, const struct io_uring_sqe *entry,
                        const struct shm_description *file)
{
    const bool is_active = request->state == ASYNC_WAITING || request->state == ASYNC_RUNNING;
    if (!is_active || &request->uring.entry == entry ||
        request->uring.entry.opcode == IORING_OP_LINK_TIMEOUT) {
        return false;
    }
    if ((entry->cancel_flags & IORING_ASYNC_CANCEL_FD) != 0) {
        return file != NULL && request->file == file;
    }
    return (entry->cancel_flags & IORING_ASYNC_CANCEL_ANY) != 0 ||
           request->uring.entry.user_data == entry->addr;
}

long uring_cancel(struct async_context *ring, const struct io_uring_sqe *entry)
{
    const uint32_t flags = entry->cancel_flags;
    const bool is_fixed =
        (flags & IORING_ASYNC_CANCEL_FD_FIXED) != 0 || (entry->flags & IOSQE_FIXED_FILE) != 0;
    const struct shm_description *file =
        is_fixed ? uring_file(&ring->uring, (uint32_t)entry->fd) : fd_peek(entry->fd);
    if ((flags & ~CANCEL_FLAGS) != 0) {
        return async_refuse("a cancellation with the flags", flags);
    }
    if ((flags & IORING_ASYNC_CANCEL_FD) != 0 && (flags & IORING_ASYNC_CANCEL_ANY) != 0) {
        return -EINVAL;
    }
    if ((flags & IORING_ASYNC_CANCEL_FD) != 0 && file == NULL &&
        (is_fixed || !fd_is_open(entry->fd))) {
        return -EBADF;
    }
    long count = 0;
    for (struct async_request *at = ring->first; at != NULL; at = at->next) {
        if (!is_selected(at, entry, file)) {
            continue;
        }
        const bool is_running = at->state == ASYNC_RUNNING;
        if (!is_running) {
            async_end(at, -ECANCELED);
        }
        if ((flags & CANCEL_SEVERAL) == 0) {
            return is_running ? -EALREADY : 0;
        }
        count++;
    }
    return (flags & CANCEL_SEVERAL) != 0 ? count : -ENOENT;
}

long uring_run_cancel(struct async_request *request)
{
    return uring_cancel(request->context, &request->uring.entry);
}
