/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The simulated machine as programs query it: one CPU, fixed memory and disk sizes, and no resource
 * usage. */
#include "preload.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#define MEMORY (UINT64_C(4) << 30)

/* One CPU and one NUMA node. */
long sys_getcpu(const long *arg)
{
    for (int i = 0; i < 2; i++) {
        if (arg[i] != 0) {
            *POINTER(uint32_t, arg[i]) = 0;
        }
    }
    return 0;
}

long sys_affinity(const long *arg)
{
    const size_t size = (size_t)arg[1] < sizeof(long) ? (size_t)arg[1] : sizeof(long);
    memset(POINTER(void, arg[2]), 0, (size_t)arg[1]);
    *POINTER(uint8_t, arg[2]) = 1;
    return (long)size;
}

long sys_sysinfo(const long *arg)
{
    *POINTER(struct sysinfo, arg[0]) = (struct sysinfo){.uptime = shm->now_ns / NS_PER_S,
                                                        .totalram = MEMORY,
                                                        .freeram = MEMORY / 2,
                                                        .procs = 1,
                                                        .mem_unit = 1};
    return 0;
}

long sys_uname(const long *arg)
{
    struct utsname *name = POINTER(struct utsname, arg[0]);
    const char *own = shm->names;
    for (uint32_t i = 0; i < shm->address - shm->first; i++) {
        own += strlen(own) + 1;
    }
    memset(name, 0, sizeof(*name));
    memcpy(name->sysname, "Linux", 6);
    for (size_t i = 0; own[i] != '\0' && i < sizeof(name->nodename) - 1; i++) {
        name->nodename[i] = own[i];
    }
    memcpy(name->release, "6.1.0", 6);
    memcpy(name->version, "#1 SMP", 7);
    memcpy(name->machine, "x86_64", 7);
    return 0;
}

/* CPU time is not simulated, so programs have used none. */
long sys_times(const long *arg)
{
    if (POINTER(struct tms, arg[0]) != NULL) {
        memset(POINTER(void, arg[0]), 0, sizeof(struct tms));
    }
    return time_now() / (NS_PER_S / 100);
}

long sys_getrusage(const long *arg)
{
    memset(POINTER(void, arg[1]), 0, sizeof(struct rusage));
    return 0;
}

/* The kernel's encoding of the nice value 0. */
long sys_getpriority(const long *arg)
{
    (void)arg;
    return 20;
}

long sys_getparam(const long *arg)
{
    POINTER(struct sched_param, arg[1])->sched_priority = 0;
    return 0;
}
