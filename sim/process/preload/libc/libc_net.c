/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed libc functions for descriptors, which are too frequent for a SIGSYS trap. */
#include "sim/process/preload/core/fd.h"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

/* The dynamic linker finds these symbols before those of libc. */
ssize_t own_read(int file, void *data, size_t size) AS(read);
ssize_t own_write(int file, const void *data, size_t size) AS(write);
ssize_t own_readv(int file, const struct iovec *parts, int count) AS(readv);
ssize_t own_writev(int file, const struct iovec *parts, int count) AS(writev);
ssize_t own_recv(int file, void *data, size_t size, int flags) AS(recv);
ssize_t own_send(int file, const void *data, size_t size, int flags) AS(send);
int own_close(int file) AS(close);
int own_accept4(int file, void *address, socklen_t *size, int flags) AS(accept4);
int own_getpeername(int file, void *address, socklen_t *size) AS(getpeername);
int own_setsockopt(int file, int level, int name, const void *value, socklen_t size) AS(setsockopt);
int own_epoll_wait(int epoll, struct epoll_event *events, int room, int timeout) AS(epoll_wait);
int own_epoll_ctl(int epoll, int operation, int file, struct epoll_event *event) AS(epoll_ctl);
int own_epoll_pwait(int epoll, struct epoll_event *events, int room, int timeout,
                    const sigset_t *mask) AS(epoll_pwait);
int own_poll(struct pollfd *files, nfds_t count, int timeout) AS(poll);
int own_ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout,
              const sigset_t *mask) AS(ppoll);

ssize_t own_read(int file, void *data, size_t size)
{
    return DISPATCH_BLOCKING(SYS_read, file, ARG(data), (long)size);
}

ssize_t own_write(int file, const void *data, size_t size)
{
    return DISPATCH_BLOCKING(SYS_write, file, ARG(data), (long)size);
}

ssize_t own_readv(int file, const struct iovec *parts, int count)
{
    return DISPATCH_BLOCKING(SYS_readv, file, ARG(parts), count);
}

ssize_t own_writev(int file, const struct iovec *parts, int count)
{
    return DISPATCH_BLOCKING(SYS_writev, file, ARG(parts), count);
}

ssize_t own_recv(int file, void *data, size_t size, int flags)
{
    return DISPATCH_BLOCKING(SYS_recvfrom, file, ARG(data), (long)size, flags);
}

ssize_t own_send(int file, const void *data, size_t size, int flags)
{
    return DISPATCH_BLOCKING(SYS_sendto, file, ARG(data), (long)size, flags);
}

int own_accept4(int file, void *address, socklen_t *size, int flags)
{
    return (int)DISPATCH_BLOCKING(SYS_accept4, file, ARG(address), ARG(size), flags);
}

int own_setsockopt(int file, int level, int name, const void *value, socklen_t size)
{
    return (int)DISPATCH(SYS_setsockopt, file, level, name, ARG(value), size);
}

int own_getpeername(int file, void *address, socklen_t *size)
{
    return (int)DISPATCH(SYS_getpeername, file, ARG(address), ARG(size));
}

int own_close(int file)
{
    return (int)DISPATCH(SYS_close, file);
}

int own_epoll_wait(int epoll, struct epoll_event *events, int room, int timeout)
{
    return (int)DISPATCH_BLOCKING(SYS_epoll_wait, epoll, ARG(events), room, timeout);
}

int own_epoll_ctl(int epoll, int operation, int file, struct epoll_event *event)
{
    return (int)DISPATCH(SYS_epoll_ctl, epoll, operation, file, ARG(event));
}

int own_poll(struct pollfd *files, nfds_t count, int timeout)
{
    return (int)DISPATCH_BLOCKING(SYS_poll, ARG(files), (long)count, timeout);
}

int own_epoll_pwait(int epoll, struct epoll_event *events, int room, int timeout,
                    const sigset_t *mask)
{
    return (int)DISPATCH_BLOCKING(SYS_epoll_pwait, epoll, ARG(events), room, timeout, ARG(mask));
}

int own_ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout,
              const sigset_t *mask)
{
    struct timespec left = timeout != NULL ? *timeout : (struct timespec){0, 0};
    return (int)DISPATCH_BLOCKING(SYS_ppoll, ARG(files), (long)count,
                                  timeout != NULL ? ARG(&left) : 0, ARG(mask));
}
