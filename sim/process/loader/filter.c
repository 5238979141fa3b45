/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The seccomp(2) filter. It allows the calls of real_syscall, and the PASSED values of
 * madvise(2) and arch_prctl(2) in syscalls.def. Every other call raises SIGSYS, from any code. A
 * program cannot remove the filter. */
#include "sim/process/arch/aarch64/restart.h"
#include "sim/process/shm/syscall_table.h"
#include "sim/process/shm/syscall_values.h"
#include "sim/process/loader/loader.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

#define CODE_MAX 128

#define LOAD(field, shift)                                                                         \
    ((struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS,                                        \
                                  (uint32_t)offsetof(struct seccomp_data, field) + (shift)))
/* Skips `count` instructions unless the test holds. */
#define UNLESS(test, value, count)                                                                 \
    ((struct sock_filter)BPF_JUMP(BPF_JMP | (test) | BPF_K, (uint32_t)(value), 0, count))
#define RETURN(action) ((struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action))

/* An argument whose PASSED values need no trap. */
struct passed_argument {
    long number;
    uint32_t index;
    enum flag_set set;
};

static struct sock_filter *allow_values(struct sock_filter *at, struct passed_argument argument)
{
    static const struct {
        enum flag_set set;
        uint32_t value;
    } passed[] = {
#define FLAG(set, constant, class, note) FLAG_##class(FLAGS_##set, constant)
#define FLAG_PASSED(set, constant)       {set, constant},
#define FLAG_SIMULATED(set, constant)
#define FLAG_IGNORED(set, constant)
#define FLAG_REFUSED(set, constant)
#include "sim/process/shm/syscalls.def"
    };
    struct sock_filter *test = at++;
    *at++ = LOAD(args, argument.index * (uint32_t)sizeof(uint64_t));
    for (size_t i = 0; i < sizeof(passed) / sizeof(passed[0]); i++) {
        if (passed[i].set == argument.set) {
            *at++ = UNLESS(BPF_JEQ, passed[i].value, 1);
            *at++ = RETURN(SECCOMP_RET_ALLOW);
        }
    }
    *at++ = RETURN(SECCOMP_RET_TRAP);
    *test = UNLESS(BPF_JEQ, argument.number, (uint8_t)(at - test - 1));
    return at;
}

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
#ifdef __aarch64__
    at = restart_add_filter(at);
#endif
    *at++ = LOAD(nr, 0);
    at = allow_values(at, (struct passed_argument){SYS_madvise, 2, FLAGS_MADVISE});
#ifdef __x86_64__
    at = allow_values(at, (struct passed_argument){SYS_arch_prctl, 0, FLAGS_ARCH_PRCTL});
#endif
    *at++ = RETURN(SECCOMP_RET_TRAP);
    SHM_ASSERT(at - code <= CODE_MAX);
    return (uint16_t)(at - code);
}

bool filter_begin(void)
{
    static struct sock_filter code[CODE_MAX];
    const struct sock_fprog program = {build(code), code};
    return REAL(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 &&
           REAL(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, ARG(&program)) == 0;
}
