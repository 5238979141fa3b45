/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Creation and exit of threads and processes. Programs, including their libc, see only virtual
 * ids, which count up from shm->main_pid. A process always ends in one of its own threads, while
 * that has the turn, also when a signal kills it. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"
#include "sim/process/preload/core/misorder.h"
#include "sim/process/preload/core/pause.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/stores.h"

#include <linux/sched.h>
#include <sys/prctl.h>

#define SHARING     (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD)
#define FORK_NS     50000 /* as on Linux, runnable threads get to run during a fork */
#define TITLE_BYTES 256   /* a changed title differs within this many bytes */

uint32_t task_find_thread(long tid)
{
    if ((int)tid == 0) {
        return (uint32_t)self;
    }
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        if (shm_is_visible(&shm->thread[slot]) && shm->thread[slot].tid == (int)tid) {
            return slot;
        }
    }
    return SHM_THREADS;
}

uint32_t task_find_process(long id)
{
    const uint32_t slot = task_find_thread(id);
    if (slot != SHM_THREADS) {
        return shm->thread[slot].process;
    }
    for (uint32_t index = 0; shm_has_process(shm, index); index++) {
        if (shm->process[index].state != PROCESS_FREE && shm->process[index].pid == (int)id) {
            return index;
        }
    }
    return SHM_PROCESSES;
}

bool task_descends_from(const struct shm_process *process, const struct shm_process *ancestor)
{
    while (process != ancestor && process->parent != SHM_PROCESSES) {
        process = &shm->process[process->parent];
    }
    return process == ancestor;
}

char *task_real_directory(uint32_t process, char *name)
{
    if (process == process_self()) {
        return stpcpy(name, "/proc/self/");
    }
    const uint64_t pid = (uint64_t)shm->process[process].real_pid;
    return stpcpy(append_decimal(stpcpy(name, "/proc/"), pid), "/");
}

/* ---------------------------------------------------------------------------- the first thread */

void task_begin(void)
{
    struct shm_thread *thread = thread_self();
    SHM_ASSERT(thread->tid == RESIDENT->handoff.tid);
    REAL(SYS_prctl, PR_GET_NAME, ARG(thread->name));
    memcpy(own_process()->name, thread->name, sizeof(thread->name));
}

void task_finish_exec(void)
{
    struct shm_process *process = own_process();
    struct shm_thread *thread = thread_self();
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *other = &shm->thread[slot];
        if (other->state != THREAD_FREE && other->process == process_self() && other != thread) {
            task_free_thread(slot);
        }
    }
    *thread = (struct shm_thread){.state = THREAD_READY,
                                  .process = thread->process,
                                  .tid = process->pid,
                                  .settings = thread->settings,
                                  .has_signal = 1,
                                  .is_stopped = thread->is_stopped,
                                  .until_ns = SHM_NEVER,
                                  .has_seen = NO_DESCRIPTORS,
                                  .blocked = thread->blocked,
                                  .cpu_ns = thread->cpu_ns,
                                  .owed_ns = thread->owed_ns,
                                  .counted_ns = thread->counted_ns};
    signal_clear_handlers(process);
    process->exit_signal = SIGCHLD;
    process->exec_calls = (uint32_t)(shm->calls % UINT32_MAX) + 1;
    shm->events++; /* the parent may wait in vfork(2) */
    timer_exec(process_self());
    async_process_ops.exit();
    fd_exec();
}

/* Linux reads the command line from the stack that it has built, and not from the program's. */
void task_publish_title(void)
{
    const struct resident *resident = RESIDENT;
    const size_t size = resident->strings_size;
    SHM_ASSERT(resident->strings != NULL);
    if (memcmp(resident->kernel_strings, resident->strings,
               size < TITLE_BYTES ? size : TITLE_BYTES) != 0) {
        memcpy(resident->kernel_strings, resident->strings, size);
    }
}

/* ------------------------------------------------------------------------------------ creation */

static void start_process(struct shm_process *child, const struct clone_args *request)
{
    SHM_ASSERT(child->state == PROCESS_FREE);
    const struct shm_process *parent = own_process();
    const uint32_t index = (uint32_t)(child - shm->process);
    *child = (struct shm_process){.state = PROCESS_LIVE,
                                  .parent = process_self(),
                                  .pid = shm->last_id,
                                  .group = parent->group,
                                  .session = parent->session,
                                  .user = parent->user,
                                  .exit_signal = (int32_t)request->exit_signal,
                                  .nice = parent->nice,
                                  .oom_score_adj = parent->oom_score_adj,
                                  .oom_score_adj_min = parent->oom_score_adj_min,
                                  .is_undumpable = parent->is_undumpable,
                                  .is_thp_disabled = parent->is_thp_disabled,
                                  .start_ns = shm->now_ns,
                                  .cpu_timer_ns = SHM_NEVER};
    memcpy(child->limit, parent->limit, sizeof(child->limit));
    memcpy(child->action, parent->action, sizeof(child->action));
    if ((request->flags & CLONE_CLEAR_SIGHAND) != 0) {
        signal_clear_handlers(child);
    }
    memcpy(child->name, thread_self()->name, sizeof(child->name));
    stpcpy(child->program, parent->program);
    child->auxiliary_vector = parent->auxiliary_vector;
    fd_fork(process_self(), index);
    file_task_ops.fork(process_self(), index);
}

static void start_thread(struct shm_thread *child, uint32_t process,
                         const struct clone_args *request)
{
    SHM_ASSERT(child->state == THREAD_FREE);
    const struct shm_thread *parent = thread_self();
    const uint32_t slot = (uint32_t)(child - shm->thread);
    *child = (struct shm_thread){
        .state = THREAD_READY,
        .process = process,
        .tid = shm->last_id,
        .settings = parent->settings,
        .until_ns = SHM_NEVER,
        .has_seen = NO_DESCRIPTORS,
        .blocked = parent->blocked,
        .has_signal = 1,
        .clear_tid = (request->flags & CLONE_CHILD_CLEARTID) != 0 ? request->child_tid : 0};
    memcpy(child->name, parent->name, sizeof(child->name));
    child->settings.policy &= ~(uint32_t)SCHED_RESET_ON_FORK;
    if (process == parent->process) {
        child->spare_bytes = sizes_spare_stack(child->clear_tid);
    } else {
        child->stack_base = parent->stack_base;
        child->stack_size = parent->stack_size;
        child->stack_flags = parent->stack_flags;
    }
    shm->threads = slot < shm->threads ? shm->threads : slot + 1;
}

static long check_clone(const struct clone_args *request)
{
    const uint64_t sharing = request->flags & SHARING;
    if (request->exit_signal > SHM_SIGNAL_MAX ||
        (request->flags & ~CLONE_CLEAR_SIGHAND) >> 32 != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "these arguments", EINVAL);
    }
    if ((request->flags & CLONE_CLEAR_SIGHAND) != 0 && (request->flags & CLONE_SIGHAND) != 0) {
        return -EINVAL;
    }
    const bool is_vfork = sharing == CLONE_VM && (request->flags & CLONE_VFORK) != 0;
    if (sharing != 0 && sharing != SHARING && !is_vfork) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "partly shared state", EACCES);
    }
    if ((request->flags & CLONE_SETTLS) != 0 && request->tls >= USER_END) {
        return -EPERM;
    }
    return flag_check(FLAGS_CLONE, (long)request->flags);
}

/* After vfork(2) the parent waits until the child no longer uses its memory. */
static void await_release(const struct shm_process *child, int32_t pid)
{
    SHM_ASSERT(child != own_process());
    const uint64_t mask = thread_self()->blocked;
    long error = 0;
    signal_set_mask(UINT64_MAX);
    while (child->state == PROCESS_LIVE && child->pid == pid && child->exec_calls == 0 &&
           error == 0) {
        thread_self()->was_woken = 0;
        error = scheduler_wait(SHM_NEVER, shm->events);
    }
    signal_set_mask(mask);
}

/* request->stack is the initial stack pointer. */
static long create(const struct clone_args *request)
{
    const bool is_thread = (request->flags & CLONE_THREAD) != 0;
    const long error = check_clone(request);
    if (error != 0) {
        return error;
    }
    if (!is_thread) {
        scheduler_delay(FORK_NS);
    }
    if (shm->unreaped != 0) { /* an ended child of vfork may still use the stack of a free slot */
        scheduler_flush_outbox();
    }
    const uint32_t slot = shm_free_slot(shm, 0);
    const uint32_t index = is_thread ? process_self() : shm_free_process(shm);
    if (!limits_allow_task()) {
        return -EAGAIN;
    }
    if (slot == SHM_THREADS || index == SHM_PROCESSES) {
        return outbox_refuse(REFUSAL_THREAD_LIMIT, "", EAGAIN);
    }
    if ((request->flags & CLONE_VM) == 0 && !memory_may_fork()) {
        return -ENOMEM;
    }
    const int32_t id = ++shm->last_id;
    if ((request->flags & CLONE_PARENT_SETTID) != 0) {
        *POINTER(int32_t, request->parent_tid) = id;
    }
    start_thread(&shm->thread[slot], index, request);
    if (!is_thread) {
        start_process(&shm->process[index], request);
        shm->thread[slot].owed_ns = shm->compute.cost_ns[COST_PROCESS];
        shm->compute.incurred |= 1U << COST_PROCESS;
        shm->compute.process[index].shares_locks =
            shm->compute.process[process_self()].shares_locks;
        report_send((struct shm_report){REPORT_FORK, (uint32_t)self, 0});
    } else {
        locks_on_thread();
    }
    misorder_on_start(slot);
    const int64_t before_ns = meter_clock();
    if (!is_thread) { /* the time of a fork grows with the memory of the process */
        slice_resume();
    }
    const long real_pid = trap_clone(&(struct trap_clone){
        .slot = slot,
        .is_thread = is_thread,
        .shares_memory = (request->flags & CLONE_VM) != 0,
        .has_tls = (request->flags & CLONE_SETTLS) != 0,
        .tls = (long)request->tls,
        .stack = (long)request->stack,
        .child_tid = (request->flags & CLONE_CHILD_SETTID) != 0 ? (long)request->child_tid : 0});
    slice_suspend(false);
    if (real_pid < 0) { /* a host error: squall ends the run, and never returns the turn */
        shm->host_errno = (int32_t)-real_pid;
        scheduler_flush_outbox();
    }
    if (!is_thread) {
        shm->process[index].real_pid = (int32_t)real_pid;
        meter_fork(&shm->process[index], before_ns);
        memory_fork(index, (request->flags & CLONE_VM) != 0);
    }
    if (!is_thread && (request->flags & CLONE_VFORK) != 0) {
        await_release(&shm->process[index], id);
    }
    if (!is_thread) {
        report_send((struct shm_report){REPORT_FORKED, (uint32_t)self, 0});
    }
    return id;
}

long sys_clone(const long *arg)
{
    return create(&(struct clone_args){.flags = (uint32_t)arg[0] & ~(uint32_t)CSIGNAL,
                                       .exit_signal = (uint64_t)arg[0] & CSIGNAL,
                                       .stack = (uint64_t)arg[1],
                                       .parent_tid = (uint64_t)arg[2],
                                       .child_tid = (uint64_t)arg[ARCH_CLONE_CHILD_TID],
                                       .tls = (uint64_t)arg[ARCH_CLONE_TLS]});
}

long sys_clone3(const long *arg)
{
    struct clone_args request = {0};
    const size_t size = (size_t)arg[1];
    if (size < CLONE_ARGS_SIZE_VER0) {
        return -EINVAL;
    }
    memcpy(&request, POINTER(void, arg[0]), size < sizeof(request) ? size : sizeof(request));
    request.stack += request.stack_size;
    return request.set_tid_size != 0 ? -EPERM : create(&request);
}

long sys_fork(const long *)
{
    return create(&(struct clone_args){.exit_signal = SIGCHLD});
}

long sys_vfork(const long *)
{
    return create(&(struct clone_args){.flags = CLONE_VM | CLONE_VFORK, .exit_signal = SIGCHLD});
}

/* The highest tid keeps it from becoming the addressee of a signal for its process. */
void task_start_worker(uint32_t slot, void (*run)(void))
{
    SHM_ASSERT(shm_free_slot(shm, slot) == slot && shm->unreaped == 0);
    shm->thread[slot] = (struct shm_thread){.state = THREAD_READY,
                                            .process = process_self(),
                                            .tid = INT32_MAX,
                                            .is_worker = true,
                                            .is_stopped = thread_self()->is_stopped,
                                            .until_ns = SHM_NEVER,
                                            .has_seen = NO_DESCRIPTORS,
                                            .blocked = UINT64_MAX};
    shm->threads = slot < shm->threads ? shm->threads : slot + 1;
    if (!trap_start_worker(slot, run)) { /* squall ends the run, and never returns the turn */
        shm->host_errno = ENOMEM;
        scheduler_flush_outbox();
    }
}

long sys_set_tid_address(const long *arg)
{
    thread_self()->clear_tid = (uint64_t)arg[0];
    return thread_self()->tid;
}

/* ---------------------------------------------------------------------------------------- exit */

static bool is_awaited(const struct shm_process *process)
{
    if (process->parent == SHM_PROCESSES) {
        return false;
    }
    const struct shm_action *action = &shm->process[process->parent].action[SIGCHLD];
    return process->exit_signal != SIGCHLD ||
           (action->handler != 1 && (action->flags & SA_NOCLDWAIT) == 0);
}

/* The nearest ancestor that adopts orphans. SHM_PROCESSES: squall adopts and reaps them. The
 * orphans of squall's commands thus stay invisible to the process 1 of an image, except in a pod.
 */
static uint32_t find_reaper(void)
{
    uint32_t index = own_process()->parent;
    while (index != SHM_PROCESSES && !shm->process[index].is_subreaper &&
           shm->process[index].pid != CONTAINER_PID) {
        index = shm->process[index].parent;
    }
    for (uint32_t i = 0; shm->container.adopts_all && shm_has_process(shm, i); i++) {
        const struct shm_process *other = &shm->process[i];
        if (index == SHM_PROCESSES && other->pid == CONTAINER_PID && other->state == PROCESS_LIVE &&
            i != process_self()) {
            return i;
        }
    }
    return index;
}

static void orphan_children(void)
{
    const uint32_t reaper = find_reaper();
    for (uint32_t index = 0; shm_has_process(shm, index); index++) {
        struct shm_process *child = &shm->process[index];
        if (child->state == PROCESS_FREE || child->parent != process_self()) {
            continue;
        }
        child->parent = reaper;
        child->exit_signal = SIGCHLD;
        if (child->state == PROCESS_ZOMBIE) {
            child->state = is_awaited(child) ? PROCESS_ZOMBIE : PROCESS_FREE;
            if (reaper != SHM_PROCESSES) {
                shm_process_notify(shm, child);
            }
        } else if (child->orphan_signal != 0) {
            const struct shm_signal signal = signal_from_self(index, child->orphan_signal, SI_USER);
            shm_signal_send(shm, &signal);
        }
    }
}

/* A cycle needs two waiters. A single one matters only after a long wait. */
static bool may_have_deadlock(void)
{
    uint32_t waiters = 0;
    bool has_long_wait = false;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (thread->state == THREAD_BLOCKED && thread->process == process_self() &&
            thread->futex != 0 && thread->until_ns == SHM_NEVER) {
            waiters++;
            has_long_wait |= shm->now_ns - thread->blocked_ns >= SHM_STUCK_NS;
        }
    }
    return waiters > 1 || has_long_wait;
}

static void show_end(int event, int status)
{
    const int signal = event == CLD_KILLED ? status : 0;
    const struct shm_process *process = own_process();
    const struct shm_thread *cause = &shm->thread[process->fatal_slot];
    const bool has_cause = process->fatal_signal == signal && cause->state != THREAD_FREE &&
                           cause->process == process_self();
    const uint32_t slot = has_cause && signal != 0 ? process->fatal_slot : (uint32_t)self;
    report_send((struct shm_report){REPORT_END, slot, (uint64_t)status << (signal == 0 ? 8 : 0)});
    if (shm_is_crash_signal(signal)) {
        shm->crash = (struct shm_crash){signal, slot};
        scheduler_request(REQUEST_CRASH);
    } else if (may_have_deadlock()) {
        scheduler_request(REQUEST_EXIT);
    }
}

void task_end(int event, int status)
{
    SHM_ASSERT(event == CLD_EXITED || event == CLD_KILLED);
    const uint32_t index = process_self();
    struct shm_process *process = own_process();
    const bool is_first = process->pid == shm->main_pid && !shm->outlives_main;
    SHM_ASSERT(process->state == PROCESS_LIVE);
    show_end(event, status);
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        struct shm_thread *thread = &shm->thread[slot];
        if (thread->state != THREAD_FREE && thread->process == index && slot != (uint32_t)self) {
            thread->state = THREAD_FREE;
            futex_exit(thread);
        }
    }
    futex_exit(thread_self());
    stores_exit();
    sizes_check_excess(UINT64_MAX);
    shm_memory_release(shm, index);
    process->event = event; /* its asynchronous writes depend on that */
    async_process_ops.exit();
    fd_exit(index);
    file_task_ops.exit(index);
    REAL(SYS_close_range, 0, UINT32_MAX);
    timer_exit_process(index);
    shm_signal_discard(shm, index, UINT64_MAX);
    orphan_children();
    process->event_status = status;
    const struct shm_record_ended ended = {.pid = process->pid,
                                           .real_pid = process->real_pid,
                                           .status =
                                               (uint16_t)(status << (event == CLD_EXITED ? 8 : 0)),
                                           .lacks_program = container_lacks_program,
                                           .calls = (uint32_t)shm->calls};
    outbox_add(&(struct shm_record){.kind = is_first ? RECORD_EXIT : RECORD_ENDED, .ended = ended},
               NULL);
    shm->unreaped++;
    process->state = is_awaited(process) ? PROCESS_ZOMBIE : PROCESS_FREE;
    thread_self()->state = THREAD_FREE;
    shm_process_notify(shm, process);
    scheduler_leave(is_first);
    for (;;) {
        REAL(SYS_exit_group, 0);
    }
}

long sys_exit_group(const long *arg)
{
    if (shm->compute.has_costs) { /* the call does not return, and a short process may owe a lot */
        scheduler_account(true);
    }
    async_process_ops.flush();
    pause_before_exit();
    task_end(CLD_EXITED, (int)arg[0] & 0xff);
}

/* Another thread of the calling process; SHM_THREADS: there is none. */
static uint32_t find_sibling(void)
{
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (thread != thread_self() && shm_is_visible(thread) &&
            thread->process == process_self()) {
            return slot;
        }
    }
    return SHM_THREADS;
}

void task_free_thread(uint32_t slot)
{
    SHM_ASSERT(shm->thread[slot].process == process_self());
    siginfo_t info;
    timer_exit_thread(slot);
    for (uint32_t i = shm->signals; i-- > 0;) {
        if (shm->signal[i].thread == slot) {
            shm_signal_take(shm, slot, SIGNAL_BIT(shm->signal[i].info.si_signo), &info);
            i = shm->signals;
        }
    }
    shm->thread[slot].state = THREAD_FREE;
}

void task_end_worker(void)
{
    SHM_ASSERT(thread_self()->is_worker);
    task_free_thread((uint32_t)self);
    scheduler_leave_thread(find_sibling());
}

long sys_exit(const long *arg)
{
    if (find_sibling() == SHM_THREADS) {
        return sys_exit_group(arg);
    }
    futex_exit(thread_self());
    misorder_on_wait();
    task_free_thread((uint32_t)self);
    shm_signal_retarget(shm, process_self());
    scheduler_leave_thread(find_sibling());
}
