/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed libc functions. Frequent calls are here because a SIGSYS trap costs more than the
 * call. Clocks are here because libc reads them through vdso(7), without a system call. Unlocks
 * reveal polling loops. The others would expose the host. */
#include "sim/process/preload/core/preload.h"

#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* The dynamic linker finds these symbols before those of libc. */
int own_sched_yield(void) AS(sched_yield);
int own_nanosleep(const struct timespec *wanted, struct timespec *rest) AS(nanosleep);
int own_clock_nanosleep(clockid_t clock, int flags, const struct timespec *wanted,
                        struct timespec *rest) AS(clock_nanosleep);
int own_usleep(useconds_t wanted_us) AS(usleep);
unsigned own_sleep(unsigned wanted_s) AS(sleep);
pid_t own_getpid(void) AS(getpid);
int own_setrlimit(int resource, const void *limit) AS(setrlimit64);
int own_clock_gettime(clockid_t clock, struct timespec *result) AS(clock_gettime);
int own_gettimeofday(struct timeval *restrict result, void *restrict zone) AS(gettimeofday);
time_t own_time(time_t *result) AS(time);
int own_mutex_unlock(pthread_mutex_t *mutex) AS(pthread_mutex_unlock);
int own_rwlock_unlock(pthread_rwlock_t *lock) AS(pthread_rwlock_unlock);
int own_sched_getcpu(void) AS(sched_getcpu);
int own_getcpu(unsigned *processor, unsigned *memory) AS(getcpu);
int own_mallctl(const char *name, void *old, size_t *old_size, void *new, size_t new_size)
    AS(mallctl);
unsigned int own_random_device(void *device) AS(_ZNSt13random_device9_M_getvalEv);

/* ------------------------------------------------------------------------------ frequent calls */

int own_sched_yield(void)
{
    return (int)DISPATCH(SYS_sched_yield, 0);
}

/* Some servers search for the descriptor limit with hundreds of calls. */
int own_setrlimit(int resource, const void *limit)
{
    return (int)DISPATCH(SYS_prlimit64, 0, resource, ARG(limit));
}

pid_t own_getpid(void)
{
    return (pid_t)DISPATCH(SYS_getpid, 0);
}

/* -------------------------------------------------------------------------------------- clocks */

int own_clock_gettime(clockid_t clock, struct timespec *result)
{
    return (int)DISPATCH(SYS_clock_gettime, clock, ARG(result));
}

int own_gettimeofday(struct timeval *restrict result, void *restrict zone)
{
    return (int)DISPATCH(SYS_gettimeofday, ARG(result), ARG(zone));
}

time_t own_time(time_t *result)
{
    return DISPATCH(SYS_time, ARG(result));
}

/* Cancellation is a signal, which arrives at the end of the call like any other. */
long syscall_cancellable(long number, const struct syscall_args *args)
{
    int type = 0;
    pthread_setcanceltype(PTHREAD_CANCEL_ASYNCHRONOUS, &type); /* NOLINT(cert-pos47-c) */
    const long result = syscall_dispatch(number, args);
    pthread_setcanceltype(type, NULL);
    return result;
}

/* As in libc, this returns an error number instead of -1. */
int own_clock_nanosleep(clockid_t clock, int flags, const struct timespec *wanted,
                        struct timespec *rest)
{
    return (int)-syscall_cancellable(
        SYS_clock_nanosleep, &(struct syscall_args){{clock, flags, ARG(wanted), ARG(rest)}});
}

int own_nanosleep(const struct timespec *wanted, struct timespec *rest)
{
    return (int)DISPATCH_BLOCKING(SYS_clock_nanosleep, CLOCK_REALTIME, 0, ARG(wanted), ARG(rest));
}

int own_usleep(useconds_t wanted_us)
{
    return own_nanosleep(&(struct timespec){wanted_us / 1000000, wanted_us % 1000000 * NS_PER_US},
                         NULL);
}

unsigned own_sleep(unsigned wanted_s)
{
    struct timespec rest = {wanted_s, 0};
    return own_nanosleep(&rest, &rest) == 0 ? 0 : (unsigned)rest.tv_sec;
}

/* ------------------------------------------------------------------------------- polling loops */

int own_mutex_unlock(pthread_mutex_t *mutex)
{
    const int error = REAL_OF(own_mutex_unlock, "pthread_mutex_unlock")(mutex);
    scheduler_count_unlock();
    return error;
}

int own_rwlock_unlock(pthread_rwlock_t *lock)
{
    const int error = REAL_OF(own_rwlock_unlock, "pthread_rwlock_unlock")(lock);
    scheduler_count_unlock();
    return error;
}

/* ------------------------------------------------------------------------------------ the host */

int own_sched_getcpu(void)
{
    return shm != NULL ? (int)cpu_self() : 0;
}

int own_getcpu(unsigned *processor, unsigned *memory)
{
    if (processor != NULL) {
        *processor = (unsigned)own_sched_getcpu();
    }
    if (memory != NULL) {
        *memory = 0;
    }
    return 0;
}

/* C++'s std::random_device uses a CPU instruction, which seccomp cannot trap. */
unsigned int own_random_device(void *device)
{
    unsigned int drawn = 0;
    if (shm != NULL) {
        random_fill(&drawn, sizeof(drawn));
        return drawn;
    }
    return REAL_OF(own_random_device, "_ZNSt13random_device9_M_getvalEv")(device);
}

/* jemalloc's background thread only returns memory to the system earlier. It stays disabled,
 * because its wakeups would slow the simulation. */
int own_mallctl(const char *name, void *old, size_t *old_size, void *new, size_t new_size)
{
    const bool is_thread = strcmp(name, "background_thread") == 0;
    __typeof__(&own_mallctl) real = REAL_OF(own_mallctl, "mallctl");
    if (real == NULL) {
        return ENOENT;
    }
    return is_thread ? real(name, old, old_size, NULL, 0)
                     : real(name, old, old_size, new, new_size);
}
