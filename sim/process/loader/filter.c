/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The seccomp(2) filter. It allows the calls of real_syscall and the PASSED rows of
 * syscalls.def. Every other call raises SIGSYS, from any code. A program
 * cannot remove the filter. */
#include "sim/process/shm/syscall_table.h"
#include "sim/process/loader/loader.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#define CODE_MAX (2 * SYSCALL_COUNT + 16)

#define LOAD(field, shift)                                                                         \
    ((struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS,                                        \
                                  (uint32_t)offsetof(struct seccomp_data, field) + (shift)))
/* Skips `count` instructions unless the test holds. */
#define UNLESS(test, value, count)                                                                 \
    ((struct sock_filter)BPF_JUMP(BPF_JMP | (test) | BPF_K, (uint32_t)(value), 0, count))
#define RETURN(action) ((struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action))

static const uint16_t passed[] = {
#define PASSED(name, note) SYS_##name,
#include "sim/process/shm/syscalls.def"
};

static uint16_t build(struct sock_filter *code)
{
    const uint64_t after_stub = (uintptr_t)arch_stub + ARCH_SYSCALL_BYTES;
    struct sock_filter *at = code;
    *at++ = LOAD(instruction_pointer, 0);
    *at++ = UNLESS(BPF_JEQ, after_stub, 3);
    *at++ = LOAD(instruction_pointer, 4);
    *at++ = UNLESS(BPF_JEQ, after_stub >> 32, 1);
    *at++ = RETURN(SECCOMP_RET_ALLOW);
    *at++ = LOAD(arch, 0);
    *at++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCH_AUDIT, 1, 0);
    *at++ = RETURN(SECCOMP_RET_TRAP);
    *at++ = LOAD(nr, 0);
    /* These two count as stores to a mapped file (preload/core/stores.h). */
    *at++ = UNLESS(BPF_JEQ, SYS_madvise, 6);
    *at++ = LOAD(args[2], 0);
    *at++ = UNLESS(BPF_JEQ, MADV_REMOVE, 1);
    *at++ = RETURN(SECCOMP_RET_TRAP);
    *at++ = UNLESS(BPF_JEQ, MADV_POPULATE_WRITE, 1);
    *at++ = RETURN(SECCOMP_RET_TRAP);
    *at++ = LOAD(nr, 0);
    for (size_t i = 0; i < sizeof(passed) / sizeof(passed[0]); i++) {
        *at++ = UNLESS(BPF_JEQ, passed[i], 1);
        *at++ = RETURN(SECCOMP_RET_ALLOW);
    }
    *at++ = RETURN(SECCOMP_RET_TRAP);
    return (uint16_t)(at - code);
}

bool filter_begin(void)
{
    static struct sock_filter code[CODE_MAX];
    const struct sock_fprog program = {build(code), code};
    return REAL(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 &&
           REAL(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, ARG(&program)) == 0;
}
