/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * read(2), write(2) and their variants, which pass the call to the object behind a descriptor. */
#include "fd.h"
#include "file.h"

#include <fcntl.h>
#include <sys/poll.h>

static long read_parts(long file, const struct iovec *parts, int count)
{
    const struct descriptor *descriptor = fd_of(file);
    long got = 0;
    switch (fd_classify(file)) {
    case FD_SOCKET:
        return socket_receive(descriptor->index, &(struct bytes){parts, count, 0});
    case FD_DISK:
        return file_read(file, parts, count, -1);
    case FD_RANDOM:
        for (int i = 0; i < count; i++) {
            random_fill(parts[i].iov_base, parts[i].iov_len);
            got += (long)parts[i].iov_len;
        }
        return got;
    case FD_LOG:
    case FD_EMPTY:
        return 0;
    case FD_TIMER:
        got = fd_await(file, POLLIN);
        return got < 0 ? got
               : fd_ready(file, POLLIN) == 0
                   ? -EAGAIN
                   : timerfd_read(descriptor->index, parts[0].iov_base, parts[0].iov_len);
    case FD_PIPE:
        got = fd_await(file, POLLIN);
        if (got < 0) {
            return got;
        }
        notify_kernel_event();
        break;
    default:
        break;
    }
    return REAL(SYS_readv, file, ARG(parts), count);
}

static long write_parts(long file, const struct iovec *parts, int count)
{
    const struct descriptor *descriptor = fd_of(file);
    long result = 0;
    switch (fd_classify(file)) {
    case FD_SOCKET:
        return socket_send(descriptor->index, &(struct bytes){parts, count, 0});
    case FD_DISK:
        return file_write(file, parts, count, -1);
    case FD_LOG:
        for (int i = 0; i < count; i++) {
            const size_t size = parts[i].iov_len < 65536 ? parts[i].iov_len : 65536;
            outbox_add(&(struct shm_record){.kind = RECORD_LOG, .size = (uint32_t)size},
                       parts[i].iov_base);
            result += (long)parts[i].iov_len;
        }
        return result;
    case FD_PIPE:
        result = fd_await(file, POLLOUT);
        if (result < 0) {
            return result;
        }
        notify_kernel_event();
        break;
    default:
        break;
    }
    return REAL(SYS_writev, file, ARG(parts), count);
}

long sys_read(const long *arg)
{
    const struct iovec part = {POINTER(void, arg[1]), (size_t)arg[2]};
    return read_parts(arg[0], &part, 1);
}

long sys_write(const long *arg)
{
    const struct iovec part = {POINTER(void, arg[1]), (size_t)arg[2]};
    return write_parts(arg[0], &part, 1);
}

long sys_readv(const long *arg)
{
    return read_parts(arg[0], POINTER(const struct iovec, arg[1]), (int)arg[2]);
}

long sys_writev(const long *arg)
{
    return write_parts(arg[0], POINTER(const struct iovec, arg[1]), (int)arg[2]);
}

/* Copies from a file to a socket. */
long sys_sendfile(const long *arg)
{
    char data[16384];
    int64_t *offset = POINTER(int64_t, arg[2]);
    const size_t size = (size_t)arg[3] < sizeof(data) ? (size_t)arg[3] : sizeof(data);
    const int64_t at = offset != NULL ? *offset : REAL(SYS_lseek, arg[1], 0, SEEK_CUR);
    const long got = REAL(SYS_pread64, arg[1], ARG(data), (long)size, at);
    const struct iovec part = {data, got > 0 ? (size_t)got : 0};
    const long sent = got > 0 ? write_parts(arg[0], &part, 1) : got;
    if (sent > 0 && offset != NULL) {
        *offset += sent;
    } else if (sent > 0) {
        REAL(SYS_lseek, arg[1], at + sent, SEEK_SET);
    }
    return sent;
}
