/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signals: handlers, masks, kill(2), signalfd(2) and sigtimedwait(2). A signal for another thread
 * is queued in its slot, and delivered when that thread returns from a wait. */
#include "preload.h"

#include <signal.h>
#include <time.h>

#define TRAPS                                                                                      \
    (UINT64_C(1) << (SIGSYS - 1) | UINT64_C(1) << (SIGSEGV - 1) |                                  \
     UINT64_C(1) << (SHM_SAMPLE_SIGNAL - 1))

/* The kernel's struct sigaction. */
struct handler {
    void (*run)(int signal, siginfo_t *info, void *context);
    unsigned long flags;
    void *restorer;
    uint64_t mask;
};
static struct handler
    on_child; /* SIGCHLD, which the kernel would send at a nondeterministic time */
static struct handler on_fault; /* SIGSEGV, which the library also needs for rdtsc */

static uint64_t wanted;  /* signals accepted with signalfd or sigtimedwait */
uint64_t signal_pending; /* those of them that are pending */
uint32_t signal_arrivals;

static bool is_function(const struct handler *handler)
{
    return handler->run != NULL && (uintptr_t)handler->run != 1; /* SIG_DFL, SIG_IGN */
}

void signal_segv(siginfo_t *info, void *context)
{
    static const struct handler usual = {.flags = 0};
    const struct handler handler = on_fault;
    if ((handler.flags & SA_RESETHAND) != 0) {
        on_fault = usual;
    }
    if (is_function(&handler)) {
        handler.run(SIGSEGV, info, context);
    } else { /* the default action terminates the process */
        REAL(SYS_rt_sigaction, SIGSEGV, ARG(&usual), 0, sizeof(usual.mask));
        REAL(SYS_tgkill, REAL(SYS_getpid), REAL(SYS_gettid), SIGSEGV);
    }
}

static bool run_sigchld_handler(void)
{
    siginfo_t info = {.si_signo = SIGCHLD};
    const bool has_handler = is_function(&on_child);
    if (has_handler) {
        on_child.run(SIGCHLD, &info, NULL);
    }
    return has_handler;
}

static bool keep_handler(long signal, const long *arg)
{
    struct handler *kept = signal == SIGCHLD ? &on_child : &on_fault;
    if (signal != SIGCHLD && signal != SIGSEGV) {
        return false;
    }
    const struct handler old = *kept;
    if (arg[1] != 0) {
        *kept = *POINTER(const struct handler, arg[1]);
    }
    if (arg[2] != 0) {
        *POINTER(struct handler, arg[2]) = old;
    }
    return true;
}

/* Changes the mask that applies when the SIGSYS handler returns. TRAPS cannot be blocked. */
long sys_sigprocmask(const long *arg)
{
    uint64_t mask;
    if (seccomp_context == NULL) {
        return -EINVAL;
    }
    memcpy(&mask, &seccomp_context->uc_sigmask, sizeof(mask));
    const uint64_t old = mask;
    if (arg[1] != 0) {
        const uint64_t set = *POINTER(const uint64_t, arg[1]);
        mask = arg[0] == SIG_BLOCK ? mask | set : arg[0] == SIG_UNBLOCK ? mask & ~set : set;
        mask &= ~TRAPS;
        memcpy(&seccomp_context->uc_sigmask, &mask, sizeof(mask));
    }
    if (arg[2] != 0) {
        *POINTER(uint64_t, arg[2]) = old;
    }
    return 0;
}

long sys_sigaction(const long *arg)
{
    uint64_t handler[4]; /* struct handler; the last word is the mask */
    if (arg[0] == SIGSYS || keep_handler(arg[0], arg)) {
        return 0;
    }
    if (arg[1] == 0) {
        return REAL(SYS_rt_sigaction, arg[0], 0, arg[2], arg[3]);
    }
    memcpy(handler, POINTER(void, arg[1]), sizeof(handler));
    handler[3] &= ~TRAPS;
    return REAL(SYS_rt_sigaction, arg[0], ARG(handler), arg[2], arg[3]);
}

bool signal_queue(int signal)
{
    const uint64_t bit = UINT64_C(1) << (signal - 1);
    uint64_t blocked = 0;
    REAL(SYS_rt_sigprocmask, SIG_BLOCK, 0, ARG(&blocked), sizeof(blocked));
    if (((wanted | blocked) & bit) == 0) {
        return false;
    }
    signal_pending |= bit;
    signal_arrivals++;
    shm->events++;
    return true;
}

/* Removes and returns the lowest pending signal of the set; 0: none is pending. */
int signal_dequeue(uint64_t signals)
{
    const int signal = __builtin_ffsl((long)(signal_pending & signals));
    signal_pending &= signal != 0 ? ~(UINT64_C(1) << (signal - 1)) : signal_pending;
    return signal;
}

/* Delivers the signals that were queued for this thread while it was parked. Returns 0 or
 * -EINTR. */
long signal_deliver(void)
{
    struct shm_thread *thread = thread_self();
    long result = 0;
    for (int i = 0; thread->signals != 0; i++) {
        if ((thread->signals >> i & 1) == 0) {
            continue;
        }
        thread->signals &= ~(UINT64_C(1) << i);
        if (i + 1 == SIGCHLD) {
            task_reap();
        }
        if (signal_queue(i + 1)) {
            continue;
        }
        if (i + 1 == SIGCHLD) {
            result = run_sigchld_handler() ? -EINTR : result;
        } else {
            REAL(SYS_tgkill, REAL(SYS_getpid), thread->tid, i + 1);
            result = -EINTR;
        }
    }
    return result;
}

static long send_to(struct shm_thread *thread, long signal)
{
    if (signal == 0) {
        return 0;
    }
    shm->raised |= UINT64_C(1) << ((signal - 1) & 63);
    if (signal == SIGKILL && thread->process != thread_self()->process) {
        task_kill(thread);
        return 0;
    }
    if (thread != thread_self()) {
        thread->signals |= UINT64_C(1) << (signal - 1);
        return 0;
    }
    return signal_queue((int)signal) ? 0 : REAL(SYS_tgkill, REAL(SYS_getpid), thread->tid, signal);
}

long sys_kill(const long *arg)
{
    const long pid = (int)arg[0] > 0 ? arg[0] : shm->process_first;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->state != THREAD_FREE && task_pid(thread->process) == pid) {
            return send_to(thread, arg[1]);
        }
    }
    return -ESRCH;
}

static long send_to_thread(long tid, long signal)
{
    const uint32_t slot = task_slot_of(tid);
    return slot < shm->threads ? send_to(&shm->thread[slot], signal) : -ESRCH;
}

long sys_tkill(const long *arg)
{
    return send_to_thread(arg[0], arg[1]);
}

long sys_tgkill(const long *arg)
{
    return send_to_thread(arg[1], arg[2]);
}

/* pause and sigsuspend. Only a thread of this node can send the signal. */
long sys_pause(const long *arg)
{
    (void)arg;
    return scheduler_wait(SHM_NEVER, NO_DESCRIPTORS);
}

long sys_sigtimedwait(const long *arg)
{
    const uint64_t signals = *POINTER(const uint64_t, arg[0]);
    const struct timespec *delay = POINTER(const struct timespec, arg[2]);
    const int64_t until_ns =
        delay == NULL ? SHM_NEVER : shm->now_ns + delay->tv_sec * NS_PER_S + delay->tv_nsec;
    wanted |= signals;
    while ((signal_pending & signals) == 0) {
        if (until_ns <= shm->now_ns) {
            return -EAGAIN;
        }
        if (scheduler_wait(until_ns, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
    const int signal = signal_dequeue(signals);
    if (POINTER(siginfo_t, arg[1]) != NULL) {
        *POINTER(siginfo_t, arg[1]) = (siginfo_t){.si_signo = signal};
    }
    return signal;
}

void signal_raise(int signal)
{
    send_to(thread_self(), signal);
}

void signal_use_mask(const uint64_t *mask)
{
    (void)mask;
}

uint64_t signal_pending_set(void)
{
    return signal_pending;
}

int signal_take(uint64_t signals, siginfo_t *info)
{
    *info = (siginfo_t){.si_signo = signal_dequeue(signals)};
    return info->si_signo;
}

uint32_t signal_changes(void)
{
    return signal_arrivals;
}
