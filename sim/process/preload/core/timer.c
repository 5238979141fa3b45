/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Timers that send signals: alarm(2), setitimer(2) and timer_create(2). shm_timers_update lets them
 * expire. */
#include "sim/process/preload/core/kernel.h"

#include <sys/time.h>

#define US_PER_S 1000000

static struct shm_signal_timer *find_timer(int32_t id)
{
    for (uint32_t i = 0; i < shm->timers; i++) {
        struct shm_signal_timer *timer = &shm->timer[i];
        if (timer->is_used && timer->id == id && timer->signal.process == process_self()) {
            return timer;
        }
    }
    return NULL;
}

/* A disarmed timer of the calling process; NULL: the table is full. */
static struct shm_signal_timer *new_timer(int32_t id)
{
    SHM_ASSERT(find_timer(id) == NULL);
    uint32_t i = 0;
    while (i < shm->timers && shm->timer[i].is_used) {
        i++;
    }
    if (i == SHM_SIGNAL_TIMERS) {
        return NULL;
    }
    struct shm_signal_timer *timer = memset(&shm->timer[i], 0, sizeof(*timer));
    shm->timers = i < shm->timers ? shm->timers : i + 1;
    timer->is_used = 1;
    timer->id = id;
    timer->next_ns = SHM_NEVER;
    timer->signal.process = process_self();
    timer->signal.thread = SHM_THREADS;
    return timer;
}

static int64_t clock_of(const struct shm_signal_timer *timer)
{
    SHM_ASSERT(timer->is_used && timer->signal.process == process_self());
    return timer->is_cpu ? own_process()->cpu_ns : shm->now_ns;
}

static struct itimerspec setting_of(const struct shm_signal_timer *timer)
{
    if (timer == NULL || timer->next_ns == SHM_NEVER) {
        return (struct itimerspec){{0, 0}, {0, 0}};
    }
    return (struct itimerspec){time_split(timer->interval_ns),
                               time_split(timer->next_ns - clock_of(timer))};
}

/* `from_ns` is the time on the timer's clock from which it_value counts. */
static void arm(struct shm_signal_timer *timer, const struct itimerspec *setting, int64_t from_ns)
{
    SHM_ASSERT(time_is_valid(&setting->it_value) && time_is_valid(&setting->it_interval));
    const bool is_armed = setting->it_value.tv_sec != 0 || setting->it_value.tv_nsec != 0;
    const int64_t next_ns = time_add(from_ns, &setting->it_value);
    timer->interval_ns = time_add(0, &setting->it_interval);
    timer->next_ns = is_armed ? next_ns - (next_ns == SHM_NEVER) : SHM_NEVER;
    shm_timers_update(shm);
}

void timer_exit_process(uint32_t process)
{
    for (uint32_t i = 0; i < shm->timers; i++) {
        if (shm->timer[i].signal.process == process) {
            shm->timer[i].is_used = 0;
        }
    }
    shm_timers_update(shm);
}

void timer_exec(uint32_t process)
{
    SHM_ASSERT(shm->process[process].state == PROCESS_LIVE);
    for (uint32_t i = 0; i < shm->timers; i++) {
        if (shm->timer[i].signal.process == process && shm->timer[i].id >= 0) {
            shm->timer[i].is_used = 0;
        }
    }
    shm_timers_update(shm);
}

void timer_exit_thread(uint32_t slot)
{
    SHM_ASSERT(slot < shm->threads);
    for (uint32_t i = 0; i < shm->timers; i++) {
        if (shm->timer[i].signal.thread == slot) {
            shm->timer[i].signal.info.si_signo = 0;
        }
    }
}

/* ----------------------------------------------------------------------------- interval timers */

static struct timeval round_up(struct timespec time)
{
    const int64_t us = time.tv_sec * US_PER_S + (time.tv_nsec + NS_PER_US - 1) / NS_PER_US;
    return (struct timeval){us / US_PER_S, us % US_PER_S};
}

static bool convert(const struct timeval *time, struct timespec *exact)
{
    if (time->tv_sec < 0 || time->tv_usec < 0 || time->tv_usec >= US_PER_S) {
        return false;
    }
    *exact = (struct timespec){time->tv_sec, time->tv_usec * NS_PER_US};
    return true;
}

long sys_getitimer(const long *arg)
{
    if ((unsigned)arg[0] > ITIMER_PROF) {
        return -EINVAL;
    }
    const struct itimerspec setting = setting_of(find_timer(-1 - (int32_t)arg[0]));
    *POINTER(struct itimerval, arg[1]) =
        (struct itimerval){round_up(setting.it_interval), round_up(setting.it_value)};
    return 0;
}

long sys_setitimer(const long *arg)
{
    static const int signals[] = {SIGALRM, SIGVTALRM, SIGPROF};
    const struct itimerval *wanted = POINTER(const struct itimerval, arg[1]);
    const unsigned which = (unsigned)arg[0];
    struct itimerspec setting = {{0, 0}, {0, 0}};
    if (which > ITIMER_PROF ||
        (wanted != NULL && (!convert(&wanted->it_interval, &setting.it_interval) ||
                            !convert(&wanted->it_value, &setting.it_value)))) {
        return -EINVAL;
    }
    if (arg[2] != 0) {
        sys_getitimer((const long[]){which, arg[2]});
    }
    struct shm_signal_timer *timer = find_timer(-1 - (int32_t)which);
    timer = timer != NULL ? timer : new_timer(-1 - (int32_t)which);
    if (timer == NULL) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "too many timers", ENOMEM);
    }
    timer->is_cpu = which != ITIMER_REAL;
    timer->signal.info.si_signo = signals[which];
    timer->signal.info.si_code = SI_KERNEL;
    arm(timer, &setting, clock_of(timer));
    return 0;
}

/* The remaining seconds are rounded to the nearest, but never to 0. */
long sys_alarm(const long *arg)
{
    const struct itimerval wanted = {.it_value = {(unsigned)arg[0], 0}};
    struct itimerval old = {{0, 0}, {0, 0}};
    sys_setitimer((const long[]){ITIMER_REAL, ARG(&wanted), ARG(&old)});
    const struct timeval left = old.it_value;
    return left.tv_sec + ((left.tv_sec == 0 && left.tv_usec > 0) || left.tv_usec >= US_PER_S / 2);
}

/* -------------------------------------------------------------------------------- POSIX timers */

/* The slot that the event addresses, SHM_THREADS for the process, or -EINVAL. */
static long target_of(const struct sigevent *event)
{
    const int kind = event->sigev_notify;
    if (kind != SIGEV_NONE && (event->sigev_signo < 1 || event->sigev_signo > SHM_SIGNAL_MAX)) {
        return -EINVAL;
    }
    if (kind != SIGEV_THREAD_ID) {
        return kind == SIGEV_NONE || kind == SIGEV_SIGNAL || kind == SIGEV_THREAD ? SHM_THREADS
                                                                                  : -EINVAL;
    }
    const int tid = event->_sigev_un._tid;
    const uint32_t slot = tid > 0 ? task_find_thread(tid) : SHM_THREADS;
    return slot < SHM_THREADS && shm->thread[slot].process == process_self() ? (long)slot : -EINVAL;
}

long sys_timer_create(const long *arg)
{
    const int32_t id = own_process()->next_timer_id;
    const struct sigevent usual = {.sigev_value.sival_int = id, .sigev_signo = SIGALRM};
    const struct sigevent *event = arg[1] != 0 ? POINTER(const struct sigevent, arg[1]) : &usual;
    int64_t now_ns = 0;
    const enum clock_kind kind = time_read(arg[0], &now_ns);
    const long target = target_of(event);
    if (kind == CLOCK_IS_INVALID || target < 0) {
        return -EINVAL;
    }
    *POINTER(int32_t, arg[2]) = id;
    struct shm_signal_timer *timer = new_timer(id);
    if (timer == NULL) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "too many timers", EAGAIN);
    }
    own_process()->next_timer_id++;
    timer->is_cpu = kind == CLOCK_IS_CPU;
    timer->is_date = kind == CLOCK_IS_DATE;
    timer->signal.thread = (uint32_t)target;
    timer->signal.info.si_signo = event->sigev_notify == SIGEV_NONE ? 0 : event->sigev_signo;
    timer->signal.info.si_code = SI_TIMER;
    timer->signal.info.si_timerid = id;
    timer->signal.info.si_value = event->sigev_value;
    return 0;
}

static struct shm_signal_timer *find_posix_timer(long id)
{
    return (int32_t)id >= 0 ? find_timer((int32_t)id) : NULL;
}

long sys_timer_gettime(const long *arg)
{
    const struct shm_signal_timer *timer = find_posix_timer(arg[0]);
    if (timer == NULL) {
        return -EINVAL;
    }
    *POINTER(struct itimerspec, arg[1]) = setting_of(timer);
    return 0;
}

long sys_timer_settime(const long *arg)
{
    struct shm_signal_timer *timer = find_posix_timer(arg[0]);
    if (timer == NULL || arg[2] == 0) {
        return -EINVAL;
    }
    const struct itimerspec setting = *POINTER(const struct itimerspec, arg[2]);
    if (!time_is_valid(&setting.it_value) || !time_is_valid(&setting.it_interval)) {
        return -EINVAL;
    }
    if (arg[3] != 0) {
        *POINTER(struct itimerspec, arg[3]) = setting_of(timer);
    }
    const int64_t origin_ns = timer->is_date ? -shm->date_ns : timer->is_cpu ? 0 : -BOOT_NS;
    arm(timer, &setting, (arg[1] & TIMER_ABSTIME) != 0 ? origin_ns : clock_of(timer));
    return 0;
}

long sys_timer_getoverrun(const long *arg)
{
    const struct shm_signal_timer *timer = find_posix_timer(arg[0]);
    return timer != NULL ? timer->overruns : -EINVAL;
}

long sys_timer_delete(const long *arg)
{
    struct shm_signal_timer *timer = find_posix_timer(arg[0]);
    if (timer == NULL) {
        return -EINVAL;
    }
    timer->is_used = 0;
    shm_timers_update(shm);
    return 0;
}
