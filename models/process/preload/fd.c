/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptors, and waiting for several of them: epoll, poll, select. Sockets of the simulation are
 * looked at in its memory; pipes and the like between threads of the node are the system's, which
 * is asked without waiting. Whoever finds nothing waits until there is news, and looks again. */
#include "preload.h"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/poll.h>
#include <sys/select.h>
#include <sys/stat.h>
#include <time.h>

#define INTERESTS_MAX 8192

/* What an epoll was told of a descriptor that the kernel knows nothing of. */
static struct interest {
    int32_t epoll; /* + 1; 0: free */
    int32_t file;
    uint32_t events;
    uint32_t seen; /* changes of the socket that were told (EPOLLET) */
    uint64_t data;
} interests[INTERESTS_MAX];
static uint32_t interest_count;
/* Of an epoll: page->system_news when the system last had nothing to tell, + 1. */
static uint64_t was_quiet[FILES];

static struct descriptor first_descriptors[FILES];
struct descriptor *descriptors = first_descriptors;

/* --------------------------------------------------------------------------------- descriptors */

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
        shm->socket[descriptor->index].references++;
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
    for (uint32_t i = 0; old.kind >= FD_SOCKET && i < interest_count; i++) {
        if (interests[i].file == file || interests[i].epoll == file + 1) {
            interests[i].epoll = 0;
        }
    }
    if (old.kind == FD_SOCKET) {
        socket_unref(old.index);
    } else if (old.kind == FD_DISK) {
        file_unref(old.index);
    } else if (old.kind == FD_TIMER) {
        timerfd_unref(old.index);
    } else if (old.kind == FD_UNKNOWN || old.kind == FD_PIPE) {
        notify_kernel_event(); /* the other end of a pipe may see it */
    }
}

void fd_ref_sockets(void)
{
    for (long file = 0; file < FILES; file++) {
        if (descriptors[file].kind == FD_SOCKET) {
            fd_ref(file);
        }
    }
}

static short fd_ready_in_kernel(long file, short events)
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

static bool fd_is_simulated(long file)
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

/* `file` is another descriptor for what `from` stands for. */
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
        shm->socket[descriptor->index].is_blocking = (arg[2] & O_NONBLOCK) == 0;
    }
    return result;
}

long sys_ioctl(const long *arg)
{
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind == FD_SOCKET && arg[1] == 0x541b) { /* FIONREAD */
        *POINTER(int, arg[2]) = (int)shm_unread(&shm->socket[descriptor->index]);
        return 0;
    }
    if (descriptor->kind == FD_SOCKET && arg[1] == 0x5421) { /* FIONBIO */
        shm->socket[descriptor->index].is_blocking = *POINTER(const int, arg[2]) == 0;
    }
    return REAL(SYS_ioctl, arg[0], arg[1], arg[2]);
}

/* --------------------------------------------------------------------------------------- epoll */

long sys_epoll_create(const long *arg)
{
    const long file = REAL(SYS_epoll_create1, arg[0]);
    if (file >= 0 && file < FILES) {
        descriptors[file] = (struct descriptor){.kind = FD_EPOLL};
    }
    return file;
}

/* Its argument was a size. */
long sys_epoll_create_old(const long *arg)
{
    (void)arg;
    return sys_epoll_create((const long[]){0});
}

static struct interest *find_interest(long epoll, long file)
{
    struct interest *unused = NULL;
    for (uint32_t i = 0; i < interest_count; i++) {
        if (interests[i].epoll == epoll + 1 && interests[i].file == file) {
            return &interests[i];
        }
        unused = interests[i].epoll == 0 && unused == NULL ? &interests[i] : unused;
    }
    if (unused == NULL && interest_count < INTERESTS_MAX) {
        unused = &interests[interest_count++];
        unused->epoll = 0;
    }
    return unused;
}

long sys_epoll_ctl(const long *arg)
{
    const struct epoll_event *event = POINTER(const struct epoll_event, arg[3]);
    notify_kernel_event(); /* who waits already hears of it */
    if (!fd_is_simulated(arg[2])) {
        const long result = REAL(SYS_epoll_ctl, arg[0], arg[1], arg[2], arg[3]);
        if (result == 0 && arg[1] != EPOLL_CTL_MOD) {
            fd_of(arg[0])->index += arg[1] == EPOLL_CTL_ADD ? 1 : -1;
        }
        return result;
    }
    struct interest *interest = find_interest(arg[0], arg[2]);
    if (interest == NULL) {
        return -ENOSPC;
    }
    const bool is_there = interest->epoll != 0;
    if (is_there != (arg[1] != EPOLL_CTL_ADD)) {
        return is_there ? -EEXIST : -ENOENT;
    }
    if (arg[1] == EPOLL_CTL_DEL) {
        interest->epoll = 0;
        return 0;
    }
    *interest = (struct interest){.epoll = (int32_t)arg[0] + 1,
                                  .file = (int32_t)arg[2],
                                  .events = event->events,
                                  .seen = UINT32_MAX,
                                  .data = event->data.u64};
    return 0;
}

static long collect(long epoll, struct epoll_event *events, long room)
{
    long count = 0;
    for (uint32_t i = 0; i < interest_count && count < room; i++) {
        struct interest *interest = &interests[i];
        if (interest->epoll != epoll + 1 || (interest->events & ~(uint32_t)EPOLLET) == 0) {
            continue;
        }
        const struct descriptor *descriptor = fd_of(interest->file);
        const uint32_t changes = descriptor->kind == FD_SOCKET
                                     ? shm->socket[descriptor->index].changes
                                 : descriptor->kind == FD_TIMER ? timerfd_changes(descriptor->index)
                                                                : 0;
        const uint32_t ready = (uint32_t)(uint16_t)fd_ready(interest->file, 0) &
                               (interest->events | EPOLLERR | EPOLLHUP);
        if (ready == 0 || ((interest->events & EPOLLET) != 0 && interest->seen == changes)) {
            continue;
        }
        interest->seen = changes;
        interest->events = (interest->events & EPOLLONESHOT) != 0 ? 0 : interest->events;
        events[count].events = ready;
        events[count++].data.u64 = interest->data;
    }
    if (fd_of(epoll)->index > 0 && count < room && was_quiet[epoll] != shm->kernel_events + 1) {
        const long more = REAL(SYS_epoll_pwait, epoll, ARG(events + count), room - count, 0, 0, 8);
        was_quiet[epoll] = more == 0 ? shm->kernel_events + 1 : 0;
        count += more > 0 ? more : 0;
    }
    return count;
}

/* `until_ns`: 0: it does not wait. */
static long wait_for_events(const long *arg, int64_t until_ns)
{
    struct epoll_event *events = POINTER(struct epoll_event, arg[1]);
    scheduler_yield();
    for (;;) {
        const long count = collect(arg[0], events, arg[2]);
        if (count > 0) {
            return count;
        }
        if (until_ns == 0) {
            scheduler_idle();
            return collect(arg[0], events, arg[2]);
        }
        if (until_ns <= shm->now_ns) {
            return 0;
        }
        if (scheduler_wait(until_ns, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
}

static int64_t time_deadline_ms(long ms)
{
    return ms == 0 ? 0 : (int)ms < 0 ? SHM_NEVER : shm->now_ns + (int)ms * INT64_C(1000000);
}

static int64_t time_deadline(const struct timespec *delay)
{
    if (delay == NULL) {
        return SHM_NEVER;
    }
    const int64_t ns = delay->tv_sec * NS_PER_S + delay->tv_nsec;
    return ns == 0 ? 0 : shm->now_ns + ns;
}

long sys_epoll_wait(const long *arg)
{
    return wait_for_events(arg, time_deadline_ms(arg[3]));
}

long sys_epoll_pwait2(const long *arg)
{
    return wait_for_events(arg, time_deadline(POINTER(const struct timespec, arg[3])));
}

/* ---------------------------------------------------------------------------------------- poll */

static long look(struct pollfd *files, long count)
{
    long ready = 0;
    bool has_others = false;
    for (long i = 0; i < count; i++) {
        files[i].revents = 0;
        if (files[i].fd >= 0 && fd_is_simulated(files[i].fd)) {
            files[i].revents =
                (short)(fd_ready(files[i].fd, 0) & (files[i].events | POLLERR | POLLHUP));
            ready += files[i].revents != 0 ? 1 : 0;
        } else {
            has_others |= files[i].fd >= 0;
        }
    }
    for (long i = 0; has_others && i < count; i++) {
        if (files[i].fd >= 0 && !fd_is_simulated(files[i].fd)) {
            files[i].revents = fd_ready_in_kernel(files[i].fd, files[i].events);
            ready += files[i].revents != 0 ? 1 : 0;
        }
    }
    return ready;
}

static long poll_until(struct pollfd *files, long count, int64_t until_ns)
{
    scheduler_yield();
    for (;;) {
        const long ready = look(files, count);
        if (ready > 0) {
            return ready;
        }
        if (until_ns == 0) {
            scheduler_idle();
            return look(files, count);
        }
        if (until_ns <= shm->now_ns) {
            return 0;
        }
        if (scheduler_wait(until_ns, count > 0 ? shm->events : NO_DESCRIPTORS) == -EINTR) {
            return -EINTR;
        }
    }
}

long sys_poll(const long *arg)
{
    return poll_until(POINTER(struct pollfd, arg[0]), arg[1], time_deadline_ms(arg[2]));
}

long sys_ppoll(const long *arg)
{
    return poll_until(POINTER(struct pollfd, arg[0]), arg[1],
                      time_deadline(POINTER(const struct timespec, arg[2])));
}

static const short select_events[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

static long select_until(const long *arg, int64_t until_ns)
{
    struct pollfd files[FD_SETSIZE];
    long count = 0;
    for (int file = 0; file < arg[0] && file < FD_SETSIZE; file++) {
        short events = 0;
        for (int set = 0; set < 3; set++) {
            const fd_set *asked = POINTER(const fd_set, arg[1 + set]);
            if (asked != NULL && FD_ISSET(file, asked)) {
                events = (short)(events | select_events[set]);
            }
        }
        if (events != 0) {
            files[count++] = (struct pollfd){.fd = file, .events = events};
        }
    }
    const long result = poll_until(files, count, until_ns);
    if (result < 0) {
        return result;
    }
    long ready = 0;
    for (int set = 0; set < 3; set++) {
        fd_set *asked = POINTER(fd_set, arg[1 + set]);
        for (long i = 0; asked != NULL && i < count; i++) {
            if (FD_ISSET(files[i].fd, asked) && (files[i].revents & select_events[set]) == 0) {
                FD_CLR(files[i].fd, asked);
            } else if (FD_ISSET(files[i].fd, asked)) {
                ready++;
            }
        }
    }
    return ready;
}

long sys_select(const long *arg)
{
    const struct timeval *delay = POINTER(const struct timeval, arg[4]);
    const int64_t ns = delay == NULL ? 1 : delay->tv_sec * NS_PER_S + delay->tv_usec * NS_PER_US;
    return select_until(arg, delay == NULL ? SHM_NEVER : ns == 0 ? 0 : shm->now_ns + ns);
}

long sys_pselect(const long *arg)
{
    return select_until(arg, time_deadline(POINTER(const struct timespec, arg[4])));
}
