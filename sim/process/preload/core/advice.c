/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/core/advice.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/shm/syscall_values.h"

/* MADV_FREE leaves it to the host's free memory whether a page keeps its content. The first call
 * only checks the kind of memory. */
static long free_pages(const long *arg)
{
    const long result = REAL(SYS_madvise, arg[0], arg[1], MADV_FREE);
    return result == -EINVAL ? result : REAL(SYS_madvise, arg[0], arg[1], MADV_DONTNEED);
}

bool advice_handle(const long *arg, long *result)
{
    const int advice = (int)arg[2];
    const enum call_class class = flag_class(FLAGS_MADVISE, advice);
    const uint64_t size = page_end((uint64_t)arg[1]);
    /* Linux 6.1 lacks the advice that has no row, so its failure is not reported. */
    if (class == CLASS_REFUSED || arg[0] % PAGE_BYTES != 0 || size < (uint64_t)arg[1] ||
        (uint64_t)arg[0] + size < size) {
        *result = -EINVAL;
    } else if (size == 0) {
        *result = 0;
    } else if (class == CLASS_PASSED) { /* a patched call does not meet the filter */
        *result = REAL(SYS_madvise, arg[0], arg[1], advice);
    } else if (class == CLASS_IGNORED) { /* this only tests that the whole range is mapped */
        *result = REAL(SYS_msync, arg[0], arg[1], MS_ASYNC);
    } else if (advice == MADV_DONTNEED_LOCKED) { /* no page is locked on the host */
        *result = REAL(SYS_madvise, arg[0], arg[1], MADV_DONTNEED);
    } else if (advice == MADV_FREE) {
        *result = free_pages(arg);
    } else {
        return false;
    }
    return true;
}
