/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The programs' side of snapshots, which shm_frozen.h explains. */
#include "sim/process/preload/core/kernel.h"

#include <linux/futex.h>
#include <sys/prctl.h>

static void respond(long result)
{
    shm->frozen.result = result;
    __atomic_store_n(&shm->frozen.is_done, 1, __ATOMIC_SEQ_CST);
    REAL(SYS_futex, ARG(&shm->frozen.is_done), FUTEX_WAKE, 1);
}

/* A twin reads the memory of crashed programs, but is only their sibling. Yama allows that access
 * if the program names a common ancestor. Without Yama, the call fails and is not needed. */
void frozen_follow_squall(bool has_twin)
{
    const long squall = RESIDENT->handoff.squall;
    REAL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    if (REAL(SYS_getppid) != squall) {
        loader_fail(START_NO_PARENT);
    }
    if (has_twin) {
        REAL(SYS_prctl, PR_SET_PTRACER, squall);
    }
}

void frozen_serve(void)
{
    struct shm_frozen *frozen = &shm->frozen;
    uint32_t index = frozen->freezing - 1;
    SHM_ASSERT(index <= FROZEN_COPY);
    respond(0);
    for (;;) {
        while (__atomic_exchange_n(&frozen->is_ordered[index], 0, __ATOMIC_SEQ_CST) == 0) {
            REAL(SYS_futex, ARG(&frozen->is_ordered[index]), FUTEX_WAIT, 0);
        }
        const long number = frozen->number;
        if (number == FROZEN_RESUME) {
            respond(0);
            return;
        }
        const long result = REAL(number, frozen->arg[0], frozen->arg[1], frozen->arg[2]);
        if (number == SYS_clone && result == 0) {
            frozen_follow_squall(true);
            index = FROZEN_COPY;
        } else {
            respond(result);
        }
    }
}

long frozen_squall_pid(void)
{
    return shm->frozen.twin_pid != 0 ? shm->frozen.twin_pid : RESIDENT->handoff.squall;
}

long frozen_reopen(long descriptor, int access)
{
    char link[64];
    char *end = append_decimal(stpcpy(link, "/proc/"), (uint64_t)frozen_squall_pid());
    append_decimal(stpcpy(end, "/fd/"), (uint64_t)descriptor);
    return limits_open(link, access);
}
