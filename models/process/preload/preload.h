/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library that squall loads into each program of a node (LD_PRELOAD). System calls that would
 * let the real world in are answered here, in the words of the kernel: a result or -errno. Calls of
 * the C library that programs make often come by their names (names.c), all others, those that the
 * C library makes itself among them, by a trap of the kernel (trap.c).
 *
 * Nothing here may allocate, or call what asks the system: it runs in the middle of anything. */
#ifndef SQUALL_PRELOAD_PRELOAD_H
#define SQUALL_PRELOAD_PRELOAD_H

#include "../shm.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#define NS_PER_S  INT64_C(1000000000)
#define NS_PER_US INT64_C(1000)
#define FILES     65536 /* descriptors of a process */
#define HOME_FILE 4095  /* the folder of the node, which has this name in each run: */
#define HOME      "/proc/self/fd/4095"

/* Behind a declaration: the name of a function for programs. */
#define AS(name) __asm__(#name) __attribute__((visibility("default")))

/* The memory that squall has as well; NULL: this program is not run by squall. */
extern struct shm *shm;
/* The slot of this thread; -1: the library does not know it. */
extern _Thread_local int self;
/* Threads that were made and are not here yet. */
extern uint32_t threads_starting;

static inline struct shm_thread *thread_self(void)
{
    return &shm->thread[self];
}

/* ------------------------------------------------------------------------------- the real system
 */

struct syscall_args {
    long arg[6];
};
/* The only place from which system calls reach the kernel. */
long real_syscall(long number, const struct syscall_args *args);
#define REAL(number, ...) real_syscall(number, &(struct syscall_args){__VA_OPT__({__VA_ARGS__})})
#define ARG(pointer)      ((long)(uintptr_t)(pointer))

/* A call that is answered here, with the words of its arguments. */
typedef long syscall_handler(const long *arg);
#define POINTER(type, arg) ((type *)(uintptr_t)(arg))
/* How each call is answered; NULL: by the kernel. */
extern syscall_handler *const syscall_handlers[];
extern const uint32_t syscall_count;
long syscall_dispatch(long number, const struct syscall_args *args);

#define CALL(name, handler) syscall_handler handler;
#include "syscalls.def"
#undef CALL

/* --------------------------------------------------------------------------------------- turns */

#define NO_DESCRIPTORS UINT64_MAX

/* Waits until then, or for what the slot says besides; -EINTR: a signal came. */
long scheduler_wait(int64_t until_ns, uint64_t has_seen);
/* Lets another thread run, if one can and chance wants it. */
void scheduler_yield(void);
/* Nothing was found: who asks again and again without waiting lets time pass. */
void scheduler_idle(void);
/* squall has found this thread running for long, in this state. */
void scheduler_sample(uint64_t state);
/* squall reads the outbox, and this thread goes on. */
void scheduler_flush_outbox(void);
/* This thread, or the whole process, gives its turn away for good. */
void scheduler_leave(bool is_process);
/* A slot for a new thread, which can run at once; -1: there are too many. */
int scheduler_new_slot(uint32_t process);
/* The new thread is here, in the slot. */
void scheduler_enter(int slot);
/* The program begins, in the first slot, which squall has made; `memory`: what both share. */
void scheduler_begin(struct shm *memory);
/* Sets shm->is_untracked if the caller is not the thread that the scheduler expects: a child of a
 * raw clone(2) or fork(2), or a signal handler that interrupted a parked thread. */
void scheduler_check_caller(void);

/* Only the thread that has the turn may change the shared memory. */
static inline bool has_turn(void)
{
    return self >= 0 && shm->holder == (uint32_t)self;
}

/* Adds to what squall reads; all of `data` or nothing. */
void outbox_add(const struct shm_record *record, const void *data);
/* Reports that the present call is refused, and returns -error. `argument` may be "". */
long outbox_refuse(enum shm_refusal reason, const char *argument, int error);
/* Returns the result of a real call. If the host lacked a resource for it, squall ends the run
 * with a host error before it looks at anything else that the program did. */
long host_checked(long result);

/* --------------------------------------------------------------------------------- descriptors */

enum fd_kind {
    FD_UNKNOWN, /* the system's; whether it can block is not known yet */
    FD_REGULAR, /* the system's, and never blocks */
    FD_PIPE,    /* the system's, between threads of this node */
    FD_DISK,    /* a file on the disk of the node */
    FD_SOCKET,
    FD_TIMER, /* a time or signals */
    FD_EPOLL,
    FD_RANDOM,
    FD_LOG,
    FD_EMPTY, /* at its end at once */
};

struct descriptor {
    uint8_t kind;
    uint16_t index; /* of a socket, an event or a name */
};
extern struct descriptor *descriptors; /* FILES of them */

static inline struct descriptor *fd_of(long file)
{
    static struct descriptor none;
    return file >= 0 && file < FILES ? &descriptors[file] : &none;
}

/* Something may have happened to descriptors of the system. */
static inline void notify_kernel_event(void)
{
    shm->events++;
    shm->kernel_events++;
}

/* Looks at what the system says of a descriptor that is not known yet. */
enum fd_kind fd_classify(long file);
/* Waits until it can be done at once; unless it is not to wait: then the system says so. */
long fd_await(long file, short events);
/* One more descriptor for the same thing, or one less. */
void fd_ref(long file);
void fd_unref(long file);
void fd_ref_sockets(void);
/* What poll(2) says of it now. */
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
    int flags; /* of send(2) and recv(2) */
};
long socket_send(uint32_t index, const struct bytes *bytes);
long socket_receive(uint32_t index, const struct bytes *bytes);
short socket_ready(uint32_t index);
void socket_unref(uint32_t index);

long file_write(long file, const struct iovec *parts, int count, int64_t offset);
/* Reports a path that the program has read or looked for, unless it is the node's own. */
void file_report_input(long directory, const char *path, bool is_listed);
void file_unref(uint32_t index);
void file_ref(uint32_t index);

struct timerfd {
    uint64_t signals; /* that it tells of; 0: it tells of a time */
    int64_t next_ns;  /* PAGE_NEVER: it is not set */
    int64_t interval_ns;
    uint32_t references;
    bool is_date; /* what it is set to counts from 1970 */
};

/* Returns a descriptor for a new entry, or -errno. `flags` are those of open(2). */
long timerfd_open(struct timerfd timerfd, long flags);
/* NULL: the descriptor is neither a timerfd nor a signalfd. */
struct timerfd *timerfd_of(long file);
long timerfd_read(uint32_t index, void *data, size_t size);
short timerfd_ready(uint32_t index);
/* Another number when there is more to tell than before. */
uint32_t timerfd_changes(uint32_t index);
/* When the next one tells of a time that has not come yet. */
int64_t timerfd_next(void);
void timerfd_ref(uint32_t index);
void timerfd_unref(uint32_t index);

/* Closes what children had open that were ended by a signal. */
void task_reap(void);
/* What gettid() says in a thread that the C library knows by this number. */
long task_tid(long tid);
void task_begin(void);
/* The pid that programs see for a process of the node. */
int32_t task_pid(uint32_t process);
/* The slot of the thread with this real or virtual tid; shm->threads: there is none. */
uint32_t task_slot_of(long tid);
/* Applies SIGKILL to the process of a thread. It must not be the calling process. */
void task_kill(const struct shm_thread *thread);

extern uint64_t signal_pending;
extern uint32_t signal_arrivals;
/* Makes the signal pending if the program accepts it with signalfd or sigtimedwait. False: it does
 * not, so the handler applies. */
bool signal_queue(int signal);
int signal_dequeue(uint64_t signals);
long signal_deliver(void);
/* Runs the program's SIGSEGV handler, or terminates the process with that signal. */
void signal_segv(siginfo_t *info, void *context);

/* The context that the current SIGSYS interrupted; NULL outside the handler. */
extern _Thread_local ucontext_t *seccomp_context;

void libc_begin(void);
/* Calls of the system are answered here from now on. */
void seccomp_begin(void);

void random_fill(void *data, size_t size);
int64_t time_now(void); /* monotonic, and counts who asks */

/* The deadline for a timeout of poll(2) or ppoll(2). 0: do not block; SHM_NEVER: no timeout. */
int64_t time_deadline_ms(long ms);
int64_t time_deadline(const struct timespec *delay);

#endif
