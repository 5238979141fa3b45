/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/fs/system_usage.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/sysinfo.h"

#define MEMINFO_COLUMNS 24 /* of a name and its number */

/* Work can be counted before its time has passed, but the idle time must never seem to fall. */
struct system_ticks system_cpu_ticks(void)
{
    static int64_t idle_max;
    const int64_t busy = shm->compute.quota.used_ns / SYSTEM_TICK_NS;
    const int64_t idle = (BOOT_NS + shm->now_ns) / SYSTEM_TICK_NS * shm->files.cpus - busy;
    idle_max = idle > idle_max ? idle : idle_max;
    return (struct system_ticks){busy, idle_max};
}

/* All work counts as user time, and the CPUs share it evenly. */
void system_write_machine_stat(struct system_text *text)
{
    const struct system_ticks ticks = system_cpu_ticks();
    const int64_t cpus = shm->files.cpus;
    PUT(text, "cpu  % 0 0 % 0 0 0 0 0 0\n", ticks.busy, ticks.idle);
    for (int64_t cpu = 0; cpu < cpus; cpu++) {
        PUT(text, "cpu% % 0 0 % 0 0 0 0 0 0\n", cpu, ticks.busy / cpus, ticks.idle / cpus);
    }
    const struct shm_activity activity = shm_activity_of(shm);
    PUT(text,
        "intr 0\nctxt 0\nbtime %\nprocesses %\nprocs_running %\nprocs_blocked %\n"
        "softirq 0 0 0 0 0 0 0 0 0 0 0\n",
        (shm->date_ns - BOOT_NS) / NS_PER_S, shm->last_id, activity.running, activity.blocked);
}

/* The file's size is part of the digest, so the numbers have a fixed width, as in Linux. */
static void put_kib(struct system_text *text, const char *name, int64_t kib)
{
    char digits[24];
    const char *end = append_decimal(digits, (uint64_t)kib);
    system_put(text, name);
    for (size_t width = strlen(name) + (size_t)(end - digits); width < MEMINFO_COLUMNS; width++) {
        system_put(text, " ");
    }
    system_put(text, digits);
    system_put(text, " kB\n");
}

void system_write_meminfo(struct system_text *text)
{
    const int64_t free_kib = sizes_free_kib();
    put_kib(text, "MemTotal:", SYSTEM_MEMORY / 1024);
    put_kib(text, "MemFree:", free_kib);
    put_kib(text, "MemAvailable:", free_kib);
    system_put(
        text,
        "Buffers:               0 kB\nCached:                0 kB\nSwapCached:            0 kB\n");
    put_kib(text, "Active:", (SYSTEM_MEMORY / 1024) - free_kib);
    system_put(
        text,
        "Inactive:              0 kB\nSwapTotal:             0 kB\n"
        "SwapFree:              0 kB\nDirty:                 0 kB\nShmem:                 0 kB\n"
        "Slab:                  0 kB\nSReclaimable:          0 kB\nHugePages_Total:       0\n"
        "HugePages_Free:        0\nHugepagesize:       2048 kB\n");
    put_kib(text, "Committed_AS:", (int64_t)(shm->memory_use.committed_bytes >> 10));
}
