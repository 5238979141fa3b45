/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Waiting for descriptions, poll(2) and select(2). A blocked thread records the descriptions that
 * it waits for as a 64-bit filter, so a change wakes few other threads. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/poll_report.h"

#include <fcntl.h>
#include <stdckdint.h>
#include <sys/poll.h>
#include <sys/time.h>

#define ALWAYS_READY (POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM)
#define SELECT_SETS  3
#define WORD_BITS    64

/* ------------------------------------------------------------------------------------- waiting */

void fd_notify(const struct shm_description *description, uint32_t events)
{
    SHM_ASSERT(description->kind != FD_FREE);
    shm_notify(shm, fd_index(description), events);
}

void fd_notify_kind(enum fd_kind kind, uint32_t events)
{
    for (uint32_t i = 1; i <= shm->net.fd.description_end; i++) {
        if (shm->net.fd.description[i].kind == kind) {
            shm_notify(shm, i, events);
        }
    }
}

static long block(uint64_t descriptions, int64_t until_ns, bool awaits_signalfd)
{
    struct shm_fd *fd = &shm->net.fd;
    SHM_ASSERT(fd->waits[self] == 0);
    fd->held[self].process = process_self();
    fd->waits[self] = descriptions;
    thread_self()->was_woken = 0;
    const long result = scheduler_wait(until_ns, awaits_signalfd ? shm->events : NO_DESCRIPTORS);
    thread_self()->was_woken = 0;
    fd->waits[self] = 0;
    return result;
}

long fd_wait(const struct shm_description *description, int64_t until_ns)
{
    SHM_ASSERT(description->references > 0);
    if (until_ns <= shm->now_ns || private_self()->never_waits) {
        return -EAGAIN;
    }
    thread_self()->polls_console = false;
    const long result = block(shm_wait_bit(fd_index(description)), until_ns, false);
    return until_ns == SHM_NEVER ? restartable(result) : result;
}

long fd_wait_any(uint64_t descriptions, int64_t until_ns)
{
    const int64_t timer_ns = descriptions != 0 ? timerfd_next() : SHM_NEVER;
    return block(descriptions, timer_ns < until_ns ? timer_ns : until_ns,
                 descriptions != 0 && shm->net.fd.signalfds > 0);
}

int64_t fd_deadline(const struct shm_description *description, const struct fd_io *io)
{
    const bool blocks = (description->flags & O_NONBLOCK) == 0 && (io->flags & RWF_NOWAIT) == 0;
    return blocks && !private_self()->never_waits ? SHM_NEVER : 0;
}

uint32_t fd_poll(struct shm_description *description)
{
    const struct fd_ops *ops = fd_ops_of(description);
    return ops->poll != NULL ? ops->poll(description) : ALWAYS_READY;
}

long fd_poll_until(long (*look)(const long *arg, uint64_t *descriptions), const long *arg,
                   int64_t until_ns)
{
    long error = 0;
    scheduler_yield();
    for (bool is_first = true;; is_first = false) {
        uint64_t descriptions = 0;
        timerfd_update();
        thread_self()->polls_console = false;
        const long result = look(arg, &descriptions);
        if (result != 0 || error != 0) {
            return result != 0 ? result : error;
        }
        if (until_ns == 0 && is_first) {
            scheduler_idle();
        } else if (until_ns <= shm->now_ns) {
            return 0;
        } else {
            error = fd_wait_any(descriptions, until_ns);
        }
    }
}

/* The events of a descriptor, which is added to the set to wait for. */
static uint32_t events_of(int file, uint64_t *descriptions)
{
    struct shm_description *description = fd_peek(file);
    if (description == NULL) {
        return fd_is_open(file) ? ALWAYS_READY : POLLNVAL;
    }
    *descriptions |= shm_wait_bit(fd_index(description));
    return (description->flags & O_PATH) != 0 ? POLLNVAL : fd_poll(description);
}

static struct timespec time_left(int64_t until_ns)
{
    const int64_t left_ns = until_ns > shm->now_ns ? until_ns - shm->now_ns : 0;
    return (struct timespec){left_ns / NS_PER_S, left_ns % NS_PER_S};
}

/* Waits with a timeout that may be NULL, and leaves the remaining time in it. */
static long wait_with_timeout(long (*look)(const long *arg, uint64_t *descriptions),
                              const long *arg, struct timespec *timeout)
{
    if (timeout != NULL && !time_is_valid(timeout)) {
        return -EINVAL;
    }
    const int64_t until_ns = time_deadline(timeout);
    const long result = fd_poll_until(look, arg, until_ns);
    if (timeout != NULL && until_ns != 0 && until_ns != SHM_NEVER) {
        *timeout = time_left(until_ns);
    }
    return result;
}

/* ---------------------------------------------------------------------------------------- poll */

static long look_at_array(const long *arg, uint64_t *descriptions)
{
    struct pollfd *files = POINTER(struct pollfd, arg[0]);
    const uint32_t count = (uint32_t)arg[1];
    long ready = 0;
    if (count > SHM_FILES || (count > 0 && files == NULL)) {
        return count > SHM_FILES ? -EINVAL : -EFAULT;
    }
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t wanted = (uint16_t)files[i].events | POLLERR | POLLHUP | POLLNVAL;
        const uint32_t events = files[i].fd < 0 ? 0 : events_of(files[i].fd, descriptions) & wanted;
        files[i].revents = (short)(events != 0 ? poll_report(fd_peek(files[i].fd), events) : 0);
        ready += files[i].revents != 0 ? 1 : 0;
    }
    return ready;
}

long sys_poll(const long *arg)
{
    return fd_poll_until(look_at_array, arg, time_deadline_ms((int)arg[2]));
}

long sys_ppoll(const long *arg)
{
    signal_use_mask(POINTER(const uint64_t, arg[3]));
    return wait_with_timeout(look_at_array, arg, POINTER(struct timespec, arg[2]));
}

/* -------------------------------------------------------------------------------------- select */

static const uint32_t select_events[SELECT_SETS] = {POLLIN | POLLRDNORM | POLLHUP | POLLERR,
                                                    POLLOUT | POLLWRNORM | POLLERR, POLLPRI};

/* Counts the ready descriptors of one set. With `narrows`, it also removes the others. */
static long scan_set(const long *arg, int set, bool narrows, uint64_t *descriptions)
{
    uint64_t *words = POINTER(uint64_t, arg[1 + set]);
    const int count = (int)arg[0] < SHM_FILES ? (int)arg[0] : SHM_FILES;
    long ready = 0;
    for (int first = 0; words != NULL && first < count; first += WORD_BITS) {
        uint64_t found = 0;
        for (uint64_t rest = words[first / WORD_BITS]; rest != 0; rest &= rest - 1) {
            const int bit = __builtin_ctzll(rest);
            const uint32_t events = first + bit < count ? events_of(first + bit, descriptions) : 0;
            if ((events & POLLNVAL) != 0) {
                return -EBADF;
            }
            found |= (events & select_events[set]) != 0 ? UINT64_C(1) << bit : 0;
        }
        ready += __builtin_popcountll(found);
        if (narrows) {
            words[first / WORD_BITS] = found;
        }
    }
    return ready;
}

static long look_at_sets(const long *arg, uint64_t *descriptions)
{
    long ready = 0;
    for (int set = 0; set < SELECT_SETS; set++) {
        const long count = scan_set(arg, set, false, descriptions);
        if (count < 0) {
            return count;
        }
        ready += count;
    }
    return ready;
}

static long select_sets(const long *arg, struct timespec *timeout)
{
    uint64_t unused = 0;
    const long result = (int)arg[0] < 0 ? -EINVAL : wait_with_timeout(look_at_sets, arg, timeout);
    for (int set = 0; set < SELECT_SETS && result >= 0; set++) {
        scan_set(arg, set, true, &unused);
    }
    return result;
}

long sys_select(const long *arg)
{
    struct timeval *timeout = POINTER(struct timeval, arg[4]);
    if (timeout == NULL) {
        return select_sets(arg, NULL);
    }
    const long us_per_s = NS_PER_S / NS_PER_US;
    struct timespec left = {0, timeout->tv_usec % us_per_s * NS_PER_US};
    if (ckd_add(&left.tv_sec, timeout->tv_sec, timeout->tv_usec / us_per_s)) {
        return -EINVAL;
    }
    const long result = select_sets(arg, &left);
    if (result != -EINVAL) {
        *timeout = (struct timeval){left.tv_sec, left.tv_nsec / NS_PER_US};
    }
    return result;
}

long sys_pselect(const long *arg)
{
    const uint64_t *const *mask = POINTER(const uint64_t *const, arg[5]);
    signal_use_mask(mask != NULL ? *mask : NULL);
    return select_sets(arg, POINTER(struct timespec, arg[4]));
}
