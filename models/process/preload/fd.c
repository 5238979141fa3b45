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

call call_epoll_create, call_epoll_create_old, call_epoll_ctl, call_epoll_wait, call_epoll_pwait2,
    call_poll, call_ppoll, call_select, call_pselect, call_close, call_dup, call_dup2, call_dup3,
    call_fcntl, call_ioctl;

/* --------------------------------------------------------------------------------- descriptors */

enum descriptor_kind descriptor_learn(long file)
{
    struct descriptor *descriptor = descriptor_of(file);
    struct stat status;
    if (descriptor->kind == FILE_UNKNOWN && REAL(SYS_fstat, file, WORD(&status)) == 0) {
        const bool is_solid =
            S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISCHR(status.st_mode);
        descriptor->kind = is_solid ? FILE_SOLID : FILE_STREAM;
    }
    return descriptor->kind;
}

void descriptor_keep(long file)
{
    const struct descriptor *descriptor = descriptor_of(file);
    if (descriptor->kind == FILE_SOCKET) {
        page->socket[descriptor->index].references++;
    } else if (descriptor->kind == FILE_NODE) {
        file_keep(descriptor->index);
    } else if (descriptor->kind == FILE_EVENT) {
        event_keep(descriptor->index);
    }
}

void descriptor_drop(long file)
{
    struct descriptor *descriptor = descriptor_of(file);
    const struct descriptor old = *descriptor;
    *descriptor = (struct descriptor){0};
    for (uint32_t i = 0; old.kind >= FILE_SOCKET && i < interest_count; i++) {
        if (interests[i].file == file || interests[i].epoll == file + 1) {
            interests[i].epoll = 0;
        }
    }
    if (old.kind == FILE_SOCKET) {
        socket_drop(old.index);
    } else if (old.kind == FILE_NODE) {
        file_drop(old.index);
    } else if (old.kind == FILE_EVENT) {
        event_drop(old.index);
    } else if (old.kind == FILE_UNKNOWN || old.kind == FILE_STREAM) {
        tell_system_news(); /* the other end of a pipe may see it */
    }
}

void descriptors_forked(void)
{
    for (long file = 0; file < FILES; file++) {
        if (descriptors[file].kind == FILE_SOCKET) {
            descriptor_keep(file);
        }
    }
}

static short ready_in_system(long file, short events)
{
    struct pollfd one = {.fd = (int)file, .events = events};
    const struct timespec now = {0, 0};
    return REAL(SYS_ppoll, WORD(&one), 1, WORD(&now), 0, 8) == 1 ? one.revents : 0;
}

short descriptor_ready(long file, short events)
{
    const struct descriptor *descriptor = descriptor_of(file);
    switch (descriptor->kind) {
    case FILE_SOCKET:
        return socket_ready(descriptor->index);
    case FILE_EVENT:
        return event_ready(descriptor->index);
    case FILE_CHANCE:
    case FILE_LOG:
    case FILE_NOTHING:
        return POLLIN | POLLOUT;
    default:
        return ready_in_system(file, events);
    }
}

long descriptor_await(long file, short events)
{
    while (descriptor_ready(file, events) == 0) {
        if ((REAL(SYS_fcntl, file, F_GETFL) & O_NONBLOCK) != 0) {
            return 0;
        }
        if (turn_wait(PAGE_NEVER, page->news) == -EINTR) {
            return -EINTR;
        }
    }
    return 0;
}

static bool is_ours(long file)
{
    return descriptor_of(file)->kind >= FILE_SOCKET && descriptor_of(file)->kind != FILE_EPOLL;
}

long call_close(const long *word)
{
    if (word[0] == HOME_FILE) {
        return -EBADF;
    }
    descriptor_drop(word[0]);
    return REAL(SYS_close, word[0]);
}

long call_close_range(const long *word)
{
    const unsigned long last =
        (unsigned long)word[1] < HOME_FILE ? (unsigned long)word[1] : HOME_FILE - 1;
    for (unsigned long file = (unsigned long)word[0]; file <= last && word[2] == 0; file++) {
        descriptor_drop((long)file);
    }
    return word[0] > (long)last ? 0 : REAL(SYS_close_range, word[0], (long)last, word[2]);
}

/* `file` is another descriptor for what `from` stands for. */
static long copied(long from, long file)
{
    if (file >= 0 && file < FILES && file != from) {
        descriptor_drop(file);
        descriptors[file] = *descriptor_of(from);
        descriptor_keep(file);
    }
    return file;
}

long call_dup(const long *word)
{
    return copied(word[0], REAL(SYS_dup, word[0]));
}

long call_dup2(const long *word)
{
    return copied(word[0], REAL(SYS_dup2, word[0], word[1]));
}

long call_dup3(const long *word)
{
    return copied(word[0], REAL(SYS_dup3, word[0], word[1], word[2]));
}

long call_fcntl(const long *word)
{
    const long result = REAL(SYS_fcntl, word[0], word[1], word[2]);
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (word[1] == F_DUPFD || word[1] == F_DUPFD_CLOEXEC) {
        return copied(word[0], result);
    }
    if (word[1] == F_SETFL && descriptor->kind == FILE_SOCKET) {
        page->socket[descriptor->index].is_blocking = (word[2] & O_NONBLOCK) == 0;
    }
    return result;
}

long call_ioctl(const long *word)
{
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (descriptor->kind == FILE_SOCKET && word[1] == 0x541b) { /* FIONREAD */
        *POINTER(int, word[2]) = (int)page_waiting(&page->socket[descriptor->index]);
        return 0;
    }
    if (descriptor->kind == FILE_SOCKET && word[1] == 0x5421) { /* FIONBIO */
        page->socket[descriptor->index].is_blocking = *POINTER(const int, word[2]) == 0;
    }
    return REAL(SYS_ioctl, word[0], word[1], word[2]);
}

/* --------------------------------------------------------------------------------------- epoll */

long call_epoll_create(const long *word)
{
    const long file = REAL(SYS_epoll_create1, word[0]);
    if (file >= 0 && file < FILES) {
        descriptors[file] = (struct descriptor){.kind = FILE_EPOLL};
    }
    return file;
}

/* Its argument was a size. */
long call_epoll_create_old(const long *word)
{
    (void)word;
    return call_epoll_create((const long[]){0});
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

long call_epoll_ctl(const long *word)
{
    const struct epoll_event *event = POINTER(const struct epoll_event, word[3]);
    tell_system_news(); /* who waits already hears of it */
    if (!is_ours(word[2])) {
        const long result = REAL(SYS_epoll_ctl, word[0], word[1], word[2], word[3]);
        if (result == 0 && word[1] != EPOLL_CTL_MOD) {
            descriptor_of(word[0])->index += word[1] == EPOLL_CTL_ADD ? 1 : -1;
        }
        return result;
    }
    struct interest *interest = find_interest(word[0], word[2]);
    if (interest == NULL) {
        return -ENOSPC;
    }
    const bool is_there = interest->epoll != 0;
    if (is_there != (word[1] != EPOLL_CTL_ADD)) {
        return is_there ? -EEXIST : -ENOENT;
    }
    if (word[1] == EPOLL_CTL_DEL) {
        interest->epoll = 0;
        return 0;
    }
    *interest = (struct interest){.epoll = (int32_t)word[0] + 1,
                                  .file = (int32_t)word[2],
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
        const struct descriptor *descriptor = descriptor_of(interest->file);
        const uint32_t changes = descriptor->kind == FILE_SOCKET
                                     ? page->socket[descriptor->index].changes
                                 : descriptor->kind == FILE_EVENT ? event_changes(descriptor->index)
                                                                  : 0;
        const uint32_t ready = (uint32_t)(uint16_t)descriptor_ready(interest->file, 0) &
                               (interest->events | EPOLLERR | EPOLLHUP);
        if (ready == 0 || ((interest->events & EPOLLET) != 0 && interest->seen == changes)) {
            continue;
        }
        interest->seen = changes;
        interest->events = (interest->events & EPOLLONESHOT) != 0 ? 0 : interest->events;
        events[count].events = ready;
        events[count++].data.u64 = interest->data;
    }
    if (descriptor_of(epoll)->index > 0 && count < room &&
        was_quiet[epoll] != page->system_news + 1) {
        const long more = REAL(SYS_epoll_pwait, epoll, WORD(events + count), room - count, 0, 0, 8);
        was_quiet[epoll] = more == 0 ? page->system_news + 1 : 0;
        count += more > 0 ? more : 0;
    }
    return count;
}

/* `until_ns`: 0: it does not wait. */
static long wait_for_events(const long *word, int64_t until_ns)
{
    struct epoll_event *events = POINTER(struct epoll_event, word[1]);
    turn_yield();
    for (;;) {
        const long count = collect(word[0], events, word[2]);
        if (count > 0) {
            return count;
        }
        if (until_ns == 0) {
            turn_idle();
            return collect(word[0], events, word[2]);
        }
        if (until_ns <= page->now_ns) {
            return 0;
        }
        if (turn_wait(until_ns, page->news) == -EINTR) {
            return -EINTR;
        }
    }
}

static int64_t deadline_of_ms(long ms)
{
    return ms == 0 ? 0 : (int)ms < 0 ? PAGE_NEVER : page->now_ns + (int)ms * INT64_C(1000000);
}

static int64_t deadline_of(const struct timespec *delay)
{
    if (delay == NULL) {
        return PAGE_NEVER;
    }
    const int64_t ns = delay->tv_sec * NS_PER_S + delay->tv_nsec;
    return ns == 0 ? 0 : page->now_ns + ns;
}

long call_epoll_wait(const long *word)
{
    return wait_for_events(word, deadline_of_ms(word[3]));
}

long call_epoll_pwait2(const long *word)
{
    return wait_for_events(word, deadline_of(POINTER(const struct timespec, word[3])));
}

/* ---------------------------------------------------------------------------------------- poll */

static long look(struct pollfd *files, long count)
{
    long ready = 0;
    bool has_others = false;
    for (long i = 0; i < count; i++) {
        files[i].revents = 0;
        if (files[i].fd >= 0 && is_ours(files[i].fd)) {
            files[i].revents =
                (short)(descriptor_ready(files[i].fd, 0) & (files[i].events | POLLERR | POLLHUP));
            ready += files[i].revents != 0 ? 1 : 0;
        } else {
            has_others |= files[i].fd >= 0;
        }
    }
    for (long i = 0; has_others && i < count; i++) {
        if (files[i].fd >= 0 && !is_ours(files[i].fd)) {
            files[i].revents = ready_in_system(files[i].fd, files[i].events);
            ready += files[i].revents != 0 ? 1 : 0;
        }
    }
    return ready;
}

static long poll_until(struct pollfd *files, long count, int64_t until_ns)
{
    turn_yield();
    for (;;) {
        const long ready = look(files, count);
        if (ready > 0) {
            return ready;
        }
        if (until_ns == 0) {
            turn_idle();
            return look(files, count);
        }
        if (until_ns <= page->now_ns) {
            return 0;
        }
        if (turn_wait(until_ns, count > 0 ? page->news : NO_DESCRIPTORS) == -EINTR) {
            return -EINTR;
        }
    }
}

long call_poll(const long *word)
{
    return poll_until(POINTER(struct pollfd, word[0]), word[1], deadline_of_ms(word[2]));
}

long call_ppoll(const long *word)
{
    return poll_until(POINTER(struct pollfd, word[0]), word[1],
                      deadline_of(POINTER(const struct timespec, word[2])));
}

static const short select_events[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

static long select_until(const long *word, int64_t until_ns)
{
    struct pollfd files[FD_SETSIZE];
    long count = 0;
    for (int file = 0; file < word[0] && file < FD_SETSIZE; file++) {
        short events = 0;
        for (int set = 0; set < 3; set++) {
            const fd_set *asked = POINTER(const fd_set, word[1 + set]);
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
        fd_set *asked = POINTER(fd_set, word[1 + set]);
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

long call_select(const long *word)
{
    const struct timeval *delay = POINTER(const struct timeval, word[4]);
    const int64_t ns = delay == NULL ? 1 : delay->tv_sec * NS_PER_S + delay->tv_usec * NS_PER_US;
    return select_until(word, delay == NULL ? PAGE_NEVER : ns == 0 ? 0 : page->now_ns + ns);
}

long call_pselect(const long *word)
{
    return select_until(word, deadline_of(POINTER(const struct timespec, word[4])));
}
