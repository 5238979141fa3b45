/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptor tables, open file descriptions and epoll interest lists in the shared memory
 * (shm.h). Any process of the node can therefore close the descriptors of one that was killed, and
 * a table does not depend on the address space of its process.
 *
 * Entries refer to each other by index. Index 0 is never used and means "none". */
#ifndef SQUALL_PROCESS_SHM_FD_H
#define SQUALL_PROCESS_SHM_FD_H

#include "sim/process/shm/shm_base.h"

#define SHM_FILES        16384 /* descriptors per process */
#define SHM_DESCRIPTIONS 32768
#define SHM_INTERESTS    65536
#define SHM_TIMERS       1024
#define SHM_HELD         15 /* descriptions that the system calls of one thread use at a time */

enum fd_kind {
    FD_FREE,
#define FD_KIND(name, ops) FD_##name,
#include "sim/process/shm/fd_kinds.def"
#undef FD_KIND
    FD_KIND_COUNT,
};

/* An open file description, which dup(2), fork(2) and SCM_RIGHTS share. */
struct shm_description {
    uint32_t kind;       /* enum fd_kind */
    uint32_t references; /* descriptors, system calls in progress and messages in flight */
    uint32_t flags;      /* the access mode and status flags, as F_GETFL returns them */
    uint32_t object;     /* belongs to the kind, like `offset` and `state` */
    int64_t offset;
    uint64_t state[2];
    uint32_t watchers; /* interests in this description, linked by `next_watcher` */
    int32_t owner;     /* F_SETOWN */
    int32_t signal;    /* F_SETSIG */
};

struct shm_descriptor {
    uint16_t description; /* 0: the number is unused, or the host's kernel serves it */
    uint16_t is_cloexec;
};

/* An entry of an epoll interest list. */
struct shm_interest {
    uint32_t epoll; /* description of the epoll instance; 0: the entry is free */
    uint32_t target;
    int32_t file;
    uint32_t events; /* 0: EPOLLONESHOT has disabled it */
    uint64_t data;
    uint32_t next_watcher;
    uint32_t next_ready; /* also links the free entries */
    uint32_t is_listed;  /* it is on the ready list */
};

/* The ready list of an epoll instance is in the `state` of its description. */
enum { EPOLL_FIRST, EPOLL_LAST };

/* A timerfd, or a signalfd, which never expires. Their readiness changes without a call on them. */
struct shm_timer {
    uint32_t description; /* 0: the entry is free */
    uint32_t has_expired; /* since the last read */
    uint32_t is_date;     /* the clock is CLOCK_REALTIME */
    uint32_t is_absolute; /* next_ns is a date, and follows steps of that clock */
    int64_t next_ns;      /* next expiration; SHM_NEVER: disarmed */
    int64_t interval_ns;
};

/* The descriptions that the system calls in progress of one thread keep open. */
struct shm_held {
    uint32_t process;
    uint16_t count;
    uint16_t description[SHM_HELD];
};

struct shm_fd {
    uint32_t description_end;  /* higher entries were never used */
    uint32_t description_free; /* linked by `object` */
    uint32_t interest_end;
    uint32_t interest_free;
    uint32_t timer_end;
    uint32_t signalfds;
    /* By thread slot. Bit i: the thread waits for a description whose index is i modulo 64. */
    uint64_t waits[SHM_THREADS];
    struct shm_held held[SHM_THREADS];
    uint32_t descriptor_end[SHM_PROCESSES]; /* higher descriptors have no description */
    struct shm_timer timer[SHM_TIMERS];
    struct shm_description description[SHM_DESCRIPTIONS];
    struct shm_interest interest[SHM_INTERESTS];
    struct shm_descriptor descriptor[SHM_PROCESSES][SHM_FILES];
};

#endif
