/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Starts and stops the programs of a node.
 *
 * They share one real process group, and get no new privileges and the same environment and limits
 * on every host. All of their processes are children of squall, and the
 * kernel kills them when squall ends for any reason (PR_SET_PDEATHSIG). */
#include "sim/base/cpu_pin.h"
#include "sim/base/host_view.h"
#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/host.h"
#include "sim/process/host/children.h"
#include "sim/process/host/container.h"
#include "sim/process/host/coverage/hits.h"
#include "sim/process/host/memory.h"
#include "sim/process/host/paths.h"
#include "sim/process/host/process.h"
#include "sim/process/host/requires.h"
#include "sim/process/host/settings.h"
#include "sim/process/shm/shm_handoff.h"
#include "sim/host/fs/fs.h"
#include "sim/host/env_notes.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/assertions.h"
#include "sim/host/program/startup.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOADER     "squall-load"
#define STACK_SIZE 65536  /* stack of the child until execve */
#define SLICE_NS   100000 /* the kernel's shortest time slice */

#define PROGRAM_DESCRIPTOR 3
#define LINKER_DESCRIPTOR  4

/* Looks next to squall, then where `make install` puts the file. */
static const char *find_part(const char *name, char path[PATH_SIZE])
{
    static const char *const places[] = {"", "../lib/squall/"};
    char folder[PATH_SIZE];
    const ssize_t length = readlink("/proc/self/exe", folder, sizeof(folder) - 1);
    folder[length > 0 ? length : 0] = '\0';
    char *slash = strrchr(folder, '/');
    *(slash != NULL ? slash + 1 : folder) = '\0';
    for (uint32_t i = 0; i < 2; i++) {
        if (snprintf(path, PATH_SIZE, "%s%s%s", folder, places[i], name) < PATH_SIZE &&
            access(path, R_OK) == 0) {
            return path;
        }
    }
    return NULL;
}

const char *launch_loader(void)
{
    static char path[PATH_SIZE];
    return find_part(LOADER, path);
}

const char *launch_own_directory(void)
{
    static char path[PATH_SIZE];
    const bool is_found = find_part(LOADER, path) != NULL;
    if (is_found) {
        *strrchr(path, '/') = '\0';
    }
    return host_view_value(HOST_OWN_DIRECTORY, is_found ? path : NULL);
}

/* The argv and envp for execve(2). */
struct start {
    char **words;
    char **variables;
    uint32_t word_count;
    uint32_t variable_count;
};

/* Allocates a list for `count` entries from the options, squall's own entries, and a NULL. */
static char **new_list(struct sq_env *env, int64_t count)
{
    const size_t size = ((size_t)count + 16) * sizeof(char *);
    return memset(env->mem->alloc(env, size), 0, size);
}

static void add_word(struct start *start, const char *text)
{
    start->words[start->word_count++] = (char *)(uintptr_t)text;
}

/* Appends `name` and `rest`, which together read "NAME=VALUE". */
static void append_variable(struct process *process, struct start *start, const char *name,
                            const char *rest)
{
    const size_t size = strlen(name) + strlen(rest) + 2;
    char *text = process->env->mem->alloc(process->env, size);
    snprintf(text, size, "%s%s%s", name, strchr(name, '=') == NULL ? "=" : "", rest);
    start->variables[start->variable_count++] = text;
}

/* The same, but it replaces an earlier variable of that name. */
static void add_variable(struct process *process, struct start *start, const char *name,
                         const char *rest)
{
    append_variable(process, start, name, rest);
    char **last = &start->variables[start->variable_count - 1];
    for (char **old = start->variables; old < last; old++) {
        if (strncmp(*old, *last, strcspn(*last, "=") + 1) == 0) {
            process->env->mem->free(process->env, *old);
            *old = *last;
            *last = NULL;
            start->variable_count--;
            return;
        }
    }
}

static int64_t count_of(const char *const *list)
{
    int64_t count = 0;
    while (list != NULL && list[count] != NULL) {
        count++;
    }
    return count;
}

/* On the host, `program` has the words that replace the first one. */
static void add_words(struct process *process, struct start *start,
                      const struct executable *program, const char *const *words)
{
    const struct spec_program *options = program_options(process->env);
    const struct spec_paths *paths = program_paths(process->env);
    for (uint32_t i = 0; i < program->word_count; i++) {
        add_word(start, program->words[i]);
    }
    if (words != NULL) {
        for (words += process->shm->has_image ? 0 : 1; *words != NULL; words++) {
            add_word(start, spec_paths_show(paths, *words));
        }
        return;
    }
    if (process->shm->has_image) {
        start->word_count += container_command(
            options, (const char **)(uintptr_t)(start->words + start->word_count));
    }
    for (uint32_t i = 1; !process->shm->has_image && i < options->command.count; i++) {
        add_word(start, spec_paths_show(paths, options->command.items[i]));
    }
    for (uint32_t i = 0; i < options->arguments.count; i++) {
        if (strcmp(options->arguments.items[i].name, process->env->name) == 0) {
            add_word(start, spec_paths_show(paths, options->arguments.items[i].text));
        }
    }
}

/* `variable` is "NAME=VALUE". The option `environment` removes it with `NAME: []`. */
static bool is_removed(const struct process *process, const char *variable)
{
    const struct spec_entries own = program_options(process->env)->environment;
    const size_t length = strcspn(variable, "=");
    bool is_one = false;
    for (uint32_t i = 0; i < own.count; i++) {
        is_one |= own.items[i].name[0] == '\0' && strlen(own.items[i].text) == length &&
                  strncmp(own.items[i].text, variable, length) == 0;
    }
    return is_one;
}

/* An empty HOME becomes the user's home directory. */
static void add_image_variables(struct process *process, struct start *start)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    struct pack_list list = container_environment(program_options(process->env));
    add_variable(process, start, "PATH", CONTAINER_PATH);
    add_variable(process, start, "HOSTNAME", shm_hosts_name(hosts, shm_hosts_own(hosts)));
    add_variable(process, start, "HOME", "");
    for (uint32_t i = 0; i < list.count; i++, list.text = next_text(list.text)) {
        if (!is_removed(process, list.text)) {
            add_variable(process, start, list.text, "");
        }
    }
}

static void add_host_variables(struct process *process, struct start *start)
{
    char search_path[PATH_SIZE];
    requires_search_path(process, search_path);
    add_variable(process, start, "PATH", search_path);
    add_variable(process, start, "HOME", "/squall-node");
    add_variable(process, start, "LANG", "C.UTF-8");
    add_variable(process, start, "TZ", "UTC");
}

/* With the scenario's own values, the program would write its assertions to an unread file. */
static void keep_assertions(struct process *process, struct start *start)
{
    struct sq_env *env = process->env;
    for (const char *const *at = assertions_variables(env); *at != NULL; at += 2) {
        const char *own = spec_find_entry(program_options(env)->environment, at[0]);
        if (own != NULL && strcmp(own, at[1]) != 0) {
            add_variable(process, start, at[0], at[1]);
            env->trace->note(env, SQ_NOTE_REFUSED_CALL, at[0],
                             "squall replaced this variable's value, so that it can read the "
                             "program's assertions");
        }
    }
}

static void add_variables(struct process *process, struct start *start, const char *const *further)
{
    const struct spec_paths *paths = program_paths(process->env);
    const struct spec_entries variables = program_options(process->env)->environment;
    (process->shm->has_image ? add_image_variables : add_host_variables)(process, start);
    for (const char *const *at = assertions_variables(process->env); *at != NULL; at += 2) {
        add_variable(process, start, at[0], at[1]);
    }
    for (uint32_t i = 0; i < variables.count; i++) {
        if (variables.items[i].name[0] != '\0') {
            add_variable(process, start, variables.items[i].name,
                         spec_paths_show(paths, variables.items[i].text));
        }
    }
    keep_assertions(process, start);
    for (; further != NULL && *further != NULL; further++) {
        add_variable(process, start, *further, "");
    }
}

/* The loader opens the dynamic linker itself, unless that is in a bundle. */
static bool passes_linker(const struct process *process, const struct executable *program)
{
    return host_view_is_rooted() && !process->shm->has_image && program->linker[0] != '\0';
}

static void add_handoff(struct process *process, struct start *start,
                        const struct executable *program, uint32_t slot)
{
    static char variable[HANDOFF_SIZE];
    const struct shm_process *own = &process->shm->process[process->shm->thread[slot].process];
    const struct shm_ulimits *ulimits = &process->shm->ulimits;
    const bool is_virtual = program_options(process->env)->cpu_model == SPEC_CPU_VIRTUAL;
    struct handoff handoff = {.stack_limit = ulimits->is_set[RLIMIT_STACK]
                                                 ? ulimits->limit[RLIMIT_STACK].soft
                                                 : SHM_STACK_LIMIT,
                              .cpu = is_virtual ? virtual_cpu_current() : virtual_cpu_host(),
                              .squall = (int32_t)syscall(SYS_getpid),
                              .memory = process->shm->memory,
                              .program = process->shm->has_image ? -1 : PROGRAM_DESCRIPTOR,
                              .linker = passes_linker(process, program) ? LINKER_DESCRIPTOR : -1,
                              .tid = process->shm->thread[slot].tid,
                              .slot = slot,
                              .credentials = {own->user.users.real, own->user.groups.real}};
    handoff.effective = handoff.credentials;
    handoff.random[0] = shm_random(&process->shm->entropy);
    handoff.random[1] = shm_random(&process->shm->entropy);
    char name[PATH_SIZE];
    handoff_build(variable, &handoff, paths_show_file(process, program->path, name));
    append_variable(process, start, variable, "");
}

static void release_start(struct sq_env *env, const struct start *start)
{
    for (uint32_t i = 0; i < start->variable_count; i++) {
        env->mem->free(env, start->variables[i]);
    }
    env->mem->free(env, start->variables);
    env->mem->free(env, start->words);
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
    pid_t squall;
    const char *failure; /* the child's step that failed, and the remedy */
    int error;
};

static void set_soft_limit(int resource, rlim_t soft)
{
    struct rlimit limit = {0, 0};
    getrlimit(resource, &limit);
    limit.rlim_cur = soft < limit.rlim_max ? soft : limit.rlim_max;
    setrlimit(resource, &limit);
}

static void child_require(struct launch *launch, bool condition, const char *failure)
{
    if (!condition) {
        launch->failure = failure;
        launch->error = errno;
        _exit(126);
    }
}

/* executable_find has recorded the file. The child has closed the descriptor of the records. */
static bool opens_as(const char *path, int descriptor)
{
    const char *real = host_view_is_rooted() ? host_view_read(path) : path;
    return syscall(SYS_openat, AT_FDCWD, real, O_RDONLY) == descriptor;
}

/* Runs in the child, which shares squall's memory and suspends squall until execve
 * (CLONE_VFORK). */
static int exec_child(void *argument)
{
    struct launch *launch = argument;
    const struct process *process = launch->process;
    sigset_t nothing;
    sigemptyset(&nothing);
    for (int i = 1; i < NSIG; i++) { /* workers ignore some signals, and programs check */
        sigaction(i, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
    }
    child_require(launch,
                  prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
                      prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0,
                  "the host refuses prctl. Allow it in the container's seccomp profile");
    child_require(launch, setpgid(0, process->pid) == 0 && getppid() == launch->squall,
                  "it cannot join the process group of its node");
    child_require(launch, chdir(host_view_is_rooted() ? host_view_root() : "/") == 0,
                  "the root directory is inaccessible");
    shorten_time_slice();
    set_soft_limit(RLIMIT_NOFILE, process->shm->file_limit);
    set_soft_limit(RLIMIT_STACK, SHM_STACK_LIMIT);
    set_soft_limit(RLIMIT_CORE, 0);
    sigprocmask(SIG_SETMASK, &nothing, NULL);
    const int nowhere = (int)syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR);
    child_require(launch, nowhere >= 0, "/dev/null cannot be opened. Mount /dev");
    for (int i = 0; i <= STDERR_FILENO; i++) {
        dup2(nowhere, i);
    }
    child_require(launch, syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0) == 0,
                  "the host refuses close_range. Use Linux 5.9 or later, and allow the call in the "
                  "container's seccomp profile");
    child_require(launch,
                  process->shm->has_image || opens_as(launch->program->path, PROGRAM_DESCRIPTOR),
                  "its file cannot be read. Give this user read permission");
    child_require(launch,
                  !passes_linker(process, launch->program) ||
                      opens_as(launch->program->linker, LINKER_DESCRIPTOR),
                  "the bundle lacks its dynamic linker");
    execve(process->shm->loader, launch->start->words, launch->start->variables);
    child_require(launch, false, "the host cannot execute " LOADER);
    return 0;
}

void launch_update_addresses(struct process *process)
{
    struct shm_hosts *hosts = &process->shm->hosts;
    for (uint32_t i = 1; i < hosts->count; i++) {
        shm_host_set_generation(&hosts->host[i],
                                program_address_generation(process->env, hosts->host[i].node));
    }
}

static void fill_hosts(struct process *process, struct shm_hosts *hosts)
{
    const struct sq_env *env = process->env;
    shm_hosts_init(hosts, env->self);
    for (sq_node node = 0; program_node_name(env, node) != NULL; node++) {
        if (program_other_model(env, node) == NULL &&
            !shm_hosts_add(hosts, node, program_node_name(env, node))) {
            note_host_error(process, "cannot start the program", "the system has too many nodes");
        }
    }
}

static void fill_shm(struct process *process, struct shm *shm)
{
    const struct sq_env *env = process->env;
    shm->version = SHM_VERSION;
    container_begin(process);
    paths_begin(process);
    shm->timer_ns = SHM_NEVER;
    shm->sched_rng = env->rand->u64(process->env);
    shm->entropy = env->rand->u64(process->env);
    shm->files.boot_id = fs_boot_id(process->env, shm->entropy ^ shm->sched_rng);
    shm->files.cpus = spec_cpus(program_options(env));
    settings_begin(process);
    shm->holder = SHM_THREADS;
    shm->has_console = process->has_console;
    fill_hosts(process, &shm->hosts);
    launch_update_addresses(process);
}

void launch_begin(struct process *process)
{
    SHM_ASSERT(process->shm == NULL && process->pid == 0);
    const char *loader = launch_loader();
    if (loader == NULL) {
        note_host_error(process, "cannot start the program",
                        LOADER " is missing; reinstall squall");
    }
    if (arch_host_obstacle() != NULL) {
        note_host_error(process, "cannot start the program", arch_host_obstacle());
    }
    const int memory = memfd_create(SHM_FILE_NAME, MFD_CLOEXEC);
    struct shm *shm = memory < 0 || syscall(SYS_ftruncate, memory, sizeof(*shm)) != 0
                          ? MAP_FAILED
                          : mmap(NULL, sizeof(*shm), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
    if (shm == MAP_FAILED) {
        note_host_error(process, "cannot map the memory that it shares with squall",
                        strerror(errno));
    }
    process->shm = shm;
    cpu_pin_acquire();
    shm->memory = memory;
    (void)snprintf(shm->loader, sizeof(shm->loader), "%s", loader);
    static_assert(sizeof(shm->host_root) > HOST_VIEW_ROOT_MAX, "the root is never cut");
    (void)snprintf(shm->host_root, sizeof(shm->host_root), "%s", host_view_root());
    fill_shm(process, shm);
    coverage_hits_begin(process);
}

/* The host's huge pages would change the memory that a container seems to touch. The setting
 * belongs to the address space, which the child shares until execve. */
static pid_t clone_child(struct launch *launch, char *stack_end)
{
    const bool has_disabled = memory_is_watched(launch->process) &&
                              prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) == 0 &&
                              prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) == 0;
    const pid_t pid = clone(exec_child, stack_end, CLONE_VM | CLONE_VFORK | SIGCHLD, launch);
    if (has_disabled) {
        prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
    }
    return pid;
}

/* Creates the real process for a slot. It loads the program and waits for the turn. */
static void start_real(struct process *process, const struct executable *program,
                       const char *const *const lists[2], uint32_t slot)
{
    SHM_ASSERT(slot < process->shm->threads);
    struct sq_env *env = process->env;
    const struct spec_program *options = program_options(env);
    struct start start = {.words = new_list(env, (int64_t)container_command(options, NULL) +
                                                     options->arguments.count + count_of(lists[0])),
                          .variables =
                              new_list(env, container_environment(options).count +
                                                options->environment.count + count_of(lists[1]))};
    add_words(process, &start, program, lists[0]);
    add_variables(process, &start, lists[1]);
    add_handoff(process, &start, program, slot);
    char **operand = start.words + 1;
    while (*operand != NULL && (*operand)[0] == '-') {
        operand++;
    }
    note_command(process, program->path, *operand);
    struct launch launch = {.process = process,
                            .program = program,
                            .start = &start,
                            .squall = (pid_t)syscall(SYS_getpid)};
    char *stack = env->mem->alloc(env, STACK_SIZE);
    const pid_t pid = clone_child(&launch, stack + STACK_SIZE);
    if (pid < 0) {
        note_host_error(process, "cannot start the program", strerror(errno));
    }
    if (launch.failure != NULL) {
        char text[256];
        (void)snprintf(text, sizeof(text), "%s (%s)", launch.failure, strerror(launch.error));
        waitpid(pid, NULL, 0);
        note_host_error(process, "cannot start the program", text);
    }
    const struct shm_thread *thread = &process->shm->thread[slot];
    struct shm_process *own = &process->shm->process[thread->process];
    own->real_pid = pid;
    own->is_required =
        lists[0] == NULL || startup_is_setup(env) || strcmp(lists[0][0], CONTAINER_SHELL) == 0;
    if (process->shm->has_image || host_view_realpath(program->path, own->program) == NULL) {
        snprintf(own->program, sizeof(own->program), "%s", program->path);
    }
    process->pid = process->pid != 0 ? process->pid : pid;
    env->mem->free(env, stack);
    release_start(env, &start);
}

/* In an image, a process starts as root and changes its user itself. */
static struct shm_user initial_user(const struct process *process)
{
    const struct shm *shm = process->shm;
    if (shm->has_image) {
        return (struct shm_user){.privileges = {.capabilities = shm->container.capabilities},
                                 .permitted = shm->container.capabilities,
                                 .bounding = shm->container.capabilities,
                                 .has_no_new_privileges =
                                     program_options(process->env)->has_no_new_privileges};
    }
    const struct credentials ids = SHM_NOBODY;
    return (struct shm_user){.users = {ids.user, ids.user, ids.user, ids.user},
                             .groups = {ids.group, ids.group, ids.group, ids.group},
                             .bounding = ALL_CAPABILITIES,
                             .has_no_new_privileges = true};
}

/* Fills a free process and a free slot. Returns the slot; SHM_THREADS: the node is full. */
static uint32_t add_process(struct process *process, int32_t pid, const struct shm_streams *streams)
{
    SHM_ASSERT(pid >= process->shm->main_pid);
    struct shm *shm = process->shm;
    const sq_time now = process->env->clock->monotonic(process->env);
    /* A process that has flushed the outbox may be ending, and still read its free slots. */
    const uint32_t busy =
        shm->reporting != 0 ? shm->thread[shm->reporting - 1].process : SHM_PROCESSES;
    const uint32_t index = shm_free_process(shm);
    uint32_t slot = shm_free_slot(shm, 0);
    while (slot < shm->threads && shm->thread[slot].process == busy) {
        slot = shm_free_slot(shm, slot + 1);
    }
    if (slot == SHM_THREADS || index == SHM_PROCESSES) {
        return SHM_THREADS;
    }
    shm->process[index] = (struct shm_process){.state = PROCESS_LIVE,
                                               .parent = SHM_PROCESSES,
                                               .pid = pid,
                                               .group = pid,
                                               .session = shm->has_image ? pid : 1,
                                               .user = initial_user(process),
                                               .is_launched = 1,
                                               .streams = *streams,
                                               .start_ns = now,
                                               .cpu_timer_ns = SHM_NEVER};
    shm->thread[slot] = (struct shm_thread){.state = THREAD_READY,
                                            .process = index,
                                            .tid = pid,
                                            .until_ns = SHM_NEVER,
                                            .has_seen = UINT64_MAX};
    shm->threads = slot < shm->threads ? shm->threads : slot + 1;
    return slot;
}

/* Gives the words of the executable and its scripts their fixed paths. `path` stays the host's. */
static void show_program(const struct process *process, struct executable *program)
{
    char name[PATH_SIZE];
    (void)paths_show_target(process, program->path, name);
    for (uint32_t i = 0; i < program->word_count; i++) {
        const char *word = paths_show_file(process, program->words[i], name);
        memmove(program->words[i], word, strlen(word) + 1);
    }
}

/* In an image, the process looks up its program itself (preload/core/enter.c). `words` is NULL for
 * the option `command`. */
static const char *find_program(const struct process *process, const char *const *words,
                                bool is_main, struct executable *program)
{
    if (!process->shm->has_image) {
        const struct spec_program *options = program_options(process->env);
        const char *name = words != NULL ? words[0] : options->command.items[0];
        const char *failure = executable_find(options, name, program);
        if (failure == NULL) {
            show_program(process, program);
        }
        env_check_bundle(process->env);
        return failure;
    }
    stpcpy(program->path, CONTAINER_INIT);
    stpcpy(program->words[0], CONTAINER_INIT);
    stpcpy(program->words[1], "--");
    program->word_count = is_main && process->shm->has_init ? 2 : 0;
    return NULL;
}

void launch_main(struct process *process)
{
    static struct executable program; /* used only during this call */
    const char *wrong = find_program(process, NULL, true, &program);
    if (wrong != NULL) {
        note_host_error(process, "cannot start the program", wrong);
    }
    const uint32_t slot = add_process(process, process->shm->main_pid, &(struct shm_streams){0});
    SHM_ASSERT(slot != SHM_THREADS);
    start_real(process, &program, (const char *const *const[]){NULL, NULL}, slot);
}

int32_t launch_process(struct process *process, const char *const *words,
                       const char *const *variables, const struct shm_streams *streams)
{
    static struct executable program;
    struct shm *shm = process->shm;
    if (find_program(process, words, false, &program) != NULL) {
        return -ENOENT;
    }
    const uint32_t slot = add_process(process, shm->last_id + 1, streams);
    if (slot == SHM_THREADS) {
        program_reach_thread_limit(process->env);
        return -EAGAIN;
    }
    start_real(process, &program, (const char *const *const[]){words, variables}, slot);
    return ++shm->last_id;
}

void launch_stop(struct process *process)
{
    children_end_group(process->pid);
    process->pid = 0;
    if (process->shm != NULL) {
        close(process->shm->memory);
        munmap(process->shm, sizeof(*process->shm));
        process->shm = NULL;
        cpu_pin_release();
    }
}
