/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * timerfd_create(2) and signalfd(2). Both become ready without a call on them. A thread that polls
 * therefore calls timerfd_update first, and one that blocks wakes at the next expiration or
 * signal. */
#include "sim/process/preload/core/fd.h"

#include <fcntl.h>
#include <sys/poll.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>

#define UNBLOCKABLE (UINT64_C(1) << (SIGKILL - 1) | UINT64_C(1) << (SIGSTOP - 1))

/* The `state` of a signalfd. */
enum {
    SIGNAL_MASK,
    SIGNALS_SEEN, /* the process and its signal_changes() at the last notification */
};

static struct shm_timer *timer_of(const struct shm_description *description)
{
    SHM_ASSERT(shm->net.fd.timer[description->object].description == fd_index(description));
    return &shm->net.fd.timer[description->object];
}

static long open_entry(struct shm_description initial, struct shm_timer timer)
{
    struct shm_fd *fd = &shm->net.fd;
    while (initial.object < fd->timer_end && fd->timer[initial.object].description != 0) {
        initial.object++;
    }
    const long file = initial.object < SHM_TIMERS ? fd_open(&initial) : -ENFILE;
    if (file >= 0) {
        SHM_ASSERT(fd->timer[initial.object].description == 0);
        timer.description = fd_index(fd_peek(file));
        timer.next_ns = SHM_NEVER;
        fd->timer[initial.object] = timer;
        fd->timer_end = initial.object < fd->timer_end ? fd->timer_end : initial.object + 1;
        fd->signalfds += initial.kind == FD_SIGNAL ? 1 : 0;
    }
    return file;
}

static void close_entry(struct shm_description *description)
{
    SHM_ASSERT(description->kind != FD_SIGNAL || shm->net.fd.signalfds > 0);
    *timer_of(description) = (struct shm_timer){.next_ns = SHM_NEVER};
    shm->net.fd.signalfds -= description->kind == FD_SIGNAL ? 1 : 0;
}

/* The next expiration on the monotonic clock. */
static int64_t expiry_of(const struct shm_timer *timer)
{
    return timer->is_absolute != 0 && timer->next_ns != SHM_NEVER ? timer->next_ns - shm->date_ns
                                                                  : timer->next_ns;
}

void timerfd_update(void)
{
    for (uint32_t i = 0; i < shm->net.fd.timer_end; i++) {
        struct shm_timer *timer = &shm->net.fd.timer[i];
        struct shm_description *description = &shm->net.fd.description[timer->description];
        if (description->kind == FD_SIGNAL) {
            const uint64_t seen = (uint64_t)(process_self() + 1) << 32 | signal_changes();
            if ((signal_pending_set() & description->state[SIGNAL_MASK]) != 0 &&
                description->state[SIGNALS_SEEN] != seen) {
                description->state[SIGNALS_SEEN] = seen;
                fd_notify(description, POLLIN);
            }
        } else if (timer->has_expired == 0 && expiry_of(timer) <= shm->now_ns) {
            timer->has_expired = 1;
            fd_notify(description, POLLIN);
        }
    }
}

int64_t timerfd_next(void)
{
    int64_t next_ns = SHM_NEVER;
    for (uint32_t i = 0; i < shm->net.fd.timer_end; i++) {
        const int64_t expiry_ns = expiry_of(&shm->net.fd.timer[i]);
        next_ns = expiry_ns > shm->now_ns && expiry_ns < next_ns ? expiry_ns : next_ns;
    }
    return next_ns;
}

static long await_readable(struct shm_description *description, const struct fd_io *io)
{
    SHM_ASSERT(description->kind == FD_TIMER || description->kind == FD_SIGNAL);
    long error = 0;
    for (timerfd_update(); fd_poll(description) == 0; timerfd_update()) {
        if (error != 0 || fd_deadline(description, io) == 0) {
            return error != 0 ? restartable(error) : -EAGAIN;
        }
        error = fd_wait_any(shm_wait_bit(fd_index(description)), SHM_NEVER);
    }
    return 0;
}

/* ------------------------------------------------------------------------------------- timerfd */

static struct timespec timespec_of(int64_t ns)
{
    return (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
}

/* Expirations since the last read. */
static int64_t expirations_of(const struct shm_timer *timer)
{
    SHM_ASSERT(timer->interval_ns >= 0);
    const int64_t expiry_ns = expiry_of(timer);
    if (expiry_ns > shm->now_ns) {
        return 0;
    }
    return timer->interval_ns == 0 ? 1 : 1 + (shm->now_ns - expiry_ns) / timer->interval_ns;
}

/* The timer as a read leaves it. */
static struct shm_timer advanced(struct shm_timer timer)
{
    const int64_t count = expirations_of(&timer);
    if (count > 0) {
        const struct timespec passed = timespec_of(count * timer.interval_ns);
        timer.next_ns = timer.interval_ns == 0 ? SHM_NEVER : time_add(timer.next_ns, &passed);
    }
    timer.has_expired = 0;
    return timer;
}

/* Threads that are already blocked on descriptors must wake for the new expiration. */
static void reschedule(const struct shm_timer *timer)
{
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (shm->net.fd.waits[i] != 0 && expiry_of(timer) < shm->thread[i].until_ns) {
            shm->thread[i].until_ns = expiry_of(timer);
        }
    }
}

static long read_timer(struct shm_description *description, const struct fd_io *io)
{
    struct shm_timer *timer = timer_of(description);
    const long error = io->size < sizeof(uint64_t) ? -EINVAL : await_readable(description, io);
    if (error != 0) {
        return error;
    }
    const uint64_t count = (uint64_t)expirations_of(timer);
    *timer = advanced(*timer);
    reschedule(timer);
    return (long)fd_io_scatter(io, 0, &count, sizeof(count));
}

static uint32_t poll_timer(struct shm_description *description)
{
    struct shm_timer *timer = timer_of(description);
    if (expirations_of(timer) == 0) {
        timer->has_expired = 0; /* the date may have stepped back */
        return 0;
    }
    return POLLIN;
}

const struct fd_ops timerfd_ops = {
    .read = read_timer, .seek = fd_seek_nowhere, .poll = poll_timer, .close = close_entry};

long sys_timerfd_create(const long *arg)
{
    const int clock = (int)arg[0];
    const long error = flag_check(FLAGS_TIMERFD, arg[1]);
    if (error != 0) {
        return error;
    }
    if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME) {
        return clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM ? -EPERM : -EINVAL;
    }
    return open_entry(
        (struct shm_description){.kind = FD_TIMER, .flags = O_RDWR | (uint32_t)arg[1]},
        (struct shm_timer){.is_date = clock == CLOCK_REALTIME});
}

static struct itimerspec setting_of(const struct shm_timer *timer)
{
    const struct shm_timer next = advanced(*timer);
    const int64_t left_ns = next.next_ns == SHM_NEVER ? 0 : expiry_of(&next) - shm->now_ns;
    return (struct itimerspec){timespec_of(timer->interval_ns), timespec_of(left_ns)};
}

long sys_timerfd_gettime(const long *arg)
{
    long error = -EFAULT;
    const struct shm_description *description = fd_get_kind(arg[0], FD_TIMER, EINVAL, &error);
    if (description == NULL || arg[1] == 0) {
        return error;
    }
    *POINTER(struct itimerspec, arg[1]) = setting_of(timer_of(description));
    return 0;
}

long sys_timerfd_settime(const long *arg)
{
    if (arg[2] == 0) {
        return -EFAULT;
    }
    const struct itimerspec wanted = *POINTER(const struct itimerspec, arg[2]);
    const bool is_valid = time_is_valid(&wanted.it_value) && time_is_valid(&wanted.it_interval);
    long error = is_valid ? flag_check(FLAGS_TIMERFD_SET, arg[1]) : -EINVAL;
    const struct shm_description *description =
        error == 0 ? fd_get_kind(arg[0], FD_TIMER, EINVAL, &error) : NULL;
    if (description == NULL) {
        return error;
    }
    struct shm_timer *timer = timer_of(description);
    const bool is_absolute = (arg[1] & TFD_TIMER_ABSTIME) != 0;
    const bool disarms = wanted.it_value.tv_sec == 0 && wanted.it_value.tv_nsec == 0;
    if (arg[3] != 0) {
        *POINTER(struct itimerspec, arg[3]) = setting_of(timer);
    }
    if (is_absolute && timer->is_date != 0 && (arg[1] & TFD_TIMER_CANCEL_ON_SET) != 0) {
        outbox_refuse(REFUSAL_NO_EFFECT, "TFD_TIMER_CANCEL_ON_SET", 0);
    }
    timer->has_expired = 0;
    timer->is_absolute = is_absolute && timer->is_date != 0;
    timer->interval_ns = time_add(0, &wanted.it_interval);
    const int64_t origin_ns = !is_absolute ? shm->now_ns : timer->is_date != 0 ? 0 : -BOOT_NS;
    timer->next_ns = disarms ? SHM_NEVER : time_add(origin_ns, &wanted.it_value);
    reschedule(timer);
    return 0;
}

/* ------------------------------------------------------------------------------------ signalfd */

static long read_signals(struct shm_description *description, const struct fd_io *io)
{
    struct signalfd_siginfo record;
    const long error = io->size < sizeof(record) ? -EINVAL : await_readable(description, io);
    size_t done = 0;
    if (error != 0) {
        return error;
    }
    while (done + sizeof(record) <= io->size) {
        siginfo_t info = {.si_signo = 0};
        const int signal = signal_take(description->state[SIGNAL_MASK], &info);
        if (signal == 0) {
            break;
        }
        memset(&record, 0, sizeof(record));
        record.ssi_signo = (uint32_t)signal;
        record.ssi_code = info.si_code;
        record.ssi_pid = (uint32_t)info.si_pid;
        record.ssi_uid = info.si_uid;
        if (signal == SIGCHLD) {
            record.ssi_status = info.si_status;
        } else if (info.si_code < 0) {
            record.ssi_int = info.si_int;
            record.ssi_ptr = (uintptr_t)info.si_ptr;
        }
        done += fd_io_scatter(io, done, &record, sizeof(record));
    }
    return (long)done;
}

static uint32_t poll_signals(struct shm_description *description)
{
    return (signal_pending_set() & description->state[SIGNAL_MASK]) != 0 ? POLLIN : 0;
}

const struct fd_ops signalfd_ops = {
    .read = read_signals, .seek = fd_seek_nowhere, .poll = poll_signals, .close = close_entry};

long sys_signalfd4(const long *arg)
{
    long error = arg[2] != sizeof(uint64_t) ? -EINVAL
                 : arg[1] == 0              ? -EFAULT
                                            : flag_check(FLAGS_SIGNALFD, arg[3]);
    if (error != 0) {
        return error;
    }
    const uint64_t signals = *POINTER(const uint64_t, arg[1]) & ~UNBLOCKABLE;
    if ((int)arg[0] == -1) {
        return open_entry((struct shm_description){.kind = FD_SIGNAL,
                                                   .flags = O_RDWR | (uint32_t)arg[3],
                                                   .state = {[SIGNAL_MASK] = signals}},
                          (struct shm_timer){0});
    }
    struct shm_description *description = fd_get_kind(arg[0], FD_SIGNAL, EINVAL, &error);
    if (description == NULL) {
        return error;
    }
    description->state[SIGNAL_MASK] = signals;
    fd_notify(description, POLLIN);
    return (int)arg[0];
}

long sys_signalfd(const long *arg)
{
    return sys_signalfd4((const long[]){arg[0], arg[1], arg[2], 0});
}
