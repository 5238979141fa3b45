/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports to a debugger, which shm_debug.h explains. */
#include "sim/process/preload/core/kernel.h"

#include <linux/futex.h>

void report_send(struct shm_report report)
{
    struct shm_report *shared = &shm->debug.report;
    uint32_t awaited = TURN_AWAITED;
    if (!shm->debug.wants_reports) {
        return;
    }
    SHM_ASSERT(has_turn() && shared->kind == REPORT_NONE);
    shm->thread[self].thread_pointer = arch_thread_pointer(arch_get_bases());
    shared->slot = report.slot;
    shared->value = report.value;
    __atomic_store_n(&shared->kind, report.kind, __ATOMIC_SEQ_CST);
    __atomic_compare_exchange_n(&shm->squall, &awaited, TURN_AWAY, false, __ATOMIC_SEQ_CST,
                                __ATOMIC_SEQ_CST);
    REAL(SYS_futex, ARG(&shm->squall), FUTEX_WAKE, 1);
    while (__atomic_load_n(&shared->kind, __ATOMIC_SEQ_CST) != REPORT_NONE) {
        REAL(SYS_futex, ARG(&shared->kind), FUTEX_WAIT, report.kind);
    }
}
