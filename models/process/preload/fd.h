/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptors, sockets and readiness. */
#ifndef SQUALL_PRELOAD_FD_H
#define SQUALL_PRELOAD_FD_H

#include "preload.h"

/* Sets up descriptors 0 to 2 of the first process. */
void fd_begin(void);
/* Runs in the parent before a fork. The arguments are process indexes (process_self). */
void fd_fork(uint32_t parent, uint32_t child);
/* Closes the descriptors of a process that ended, or whose fork failed. The caller may be a thread
 * of another process. It must not block. */
void fd_exit(uint32_t process);

enum fd_kind {
    FD_UNKNOWN, /* kernel descriptor, not classified yet */
    FD_REGULAR, /* kernel descriptor that never blocks */
    FD_PIPE,    /* kernel pipe, socket pair or similar, between threads of this node */
    FD_DISK,    /* file on the simulated disk */
    FD_SOCKET,
    FD_TIMER, /* timerfd or signalfd */
    FD_EPOLL,
    FD_RANDOM,
    FD_LOG,
    FD_EMPTY, /* always at end-of-file */
};

#define descriptors (shm->net.descriptor[process_self()])

static inline struct descriptor *fd_of(long file)
{
    static struct descriptor none;
    return file >= 0 && file < FILES ? &descriptors[file] : &none;
}

/* Records that the readiness of a kernel descriptor may have changed. */
static inline void notify_kernel_event(void)
{
    shm->events++;
    shm->kernel_events++;
}

/* Returns the kind of a descriptor. Classifies an unknown one with fstat(2). */
enum fd_kind fd_classify(long file);
/* Blocks until the descriptor is ready. Returns 0 or -EINTR. With O_NONBLOCK it returns 0
 * immediately, and the caller gets EAGAIN later. */
long fd_await(long file, short events);
/* Add or drop a reference to the object behind a descriptor. */
void fd_ref(long file);
void fd_unref(long file);
/* The current poll(2) events of a descriptor. */
short fd_ready(long file, short events);
/* The same from the kernel, without blocking. */
short fd_ready_in_kernel(long file, short events);
/* True if the library decides whether the descriptor is ready, and not the kernel. */
bool fd_is_simulated(long file);
/* Removes a descriptor from every epoll instance. If it is one itself, empties it. */
void epoll_forget(long file);

struct bytes {
    const struct iovec *parts;
    int count;
    int flags; /* flags of send(2) and recv(2) */
};
long socket_send(uint32_t index, const struct bytes *bytes);
long socket_receive(uint32_t index, const struct bytes *bytes);
short socket_ready(uint32_t index);
void socket_unref(uint32_t index);

/* A timerfd or a signalfd. */
struct timerfd {
    uint64_t signals; /* mask of a signalfd; 0: this is a timerfd */
    int64_t next_ns;  /* next expiration; SHM_NEVER: disarmed */
    int64_t interval_ns;
    uint32_t references;
    bool is_date; /* absolute times use CLOCK_REALTIME */
};

/* Returns a descriptor for a new entry, or -errno. `flags` are those of open(2). */
long timerfd_open(struct timerfd timerfd, long flags);
/* NULL: the descriptor is neither a timerfd nor a signalfd. */
struct timerfd *timerfd_of(long file);
long timerfd_read(uint32_t index, void *data, size_t size);
short timerfd_ready(uint32_t index);
/* A value that changes with each new expiration or signal (EPOLLET). */
uint32_t timerfd_changes(uint32_t index);
/* The earliest future expiration of any timerfd, or SHM_NEVER. */
int64_t timerfd_next(void);
void timerfd_ref(uint32_t index);
void timerfd_unref(uint32_t index);

#endif
