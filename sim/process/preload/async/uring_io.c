/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The operations of io_uring on files and sockets. They ignore O_NONBLOCK and the timeouts of a
 * socket. A program may reuse all arguments other than buffers once it has submitted them. */
#include "sim/process/preload/async/uring.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/ioprio.h>
#include <sys/epoll.h>
#include <sys/poll.h>
#include <sys/socket.h>

#define RETRY_NS 1000000

/* The `data` of a request on a socket. */
struct message {
    struct msghdr header;
    struct sockaddr_storage address;
};

/* A Unix socket can seem ready while its peer has no room, and then gets no event. */
static long await_events(struct async_request *request, uint32_t events)
{
    if ((async_poll(request) & events) != 0) {
        async_schedule(request, shm->now_ns + RETRY_NS);
    }
    return async_watch(request, events);
}

static bool selects_buffer(const struct async_request *request)
{
    return (request->uring.entry.flags & IOSQE_BUFFER_SELECT) != 0;
}

/* Copies the parts behind `size` other bytes. A selected buffer later replaces the only part. */
static long keep_parts(struct async_request *request, size_t size, const struct iovec *parts,
                       size_t count)
{
    if (selects_buffer(request)) {
        const struct iovec part = {NULL, count == 1 ? parts->iov_len : 0};
        request->uring.size = part.iov_len;
        return count > 1 ? -EINVAL : async_keep(request, size, &part, 1);
    }
    const long error = async_keep(request, size, parts, count);
    for (size_t i = 0; error == 0 && i < count; i++) {
        request->uring.size += request->parts[i].iov_len;
    }
    return error;
}

/* ---------------------------------------------------------------------------- reads and writes */

long uring_prepare_transfer(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const struct iovec part = {POINTER(void, entry->addr), entry->len};
    if (IOPRIO_PRIO_CLASS(entry->ioprio) > IOPRIO_CLASS_IDLE) {
        return -EINVAL;
    }
    return entry->opcode == IORING_OP_READV || entry->opcode == IORING_OP_WRITEV
               ? keep_parts(request, 0, part.iov_base, part.iov_len)
               : keep_parts(request, 0, &part, 1);
}

static bool is_in_registered_buffer(const struct async_request *request)
{
    const struct uring_context *uring = &request->context->uring;
    const struct io_uring_sqe *entry = &request->uring.entry;
    if (entry->buf_index >= uring->buffer_count) {
        return false;
    }
    const struct iovec *buffer = (const struct iovec *)uring->buffers.data + entry->buf_index;
    const uint64_t skipped = entry->addr - (uintptr_t)buffer->iov_base;
    return buffer->iov_base != NULL && skipped <= buffer->iov_len &&
           entry->len <= buffer->iov_len - skipped;
}

long uring_run_transfer(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint8_t opcode = entry->opcode;
    const bool is_write =
        opcode == IORING_OP_WRITE || opcode == IORING_OP_WRITEV || opcode == IORING_OP_WRITE_FIXED;
    if ((opcode == IORING_OP_READ_FIXED || opcode == IORING_OP_WRITE_FIXED) &&
        !is_in_registered_buffer(request)) {
        return -EFAULT;
    }
    const bool selects = selects_buffer(request);
    if (selects && uring_select_buffer(request) != 0) {
        return -ENOBUFS;
    }
    if (selects && request->blocks) { /* other requests run meanwhile */
        uring_consume_buffer(request);
    }
    const long result = async_transfer(request, is_write, (int64_t)entry->off, entry->rw_flags);
    if (result == -EAGAIN && !request->blocks && (entry->rw_flags & RWF_NOWAIT) == 0) {
        return await_events(request, is_write ? POLLOUT : POLLIN);
    }
    if (selects && !request->blocks && result >= 0) {
        uring_consume_buffer(request);
    }
    request->uring.is_short =
        (size_t)result != (selects ? request->parts[0].iov_len : request->uring.size);
    return result;
}

/* ---------------------------------------------------------------------------- send and receive */

static bool is_send(const struct io_uring_sqe *entry)
{
    return entry->opcode == IORING_OP_SEND || entry->opcode == IORING_OP_SENDMSG;
}

static long keep_address(struct message *message, const void *address, uint64_t size)
{
    if (size > sizeof(message->address)) {
        return -EINVAL;
    }
    memcpy(&message->address, address, size);
    message->header.msg_name = &message->address;
    message->header.msg_namelen = (socklen_t)size;
    return 0;
}

long uring_prepare_message(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint32_t allowed =
        IORING_RECVSEND_POLL_FIRST | (entry->opcode == IORING_OP_RECV ? IORING_RECV_MULTISHOT : 0);
    if ((entry->ioprio & ~allowed) != 0) {
        return async_refuse("a send or receive with the flags", entry->ioprio & ~allowed);
    }
    if ((entry->ioprio & IORING_RECV_MULTISHOT) != 0 &&
        (!selects_buffer(request) || (entry->msg_flags & MSG_WAITALL) != 0 || entry->len != 0)) {
        return -EINVAL;
    }
    struct iovec part = {POINTER(void, entry->addr), entry->len};
    struct msghdr header = {.msg_name = POINTER(void, entry->addr2),
                            .msg_namelen = entry->addr_len,
                            .msg_iov = &part,
                            .msg_iovlen = 1};
    if (entry->opcode == IORING_OP_SENDMSG || entry->opcode == IORING_OP_RECVMSG) {
        header = *POINTER(const struct msghdr, entry->addr);
    }
    const long error = header.msg_iovlen > IOV_MAX ? -EMSGSIZE
                                                   : keep_parts(request, sizeof(struct message),
                                                                header.msg_iov, header.msg_iovlen);
    if (error != 0) {
        return error;
    }
    struct message *message = request->data;
    message->header = header;
    message->header.msg_iov = request->parts;
    message->header.msg_iovlen = (size_t)request->count;
    return is_send(entry) && header.msg_name != NULL
               ? keep_address(message, header.msg_name, header.msg_namelen)
               : 0;
}

static bool is_stream(const struct async_request *request)
{
    return request->file != NULL && request->file->kind == FD_SOCKET &&
           shm->net.socket[request->file->object].type == SOCK_STREAM;
}

/* Makes the next call continue after the transferred bytes. Ancillary data goes only once. */
static void skip_bytes(struct async_request *request, size_t size)
{
    struct message *message = request->data;
    message->header.msg_control = NULL;
    for (struct iovec *part = request->parts; size > 0; part++) {
        const size_t skipped = size < part->iov_len ? size : part->iov_len;
        *part = (struct iovec){(char *)part->iov_base + skipped, part->iov_len - skipped};
        size -= skipped;
    }
}

/* Makes one call of recvmsg(2). */
static long receive(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    struct msghdr *header = &((struct message *)request->data)->header;
    if (selects_buffer(request) && uring_select_buffer(request) != 0) {
        return -ENOBUFS;
    }
    const long result =
        ASYNC_CALL(request, SYS_recvmsg, request->descriptor, ARG(header), entry->msg_flags);
    if (result > 0 && selects_buffer(request)) {
        uring_consume_buffer(request);
    }
    request->uring.flags &= ~IORING_CQE_F_SOCK_NONEMPTY;
    if (result > 0 && is_stream(request) && (async_poll(request) & POLLIN) != 0) {
        request->uring.flags |= IORING_CQE_F_SOCK_NONEMPTY;
    }
    if (result >= 0 && entry->opcode == IORING_OP_RECVMSG && request->uring.done == 0) {
        struct msghdr *own = POINTER(struct msghdr, entry->addr);
        own->msg_namelen = header->msg_namelen;
        own->msg_controllen = header->msg_controllen;
        own->msg_flags = header->msg_flags;
    }
    return result;
}

long uring_run_message(struct async_request *request)
{
    struct uring_request *own = &request->uring;
    const uint32_t flags = own->entry.msg_flags;
    const bool may_wait = (flags & MSG_DONTWAIT) == 0;
    const uint32_t events = is_send(&own->entry) ? POLLOUT : POLLIN;
    const long result = is_send(&own->entry) ? ASYNC_CALL(request, SYS_sendmsg, request->descriptor,
                                                          ARG(request->data), flags | MSG_NOSIGNAL)
                                             : receive(request);
    if (result == -EAGAIN && may_wait) {
        return await_events(request, events);
    }
    if (result > 0 && (own->entry.ioprio & IORING_RECV_MULTISHOT) != 0) {
        return uring_post_more(request, result) ? async_schedule(request, shm->now_ns) : result;
    }
    const size_t total = own->done + (size_t)(result > 0 ? result : 0);
    own->is_short = (flags & MSG_WAITALL) != 0 && total < own->size;
    if (own->is_short && result > 0 && may_wait && is_stream(request) && (flags & MSG_PEEK) == 0 &&
        !selects_buffer(request)) {
        own->done = total;
        skip_bytes(request, (size_t)result);
        return async_schedule(request, shm->now_ns);
    }
    return total > 0 ? (long)total : result;
}

/* --------------------------------------------------------------------------------- connections */

long uring_prepare_accept(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    if ((entry->ioprio & ~IORING_ACCEPT_MULTISHOT) != 0) {
        return async_refuse("IORING_OP_ACCEPT with the flags", entry->ioprio);
    }
    const bool is_valid = entry->file_index == 0 ||
                          ((entry->accept_flags & SOCK_CLOEXEC) == 0 &&
                           (entry->ioprio == 0 || entry->file_index == IORING_FILE_INDEX_ALLOC));
    return is_valid ? 0 : -EINVAL;
}

long uring_run_accept(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const long result = uring_adopt(request, ASYNC_CALL(request, SYS_accept4, request->descriptor,
                                                        (long)entry->addr, (long)entry->addr2,
                                                        entry->accept_flags));
    if (result == -EAGAIN) {
        return await_events(request, POLLIN);
    }
    return result >= 0 && entry->ioprio != 0 && uring_post_more(request, result)
               ? async_schedule(request, shm->now_ns)
               : result;
}

long uring_prepare_connect(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const long error = async_keep(request, sizeof(struct message), NULL, 0);
    return error != 0 ? error
                      : keep_address(request->data, POINTER(void, entry->addr), entry->addr2);
}

/* Repeating connect(2) gives the result of the attempt that its first call has started. */
long uring_run_connect(struct async_request *request)
{
    const struct message *message = request->data;
    const long result = ASYNC_CALL(request, SYS_connect, request->descriptor,
                                   ARG(&message->address), message->header.msg_namelen);
    return result == -EINPROGRESS || result == -EALREADY || result == -EAGAIN
               ? await_events(request, POLLOUT)
               : result;
}

/* -------------------------------------------------------------------------- single system calls */

/* Copies one or two paths, and points the entry at the copies. */
static long keep_paths(struct async_request *request, bool has_two)
{
    struct io_uring_sqe *entry = &request->uring.entry;
    const char *first = POINTER(const char, entry->addr);
    const char *second = has_two ? POINTER(const char, entry->addr2) : "";
    const size_t first_size = strnlen(first, PATH_MAX) + 1;
    const size_t second_size = strnlen(second, PATH_MAX) + 1;
    if ((entry->flags & IOSQE_FIXED_FILE) != 0) {
        return -EBADF;
    }
    const long error = first_size > PATH_MAX || second_size > PATH_MAX
                           ? -ENAMETOOLONG
                           : async_keep(request, first_size + second_size, NULL, 0);
    if (error == 0) {
        entry->addr = (uintptr_t)memcpy(request->data, first, first_size);
    }
    if (error == 0 && has_two) {
        entry->addr2 = (uintptr_t)memcpy((char *)request->data + first_size, second, second_size);
    }
    return error;
}

long uring_prepare_call(struct async_request *request)
{
    struct io_uring_sqe *entry = &request->uring.entry;
    switch (entry->opcode) {
    case IORING_OP_FSYNC:
        return (entry->fsync_flags & ~IORING_FSYNC_DATASYNC) == 0 ? 0 : -EINVAL;
    case IORING_OP_OPENAT:
        return entry->file_index != 0 && (entry->open_flags & O_CLOEXEC) != 0
                   ? -EINVAL
                   : keep_paths(request, false);
    case IORING_OP_STATX:
    case IORING_OP_UNLINKAT:
    case IORING_OP_MKDIRAT:
        return keep_paths(request, false);
    case IORING_OP_RENAMEAT:
    case IORING_OP_SYMLINKAT:
    case IORING_OP_LINKAT:
        return keep_paths(request, true);
    case IORING_OP_CLOSE:
        return (entry->flags & IOSQE_FIXED_FILE) != 0     ? -EBADF
               : entry->file_index != 0 && entry->fd != 0 ? -EINVAL
                                                          : 0;
    case IORING_OP_EPOLL_CTL:
        if (entry->len != EPOLL_CTL_DEL) {
            entry->addr = (uintptr_t)memcpy(request->small, POINTER(const void, entry->addr),
                                            sizeof(struct epoll_event));
        }
        return 0;
    default:
        return 0;
    }
}

static long close_file(const struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint32_t index = entry->file_index - 1;
    if (entry->file_index == 0) {
        return async_context_of(fd_peek(entry->fd), &uring_ops) != NULL ? -EBADF
                                                                        : fd_close(entry->fd);
    }
    return index < uring->file_count && uring_file(uring, index) == NULL
               ? -EBADF
               : uring_set_file(uring, index, -1);
}

static long send_to_ring(const struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    struct async_context *ring = async_context_of(request->file, &uring_ops);
    if (ring == NULL || (ring->uring.flags & IORING_SETUP_R_DISABLED) != 0) {
        return -EBADFD;
    }
    uring_post(ring, (struct uring_completion){entry->off, (int32_t)entry->len, 0});
    return 0;
}

/* Linux writes the cached pages from `off` up to and including `off + len`, or all if both are 0.
 * It then flushes the device, which saves every completed direct write. */
static long sync_file(const struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const bool is_whole = (entry->off == 0 && entry->len == 0) ||
                          (request->file != NULL && (request->file->flags & O_DIRECT) != 0);
    const long call = (entry->fsync_flags & IORING_FSYNC_DATASYNC) != 0 ? SYS_fdatasync : SYS_fsync;
    return ASYNC_CALL(request, call, request->descriptor,
                      entry->off < INT64_MAX ? (long)entry->off : INT64_MAX,
                      is_whole ? 0 : (long)entry->len + 1);
}

long uring_run_call(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const long file = request->descriptor;
    const long address = (long)entry->addr;
    const long other = (long)entry->off;
    const long flags = entry->rw_flags;
    switch (entry->opcode) {
    case IORING_OP_NOP:
        return 0;
    case IORING_OP_FSYNC:
        return sync_file(request);
    case IORING_OP_SYNC_FILE_RANGE:
        return ASYNC_CALL(request, SYS_sync_file_range, file, other, entry->len, flags);
    case IORING_OP_FALLOCATE:
        return ASYNC_CALL(request, SYS_fallocate, file, entry->len, other, address);
    case IORING_OP_FADVISE:
        return ASYNC_CALL(request, SYS_fadvise64, file, other, address != 0 ? address : entry->len,
                          flags);
    case IORING_OP_OPENAT:
        return uring_adopt(request,
                           ASYNC_CALL(request, SYS_openat, entry->fd, address, flags, entry->len));
    case IORING_OP_CLOSE:
        return close_file(request);
    case IORING_OP_STATX:
        return ASYNC_CALL(request, SYS_statx, entry->fd, address, flags, entry->len, other);
    case IORING_OP_UNLINKAT:
        return ASYNC_CALL(request, SYS_unlinkat, entry->fd, address, flags);
    case IORING_OP_MKDIRAT:
        return ASYNC_CALL(request, SYS_mkdirat, entry->fd, address, entry->len);
    case IORING_OP_RENAMEAT:
        return ASYNC_CALL(request, SYS_renameat2, entry->fd, address, (int)entry->len, other,
                          flags);
    case IORING_OP_SYMLINKAT:
        return ASYNC_CALL(request, SYS_symlinkat, address, entry->fd, other);
    case IORING_OP_LINKAT:
        return ASYNC_CALL(request, SYS_linkat, entry->fd, address, (int)entry->len, other, flags);
    case IORING_OP_EPOLL_CTL:
        return ASYNC_CALL(request, SYS_epoll_ctl, entry->fd, entry->len, other, address);
    case IORING_OP_SOCKET:
        return uring_adopt(request, ASYNC_CALL(request, SYS_socket, entry->fd, other, entry->len));
    case IORING_OP_SHUTDOWN:
        return ASYNC_CALL(request, SYS_shutdown, file, entry->len);
    default:
        SHM_ASSERT(entry->opcode == IORING_OP_MSG_RING);
        return send_to_ring(request);
    }
}
