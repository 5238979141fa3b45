/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * For LD_PRELOAD: imitates a kernel with pages of PAGE_BYTES, as arm64 may have. sysconf reports
 * that size, and memory calls in the range of the node heaps fail unless they are aligned to it. */
#include <dlfcn.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifndef PAGE_BYTES
#define PAGE_BYTES 65536
#endif

#define LOAD(member, byte)                                                                         \
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member) + (byte))
#define JUMP(test, value, yes, no) BPF_JUMP(BPF_JMP | (test) | BPF_K, value, yes, no)

long sysconf(int name)
{
    long (*real)(int) = NULL;
    void *symbol = dlsym(RTLD_NEXT, "sysconf");
    memcpy(&real, &symbol, sizeof(real));
    return name == _SC_PAGESIZE ? PAGE_BYTES : real(name);
}

__attribute__((constructor)) static void refuse_unaligned_calls(void)
{
    struct sock_filter filter[] = {
        LOAD(nr, 0),
        JUMP(BPF_JEQ, SYS_mmap, 1, 0),
        JUMP(BPF_JEQ, SYS_munmap, 0, 6),
        LOAD(args[0], 4), /* the upper half of the address */
        JUMP(BPF_JGE, 0x100, 0, 4),
        JUMP(BPF_JGE, 0x5100, 3, 0),
        LOAD(args[0], 0),
        JUMP(BPF_JSET, PAGE_BYTES - 1, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EINVAL),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog program = {sizeof(filter) / sizeof(filter[0]), filter};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) {
        _exit(125);
    }
}
