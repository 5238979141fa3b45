/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Docker's profile lists the allowed calls. This filter lists the refused ones that concern
 * addresses, namespaces, tracing and memory placement. */
#include "sim/cli/doctor/container_filter.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define QUERY 0xffffffff /* the argument of personality(2) that changes nothing */
#define NAMESPACES                                                                                 \
    (CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID |  \
     CLONE_NEWNET)

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define FAIL(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define ALLOW       BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
/* Skips `count` instructions unless the test holds. */
#define UNLESS(test, value, count) BPF_JUMP(BPF_JMP | (test) | BPF_K, (uint32_t)(value), 0, count)
#define REFUSE(name)               UNLESS(BPF_JEQ, SYS_##name, 1), FAIL(EPERM)

static bool install(struct sock_filter *code, size_t size)
{
    const struct sock_fprog program = {(unsigned short)(size / sizeof(*code)), code};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

bool container_filter_install(void)
{
    /* clang-format off */
    struct sock_filter code[] = {
        LOAD(nr),
        REFUSE(unshare), REFUSE(setns), REFUSE(mount), REFUSE(umount2), REFUSE(pivot_root),
        REFUSE(open_tree), REFUSE(move_mount), REFUSE(fsopen), REFUSE(fsmount),
        REFUSE(ptrace), REFUSE(process_vm_readv), REFUSE(process_vm_writev), REFUSE(kcmp),
        REFUSE(pidfd_getfd), REFUSE(process_madvise), REFUSE(perf_event_open), REFUSE(bpf),
        REFUSE(userfaultfd), REFUSE(io_uring_setup), REFUSE(keyctl),
        REFUSE(mbind), REFUSE(get_mempolicy), REFUSE(set_mempolicy), REFUSE(move_pages),
        UNLESS(BPF_JEQ, SYS_clone3, 1), FAIL(ENOSYS),
        UNLESS(BPF_JEQ, SYS_clone, 4),
            LOAD(args[0]), UNLESS(BPF_JSET, NAMESPACES, 1), FAIL(EPERM), ALLOW,
        UNLESS(BPF_JEQ, SYS_personality, 4),
            LOAD(args[0]), UNLESS(BPF_JEQ, QUERY, 1), ALLOW, FAIL(EPERM),
        ALLOW,
    };
    /* clang-format on */
    (void)personality(PER_LINUX);
    return install(code, sizeof(code));
}

bool container_filter_refuse(int number, int first)
{
    struct sock_filter code[] = {
        LOAD(nr),      UNLESS(BPF_JEQ, number, 3),
        LOAD(args[0]), UNLESS(BPF_JEQ, first, first < 0 ? 0 : 1),
        FAIL(EPERM),   ALLOW,
    };
    return install(code, sizeof(code));
}
