/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptions without an object: /dev/null, /dev/zero, /dev/urandom, the program's log output,
 * and consoles, which connect standard streams to squall. The `object` of an input is its socket.
 * The `state` of a spawned process's output is its pid and the number of the stream. A log whose
 * state[1] is 1 is the file of assertions, and one whose state[0] is 1 is that of a sanitizer. A
 * /dev/zero whose state[0] is 1 is /dev/full. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/queue.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/poll.h>
#include <sys/sysmacros.h>

#define RECORD_MAX   65536 /* bytes of data in one outbox record */
#define MEMORY_MAJOR 1     /* device numbers of Linux */
#define PTY_MAJOR    136
#define NULL_MINOR   3
#define ZERO_MINOR   5
#define RANDOM_MINOR 9

static long read_nothing(struct shm_description *, const struct fd_io *)
{
    return 0;
}

static long read_endless(struct shm_description *description, const struct fd_io *io)
{
    size_t left = io->size;
    for (int i = 0; i < io->count && left > 0; i++) {
        const size_t size = io->parts[i].iov_len < left ? io->parts[i].iov_len : left;
        if (description->kind == FD_RANDOM) {
            random_fill(io->parts[i].iov_base, size);
        } else if (size > 0) {
            memset(io->parts[i].iov_base, 0, size);
        }
        left -= size;
    }
    return (long)io->size;
}

static long discard(struct shm_description *, const struct fd_io *io)
{
    return (long)io->size;
}

static long write_zero_device(struct shm_description *description, const struct fd_io *io)
{
    return description->state[0] != 0 ? -ENOSPC : (long)io->size;
}

/* The header for text that is written to a log or a console. */
static struct shm_record record_of(const struct shm_description *description)
{
    struct shm_writer writer = {own_process()->pid, fd_index(description)};
    if (description->kind == FD_LOG) {
        writer.description |= description->state[0] != 0 ? SHM_WRITER_SANITIZER : 0;
        return (struct shm_record){.kind = RECORD_LOG, .log = {writer, description->state[1] != 0}};
    }
    SHM_ASSERT(description->kind == FD_CONSOLE || description->kind == FD_TERMINAL);
    if (description->state[0] == 0) {
        return (struct shm_record){.kind = RECORD_SEND, .send = {.socket = 0}};
    }
    SHM_ASSERT(description->state[1] == 1 || description->state[1] == 2);
    return (struct shm_record){.kind = RECORD_OUTPUT,
                               .output = {.writer = writer,
                                          .spawned_pid = (int32_t)description->state[0],
                                          .stream = (uint32_t)description->state[1]}};
}

static long write_records(struct shm_description *description, const struct fd_io *io)
{
    struct shm_record record = record_of(description);
    size_t left = io->size;
    for (int i = 0; i < io->count; i++) {
        const size_t length = io->parts[i].iov_len < left ? io->parts[i].iov_len : left;
        for (size_t done = 0; done < length; done += RECORD_MAX) {
            record.size = length - done < RECORD_MAX ? (uint32_t)(length - done) : RECORD_MAX;
            outbox_add(&record, (const char *)io->parts[i].iov_base + done);
        }
        left -= length;
    }
    return (long)io->size;
}

static uint32_t always_ready(struct shm_description *)
{
    return POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM;
}

static long stat_device(struct shm_description *description, struct stat *status)
{
    const uint32_t minor = description->kind == FD_RANDOM ? RANDOM_MINOR
                           : description->kind == FD_ZERO ? ZERO_MINOR
                                                          : NULL_MINOR;
    status->st_mode = S_IFCHR | 0666;
    status->st_ino = minor;
    status->st_rdev = makedev(MEMORY_MAJOR, minor);
    status->st_uid = 0;
    status->st_gid = 0;
    return 0;
}

/* The log and consoles look like pipes, because some programs take a character device for a
 * terminal and color their output. */
static long stat_pipe(struct shm_description *description, struct stat *status)
{
    status->st_mode |= S_IFIFO;
    status->st_ino = fd_index(description);
    return 0;
}

/* The C library flushes each line that it writes to a terminal. The SDK for C++ never flushes, so
 * a crash would otherwise lose its assertions. */
static long stat_log(struct shm_description *description, struct stat *status)
{
    if (description->state[1] == 0) {
        return stat_pipe(description, status);
    }
    stat_device(description, status);
    status->st_rdev = makedev(PTY_MAJOR, 0);
    return 0;
}

const struct fd_ops empty_ops = {
    .read = read_nothing, .write = discard, .seek = fd_seek_nowhere, .stat = stat_device};
const struct fd_ops zero_ops = {
    .read = read_endless, .write = write_zero_device, .seek = fd_seek_nowhere, .stat = stat_device};
const struct fd_ops random_device_ops = {.read = read_endless,
                                         .write = discard,
                                         .seek = fd_seek_nowhere,
                                         .poll = always_ready,
                                         .stat = stat_device};
const struct fd_ops log_ops = {
    .read = read_nothing, .write = write_records, .poll = always_ready, .stat = stat_log};

/* ------------------------------------------------------------------------------------- console */

static long read_console(struct shm_description *description, const struct fd_io *io)
{
    SHM_ASSERT((description->flags & O_ACCMODE) == O_RDONLY);
    struct shm_socket *socket = &shm->net.socket[description->object];
    struct shm_queue *queue = &socket->queue;
    while (queue->size == 0 && io->size > 0 && !socket->is_ended) {
        const long error = fd_wait(description, fd_deadline(description, io));
        if (error != 0) {
            return error;
        }
    }
    const size_t got = queue_read(queue, (struct queue_span){io, 0, io->size});
    compute_requests(socket, got);
    return (long)got;
}

static uint32_t poll_console(struct shm_description *description)
{
    if ((description->flags & O_ACCMODE) == O_WRONLY) {
        return POLLOUT | POLLWRNORM;
    }
    const struct shm_socket *socket = &shm->net.socket[description->object];
    thread_self()->polls_console = true;
    return (shm_unread(socket) > 0 ? POLLIN | POLLRDNORM : 0) | (socket->is_ended ? POLLHUP : 0);
}

static long ioctl_console(struct shm_description *description, const long *arg)
{
    if ((uint32_t)arg[1] != FIONREAD) {
        return FD_UNHANDLED;
    }
    const bool is_input = (description->flags & O_ACCMODE) == O_RDONLY;
    *POINTER(int, arg[2]) = is_input ? (int)shm_unread(&shm->net.socket[description->object]) : 0;
    return 0;
}

static void close_console(struct shm_description *description)
{
    if (description->object != 0) {
        shm_socket_free(shm, description->object);
    } else if (shm->net.socket[0].description == fd_index(description)) {
        shm->net.socket[0].description = 0;
    }
}

const struct fd_ops console_ops = {.read = read_console,
                                   .write = write_records,
                                   .poll = poll_console,
                                   .stat = stat_pipe,
                                   .ioctl = ioctl_console,
                                   .close = close_console};
