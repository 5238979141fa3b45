/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Times and signals that a program reads from a descriptor (timerfd, signalfd), and signals that it
 * waits for without a handler (sigwait). Whoever waits for descriptors is woken at the next time
 * that one of them tells, and looks again. */
#include "preload.h"

#include <signal.h>
#include <sys/poll.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <time.h>

#define EVENTS_MAX 256

static struct event {
    uint64_t signals; /* that it tells of; 0: it tells of a time */
    int64_t next_ns;  /* PAGE_NEVER: it is not set */
    int64_t interval_ns;
    uint32_t references;
    bool is_date; /* what it is set to counts from 1970 */
} events[EVENTS_MAX];
static uint32_t event_count; /* those above were never used */

static uint64_t wanted;  /* signals that were asked for in one of these ways */
static uint64_t pending; /* of those, the ones that have come and nobody has taken */
static uint32_t came;

call call_timerfd_create, call_timerfd_settime, call_timerfd_gettime, call_signalfd, call_signalfd4,
    call_sigtimedwait;

void event_keep(uint32_t index)
{
    events[index].references++;
}

void event_drop(uint32_t index)
{
    events[index].references--;
}

/* Its flags are those of open(2). */
static long open_event(struct event event, long flags)
{
    uint32_t index = 0;
    while (index < EVENTS_MAX && events[index].references > 0) {
        index++;
    }
    const long file = index == EVENTS_MAX ? -EMFILE : REAL(SYS_eventfd2, 0, flags);
    if (file >= 0 && file < FILES) {
        event_count = index < event_count ? event_count : index + 1;
        event.references = 1;
        events[index] = event;
        descriptors[file] = (struct descriptor){FILE_EVENT, (uint16_t)index};
    }
    return file;
}

static struct event *event_of(long file)
{
    const struct descriptor *descriptor = descriptor_of(file);
    return descriptor->kind == FILE_EVENT ? &events[descriptor->index] : NULL;
}

/* ------------------------------------------------------------------------------------ readiness */

/* How often its time has come since somebody read it. */
static uint64_t times_of(const struct event *event)
{
    return event->next_ns > page->now_ns ? 0
           : event->interval_ns == 0
               ? 1
               : 1 + (uint64_t)((page->now_ns - event->next_ns) / event->interval_ns);
}

int64_t event_next(void)
{
    int64_t next_ns = PAGE_NEVER;
    for (uint32_t i = 0; i < event_count; i++) {
        const struct event *event = &events[i];
        const int64_t passed_ns = (int64_t)times_of(event) * event->interval_ns;
        if (event->references > 0 && event->next_ns != PAGE_NEVER &&
            event->next_ns + passed_ns > page->now_ns && event->next_ns + passed_ns < next_ns) {
            next_ns = event->next_ns + passed_ns;
        }
    }
    return next_ns;
}

short event_ready(uint32_t index)
{
    const struct event *event = &events[index];
    return (event->signals & pending) != 0 || times_of(event) > 0 ? POLLIN | POLLRDNORM : 0;
}

uint32_t event_changes(uint32_t index)
{
    const struct event *event = &events[index];
    return event->signals != 0 ? came : (uint32_t)(event->next_ns + (int64_t)times_of(event));
}

bool event_signal(int signal)
{
    const uint64_t bit = UINT64_C(1) << (signal - 1);
    if ((wanted & bit) == 0) {
        return false;
    }
    pending |= bit;
    came++;
    page->news++;
    return true;
}

/* The first of these signals that has come; 0: none has. */
static int take_signal(uint64_t signals)
{
    const int signal = __builtin_ffsl((long)(pending & signals));
    pending &= signal != 0 ? ~(UINT64_C(1) << (signal - 1)) : pending;
    return signal;
}

long event_read(uint32_t index, void *data, size_t size)
{
    struct event *event = &events[index];
    const uint64_t times = times_of(event);
    if (size < (event->signals != 0 ? sizeof(struct signalfd_siginfo) : sizeof(times))) {
        return -EINVAL;
    }
    if (event->signals != 0) {
        const struct signalfd_siginfo told = {.ssi_signo = (uint32_t)take_signal(event->signals)};
        memcpy(data, &told, sizeof(told));
        return sizeof(told);
    }
    event->next_ns =
        event->interval_ns == 0 ? PAGE_NEVER : event->next_ns + (int64_t)times * event->interval_ns;
    memcpy(data, &times, sizeof(times));
    return sizeof(times);
}

/* ---------------------------------------------------------------------------------------- times */

static int64_t ns_of(const struct timespec *time)
{
    return time->tv_sec * NS_PER_S + time->tv_nsec;
}

static struct timespec time_of(int64_t ns)
{
    return (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
}

long call_timerfd_create(const long *word)
{
    return open_event((struct event){.next_ns = PAGE_NEVER, .is_date = word[0] == CLOCK_REALTIME},
                      word[1]);
}

long call_timerfd_gettime(const long *word)
{
    const struct event *event = event_of(word[0]);
    if (event == NULL) {
        return -EINVAL;
    }
    const int64_t next_ns = event->next_ns + (int64_t)times_of(event) * event->interval_ns;
    const bool is_set = next_ns != PAGE_NEVER && next_ns > page->now_ns;
    *POINTER(struct itimerspec, word[1]) = (struct itimerspec){
        time_of(event->interval_ns), time_of(is_set ? next_ns - page->now_ns : 0)};
    return 0;
}

long call_timerfd_settime(const long *word)
{
    struct event *event = event_of(word[0]);
    const struct itimerspec *wanted_time = POINTER(const struct itimerspec, word[2]);
    const int64_t ns = ns_of(&wanted_time->it_value);
    if (event == NULL) {
        return -EINVAL;
    }
    if (word[3] != 0) {
        call_timerfd_gettime((const long[]){word[0], word[3]});
    }
    event->interval_ns = ns_of(&wanted_time->it_interval);
    event->next_ns = ns == 0                              ? PAGE_NEVER
                     : (word[1] & TFD_TIMER_ABSTIME) == 0 ? page->now_ns + ns
                     : event->is_date                     ? ns - page->date_ns
                                                          : ns;
    page->news++; /* who waits already hears of it */
    return 0;
}

/* -------------------------------------------------------------------------------------- signals */

long call_signalfd4(const long *word)
{
    const uint64_t signals = *POINTER(const uint64_t, word[1]);
    struct event *event = event_of(word[0]);
    wanted |= signals;
    if ((int)word[0] == -1) {
        return open_event((struct event){.next_ns = PAGE_NEVER, .signals = signals}, word[3]);
    }
    if (event == NULL) {
        return -EINVAL;
    }
    event->signals = signals;
    return word[0];
}

/* It had no flags. */
long call_signalfd(const long *word)
{
    return call_signalfd4((const long[]){word[0], word[1], word[2], 0});
}

long call_sigtimedwait(const long *word)
{
    const uint64_t signals = *POINTER(const uint64_t, word[0]);
    const struct timespec *delay = POINTER(const struct timespec, word[2]);
    const int64_t until_ns = delay == NULL ? PAGE_NEVER : page->now_ns + ns_of(delay);
    wanted |= signals;
    while ((pending & signals) == 0) {
        if (until_ns <= page->now_ns) {
            return -EAGAIN;
        }
        if (turn_wait(until_ns, page->news) == -EINTR) {
            return -EINTR;
        }
    }
    const int signal = take_signal(signals);
    if (POINTER(siginfo_t, word[1]) != NULL) {
        *POINTER(siginfo_t, word[1]) = (siginfo_t){.si_signo = signal};
    }
    return signal;
}
