/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The system calls of io_uring, and the memory of its queues. With IORING_SETUP_SQPOLL, the polling
 * thread is always asleep, so the program wakes it with io_uring_enter(2) after each submission. */
#include "sim/process/preload/async/uring.h"

#include "sim/process/preload/core/kernel.h"

#include <sys/poll.h>

#define SUBMISSIONS_MAX 32768
#define COMPLETIONS_MAX 65536

#define TASK_RUN_FLAGS (IORING_SETUP_COOP_TASKRUN | IORING_SETUP_DEFER_TASKRUN)
#define SETUP_FLAGS                                                                                \
    (IORING_SETUP_SQPOLL | IORING_SETUP_SQ_AFF | IORING_SETUP_CQSIZE | IORING_SETUP_CLAMP |        \
     IORING_SETUP_ATTACH_WQ | IORING_SETUP_R_DISABLED | IORING_SETUP_SUBMIT_ALL | TASK_RUN_FLAGS | \
     IORING_SETUP_TASKRUN_FLAG | IORING_SETUP_SQE128 | IORING_SETUP_CQE32 |                        \
     IORING_SETUP_SINGLE_ISSUER)
#define ENTER_FLAGS                                                                                \
    (IORING_ENTER_GETEVENTS | IORING_ENTER_SQ_WAKEUP | IORING_ENTER_SQ_WAIT |                      \
     IORING_ENTER_EXT_ARG | IORING_ENTER_REGISTERED_RING)
#define FEATURES ((IORING_FEAT_LINKED_FILE << 1) - 1) /* all of Linux 6.1 */

/* ------------------------------------------------------------------------------ the descriptor */

static uint32_t poll_ring(struct async_context *ring)
{
    const struct uring_context *uring = &ring->uring;
    const uint32_t queued = uring_header(ring)->submission_tail - uring->submission_head;
    const bool is_readable = uring_count_ready(ring) > 0 || uring->overflow.first != NULL;
    return (is_readable ? POLLIN | POLLRDNORM : 0U) |
           (queued < uring->submission_entries ? POLLOUT | POLLWRNORM : 0U);
}

static long map_ring(struct async_context *ring, const long *arg)
{
    const uint8_t *start = ring->memory.data;
    const uint8_t *end = ring->uring.entries;
    if ((uint64_t)arg[5] == IORING_OFF_SQES) {
        end = start + ring->memory.size;
        start = ring->uring.entries;
    } else if (arg[5] != IORING_OFF_SQ_RING && arg[5] != IORING_OFF_CQ_RING) {
        return -EINVAL;
    }
    return (uint64_t)arg[1] <= (uint64_t)(end - start) ? pool_map(start, arg) : -EINVAL;
}

static void close_ring(struct async_context *ring)
{
    uring_unregister_all(&ring->uring);
    pool_clear(&ring->uring.overflow);
}

const struct async_ops uring_ops = {.run = uring_run,
                                    .finish = uring_finish,
                                    .poll = poll_ring,
                                    .map = map_ring,
                                    .close = close_ring};

/* NULL: `*error` is set. */
static struct async_context *get_ring(long descriptor, long *error)
{
    struct async_context *ring = async_context_of(fd_get(descriptor), &uring_ops);
    *error = ring != NULL ? 0 : fd_is_open(descriptor) ? -EOPNOTSUPP : -EBADF;
    return ring;
}

static bool is_issuer(const struct async_context *ring)
{
    return ring->uring.issuer == 0 || ring->uring.issuer == thread_self()->tid;
}

/* --------------------------------------------------------------------------------------- setup */

/* The next power of 2. 0: the number is invalid. */
static uint32_t round_entries(uint32_t entries, uint32_t limit, bool clamps)
{
    uint32_t rounded = 1;
    while (rounded < entries && rounded < limit) {
        rounded *= 2;
    }
    return entries == 0 || (entries > limit && !clamps) ? 0 : rounded;
}

static long check_flags(const struct io_uring_params *wanted)
{
    const uint32_t flags = wanted->flags;
    const bool is_polled = (flags & IORING_SETUP_SQPOLL) != 0;
    if ((flags & ~SETUP_FLAGS) != 0) {
        return (flags & IORING_SETUP_IOPOLL) != 0
                   ? outbox_refuse(REFUSAL_UNSUPPORTED, "IORING_SETUP_IOPOLL", EINVAL)
                   : async_refuse("the flags", flags & ~SETUP_FLAGS);
    }
    if ((wanted->resv[0] | wanted->resv[1] | wanted->resv[2]) != 0 ||
        (flags & (is_polled ? TASK_RUN_FLAGS : IORING_SETUP_SQ_AFF)) != 0 ||
        ((flags & IORING_SETUP_TASKRUN_FLAG) != 0 && (flags & TASK_RUN_FLAGS) == 0) ||
        ((flags & IORING_SETUP_DEFER_TASKRUN) != 0 && (flags & IORING_SETUP_SINGLE_ISSUER) == 0) ||
        ((flags & IORING_SETUP_SQ_AFF) != 0 && wanted->sq_thread_cpu >= shm->files.cpus)) {
        return -EINVAL;
    }
    long error = 0;
    if ((flags & IORING_SETUP_ATTACH_WQ) != 0 && get_ring(wanted->wq_fd, &error) == NULL) {
        return error == -EBADF ? -ENXIO : -EINVAL;
    }
    return 0;
}

/* Completes the parameters. False: a size is invalid. */
static bool lay_out(struct io_uring_params *answer, uint32_t entries)
{
    const bool clamps = (answer->flags & IORING_SETUP_CLAMP) != 0;
    answer->sq_entries = round_entries(entries, SUBMISSIONS_MAX, clamps);
    answer->cq_entries = (answer->flags & IORING_SETUP_CQSIZE) != 0
                             ? round_entries(answer->cq_entries, COMPLETIONS_MAX, clamps)
                             : 2 * answer->sq_entries;
    answer->features = FEATURES;
    answer->sq_off = (struct io_sqring_offsets){
        .head = offsetof(struct uring_header, submission_head),
        .tail = offsetof(struct uring_header, submission_tail),
        .ring_mask = offsetof(struct uring_header, submission_mask),
        .ring_entries = offsetof(struct uring_header, submission_entries),
        .flags = offsetof(struct uring_header, submission_flags),
        .dropped = offsetof(struct uring_header, dropped),
        .array = (uint32_t)(sizeof(struct uring_header) +
                            (answer->cq_entries * uring_completion_size(answer->flags)))};
    answer->cq_off = (struct io_cqring_offsets){
        .head = offsetof(struct uring_header, completion_head),
        .tail = offsetof(struct uring_header, completion_tail),
        .ring_mask = offsetof(struct uring_header, completion_mask),
        .ring_entries = offsetof(struct uring_header, completion_entries),
        .overflow = offsetof(struct uring_header, lost),
        .cqes = sizeof(struct uring_header),
        .flags = offsetof(struct uring_header, completion_flags)};
    return answer->sq_entries != 0 && answer->cq_entries >= answer->sq_entries;
}

/* Docker's default seccomp profile gives EPERM. That is the container's real behavior, so it is no
 * refusal by squall. */
long sys_io_uring_setup(const long *arg)
{
    if (shm->container.is_confined) {
        return -EPERM;
    }
    struct io_uring_params wanted = *POINTER(const struct io_uring_params, arg[1]);
    const uint32_t flags = wanted.flags;
    const long error = check_flags(&wanted);
    if (error != 0 || !lay_out(&wanted, (uint32_t)arg[0])) {
        return error != 0 ? error : -EINVAL;
    }
    *POINTER(struct io_uring_params, arg[1]) = wanted;
    const size_t entries_at =
        page_end(wanted.sq_off.array + (wanted.sq_entries * sizeof(uint32_t)));
    struct async_context *ring =
        async_open(&uring_ops, entries_at + (wanted.sq_entries * uring_submission_size(flags)));
    if (ring == NULL) {
        return -ENOMEM;
    }
    const bool has_issuer = (flags & (IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_R_DISABLED)) ==
                            IORING_SETUP_SINGLE_ISSUER;
    ring->uring = (struct uring_context){
        .flags = flags,
        .submission_entries = wanted.sq_entries,
        .completion_entries = wanted.cq_entries,
        .array = POINTER(uint32_t, (uintptr_t)ring->memory.data + wanted.sq_off.array),
        .entries = (uint8_t *)ring->memory.data + entries_at,
        .issuer = has_issuer ? thread_self()->tid : 0};
    *uring_header(ring) = (struct uring_header){
        .submission_mask = wanted.sq_entries - 1,
        .completion_mask = wanted.cq_entries - 1,
        .submission_entries = wanted.sq_entries,
        .completion_entries = wanted.cq_entries,
        .submission_flags = (flags & IORING_SETUP_SQPOLL) != 0 ? IORING_SQ_NEED_WAKEUP : 0};
    const long descriptor = fd_install(ring->description, true);
    fd_unref(ring->description);
    return descriptor;
}

/* --------------------------------------------------------------------------------------- enter */

/* A timeout request that expires also ends the wait. */
static long await_completions(struct async_context *ring, const long *arg)
{
    struct io_uring_getevents_arg extra = {.sigmask = (uint64_t)arg[4],
                                           .sigmask_sz = (uint32_t)arg[5]};
    if ((arg[3] & IORING_ENTER_EXT_ARG) != 0) {
        if (arg[5] != sizeof(extra)) {
            return -EINVAL;
        }
        extra = *POINTER(const struct io_uring_getevents_arg, arg[4]);
    }
    const struct timespec *timeout = POINTER(const struct timespec, extra.ts);
    const int64_t until_ns = timeout != NULL ? time_add(shm->now_ns, timeout) : SHM_NEVER;
    const uint32_t capacity = ring->uring.completion_entries;
    const uint32_t least = (uint32_t)arg[2] < capacity ? (uint32_t)arg[2] : capacity;
    const uint64_t timeouts = ring->uring.timeouts;
    long error = 0;
    uring_flush(ring);
    if (uring_count_ready(ring) >= least) {
        return 0;
    }
    if (extra.sigmask != 0 && extra.sigmask_sz != sizeof(uint64_t)) {
        return -EINVAL;
    }
    signal_use_mask(POINTER(const uint64_t, extra.sigmask));
    while (uring_count_ready(ring) < least && ring->uring.timeouts == timeouts && error == 0) {
        error = fd_wait(ring->description, until_ns);
        uring_flush(ring);
    }
    return uring_count_ready(ring) > 0 || error == 0 ? 0 : error == -EAGAIN ? -ETIME : -EINTR;
}

long sys_io_uring_enter(const long *arg)
{
    const uint32_t flags = (uint32_t)arg[3];
    const uint32_t count = (uint32_t)arg[1];
    long error = (uint32_t)arg[0] < URING_RINGS_PER_THREAD ? -EBADF : -EINVAL;
    if (shm->container.is_confined || (flags & ~ENTER_FLAGS) != 0) {
        return shm->container.is_confined ? -EPERM
                                          : async_refuse("the flags", flags & ~ENTER_FLAGS);
    }
    struct async_context *ring = (flags & IORING_ENTER_REGISTERED_RING) != 0
                                     ? uring_registered((uint32_t)arg[0])
                                     : get_ring(arg[0], &error);
    if (ring == NULL || (ring->uring.flags & IORING_SETUP_R_DISABLED) != 0) {
        return ring == NULL ? error : -EBADFD;
    }
    const bool is_polled = (ring->uring.flags & IORING_SETUP_SQPOLL) != 0;
    const bool waits = (flags & IORING_ENTER_GETEVENTS) != 0;
    const bool is_deferred = (ring->uring.flags & IORING_SETUP_DEFER_TASKRUN) != 0;
    if (!is_issuer(ring) && !is_polled && (count > 0 || (waits && is_deferred))) {
        return -EEXIST;
    }
    async_run_due();
    long submitted = uring_submit(ring, is_polled ? UINT32_MAX : count);
    submitted = is_polled && submitted >= 0 ? count : submitted;
    async_run_due();
    if (submitted > 0) {
        fd_notify(ring->description, POLLOUT | POLLWRNORM);
    }
    if (submitted != count || !waits) {
        return submitted;
    }
    error = await_completions(ring, arg);
    if (error == 0 && count == 0 && uring_count_ready(ring) == 0) {
        scheduler_idle();
    }
    return submitted > 0 ? submitted : error;
}

long sys_io_uring_register(const long *arg)
{
    long error = -EPERM;
    struct async_context *ring = shm->container.is_confined ? NULL : get_ring(arg[0], &error);
    return ring == NULL ? error : is_issuer(ring) ? uring_register(ring, arg) : -EEXIST;
}
