/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Threads and processes of a node: creation, exit, wait(2) and virtual ids. A forked process has
 * its own thread slots and inherits the parent's sockets. execve(2) is refused, because the
 * seccomp filter would trap the new program before this library is loaded. */
#include "fd.h"
#include "file.h"

#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#define PROCESSES_MAX 64
#define TIDS_FIRST    100000 /* base of the virtual tids of threads other than main threads */

typedef void *routine(void *argument);

/* The dynamic linker finds these symbols before those of libc. */
int own_pthread_create(pthread_t *restrict id, const pthread_attr_t *restrict attributes,
                       routine *run, void *restrict argument) AS(pthread_create);
pid_t own_fork(void) AS(fork);

/* The arguments of thread_start, by slot. */
static struct start_args {
    routine *run;
    void *argument;
    int slot;
} thread_starts[SHM_THREADS];

/* Children of this process, in order of creation. */
static struct child {
    int32_t pid; /* real pid; 0: none */
    uint32_t process;
    bool is_open; /* its descriptors are not closed yet */
} children[PROCESSES_MAX];

static int32_t own_pid; /* real pid */
static int child_slot;  /* slot of the process being forked */
static bool is_forking; /* inside own_fork, which counts the references to sockets */

static void *thread_start(void *argument)
{
    const struct start_args start_args = *(const struct start_args *)argument;
    scheduler_enter(start_args.slot);
    SHM_ASSERT(threads_starting > 0);
    threads_starting--;
    return start_args.run(start_args.argument);
}

int own_pthread_create(pthread_t *restrict id, const pthread_attr_t *restrict attributes,
                       routine *run, void *restrict argument)
{
    static int (*real)(pthread_t *, const pthread_attr_t *, routine *, void *);
    if (real == NULL) {
        void *symbol = dlsym(RTLD_NEXT, "pthread_create");
        memcpy(&real, &symbol, sizeof(real));
    }
    if (shm == NULL || self < 0) {
        return real(id, attributes, run, argument);
    }
    const int slot = scheduler_new_slot(thread_self()->process);
    if (slot < 0) {
        return EAGAIN;
    }
    thread_starts[slot] = (struct start_args){run, argument, slot};
    threads_starting++;
    const int result = real(id, attributes, thread_start, &thread_starts[slot]);
    if (result != 0) {
        shm->thread[slot].state = THREAD_FREE;
        threads_starting--;
        shm->host_errno = result == EAGAIN ? result : shm->host_errno;
    }
    return result;
}

static void before_fork(void)
{
    if (shm != NULL && !is_forking) { /* libc forks by itself, as in daemon(3) */
        shm->is_untracked = 1;
    }
    child_slot = shm == NULL ? -1 : scheduler_new_slot(++shm->processes);
    if (child_slot >= 0) {
        fd_fork(process_self(), shm->processes % SHM_PROCESSES);
        file_fork(process_self(), shm->processes % SHM_PROCESSES);
    }
}

static void in_child(void)
{
    if (child_slot >= 0) {
        own_pid = (int32_t)REAL(SYS_getpid);
        REAL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
        memset(children, 0, sizeof(children));
        scheduler_enter(child_slot);
    }
}

int32_t task_pid(uint32_t process)
{
    return shm->process_first + (int32_t)process - 1;
}

pid_t own_fork(void)
{
    static pid_t (*real)(void);
    if (real == NULL) {
        void *symbol = dlsym(RTLD_NEXT, "fork");
        memcpy(&real, &symbol, sizeof(real));
    }
    if (shm == NULL) {
        return real();
    }
    is_forking = true;
    const pid_t pid = real();
    is_forking = false;
    if (pid <= 0) {
        shm->host_errno = pid < 0 ? errno : shm->host_errno;
        return pid;
    }
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        if (children[i].pid == 0 && !children[i].is_open) {
            children[i] = (struct child){pid, shm->thread[child_slot].process, true};
            break;
        }
    }
    return task_pid(shm->thread[child_slot].process);
}

void task_begin(void)
{
    own_pid = (int32_t)REAL(SYS_getpid);
    pthread_atfork(before_fork, NULL, in_child);
}

long sys_exit(const long *arg)
{
    if (REAL(SYS_getpid) == own_pid) {
        scheduler_leave(false);
    }
    return REAL(SYS_exit, arg[0]);
}

/* A vfork child, which shares memory until execve, does not count as a process of the node. */
long sys_exit_group(const long *arg)
{
    if (REAL(SYS_getpid) == own_pid) {
        if (thread_self()->process != 1) {
            fd_exit(process_self()); /* so that peers see the close at a deterministic time */
        }
        shm->events++;
        if (thread_self()->process == 1) {
            outbox_add(&(struct shm_record){.kind = RECORD_EXIT, .word = (uint32_t)arg[0]}, NULL);
        } else {
            shm_notify_parent(shm, thread_self()->parent);
        }
        scheduler_leave(true);
    }
    return REAL(SYS_exit_group, arg[0]);
}

static bool is_running(uint32_t process)
{
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (shm->thread[i].state != THREAD_FREE && shm->thread[i].process == process) {
            return true;
        }
    }
    return false;
}

/* Reports to squall if an external signal, such as the OOM killer's, terminated the child. */
static void check_death(const struct child *child)
{
    siginfo_t info = {.si_pid = 0};
    if (child->pid != 0 &&
        REAL(SYS_waitid, P_PID, child->pid, ARG(&info), WEXITED | WNOHANG | WNOWAIT, 0) == 0 &&
        info.si_pid != 0 && info.si_code != CLD_EXITED && shm_is_host_signal(shm, info.si_status)) {
        shm->host_signal = info.si_status;
    }
}

void task_reap(void)
{
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        struct child *child = &children[i];
        if (!child->is_open || is_running(child->process)) {
            continue;
        }
        check_death(child);
        fd_exit(child->process % SHM_PROCESSES);
        file_exit(child->process % SHM_PROCESSES);
        child->is_open = false;
    }
}

/* Returns a terminated child that matches `pid` as in wait4(2), or NULL. `has_one` is set if any
 * child matches. */
static struct child *find_dead(long pid, bool *has_one)
{
    *has_one = false;
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        struct child *child = &children[i];
        if (child->pid != 0 && (pid <= 0 || pid == task_pid(child->process))) {
            *has_one = true;
            if (!is_running(child->process)) {
                return child;
            }
        }
    }
    return NULL;
}

static struct child *wait_for(long pid, long options, long *result)
{
    bool has_one = false;
    struct child *child = find_dead(pid, &has_one);
    *result = has_one ? 0 : -ECHILD;
    while (child == NULL && has_one && (options & WNOHANG) == 0) {
        if (scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
            *result = -EINTR;
            return NULL;
        }
        child = find_dead(pid, &has_one);
    }
    if (child != NULL) {
        check_death(child);
    }
    return child;
}

long sys_wait4(const long *arg)
{
    long result = 0;
    struct child *child = wait_for((int)arg[0], arg[2], &result);
    if (child == NULL) {
        return result == -ECHILD ? REAL(SYS_wait4, arg[0], arg[1], arg[2], arg[3]) : result;
    }
    const uint32_t process = child->process;
    if (POINTER(struct rusage, arg[3]) != NULL) {
        memset(POINTER(struct rusage, arg[3]), 0, sizeof(struct rusage));
    }
    result = REAL(SYS_wait4, child->pid, arg[1], 0, 0); /* it is exiting: no virtual time passes */
    child->pid = 0;
    return result < 0 ? result : task_pid(process);
}

long sys_waitid(const long *arg)
{
    long result = 0;
    siginfo_t *info = POINTER(siginfo_t, arg[2]);
    const long pid = arg[0] == P_PID ? (int)arg[1] : -1;
    struct child *child = wait_for(pid, arg[3], &result);
    if (child == NULL) {
        if (result == 0 && info != NULL) {
            memset(info, 0, sizeof(*info));
        }
        return result == -ECHILD ? REAL(SYS_waitid, arg[0], arg[1], arg[2], arg[3], arg[4])
                                 : result;
    }
    const uint32_t process = child->process;
    result = REAL(SYS_waitid, P_PID, child->pid, arg[2], arg[3], 0);
    if (result == 0 && info != NULL) {
        info->si_pid = task_pid(process);
    }
    child->pid = (arg[3] & WNOWAIT) != 0 ? child->pid : 0;
    return result;
}

long sys_execve(const long *arg)
{
    const long path = shm->call == SYS_execveat ? arg[1] : arg[0];
    return outbox_refuse(REFUSAL_PROGRAM, POINTER(const char, path), EACCES);
}

/* The victim is parked, and never gets the turn again. */
void task_kill(const struct shm_thread *thread)
{
    SHM_ASSERT(thread->state != THREAD_FREE && thread->process != thread_self()->process);
    const uint32_t process = thread->process;
    for (uint32_t i = 0; i < PROCESSES_MAX; i++) {
        if (children[i].pid != 0 && children[i].process == process) {
            REAL(SYS_kill, children[i].pid, SIGKILL);
            REAL(SYS_waitid, P_PID, children[i].pid, 0, WEXITED | WNOWAIT, 0);
        }
    }
    shm_reap(shm, process);
    shm_notify_parent(shm, thread->parent);
}

/* The result of gettid() for a slot. For a main thread it equals that of getpid(). */
static int32_t virtual_tid(uint32_t slot)
{
    const struct shm_thread *thread = &shm->thread[slot];
    return thread->tid == own_pid ? task_pid(thread->process) : TIDS_FIRST + (int32_t)slot;
}

/* libc uses real tids, and programs use the virtual ones from gettid(). */
uint32_t task_slot_of(long tid)
{
    uint32_t i = 0;
    while (i < shm->threads && (shm->thread[i].state == THREAD_FREE ||
                                (shm->thread[i].tid != tid && virtual_tid(i) != tid))) {
        i++;
    }
    return i;
}

long task_tid(long tid)
{
    const uint32_t slot = task_slot_of(tid);
    return slot < shm->threads ? virtual_tid(slot) : tid;
}

long sys_getpid(const long *arg)
{
    (void)arg;
    return task_pid(thread_self()->process);
}

long sys_getppid(const long *arg)
{
    (void)arg;
    return thread_self()->process == 1 ? 1 : shm->process_first;
}

long sys_gettid(const long *arg)
{
    (void)arg;
    return virtual_tid((uint32_t)self);
}

/* All processes of a node form one process group and one session. */
long sys_getpgid(const long *arg)
{
    (void)arg;
    return shm->process_first;
}

/* The pid argument is virtual and unknown to the kernel, so the call applies to the caller. */
long sys_prlimit(const long *arg)
{
    return REAL(SYS_prlimit64, 0, arg[1], arg[2], arg[3]);
}
