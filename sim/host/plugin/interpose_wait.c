/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed blocking primitives: mutexes, condition variables, read-write locks, semaphores,
 * futexes, poll and select. While a plugin's node code runs, blocking takes virtual time and lets
 * its other threads (fibers) run. Otherwise the C library's functions are used.
 *
 * Locks keep their state in the same fields as the C library, so its static initializers and its
 * init and destroy functions still work. */
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/posix_files.h"
#include "sim/host/plugin/wait_queue.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <unistd.h>

typedef pthread_mutex_t mutex;
typedef pthread_cond_t condition;
typedef pthread_rwlock_t rwlock;
typedef const struct timespec *deadline;

int call_mutex_lock(mutex *lock) AS(pthread_mutex_lock);
int call_mutex_trylock(mutex *lock) AS(pthread_mutex_trylock);
int call_mutex_timedlock(mutex *lock, deadline until) AS(pthread_mutex_timedlock);
int call_mutex_clocklock(mutex *lock, clockid_t clock, deadline until) AS(pthread_mutex_clocklock);
int call_mutex_unlock(mutex *lock) AS(pthread_mutex_unlock);
int call_cond_wait(condition *cond, mutex *lock) AS(pthread_cond_wait);
int call_cond_timedwait(condition *cond, mutex *lock, deadline until) AS(pthread_cond_timedwait);
int call_cond_clockwait(condition *cond, mutex *lock, clockid_t clock, deadline until)
    AS(pthread_cond_clockwait);
int call_cond_signal(condition *cond) AS(pthread_cond_signal);
int call_cond_broadcast(condition *cond) AS(pthread_cond_broadcast);
int call_rwlock_rdlock(rwlock *lock) AS(pthread_rwlock_rdlock);
int call_rwlock_tryrdlock(rwlock *lock) AS(pthread_rwlock_tryrdlock);
int call_rwlock_wrlock(rwlock *lock) AS(pthread_rwlock_wrlock);
int call_rwlock_trywrlock(rwlock *lock) AS(pthread_rwlock_trywrlock);
int call_rwlock_unlock(rwlock *lock) AS(pthread_rwlock_unlock);
int call_sem_wait(sem_t *semaphore) AS(sem_wait);
int call_sem_trywait(sem_t *semaphore) AS(sem_trywait);
int call_sem_timedwait(sem_t *semaphore, deadline until) AS(sem_timedwait);
int call_sem_clockwait(sem_t *semaphore, clockid_t clock, deadline until) AS(sem_clockwait);
int call_sem_post(sem_t *semaphore) AS(sem_post);
long call_syscall(long number, ...) AS(syscall);
int call_sched_yield(void) AS(sched_yield);
int call_poll(struct pollfd *items, nfds_t count, int milliseconds) AS(poll);
int call_ppoll(struct pollfd *items, nfds_t count, deadline span, const sigset_t *mask) AS(ppoll);
int call_select(int count, fd_set *reads, fd_set *writes, fd_set *others, struct timeval *span)
    AS(select);

/* -------------------------------------------------------------------------------------- mutexes */

/* Returns a number that is unique among the current threads. */
static int own_number(struct sq_env *env)
{
    return (int)(uint32_t)env->fiber->self(env);
}

static int take(struct sq_env *env, mutex *lock, sq_time ns)
{
    const int kind = lock->__data.__kind & 3;
    const int self = own_number(env);
    if (lock->__data.__lock != 0 && lock->__data.__owner == self) {
        if (kind == PTHREAD_MUTEX_RECURSIVE) {
            lock->__data.__count++;
            return 0;
        }
        if (kind == PTHREAD_MUTEX_ERRORCHECK) {
            return ns == 0 ? EBUSY : EDEADLK;
        }
    }
    while (lock->__data.__lock != 0) {
        if (ns == 0 || !wait_queue_wait(env, lock, ns)) {
            return ns == 0 ? EBUSY : ETIMEDOUT;
        }
    }
    lock->__data.__lock = 1;
    lock->__data.__owner = self;
    lock->__data.__count = 0;
    return 0;
}

int call_mutex_lock(mutex *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_mutex_lock)(lock) : take(env, lock, WAIT_QUEUE_FOR_EVER);
}

int call_mutex_trylock(mutex *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_mutex_trylock)(lock) : take(env, lock, 0);
}

int call_mutex_clocklock(mutex *lock, clockid_t clock, deadline until)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_mutex_clocklock)(lock, clock, until);
    }
    const int result = take(env, lock, wait_queue_until(env, clock, until));
    return result == EBUSY ? ETIMEDOUT : result;
}

int call_mutex_timedlock(mutex *lock, deadline until)
{
    return call_mutex_clocklock(lock, CLOCK_REALTIME, until);
}

int call_mutex_unlock(mutex *lock)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_mutex_unlock)(lock);
    }
    const int kind = lock->__data.__kind & 3;
    if (kind != PTHREAD_MUTEX_NORMAL &&
        (lock->__data.__lock == 0 || lock->__data.__owner != own_number(env))) {
        return EPERM;
    }
    if (lock->__data.__count > 0) {
        lock->__data.__count--;
        return 0;
    }
    lock->__data.__lock = 0;
    lock->__data.__owner = 0;
    wait_queue_wake(env, lock, 1);
    return 0;
}

/* ----------------------------------------------------------------------------------- conditions */

/* Unlocking and starting to wait are atomic, because neither lets another thread run. */
static int wait_for(struct sq_env *env, condition *cond, mutex *lock, sq_time ns)
{
    const unsigned int count = lock->__data.__count;
    lock->__data.__count = 0;
    const int result = call_mutex_unlock(lock);
    if (result != 0) {
        return result;
    }
    const bool is_woken = wait_queue_wait(env, cond, ns);
    take(env, lock, WAIT_QUEUE_FOR_EVER);
    lock->__data.__count = count;
    return is_woken ? 0 : ETIMEDOUT;
}

int call_cond_wait(condition *cond, mutex *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_cond_wait)(cond, lock)
                       : wait_for(env, cond, lock, WAIT_QUEUE_FOR_EVER);
}

int call_cond_timedwait(condition *cond, mutex *lock, deadline until)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_cond_timedwait)(cond, lock, until);
    }
    /* pthread_cond_init stores the clock of pthread_condattr_setclock in this bit. */
    const bool is_monotonic = (cond->__data.__wrefs & 2) != 0;
    return wait_for(env, cond, lock,
                    wait_queue_until(env, is_monotonic ? CLOCK_MONOTONIC : CLOCK_REALTIME, until));
}

int call_cond_clockwait(condition *cond, mutex *lock, clockid_t clock, deadline until)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_cond_clockwait)(cond, lock, clock, until)
                       : wait_for(env, cond, lock, wait_queue_until(env, clock, until));
}

int call_cond_signal(condition *cond)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_cond_signal)(cond);
    }
    wait_queue_wake(env, cond, 1);
    return 0;
}

int call_cond_broadcast(condition *cond)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_cond_broadcast)(cond);
    }
    wait_queue_wake(env, cond, INT_MAX);
    return 0;
}

/* ---------------------------------------------------------------------------- read-write locks */

static int take_to_read(struct sq_env *env, rwlock *lock, sq_time ns)
{
    while (lock->__data.__cur_writer != 0) {
        if (ns == 0 || !wait_queue_wait(env, lock, ns)) {
            return EBUSY;
        }
    }
    lock->__data.__readers++;
    return 0;
}

static int take_to_write(struct sq_env *env, rwlock *lock, sq_time ns)
{
    while (lock->__data.__cur_writer != 0 || lock->__data.__readers != 0) {
        if (ns == 0 || !wait_queue_wait(env, lock, ns)) {
            return EBUSY;
        }
    }
    lock->__data.__cur_writer = own_number(env);
    return 0;
}

int call_rwlock_rdlock(rwlock *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_rwlock_rdlock)(lock)
                       : take_to_read(env, lock, WAIT_QUEUE_FOR_EVER);
}

int call_rwlock_tryrdlock(rwlock *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_rwlock_tryrdlock)(lock) : take_to_read(env, lock, 0);
}

int call_rwlock_wrlock(rwlock *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_rwlock_wrlock)(lock)
                       : take_to_write(env, lock, WAIT_QUEUE_FOR_EVER);
}

int call_rwlock_trywrlock(rwlock *lock)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_rwlock_trywrlock)(lock) : take_to_write(env, lock, 0);
}

int call_rwlock_unlock(rwlock *lock)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_rwlock_unlock)(lock);
    }
    if (lock->__data.__cur_writer != 0) {
        lock->__data.__cur_writer = 0;
    } else {
        lock->__data.__readers--;
    }
    wait_queue_wake(env, lock, INT_MAX);
    return 0;
}

/* ----------------------------------------------------------------------------------- semaphores */

/* Returns 0 or an errno value. */
static int take_semaphore(struct sq_env *env, sem_t *semaphore, sq_time ns)
{
    unsigned int *value = (unsigned int *)(void *)semaphore;
    while (*value == 0) {
        if (ns == 0 || !wait_queue_wait(env, semaphore, ns)) {
            return ETIMEDOUT;
        }
    }
    (*value)--;
    return 0;
}

static int say(int error)
{
    errno = error != 0 ? error : errno;
    return error != 0 ? -1 : 0;
}

int call_sem_wait(sem_t *semaphore)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(sem_wait)(semaphore)
                       : say(take_semaphore(env, semaphore, WAIT_QUEUE_FOR_EVER));
}

int call_sem_trywait(sem_t *semaphore)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(sem_trywait)(semaphore)
                       : say(take_semaphore(env, semaphore, 0) == 0 ? 0 : EAGAIN);
}

int call_sem_clockwait(sem_t *semaphore, clockid_t clock, deadline until)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(sem_clockwait)(semaphore, clock, until)
                       : say(take_semaphore(env, semaphore, wait_queue_until(env, clock, until)));
}

int call_sem_timedwait(sem_t *semaphore, deadline until)
{
    return call_sem_clockwait(semaphore, CLOCK_REALTIME, until);
}

int call_sem_post(sem_t *semaphore)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(sem_post)(semaphore);
    }
    (*(unsigned int *)(void *)semaphore)++;
    wait_queue_wake(env, semaphore, 1);
    return 0;
}

/* -------------------------------------------------------------------------------------- futexes */

/* std::atomic::wait and the guards of local static variables call futex(2) directly. `words` are
 * its arguments. */
static long futex(struct sq_env *env, const long *words)
{
    const int *address = (const int *)words[0];
    const long operation = words[1] & FUTEX_CMD_MASK;
    const struct timespec *time = (const struct timespec *)words[3];
    if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) {
        return wait_queue_wake(env, address, (int)words[2]);
    }
    if (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) {
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, "futex", "this operation is not simulated");
        return say(ENOSYS);
    }
    if (*address != (int)words[2]) {
        return say(EAGAIN);
    }
    const clockid_t clock =
        (words[1] & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    const bool is_span = operation == FUTEX_WAIT && time != NULL;
    const sq_time ns =
        is_span ? time->tv_sec * NS_PER_S + time->tv_nsec : wait_queue_until(env, clock, time);
    return say(wait_queue_wait(env, address, ns) ? 0 : ETIMEDOUT);
}

/* Reads six arguments however many the caller passed, as the C library does. */
__attribute__((no_sanitize_address)) long call_syscall(long number, ...)
{
    long words[6];
    va_list arguments;
    va_start(arguments, number);
    for (int i = 0; i < 6; i++) {
        words[i] = va_arg(arguments, long);
    }
    va_end(arguments);
    struct sq_env *env = number == SYS_futex ? node_hosted() : NULL;
    return env != NULL
               ? futex(env, words)
               : REAL(syscall)(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}

/* A thread that yields in a loop must not stop virtual time. */
int call_sched_yield(void)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(sched_yield)();
    }
    env->clock->sleep(env, 1000);
    return 0;
}

/* ------------------------------------------------------------------------------------- polling */

/* Files are always ready, and a node has no other descriptors. */
static int poll_files(struct sq_env *env, struct pollfd *items, nfds_t count, sq_time ns)
{
    int ready = 0;
    for (nfds_t i = 0; i < count; i++) {
        items[i].revents =
            (short)(posix_files_has(items[i].fd) ? items[i].events & (POLLIN | POLLOUT) : 0);
        ready += items[i].revents != 0 ? 1 : 0;
    }
    if (ready == 0) {
        wait_queue_wait(env, items, ns);
    }
    return ready;
}

int call_poll(struct pollfd *items, nfds_t count, int milliseconds)
{
    struct sq_env *env = node_hosted();
    return env == NULL
               ? REAL(poll)(items, count, milliseconds)
               : poll_files(env, items, count,
                            milliseconds < 0 ? WAIT_QUEUE_FOR_EVER : milliseconds * NS_PER_MS);
}

int call_ppoll(struct pollfd *items, nfds_t count, deadline span, const sigset_t *mask)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(ppoll)(items, count, span, mask)
                       : poll_files(env, items, count,
                                    span == NULL ? WAIT_QUEUE_FOR_EVER
                                                 : span->tv_sec * NS_PER_S + span->tv_nsec);
}

/* Simulated descriptors are too high for an fd_set, so select only waits for its timeout. */
int call_select(int count, fd_set *reads, fd_set *writes, fd_set *others, struct timeval *span)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(select)(count, reads, writes, others, span);
    }
    fd_set *const sets[] = {reads, writes, others};
    for (int i = 0; i < 3; i++) {
        if (sets[i] != NULL) {
            FD_ZERO(sets[i]);
        }
    }
    return poll_files(env, NULL, 0,
                      span == NULL ? WAIT_QUEUE_FOR_EVER
                                   : span->tv_sec * NS_PER_S + span->tv_usec * 1000);
}
