/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's side of the scheduler, which shm.h explains. It gives the turn to the program,
 * watches for a dead or stuck process, and processes the outbox. */
#include "process.h"
#include "syscall_table.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/futex.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define PATIENCE_MS    10
#define PATIENCE_TURNS 6900 /* waits in one minute; the first 1000 last 1 ms each */

/* Does not return after a failed assertion or a host error. The program's later behavior is not
 * a finding. */
static void check_host(struct process *process)
{
    const struct shm *shm = process->shm;
    char text[64];
    if (shm->assertion.line != 0) {
        const struct shm_assertion failed = shm->assertion; /* the memory is about to be unmapped */
        note_assertion(process, &failed);
    }
    if (shm->host_errno != 0) {
        note_host_error(process, "the host failed a system call of the program",
                        strerror(shm->host_errno));
    }
    if (shm->host_signal != 0) {
        snprintf(text, sizeof(text), "SIG%s from outside", sigabbrev_np(shm->host_signal));
        note_host_error(process, "the program was killed", text);
    }
}

/* True if the first process terminated without reporting its exit, usually by a signal. */
static bool has_died(struct process *process)
{
    siginfo_t info = {.si_pid = 0};
    if (waitid(P_PID, (id_t)process->pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
        info.si_pid == 0) {
        return false;
    }
    if (info.si_code != CLD_EXITED && shm_is_host_signal(process->shm, info.si_status)) {
        process->shm->host_signal = info.si_status;
    }
    if (info.si_code == CLD_EXITED && info.si_status >= 125 && process->shm->has_begun == 0) {
        note_host_error(process, "cannot start the program",
                        "a shared library is missing, memory is short, or seccomp is unavailable");
    }
    snprintf(process->end, sizeof(process->end), "%s %d",
             info.si_code == CLD_EXITED ? "ended with status" : "was ended by signal",
             info.si_status);
    return true;
}

/* True if the thread no longer exists or is a zombie. */
static bool is_gone(int32_t tid)
{
    char path[32];
    char status[512] = "";
    snprintf(path, sizeof(path), "/proc/%d/stat", tid);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t size = file < 0 ? 0 : read(file, status, sizeof(status) - 1);
    close(file);
    const char *name_end = size > 0 ? strrchr(status, ')') : NULL;
    return name_end == NULL || name_end[2] == 'Z' || name_end[2] == 'X';
}

/* Detects a forked process that a signal terminated while it had the turn, and notifies its
 * parent. */
static bool has_lost_child(struct shm *shm)
{
    for (uint32_t i = 0; i < shm->threads; i++) {
        const struct shm_thread thread = shm->thread[i];
        if (thread.state != THREAD_FREE && thread.parent != 0 && thread.tid != 0 &&
            is_gone(thread.tid)) {
            /* If another process has the turn, it now runs at the same time as squall. */
            const uint32_t holder = shm->holder;
            if (holder == SHM_THREADS || shm->thread[holder].process != thread.process) {
                shm->is_untracked = 1;
            }
            shm->holder = SHM_THREADS;
            shm_reap(shm, thread.process);
            shm_notify_parent(shm, thread.parent);
            return true;
        }
    }
    return false;
}

/* Samples the running thread. It may be spinning on another thread, which needs the turn
 * (scheduler_sample). */
static void sample_thread(const struct process *process)
{
    SHM_ASSERT(process->shm->running <= SHM_THREADS);
    const uint32_t running = process->shm->running;
    if (running != 0 && process->shm->threads > 1 &&
        process->shm->thread[running - 1].process == 1) {
        syscall(SYS_tgkill, process->pid, process->shm->thread[running - 1].tid, SHM_SAMPLE_SIGNAL);
    }
}

/* Gives a thread the turn and waits until it returns to squall. False: it never will. */
static bool give_turn(struct process *process, uint32_t thread)
{
    struct shm *shm = process->shm;
    struct timespec patience = {0, PATIENCE_MS * 1000000L};
    SHM_ASSERT(shm->holder == SHM_THREADS);
    SHM_ASSERT(thread < shm->threads && shm->thread[thread].state != THREAD_FREE);
    shm->holder = thread;
    if (shm_give(&shm->thread[thread].turn)) {
        syscall(SYS_futex, &shm->thread[thread].turn, FUTEX_WAKE, 1, NULL, NULL, 0);
    }
    for (uint32_t turns = 0; !shm_take(&shm->squall);) {
        if (syscall(SYS_futex, &shm->squall, FUTEX_WAIT, TURN_AWAITED, &patience, NULL, 0) == 0 ||
            errno != ETIMEDOUT) {
            continue;
        }
        if (has_died(process)) {
            return false;
        }
        if (has_lost_child(shm)) {
            return true;
        }
        if (++turns == PATIENCE_TURNS) {
            snprintf(process->end, sizeof(process->end),
                     "has computed for a minute, or waits for something that squall does not see");
            return false;
        }
        patience.tv_nsec = (turns < 1000 ? 1 : PATIENCE_MS) * 1000000L;
        sample_thread(process);
    }
    return true;
}

/* Adds log output of the program to the trace, line by line. */
static void log_output(struct process *process, const char *data, size_t size)
{
    SHM_ASSERT(process->line_length < sizeof(process->line));
    const struct sq_env *env = process->env;
    for (size_t i = 0; i < size; i++) {
        if (data[i] == '\n' || process->line_length + 1 == sizeof(process->line)) {
            process->line[process->line_length] = '\0';
            env->trace->detail(process->env, process->line);
            if (process->line_length > 0) {
                memcpy(process->last_line, process->line, sizeof(process->line));
            }
            process->line_length = 0;
        }
        if (data[i] != '\n') {
            process->line[process->line_length++] = data[i];
        }
    }
}

const char *run_syscall_name(uint32_t number)
{
    static const char *const names[] = {
#define SYSCALL(name, class, note) [SYS_##name] = #name,
#include "preload/syscalls.def"
    };
    return number < sizeof(names) / sizeof(names[0]) && names[number] != NULL ? names[number] : "?";
}

/* Adds a system call to the trace, in the style of strace(1). */
static void trace_call(struct process *process, uint32_t number, const void *data)
{
    struct shm_call traced;
    char text[320];
    memcpy(&traced, data, sizeof(traced));
    SHM_ASSERT(traced.size <= sizeof(traced.text));
    for (uint32_t i = 0; i < traced.size; i++) {
        if (traced.text[i] < ' ' || traced.text[i] > '~') {
            traced.text[i] = '.';
        }
    }
    snprintf(text, sizeof(text), "%s(%" PRId64 ", 0x%" PRIx64 ", %" PRId64 ") = %" PRId64 "%s%.*s",
             run_syscall_name(number), traced.arg[0], traced.arg[1], traced.arg[2], traced.result,
             traced.size > 0 ? "  " : "", (int)traced.size, traced.text);
    process->env->trace->detail(process->env, text);
}

static void read_record(struct process *process, const struct shm_record *record, const void *data)
{
    if (record->kind >= SHM_RECORDS_FILE) {
        disk_record(process, record->socket);
        return;
    }
    if (record->kind >= SHM_RECORDS_NET) {
        stream_record(process, record, data);
        return;
    }
    SHM_ASSERT(record->kind <= RECORD_EXIT);
    switch ((enum shm_record_kind)record->kind) {
    case RECORD_LOG:
        log_output(process, data, record->size);
        return;
    case RECORD_REFUSED:
        note_refusal(process, record, data);
        return;
    case RECORD_INPUT:
        note_input(process, record, data);
        return;
    case RECORD_CALL:
        trace_call(process, record->socket, data);
        return;
    case RECORD_EXIT:
        snprintf(process->end, sizeof(process->end), "ended with status %u", record->word);
        return;
    }
}

static void read_outbox(struct process *process)
{
    struct shm *shm = process->shm;
    SHM_ASSERT(shm->holder == SHM_THREADS);
    SHM_ASSERT(shm->outbox_size <= SHM_OUTBOX);
    for (uint32_t at = 0; at + sizeof(struct shm_record) <= shm->outbox_size;) {
        struct shm_record record;
        memcpy(&record, shm->outbox + at, sizeof(record));
        SHM_ASSERT(record.size <= shm->outbox_size - at - sizeof(record));
        read_record(process, &record, shm->outbox + at + sizeof(record));
        at += (uint32_t)sizeof(record) + ((record.size + 7) & ~7U);
    }
    shm->outbox_size = 0;
}

static void set_clock(struct process *process)
{
    const struct sq_env *env = process->env;
    struct shm *shm = process->shm;
    const sq_time now = env->clock->monotonic(process->env);
    if (now > shm->now_ns) {
        shm->now_ns = now;
        shm->reads = 0;
        shm->polls = 0;
    }
    shm->date_ns = env->clock->realtime(process->env) - now;
}

static void set_timer(struct process *process)
{
    struct sq_env *env = process->env;
    const sq_time next = shm_next_time(process->shm);
    if (process->timer != 0 && next != process->timer_at) {
        env->clock->cancel(env, process->timer);
        process->timer = 0;
    }
    if (process->timer == 0 && next != SHM_NEVER) {
        const sq_time now = env->clock->monotonic(env);
        process->timer = env->clock->start(env, next > now ? next - now : 0, TIMER_PROGRAM);
        process->timer_at = next;
    }
}

/* A server must not exit, so any exit violates process.runs. */
static void report_exit(struct process *process)
{
    char text[512];
    snprintf(text, sizeof(text), "%s %s; the last line that it printed: %s", process->env->name,
             process->end, process->last_line[0] != '\0' ? process->last_line : "none");
    process->env->fiber->fail(process->env, "process.runs", text);
}

/* Chooses the next thread. One that flushed the outbox continues first. */
static uint32_t pick(struct shm *shm)
{
    const uint32_t reporting = shm->reporting;
    shm->reporting = 0;
    return reporting != 0 ? reporting - 1 : shm_pick(shm);
}

void run_until_idle(struct process *process)
{
    struct sq_env *env = process->env;
    struct shm *shm = process->shm;
    const uint64_t calls = shm->calls;
    if (process->is_running) { /* reentered by an immediate response; the outer call sees it */
        return;
    }
    process->is_running = true;
    set_clock(process);
    shm->is_tracing = env->trace->detail(env, NULL) ? 1 : 0;
    for (uint32_t next = pick(shm); next != SHM_THREADS; next = pick(shm)) {
        const bool is_alive = give_turn(process, next);
        check_host(process);
        if (!is_alive) { /* its last outbox is read although it has not returned the turn */
            shm->is_untracked = 1;
        }
        read_outbox(process);
        if (!is_alive || process->end[0] != '\0') {
            report_exit(process);
        }
    }
    if (shm->calls != calls) { /* adds the calls to the digest */
        env->trace->see(env, SQ_SEE_COUNTER, shm->calls - calls, shm->history, 0, "process.calls");
    }
    set_timer(process);
    process->is_running = false;
}
