/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resource limits, priorities and scheduling policies. Programs start with the same values on every
 * host, and change them under the rules for an unprivileged user. */
#include "sim/process/preload/core/kernel.h"

#include <sched.h>
#include <sys/resource.h>

#define NICE_MAX 19

void limits_begin(void)
{
    struct shm_limit *limit = own_process()->limit;
    for (int resource = 0; resource < SHM_LIMITS; resource++) {
        limit[resource] = (struct shm_limit){RLIM_INFINITY, RLIM_INFINITY};
    }
    limit[RLIMIT_STACK].soft = SHM_STACK_LIMIT;
    limit[RLIMIT_CORE].soft = 0;
    limit[RLIMIT_NOFILE] = (struct shm_limit){SHM_FILE_LIMIT, SHM_FILE_LIMIT};
    limit[RLIMIT_SIGPENDING] = (struct shm_limit){SHM_SIGNAL_QUEUE, SHM_SIGNAL_QUEUE};
    limit[RLIMIT_NICE] = limit[RLIMIT_RTPRIO] = (struct shm_limit){0, 0};
}

/* The real hard limit stays, so that the program can raise the soft limit again. */
static void enforce(struct shm_process *process, int resource, uint64_t soft)
{
    SHM_ASSERT(process->real_pid > 0);
    struct shm_limit real = {0, 0};
    REAL(SYS_prlimit64, process->real_pid, resource, 0, ARG(&real));
    real.soft = soft < real.hard ? soft : real.hard;
    REAL(SYS_prlimit64, process->real_pid, resource, ARG(&real));
}

static long set_limit(struct shm_process *process, int resource, struct shm_limit new)
{
    struct shm_limit *limit = &process->limit[resource];
    SHM_ASSERT(limit->soft <= limit->hard);
    if (new.soft > new.hard) {
        return -EINVAL;
    }
    if (new.hard > limit->hard) {
        return -EPERM;
    }
    if (flag_class(FLAGS_RLIMIT, resource) == CLASS_PASSED) {
        enforce(process, resource, new.soft);
    } else if (new.soft != RLIM_INFINITY) {
        flag_check(FLAGS_RLIMIT, resource); /* the summary names a limit that has no effect */
    }
    *limit = new;
    return 0;
}

long sys_prlimit(const long *arg)
{
    const uint32_t index = task_find_process(arg[0]);
    const int resource = (int)arg[1];
    if (index == SHM_PROCESSES || shm->process[index].state != PROCESS_LIVE) {
        return -ESRCH;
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
    return index == SHM_PROCESSES ? -ESRCH : NICE_MAX + 1 - shm->process[index].nice;
}

/* Any value is accepted, because it has no effect. */
long sys_setpriority(const long *arg)
{
    const long old = sys_getpriority(arg);
    const int nice = (int)arg[2] < NICE_MAX ? (int)arg[2] : NICE_MAX;
    if (old >= 0) {
        shm->process[priority_target(arg)].nice = nice > -NICE_MAX - 1 ? nice : -NICE_MAX - 1;
    }
    return old >= 0 ? 0 : old;
}

/* Checks the thread id of a sched_ call. */
long sys_sched_target(const long *arg)
{
    if ((int)arg[0] < 0) {
        return -EINVAL;
    }
    return task_find_process(arg[0]) == SHM_PROCESSES ? -ESRCH : 0;
}

long sys_sched_getparam(const long *arg)
{
    const long result = sys_sched_target(arg);
    if (result == 0) {
        POINTER(struct sched_param, arg[1])->sched_priority = 0;
    }
    return result;
}

long sys_sched_setparam(const long *arg)
{
    const long result = sys_sched_target(arg);
    return result == 0 && POINTER(struct sched_param, arg[1])->sched_priority != 0 ? -EINVAL
                                                                                   : result;
}

long sys_sched_getattr(const long *arg)
{
    const uint32_t size = 48; /* the first version of struct sched_attr */
    const long result = (uint32_t)arg[2] < size ? -EINVAL : sys_sched_target(arg);
    if (result == 0) {
        memset(POINTER(void, arg[1]), 0, size);
        *POINTER(uint32_t, arg[1]) = size;
    }
    return result;
}

long sys_sched_interval(const long *arg)
{
    const long result = sys_sched_target(arg);
    if (result == 0) {
        *POINTER(struct timespec, arg[1]) = (struct timespec){0, 0};
    }
    return result;
}

/* The mask has no effect, but it must have a CPU of the node. */
long sys_sched_setaffinity(const long *arg)
{
    uint64_t mask = 0;
    const long error = sys_sched_target(arg);
    memcpy(&mask, POINTER(const void, arg[2]),
           (uint32_t)arg[1] < sizeof(mask) ? (uint32_t)arg[1] : sizeof(mask));
    return error == 0 && mask << (64 - shm->files.cpus) == 0 ? -EINVAL : error;
}

long sys_sched_getaffinity(const long *arg)
{
    if ((uint32_t)arg[1] < sizeof(long) || (uint32_t)arg[1] % sizeof(long) != 0) {
        return -EINVAL;
    }
    if (task_find_process(arg[0]) == SHM_PROCESSES) {
        return -ESRCH;
    }
    SHM_ASSERT(shm->files.cpus >= 1 && shm->files.cpus <= 64);
    *POINTER(uint64_t, arg[2]) = UINT64_MAX >> (64 - shm->files.cpus);
    return sizeof(long);
}
