/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The processes of a node: how they begin, get their turns and end.
 *
 * They have a process group of their own, no new privileges, an environment that is the same on all
 * machines, and addresses that are not randomised. The first one is killed by the kernel when the
 * thread that started it ends, however that ends; the others look for squall now and then. */
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <linux/futex.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define LIBRARY          "squall-node.so"
#define DESCRIPTOR       3 /* of the shared memory, in the program */
#define DESCRIPTORS      4096
#define PROCESS_FIRST    1000 /* what the first program gets from getpid() */
#define ENVIRONMENT_SIZE 16384
#define STACK_SIZE       65536  /* of a process that is no program yet */
#define SLICE_NS         100000 /* the shortest that the system has */
#define PATIENCE_MS      10
#define PATIENCE_TURNS   6900 /* the first 1000 take a millisecond: a minute */

/* ------------------------------------------------------------------------------------- beginning
 */

/* Beside squall, or where `make install` puts it. */
const char *launch_library(void)
{
    static char path[PATH_SIZE + 64];
    static const char *const places[] = {"", "../lib/squall/"};
    char folder[PATH_SIZE];
    const ssize_t length = readlink("/proc/self/exe", folder, sizeof(folder) - 1);
    folder[length > 0 ? length : 0] = '\0';
    char *slash = strrchr(folder, '/');
    *(slash != NULL ? slash + 1 : folder) = '\0';
    for (uint32_t i = 0; i < 2; i++) {
        snprintf(path, sizeof(path), "%s%s" LIBRARY, folder, places[i]);
        if (access(path, R_OK) == 0) {
            return path;
        }
    }
    return NULL;
}

/* What execve gets. */
struct start {
    char *words[256];
    char *variables[128];
    uint32_t word_count;
    uint32_t variable_count;
    size_t size; /* of all texts */
};

static void add_word(struct start *start, const char *text)
{
    if (start->word_count + 1 < sizeof(start->words) / sizeof(start->words[0])) {
        start->words[start->word_count++] = (char *)(uintptr_t)text;
        start->size += strlen(text) + 1 + sizeof(char *);
    }
}

static void add_variable(struct process *process, struct start *start, const char *name,
                         const char *value)
{
    const size_t size = strlen(name) + strlen(value) + 2;
    if (start->variable_count + 1 < sizeof(start->variables) / sizeof(start->variables[0])) {
        char *text = process->env->mem->alloc(process->env, size);
        snprintf(text, size, "%s=%s", name, value);
        start->variables[start->variable_count++] = text;
        start->size += size + sizeof(char *);
    }
}

/* The text behind this one in the value of a list or map. */
static const char *after(const char *text)
{
    return text + strlen(text) + 1;
}

static void add_words(struct process *process, struct start *start,
                      const struct executable *program)
{
    const struct sq_value *values = process->env->options;
    const char *word = values[OPTION_COMMAND].text;
    for (uint32_t i = 0; i < program->word_count; i++) {
        add_word(start, program->words[i]);
    }
    for (int64_t i = 1; i < values[OPTION_COMMAND].number; i++) {
        word = after(word);
        add_word(start, word);
    }
    const char *name = values[OPTION_ARGUMENTS].text;
    for (int64_t i = 0; i < values[OPTION_ARGUMENTS].number; i += 2) {
        if (strcmp(name, process->env->name) == 0) {
            add_word(start, after(name));
        }
        name = after(after(name));
    }
}

/* Stacks begin where the environment ends, and some programs take chance from their addresses: so
 * it has the same size wherever squall and the program are. */
static void add_variables(struct process *process, struct start *start, const char *library)
{
    static char fill[ENVIRONMENT_SIZE];
    const struct sq_value *values = process->env->options;
    const char *name = values[OPTION_ENVIRONMENT].text;
    char number[16];
    snprintf(number, sizeof(number), "%d", DESCRIPTOR);
    add_variable(process, start, "PATH",
                 "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    add_variable(process, start, "HOME", "/nonexistent");
    add_variable(process, start, "LANG", "C.UTF-8");
    add_variable(process, start, "TZ", "UTC");
    add_variable(process, start, "LD_PRELOAD", library);
    add_variable(process, start, SHM_FILE, number);
    for (int64_t i = 0; i < values[OPTION_ENVIRONMENT].number; i += 2) {
        add_variable(process, start, name, after(name));
        name = after(after(name));
    }
    const size_t rest = start->size % ENVIRONMENT_SIZE;
    memset(fill, 'x', ENVIRONMENT_SIZE - rest);
    fill[ENVIRONMENT_SIZE - 1 - rest] = '\0';
    add_variable(process, start, SHM_PAD, fill);
}

/* A turn takes three times as long when another processor has to be woken for it: squall and its
 * programs, of which one runs at a time, stay on one. Workers, which are made one after the other,
 * have different ones. */
static void pin_to_cpu(void)
{
    cpu_set_t allowed;
    cpu_set_t one;
    CPU_ZERO(&one);
    if (sched_getaffinity(0, sizeof(allowed), &allowed) != 0 || CPU_COUNT(&allowed) < 2) {
        return;
    }
    int left = (int)(syscall(SYS_getpid) % CPU_COUNT(&allowed));
    int processor = 0;
    while (!CPU_ISSET(processor, &allowed) || left-- > 0) {
        processor++;
    }
    CPU_SET(processor, &one);
    sched_setaffinity(0, sizeof(one), &one);
}

/* A program that gets the turn runs at once instead of when squall waits for it, which saves both
 * of them a sleep. Systems that do not know this take no notice. */
static void shorten_time_slice(void)
{
    struct { /* sched_attr(2); its header and that of the C library exclude each other */
        uint32_t size;
        uint32_t policy;
        uint64_t flags;
        int32_t nice;
        uint32_t priority;
        uint64_t runtime_ns;
        uint64_t deadline_ns;
        uint64_t period_ns;
    } attributes = {.size = sizeof(attributes)};
    if (syscall(SYS_sched_getattr, 0, &attributes, sizeof(attributes), 0) == 0 &&
        attributes.policy == SCHED_OTHER) {
        attributes.runtime_ns = SLICE_NS;
        syscall(SYS_sched_setattr, 0, &attributes, 0);
    }
}

/* What a new process needs to know. */
struct launch {
    const struct process *process;
    const struct executable *program;
    const struct start *start;
    int memory;
};

/* In the new process, which has the memory of squall, and stops it, until it is another program. */
static int exec_child(void *argument)
{
    const struct launch *launch = argument;
    const struct process *process = launch->process;
    const struct rlimit files = {DESCRIPTORS, DESCRIPTORS};
    const struct rlimit none = {0, 0};
    const pid_t squall = process->shm->squall_pid;
    int ends[2];
    sigset_t nothing;
    sigemptyset(&nothing);
    for (int i = 1; i < NSIG; i++) { /* a worker ignores some, and programs look */
        sigaction(i, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
    }
    if (setpgid(0, 0) != 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 ||
        prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || getppid() != squall ||
        chdir(process->folder) != 0) {
        _exit(126);
    }
    personality(ADDR_NO_RANDOMIZE);
    shorten_time_slice();
    setrlimit(RLIMIT_NOFILE, &files);
    setrlimit(RLIMIT_CORE, &none);
    sigprocmask(SIG_SETMASK, &nothing, NULL);
    const int nowhere = (int)syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR);
    const int kept = fcntl(launch->memory, F_DUPFD, 10);
    for (int i = 0; i < DESCRIPTOR; i++) {
        dup2(nowhere, i);
    }
    if (process->shm->has_console != 0 && pipe(ends) == 0) { /* some programs look */
        dup2(ends[0], 0);
        dup2(ends[1], 1);
    }
    dup2(kept, DESCRIPTOR);
    syscall(SYS_close_range, DESCRIPTOR + 1, ~0U, 0);
    execve(launch->program->path, launch->start->words, launch->start->variables);
    _exit(127);
}

static void fill_shm(struct process *process, struct shm *shm)
{
    const struct sq_env *env = process->env;
    char *at = shm->names;
    shm->version = SHM_VERSION;
    shm->squall_pid = (int32_t)syscall(SYS_getpid);
    shm->process_first = PROCESS_FIRST;
    shm->sched_rng = env->rand->u64(process->env);
    shm->entropy = env->rand->u64(process->env);
    shm->address = SHM_NODES + env->self;
    shm->first = SHM_NODES + env->group_first;
    shm->threads = 1;
    shm->processes = 1;
    shm->thread[0] = (struct shm_thread){
        .state = THREAD_READY, .process = 1, .until_ns = SHM_NEVER, .has_seen = UINT64_MAX};
    if (speaks(process, PROTOCOL_MAELSTROM)) {
        shm->has_console = 1;
        shm->socket[0] = (struct shm_socket){
            .state = SOCKET_OPEN, .references = 2, .is_blocking = 1, .window = SHM_RING};
        process->streams[0].kind = STREAM_CONSOLE;
    }
    snprintf(shm->folder, sizeof(shm->folder), "%s", process->folder);
    for (uint32_t i = 0; i < env->group_size; i++) {
        const size_t room = sizeof(shm->names) - (size_t)(at - shm->names);
        size_t stem = strlen(env->name);
        while (stem > 0 && strchr("0123456789", env->name[stem - 1]) != NULL) {
            stem--;
        }
        const int length = snprintf(at, room, "%.*s%u", (int)stem, env->name, i + 1);
        if (length < 0 || (size_t)length >= room) {
            break;
        }
        at += length + 1;
        shm->nodes++;
    }
}

bool launch_start(struct process *process)
{
    struct sq_env *env = process->env;
    static struct executable program; /* for a moment */
    struct start start = {.size = 0};
    const char *library = launch_library();
    const char *wrong = library == NULL
                            ? "squall-node.so is not beside squall"
                            : executable_find(env->options[OPTION_COMMAND].text, &program);
    if (wrong != NULL) {
        note_host_error(process, "cannot start the program", wrong);
    }
    const int memory = memfd_create("squall-node", 0);
    struct shm *shm = memory < 0 || syscall(SYS_ftruncate, memory, sizeof(*shm)) != 0
                          ? MAP_FAILED
                          : mmap(NULL, sizeof(*shm), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
    if (shm == MAP_FAILED) {
        note_host_error(process, "cannot map the memory that it shares with squall",
                        strerror(errno));
    }
    process->shm = shm;
    fill_shm(process, shm);
    add_words(process, &start, &program);
    add_variables(process, &start, library);
    note_command(process, program.path, start.words);
    pin_to_cpu();
    struct launch launch = {process, &program, &start, memory};
    char *stack = env->mem->alloc(env, STACK_SIZE);
    process->pid = clone(exec_child, stack + STACK_SIZE, CLONE_VM | CLONE_VFORK | SIGCHLD, &launch);
    if (process->pid < 0) {
        note_host_error(process, "cannot start the program", strerror(errno));
    }
    env->mem->free(env, stack);
    close(memory);
    return true;
}

void launch_stop(struct process *process)
{
    if (process->pid > 0) {
        kill(-process->pid, SIGKILL);
        kill(process->pid, SIGKILL);
        while (waitpid(process->pid, NULL, 0) < 0 && errno == EINTR) {
        }
        process->pid = 0;
    }
    if (process->shm != NULL) {
        munmap(process->shm, sizeof(*process->shm));
        process->shm = NULL;
    }
    disk_release(process);
}

/* ----------------------------------------------------------------------------------------- turns
 */

/* Does not return if the host has failed the program: what it did since then is no finding. */
static void check_host(struct process *process)
{
    const struct shm *shm = process->shm;
    char text[64];
    if (shm->host_errno != 0) {
        note_host_error(process, "the host failed a system call of the program",
                        strerror(shm->host_errno));
    }
    if (shm->host_signal != 0) {
        snprintf(text, sizeof(text), "SIG%s from outside", sigabbrev_np(shm->host_signal));
        note_host_error(process, "the program was killed", text);
    }
}

/* Has the program gone without a word? A signal has ended it. */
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

/* Has the system no such thread any more, or one that waits to be reaped? */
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

/* A forked process was ended by a signal while it had the turn: its parent hears of it. */
static bool has_lost_child(struct shm *shm)
{
    for (uint32_t i = 0; i < shm->threads; i++) {
        const struct shm_thread thread = shm->thread[i];
        if (thread.state != THREAD_FREE && thread.parent != 0 && thread.tid != 0 &&
            is_gone(thread.tid)) {
            shm_reap(shm, thread.process);
            shm_notify_parent(shm, thread.parent);
            return true;
        }
    }
    return false;
}

/* It may wait for another thread without a call, which needs the turn for that (turn_look). */
static void sample_thread(const struct process *process)
{
    const uint32_t running = process->shm->running;
    if (running != 0 && process->shm->threads > 1 &&
        process->shm->thread[running - 1].process == 1) {
        syscall(SYS_tgkill, process->pid, process->shm->thread[running - 1].tid, SHM_SAMPLE_SIGNAL);
    }
}

/* Gives a thread the turn and waits until squall has it again. False: it never will. */
static bool give_turn(struct process *process, uint32_t thread)
{
    struct shm *shm = process->shm;
    struct timespec patience = {0, PATIENCE_MS * 1000000L};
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

/* A line of what it prints, or a part of one. */
static void log_output(struct process *process, const char *data, size_t size)
{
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
#define CALL(name, handler) [SYS_##name] = #name,
#include "preload/syscalls.def"
#undef CALL
    };
    return number < sizeof(names) / sizeof(names[0]) && names[number] != NULL ? names[number] : "?";
}

/* As strace(1) would have it. */
static void trace_call(struct process *process, uint32_t number, const void *data)
{
    struct shm_call traced;
    char text[320];
    memcpy(&traced, data, sizeof(traced));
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
    switch ((enum shm_record_kind)record->kind) {
    case RECORD_DISK:
        disk_record(process, record->socket);
        return;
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
    case RECORD_CONNECT:
    case RECORD_LISTEN:
    case RECORD_SEND:
    case RECORD_TAKEN:
    case RECORD_END:
    case RECORD_CLOSE:
        stream_record(process, record, data);
        return;
    }
}

static void read_outbox(struct process *process)
{
    struct shm *shm = process->shm;
    for (uint32_t at = 0; at + sizeof(struct shm_record) <= shm->outbox_size;) {
        struct shm_record record;
        memcpy(&record, shm->outbox + at, sizeof(record));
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
        process->timer = env->clock->start(env, next > now ? next - now : 0, 0);
        process->timer_at = next;
    }
}

/* No server ends by itself. */
static void report_exit(struct process *process)
{
    char text[512];
    snprintf(text, sizeof(text), "%s %s; the last line that it printed: %s", process->env->name,
             process->end, process->last_line[0] != '\0' ? process->last_line : "none");
    process->env->fiber->fail(process->env, "process.runs", text);
}

/* The next thread: who waits for the outbox to be read goes on. */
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
    if (process->is_running) { /* an answer that came at once: whoever runs it sees the news */
        return;
    }
    process->is_running = true;
    set_clock(process);
    shm->is_tracing = env->trace->detail(env, NULL) ? 1 : 0;
    for (uint32_t next = pick(shm); next != SHM_THREADS; next = pick(shm)) {
        const bool is_alive = give_turn(process, next);
        check_host(process);
        read_outbox(process);
        if (!is_alive || process->end[0] != '\0') {
            report_exit(process);
        }
    }
    if (shm->calls != calls) { /* the digest of the run covers them */
        env->trace->see(env, SQ_SEE_COUNTER, shm->calls - calls, shm->history, 0, "process.calls");
    }
    set_timer(process);
    process->is_running = false;
}
