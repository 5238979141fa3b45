/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/cpu_share.h"

#include "sim/base/units.h"
#include "sim/process/host/children.h"

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define TURNS_PER_LOOK 4
#define PERIOD_NS      (20 * NS_PER_MS) /* several time slices */
#define WHOLE_PERCENT  85

static struct process *first;

void cpu_share_add(struct process *process)
{
    process->next_on_cpu = first;
    first = process;
}

void cpu_share_remove(const struct process *process)
{
    struct process **link = &first;
    while (*link != process) {
        SHM_ASSERT(*link != NULL);
        link = &(*link)->next_on_cpu;
    }
    *link = process->next_on_cpu;
}

int64_t cpu_share_used_ns(const struct process *process)
{
    int64_t total_ns = process->reaped_cpu_ns;
    for (uint32_t i = 0; shm_has_process(process->shm, i); i++) {
        const struct shm_process *own = &process->shm->process[i];
        total_ns +=
            own->state == PROCESS_LIVE && own->real_pid > 0 ? children_cpu_ns(own->real_pid) : 0;
    }
    return total_ns;
}

/* libc's function gives a node its virtual time. */
static int64_t read_clock(clockid_t clock)
{
    struct timespec now = {0, 0};
    syscall(SYS_clock_gettime, clock, &now);
    return (now.tv_sec * NS_PER_S) + now.tv_nsec;
}

/* A node that stops takes its CPU time out of the sum, so that period counts as shared. */
bool cpu_share_is_whole(void)
{
    static struct {
        uint32_t turns;
        int64_t at_ns;
        int64_t used_ns;
        bool is_whole;
    } last;
    const int64_t passed_ns =
        ++last.turns % TURNS_PER_LOOK == 0 ? read_clock(CLOCK_MONOTONIC) - last.at_ns : 0;
    if (passed_ns >= PERIOD_NS) {
        int64_t used_ns = read_clock(CLOCK_PROCESS_CPUTIME_ID);
        for (const struct process *node = first; node != NULL; node = node->next_on_cpu) {
            used_ns += cpu_share_used_ns(node);
        }
        last.is_whole = used_ns - last.used_ns >= passed_ns / 100 * WHOLE_PERCENT;
        last.at_ns += passed_ns;
        last.used_ns = used_ns;
    }
    return last.is_whole;
}
