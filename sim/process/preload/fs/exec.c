/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replaces the program of a process. */
#include "sim/process/preload/fs/exec.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/stores.h"

#include <fcntl.h>
#include <sys/resource.h>

#define STRING_MAX 131072 /* bytes of one argument or variable, as in Linux */
/* Of all of them with their pointers, under the usual stack limit. */
#define STRINGS_MAX (RESIDENT_WORDS * sizeof(char *))
/* The most that this file adds to them. */
#define OWN_BYTES (HANDOFF_SIZE + PROGRAM_PATH + EXEC_SCRIPTS * (EXEC_LINE + 16UL) + 64)

struct request {
    const char *name;
    const char *const *words;
    const char *const *variables;
    long flags;
};

/* The argv and envp of the loader are in RESIDENT->words. They are not on the heap, because after
 * vfork(2) the memory belongs to the parent. No other thread runs while they are in use. */
static struct {
    uint32_t count;
    char handoff[HANDOFF_SIZE];
} lists;

static size_t size_of(const char *const *list)
{
    size_t size = 0;
    for (; *list != NULL && size <= STRINGS_MAX; list++) {
        const size_t length = strnlen(*list, STRING_MAX);
        size += length < STRING_MAX ? length + 1 + sizeof(*list) : STRINGS_MAX;
    }
    return size;
}

/* It reads every string, so an invalid pointer ends the call here. */
static bool fits(const struct request *request)
{
    const uint64_t quarter = own_process()->limit[RLIMIT_STACK].soft / 4;
    const uint64_t limit = quarter > STRINGS_MAX  ? STRINGS_MAX
                           : quarter < STRING_MAX ? STRING_MAX
                                                  : quarter;
    return size_of(request->words) + size_of(request->variables) + OWN_BYTES <= limit;
}

static void add(const char *text)
{
    SHM_ASSERT(lists.count < RESIDENT_WORDS);
    RESIDENT->words[lists.count++] = text;
}

static void add_all(const char *const *list)
{
    while (*list != NULL) {
        add(*list++);
    }
}

/* Fills `lists`, and returns the envp. */
static const char *const *build_lists(const struct request *request,
                                      const struct exec_target *target)
{
    const bool has_name = request->words[0] != NULL;
    struct handoff handoff = {.stack_limit = own_process()->limit[RLIMIT_STACK].soft,
                              .cpu = RESIDENT->handoff.cpu,
                              .squall = (int32_t)REAL(SYS_getppid),
                              .memory = shm->memory,
                              .program = (int32_t)target->file,
                              .linker = (int32_t)target->linker,
                              .tid = own_process()->pid,
                              .slot = (uint32_t)self,
                              .is_exec = true,
                              .is_filtered = true};
    credentials_exec(&target->status, target->capabilities, &handoff);
    lists.count = 0;
    random_fill(handoff.random, sizeof(handoff.random));
    for (uint32_t i = target->word_count; i > 0; i--) {
        add(target->words[i - 1]);
    }
    if (target->word_count == 0) {
        add(has_name ? request->words[0] : "");
    }
    add_all(request->words + (has_name ? 1 : 0));
    add(NULL);
    const char *const *variables = RESIDENT->words + lists.count;
    add_all(request->variables);
    handoff_build(lists.handoff, &handoff, request->name);
    add(lists.handoff);
    add(NULL);
    return variables;
}

/* Tells squall the program and its first operand (note_command). */
static void report_command(const char *program, const char *const *words)
{
    char data[2 * PROGRAM_PATH];
    do {
        words++;
    } while (*words != NULL && (*words)[0] == '-');
    if (*words != NULL && strlen(*words) < PROGRAM_PATH) {
        const char *end = stpcpy(stpcpy(data, program) + 1, *words) + 1;
        outbox_add(&(struct shm_record){.kind = RECORD_COMMAND, .size = (uint32_t)(end - data)},
                   data);
    }
}

static bool is_own_thread(uint32_t slot)
{
    return shm->thread[slot].state != THREAD_FREE && shm->thread[slot].process == process_self();
}

static long execute(struct request request)
{
    static const char *const empty[] = {NULL};
    struct exec_target target;
    request.words = request.words != NULL ? request.words : empty;
    request.variables = request.variables != NULL ? request.variables : empty;
    if (!limits_allow_exec()) {
        return -EAGAIN;
    }
    const long error = fits(&request) ? exec_find(request.name, request.flags, &target) : -E2BIG;
    if (error != 0) {
        return error;
    }
    if (!fits(&request)) { /* another thread has changed the strings in the meantime */
        REAL(SYS_close, target.file);
        REAL(SYS_close, target.linker);
        return -E2BIG;
    }
    const char *const *variables = build_lists(&request, &target);
    report_command(target.path, RESIDENT->words);
    syscall_trace(SYS_execve, (const long[]){ARG(request.name), ARG(request.words), 0}, 0);
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        if (is_own_thread(slot)) {
            futex_exit(&shm->thread[slot]);
        }
    }
    stores_exit();
    sizes_check_excess(UINT64_MAX);
    stpcpy(own_process()->program, target.path);
    /* A late sample would end the process while it has no handler. */
    REAL(SYS_rt_sigaction, SHM_SAMPLE_SIGNAL, ARG(&(struct shm_action){.handler = 1}), 0,
         sizeof(uint64_t));
    REAL(SYS_fcntl, target.file, F_SETFD, 0);
    REAL(SYS_fcntl, target.linker, F_SETFD, 0);
    shm->host_errno =
        (int32_t)-REAL(SYS_execve, ARG(shm->loader), ARG(RESIDENT->words), ARG(variables));
    for (;;) { /* squall ends the run, and never returns the turn */
        scheduler_flush_outbox();
    }
}

long sys_execve(const long *arg)
{
    return execute((struct request){POINTER(const char, arg[0]), POINTER(const char *, arg[1]),
                                    POINTER(const char *, arg[2]), 0});
}

/* As in Linux, the program's name begins with /dev/fd/N if it is relative to a descriptor. */
long sys_execveat(const long *arg)
{
    char name[PROGRAM_PATH];
    struct request request = {POINTER(const char, arg[1]), POINTER(const char *, arg[2]),
                              POINTER(const char *, arg[3]), arg[4] & AT_SYMLINK_NOFOLLOW};
    const size_t length = strlen(request.name);
    if (((uint32_t)arg[4] & ~(uint32_t)(AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW)) != 0) {
        return -EINVAL;
    }
    if (length == 0 && (arg[4] & AT_EMPTY_PATH) == 0) {
        return -ENOENT;
    }
    if (request.name[0] != '/' && (int)arg[0] != AT_FDCWD) {
        if (!fd_is_open(arg[0])) {
            return -EBADF;
        }
        char *end = append_decimal(stpcpy(name, "/dev/fd/"), (uint32_t)arg[0]);
        if ((size_t)(end - name) + length + 2 > sizeof(name)) {
            return -ENAMETOOLONG;
        }
        stpcpy(stpcpy(end, length > 0 ? "/" : ""), request.name);
        request.name = name;
        request.flags = length > 0 ? request.flags : 0;
    }
    return execute(request);
}

const char *exec_link_target(const char *path)
{
    if (!path_begins(path, "/proc/")) {
        return NULL;
    }
    path += strlen("/proc/");
    if (strcmp(path, "self/exe") == 0 || strcmp(path, "thread-self/exe") == 0) {
        return own_process()->program;
    }
    long pid = 0;
    for (; *path >= '0' && *path <= '9' && pid < INT32_MAX / 10; path++) {
        pid = pid * 10 + (*path - '0');
    }
    const uint32_t index =
        pid != 0 && strcmp(path, "/exe") == 0 ? task_find_process(pid) : SHM_PROCESSES;
    return index != SHM_PROCESSES && shm->process[index].state == PROCESS_LIVE
               ? shm->process[index].program
               : NULL;
}
