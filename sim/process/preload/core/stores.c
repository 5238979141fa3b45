/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The guards are ordinary memory of the process, so fork(2) copies them and execve(2) clears them.
 * A call that changes mappings first closes the guards in its range, and updates them afterward. */
#include "sim/process/preload/core/stores.h"

#include "sim/host/fs/fs_guard.h"
#include "sim/process/preload/core/kernel.h"

#include <sys/mman.h>
#include <sys/uio.h>

#define SLOT_BYTES (2L << 20) /* of addresses, for one struct fs_stores */
#define EVERYTHING ((struct fs_range){0, UINT64_MAX})

static_assert(sizeof(struct fs_stores) <= SLOT_BYTES, "slots do not overlap");
static_assert(STORES_ADDRESS + (FS_GUARDS * SLOT_BYTES) <= OWN_MAPPINGS_START, "slots fit");

static struct fs_guards guards;

static bool protect(struct fs_range range, int protection)
{
    return REAL(SYS_mprotect, (long)range.start, (long)(range.end - range.start), protection) == 0;
}

static struct fs_range bytes_at(long address, long size)
{
    const uint64_t end = (uint64_t)address + (uint64_t)size;
    return (struct fs_range){(uint64_t)address, end < (uint64_t)address ? UINT64_MAX : end};
}

static struct fs_range pages_at(long address, long size)
{
    return bytes_at(address, (long)page_end((uint64_t)size));
}

/* The guard that contains all of a range, or NULL. */
static const struct fs_guard *guard_around(struct fs_range range)
{
    const struct fs_guard *guard = fs_guard_find(&guards, range);
    return guard != NULL && guard->range.start <= range.start && range.end <= guard->range.end
               ? guard
               : NULL;
}

static long free_slot(void)
{
    bool is_used[FS_GUARDS] = {false};
    long slot = 0;
    SHM_ASSERT(guards.count < FS_GUARDS);
    for (uint32_t i = 0; i < guards.count; i++) {
        is_used[(ARG(guards.guard[i].stores) - STORES_ADDRESS) / SLOT_BYTES] = true;
    }
    while (is_used[slot]) {
        slot++;
    }
    return STORES_ADDRESS + (slot * SLOT_BYTES);
}

/* gdb must be able to step over a store, and to change the mapping. */
void stores_guard(const long *arg, long file)
{
    if (guards.count == FS_GUARDS || shm->debug.avoids_patches) {
        return;
    }
    const long slot = free_slot();
    guards.protect = protect;
    if (REAL(SYS_mmap, slot, sizeof(struct fs_stores), PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_FIXED, file, 0) != slot) {
        return;
    }
    if (arg[0] < 0) { /* squall has counted the mapping, but the call has failed */
        POINTER(struct fs_stores, slot)->unguarded--;
    } else {
        fs_guard_add(
            &guards,
            (struct fs_guard){.range = pages_at(arg[0], arg[1]),
                              .offset = (uint64_t)arg[5],
                              .stores = POINTER(struct fs_stores, slot),
                              .protection = (int)arg[2] & (PROT_READ | PROT_WRITE | PROT_EXEC)});
    }
}

bool stores_handle_fault(const siginfo_t *info)
{
    return info->si_signo == SIGSEGV && info->si_code == SEGV_ACCERR &&
           fs_guard_open(&guards, bytes_at(ARG(info->si_addr), 1));
}

static long open_vector(const long *arg)
{
    const struct iovec *parts = POINTER(const struct iovec, arg[1]);
    for (int i = 0; i < (int)arg[2] && i < UIO_MAXIOV; i++) {
        (void)fs_guard_open(&guards, bytes_at(ARG(parts[i].iov_base), (long)parts[i].iov_len));
    }
    return 0;
}

/* A handler's own stores fault like the program's. Apart from the cases below, the host's kernel
 * writes at most a structure or a path to the address in an argument. */
void stores_before_call(long number, const long *arg)
{
    if (guards.count == 0) {
        return;
    }
    fs_guard_renew(&guards);
    if (number == SYS_read || number == SYS_pread64) {
        (void)fs_guard_open(&guards, bytes_at(arg[1], arg[2]));
    } else if (number == SYS_readv || number == SYS_preadv || number == SYS_preadv2) {
        (void)trap_guarded(open_vector, arg);
    } else if (number == SYS_mincore) {
        (void)fs_guard_open(&guards, bytes_at(arg[2], (arg[1] / PAGE_BYTES) + 1));
    } else if (number != SYS_msync && number != SYS_madvise && number != SYS_write &&
               number != SYS_pwrite64) {
        for (int i = 0; i < 6; i++) {
            (void)fs_guard_open(&guards, bytes_at(arg[i], PAGE_BYTES));
        }
    }
}

void stores_reveal(void)
{
    (void)fs_guard_open(&guards, EVERYTHING);
}

void stores_open(uint64_t start, uint64_t end)
{
    (void)fs_guard_open(&guards, (struct fs_range){start, end});
}

void stores_merge(uint64_t start, uint64_t end)
{
    const struct fs_range range = {start, end};
    const struct fs_guard *guard = guard_around(range);
    if (guard == NULL) {
        (void)fs_guard_open(&guards, range);
    } else if (guard->open_bytes < guard->range.end - guard->range.start &&
               end - start > PAGE_BYTES) {
        fs_guard_close(&guards, range);
    }
}

void stores_fork(void)
{
    fs_guard_fork(&guards);
}

void stores_exit(void)
{
    fs_guard_close(&guards, EVERYTHING);
}

/* -------------------------------------------------------------------------- changes of mappings */

static void close_range_of(struct fs_range range)
{
    if (fs_guard_find(&guards, range) != NULL) {
        fs_guard_close(&guards, range);
    }
}

/* Drops the guards of a closed range if a call has replaced it. Returns the call's result. */
static long forget(struct fs_range range, long result)
{
    struct fs_guard part;
    while (result >= 0 && fs_guard_take(&guards, range, &part)) {
    }
    return result;
}

long stores_map(struct space *space, enum space_part part, const long *arg)
{
    const struct fs_range range = pages_at(arg[0], (arg[3] & MAP_FIXED) != 0 ? arg[1] : 0);
    close_range_of(range);
    return forget(range, space_map(space, part, arg));
}

long stores_unmap(struct space *space, const long *arg)
{
    const struct fs_range range = pages_at(arg[0], arg[1]);
    close_range_of(range);
    return forget(range, space_unmap(space, arg));
}

long stores_protect(struct space *space, const long *arg)
{
    struct fs_range range = pages_at(arg[0], arg[1]);
    struct fs_guard part;
    close_range_of(range);
    const long result = space_protect(space, arg);
    if (result != 0 && fs_guard_find(&guards, range) != NULL) { /* it may have changed a part */
        fs_guard_abandon(&guards, range);
        return space_protect(space, arg);
    }
    for (; fs_guard_take(&guards, range, &part); range.start = part.range.end) {
        part.protection = (int)arg[2] & (PROT_READ | PROT_WRITE | PROT_EXEC);
        fs_guard_restore(&guards, part);
    }
    return result;
}

/* An old size of 0 and MREMAP_DONTUNMAP duplicate the mapping. */
long stores_remap(struct space *space, const long *arg)
{
    const struct fs_range old = pages_at(arg[0], arg[1] != 0 ? arg[1] : 1);
    const struct fs_range target = pages_at(arg[4], (arg[3] & MREMAP_FIXED) != 0 ? arg[2] : 0);
    const struct fs_guard *guard = guard_around(old);
    struct fs_guard moved = guard != NULL ? *guard : (struct fs_guard){0};
    if (guard == NULL || (target.start < target.end && target.start < guard->range.end &&
                          guard->range.start < target.end)) {
        moved.stores = NULL;
        fs_guard_abandon(&guards, old);
    }
    close_range_of(old);
    close_range_of(target);
    const long address = forget(target, space_remap(space, arg));
    if (address >= 0 && moved.stores != NULL) {
        if (arg[1] != 0 && (arg[3] & MREMAP_DONTUNMAP) == 0) {
            forget(old, address);
        }
        moved.offset += old.start - moved.range.start;
        moved.range = pages_at(address, arg[2]);
        fs_guard_restore(&guards, moved);
    }
    return address;
}
