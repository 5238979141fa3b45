/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Memory mappings of files. squall holds a mapped file of the node in a memfd
 * (sim/host/fs/fs_map.c), and the program maps that. The host's kernel therefore follows munmap(2),
 * mremap(2) and fork(2), and /proc/self/maps tells which file an address belongs to. An unchanged
 * file of a container's image is mapped from its pack in the same way. */
#include "sim/process/preload/core/advice.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/mappings.h"
#include "sim/process/preload/core/memfd.h"
#include "sim/process/preload/core/sensitive.h"
#include "sim/process/preload/core/stores.h"
#include "sim/process/preload/fs/file.h"

#include <fcntl.h>

/* The result of the thread's latest FS_MAP. */
static struct fs_mapped last_mapped(void)
{
    struct fs_mapped mapped;
    memcpy(&mapped, file_data(), sizeof(mapped));
    return mapped;
}

long file_open_mapped(const struct fs_call *call, int access, int64_t *offset)
{
    SHM_ASSERT(call->op == FS_MAP);
    const long memory = file_call(call);
    if (memory < 0) {
        return memory;
    }
    *offset = last_mapped().offset;
    const long file = frozen_reopen(memory, access);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
    }
    return file < 0 ? -ENOMEM : file;
}

long file_map(uint32_t number, uint32_t flags, const long *arg)
{
    SHM_ASSERT(!fs_is_root(number));
    const struct fs_call call = {.op = FS_MAP,
                                 .file = number,
                                 .flags = (uint32_t)arg[3],
                                 .mode = (uint32_t)arg[2],
                                 .offset = arg[5],
                                 .size = arg[1]};
    const bool stores = fs_map_may_store(&call) && (flags & O_ACCMODE) == O_RDWR;
    int64_t start = 0;
    const long file = file_open_mapped(&call, stores ? O_RDWR : O_RDONLY, &start);
    if (file < 0) {
        return file;
    }
    const struct fs_mapped mapped = last_mapped();
    const long offset = (long)((uint64_t)start + (uint64_t)arg[5]);
    sensitive_file_start = start;
    const long address =
        memory_map(SPACE_PROGRAM, (const long[]){arg[0], arg[1], arg[2], arg[3], file, offset});
    sensitive_file_start = 0;
    REAL(SYS_close, file);
    shm->memory_use.shared_bytes += address >= 0 && mapped.is_in_memory ? (uint64_t)arg[1] : 0;
    const long record = mapped.stores >= 0 ? frozen_reopen(mapped.stores, O_RDWR) : -1;
    if (record >= 0) {
        stores_guard((const long[]){address, arg[1], arg[2], arg[3], -1, offset}, record);
        REAL(SYS_close, record);
    }
    return address;
}

static long map_on_host(const long *arg)
{
    const long sealed = memfd_reopen_sealed(arg);
    syscall_uncounted();
    const bool is_own = sealed < 0 && space_is_linker_cache(arg) && linker_is_caller();
    const long address = memory_map(
        is_own ? SPACE_OWN : SPACE_PROGRAM,
        (const long[]){arg[0], arg[1], arg[2], arg[3], sealed < 0 ? arg[4] : sealed, arg[5]});
    if (sealed >= 0) {
        REAL(SYS_close, sealed);
    }
    const bool may_be_memfd = (arg[3] & MAP_ANONYMOUS) == 0 && shm->memory_use.memfd_count > 0;
    shm->memory_use.shared_bytes += address >= 0 && may_be_memfd ? (uint64_t)arg[1] : 0;
    return address;
}

long sys_mmap(const long *arg)
{
    struct shm_description *description = (arg[3] & MAP_ANONYMOUS) == 0 ? fd_get(arg[4]) : NULL;
    if (description == NULL) {
        return map_on_host(arg);
    }
    if (description->kind == FD_ZERO) {
        return memory_map(SPACE_PROGRAM,
                          (const long[]){arg[0], arg[1], arg[2], arg[3] | MAP_ANONYMOUS, -1, 0});
    }
    if (description->kind == FD_DISK) {
        return file_map(description->object, description->flags, arg);
    }
    if (fd_ops_of(description)->map != NULL) {
        return fd_ops_of(description)->map(description, arg);
    }
    const uint32_t access = description->flags & O_ACCMODE;
    const bool stores = (arg[3] & MAP_TYPE) != MAP_PRIVATE && (arg[2] & PROT_WRITE) != 0;
    return arg[1] == 0 || arg[5] % SHM_PAGE != 0                  ? -EINVAL
           : access == O_WRONLY || (stores && access == O_RDONLY) ? -EACCES
                                                                  : -ENODEV;
}

/* Finds the first mapped file of the node in a range. */
static bool find_synced(uint64_t start, uint64_t end, struct mapping *mapping)
{
    stores_merge(start, end);
    return mappings_find_shared(start, mapping) && mapping->start < end;
}

static long read_byte(const long *arg)
{
    return *POINTER(const volatile uint8_t, arg[0]) & 0;
}

/* The last page tells whether a part reaches beyond the end of its file. */
static long populate(const struct mapping *part, int protection)
{
    if ((part->protection & protection) == 0) {
        return -EINVAL;
    }
    return part->is_anonymous || trap_guarded(read_byte, (const long[]){(long)part->end - 1}) == 0
               ? 0
               : -EFAULT;
}

/* MADV_REMOVE needs a mapping that can become writable. Older kernels demand that it is. */
static long remove_on_host(const struct mapping *part, bool only_checks)
{
    const long start = (long)part->start;
    const long size = (long)(part->end - part->start);
    if (!part->is_shared || REAL(SYS_mprotect, start, size, part->protection | PROT_WRITE) != 0) {
        return part->is_anonymous ? -EINVAL : -EACCES;
    }
    const long result = only_checks ? 0 : REAL(SYS_madvise, start, size, MADV_REMOVE);
    REAL(SYS_mprotect, start, size, part->protection);
    return result;
}

static long remove_pages(const struct mapping *part)
{
    const struct fs_call call = {.op = FS_MAP_PUNCH,
                                 .inode = part->inode,
                                 .offset = (int64_t)part->offset,
                                 .size = (int64_t)(part->end - part->start)};
    long result = -ENOENT;
    if (part->inode != 0) {
        result = remove_on_host(part, true);
        result = result != 0 ? result : file_call(&call);
    }
    return result != -ENOENT ? result : remove_on_host(part, false);
}

/* As in Linux, the advice also applies to the mappings behind a gap. */
long sys_madvise(const long *arg)
{
    const int advice = (int)arg[2];
    const uint64_t end = (uint64_t)arg[0] + page_end((uint64_t)arg[1]);
    struct mapping part;
    long result = 0;
    syscall_uncounted();
    if (advice_handle(arg, &result)) {
        return result;
    }
    for (uint64_t at = (uint64_t)arg[0]; at < end; at = part.end) {
        stores_open(at, end);
        if (!mappings_find(at, &part) || part.start >= end) {
            return -ENOMEM;
        }
        result = part.start > at ? -ENOMEM : result;
        at = at > part.start ? at : part.start;
        part.offset += at - part.start;
        part.start = at;
        part.end = part.end < end ? part.end : end;
        const long error = advice == MADV_REMOVE           ? remove_pages(&part)
                           : advice == MADV_POPULATE_READ  ? populate(&part, PROT_READ)
                           : advice == MADV_POPULATE_WRITE ? populate(&part, PROT_WRITE)
                                                           : -EINVAL;
        if (error != 0) {
            return error;
        }
    }
    return result;
}

/* The host's kernel checks the arguments. As in Linux, MS_ASYNC has no effect. */
long sys_msync(const long *arg)
{
    const uint64_t end = (uint64_t)arg[0] + (uint64_t)arg[1];
    struct mapping mapping;
    long error = REAL(SYS_msync, arg[0], arg[1], arg[2]);
    for (uint64_t at = (uint64_t)arg[0];
         error == 0 && (arg[2] & MS_SYNC) != 0 && at < end && find_synced(at, end, &mapping);
         at = mapping.end) {
        at = at > mapping.start ? at : mapping.start;
        error = file_call(
            &(struct fs_call){.op = FS_MAP_SYNC,
                              .inode = mapping.inode,
                              .offset = (int64_t)(mapping.offset + at - mapping.start),
                              .size = (int64_t)((end < mapping.end ? end : mapping.end) - at)});
    }
    return error;
}
