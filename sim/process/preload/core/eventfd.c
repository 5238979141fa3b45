/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * eventfd(2). The counter is in the description. */
#include "sim/process/preload/core/fd.h"

#include <fcntl.h>
#include <sys/eventfd.h>
#include <sys/poll.h>

/* The `state` of a description. */
enum { COUNTER, IS_SEMAPHORE };

static long read_counter(struct shm_description *description, const struct fd_io *io)
{
    uint64_t *counter = &description->state[COUNTER];
    long error = 0;
    if (io->size < sizeof(*counter)) {
        return -EINVAL;
    }
    while (*counter == 0) {
        if (error != 0) {
            return error;
        }
        error = fd_wait(description, fd_deadline(description, io));
    }
    const uint64_t value = description->state[IS_SEMAPHORE] != 0 ? 1 : *counter;
    SHM_ASSERT(value > 0 && value <= *counter);
    *counter -= value;
    fd_notify(description, POLLOUT);
    return (long)fd_io_scatter(io, 0, &value, sizeof(value));
}

static long add_value(struct shm_description *description, const struct fd_io *io)
{
    uint64_t *counter = &description->state[COUNTER];
    uint64_t value = 0;
    long error = 0;
    fd_io_gather(io, 0, &value, sizeof(value));
    if (io->size != sizeof(value) || value == UINT64_MAX) {
        return -EINVAL;
    }
    while (UINT64_MAX - *counter <= value) {
        if (error != 0) {
            return error;
        }
        error = fd_wait(description, fd_deadline(description, io));
    }
    *counter += value;
    SHM_ASSERT(*counter < UINT64_MAX);
    fd_notify(description, POLLIN);
    return sizeof(value);
}

/* As in Linux, each part of a vector is a write of its own. */
static long write_counter(struct shm_description *description, const struct fd_io *io)
{
    long done = 0;
    if ((io->flags & ~(uint32_t)RWF_HIPRI) != 0) {
        return -EOPNOTSUPP;
    }
    for (int i = 0; i < io->count; i++) {
        const struct fd_io part = {
            .parts = &io->parts[i], .count = 1, .size = io->parts[i].iov_len};
        const long written = i > 0 && part.size == 0 ? 0 : add_value(description, &part);
        if (written < 0) {
            return done > 0 ? done : written;
        }
        done += written;
    }
    return done;
}

void eventfd_signal(struct shm_description *description)
{
    SHM_ASSERT(description->kind == FD_EVENT);
    description->state[COUNTER] += description->state[COUNTER] < UINT64_MAX - 1 ? 1 : 0;
    fd_notify(description, POLLIN);
}

static uint32_t poll_counter(struct shm_description *description)
{
    const uint64_t counter = description->state[COUNTER];
    return (counter > 0 ? POLLIN : 0U) | (counter < UINT64_MAX - 1 ? POLLOUT : 0U);
}

const struct fd_ops eventfd_ops = {
    .read = read_counter, .write = write_counter, .seek = fd_seek_nowhere, .poll = poll_counter};

long sys_eventfd2(const long *arg)
{
    const uint32_t flags = (uint32_t)arg[1];
    const long error = flag_check(FLAGS_EVENTFD, flags);
    if (error != 0) {
        return error;
    }
    return fd_open(&(struct shm_description){
        .kind = FD_EVENT,
        .flags = O_RDWR | (flags & (EFD_NONBLOCK | EFD_CLOEXEC)),
        .state = {[COUNTER] = (uint32_t)arg[0], [IS_SEMAPHORE] = flags & EFD_SEMAPHORE}});
}

long sys_eventfd(const long *arg)
{
    return sys_eventfd2((const long[]){arg[0], 0});
}
