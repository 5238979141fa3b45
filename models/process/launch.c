/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Starts and stops the program of a node.
 *
 * The program gets its own process group, no new privileges, the same environment on every host,
 * and no address randomization. The kernel kills its first process when the thread that started it
 * ends, for any reason (PR_SET_PDEATHSIG). Its other processes check periodically that squall still
 * exists. */
#include "process.h"
#include "protocol/protocol.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define LIBRARY          "squall-node.so"
#define DESCRIPTOR       3 /* descriptor of the shared memory in the program */
#define DESCRIPTORS      4096
#define PROCESS_FIRST    1000 /* virtual pid of the first process */
#define ENVIRONMENT_SIZE 16384
#define STACK_SIZE       65536  /* stack of the child until execve */
#define SLICE_NS         100000 /* the kernel's shortest time slice */

/* Looks next to squall, then where `make install` puts the library. */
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

/* The argv and envp for execve(2). */
struct start {
    char *words[256];
    char *variables[128];
    uint32_t word_count;
    uint32_t variable_count;
    size_t size; /* bytes of all strings and pointers */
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

/* The next string in the value of a list or map option. */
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

/* The stack starts below the environment, and some programs derive randomness from stack
 * addresses. Padding gives the environment the same size wherever squall and the program are
 * installed. */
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

/* Passing the turn takes three times as long if it has to wake another CPU. Only one of squall
 * and its programs runs at a time, so all are pinned to one CPU. Workers have consecutive pids
 * and therefore get different CPUs. */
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

/* With a short time slice, a program that gets the turn preempts squall immediately, which saves
 * both a sleep. Older kernels ignore the setting. */
static void shorten_time_slice(void)
{
    struct { /* struct sched_attr; its header conflicts with that of libc */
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

/* The argument of exec_child. */
struct launch {
    const struct process *process;
    const struct executable *program;
    const struct start *start;
    int memory;
};

/* Runs in the child, which shares squall's memory and suspends squall until execve
 * (CLONE_VFORK). */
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
    for (int i = 1; i < NSIG; i++) { /* workers ignore some signals, and programs check */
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
    if (process->shm->has_console != 0 && pipe(ends) == 0) { /* some programs check the file type */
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
    shm->holder = SHM_THREADS;
    shm->processes = 1;
    shm->thread[0] = (struct shm_thread){
        .state = THREAD_READY, .process = 1, .until_ns = SHM_NEVER, .has_seen = UINT64_MAX};
    if (process->protocol->transport == TRANSPORT_STDIO) {
        shm->has_console = 1;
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
    SHM_ASSERT(process->shm == NULL && process->pid == 0);
    struct sq_env *env = process->env;
    static struct executable program; /* used only during this call */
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
