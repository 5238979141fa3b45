/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/core/sizes.h"

#include "sim/process/loader/resident.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sysinfo.h"

#include <fcntl.h>
#include <sys/resource.h>

/* The sizes of a process that has committed no memory. They stand for its code and its stack. */
#define VIRTUAL_KIB   65536
#define RESIDENT_KIB  16384
#define KERNEL_KIB    262144 /* that an idle node uses */
#define AVAILABLE_KIB ((SYSTEM_MEMORY / 1024) - KERNEL_KIB)
/* Runtimes read the used memory all the time. It is compared with the host's figure only above this
 * part of what is available, because programs do not react to less. */
#define AMPLE_DIVISOR 4
#define CHECK_NS      (5 * NS_PER_S) /* between two comparisons of an unchanged estimate */

#define RELEASE_BYTES_MIN (128 << 10) /* the least that glibc's malloc returns to the kernel */
#define GROWTH_DIVISOR    8           /* of the limit: the growth between two requested samples */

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

/* glibc keeps a thread's id at the top of its stack, and a guard below it. */
uint64_t sizes_spare_stack(uint64_t tid_address)
{
    const struct space *space = &RESIDENT->space;
    const struct space_range stack = range_at(&space->committed, tid_address);
    const bool has_guard = stack.end != 0 && range_at(&space->reserved, stack.start - 1).end != 0;
    return has_guard ? tid_address - stack.start : 0;
}

/* Whole mebibytes hide the small differences between the libraries of hosts. */
static int64_t rounded_kib(uint64_t bytes)
{
    return (int64_t)(bytes >> 20 << 10);
}

static int64_t private_kib(uint32_t process, uint64_t committed_bytes)
{
    uint64_t spare = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        spare += shm_is_visible(thread) && thread->process == process ? thread->spare_bytes : 0;
    }
    return rounded_kib(committed_bytes > spare ? committed_bytes - spare : 0);
}

struct host_sizes {
    int64_t resident_kib; /* 0: the host does not tell */
    int64_t shared_kib;
};

/* Reads the start of a file in the process's directory of the host's /proc. Returns its size. */
static long read_host_file(uint32_t process, const char *name, char *text, size_t size)
{
    stpcpy(task_real_directory(process, text), name);
    const long file = limits_open(text, O_RDONLY);
    const long done = REAL(SYS_read, file, ARG(text), (long)size);
    REAL(SYS_close, file);
    return done;
}

/* 0: the host does not tell. */
static int64_t read_host_peak_kib(uint32_t process)
{
    static const char label[] = "VmHWM:";
    char text[1024];
    int64_t kib = 0;
    const long size = read_host_file(process, "status", text, sizeof(text));
    long at = 0;
    while (at + (long)sizeof(label) < size && memcmp(text + at, label, sizeof(label) - 1) != 0) {
        at++;
    }
    for (; at + (long)sizeof(label) < size && text[at] != 'k'; at++) {
        kib = text[at] >= '0' && text[at] <= '9' ? (kib * 10) + (text[at] - '0') : kib;
    }
    return kib;
}

static struct host_sizes read_host_sizes(uint32_t process)
{
    char text[128];
    int64_t pages[3] = {0, 0, 0};
    const long size = read_host_file(process, "statm", text, sizeof(text));
    for (long at = 0, column = 0; at < size && column < 3; at++) {
        if (text[at] == ' ') {
            column++;
        } else {
            pages[column] = (pages[column] * 10) + (text[at] - '0');
        }
    }
    return (struct host_sizes){pages[1] * (PAGE_BYTES / 1024), pages[2] * (PAGE_BYTES / 1024)};
}

/* Returns the figure for the program. */
static int64_t choose_kib(int64_t estimate_kib, int64_t host_kib)
{
    const int64_t error_kib =
        estimate_kib > host_kib ? estimate_kib - host_kib : host_kib - estimate_kib;
    shm->sizes.error_kib = error_kib > shm->sizes.error_kib ? error_kib : shm->sizes.error_kib;
    return shm->sizes.are_of_host ? host_kib : estimate_kib;
}

struct sizes sizes_of(uint32_t process)
{
    if (shm->process[process].state != PROCESS_LIVE) {
        return (struct sizes){0, 0};
    }
    const uint64_t bytes = process == process_self() ? RESIDENT->space.committed.bytes
                                                     : shm->process[process].memory.bytes;
    const int64_t estimate_kib = RESIDENT_KIB + private_kib(process, bytes);
    struct shm_size_check *check = &shm->sizes.check[process];
    if (shm->sizes.are_of_host || estimate_kib != check->estimate_kib ||
        shm->now_ns >= check->due_ns) {
        *check = (struct shm_size_check){shm->now_ns + CHECK_NS, estimate_kib,
                                         read_host_sizes(process).resident_kib};
    }
    return (struct sizes){VIRTUAL_KIB + rounded_kib(bytes),
                          choose_kib(estimate_kib, check->host_kib)};
}

void sizes_keep_peak(void)
{
    struct shm_process_memory *memory = &own_process()->memory;
    const uint64_t bytes = RESIDENT->space.committed.bytes;
    if (bytes > memory->peak_bytes) {
        const int64_t kib = private_kib(process_self(), bytes);
        memory->peak_bytes = bytes;
        memory->peak_private_kib = kib > memory->peak_private_kib ? kib : memory->peak_private_kib;
    }
}

void sizes_count_growth(uint64_t bytes)
{
    struct shm_memory *memory = &shm->memory_use;
    if (memory->excess_bytes == 0 || !own_process()->memory.is_counted) {
        return;
    }
    memory->grown_bytes += bytes;
    if (memory->grown_bytes >= memory->limit_bytes / GROWTH_DIVISOR) {
        memory->grown_bytes = 0;
        scheduler_request_sample();
    }
}

/* Each page that a mapping adds to shared memory takes a fault. */
static void count_faults(void)
{
    struct shm_process_memory *memory = &own_process()->memory;
    struct rusage usage = {.ru_minflt = 0};
    REAL(SYS_getrusage, RUSAGE_SELF, ARG(&usage));
    const int64_t faults = usage.ru_minflt - memory->faults;
    memory->faults = usage.ru_minflt;
    sizes_count_growth((uint64_t)faults * PAGE_BYTES);
}

/* The caller reads only its private pages. Shared ones need squall's view of all processes. */
void sizes_check_excess(uint64_t released_bytes)
{
    struct shm_memory *memory = &shm->memory_use;
    if (memory->excess_bytes == 0 || released_bytes < RELEASE_BYTES_MIN) {
        return;
    }
    if (memory->shared_bytes > 0 || memory->memfd_count > 0) {
        count_faults();
    }
    if (own_process()->memory.bytes > memory->excess_bytes) {
        const struct host_sizes host = read_host_sizes(process_self());
        memory->has_excess |= (host.resident_kib - host.shared_kib) * 1024 >
                              (int64_t)(memory->excess_bytes + SHM_OWN_BYTES);
    }
}

struct sizes sizes_peak_of(uint32_t process)
{
    const struct sizes current = sizes_of(process);
    if (shm->process[process].state != PROCESS_LIVE) {
        return current;
    }
    const struct shm_process_memory *memory = &shm->process[process].memory;
    const int64_t virtual_kib = VIRTUAL_KIB + rounded_kib(memory->peak_bytes);
    const int64_t estimate_kib = RESIDENT_KIB + memory->peak_private_kib;
    const bool has_shrunk = estimate_kib > shm->sizes.check[process].estimate_kib;
    return (struct sizes){virtual_kib > current.virtual_kib ? virtual_kib : current.virtual_kib,
                          has_shrunk ? choose_kib(estimate_kib, read_host_peak_kib(process))
                                     : current.resident_kib};
}

/* Only the processes that a memory fault counts use memory. */
static int64_t sum_kib(bool is_of_host)
{
    int64_t kib = RESIDENT_KIB;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const uint64_t bytes = shm->process[i].memory.bytes;
        if (bytes > 0 && is_of_host) {
            const struct host_sizes host = read_host_sizes(i);
            kib += host.resident_kib - host.shared_kib;
        } else if (bytes > 0) {
            kib += private_kib(i, bytes);
        }
    }
    return kib;
}

int64_t sizes_used_kib(int64_t available_kib)
{
    int64_t kib = sum_kib(false);
    kib = kib > available_kib / AMPLE_DIVISOR ? choose_kib(kib, sum_kib(true)) : kib;
    return kib < available_kib ? kib : available_kib;
}

static int64_t within_limit_kib(int64_t kib, uint64_t limit_bytes)
{
    const uint64_t used_bytes = shm->memory_use.committed_bytes;
    const int64_t room_kib = rounded_kib(limit_bytes > used_bytes ? limit_bytes - used_bytes : 0);
    return limit_bytes != 0 && room_kib < kib ? room_kib : kib;
}

int64_t sizes_free_kib(void)
{
    const struct shm_memory *memory = &shm->memory_use;
    int64_t kib = AVAILABLE_KIB - sizes_used_kib(AVAILABLE_KIB);
    kib = within_limit_kib(kib, memory->fail_bytes);
    /* A container's own limit does not show in the machine's free memory. */
    return memory->kill_bytes == memory->limit_bytes ? kib
                                                     : within_limit_kib(kib, memory->kill_bytes);
}
