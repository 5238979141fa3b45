/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds unsimulated calls by looking up a plugin's symbol references in tables of names. This
 * misses functions found with dlsym, and instructions that query the kernel or the CPU directly.
 * The tables omit functions that only compute, or whose result is the same on all machines. */
#include "sim/host/plugin/foreign_calls.h"

#include "sim/base/base.h"
#include "sim/base/vec.h"
#include "sim/host/fs/fs.h"
#include "sim/host/plugin/shared_objects.h"

#include <string.h>

/* These calls are never simulated. */
static const char *const foreign[] = {
    /* network */
    "socket", "socketpair", "getaddrinfo", "gethostbyname", "gethostbyname_r", "getifaddrs",
    /* events */
    "epoll_create", "epoll_create1", "eventfd", "timerfd_create", "signalfd", "inotify_init",
    "inotify_init1", "io_setup", "io_uring_setup", "aio_read", "aio_write", "lio_listio", "pselect",
    /* processes and signals */
    "fork", "vfork", "clone", "execl", "execle", "execlp", "execv", "execve", "execvp",
    "posix_spawn", "posix_spawnp", "system", "popen", "wait", "waitpid", "kill", "signal",
    "sigaction", "alarm", "setitimer", "timer_create", "pause", "sigwait", "prctl", "dlmopen",
    /* shared memory */
    "remap_file_pages", "shm_open", "shmget", "sem_open", "mq_open", "semget", "msgget",
    /* files */
    "chroot", "mknod", "mkfifo", "pipe", "pipe2", "dup2", "dup3", "splice", "statx", "statvfs",
    "statvfs64", "fstatvfs", "ftw", "ftw64", "nftw", "nftw64", "fts_open", "glob", "glob64",
    "scandir", "scandir64", "realpath", "freopen", "freopen64", "mkdtemp", "mkostemp", "mkostemp64",
    "sync_file_range", "lockf", "lockf64", "ioctl", "__xstat", "__xstat64", "__fxstat",
    "__fxstat64", "__lxstat", "__lxstat64",
    /* threads */
    "pthread_cancel", "pthread_kill", "pthread_timedjoin_np", "pthread_tryjoin_np",
    "pthread_barrier_wait", "pthread_spin_lock", "pthread_rwlock_timedrdlock",
    "pthread_rwlock_timedwrlock", "pthread_rwlock_clockrdlock", "pthread_rwlock_clockwrlock",
    "thrd_create", "mtx_lock", "cnd_wait", "cnd_timedwait",
    /* time, randomness and the machine */
    "drand48", "erand48", "lrand48", "nrand48", "mrand48", "jrand48", "times", "getrusage",
    "sysinfo", "getloadavg", "sched_getaffinity", "sched_getcpu", "getppid"};

/* These calls may defeat the write protection of mapped files, or fail because of it. So may the
 * foreign ones. */
static const char *const unguardable[] = {
    "mprotect",    "pkey_mprotect", "madvise", "posix_madvise", "sigprocmask", "pthread_sigmask",
    "sigaltstack", "__sysv_signal", "syscall", "dlopen",        "dlsym",       "dlvsym"};

struct search {
    struct vec names; /* const char * */
    bool is_on_sqlite;
    bool is_configuring;
};

static bool has(const char *const *names, uint32_t count, const char *name)
{
    uint32_t i = 0;
    while (i < count && strcmp(names[i], name) != 0) {
        i++;
    }
    return i < count;
}

static void look_at(void *context, const struct reference *reference)
{
    struct search *search = context;
    const char *name = reference->name;
    if (reference->own != NULL) {
        return;
    }
    if (has(foreign, ARRAY_COUNT(foreign), name) &&
        !has(search->names.items, search->names.count, name)) {
        vec_append(&search->names, &name);
    }
    if (has(foreign, ARRAY_COUNT(foreign), name) ||
        has(unguardable, ARRAY_COUNT(unguardable), name)) {
        fs_view_ban_guards();
    }
    search->is_on_sqlite |= strncmp(name, "sqlite3_open", strlen("sqlite3_open")) == 0;
    search->is_configuring |= strcmp(name, "sqlite3_config") == 0;
}

/* Skips runtime libraries such as libstdc++, which refer to many calls that their users never
 * make. */
static void look_into(void *context, const struct object *object)
{
    if (object->is_new && !object->is_runtime) {
        shared_objects_each_reference(object, look_at, context);
    }
}

const char *const *foreign_calls_find(bool *is_on_sqlite)
{
    static const char *const end = NULL;
    struct search search = {};
    vec_init(&search.names, sizeof(char *), UINT32_MAX);
    shared_objects_each(look_into, &search);
    vec_append(&search.names, &end);
    *is_on_sqlite = search.is_on_sqlite && !search.is_configuring;
    return search.names.items;
}
