/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The registers of x86-64 in ptrace(2) and in gdb's remote protocol. */
#include "sim/process/arch/debug.h"

#include "sim/process/arch/x86_64/sensitive.h"

#include <asm/processor-flags.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <ucontext.h>

#define STATUS_REGISTER  6
#define CONTROL_REGISTER 7
#define X87_REGISTERS    8
#define TAG_EMPTY        3U

/* A register in gdb's order. It has `size` bytes, which zeros extend to `width`. */
struct field {
    uint16_t offset;
    uint16_t size;
    uint16_t width;
};

#define GENERAL(name)  offsetof(struct debug_registers, general.name)
#define FLOATING(name) offsetof(struct debug_registers, floating.name)
#define WORD(name)     GENERAL(name), 8, 8
#define HALF(name)     GENERAL(name), 4, 4
#define X87(index)     FLOATING(st_space) + sizeof(uint32_t[4]) * (index), 10, 10

/* clang-format off */
static const struct field fields[] = {
    {WORD(rax)}, {WORD(rbx)}, {WORD(rcx)}, {WORD(rdx)}, {WORD(rsi)}, {WORD(rdi)}, {WORD(rbp)},
    {WORD(rsp)}, {WORD(r8)}, {WORD(r9)}, {WORD(r10)}, {WORD(r11)}, {WORD(r12)}, {WORD(r13)},
    {WORD(r14)}, {WORD(r15)}, {WORD(rip)},
    {HALF(eflags)}, {HALF(cs)}, {HALF(ss)}, {HALF(ds)}, {HALF(es)}, {HALF(fs)}, {HALF(gs)},
    {X87(0)}, {X87(1)}, {X87(2)}, {X87(3)}, {X87(4)}, {X87(5)}, {X87(6)}, {X87(7)},
    {FLOATING(cwd), 2, 4}, {FLOATING(swd), 2, 4}, {FLOATING(ftw), 2, 4},
    {FLOATING(rip) + 4, 4, 4}, {FLOATING(rip), 4, 4},
    {FLOATING(rdp) + 4, 4, 4}, {FLOATING(rdp), 4, 4}, {FLOATING(fop), 2, 4},
    {FLOATING(xmm_space), 256, 256}, {FLOATING(mxcsr), 4, 4},
    {WORD(orig_rax)}, {WORD(fs_base)}, {WORD(gs_base)},
};
/* clang-format on */

bool debug_get(pid_t pid, struct debug_registers *registers)
{
    if (ptrace(PTRACE_GETREGS, pid, NULL, &registers->general) != 0) {
        return false;
    }
    registers->thread_pointer = registers->general.fs_base;
    return ptrace(PTRACE_GETFPREGS, pid, NULL, &registers->floating) == 0;
}

/* Writing the floating-point state marks it as used, which signal frames would show. */
bool debug_set(pid_t pid, const struct debug_registers *registers)
{
    struct debug_registers old;
    return debug_get(pid, &old) && ptrace(PTRACE_SETREGS, pid, NULL, &registers->general) == 0 &&
           (memcmp(&old.floating, &registers->floating, sizeof(old.floating)) == 0 ||
            ptrace(PTRACE_SETFPREGS, pid, NULL, &registers->floating) == 0);
}

/* fxsave has one bit for each x87 register in use. gdb has a tag of two bits. */
void debug_encode(const struct debug_registers *registers, uint8_t *bytes)
{
    struct debug_registers own = *registers;
    own.floating.ftw = 0;
    for (uint32_t i = 0; i < X87_REGISTERS; i++) {
        const bool is_used = (registers->floating.ftw >> i & 1) != 0;
        own.floating.ftw |= (uint16_t)(is_used ? 0 : TAG_EMPTY << 2 * i);
    }
    memset(bytes, 0, DEBUG_REGISTER_BYTES);
    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); bytes += fields[i++].width) {
        memcpy(bytes, (const uint8_t *)&own + fields[i].offset, fields[i].size);
    }
}

void debug_decode(struct debug_registers *registers, const uint8_t *bytes)
{
    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); bytes += fields[i++].width) {
        memcpy((uint8_t *)registers + fields[i].offset, bytes, fields[i].size);
    }
    const uint32_t tags = registers->floating.ftw;
    registers->floating.ftw = 0;
    for (uint32_t i = 0; i < X87_REGISTERS; i++) {
        registers->floating.ftw |= (uint16_t)((tags >> 2 * i & 3) != TAG_EMPTY ? 1U << i : 0);
    }
}

uint64_t debug_instruction_pointer(const struct debug_registers *registers)
{
    return registers->general.rip;
}

void debug_set_instruction_pointer(struct debug_registers *registers, uint64_t address)
{
    registers->general.rip = address;
}

/* Linux hides the trap flag that it sets for ptrace(2). */
bool debug_steps_itself(const struct debug_registers *registers)
{
    return (registers->general.eflags & X86_EFLAGS_TF) != 0;
}

uint64_t debug_stack_pointer(const struct debug_registers *registers)
{
    return registers->general.rsp;
}

uint64_t debug_locate_tls(const struct debug_registers *registers, bool)
{
    return registers->thread_pointer + sizeof(uint64_t);
}

uint64_t debug_breakpoint_address(const struct debug_registers *registers, const siginfo_t *info)
{
    return info->si_code == SI_KERNEL ? registers->general.rip - 1 : 0;
}

/* The length of syscall, or of an instruction that is emulated; 0: it is neither. */
static uint32_t special_bytes(const uint8_t *code)
{
    const uint32_t prefixes = x86_prefix_bytes(code);
    if (x86_was_random(code + prefixes)) {
        return prefixes + 3;
    }
    if (x86_query_bytes(code) != 0) {
        return x86_query_bytes(code);
    }
    return code[0] != 0x0f                      ? 0
           : code[1] == 0x05 || code[1] == 0x31 ? 2
           : code[1] == 0x01 && code[2] == 0xf9 ? 3
                                                : 0;
}

struct debug_return debug_skip(const struct debug_registers *registers, const uint8_t *code)
{
    const struct user_regs_struct *general = &registers->general;
    const uint32_t bytes = special_bytes(code);
    if (bytes != 0 && code[1] == 0x05 && general->rax == SYS_rt_sigreturn) {
        return (struct debug_return){general->rsp + offsetof(ucontext_t, uc_mcontext.gregs) +
                                         REG_RIP * sizeof(greg_t),
                                     true};
    }
    return (struct debug_return){bytes != 0 ? general->rip + bytes : 0, false};
}

struct debug_return debug_leave_call(const struct debug_registers *registers)
{
    return (struct debug_return){registers->general.rbp + sizeof(uint64_t), true};
}

static size_t offset_of(uint32_t debug_register)
{
    return offsetof(struct user, u_debugreg) + debug_register * sizeof(uint64_t);
}

bool debug_watch(pid_t pid, const struct debug_watchpoint *watchpoints)
{
    static const uint64_t lengths[DEBUG_WATCH_BYTES + 1] = {[2] = 1, [4] = 3, [8] = 2};
    uint64_t control = 0;
    bool is_set = ptrace(PTRACE_POKEUSER, pid, offset_of(CONTROL_REGISTER), control) == 0;
    for (uint32_t i = 0; i < DEBUG_WATCHPOINTS; i++) {
        const struct debug_watchpoint *own = &watchpoints[i];
        /* Linux checks the alignment of a new address against the previous length. */
        const uint64_t aligned = own->address & ~(uint64_t)(DEBUG_WATCH_BYTES - 1);
        if (own->size != 0) {
            control |= 1U << 2 * i | (lengths[own->size] << 2 | (own->sees_reads ? 3 : 1))
                                         << (16 + 4 * i);
            is_set = is_set && ptrace(PTRACE_POKEUSER, pid, offset_of(i), aligned) == 0;
        }
    }
    is_set = is_set && ptrace(PTRACE_POKEUSER, pid, offset_of(CONTROL_REGISTER), control) == 0;
    for (uint32_t i = 0; i < DEBUG_WATCHPOINTS; i++) {
        is_set = is_set && (watchpoints[i].size == 0 || ptrace(PTRACE_POKEUSER, pid, offset_of(i),
                                                               watchpoints[i].address) == 0);
    }
    return is_set;
}

uint32_t debug_take_watch_hit(pid_t pid, const siginfo_t *, const struct debug_watchpoint *)
{
    const long status = ptrace(PTRACE_PEEKUSER, pid, offset_of(STATUS_REGISTER), NULL);
    const long hits = status == -1 ? 0 : status & ((1 << DEBUG_WATCHPOINTS) - 1);
    if (hits == 0) {
        return DEBUG_WATCHPOINTS;
    }
    ptrace(PTRACE_POKEUSER, pid, offset_of(STATUS_REGISTER), NULL);
    return (uint32_t)__builtin_ctzl((unsigned long)hits);
}

void debug_allow_counter(void)
{
    prctl(PR_SET_TSC, PR_TSC_ENABLE);
}
