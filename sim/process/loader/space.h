/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The used addresses of a process (shm_layout.h). The loader and the kernel make every
 * mapping through these functions, and always tell the kernel the address.
 *
 * The space also counts committed memory by the rules of Linux with vm.overcommit_memory=2. A
 * private mapping counts from the time that it is writable until it is unmapped or replaced. Shared
 * mappings, squall's mappings and stacks that grow without a system call do not count.
 *
 * Each function takes the arguments of its system call, and returns the result or -errno. */
#ifndef SQUALL_LOADER_SPACE_H
#define SQUALL_LOADER_SPACE_H

#include "sim/process/shm/shm_base.h"
#include "sim/process/shm/shm_layout.h"

#include <stdint.h>

#define SPACE_RANGES       65536                /* more than Linux's default limit on mappings */
#define SPACE_COMMIT_BYTES (UINT64_C(64) << 30) /* the largest allocation without MAP_NORESERVE */

struct space_range {
    uint64_t start;
    uint64_t end;
};

struct space_set {
    uint64_t bytes;
    uint32_t count;
    struct space_range range[SPACE_RANGES]; /* sorted, with gaps between them */
};

struct space {
    uint64_t heap_end;      /* the break of brk(2) */
    uint64_t limit_bytes;   /* RLIMIT_AS, against which only the program's part counts */
    uint64_t refused_bytes; /* for which the kernel had no memory; the caller clears it */
    uint64_t room_bytes;    /* that a call may commit; it fails with ENOMEM if it needs more */
    uint64_t asked_bytes;   /* that a call has tried to commit; the caller clears it */
    struct space_set used;
    struct space_set committed;
    struct space_set reserved; /* private mappings that have never been writable */
};

/* Where a mapping without an address goes. */
enum space_part {
    SPACE_PROGRAM,
    SPACE_OWN,
};

static inline uint64_t page_end(uint64_t address)
{
    return (address + PAGE_BYTES - 1) & ~(uint64_t)(PAGE_BYTES - 1);
}

/* The memory of `space` must be zeroed. */
void space_init(struct space *space);
long space_map(struct space *space, enum space_part part, const long *arg);
long space_unmap(struct space *space, const long *arg);
long space_protect(struct space *space, const long *arg);
long space_remap(struct space *space, const long *arg);
/* The errors of mremap(2) that depend only on the arguments and on the first page. */
long space_check_remap(const struct space *space, const long *arg);
long space_break(struct space *space, const long *arg);

/* True if glibc's dynamic linker maps ld.so.cache with these arguments. The size of that file
 * depends on all installed libraries, so it belongs in squall's part. */
bool space_is_linker_cache(const long *arg);

#endif
