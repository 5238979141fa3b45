/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal delivery and the system calls for signals. shm_signal.c generates them. A thread receives
 * its signals at the end of an intercepted system call, so the point of delivery is
 * deterministic. */
#include "sim/process/preload/core/kernel.h"

#define UNBLOCKABLE (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP))
#define SET_BYTES   ((long)sizeof(uint64_t))
/* The SA_ flags that Linux 6.1 keeps, with SA_RESTORER and SA_EXPOSE_TAGBITS. */
#define KNOWN_FLAGS                                                                                \
    (SA_NOCLDSTOP | SA_NOCLDWAIT | SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_NODEFER |             \
     SA_RESETHAND | 0x04000800)

/* --------------------------------------------------------------------------------------- masks */

uint64_t signal_pending_set(void)
{
    return shm_signal_pending(shm, (uint32_t)self);
}

void signal_clear_handlers(struct shm_process *process)
{
    for (int signal = 1; signal <= SHM_SIGNAL_MAX; signal++) {
        process->action[signal] =
            (struct shm_action){.handler = process->action[signal].handler == 1 ? 1 : 0};
    }
}

void signal_set_mask(uint64_t mask)
{
    struct shm_thread *thread = thread_self();
    thread->blocked = mask & ~UNBLOCKABLE;
    if (shm->signals != 0) {
        thread->has_signal = 1;
        shm_signal_retarget(shm, thread->process);
    }
}

void signal_use_mask(const uint64_t *mask)
{
    struct shm_thread *thread = thread_self();
    if (mask != NULL) {
        const uint64_t temporary = *mask;
        thread->saved_mask = thread->blocked;
        thread->has_saved_mask = 1;
        signal_set_mask(temporary);
    }
}

static void restore_mask(void)
{
    struct shm_thread *thread = thread_self();
    if (thread->has_saved_mask) {
        thread->has_saved_mask = 0;
        signal_set_mask(thread->saved_mask);
    }
}

long sys_sigprocmask(const long *arg)
{
    const uint64_t old = thread_self()->blocked;
    const int how = (int)arg[0];
    if (arg[3] != SET_BYTES) {
        return -EINVAL;
    }
    if (arg[1] != 0) {
        const uint64_t set = *POINTER(const uint64_t, arg[1]);
        if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) {
            return -EINVAL;
        }
        const uint64_t kept = how == SIG_SETMASK ? 0 : old & ~set;
        signal_set_mask(how == SIG_UNBLOCK ? kept : kept | set);
    }
    if (arg[2] != 0) {
        *POINTER(uint64_t, arg[2]) = old;
    }
    return 0;
}

long sys_sigpending(const long *arg)
{
    const uint64_t pending = signal_pending_set() & thread_self()->blocked;
    if ((unsigned long)arg[1] > sizeof(pending)) {
        return -EINVAL;
    }
    memcpy(POINTER(void, arg[0]), &pending, (size_t)arg[1]);
    return 0;
}

long sys_sigaction(const long *arg)
{
    const int signal = (int)arg[0];
    if (arg[3] != SET_BYTES || signal < 1 || signal > SHM_SIGNAL_MAX ||
        (arg[1] != 0 && (SIGNAL_BIT(signal) & UNBLOCKABLE) != 0)) {
        return -EINVAL;
    }
    struct shm_action *action = &own_process()->action[signal];
    const struct shm_action old = *action;
    if (arg[1] != 0) {
        const struct shm_action new = *POINTER(const struct shm_action, arg[1]);
        *action = (struct shm_action){new.handler, new.flags & KNOWN_FLAGS, new.restorer,
                                      new.mask & ~UNBLOCKABLE};
        if (shm_signal_effect(own_process(), signal) == SIGNAL_IS_IGNORED) {
            shm_signal_discard(shm, process_self(), SIGNAL_BIT(signal));
        }
    }
    if (arg[2] != 0) {
        *POINTER(struct shm_action, arg[2]) = old;
    }
    return 0;
}

/* ------------------------------------------------------------------------------------ delivery */

/* Signals that were blocked when they arrived may turn out to be ignored, or to stop the process.
 * Neither interrupts a call. */
bool signal_interrupts(void)
{
    struct shm_thread *thread = thread_self();
    struct shm_process *process = own_process();
    while (thread->has_signal && process->fatal_signal == 0) {
        const uint64_t pending = signal_pending_set();
        const int signal = __builtin_ffsl((long)(pending & ~thread->blocked & ~thread->awaited));
        siginfo_t info;
        if (signal == 0) {
            thread->has_signal = (pending & thread->awaited) != 0;
            break;
        }
        const enum signal_effect effect = shm_signal_effect(process, signal);
        if (effect == SIGNAL_IS_HANDLED || effect == SIGNAL_TERMINATES) {
            break;
        }
        shm_signal_take(shm, (uint32_t)self, SIGNAL_BIT(signal), &info);
        if (effect == SIGNAL_STOPS) {
            shm_process_stop(shm, process, signal);
            scheduler_yield();
        }
    }
    return thread->has_signal != 0;
}

bool signal_finish_call(long result)
{
    const struct shm_thread *thread = thread_self();
    if (result == -EINTR || result == RESTART_CALL) {
        return true;
    }
    restore_mask();
    return thread->has_signal && signal_interrupts();
}

static void enter_handler(ucontext_t *context, const siginfo_t *info)
{
    struct shm_thread *thread = thread_self();
    struct shm_action *action = &own_process()->action[info->si_signo];
    const uint64_t itself = (action->flags & SA_NODEFER) != 0 ? 0 : SIGNAL_BIT(info->si_signo);
    SHM_ASSERT((thread->blocked & SIGNAL_BIT(info->si_signo)) == 0);
    if (!signal_push_frame(context, info,
                           thread->has_saved_mask ? thread->saved_mask : thread->blocked)) {
        task_end(CLD_KILLED, SIGSEGV);
    }
    thread->has_saved_mask = 0;
    signal_set_mask(thread->blocked | action->mask | itself);
    if ((action->flags & SA_RESETHAND) != 0) {
        action->handler = 0;
    }
}

void signal_deliver(ucontext_t *context, long restart)
{
    SHM_ASSERT(has_turn());
    const struct shm_thread *thread = thread_self();
    const struct shm_process *process = own_process();
    siginfo_t info;
    while (signal_interrupts() || thread->has_saved_mask) {
        if (process->fatal_signal != 0) {
            task_end(CLD_KILLED, process->fatal_signal);
        }
        if (!shm_signal_take(shm, (uint32_t)self, ~thread->blocked, &info)) {
            restore_mask();
            continue;
        }
        const enum signal_effect effect = shm_signal_effect(process, info.si_signo);
        if (effect == SIGNAL_TERMINATES) {
            task_end(CLD_KILLED, info.si_signo);
        } else if (effect == SIGNAL_STOPS) {
            shm_process_stop(shm, own_process(), info.si_signo);
            scheduler_yield();
        } else if (effect == SIGNAL_IS_HANDLED) {
            if (restart >= 0 && (process->action[info.si_signo].flags & SA_RESTART) != 0) {
                arch_rewind_call(&context->uc_mcontext, restart);
            } else if (restart >= 0) {
                arch_set_result(&context->uc_mcontext, -EINTR);
            }
            restart = -1;
            enter_handler(context, &info);
        }
    }
    if (restart >= 0) {
        arch_rewind_call(&context->uc_mcontext, restart);
    }
}

void signal_fault(ucontext_t *context, const siginfo_t *info)
{
    SHM_ASSERT(info->si_code > 0);
    struct shm_thread *thread = thread_self();
    thread->fault =
        (struct shm_fault){.signal = info->si_signo,
                           .code = info->si_code,
                           .address = (uintptr_t)info->si_addr,
                           .instruction = arch_instruction_pointer(&context->uc_mcontext),
                           .stack = arch_stack_pointer(&context->uc_mcontext)};
    report_send((struct shm_report){REPORT_FAULT, (uint32_t)self, (uint64_t)info->si_signo});
    if (shm_signal_effect(own_process(), info->si_signo) != SIGNAL_IS_HANDLED ||
        (thread->blocked & SIGNAL_BIT(info->si_signo)) != 0) {
        task_end(CLD_KILLED, info->si_signo);
    }
    enter_handler(context, info);
    thread->fault.is_handled = true;
}

/* ------------------------------------------------------------------------------------- sending */

struct shm_signal signal_from_self(uint32_t process, int number, int code)
{
    struct shm_signal signal;
    memset(&signal, 0, sizeof(signal));
    signal.process = process;
    signal.thread = SHM_THREADS;
    signal.info.si_signo = number;
    signal.info.si_code = code;
    signal.info.si_pid = own_process()->pid;
    signal.info.si_uid = own_process()->user.users.real;
    return signal;
}

static long send_signal(const struct shm_signal *signal)
{
    const int number = signal->info.si_signo;
    if (signal->process == SHM_PROCESSES) {
        return -ESRCH;
    }
    if (number < 0 || number > SHM_SIGNAL_MAX) {
        return -EINVAL;
    }
    SHM_ASSERT(signal->thread == SHM_THREADS ||
               shm->thread[signal->thread].process == signal->process);
    const struct shm_process *target = &shm->process[signal->process];
    if (!credentials_may_signal(target) &&
        (number != SIGCONT || target->session != own_process()->session)) {
        return -EPERM;
    }
    /* Only squall and its commands can kill or stop process 1, as `docker kill` can. */
    if ((number == SIGKILL || number == SIGSTOP) && target->pid == CONTAINER_PID &&
        task_descends_from(own_process(), target)) {
        return 0;
    }
    return number == 0 || shm_signal_send(shm, signal) ? 0 : -EAGAIN;
}

void signal_raise(int signal)
{
    SHM_ASSERT(signal >= 1 && signal <= SHM_SIGNAL_MAX);
    struct shm_signal own = signal_from_self(process_self(), signal, SI_USER);
    own.thread = (uint32_t)self;
    send_signal(&own);
}

long sys_kill(const long *arg)
{
    const int64_t pid = (int)arg[0];
    const int64_t group = pid == 0 ? own_process()->group : -pid;
    struct shm_signal signal = signal_from_self(SHM_PROCESSES, (int)arg[1], SI_USER);
    if (pid > 0) {
        signal.process = task_find_process(pid);
        return pid == INIT_PID && signal.process == SHM_PROCESSES ? -EPERM : send_signal(&signal);
    }
    long result = -ESRCH;
    for (signal.process = 0; shm_has_process(shm, signal.process); signal.process++) {
        const struct shm_process *process = &shm->process[signal.process];
        const bool is_meant = pid == -1 ? process != own_process() && process->pid != CONTAINER_PID
                                        : process->group == group;
        if (process->state != PROCESS_FREE && is_meant) {
            const long error = send_signal(&signal);
            result = result == 0 || (pid == -1 && error == -EPERM) ? 0 : error;
        }
    }
    return result;
}

/* `ids` are the pid, or 0 for any, and the tid. */
static long send_to_thread(struct shm_signal signal, const int ids[2])
{
    if (ids[1] <= 0) {
        return -EINVAL;
    }
    signal.thread = task_find_thread(ids[1]);
    if (signal.thread == SHM_THREADS) {
        return -ESRCH;
    }
    signal.process = shm->thread[signal.thread].process;
    return ids[0] != 0 && shm->process[signal.process].pid != ids[0] ? -ESRCH
                                                                     : send_signal(&signal);
}

long sys_tkill(const long *arg)
{
    return send_to_thread(signal_from_self(0, (int)arg[1], SI_TKILL), (int[]){0, (int)arg[0]});
}

long sys_tgkill(const long *arg)
{
    return (int)arg[0] <= 0 ? -EINVAL
                            : send_to_thread(signal_from_self(0, (int)arg[2], SI_TKILL),
                                             (int[]){(int)arg[0], (int)arg[1]});
}

/* A process may not pose as the kernel or as kill(2), except to itself. */
static bool is_forged(const siginfo_t *info, int target)
{
    return (info->si_code >= 0 || info->si_code == SI_TKILL) && target != thread_self()->tid;
}

long sys_sigqueueinfo(const long *arg)
{
    const int pid = (int)arg[0];
    struct shm_signal signal = {pid > 0 ? task_find_process(pid) : SHM_PROCESSES, SHM_THREADS,
                                *POINTER(const siginfo_t, arg[2])};
    signal.info.si_signo = (int)arg[1];
    return is_forged(&signal.info, pid) ? -EPERM : send_signal(&signal);
}

long sys_tgsigqueueinfo(const long *arg)
{
    struct shm_signal signal = {.info = *POINTER(const siginfo_t, arg[3])};
    signal.info.si_signo = (int)arg[2];
    if ((int)arg[0] <= 0) {
        return -EINVAL;
    }
    return is_forged(&signal.info, (int)arg[1])
               ? -EPERM
               : send_to_thread(signal, (int[]){(int)arg[0], (int)arg[1]});
}

/* ------------------------------------------------------------------------------------- waiting */

int signal_take(uint64_t signals, siginfo_t *info)
{
    return shm_signal_take(shm, (uint32_t)self, signals & ~UNBLOCKABLE, info) ? info->si_signo : 0;
}

uint32_t signal_changes(void)
{
    return own_process()->signals_sent;
}

long sys_pause(const long *)
{
    return scheduler_sleep(SHM_NEVER);
}

long sys_sigsuspend(const long *arg)
{
    if (arg[1] != SET_BYTES || arg[0] == 0) {
        return arg[1] != SET_BYTES ? -EINVAL : -EFAULT;
    }
    signal_use_mask(POINTER(const uint64_t, arg[0]));
    return scheduler_sleep(SHM_NEVER);
}

long sys_sigtimedwait(const long *arg)
{
    const struct timespec *delay = POINTER(const struct timespec, arg[2]);
    struct shm_thread *thread = thread_self();
    siginfo_t info;
    if (arg[3] != SET_BYTES || (delay != NULL && !time_is_valid(delay))) {
        return -EINVAL;
    }
    const uint64_t signals = *POINTER(const uint64_t, arg[0]) & ~UNBLOCKABLE;
    const int64_t until_ns = time_deadline(delay);
    long result = 0;
    if ((signal_pending_set() & signals) == 0 && until_ns > shm->now_ns) {
        thread->awaited = signals;
        result = scheduler_sleep(until_ns);
        thread->awaited = 0;
    }
    if (signal_take(signals, &info) == 0) {
        return result == -EINTR ? -EINTR : -EAGAIN;
    }
    if (arg[1] != 0) {
        *POINTER(siginfo_t, arg[1]) = info;
    }
    return info.si_signo;
}
