/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's side of the scheduler, which shm.h explains. It gives the turn to the program,
 * watches for a dead or stuck process, and processes the outbox. */
#include "sim/base/host_view.h"
#include "sim/host/env_notes.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/log_topic.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/process.h"
#include "sim/process/host/children.h"
#include "sim/process/host/compute.h"
#include "sim/process/host/coverage/hits.h"
#include "sim/process/host/net/dns.h"
#include "sim/process/host/net/hosts.h"
#include "sim/process/host/stack/deadlock.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/process/host/memory.h"
#include "sim/process/host/recording.h"
#include "sim/process/host/settings.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/lookahead.h"
#include "sim/host/program/operator.h"
#include "sim/process/shm/shm_signal.h"
#include "sim/process/shm/syscall_table.h"
#include "sim/process/host/net/unix_bridge.h"
#include "sim/process/host/spawn.h"
#include "sim/process/host/stack/threads.h"
#include "sim/process/host/stalls.h"
#include "sim/process/host/watcher.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_memory.h"
#include "sim/host/traffic/steps.h"
#include "sim/process/host/hang.h"

#include <errno.h>
#include <inttypes.h>
#include <linux/futex.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define FIRST_WAIT_NS 10000000 /* until squall first looks at a program that keeps the turn */
#define SAMPLE_NS     1000000  /* between the later looks, if they sample a thread */
#define SAMPLE_RATIO  20       /* a wait is at least this many times as long as a look */
#define SAMPLE_MAX_NS 50000000
#define STUCK_NS      INT64_C(60000000000) /* of waiting without any CPU use */
#define METER_TURNS   1024 /* turns between two readings of the programs' CPU time */

const struct watcher *run_watcher;

/* Does not return after a failed assertion or a host error. The program's later behavior is not
 * a finding. */
static void check_host(struct process *process)
{
    const struct shm *shm = process->shm;
    if (shm->assertion.line != 0) {
        const struct shm_assertion failed = shm->assertion; /* the memory is about to be unmapped */
        note_assertion(process, &failed);
    }
    if (shm->has_image && shm->container.failure[0] != '\0') {
        note_host_error(process, "cannot start a process", shm->container.failure);
    }
    if (shm->lacks_files) {
        process->shm->lacks_files = false;
        program_reach_file_limit(process->env);
    }
    if (shm->lacks_pages || shm->lacks_workers) {
        static_assert(SHM_PAGES * (uint64_t)SHM_PAGE == 256 << 20, "the message states the limit");
        program_reach_io_limit(
            process->env, shm->lacks_pages
                              ? "the sockets and pipes of a node held 256 MiB of unread data"
                              : "a node with 1,024 threads had none left for asynchronous I/O");
        process->shm->lacks_pages = process->shm->lacks_workers = false;
    }
    if (shm->host_errno != 0) {
        note_host_error(process, "the host failed a system call of the program",
                        strerror(shm->host_errno));
    }
}

/* ------------------------------------------------------------------------ the real processes */

static void set_status(struct process *process, int status)
{
    SHM_ASSERT(WIFEXITED(status) || WIFSIGNALED(status));
    process->end_status = status;
    process->has_status = true;
    if (WIFEXITED(status) && WEXITSTATUS(status) != 0) {
        fs_on_failed_exit(process->env);
    }
    spawn_describe_status(status, process->end, sizeof(process->end));
}

/* The node's kernel reports every end of a process, so only the host can cause another one. */
static void check_alive(struct process *process, const struct shm_process *holder)
{
    siginfo_t info = {.si_pid = 0};
    char text[96];
    if (!children_wait(P_PID, holder->real_pid, &info, WNOHANG | WNOWAIT) || info.si_pid == 0 ||
        info.si_code == CLD_TRAPPED || holder->state != PROCESS_LIVE ||
        holder->real_pid != info.si_pid) {
        return;
    }
    check_host(process);
    if (info.si_code == CLD_EXITED) {
        start_failure_report(process, holder, info.si_status);
    }
    /* Linux sends these if the program has broken the stack for traps, or a signal frame.
     */
    if (info.si_status == SIGSEGV || info.si_status == SIGBUS || info.si_status == SIGSYS) {
        set_status(process, W_EXITCODE(0, info.si_status));
        return;
    }
    const char *name = sigabbrev_np(info.si_status);
    snprintf(text, sizeof(text), "SIG%s from outside", name != NULL ? name : "RT");
    note_host_error(process, "the program was killed", text);
}

/* The CPU time of a zombie is still readable. The leader of the real process group stays a zombie,
 * so that later processes can join the group. */
static void reap(struct process *process, pid_t pid)
{
    SHM_ASSERT(pid > 0 && process->shm->unreaped > 0);
    siginfo_t info;
    process->reaped_cpu_ns += children_cpu_ns(pid);
    stopwatch_on_end(process, pid);
    children_wait(P_PID, pid, &info, pid == process->pid ? WNOWAIT : 0);
    process->shm->unreaped--;
}

static void read_last_output(struct process *process);

/* Ends the run in the middle of a turn, or before its outbox is read. */
[[noreturn]] static void cut_run(struct process *process)
{
    if (__atomic_load_n(&process->shm->holder, __ATOMIC_SEQ_CST) != SHM_THREADS) {
        kill(-process->pid, SIGKILL);
        process->is_killed = true;
    }
    hang_end_turn(process);
    read_last_output(process);
    for (;;) {
        process->env->fiber->park(process->env);
    }
}

/* Charges the programs' real CPU time to time.cpuLimit, and returns how much they have used since
 * the last call. Does not return once the limit is exceeded. */
static int64_t meter_cpu(struct process *process)
{
    int64_t total_ns = process->reaped_cpu_ns;
    for (uint32_t i = 0; shm_has_process(process->shm, i); i++) {
        const struct shm_process *own = &process->shm->process[i];
        total_ns +=
            own->state == PROCESS_LIVE && own->real_pid > 0 ? children_cpu_ns(own->real_pid) : 0;
        stopwatch_check_limit(process, own);
    }
    const int64_t used_ns = total_ns > process->cpu_ns ? total_ns - process->cpu_ns : 0;
    process->cpu_ns += used_ns;
    const bool counts = run_watcher == NULL || run_watcher->counts_cpu();
    const bool is_within_limit = program_charge_cpu(process->env, counts ? used_ns : 0);
    if (!hang_watch(process, counts ? used_ns : 0) || !is_within_limit) {
        if (__atomic_load_n(&process->shm->holder, __ATOMIC_SEQ_CST) != SHM_THREADS) {
            inspect_running(process, hang_is_likely(process));
        }
        cut_run(process);
    }
    return used_ns;
}

/* Samples the running thread if another thread or a timer can end its loop, or if that may be
 * endless (core/spin.h). False: it has not sampled one, for example because the program is still
 * loading. */
static bool sample_thread(const struct process *process)
{
    struct shm *shm = process->shm;
    const uint32_t running = __atomic_load_n(&shm->running, __ATOMIC_SEQ_CST);
    SHM_ASSERT(running <= SHM_THREADS);
    if (running != 0 &&
        (shm->threads > 1 || shm->timer_ns != SHM_NEVER || hang_is_possible(process))) {
        const pid_t pid = shm->process[shm->thread[running - 1].process].real_pid;
        syscall(SYS_tgkill, pid, pid, SHM_SAMPLE_SIGNAL);
        return true;
    }
    return false;
}

/* The wait until the next sample. On an emulated host, samples could otherwise take all CPU time.
 * `own_ns` is squall's CPU time at the previous sample, or 0. */
static int64_t sample_wait_ns(int64_t *own_ns)
{
    const int64_t before_ns = *own_ns;
    *own_ns = children_cpu_ns(getpid());
    const int64_t wait_ns = before_ns != 0 ? SAMPLE_RATIO * (*own_ns - before_ns) : 0;
    return wait_ns < SAMPLE_NS ? SAMPLE_NS : wait_ns < SAMPLE_MAX_NS ? wait_ns : SAMPLE_MAX_NS;
}

static void wake(struct shm *shm, uint32_t thread)
{
    if (shm_give(shm_turn_of(shm, thread))) {
        syscall(SYS_futex, shm_turn_of(shm, thread), FUTEX_WAKE, 1, NULL, NULL, 0);
    }
}

/* False: a program still has the turn. */
static bool take_turn(struct process *process)
{
    struct shm *shm = process->shm;
    while (shm_take(&shm->squall)) {
        switch ((enum shm_request)shm->request) {
        case REQUEST_NONE:
            return true;
        case REQUEST_CRASH:
            inspect_crash(process);
            break;
        case REQUEST_EXIT:
            deadlock_check(process);
            break;
        case REQUEST_CODE:
            coverage_hits_answer(process);
            break;
        case REQUEST_SEGMENT:
            if (!recording_change_segment(process)) {
                program_reach_recording_limit(process->env);
                cut_run(process);
            }
            break;
        case REQUEST_SAMPLE:
            shm->request = REQUEST_NONE;
            memory_sample(process);
            wake(shm, shm->holder);
            continue;
        }
        shm->request = REQUEST_NONE;
        threads_resume(shm);
    }
    return false;
}

/* True: the wait has timed out. */
static bool await_turn(struct process *process, const struct timespec *wait)
{
    if (run_watcher != NULL) {
        return run_watcher->wait(process, wait->tv_nsec);
    }
    return syscall(SYS_futex, &process->shm->squall, FUTEX_WAIT, TURN_AWAITED, wait, NULL, 0) !=
               0 &&
           errno == ETIMEDOUT;
}

/* Gives a thread the turn and waits until it returns to squall. If it never will, process->end
 * gives the reason. True: the turn has outlasted FIRST_WAIT_NS. */
static bool give_turn(struct process *process, uint32_t thread)
{
    static struct shm_scans scans; /* of all runs of this worker */
    struct shm *shm = process->shm;
    struct timespec wait = {0, FIRST_WAIT_NS};
    struct stalls_stretch stretch = {0};
    struct short_io *short_io = operator_short_io_of(process->env);
    int64_t idle_ns = 0;
    int64_t own_ns = 0;
    bool is_long = false;
    SHM_ASSERT(shm->holder == SHM_THREADS);
    SHM_ASSERT(thread < shm->threads && shm->thread[thread].state != THREAD_FREE);
    if (run_watcher != NULL) {
        run_watcher->on_turn(process);
    }
    shm_scans_share(&scans, &shm->scans);
    shm->short_io = *short_io;
    shm->holder = thread;
    wake(shm, thread);
    while (process->end[0] == '\0' && !take_turn(process)) {
        if (!await_turn(process, &wait)) {
            continue;
        }
        is_long = true;
        const uint32_t holder = __atomic_load_n(&shm->holder, __ATOMIC_SEQ_CST);
        if (holder < SHM_THREADS) {
            check_alive(process, &shm->process[shm->thread[holder].process]);
        }
        const int64_t used_ns = meter_cpu(process);
        stalls_watch(process, &stretch, used_ns);
        idle_ns = used_ns > 0 ? 0 : idle_ns + wait.tv_nsec;
        if (idle_ns >= STUCK_NS) {
            note_host_error(process, "the program has not run for a minute",
                            "it is stopped, or it waits for a file of the host");
        }
        wait.tv_nsec = sample_thread(process) ? sample_wait_ns(&own_ns) : FIRST_WAIT_NS;
    }
    if (process->end[0] == '\0') {
        shm_scans_share(&scans, &shm->scans);
    }
    *short_io = shm->short_io;
    program_pay(process->env, shm->compute.incurred);
    shm->compute.incurred = 0;
    hang_end_turn(process);
    if (shm->net.serves_udp) {
        lifecycle_on_listen(process->env);
    }
    if (++process->turns % METER_TURNS == 0 || program_is_cpu_due(process->env)) {
        meter_cpu(process);
    }
    return is_long;
}

/* -------------------------------------------------------------------------------- the outbox */

/* Adds a system call to the trace, in the style of strace(1). */
static void trace_call(struct process *process, uint32_t number, const void *data)
{
    struct shm_call traced;
    char text[320];
    char name[SYSCALL_NAME_SIZE];
    if (!process->env->trace->detail(process->env, NULL)) {
        return;
    }
    memcpy(&traced, data, sizeof(traced));
    SHM_ASSERT(traced.size <= sizeof(traced.text));
    for (uint32_t i = 0; i < traced.size; i++) {
        if (traced.text[i] < ' ' || traced.text[i] > '~') {
            traced.text[i] = '.';
        }
    }
    snprintf(text, sizeof(text), "%s(%" PRId64 ", 0x%" PRIx64 ", %" PRId64 ") = %" PRId64 "%s%.*s",
             syscall_name(number, name), traced.arg[0], traced.arg[1], traced.arg[2], traced.result,
             traced.size > 0 ? "  " : "", (int)traced.size, traced.text);
    process->env->trace->detail(process->env, text);
}

static void read_net_record(struct process *process, const struct shm_record *record,
                            const void *data)
{
    if (record->kind == RECORD_CONNECT) {
        blame_on_connect(process);
    } else if (record->kind == RECORD_LISTEN) {
        blame_on_progress(process);
    }
    if (!dns_take_record(process, record, data)) {
        tcp_record(process, record, data);
    }
}

static void read_watchdog(struct process *process, bool is_ping, const void *data)
{
    struct watchdog_device device;
    memcpy(&device, data, sizeof(device));
    watchdog_update(process->env, device, is_ping);
}

static void log_short_io(struct sq_env *env, const struct shm_record_short_io *call)
{
    log_topic_say(env, LOG_SHORT_IO, "short-io cut a %s to %u of %u bytes",
                  call->is_write ? "write" : "read", call->size, call->whole_size);
}

static void read_output(struct process *process, const struct shm_record *record, const void *data)
{
    if (!spawn_record_output(process, record, data)) {
        process->hooks->on_output(process, record->output.writer, false, data, record->size);
    }
}

static void read_end(struct process *process, const struct shm_record *record)
{
    process->hooks->on_process_end(process, record->ended.pid);
    blame_on_end(process, &record->ended);
    spawn_record_exit(process, record);
}

static void read_record(struct process *process, const struct shm_record *record, const void *data)
{
    if (record->kind >= SHM_RECORDS_NET) {
        (record->kind >= SHM_RECORDS_FILE ? disk_record : read_net_record)(process, record, data);
        return;
    }
    SHM_ASSERT(record->kind <= RECORD_EXIT);
    switch ((enum shm_record_kind)record->kind) {
    case RECORD_LOG:
        process->hooks->on_output(process, record->log.writer, record->log.is_assertions, data,
                                  record->size);
        return;
    case RECORD_REFUSED:
        note_refusal(process, record, data);
        return;
    case RECORD_INPUT:
        note_input(process, record, data);
        return;
    case RECORD_CALL:
        trace_call(process, record->call.number, data);
        return;
    case RECORD_COMMAND:
        note_command(process, data, (const char *)data + strlen(data) + 1);
        return;
    case RECORD_OUTPUT:
        read_output(process, record, data);
        return;
    case RECORD_COMPUTE:
        compute_record(process, record);
        return;
    case RECORD_DATAGRAM:
        udp_record(process, data, record->size);
        return;
    case RECORD_QUERY:
        dns_receive_datagram(process, data, record->size);
        return;
    case RECORD_ADDRESSES:
        hosts_record(process, data, record->size);
        return;
    case RECORD_MEMORY:
        memory_record(process, data);
        return;
    case RECORD_PAUSE:
    case RECORD_RESUME:
    case RECORD_NO_PAUSES:
        stalls_record(process, record, data);
        return;
    case RECORD_WATCHDOG:
        read_watchdog(process, record->watchdog.is_ping, data);
        return;
    case RECORD_SHORT_IO:
        log_short_io(process->env, &record->short_io);
        return;
    case RECORD_ENDLESS:
        hang_record(process, data);
        return;
    case RECORD_UNIX:
        unix_bridge_record(process, data);
        return;
    case RECORD_STEP:
        SHM_ASSERT(process->shm->skips > 0);
        process->shm->skips--;
        return;
    case RECORD_ENDED:
        read_end(process, record);
        return;
    case RECORD_EXIT:
        set_status(process, record->ended.status);
        return;
    }
}

/* A RECORD_INPUT does not say whether the file was opened. The RECORD_CALL after it does. */
static bool is_status_call(const struct shm *shm, uint32_t at)
{
    static const uint32_t numbers[] = {SYS_stat,       SYS_lstat,     SYS_newfstatat, SYS_statx,
                                       SYS_access,     SYS_faccessat, SYS_faccessat2, SYS_readlink,
                                       SYS_readlinkat, SYS_statfs,    SYS_getxattr,   SYS_lgetxattr,
                                       SYS_listxattr,  SYS_llistxattr};
    struct shm_record record;
    bool is_status = false;
    if (at + sizeof(record) <= shm->outbox_size) {
        memcpy(&record, shm->outbox + at, sizeof(record));
        for (uint32_t i = 0; record.kind == RECORD_CALL && i < sizeof(numbers) / sizeof(*numbers);
             i++) {
            is_status = is_status || record.call.number == numbers[i];
        }
    }
    return is_status;
}

/* The last lines of a program that hangs often explain the hang. So may a file that its bundle
 * lacks, or a pause. */
static void read_last_output(struct process *process)
{
    const struct shm *shm = process->shm;
    const uint32_t size = __atomic_load_n(&shm->outbox_size, __ATOMIC_SEQ_CST);
    struct shm_record record;
    bool has_input = false; /* as in read_outbox */
    process->has_ended_log = true;
    for (uint32_t at = 0; at + sizeof(record) <= size; at += shm_record_bytes(&record)) {
        const uint8_t *data = shm->outbox + at + sizeof(record);
        memcpy(&record, shm->outbox + at, sizeof(record));
        const bool is_input = record.kind == RECORD_INPUT && host_view_is_watched();
        const bool is_pause = record.kind == RECORD_PAUSE || record.kind == RECORD_RESUME;
        if (is_input && !has_input && host_view_needs_calls() &&
            is_status_call(shm, at + shm_record_bytes(&record))) {
            env_input_status(process->env, (const char *)data);
        } else if (is_input || (record.kind == RECORD_LOG && !record.log.is_assertions) ||
                   record.kind == RECORD_OUTPUT || record.kind == RECORD_CALL ||
                   (is_pause && at >= process->outbox_read)) {
            read_record(process, &record, data);
        }
        has_input = is_input || (has_input && record.kind != RECORD_CALL);
    }
}

/* Ended processes are gone from the host before a callback can start new ones. */
static void reap_ended(struct process *process)
{
    const struct shm *shm = process->shm;
    struct shm_record record;
    for (uint32_t at = 0; shm->unreaped != 0 && at + sizeof(record) <= shm->outbox_size;) {
        memcpy(&record, shm->outbox + at, sizeof(record));
        if (record.kind == RECORD_ENDED || record.kind == RECORD_EXIT) {
            reap(process, record.ended.real_pid);
        }
        at += shm_record_bytes(&record);
    }
}

static void digest_calls(struct process *process, uint64_t calls, uint64_t history)
{
    SHM_ASSERT(calls >= process->calls_seen);
    if (calls != process->calls_seen) {
        process->env->trace->see(process->env, SQ_SEE_COUNTER, calls - process->calls_seen, history,
                                 0, "process.calls");
        process->calls_seen = calls;
    }
}

/* Reads to the end, or stops after a RECORD_STEP and fills `step`, unless that is NULL. */
static void read_outbox(struct process *process, struct shm_step *step)
{
    struct shm *shm = process->shm;
    SHM_ASSERT(shm->holder == SHM_THREADS);
    SHM_ASSERT(shm->outbox_size <= SHM_OUTBOX);
    bool has_input = false; /* since the last call; the dynamic linker's calls have no records */
    uint32_t kept = 0;
    for (uint32_t at = process->outbox_read; at + sizeof(struct shm_record) <= shm->outbox_size;) {
        struct shm_record record;
        const uint8_t *data = shm->outbox + at + sizeof(record);
        memcpy(&record, shm->outbox + at, sizeof(record));
        SHM_ASSERT(record.size <= shm->outbox_size - at - sizeof(record));
        at += shm_record_bytes(&record);
        const bool may_be_status =
            record.kind == RECORD_INPUT && !has_input && host_view_needs_calls();
        has_input = record.kind == RECORD_INPUT || (has_input && record.kind != RECORD_CALL);
        if (may_be_status && at == shm->outbox_size && shm->reporting != 0) {
            kept = shm_record_bytes(&record); /* the outbox had no room for its call */
            memmove(shm->outbox, shm->outbox + at - kept, kept);
        } else if (may_be_status && is_status_call(shm, at)) {
            env_input_status(process->env, (const char *)data);
        } else {
            read_record(process, &record, data);
        }
        if (record.kind == RECORD_STEP && step != NULL) {
            memcpy(step, data, sizeof(*step));
            process->outbox_read = at;
            return;
        }
    }
    process->outbox_read = 0;
    shm->outbox_size = kept;
    shm->has_effects = false;
    if (process->end[0] != '\0') {
        digest_calls(process, shm->calls, shm->history);
        stalls_save(process);
        process->hooks->on_exit(process);
        SHM_ASSERT(false);
    }
}

/* Returns the node's monotonic time. */
static sq_time set_clock(struct process *process)
{
    const struct sq_env *env = process->env;
    struct shm *shm = process->shm;
    const sq_time now = env->clock->monotonic(process->env);
    shm_load_advance(shm, now);
    shm_advance(shm, now);
    shm->date_ns = env->clock->realtime(process->env) - now;
    if (shm->timer_ns <= shm->now_ns) {
        shm_timers_update(shm);
    }
    return now;
}

static void count_zombies(struct process *process)
{
    process->memory->zombies = 0;
    for (uint32_t i = 0; shm_has_process(process->shm, i); i++) {
        process->memory->zombies += process->shm->process[i].state == PROCESS_ZOMBIE;
    }
}

/* Thread stalls, memory limits, sockets to other containers and a clock that was set back need
 * squall at every step. */
static void set_horizon(struct process *process, sq_time now)
{
    struct shm *shm = process->shm;
    if (shm->stalls.probability != 0 || shm_memory_is_limited(&shm->memory_use) ||
        process->bridges != NULL || shm->now_ns != now) {
        return;
    }
    const struct lookahead ahead = lookahead_of(
        process->env, (struct lookahead_timer){TIMER_PROGRAM,
                                               process->timer != 0 ? process->timer_at - now : -1});
    shm->timer_delay_ns = ahead.delay_ns;
    shm->send_quiet_ns = ahead.send_quiet_ns - ahead.delay_ns;
    shm->horizon_ns = ahead.quiet_ns > ahead.delay_ns ? now + ahead.quiet_ns - ahead.delay_ns : 0;
}

static void set_timer(struct process *process, sq_time next)
{
    struct sq_env *env = process->env;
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

/* Chooses the next thread. One that flushed the outbox, or that has a CPU, continues first. */
static uint32_t pick(struct process *process)
{
    struct shm *shm = process->shm;
    const uint32_t reporting = shm->reporting;
    const uint32_t computed = process->computed;
    shm->reporting = 0;
    process->computed = 0;
    if (computed != 0 && shm_can_run(shm, &shm->thread[computed - 1])) {
        SHM_ASSERT(reporting == 0);
        return computed - 1;
    }
    return reporting != 0 ? reporting - 1 : shm_pick(shm);
}

static void run_after_pause(struct sq_env *env, void *)
{
    process_of(env)->awaits_input = false;
    run_until_idle(process_of(env));
}

/* A process that continues after a pause finds all its input ready at the same time. The program
 * therefore runs only after the events that the node has queued. */
static bool awaits_input(struct process *process)
{
    const uint32_t pauses = program_pauses(process->env);
    if (pauses != process->pauses && !process->awaits_input) {
        process->pauses = pauses;
        process->awaits_input = true;
        if (process->shm->load.sample_ns != 0) { /* no thread of a paused node is active */
            shm_load_sample(&process->shm->load, process->env->clock->monotonic(process->env), 0);
        }
        process->env->fiber->post(process->env, run_after_pause, NULL);
    }
    return process->awaits_input;
}

enum run_cause {
    RUN_IN_HANDLER,
    RUN_AFTER_HANDLER,
    RUN_AT_TIMER,
};

/* Only a timer can follow a step. If another event does, the node's clock is briefly ahead. */
static void run(struct process *process, enum run_cause cause)
{
    struct sq_env *env = process->env;
    struct shm *shm = process->shm;
    SHM_ASSERT(shm != NULL && process->hooks != NULL);
    struct shm_step step = {0};
    if (process->is_running) { /* reentered by an immediate response; the outer call sees it */
        return;
    }
    if (awaits_input(process)) {
        return;
    }
    process->is_running = true;
    const sq_time now = set_clock(process);
    stalls_load(process);
    memory_load(process);
    shm->is_tracing =
        env->trace->detail(env, NULL) || (host_view_needs_calls() && !shm->has_image) ? 1 : 0;
    if (process->outbox_read != 0) {
        read_outbox(process, cause == RUN_AT_TIMER ? &step : NULL);
    }
    for (uint32_t next = 0; process->outbox_read == 0 && (next = pick(process)) != SHM_THREADS;) {
        shm->reports_messages = traffic_wants_steps(env);
        if (cause != RUN_IN_HANDLER && !shm->reports_messages) {
            set_horizon(process, now);
        }
        stopwatch_before_turn(process);
        recording_before_turn(process);
        const bool is_long = give_turn(process, next);
        recording_after_turn(process);
        shm->horizon_ns = 0;
        check_host(process);
        shm->holder = SHM_THREADS; /* also if the holder has died */
        memory_save(process);
        settings_check_tasks(process);
        reap_ended(process);
        stopwatch_after_turn(process, is_long);
        if (shm->net.serves_udp) {
            backlog_on_listen(env);
        }
        read_outbox(process, &step);
    }
    if (process->bridges != NULL) {
        unix_bridge_pump(process);
    }
    const bool is_ahead = process->outbox_read != 0;
    step = is_ahead ? step : (struct shm_step){shm_next_time(shm), shm->calls, shm->history};
    digest_calls(process, step.calls, step.history);
    stalls_save(process);
    memory_compare_with_limit(process, step.timer_ns);
    count_zombies(process);
    if (is_ahead || !shm->compute.is_full) { /* else a thread must first finish computing */
        set_timer(process, step.timer_ns);
    }
    process->is_running = false;
}

void run_until_idle(struct process *process)
{
    run(process, RUN_IN_HANDLER);
}

void run_after_handler(struct process *process)
{
    run(process, RUN_AFTER_HANDLER);
}

void run_at_timer(struct process *process)
{
    run(process, RUN_AT_TIMER);
}
