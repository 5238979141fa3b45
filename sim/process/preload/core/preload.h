/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kernel of a node, which the loader brings into each process. It handles the system calls that
 * would expose the host, with Linux's convention: a result or -errno. Calls arrive through a
 * seccomp trap (trap.c), a patched `syscall` instruction (arch.h) or the vDSO (vdso.c).
 *
 * Handlers can interrupt any code, so they must not allocate, use thread-local storage, or call a
 * function that makes system calls. An invalid pointer ends a handler, and the call fails with
 * EFAULT. */
#ifndef SQUALL_PRELOAD_PRELOAD_H
#define SQUALL_PRELOAD_PRELOAD_H

#include "sim/process/arch/call.h"
#include "sim/process/shm/shm_boot.h"
#include "sim/process/shm/shm_socket.h"
#include "sim/process/shm/shm_text.h"
#include "sim/process/shm/syscall_table.h"

#include <errno.h>
#include <signal.h>
#include <stdckdint.h>
#include <stddef.h>
#include <sys/uio.h>
#include <time.h>

#define NS_PER_S  INT64_C(1000000000)
#define NS_PER_US INT64_C(1000)

/* The memory shared with squall; NULL: the loader has not mapped it yet. */
extern struct shm *shm;
/* The slot of the calling thread. Only the holder of the turn runs. */
#define self ((int)shm->holder)

static inline struct shm_thread *thread_self(void)
{
    return &shm->thread[self];
}

/* -------------------------------------------------------------------------------- system calls */

/* Handles a system call, given its arguments. Returns the result or -errno. */
typedef long syscall_handler(const long *arg);
/* Indexed by system call number; NULL: the kernel handles the call. */
extern syscall_handler *const syscall_handlers[SYSCALL_COUNT];
/* Makes a system call for the vDSO or an interposed function, without a trap. */
long syscall_dispatch(long number, const struct syscall_args *args);
/* Keeps the current call out of the digest and the call count. Handlers call it for files of the
 * host, whose number and results depend on the host. */
void syscall_uncounted(void);
/* Adds the first `result` bytes that a call has written or sent to the digest. Returns `result`,
 * which may be an error. */
long syscall_wrote(const struct iovec *parts, long result);

#define SIMULATED(name, handler, note)         syscall_handler handler;
#define REFUSED_BY(name, handler, error, note) syscall_handler handler;
#include "sim/process/shm/syscalls.def"

/* The class of one value of a FLAG_VALUES set. A value without a row is CLASS_REFUSED. */
enum call_class flag_class(enum flag_set set, long value);
/* Returns 0 if the value, or each bit of it in a FLAG_BITS set, is simulated or harmless. Otherwise
 * it reports the refusal by name and returns the -errno of the set. */
long flag_check(enum flag_set set, long value);

/* ----------------------------------------------------------------------------------- scheduler */

#define NO_DESCRIPTORS UINT64_MAX

/* Blocks until the deadline, until shm->events differs from `has_seen`, or until another
 * condition in the thread's slot is met. Returns 0, or -EINTR if a signal is pending. The handler
 * of the signal runs when the system call has ended. */
long scheduler_wait(int64_t until_ns, uint64_t has_seen);
/* Blocks until the deadline. Returns 0 or -EINTR. */
long scheduler_sleep(int64_t until_ns);
/* A handler returns this instead of -EINTR if SA_RESTART applies to the call (signal(7)). */
#define RESTART_CALL (-512)
static inline long restartable(long result)
{
    return result == -EINTR ? RESTART_CALL : result;
}
/* Lets the scheduler choose among the runnable threads, including this one. */
void scheduler_yield(void);
/* Yields after a poll that found nothing. Repeated empty polls let virtual time advance. */
void scheduler_idle(void);
/* Call it after each read or write. Repeated reads at the end of a file let virtual time advance.
 */
void scheduler_count_transfer(bool is_read, long result);
/* Call it from the program's code after each release of a lock. It may sleep. */
void scheduler_count_unlock(void);
/* Lets squall empty the outbox. The same thread continues afterwards. */
void scheduler_flush_outbox(void);

/* Only the thread that has the turn may change the shared memory. */
static inline bool has_turn(void)
{
    return shm->holder < SHM_THREADS;
}

/* Appends a record with all of its data. Flushes the outbox first if it is too full. */
void outbox_add(const struct shm_record *record, const void *data);
/* Reports that the current call is refused, and returns -error. `argument` may be "". */
long outbox_refuse(enum shm_refusal reason, const char *argument, int error);
/* Reports an absolute path of the host that the program read or looked up. */
void outbox_input(const char *path, bool is_listed);
/* Returns the result of a real call. If the host lacked a resource for it, squall ends the run
 * with a host error before it looks at anything else that the program did. */
long host_checked(long result);
/* Opens a file that the node's kernel closes before the call ends. The program's RLIMIT_NOFILE does
 * not apply. Returns a real descriptor or -errno. */
long limits_open(const char *path, int flags);

/* ----------------------------------------------------------------------------------- CPU costs */

/* These charge the calling thread (shm_compute.h), and do nothing if the program has no costs. */
void compute_add(enum program_cost cost, int64_t count);
/* For the bytes of a read or write. Returns `result`, which may be an error. */
long compute_transfer(long result);
/* For the requests in the `size` bytes that it has just removed from the socket's queue. */
void compute_requests(struct shm_socket *socket, size_t size);

/* ----------------------------------------------------------------- processes, signals and time */

/* The index of the calling process, below SHM_PROCESSES. A later process may reuse it. */
static inline uint32_t process_self(void)
{
    return thread_self()->process;
}

/* The pid that programs see for a process index. */
static inline int32_t task_pid(uint32_t process)
{
    return shm->process[process].pid;
}

/* The ids for the file system. */
static inline struct credentials credentials_self(void)
{
    const struct shm_user *user = &shm->process[process_self()].user;
    return (struct credentials){user->users.file, user->groups.file};
}

static inline struct credentials credentials_effective(uint32_t process)
{
    const struct shm_user *user = &shm->process[process].user;
    return (struct credentials){user->users.effective, user->groups.effective};
}

/* The CPU on which the calling thread appears to run. */
static inline uint32_t cpu_self(void)
{
    return (uint32_t)__builtin_ctzll(~thread_self()->settings.excluded_cpus);
}

/* Sends a signal, such as SIGPIPE, to the calling thread. It is delivered when the call ends. */
void signal_raise(int signal);
/* Replaces the signal mask until the call ends, as ppoll(2) does. `mask` may be NULL. */
void signal_use_mask(const uint64_t *mask);
/* The signals that are pending for the calling thread or its process. Bit i is signal i + 1. */
uint64_t signal_pending_set(void);
/* Removes the lowest pending signal of the set and returns it; 0: none is pending. */
int signal_take(uint64_t signals, siginfo_t *info);
/* A count that changes whenever a signal is sent to the calling process (EPOLLET). */
uint32_t signal_changes(void);

void random_fill(void *data, size_t size);

/* True if the value is one that the kernel accepts as a timeout. */
static inline bool time_is_valid(const struct timespec *time)
{
    return time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < NS_PER_S;
}

/* `from_ns` plus a valid time, or SHM_NEVER if the sum is too large. */
static inline int64_t time_add(int64_t from_ns, const struct timespec *time)
{
    int64_t sum = 0;
    const bool overflows = ckd_mul(&sum, time->tv_sec, NS_PER_S) ||
                           ckd_add(&sum, sum, time->tv_nsec) || ckd_add(&sum, sum, from_ns);
    return overflows ? SHM_NEVER : sum;
}

/* The deadline for a timeout of poll(2) or ppoll(2). 0: do not block; SHM_NEVER: no timeout. */
int64_t time_deadline_ms(long ms);
int64_t time_deadline(const struct timespec *delay);

#endif
