/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * arch_prctl(2) as in Linux 6.1, on a CPU without AMX and without faults for `cpuid`. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/shm/syscall_values.h"

#ifdef __x86_64__

#define STATE_COMPONENTS 19  /* of XSAVE that Linux 6.1 knows */
#define AVX_STATE        0x7 /* the x87, SSE and AVX registers */

/* libc probes for the options of later versions, so their failure is not reported. */
long sys_arch_prctl(const long *arg)
{
    syscall_uncounted();
    if (flag_class(FLAGS_ARCH_PRCTL, arg[0]) == CLASS_PASSED) { /* of a patched call */
        return REAL(SYS_arch_prctl, arg[0], arg[1]);
    }
    switch ((int)arg[0]) {
    case ARCH_GET_CPUID:
        return 1;
    case ARCH_SET_CPUID:
        return -ENODEV;
    case ARCH_GET_XCOMP_SUPP:
    case ARCH_GET_XCOMP_PERM:
    case ARCH_GET_XCOMP_GUEST_PERM:
        *POINTER(uint64_t, arg[1]) = AVX_STATE;
        return 0;
    case ARCH_REQ_XCOMP_PERM:
    case ARCH_REQ_XCOMP_GUEST_PERM:
        return (uint64_t)arg[1] < STATE_COMPONENTS ? -EOPNOTSUPP : -EINVAL;
    default:
        return -EINVAL;
    }
}

#else

long sys_arch_prctl(const long *)
{
    return -ENOSYS;
}

#endif
