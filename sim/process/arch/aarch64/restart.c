/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The filter can pass 16 bits to the handler. The highest selects one of the two errors that lose
 * x0. The others are 1 plus the upper half of an address, or 1 for any other argument. */
#include "sim/process/arch/aarch64/restart.h"

#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define NO_HANDLER    ((uint32_t)-514) /* ERESTARTNOHAND */
#define RESTART_BLOCK ((uint32_t)-516) /* ERESTART_RESTARTBLOCK */
#define IS_BLOCK      0x8000
#define ARGUMENT      offsetof(struct seccomp_data, args)
#define SI_SECCOMP    1

struct sock_filter *restart_add_filter(struct sock_filter *at)
{
    static const struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, ARGUMENT),
        BPF_STMT(BPF_LDX | BPF_IMM, SECCOMP_RET_TRAP + 1),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NO_HANDLER, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RESTART_BLOCK, 0, 6),
        BPF_STMT(BPF_LDX | BPF_IMM, SECCOMP_RET_TRAP + IS_BLOCK + 1),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, ARGUMENT + sizeof(uint32_t)),
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, IS_BLOCK - 1, 0, 1),
        BPF_STMT(BPF_LD | BPF_IMM, 0),
        BPF_STMT(BPF_ALU | BPF_ADD | BPF_X, 0),
        BPF_STMT(BPF_RET | BPF_A, 0),
    };
    return mempcpy(at, code, sizeof(code));
}

void restart_undo(mcontext_t *machine, const siginfo_t *info)
{
    const uint64_t data = (uint64_t)info->si_errno;
    if (info->si_signo != SIGSYS || info->si_code != SI_SECCOMP) {
        return;
    }
    machine->pc = (uintptr_t)info->si_call_addr;
    if (data != 0) {
        machine->regs[0] =
            ((data % IS_BLOCK) - 1) << 32 | (data >= IS_BLOCK ? RESTART_BLOCK : NO_HANDLER);
    }
}
