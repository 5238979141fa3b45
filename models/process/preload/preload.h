/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library that squall loads into the program of each node (LD_PRELOAD). It handles the
 * system calls that would expose the host, with the kernel's convention: a result or -errno.
 * Frequent calls arrive through interposed libc symbols (libc.c). All others, including those
 * that libc makes internally, arrive through a seccomp trap (seccomp.c).
 *
 * Handlers can interrupt any code, so they must not allocate or call a function that makes
 * system calls. */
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
#define FILES     65536 /* descriptors per process */
#define HOME_FILE 4095  /* descriptor of the node's directory; HOME is its path in every run */
#define HOME      "/proc/self/fd/4095"

/* Follows a declaration, and exports the function under this symbol. */
#define AS(name) __asm__(#name) __attribute__((visibility("default")))

/* The memory shared with squall; NULL: squall did not start this program. */
extern struct shm *shm;
/* The slot of this thread; -1: the scheduler does not manage it. */
extern _Thread_local int self;
/* Threads that were created and have not had their first turn. */
extern uint32_t threads_starting;

static inline struct shm_thread *thread_self(void)
{
    return &shm->thread[self];
}

/* -------------------------------------------------------------------------------- system calls */

struct syscall_args {
    long arg[6];
};
/* Makes a system call that the seccomp filter lets through. No other code can. */
long real_syscall(long number, const struct syscall_args *args);
#define REAL(number, ...) real_syscall(number, &(struct syscall_args){__VA_OPT__({__VA_ARGS__})})
#define ARG(pointer)      ((long)(uintptr_t)(pointer))

/* Handles a system call, given its arguments. Returns the result or -errno. */
typedef long syscall_handler(const long *arg);
#define POINTER(type, arg) ((type *)(uintptr_t)(arg))
/* Indexed by system call number; NULL: the kernel handles the call. */
extern syscall_handler *const syscall_handlers[];
extern const uint32_t syscall_count;
long syscall_dispatch(long number, const struct syscall_args *args);

#define CALL(name, handler) syscall_handler handler;
#include "syscalls.def"
#undef CALL

/* ----------------------------------------------------------------------------------- scheduler */

#define NO_DESCRIPTORS UINT64_MAX

/* Blocks until the deadline, until shm->events differs from `has_seen`, or until another
 * condition in the thread's slot is met. Returns 0, or -EINTR after a signal. */
long scheduler_wait(int64_t until_ns, uint64_t has_seen);
/* Lets the scheduler choose among the runnable threads, including this one. */
void scheduler_yield(void);
/* Yields after a poll that found nothing. Repeated empty polls let virtual time advance. */
void scheduler_idle(void);
/* Takes a sample of a long-running thread. `state` is a hash of its registers. */
void scheduler_sample(uint64_t state);
/* Lets squall empty the outbox. The same thread continues afterwards. */
void scheduler_flush_outbox(void);
/* Frees the slot of this thread, or all slots of its process, and passes the turn on. */
void scheduler_leave(bool is_process);
/* Allocates a runnable slot for a new thread; -1: none is free. */
int scheduler_new_slot(uint32_t process);
/* Binds the calling thread to its slot and waits for its first turn. */
void scheduler_enter(int slot);
/* Binds the main thread to slot 0, which squall has prepared in the shared `memory`. */
void scheduler_begin(struct shm *memory);
/* Sets shm->is_untracked if the caller is not the thread that the scheduler expects: a child of a
 * raw clone(2) or fork(2), or a signal handler that interrupted a parked thread. */
void scheduler_check_caller(void);

/* Only the thread that has the turn may change the shared memory. */
static inline bool has_turn(void)
{
    return self >= 0 && shm->holder == (uint32_t)self;
}

/* Appends a record with all of its data. Flushes the outbox first if it is too full. */
void outbox_add(const struct shm_record *record, const void *data);
/* Reports that the current call is refused, and returns -error. `argument` may be "". */
long outbox_refuse(enum shm_refusal reason, const char *argument, int error);
/* Returns the result of a real call. If the host lacked a resource for it, squall ends the run
 * with a host error before it looks at anything else that the program did. */
long host_checked(long result);

/* --------------------------------------------------------------------------------- descriptors */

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

struct descriptor {
    uint8_t kind;
    uint16_t index; /* of the socket, timerfd or open file; for epoll, the number of kernel
                       descriptors watched */
};
extern struct descriptor *descriptors; /* FILES entries */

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
void fd_ref_sockets(void);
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

long file_write(long file, const struct iovec *parts, int count, int64_t offset);
/* Reports a path that the program read or looked up, unless it is in the node's directory. */
void file_report_input(long directory, const char *path, bool is_listed);
void file_unref(uint32_t index);
void file_ref(uint32_t index);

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

/* Closes the sockets of children that a signal terminated. */
void task_reap(void);
/* Converts a real tid, as libc uses it, to the virtual one that gettid() returns. */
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
/* Installs the signal handlers and the seccomp filter. */
void seccomp_begin(void);

void random_fill(void *data, size_t size);
int64_t time_now(void); /* reads the monotonic clock, and counts the read */

/* The deadline for a timeout of poll(2) or ppoll(2). 0: do not block; SHM_NEVER: no timeout. */
int64_t time_deadline_ms(long ms);
int64_t time_deadline(const struct timespec *delay);

#endif
