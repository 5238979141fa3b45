/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The simulated machine as programs query it: one NUMA node and a fixed memory size. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/sysinfo.h"

#include <linux/membarrier.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

long sys_getcpu(const long *arg)
{
    for (int i = 0; i < 2; i++) {
        if (arg[i] != 0) {
            *POINTER(uint32_t, arg[i]) = i == 0 ? cpu_self() : 0;
        }
    }
    return 0;
}

long sys_get_mempolicy(const long *arg)
{
    const long has_node = arg[3] & 4; /* MPOL_F_MEMS_ALLOWED */
    if (arg[0] != 0) {
        *POINTER(int, arg[0]) = 0;
    }
    if (arg[1] != 0 && arg[2] > 1) {
        memset(POINTER(void, arg[1]), 0, ((size_t)arg[2] + 62) / 64 * sizeof(long));
        *POINTER(long, arg[1]) = has_node != 0;
    }
    return 0;
}

/* The host decides which pages are resident, so all of them appear to be. */
long sys_mincore(const long *arg)
{
    const long result = REAL(SYS_mincore, arg[0], arg[1], arg[2]);
    if (result == 0) {
        memset(POINTER(void, arg[2]), 1, ((size_t)arg[1] + PAGE_BYTES - 1) / PAGE_BYTES);
    }
    return result;
}

/* The CPU has no memory protection keys. */
long sys_pkey(const long *)
{
    return shm->call == SYS_pkey_alloc ? -ENOSPC : -EINVAL;
}

/* libc probes for it in every static program, so the failure is not reported. */
long sys_rseq(const long *)
{
    return -ENOSYS;
}

/* Only one thread runs at a time, so every barrier holds already. As in Linux, a registration is a
 * part of the address space. Its command is the next bit after that of its barrier. */
long sys_membarrier(const long *arg)
{
    static uint32_t registered;
    const uint32_t private =
        MEMBARRIER_CMD_PRIVATE_EXPEDITED | MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE;
    const uint32_t commands = MEMBARRIER_CMD_GLOBAL | MEMBARRIER_CMD_GLOBAL_EXPEDITED |
                              MEMBARRIER_CMD_REGISTER_GLOBAL_EXPEDITED | private | private << 1;
    const uint32_t command = (uint32_t)arg[0];
    if ((uint32_t)arg[1] != 0 || (command & ~commands) != 0 || (command & (command - 1)) != 0) {
        return -EINVAL;
    }
    if (command == MEMBARRIER_CMD_QUERY) {
        return commands;
    }
    registered |= command & private << 1;
    return (command & private) != 0 && (registered & command << 1) == 0 ? -EPERM : 0;
}

long sys_personality(const long *arg)
{
    return (uint32_t)arg[0] == UINT32_MAX || (uint32_t)arg[0] == 0
               ? 0
               : outbox_refuse(REFUSAL_UNSUPPORTED, "a change", EINVAL);
}

long sys_sysinfo(const long *arg)
{
    struct sysinfo *info = memset(POINTER(void, arg[0]), 0, sizeof(*info));
    info->uptime = (BOOT_NS + shm->now_ns) / NS_PER_S;
    info->totalram = SYSTEM_MEMORY;
    info->freeram = (uint64_t)sizes_free_kib() * 1024;
    for (uint32_t i = 0; i < LOAD_AVERAGES; i++) {
        info->loads[i] = shm->load.average[i] << (SI_LOAD_SHIFT - LOAD_SHIFT);
    }
    info->procs = 1;
    info->mem_unit = 1;
    return 0;
}

long sys_uname(const long *arg)
{
    struct utsname *name = POINTER(struct utsname, arg[0]);
    const char *own = shm_hosts_name(&shm->hosts, shm_hosts_own(&shm->hosts));
    memset(name, 0, sizeof(*name));
    memcpy(name->sysname, "Linux", 6);
    memcpy(name->nodename, own, strnlen(own, sizeof(name->nodename) - 1));
    if (shm->has_image || shm->hosts.domain != 0) {
        const char *domain = shm_hosts_domain(&shm->hosts);
        memcpy(name->domainname, domain, strnlen(domain, sizeof(name->domainname) - 1));
    }
    memcpy(name->release, SYSTEM_RELEASE, sizeof(SYSTEM_RELEASE));
    memcpy(name->version, "#1 SMP", 7);
    memcpy(name->machine, ARCH_NAME, sizeof(ARCH_NAME));
    return 0;
}

long sys_times(const long *arg)
{
    if (arg[0] != 0) {
        *POINTER(struct tms, arg[0]) =
            (struct tms){.tms_utime = own_process()->cpu_ns / SYSTEM_TICK_NS,
                         .tms_cutime = own_process()->children_cpu_ns / SYSTEM_TICK_NS};
    }
    return (BOOT_NS + shm->now_ns) / SYSTEM_TICK_NS;
}

long sys_getrusage(const long *arg)
{
    const int64_t cpu_ns[] = {own_process()->children_cpu_ns, own_process()->cpu_ns,
                              thread_self()->cpu_ns};
    const int who = (int)arg[0];
    if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) {
        return -EINVAL;
    }
    const struct timespec used = time_split(cpu_ns[who - RUSAGE_CHILDREN]);
    *POINTER(struct rusage, arg[1]) = (struct rusage){
        .ru_utime = {used.tv_sec, used.tv_nsec / NS_PER_US},
        .ru_maxrss = who == RUSAGE_SELF ? sizes_peak_of(process_self()).resident_kib : 0};
    return 0;
}
