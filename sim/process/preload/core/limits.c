/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resource limits, priorities and scheduling policies. Programs start with the same values on every
 * host, and change them under the rules for an unprivileged user. */
#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <linux/ioprio.h>
#include <sched.h>
#include <sys/resource.h>

#define NICE_MAX 19

/* Entrypoints raise RLIMIT_NOFILE, and servers refuse to start with a low one. In an image, it can
 * therefore exceed shm->file_limit, which still applies. The initial hard limit is lower than in
 * Docker, because some programs allocate tables of that size. */
#define IMAGE_FILES     65536
#define IMAGE_FILES_MAX 1048576

/* The first version of struct sched_attr. The kernel's header conflicts with that of libc. */
struct scheduling {
    uint32_t size;
    uint32_t policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t deadline_parameters[3];
};

#define PRIORITY_MAX 99 /* of the real-time policies */

#define FLAG_RESET_ON_FORK 1 /* in its `flags` */
#define FLAG_KEEP_POLICY   8
#define FLAG_KEEP_PARAMS   16

/* The real hard limit stays, so that the program can raise the soft limit again. */
static void enforce(struct shm_process *process, int resource, uint64_t soft)
{
    SHM_ASSERT(process->real_pid > 0);
    struct shm_limit real = {0, 0};
    REAL(SYS_prlimit64, process->real_pid, resource, 0, ARG(&real));
    real.soft = soft < real.hard ? soft : real.hard;
    REAL(SYS_prlimit64, process->real_pid, resource, ARG(&real));
}

static void apply(struct shm_process *process, int resource, struct shm_limit new)
{
    if (flag_class(FLAGS_RLIMIT, resource) == CLASS_PASSED) {
        const bool is_capped = resource == RLIMIT_NOFILE && new.soft > shm->file_limit;
        enforce(process, resource, is_capped ? shm->file_limit : new.soft);
    }
    process->limit[resource] = new;
}

void limits_begin(void)
{
    struct shm_limit *limit = own_process()->limit;
    for (int resource = 0; resource < SHM_LIMITS; resource++) {
        limit[resource] = (struct shm_limit){RLIM_INFINITY, RLIM_INFINITY};
    }
    limit[RLIMIT_STACK].soft = SHM_STACK_LIMIT;
    limit[RLIMIT_CORE].soft = 0;
    limit[RLIMIT_NOFILE] =
        (struct shm_limit){shm->file_limit, shm->has_image ? IMAGE_FILES : shm->file_limit};
    limit[RLIMIT_SIGPENDING] = (struct shm_limit){SHM_SIGNAL_QUEUE, SHM_SIGNAL_QUEUE};
    limit[RLIMIT_NICE] = limit[RLIMIT_RTPRIO] = (struct shm_limit){0, 0};
    for (int resource = 0; resource < SHM_LIMITS; resource++) {
        if (shm->ulimits.is_set[resource]) {
            apply(own_process(), resource, shm->ulimits.limit[resource]);
        }
    }
}

long limits_open(const char *path, int flags)
{
    long file = REAL(SYS_openat, AT_FDCWD, ARG(path), flags);
    if (file == -EMFILE) {
        enforce(own_process(), RLIMIT_NOFILE, RLIM_INFINITY);
        file = REAL(SYS_openat, AT_FDCWD, ARG(path), flags);
        const uint64_t soft = own_process()->limit[RLIMIT_NOFILE].soft;
        enforce(own_process(), RLIMIT_NOFILE, soft < shm->file_limit ? soft : shm->file_limit);
    }
    return file;
}

static long set_limit(struct shm_process *process, int resource, struct shm_limit new)
{
    const struct shm_limit *limit = &process->limit[resource];
    SHM_ASSERT(limit->soft <= limit->hard);
    if (new.soft > new.hard) {
        return -EINVAL;
    }
    const bool is_files = resource == RLIMIT_NOFILE;
    const bool can_grow = shm->has_image && (credentials_can(CAP_SYS_RESOURCE) ||
                                             (is_files && !shm->ulimits.is_set[resource]));
    if (new.hard > (!can_grow ? limit->hard : is_files ? IMAGE_FILES_MAX : RLIM_INFINITY)) {
        return -EPERM;
    }
    /* The node's limit came from `ulimits`, which no longer binds this process. */
    shm->is_file_limit_own |= is_files && shm->ulimits.is_set[resource] && new.hard > limit->hard;
    apply(process, resource, new);
    return 0;
}

long sys_prlimit(const long *arg)
{
    const uint32_t index = task_find_process(arg[0]);
    const int resource = (int)arg[1];
    if (index == SHM_PROCESSES || shm->process[index].state != PROCESS_LIVE) {
        return (int)arg[0] == INIT_PID ? -EPERM : -ESRCH;
    }
    if (resource < 0 || resource >= SHM_LIMITS) {
        return -EINVAL;
    }
    struct shm_process *process = &shm->process[index];
    const struct shm_limit old = process->limit[resource];
    const long result =
        arg[2] != 0 ? set_limit(process, resource, *POINTER(const struct shm_limit, arg[2])) : 0;
    if (result == 0 && arg[3] != 0) {
        *POINTER(struct shm_limit, arg[3]) = old;
    }
    return result;
}

long sys_getrlimit(const long *arg)
{
    return sys_prlimit((const long[]){0, arg[0], 0, arg[1]});
}

long sys_setrlimit(const long *arg)
{
    return sys_prlimit((const long[]){0, arg[0], arg[1], 0});
}

/* -------------------------------------------------------------------------- tasks and CPU time */

/* The threads and zombies of the caller's real user. */
static uint64_t count_tasks(void)
{
    const uint32_t user = own_process()->user.users.real;
    uint64_t count = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        count += shm_is_visible(thread) && shm->process[thread->process].user.users.real == user;
    }
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        count += shm->process[i].state == PROCESS_ZOMBIE && shm->process[i].user.users.real == user;
    }
    return count;
}

static bool exceeds_tasks(uint64_t further)
{
    const uint64_t limit = own_process()->limit[RLIMIT_NPROC].soft;
    return limit != RLIM_INFINITY && own_process()->user.users.real != 0 &&
           count_tasks() + further > limit;
}

bool limits_allow_task(void)
{
    return !exceeds_tasks(1) || credentials_can(CAP_SYS_RESOURCE) || credentials_can(CAP_SYS_ADMIN);
}

/* Linux lets setuid(2) succeed, because programs ignore its errors. */
void limits_on_user(void)
{
    own_process()->exceeds_nproc = exceeds_tasks(0);
}

bool limits_allow_exec(void)
{
    own_process()->exceeds_nproc = own_process()->exceeds_nproc && exceeds_tasks(0);
    return !own_process()->exceeds_nproc;
}

/* As in Linux, the soft limit moves on, so SIGXCPU comes once per second of CPU time. */
void limits_exceed_cpu(void)
{
    struct shm_limit *limit = &own_process()->limit[RLIMIT_CPU];
    const bool is_hard = (uint64_t)(own_process()->cpu_ns / NS_PER_S) >= limit->hard;
    struct shm_signal signal;
    memset(&signal, 0, sizeof(signal));
    signal.process = process_self();
    signal.thread = SHM_THREADS;
    signal.info.si_signo = is_hard ? SIGKILL : SIGXCPU;
    signal.info.si_code = SI_KERNEL;
    limit->soft += is_hard ? 0 : 1;
    shm_signal_send(shm, &signal);
}

int64_t limits_cpu_end_ns(void)
{
    const uint64_t soft = own_process()->limit[RLIMIT_CPU].soft;
    return soft > INT32_MAX ? SHM_NEVER
                            : shm->now_ns + ((int64_t)soft * NS_PER_S) - own_process()->cpu_ns;
}

/* ---------------------------------------------------------------------------------- priorities */

/* A group or a user stands for the caller. */
static uint32_t priority_target(const long *arg)
{
    return (int)arg[0] == PRIO_PROCESS ? task_find_process(arg[1]) : process_self();
}

long sys_getpriority(const long *arg)
{
    const uint32_t index = priority_target(arg);
    if ((unsigned)arg[0] > PRIO_USER) {
        return -EINVAL;
    }
    if (index == SHM_PROCESSES) {
        return (int)arg[1] == INIT_PID ? NICE_MAX + 1 : -ESRCH;
    }
    return NICE_MAX + 1 - shm->process[index].nice;
}

/* The value has no effect. In a container, only a privileged process may lower it. */
long sys_setpriority(const long *arg)
{
    const long old = sys_getpriority(arg);
    const int nice = (int)arg[2] < NICE_MAX ? (int)arg[2] : NICE_MAX;
    if (old >= 0 && priority_target(arg) == SHM_PROCESSES) { /* init */
        return -EPERM;
    }
    if (old >= 0 && shm->has_image && nice < shm->process[priority_target(arg)].nice &&
        !credentials_can(CAP_SYS_NICE)) {
        return -EACCES;
    }
    if (old >= 0) {
        shm->process[priority_target(arg)].nice = nice > -NICE_MAX - 1 ? nice : -NICE_MAX - 1;
    }
    return old >= 0 ? 0 : old;
}

/* Finds the thread of a sched_ call. Returns 0 or -errno. */
static long find_settings(long tid, struct shm_thread_settings **settings)
{
    const uint32_t slot = task_find_thread(tid);
    if (slot == SHM_THREADS) {
        return (int)tid < 0 ? -EINVAL : (int)tid == INIT_PID ? -EPERM : -ESRCH;
    }
    *settings = &shm->thread[slot].settings;
    return 0;
}

/* The same for a call that only reads. init has the default settings. */
static long read_settings(long tid, struct shm_thread_settings *settings)
{
    struct shm_thread_settings *found = NULL;
    const long error = find_settings(tid, &found);
    *settings = found != NULL ? *found : (struct shm_thread_settings){0};
    return (int)tid == INIT_PID ? 0 : error;
}

static long check_thread(long tid)
{
    struct shm_thread_settings settings;
    return read_settings(tid, &settings);
}

/* RLIMIT_RTPRIO is 0, so no thread may have a real-time policy. */
static long set_policy(struct shm_thread_settings *settings, uint32_t policy, int64_t priority)
{
    switch (policy & ~(uint32_t)SCHED_RESET_ON_FORK) {
    case SCHED_OTHER:
    case SCHED_BATCH:
    case SCHED_IDLE:
        if (priority != 0) {
            return -EINVAL;
        }
        settings->policy = policy;
        return 0;
    case SCHED_FIFO:
    case SCHED_RR:
        return priority >= 1 && priority <= 99 ? -EPERM : -EINVAL;
    case SCHED_DEADLINE:
        return -EPERM;
    default:
        return -EINVAL;
    }
}

long sys_sched_setscheduler(const long *arg)
{
    struct shm_thread_settings *settings = NULL;
    const long error = arg[2] == 0 ? -EINVAL : find_settings(arg[0], &settings);
    return error != 0 ? error
                      : set_policy(settings, (uint32_t)arg[1],
                                   POINTER(const struct sched_param, arg[2])->sched_priority);
}

long sys_sched_getscheduler(const long *arg)
{
    struct shm_thread_settings settings;
    const long error = read_settings(arg[0], &settings);
    return error != 0 ? error : (long)settings.policy;
}

long sys_sched_getparam(const long *arg)
{
    const long result = check_thread(arg[0]);
    if (result == 0) {
        POINTER(struct sched_param, arg[1])->sched_priority = 0;
    }
    return result;
}

long sys_sched_setparam(const long *arg)
{
    struct shm_thread_settings *settings = NULL;
    const long result = find_settings(arg[0], &settings);
    return result == 0 && POINTER(struct sched_param, arg[1])->sched_priority != 0 ? -EINVAL
                                                                                   : result;
}

long sys_sched_setattr(const long *arg)
{
    const struct scheduling *wanted = POINTER(const struct scheduling, arg[1]);
    struct shm_thread_settings *settings = NULL;
    long error = wanted == NULL || (int)arg[2] != 0 ? -EINVAL : find_settings(arg[0], &settings);
    if (error == 0 && (wanted->flags & FLAG_KEEP_POLICY) == 0) {
        const uint32_t reset = (wanted->flags & FLAG_RESET_ON_FORK) != 0 ? SCHED_RESET_ON_FORK : 0;
        error = set_policy(settings, wanted->policy | reset, wanted->priority);
    }
    return error != 0 || (wanted->flags & FLAG_KEEP_PARAMS) != 0
               ? error
               : sys_setpriority((const long[]){PRIO_PROCESS, arg[0], wanted->nice});
}

long sys_sched_getattr(const long *arg)
{
    struct shm_thread_settings settings;
    const long error =
        (uint32_t)arg[2] < sizeof(struct scheduling) ? -EINVAL : read_settings(arg[0], &settings);
    if (error == 0) {
        *POINTER(struct scheduling, arg[1]) = (struct scheduling){
            .size = sizeof(struct scheduling),
            .policy = settings.policy & ~(uint32_t)SCHED_RESET_ON_FORK,
            .flags = (settings.policy & SCHED_RESET_ON_FORK) != 0 ? FLAG_RESET_ON_FORK : 0,
            .nice = NICE_MAX + 1 - (int32_t)sys_getpriority((const long[]){PRIO_PROCESS, arg[0]})};
    }
    return error;
}

/* sched_get_priority_max(2) and sched_get_priority_min(2). */
long sys_sched_priority(const long *arg)
{
    const int policy = (int)arg[0];
    syscall_uncounted();
    if (policy == SCHED_FIFO || policy == SCHED_RR) {
        return shm->call == SYS_sched_get_priority_max ? PRIORITY_MAX : 1;
    }
    return policy == SCHED_OTHER || policy == SCHED_BATCH || policy == SCHED_IDLE ||
                   policy == SCHED_DEADLINE
               ? 0
               : -EINVAL;
}

long sys_sched_interval(const long *arg)
{
    const long result = check_thread(arg[0]);
    if (result == 0) {
        *POINTER(struct timespec, arg[1]) = (struct timespec){0, 0};
    }
    return result;
}

/* A group or a user stands for the caller. */
static long find_io_settings(const long *arg, struct shm_thread_settings **settings)
{
    const int which = (int)arg[0];
    return which < IOPRIO_WHO_PROCESS || which > IOPRIO_WHO_USER
               ? -EINVAL
               : find_settings(which == IOPRIO_WHO_PROCESS ? arg[1] : 0, settings);
}

long sys_ioprio_set(const long *arg)
{
    struct shm_thread_settings *settings = NULL;
    const uint32_t class = (uint32_t)arg[2] >> IOPRIO_CLASS_SHIFT;
    if (class == IOPRIO_CLASS_RT || class > IOPRIO_CLASS_IDLE) {
        return class == IOPRIO_CLASS_RT ? -EPERM : -EINVAL;
    }
    const long error = find_io_settings(arg, &settings);
    if (error == 0) {
        settings->io_priority = (uint32_t)arg[2];
    }
    return error;
}

long sys_ioprio_get(const long *arg)
{
    struct shm_thread_settings *settings = NULL;
    const long error = find_io_settings(arg, &settings);
    return error != 0 ? error : (long)settings->io_priority;
}

/* ------------------------------------------------------------------------------------ affinity */

static uint64_t node_cpus(void)
{
    SHM_ASSERT(shm->files.cpus >= 1 && shm->files.cpus <= 64);
    return UINT64_MAX >> (64 - shm->files.cpus);
}

long sys_sched_setaffinity(const long *arg)
{
    struct shm_thread_settings *settings = NULL;
    uint64_t mask = 0;
    const long error = find_settings(arg[0], &settings);
    memcpy(&mask, POINTER(const void, arg[2]),
           (uint32_t)arg[1] < sizeof(mask) ? (uint32_t)arg[1] : sizeof(mask));
    if (error != 0 || (mask & node_cpus()) == 0) {
        return error != 0 ? error : -EINVAL;
    }
    settings->excluded_cpus = ~mask;
    return 0;
}

long sys_sched_getaffinity(const long *arg)
{
    struct shm_thread_settings settings;
    if ((uint32_t)arg[1] < sizeof(long) || (uint32_t)arg[1] % sizeof(long) != 0) {
        return -EINVAL;
    }
    if (read_settings(arg[0], &settings) != 0) {
        return -ESRCH;
    }
    *POINTER(uint64_t, arg[2]) = node_cpus() & ~settings.excluded_cpus;
    return sizeof(long);
}
