/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/fs/system_cgroup.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/sysinfo.h"
#include "sim/spec/cpu_quota.h"

#define PAGE_BYTES 4096

void system_write_cpu_max(struct system_text *text)
{
    const int64_t quota_ns = shm->compute.quota.ns;
    PUT(text, quota_ns > 0 ? "%" : "max", quota_ns / 1000);
    PUT(text, " %\n", CPU_QUOTA_PERIOD_NS / 1000);
}

void system_write_cpu_stat(struct system_text *text)
{
    const struct shm_quota *quota = &shm->compute.quota;
    PUT(text,
        "usage_usec %\nuser_usec %\nsystem_usec 0\nnr_periods %\nnr_throttled %\nthrottled_usec "
        "%\n",
        quota->used_ns / 1000, quota->used_ns / 1000, quota->periods, quota->throttled_periods,
        quota->throttled_ns / 1000);
}

/* Linux keeps the limit in whole pages. */
void system_write_memory_max(struct system_text *text)
{
    const int64_t bytes = (int64_t)shm->memory_use.limit_bytes;
    PUT(text, bytes > 0 ? "%\n" : "max\n", bytes / PAGE_BYTES * PAGE_BYTES);
}

static int64_t used_bytes(void)
{
    const int64_t limit = (int64_t)shm->memory_use.limit_bytes;
    return sizes_used_kib((limit > 0 && limit < SYSTEM_MEMORY ? limit : SYSTEM_MEMORY) / 1024) *
           1024;
}

void system_write_memory_current(struct system_text *text)
{
    PUT(text, "%\n", used_bytes());
}

void system_write_memory_stat(struct system_text *text)
{
    PUT(text, "anon %\nfile 0\nshmem 0\nactive_file 0\ninactive_file 0\n", used_bytes());
}
