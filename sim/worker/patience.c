/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Detects blocked processes. A starved process is runnable and not sleeping, so a busy machine
 * causes no false timeout. */
#include "sim/worker/patience.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define BLOCKED_TICKS_MIN 5

/* Does the process sleep in a system call? (proc(5): the state follows the name in parentheses.) */
static bool is_sleeping(pid_t pid)
{
    char path[64];
    char line[512] = "";
    snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        return false;
    }
    const char *name_end = fgets(line, sizeof(line), file) != NULL ? strrchr(line, ')') : NULL;
    fclose(file);
    return name_end != NULL && name_end[1] == ' ' && name_end[2] == 'S';
}

static int64_t cpu_time_of(pid_t pid)
{
    clockid_t clock;
    struct timespec used;
    if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0) {
        return -1;
    }
    return (int64_t)used.tv_sec * INT64_C(1000000000) + used.tv_nsec;
}

bool patience_is_over(struct patience *patience, pid_t pid, int64_t cpu_limit_ns)
{
    const int64_t cpu_ns = cpu_time_of(pid);
    const bool is_still = cpu_ns == patience->cpu_ns && is_sleeping(pid);
    const int64_t ticks = cpu_limit_ns / PATIENCE_TICK_NS;
    patience->cpu_ns = cpu_ns;
    patience->blocked_ticks = is_still ? patience->blocked_ticks + 1 : 0;
    return patience->blocked_ticks > (ticks > BLOCKED_TICKS_MIN ? ticks : BLOCKED_TICKS_MIN);
}
