/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/fs/system_usage.h"

#include "sim/process/loader/resident.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sysinfo.h"

/* The sizes of a process that has committed no memory. They stand for its code and its stack. */
#define VIRTUAL_KIB  65536
#define RESIDENT_KIB 16384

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
    PUT(text,
        "intr 0\nctxt 0\nbtime %\nprocesses %\nprocs_running 1\nprocs_blocked 0\n"
        "softirq 0 0 0 0 0 0 0 0 0 0 0\n",
        (shm->date_ns - BOOT_NS) / NS_PER_S, shm->last_id);
}

/* An empty range if the set lacks the address. */
static struct space_range range_at(const struct space_set *set, uint64_t address)
{
    for (uint32_t i = 0; i < set->count && set->range[i].start <= address; i++) {
        if (address < set->range[i].end) {
            return set->range[i];
        }
    }
    return (struct space_range){0, 0};
}

/* Threads touch little of their stacks. glibc keeps a thread's id at the top of its stack, and a
 * guard below it. */
static uint64_t own_stack_bytes(void)
{
    const struct space *space = &RESIDENT->space;
    uint64_t bytes = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (!shm_is_visible(thread) || thread->process != process_self() ||
            thread->tid == own_process()->pid) {
            continue;
        }
        const struct space_range stack = range_at(&space->committed, thread->clear_tid);
        if (stack.end != 0 && range_at(&space->reserved, stack.start - 1).end != 0) {
            bytes += thread->clear_tid - stack.start;
        }
    }
    return bytes;
}

/* The host decides which pages are resident, so committed memory stands in for them. Whole
 * mebibytes hide the small differences between the libraries of hosts. */
struct system_sizes system_process_sizes(uint32_t process)
{
    const bool is_own = process == process_self();
    const uint64_t bytes =
        is_own ? RESIDENT->space.committed.bytes : shm->process[process].memory.bytes;
    const uint64_t stacks = is_own ? own_stack_bytes() : 0;
    const uint64_t resident = bytes > stacks ? bytes - stacks : 0;
    return (struct system_sizes){VIRTUAL_KIB + (int64_t)(bytes >> 20 << 10),
                                 RESIDENT_KIB + (int64_t)(resident >> 20 << 10)};
}
