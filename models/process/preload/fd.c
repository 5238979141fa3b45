/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The descriptor table: kinds, reference counts and readiness, with close(2), dup(2), fcntl(2)
 * and ioctl(2). The readiness of simulated sockets is in the shared memory. Pipes and similar
 * descriptors between threads of the node belong to the kernel, which is polled without
 * blocking. */
#include "fd.h"
#include "file.h"

#include <fcntl.h>
#include <sys/poll.h>
#include <sys/stat.h>
#include <time.h>

void fd_begin(void)
{
    descriptors[0].kind = shm->has_console != 0 ? FD_SOCKET : FD_EMPTY;
    descriptors[1].kind = shm->has_console != 0 ? FD_SOCKET : FD_LOG;
    descriptors[2].kind = FD_LOG;
}

enum fd_kind fd_classify(long file)
{
    struct descriptor *descriptor = fd_of(file);
    struct stat status;
    if (descriptor->kind == FD_UNKNOWN && REAL(SYS_fstat, file, ARG(&status)) == 0) {
        const bool is_solid =
            S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISCHR(status.st_mode);
        descriptor->kind = is_solid ? FD_REGULAR : FD_PIPE;
    }
    return descriptor->kind;
}

void fd_ref(long file)
{
    const struct descriptor *descriptor = fd_of(file);
    if (descriptor->kind == FD_SOCKET) {
        shm->net.socket[descriptor->index].references++;
    } else if (descriptor->kind == FD_DISK) {
        file_ref(descriptor->index);
    } else if (descriptor->kind == FD_TIMER) {
        timerfd_ref(descriptor->index);
    }
}

void fd_unref(long file)
{
    struct descriptor *descriptor = fd_of(file);
    const struct descriptor old = *descriptor;
    *descriptor = (struct descriptor){0};
    if (old.kind >= FD_SOCKET) {
        epoll_forget(file);
    }
    if (old.kind == FD_SOCKET) {
        socket_unref(old.index);
    } else if (old.kind == FD_DISK) {
        file_unref(old.index);
    } else if (old.kind == FD_TIMER) {
        timerfd_unref(old.index);
    } else if (old.kind == FD_UNKNOWN || old.kind == FD_PIPE) {
        notify_kernel_event(); /* the other end of a pipe may see end-of-file */
    }
}

void fd_fork(uint32_t parent, uint32_t child)
{
    memcpy(shm->net.descriptor[child], shm->net.descriptor[parent], sizeof(*shm->net.descriptor));
    for (long file = 0; file < FILES; file++) {
        const struct descriptor *descriptor = &shm->net.descriptor[child][file];
        if (descriptor->kind == FD_SOCKET) {
            shm->net.socket[descriptor->index].references++;
        }
    }
}

void fd_exit(uint32_t process)
{
    for (long file = 0; file < FILES; file++) {
        struct descriptor *descriptor = &shm->net.descriptor[process][file];
        if (descriptor->kind == FD_SOCKET) {
            socket_unref(descriptor->index);
        }
        *descriptor = (struct descriptor){0};
    }
    notify_kernel_event();
}

short fd_ready_in_kernel(long file, short events)
{
    struct pollfd one = {.fd = (int)file, .events = events};
    const struct timespec now = {0, 0};
    return REAL(SYS_ppoll, ARG(&one), 1, ARG(&now), 0, 8) == 1 ? one.revents : 0;
}

short fd_ready(long file, short events)
{
    const struct descriptor *descriptor = fd_of(file);
    switch (descriptor->kind) {
    case FD_SOCKET:
        return socket_ready(descriptor->index);
    case FD_TIMER:
        return timerfd_ready(descriptor->index);
    case FD_RANDOM:
    case FD_LOG:
    case FD_EMPTY:
        return POLLIN | POLLOUT;
    default:
        return fd_ready_in_kernel(file, events);
    }
}

long fd_await(long file, short events)
{
    while (fd_ready(file, events) == 0) {
        if ((REAL(SYS_fcntl, file, F_GETFL) & O_NONBLOCK) != 0) {
            return 0;
        }
        if (scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
    return 0;
}

bool fd_is_simulated(long file)
{
    return fd_of(file)->kind >= FD_SOCKET && fd_of(file)->kind != FD_EPOLL;
}

long sys_close(const long *arg)
{
    if (arg[0] == HOME_FILE) {
        return -EBADF;
    }
    fd_unref(arg[0]);
    return REAL(SYS_close, arg[0]);
}

long sys_close_range(const long *arg)
{
    const unsigned long last =
        (unsigned long)arg[1] < HOME_FILE ? (unsigned long)arg[1] : HOME_FILE - 1;
    for (unsigned long file = (unsigned long)arg[0]; file <= last && arg[2] == 0; file++) {
        fd_unref((long)file);
    }
    return arg[0] > (long)last ? 0 : REAL(SYS_close_range, arg[0], (long)last, arg[2]);
}

/* Records that `file` is a duplicate of `from`. */
static long copied(long from, long file)
{
    if (file >= 0 && file < FILES && file != from) {
        fd_unref(file);
        descriptors[file] = *fd_of(from);
        fd_ref(file);
    }
    return file;
}

long sys_dup(const long *arg)
{
    return copied(arg[0], REAL(SYS_dup, arg[0]));
}

long sys_dup2(const long *arg)
{
    return copied(arg[0], REAL(SYS_dup2, arg[0], arg[1]));
}

long sys_dup3(const long *arg)
{
    return copied(arg[0], REAL(SYS_dup3, arg[0], arg[1], arg[2]));
}

long sys_fcntl(const long *arg)
{
    const long result = REAL(SYS_fcntl, arg[0], arg[1], arg[2]);
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (arg[1] == F_DUPFD || arg[1] == F_DUPFD_CLOEXEC) {
        return copied(arg[0], result);
    }
    if (arg[1] == F_SETFL && descriptor->kind == FD_SOCKET) {
        shm->net.socket[descriptor->index].is_blocking = (arg[2] & O_NONBLOCK) == 0;
    }
    return result;
}

long sys_ioctl(const long *arg)
{
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind == FD_SOCKET && arg[1] == 0x541b) { /* FIONREAD */
        *POINTER(int, arg[2]) = (int)shm_unread(&shm->net.socket[descriptor->index]);
        return 0;
    }
    if (descriptor->kind == FD_SOCKET && arg[1] == 0x5421) { /* FIONBIO */
        shm->net.socket[descriptor->index].is_blocking = *POINTER(const int, arg[2]) == 0;
    }
    return REAL(SYS_ioctl, arg[0], arg[1], arg[2]);
}
