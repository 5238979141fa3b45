/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/loader/prefault.h"

#include "sim/process/arch/call.h"
#include "sim/process/shm/shm_layout.h"

#include <linux/mman.h>
#include <stdint.h>

#define HUGE_BYTES    (2L << 20)
#define POPULATED_MAX (1L << 20)
#define CHUNK_MIN     (64L << 10)
#define HEAP_STEP_MAX (256L << 10) /* a larger step is one allocation, which may stay unused */

static void populate(long start, long size)
{
    REAL(SYS_madvise, start, size, MADV_POPULATE_WRITE);
}

/* The advice keeps the mapping from merging with its neighbors, which /proc/PID/maps shows. A
 * kernel without huge pages therefore gets other advice with that effect. */
static void use_huge_pages(long start, long size)
{
    if (REAL(SYS_madvise, start, size, MADV_HUGEPAGE) != 0) {
        REAL(SYS_madvise, start, size, MADV_DONTDUMP);
    }
}

/* Allocators map chunks of one size, and fill them from the start. A chunk is populated if the
 * program has filled the previous one. The last eighth is left out, so that it can show this. */
static void populate_chunk(long start, long size)
{
    static long probes[POPULATED_MAX / CHUNK_MIN + 1];
    long *probe = &probes[size / CHUNK_MIN];
    const long populated = size - size / 8;
    uint8_t state = 0;
    if (*probe != 0 && REAL(SYS_mincore, *probe, PAGE_BYTES, ARG(&state)) == 0 && state % 2 != 0) {
        populate(start, populated);
    }
    *probe = start + populated;
}

void prefault_mapping(const long *arg)
{
    const long start = arg[0];
    const long size = arg[1];
    const bool is_anonymous = (arg[3] & MAP_ANONYMOUS) != 0;
    if ((arg[3] & MAP_TYPE) != MAP_PRIVATE || (arg[3] & (MAP_GROWSDOWN | MAP_STACK)) != 0 ||
        (arg[2] & PROT_WRITE) == 0) {
        return;
    }
    /* Go and the JVM commit their heaps like this. Other large mappings are often sparse. */
    if (is_anonymous && (arg[3] & MAP_FIXED) != 0 && (start | size) % HUGE_BYTES == 0) {
        use_huge_pages(start, size);
    }
    if (size > POPULATED_MAX) {
        return;
    }
    const bool is_relocated = !is_anonymous && (arg[3] & MAP_DENYWRITE) != 0;
    const bool is_heap = is_anonymous && start > HEAP_ADDRESS && start < HEAP_END;
    if (is_relocated || (is_heap && size <= HEAP_STEP_MAX)) {
        populate(start, size);
    } else if (is_anonymous && size % CHUNK_MIN == 0) {
        populate_chunk(start, size);
    }
}
