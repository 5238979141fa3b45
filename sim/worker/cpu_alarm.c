/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/cpu_alarm.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/core/world.h"
#include "sim/host/node.h"

#include <signal.h>
#include <sys/time.h>

#define SLACK_NS     (250 * NS_PER_MS) /* the timer also counts the preparation of the run */
#define GRACE_NS_MIN (750 * NS_PER_MS)

static struct world *watched;
static volatile sig_atomic_t has_expired;

static void on_alarm(int number, siginfo_t *info, void *)
{
    if (has_expired || info->si_code == SI_USER) {
        (void)node_step_aside(); /* the calls below must reach the host */
        (void)signal(number, SIG_DFL);
        (void)raise(number);
    }
    has_expired = true;
    watched->is_cpu_spent = true;
    watched->is_cpu_due = true;
}

void cpu_alarm_init(struct world *world)
{
    ASSERT(world != NULL);
    const struct sigaction action = {.sa_sigaction = on_alarm,
                                     .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART};
    watched = world;
    sigaction(SIGPROF, &action, NULL);
}

static struct timeval timeval_of(int64_t ns)
{
    return (struct timeval){.tv_sec = ns / NS_PER_S, .tv_usec = ns % NS_PER_S / 1000};
}

void cpu_alarm_set(int64_t limit_ns, int64_t spent_ns)
{
    ASSERT(watched != NULL);
    struct itimerval timer = {{0, 0}, {0, 0}};
    if (limit_ns > 0) {
        timer.it_value = timeval_of((limit_ns > spent_ns ? limit_ns - spent_ns : 0) + SLACK_NS);
        timer.it_interval = timeval_of(limit_ns / 10 > GRACE_NS_MIN ? limit_ns / 10 : GRACE_NS_MIN);
    }
    setitimer(ITIMER_PROF, &timer, NULL);
    has_expired = false;
}
