/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * pipe(7), FIFOs and splice(2). As in Linux (fs/pipe.c), a pipe holds a fixed number of pages, and
 * a write joins the last page only if its remainder modulo the page size fits there. A pipe is
 * therefore full after the same writes, and a write of up to PIPE_BUF bytes is atomic. */
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/core/queue.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/poll.h>

#define PAGES_DEFAULT 16
#define SIZE_MAX_USER (1U << 20) /* fs.pipe-max-size */
#define PIPE_DEVICE   14
#define READABLE      (POLLIN | POLLRDNORM)
#define WRITABLE      (POLLOUT | POLLWRNORM)

/* The `state` of a description. The `offset` of a FIFO is its description in the file system. */
enum {
    NEXT_END,     /* the next description of the pipe */
    WRITERS_SEEN, /* a FIFO reports POLLHUP only after writers_opened has left this value */
};

static struct shm_socket *pipe_of(const struct shm_description *description)
{
    SHM_ASSERT(description->kind == FD_PIPE &&
               shm->net.socket[description->object].state != SOCKET_FREE);
    return &shm->net.socket[description->object];
}

static bool reads(const struct shm_description *description)
{
    return (description->flags & O_ACCMODE) != O_WRONLY;
}

static bool writes(const struct shm_description *description)
{
    return (description->flags & O_ACCMODE) != O_RDONLY;
}

static bool is_full(const struct shm_socket *pipe)
{
    SHM_ASSERT(pipe->family == 0 && pipe->pipe.pages_max > 0);
    return pipe->queue.pages >= pipe->pipe.pages_max;
}

static void notify_ends(const struct shm_socket *pipe, uint32_t events)
{
    for (uint64_t i = pipe->description; i != 0; i = shm->net.fd.description[i].state[NEXT_END]) {
        const struct shm_description *end = &shm->net.fd.description[i];
        SHM_ASSERT(end->kind == FD_PIPE && pipe_of(end) == pipe);
        if (((events & POLLIN) != 0 && reads(end)) || ((events & POLLOUT) != 0 && writes(end))) {
            fd_notify(end, events);
        }
    }
}

/* ------------------------------------------------------------------------------ read and write */

/* Returns 0 when the pipe has data or no writer, else -errno. */
static long await_data(const struct shm_description *description, int64_t until_ns)
{
    SHM_ASSERT(reads(description));
    const struct shm_socket *pipe = pipe_of(description);
    long error = 0;
    while (pipe->queue.size == 0 && pipe->pipe.writers > 0) {
        if (error != 0) {
            return error;
        }
        error = fd_wait(description, until_ns);
    }
    return 0;
}

/* Returns 0 when the pipe has a free page, else -errno. */
static long await_room(const struct shm_description *description, int64_t until_ns)
{
    SHM_ASSERT(writes(description));
    const struct shm_socket *pipe = pipe_of(description);
    long error = 0;
    while (pipe->pipe.readers > 0 && is_full(pipe)) {
        if (error != 0) {
            return error;
        }
        error = fd_wait(description, until_ns);
    }
    if (pipe->pipe.readers == 0) {
        signal_raise(SIGPIPE);
        return -EPIPE;
    }
    return 0;
}

static long take(struct shm_socket *pipe, struct queue_span span)
{
    const bool was_full = is_full(pipe);
    const size_t got = queue_read(&pipe->queue, span);
    if (was_full && !is_full(pipe)) {
        notify_ends(pipe, WRITABLE);
    }
    return (long)got;
}

static long read_pipe(struct shm_description *description, const struct fd_io *io)
{
    const long error = io->size > 0 ? await_data(description, fd_deadline(description, io)) : 0;
    return error != 0 ? error : take(pipe_of(description), (struct queue_span){io, 0, io->size});
}

static long write_pipe(struct shm_description *description, const struct fd_io *io)
{
    struct shm_socket *pipe = pipe_of(description);
    const struct shm_page *last = &shm->net.page[pipe->queue.last];
    const size_t remainder = io->size % SHM_PAGE;
    size_t done = 0;
    if (pipe->pipe.readers > 0 && remainder > 0 && pipe->queue.first != 0 &&
        last->kind == PAGE_DATA && last->end + remainder <= SHM_PAGE) {
        done = queue_write(&pipe->queue, (struct queue_span){io, 0, remainder});
        notify_ends(pipe, READABLE);
    }
    while (done < io->size) {
        const long error = await_room(description, fd_deadline(description, io));
        const uint32_t page = error == 0 ? shm_queue_grow(shm, &pipe->queue, PAGE_DATA) : 0;
        if (page == 0) {
            notify_ends(pipe, READABLE); /* Linux wakes edge-triggered readers even then */
            return done > 0 ? (long)done : error != 0 ? error : -ENOMEM;
        }
        const size_t size = io->size - done < SHM_PAGE ? io->size - done : SHM_PAGE;
        done += queue_write(&pipe->queue, (struct queue_span){io, done, size});
        shm->net.page[page].kind = (description->flags & O_DIRECT) != 0 ? PAGE_PACKET : PAGE_DATA;
        notify_ends(pipe, READABLE);
    }
    return (long)done;
}

/* ----------------------------------------------------------------------------- other functions */

static uint32_t poll_pipe(struct shm_description *description)
{
    const struct shm_socket *pipe = pipe_of(description);
    uint32_t events = 0;
    if (reads(description)) {
        const bool had_writer = pipe->pipe.writers_opened != description->state[WRITERS_SEEN];
        events |= pipe->queue.size > 0 ? READABLE : 0;
        events |= pipe->pipe.writers == 0 && had_writer ? POLLHUP : 0;
    }
    if (writes(description)) {
        events |= is_full(pipe) ? 0 : WRITABLE;
        events |= pipe->pipe.readers == 0 ? POLLERR : 0;
    }
    return events;
}

static long stat_pipe(struct shm_description *description, struct stat *status)
{
    status->st_mode |= S_IFIFO;
    status->st_dev = PIPE_DEVICE;
    status->st_ino = pipe_of(description)->inode;
    return 0;
}

static long ioctl_pipe(struct shm_description *description, const long *arg)
{
    if ((uint32_t)arg[1] != FIONREAD) {
        return FD_UNHANDLED;
    }
    *POINTER(int, arg[2]) = (int)pipe_of(description)->queue.size;
    return 0;
}

static long fcntl_pipe(struct shm_description *description, const long *arg)
{
    struct shm_socket *pipe = pipe_of(description);
    if ((int)arg[1] == F_SETPIPE_SZ) {
        const uint32_t size = (uint32_t)arg[2];
        uint32_t pages = 1;
        if (size > SIZE_MAX_USER) {
            return size > 1U << 31 ? -EINVAL : -EPERM;
        }
        while (pages * SHM_PAGE < size) {
            pages *= 2;
        }
        if (pages < pipe->queue.pages) {
            return -EBUSY;
        }
        pipe->pipe.pages_max = pages;
        notify_ends(pipe, ~(uint32_t)POLLIN); /* Linux wakes all that watch a write end */
    } else if ((int)arg[1] != F_GETPIPE_SZ) {
        return file_control(description, arg);
    }
    return (long)pipe->pipe.pages_max * SHM_PAGE;
}

static void close_pipe(struct shm_description *description)
{
    struct shm_socket *pipe = pipe_of(description);
    const uint32_t index = fd_index(description);
    if (file_number(description) != FS_ROOT) {
        file_notify(FS_CLOSE, file_number(description), process_self());
    }
    if (pipe->description == index) {
        pipe->description = (uint32_t)description->state[NEXT_END];
    }
    for (uint64_t i = pipe->description; i != 0; i = shm->net.fd.description[i].state[NEXT_END]) {
        uint64_t *next = &shm->net.fd.description[i].state[NEXT_END];
        *next = *next == index ? description->state[NEXT_END] : *next;
    }
    SHM_ASSERT((!reads(description) || pipe->pipe.readers > 0) &&
               (!writes(description) || pipe->pipe.writers > 0));
    pipe->pipe.readers -= reads(description) ? 1 : 0;
    pipe->pipe.writers -= writes(description) ? 1 : 0;
    if (pipe->description == 0) {
        SHM_ASSERT(pipe->pipe.readers == 0 && pipe->pipe.writers == 0);
        shm_socket_free(shm, description->object);
    } else if (pipe->pipe.readers == 0 || pipe->pipe.writers == 0) {
        notify_ends(pipe, SHM_ALL_EVENTS);
    }
}

const struct fd_ops pipe_ops = {.read = read_pipe,
                                .write = write_pipe,
                                .poll = poll_pipe,
                                .stat = stat_pipe,
                                .ioctl = ioctl_pipe,
                                .fcntl = fcntl_pipe,
                                .flush = file_flush,
                                .close = close_pipe};

/* ------------------------------------------------------------------------------------ creation */

static uint32_t new_pipe(void)
{
    const uint32_t index = shm_socket_new(shm, 0, 0);
    if (index != 0) {
        shm->net.socket[index].pipe.pages_max = PAGES_DEFAULT;
    }
    return index;
}

/* A failure frees a pipe that has no other description. */
static long open_end(uint32_t index, uint32_t flags)
{
    struct shm_socket *pipe = &shm->net.socket[index];
    const long file = fd_open(&(struct shm_description){
        .kind = FD_PIPE,
        .flags = flags,
        .object = index,
        .state = {[NEXT_END] = pipe->description,
                  [WRITERS_SEEN] = pipe->pipe.writers == 0 ? pipe->pipe.writers_opened : 0}});
    if (file < 0) {
        if (pipe->description == 0) {
            shm_socket_free(shm, index);
        }
        return file;
    }
    const struct shm_description *description = fd_peek(file);
    pipe->description = fd_index(description);
    pipe->pipe.readers += reads(description) ? 1 : 0;
    pipe->pipe.readers_opened += reads(description) ? 1 : 0;
    pipe->pipe.writers += writes(description) ? 1 : 0;
    pipe->pipe.writers_opened += writes(description) ? 1 : 0;
    return file;
}

long sys_pipe2(const long *arg)
{
    int *ends = POINTER(int, arg[0]);
    const uint32_t flags = (uint32_t)arg[1];
    const long error = ends == NULL ? -EFAULT : flag_check(FLAGS_PIPE, flags);
    const uint32_t index = error == 0 ? new_pipe() : 0;
    if (index == 0) {
        return error != 0 ? error : -ENFILE;
    }
    const long reader = open_end(index, O_RDONLY | (flags & ~(uint32_t)O_DIRECT));
    const long writer = reader < 0 ? reader : open_end(index, O_WRONLY | flags);
    if (writer < 0) {
        if (reader >= 0) {
            fd_close(reader);
        }
        return writer;
    }
    ends[0] = (int)reader;
    ends[1] = (int)writer;
    return 0;
}

long sys_pipe(const long *arg)
{
    return sys_pipe2((const long[]){arg[0], 0});
}

static uint32_t find_fifo(uint64_t inode)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *pipe = &shm->net.socket[i];
        if (pipe->state != SOCKET_FREE && pipe->family == 0 && pipe->pipe.is_fifo &&
            pipe->inode == inode) {
            return i;
        }
    }
    return 0;
}

static long open_fifo_end(uint64_t inode, uint32_t flags)
{
    uint32_t index = find_fifo(inode);
    if ((flags & O_DIRECT) != 0) {
        return -EINVAL;
    }
    if ((flags & (O_ACCMODE | O_NONBLOCK)) == (O_WRONLY | O_NONBLOCK) &&
        (index == 0 || shm->net.socket[index].pipe.readers == 0)) {
        return -ENXIO;
    }
    index = index != 0 ? index : new_pipe();
    if (index == 0) {
        return -ENFILE;
    }
    shm->net.socket[index].inode = inode;
    shm->net.socket[index].pipe.is_fifo = true;
    return open_end(index, flags);
}

long pipe_open_fifo(const struct stat *status, uint32_t node_file, long flags)
{
    SHM_ASSERT(S_ISFIFO(status->st_mode) && node_file != FS_ROOT);
    const long mode = flags & O_ACCMODE;
    const bool blocks = (flags & O_NONBLOCK) == 0;
    /* Each mount has its own inode numbers. */
    const long file = open_fifo_end(status->st_ino ^ status->st_dev << 40, (uint32_t)flags);
    if (file < 0) {
        file_notify(FS_CLOSE, node_file, process_self());
        return file;
    }
    fd_notify_kind(FD_PIPE, 0);
    struct shm_description *description = fd_get(file);
    const struct shm_pipe *pipe = &pipe_of(description)->pipe;
    description->offset = node_file;
    const uint32_t *partners = mode == O_RDONLY ? &pipe->writers_opened : &pipe->readers_opened;
    const uint32_t before = *partners;
    while (blocks && (pipe->readers == 0 || pipe->writers == 0) && *partners == before) {
        const long error = fd_wait(description, SHM_NEVER);
        if (error != 0) {
            fd_close(file);
            return error;
        }
    }
    return file;
}

/* -------------------------------------------------------------------------------------- splice */

static int64_t offset_of(long pointer)
{
    return pointer != 0 ? *POINTER(const int64_t, pointer) : FD_AT_OFFSET;
}

/* Moves up to one page by copying it. Only the data that was written leaves the input pipe. */
static long move_page(const long *arg, struct shm_socket *input)
{
    char data[SHM_PAGE];
    const struct iovec part = {data, (size_t)arg[4] < sizeof(data) ? (size_t)arg[4] : sizeof(data)};
    const struct fd_io io = {.parts = &part, .count = 1, .size = part.iov_len};
    uint32_t page = input != NULL ? input->queue.first : 0;
    const long got = input != NULL ? (long)queue_peek(&page, (struct queue_span){&io, 0, io.size})
                                   : fd_read(arg[0], data, io.size, offset_of(arg[1]));
    const bool has_more = input != NULL && got < arg[4] && got < input->queue.size;
    const long moved = got > 0 ? fd_write_piece(arg[2], (struct iovec){data, (size_t)got},
                                                offset_of(arg[3]), has_more)
                               : got;
    if (got == -EISDIR) {
        return -EINVAL;
    }
    if (moved > 0 && input != NULL) {
        take(input, (struct queue_span){NULL, 0, (size_t)moved});
    }
    return moved;
}

/* Moves pages between pipes. A page keeps its kind, and no later write joins a partial one. */
static long move_pages(struct shm_socket *input, struct shm_socket *output, size_t size)
{
    SHM_ASSERT(input != output);
    size_t done = 0;
    while (done < size && input->queue.first != 0 && !is_full(output)) {
        const uint32_t source = input->queue.first;
        struct shm_page *from = &shm->net.page[source];
        const uint32_t unread = from->end - from->start;
        const uint32_t count = size - done < unread ? (uint32_t)(size - done) : unread;
        const uint32_t target = shm_queue_grow(shm, &output->queue, from->kind);
        if (target == 0) {
            return done > 0 ? (long)done : -ENOMEM;
        }
        struct shm_page *to = &shm->net.page[target];
        to->end = count < unread ? SHM_PAGE : from->end;
        to->start = to->end - count;
        memcpy(shm->net.data[target] + to->start, shm->net.data[source] + from->start, count);
        output->queue.size += count;
        if (count < unread) {
            from->start += count;
            input->queue.size -= count;
        } else {
            take(input, (struct queue_span){NULL, 0, count});
        }
        done += count;
        notify_ends(output, READABLE);
    }
    return (long)done;
}

/* An eventfd, timerfd, signalfd or epoll instance. */
static bool is_anonymous(const struct shm_description *description)
{
    return description != NULL && fd_ops_of(description)->stat == NULL;
}

static bool is_usable(long file)
{
    const struct shm_description *description = fd_peek(file);
    return description != NULL ? (description->flags & O_PATH) == 0 : fd_is_open(file);
}

long sys_splice(const long *arg)
{
    const struct shm_description *from = fd_get(arg[0]);
    const struct shm_description *to = fd_get(arg[2]);
    const bool is_from_pipe = from != NULL && from->kind == FD_PIPE;
    const bool is_to_pipe = to != NULL && to->kind == FD_PIPE;
    const struct fd_io mode = {.flags = (arg[5] & SPLICE_F_NONBLOCK) != 0 ? RWF_NOWAIT : 0};
    long error = arg[4] != 0 ? flag_check(FLAGS_SPLICE, arg[5]) : 0;
    if (error != 0 || arg[4] == 0) {
        return error;
    }
    if (!is_usable(arg[0]) || !is_usable(arg[2])) {
        return -EBADF;
    }
    if ((is_from_pipe && arg[1] != 0) || (is_to_pipe && arg[3] != 0)) {
        return -ESPIPE;
    }
    if ((from != NULL && !reads(from)) || (to != NULL && !writes(to))) {
        return -EBADF;
    }
    if ((is_from_pipe && is_to_pipe ? from->object == to->object : !is_from_pipe && !is_to_pipe) ||
        (arg[1] != 0 && offset_of(arg[1]) < 0) || (arg[3] != 0 && offset_of(arg[3]) < 0)) {
        return -EINVAL;
    }
    if (is_anonymous(to) || (to != NULL && !is_to_pipe && (to->flags & O_APPEND) != 0)) {
        return -EINVAL;
    }
    error = is_from_pipe ? await_data(from, fd_deadline(from, &mode)) : 0;
    error = error == 0 && is_to_pipe ? await_room(to, fd_deadline(to, &mode)) : error;
    error = error == 0 && is_anonymous(from) ? -EINVAL : error;
    if (error == 0 && is_from_pipe && is_to_pipe) {
        return move_pages(pipe_of(from), pipe_of(to), (size_t)arg[4]);
    }
    const long moved = error != 0 ? error : move_page(arg, is_from_pipe ? pipe_of(from) : NULL);
    for (int i = 1; i <= 3 && moved > 0; i += 2) {
        if (arg[i] != 0) {
            *POINTER(int64_t, arg[i]) += moved;
        }
    }
    return moved;
}
