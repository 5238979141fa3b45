/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The resident sizes and the free memory that programs see. The host decides which pages are
 * resident, so committed memory stands in for them. The functions record how far that estimate is
 * from the host's figure (struct shm_sizes). */
#ifndef SQUALL_PRELOAD_SIZES_H
#define SQUALL_PRELOAD_SIZES_H

#include <stdint.h>

struct sizes {
    int64_t virtual_kib;
    int64_t resident_kib;
};

struct sizes sizes_of(uint32_t process);
/* The largest sizes since the process started its program. */
struct sizes sizes_peak_of(uint32_t process);
/* Call it before the calling process may release memory. */
void sizes_keep_peak(void);
/* Call it before the calling process releases that much memory, or all of it (UINT64_MAX). It notes
 * a peak above shm_memory.excess_bytes, which squall would miss between its samples. */
void sizes_check_excess(uint64_t released_bytes);
/* Call it when shared memory may have grown by that much. It lets squall take a sample if enough
 * has accumulated. */
void sizes_count_growth(uint64_t bytes);
/* The memory of all processes, up to what the node or its container has. */
int64_t sizes_used_kib(int64_t available_kib);
int64_t sizes_free_kib(void);
/* The part of a new thread's stack that it is unlikely to touch. `tid_address` is that of
 * CLONE_CHILD_CLEARTID. */
uint64_t sizes_spare_stack(uint64_t tid_address);

#endif
