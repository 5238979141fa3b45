/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The system calls that change the address space. loader/space.h chooses the addresses. These calls
 * take no virtual time, and do not count toward the end of a thread's turn. Under a memory fault
 * (shm_memory.h) they are dispatched like other calls, because they can fail or end the caller. */
#include "sim/process/preload/core/advice.h"
#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/mappings.h"
#include "sim/process/preload/core/pause.h"
#include "sim/process/preload/core/sensitive.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/stores.h"

#include <sys/mman.h>
#include <sys/resource.h>

/* ---------------------------------------------------------------------------- committed memory */

static bool is_limited(void)
{
    return shm_memory_is_limited(&shm->memory_use) && own_process()->memory.is_counted;
}

/* The bytes that the caller may commit before an allocation fails. */
static uint64_t room_bytes(void)
{
    const struct shm_memory *memory = &shm->memory_use;
    if (memory->fail_bytes == 0 || !own_process()->memory.is_counted) {
        return UINT64_MAX;
    }
    return memory->fail_bytes > memory->committed_bytes
               ? memory->fail_bytes - memory->committed_bytes
               : 0;
}

static void report(const struct shm_memory_event *event)
{
    outbox_add(&(struct shm_record){.kind = RECORD_MEMORY, .size = sizeof(*event)}, event);
}

static void count_failure(uint64_t bytes)
{
    struct shm_process *process = own_process();
    shm->memory_use.allocations++;
    shm->memory_use.exceeded++;
    private_self()->is_uncounted = false; /* virtual time must advance in a loop that retries */
    if (!process->memory.has_failed) {
        struct shm_memory_event event = {.bytes = bytes, .pid = process->pid};
        memcpy(event.name, process->name, sizeof(event.name));
        process->memory.has_failed = true;
        report(&event);
    }
}

/* Call it after the node's committed memory has grown. */
static void count_allocation(void)
{
    struct shm_memory_event event;
    if (!is_limited()) {
        return;
    }
    shm->memory_use.allocations++;
    shm->memory_use.exceeded += shm_memory_is_exhausted(&shm->memory_use);
    while (shm_memory_is_exhausted(&shm->memory_use) && shm_memory_kill(shm, &event)) {
        report(&event);
    }
}

void memory_begin(void)
{
    struct shm_process *process = own_process();
    if (process->pid == shm->main_pid && process->fatal_signal == 0) {
        process->memory.is_counted = true;
    }
    process->memory.is_borrowing = false;
    process->memory.original_pid = 0;
    process->memory.peak_bytes = 0;
    process->memory.peak_private_kib = 0;
    RESIDENT->space.asked_bytes = 0;
    shm_memory_set(shm, process_self(), RESIDENT->space.committed.bytes);
    count_allocation();
}

bool memory_may_fork(void)
{
    const uint64_t bytes = RESIDENT->space.committed.bytes;
    const bool fits = bytes <= room_bytes();
    if (!fits) {
        count_failure(bytes);
    }
    return fits;
}

void memory_fork(uint32_t child, bool shares_memory)
{
    shm->process[child].memory = (struct shm_process_memory){
        .is_counted = own_process()->memory.is_counted, .is_borrowing = shares_memory};
    if (!shares_memory) {
        stores_fork();
        shm_memory_set(shm, child, RESIDENT->space.committed.bytes);
        count_allocation();
    }
}

/* -------------------------------------------------------------------------------- system calls */

static struct space *begin_call(void)
{
    struct space *space = &RESIDENT->space;
    sizes_keep_peak();
    space->room_bytes = room_bytes();
    space->limit_bytes = own_process()->limit[RLIMIT_AS].soft;
    return space;
}

/* The kernel enforces RLIMIT_DATA, which the program may have set below the host's value. */
static bool has_own_data_limit(void)
{
    const uint64_t own = own_process()->limit[RLIMIT_DATA].soft;
    struct shm_limit real = {0, 0};
    return own != RLIM_INFINITY && REAL(SYS_getrlimit, RLIMIT_DATA, ARG(&real)) == 0 &&
           real.soft == own;
}

/* An inaccessible mapping does not count as data, so only the host can refuse it. */
static bool has_address_space(uint64_t bytes)
{
    const long address = REAL(SYS_mmap, 0, (long)bytes, PROT_NONE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    return address >= 0 && REAL(SYS_munmap, address, (long)bytes) == 0;
}

static long end_call(long result)
{
    struct space *space = &RESIDENT->space;
    if (space->refused_bytes != 0 &&
        !(has_own_data_limit() && has_address_space(space->refused_bytes))) {
        host_checked(-ENOMEM);
    }
    const uint64_t asked_bytes = space->asked_bytes;
    space->refused_bytes = space->asked_bytes = 0;
    shm_memory_set(shm, process_self(), space->committed.bytes);
    if (asked_bytes > space->room_bytes) {
        count_failure(asked_bytes);
    } else if (asked_bytes > 0) {
        count_allocation();
    }
    return result;
}

/* True if the program would replace squall's mappings. */
static bool is_own(long address, long size)
{
    return (uint64_t)address < OWN_END && (uint64_t)size <= USER_END && address + size > OWN_START;
}

long memory_map(enum space_part part, const long *arg)
{
    if ((arg[3] & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0 && is_own(arg[0], arg[1])) {
        return (arg[3] & MAP_FIXED_NOREPLACE) != 0 ? -EEXIST : -ENOMEM;
    }
    const long replaced_bytes = (arg[3] & MAP_FIXED) != 0 ? arg[1] : 0;
    sizes_check_excess((uint64_t)replaced_bytes);
    code_forget(arg[0], replaced_bytes);
    const long address = end_call(stores_map(begin_call(), part, arg));
    if (address >= 0) {
        const long mapped[] = {address, arg[1], arg[2], arg[3], arg[4], arg[5]};
        sensitive_replace(mapped);
        code_on_map(mapped);
    }
    const bool is_shared = address >= 0 && (arg[3] & MAP_TYPE) != MAP_PRIVATE;
    if (is_shared && (arg[3] & MAP_ANONYMOUS) != 0 && part == SPACE_PROGRAM) {
        shm->memory_use.shared_bytes += (uint64_t)arg[1];
    }
    if (is_shared && (arg[2] & PROT_WRITE) != 0) {
        pause_on_shared((uint64_t)address, (uint64_t)arg[1]);
    }
    /* Memory without access is only reserved, and becomes writable later. */
    if (is_shared && ((arg[2] & PROT_WRITE) != 0 || arg[2] == PROT_NONE)) {
        shm->compute.process[process_self()].shares_locks |= part == SPACE_PROGRAM;
    }
    return address;
}

uint64_t memory_map_own(uint64_t size)
{
    const long address = space_map(
        &RESIDENT->space, SPACE_OWN,
        (const long[]){0, (long)size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0});
    return address > 0 ? (uint64_t)address : 0;
}

bool memory_overwrite(void *address, const void *data, size_t size, long protection)
{
    const long page = ARG(address) & -PAGE_BYTES;
    SHM_ASSERT(ARG(address) + (long)size <= page + PAGE_BYTES);
    if (REAL(SYS_mprotect, page, PAGE_BYTES, PROT_READ | PROT_WRITE) != 0) {
        return false;
    }
    memcpy(address, data, size);
    if ((protection & PROT_EXEC) != 0) {
        arch_publish_code(address, size);
    }
    if (REAL(SYS_mprotect, page, PAGE_BYTES, protection) != 0) {
        shm->host_errno = EACCES; /* the host forbids executing changed code */
    }
    return true;
}

long sys_munmap(const long *arg)
{
    sizes_check_excess((uint64_t)arg[1]);
    code_forget(arg[0], arg[1]);
    return end_call(stores_unmap(begin_call(), arg));
}

long sys_mprotect(const long *arg)
{
    code_forget(arg[0], arg[1]);
    return end_call(stores_protect(begin_call(), arg));
}

/* Sets the address to 0 if it is in a private, writable mapping. */
static bool find_private(const struct mapping *mapping, void *context)
{
    uint64_t *address = context;
    if (*address >= mapping->end) {
        return true;
    }
    if (*address >= mapping->start && (mapping->protection & PROT_WRITE) != 0 &&
        !mapping->is_shared) {
        *address = 0;
    }
    return false;
}

static bool commits_too_much(const long *arg)
{
    uint64_t address = (uint64_t)arg[0];
    if (arg[2] <= arg[1] || (uint64_t)arg[2] - (uint64_t)arg[1] <= SPACE_COMMIT_BYTES) {
        return false;
    }
    mappings_visit(process_self(), find_private, &address);
    return address == 0;
}

/* The real mappings behind a range, as far as each continues the previous one. Whether the host
 * merges such neighbors depends on its version. */
struct pieces {
    struct space_range range;
    struct space_range last;
    struct mapping first;
    uint64_t file;
};

static bool add_piece(const struct mapping *mapping, void *context)
{
    struct pieces *pieces = context;
    const struct mapping *first = &pieces->first;
    if (mapping->end <= pieces->range.start) {
        return true;
    }
    if (first->end == 0) {
        pieces->first = *mapping;
        pieces->file = mappings_file(mapping);
    }
    if (mapping->start > pieces->last.end || mapping->protection != first->protection ||
        mapping->is_shared != first->is_shared || mappings_file(mapping) != pieces->file ||
        (!mapping->is_anonymous &&
         mapping->offset - first->offset != mapping->start - first->start)) {
        return false;
    }
    pieces->last = (struct space_range){pieces->last.end, mapping->end};
    return mapping->end < pieces->range.end;
}

/* The offset of the last piece; -1: pieces do not cover the range. */
static long find_last_piece(long address, long size)
{
    const uint64_t start = (uint64_t)address;
    struct pieces pieces = {.range = {start, start + (uint64_t)size}, .last = {start, start}};
    stores_merge(start, pieces.range.end);
    mappings_visit(process_self(), add_piece, &pieces);
    return pieces.last.end >= pieces.range.end ? (long)(pieces.last.start - start) : -1;
}

/* The address to which mremap(2) would move a mapping. */
static long find_target(long size)
{
    struct space *space = begin_call();
    space->limit_bytes = UINT64_MAX;
    const long address =
        space_map(space, SPACE_PROGRAM,
                  (const long[]){0, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0});
    if (address >= 0) {
        space_unmap(space, (const long[]){address, size});
    }
    return address;
}

/* Before Linux 5.13, MREMAP_DONTUNMAP takes only anonymous memory. An old size of 0 does the same
 * for a shared mapping. */
static long remap(const long *arg)
{
    struct mapping mapping;
    if ((arg[3] & MREMAP_DONTUNMAP) != 0 && mappings_find((uint64_t)arg[0], &mapping) &&
        !mapping.is_anonymous) {
        return mapping.is_shared
                   ? stores_remap(begin_call(), (const long[]){arg[0], 0, arg[2],
                                                               arg[3] & ~MREMAP_DONTUNMAP, arg[4]})
                   : outbox_refuse(REFUSAL_UNSUPPORTED,
                                   "MREMAP_DONTUNMAP of a private file mapping", EINVAL);
    }
    return stores_remap(begin_call(), arg);
}

/* mremap(2) takes one mapping, but prefault.h and snapshots keep Linux from merging neighbors.
 * Equal advice does not merge them once both have pages. The last piece moves first, because its
 * growth may fail. */
static long remap_pieces(const long *arg)
{
    const long kept = (long)page_end((uint64_t)(arg[1] < arg[2] ? arg[1] : arg[2]));
    long at = find_last_piece(arg[0], kept);
    if (at <= 0) {
        return at < 0 ? -EFAULT : remap(arg);
    }
    if ((arg[3] & ~MREMAP_MAYMOVE) == 0) {
        const long result = remap((const long[]){arg[0] + at, arg[1] - at, arg[2] - at, 0, 0});
        if (result >= 0 || arg[3] == 0) {
            return result >= 0 ? arg[0] : result;
        }
    }
    const long target = (arg[3] & MREMAP_FIXED) != 0 ? arg[4] : find_target(arg[2]);
    const long flags = arg[3] | MREMAP_FIXED;
    long result =
        target < 0
            ? target
            : remap((const long[]){arg[0] + at, arg[1] - at, arg[2] - at, flags, target + at});
    const uint64_t asked_bytes = RESIDENT->space.asked_bytes; /* only the last piece grows */
    while (result >= 0 && at > 0) {
        const long end = at;
        at = find_last_piece(arg[0], end);
        result = at < 0
                     ? -EFAULT
                     : remap((const long[]){arg[0] + at, end - at, end - at, flags, target + at});
    }
    RESIDENT->space.asked_bytes = asked_bytes;
    return result;
}

/* Sets the address to 0 if it is in shared memory that is no file of the node. */
static bool find_shared(const struct mapping *mapping, void *context)
{
    uint64_t *address = context;
    if (*address >= mapping->end) {
        return true;
    }
    *address = mapping->is_shared && mapping->inode == 0 ? 0 : *address;
    return false;
}

/* A snapshot saves only the mapped part of shared memory. */
static bool depends_on_fork(const long *arg, long result)
{
    uint64_t address = (uint64_t)result;
    if (result > 0 && arg[2] > arg[1]) {
        mappings_visit(process_self(), find_shared, &address);
    }
    return address == 0;
}

long sys_mremap(const long *arg)
{
    if (((arg[3] & MREMAP_FIXED) != 0 && is_own(arg[4], arg[2])) || commits_too_much(arg)) {
        return -ENOMEM;
    }
    const long error = space_check_remap(&RESIDENT->space, arg);
    if (error != 0) {
        return error;
    }
    sizes_check_excess(arg[2] < arg[1] ? (uint64_t)arg[1] - (uint64_t)arg[2] : 0);
    code_forget(arg[0], arg[1]);
    code_forget(arg[4], (arg[3] & MREMAP_FIXED) != 0 ? arg[2] : 0);
    /* The host must not see a move of several mappings. From Linux 6.17 on, it would succeed. Older
     * versions unmap the target before they fail. */
    long address =
        (arg[3] & (MREMAP_FIXED | MREMAP_DONTUNMAP)) != 0 && arg[1] != 0 ? -EFAULT : remap(arg);
    if (address == -EFAULT) {
        address = remap_pieces(arg);
    }
    end_call(address);
    /* The host error ends the twin, and squall repeats the run without a fork. */
    if (shm->frozen.twin_pid != 0 && depends_on_fork(arg, address)) {
        shm->host_errno = EFAULT;
    }
    return address;
}

long sys_brk(const long *arg)
{
    const uint64_t end = RESIDENT->space.heap_end;
    sizes_check_excess(arg[0] != 0 && (uint64_t)arg[0] < end ? end - (uint64_t)arg[0] : 0);
    return end_call(space_break(begin_call(), arg));
}

static long check_lock_limit(uint64_t bytes)
{
    const uint64_t limit = own_process()->limit[RLIMIT_MEMLOCK].soft;
    return limit == 0 ? -EPERM : bytes > limit ? -ENOMEM : 0;
}

/* Also mlock2(2) and munlock(2). MS_ASYNC only tests that the whole range is mapped. */
long sys_mlock(const long *arg)
{
    const long start = arg[0] & -PAGE_BYTES;
    const uint64_t bytes = page_end((uint64_t)arg[1] + (uint64_t)(arg[0] - start));
    if (shm->call == SYS_mlock2 && ((uint32_t)arg[2] & ~(uint32_t)MLOCK_ONFAULT) != 0) {
        return -EINVAL;
    }
    const long error = shm->call == SYS_munlock ? 0 : check_lock_limit(bytes);
    return error != 0 ? error : REAL(SYS_msync, start, (long)bytes, MS_ASYNC);
}

long sys_mlockall(const long *arg)
{
    const int flags = (int)arg[0] & ~MCL_ONFAULT;
    if (flags == 0 || (flags & ~(MCL_CURRENT | MCL_FUTURE)) != 0) {
        return -EINVAL;
    }
    return check_lock_limit((flags & MCL_CURRENT) != 0 ? RESIDENT->space.committed.bytes : 0);
}

bool memory_handle(long number, const long *arg, long *result)
{
    if (number == SYS_madvise) {
        const int advice = (int)arg[2];
        if (advice == MADV_DONTNEED || advice == MADV_FREE) {
            sizes_check_excess((uint64_t)arg[1]);
        }
        return advice_handle(arg, result);
    }
    /* That flag may be refused, and a report needs the dispatcher. */
    if (is_limited() || (number == SYS_mremap && (arg[3] & MREMAP_DONTUNMAP) != 0)) {
        return false;
    }
    if (number == SYS_mmap && (arg[3] & MAP_ANONYMOUS) != 0) {
        *result = memory_map(SPACE_PROGRAM, arg);
    } else if (number == SYS_munmap || number == SYS_mremap || number == SYS_brk ||
               number == SYS_mprotect) {
        *result = syscall_handlers[number](arg);
    } else {
        return false;
    }
    return true;
}
