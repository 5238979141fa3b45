/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The registers of arm64 in ptrace(2) and in gdb's remote protocol. */
#include "sim/process/arch/debug.h"
#include "sim/process/arch/arch.h"

#include <elf.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <ucontext.h>

#define CALL_NUMBER 8 /* registers */
#define LINK        30

#define SYSTEM_CALL  0xd4000001U /* svc #0 */
#define READ_COUNTER 0xd53be000U /* in generated code, which is not changed */

/* The bits of a watchpoint's control register. A mask of the watched bytes follows. */
#define WATCH_IN_PROGRAM 0x05U /* it is enabled, for unprivileged code */
#define WATCH_LOADS      0x08U
#define WATCH_STORES     0x10U
#define WATCH_MASK_SHIFT 5

/* gdb has the general registers with 4 bytes of pstate, the vectors, fpsr and fpcr. */
#define GENERAL_BYTES (offsetof(struct user_regs_struct, pstate) + sizeof(uint32_t))
#define VECTOR_BYTES  sizeof(((debug_floating *)NULL)->vectors)
#define STATUS_BYTES  offsetof(debug_floating, vectors)

static_assert(GENERAL_BYTES + VECTOR_BYTES + STATUS_BYTES == DEBUG_REGISTER_BYTES, "as in gdb");

/* The kernel's struct user_hwdebug_state, whose header conflicts with those of libc. */
struct watch_state {
    uint32_t info; /* the low byte counts the CPU's watchpoints */
    uint32_t padding;
    struct {
        uint64_t address;
        uint32_t control;
        uint32_t padding;
    } slots[DEBUG_WATCHPOINTS];
};

static bool get_set(pid_t pid, long set, void *data, size_t size)
{
    return ptrace(PTRACE_GETREGSET, pid, set, &(struct iovec){data, size}) == 0;
}

static bool put_set(pid_t pid, long set, void *data, size_t size)
{
    return ptrace(PTRACE_SETREGSET, pid, set, &(struct iovec){data, size}) == 0;
}

bool debug_get(pid_t pid, struct debug_registers *registers)
{
    struct user_fpsimd_struct floating;
    if (!get_set(pid, NT_PRSTATUS, &registers->general, sizeof(registers->general)) ||
        !get_set(pid, NT_PRFPREG, &floating, sizeof(floating))) {
        return false;
    }
    registers->floating.status = floating.fpsr;
    registers->floating.control = floating.fpcr;
    memcpy(registers->floating.vectors, floating.vregs, VECTOR_BYTES);
    return get_set(pid, NT_ARM_TLS, &registers->thread_pointer, sizeof(uint64_t));
}

/* Writing the floating-point state discards the rest of the SVE registers. */
bool debug_set(pid_t pid, const struct debug_registers *registers)
{
    struct debug_registers old;
    struct user_regs_struct general = registers->general;
    struct user_fpsimd_struct floating = {.fpsr = registers->floating.status,
                                          .fpcr = registers->floating.control};
    memcpy(floating.vregs, registers->floating.vectors, VECTOR_BYTES);
    return debug_get(pid, &old) && put_set(pid, NT_PRSTATUS, &general, sizeof(general)) &&
           (memcmp(&old.floating, &registers->floating, sizeof(old.floating)) == 0 ||
            put_set(pid, NT_PRFPREG, &floating, sizeof(floating)));
}

void debug_encode(const struct debug_registers *registers, uint8_t *bytes)
{
    memcpy(bytes, &registers->general, GENERAL_BYTES);
    memcpy(bytes + GENERAL_BYTES, registers->floating.vectors, VECTOR_BYTES);
    memcpy(bytes + GENERAL_BYTES + VECTOR_BYTES, &registers->floating, STATUS_BYTES);
}

void debug_decode(struct debug_registers *registers, const uint8_t *bytes)
{
    memcpy(&registers->general, bytes, GENERAL_BYTES);
    memcpy(registers->floating.vectors, bytes + GENERAL_BYTES, VECTOR_BYTES);
    memcpy(&registers->floating, bytes + GENERAL_BYTES + VECTOR_BYTES, STATUS_BYTES);
}

uint64_t debug_instruction_pointer(const struct debug_registers *registers)
{
    return registers->general.pc;
}

void debug_set_instruction_pointer(struct debug_registers *registers, uint64_t address)
{
    registers->general.pc = address;
}

/* Only a tracer can make an arm64 process step. */
bool debug_steps_itself(const struct debug_registers *)
{
    return false;
}

uint64_t debug_stack_pointer(const struct debug_registers *registers)
{
    return registers->general.sp;
}

uint64_t debug_locate_tls(const struct debug_registers *registers, bool is_musl)
{
    return registers->thread_pointer - (is_musl ? sizeof(uint64_t) : 0);
}

uint64_t debug_breakpoint_address(const struct debug_registers *registers, const siginfo_t *info)
{
    return info->si_code == TRAP_BRKPT ? registers->general.pc : 0;
}

/* The loader's own breakpoints also continue with the next instruction. */
static bool is_emulated(uint32_t instruction)
{
    return instruction >> 24 == ARM_EMULATED || instruction >> 24 == ARCH_BREAKPOINT ||
           (instruction & ~0xffU) == READ_COUNTER;
}

struct debug_return debug_skip(const struct debug_registers *registers, const uint8_t *code)
{
    const struct user_regs_struct *general = &registers->general;
    uint32_t instruction;
    memcpy(&instruction, code, sizeof(instruction));
    if (instruction == SYSTEM_CALL && (uint32_t)general->regs[CALL_NUMBER] == SYS_rt_sigreturn) {
        return (struct debug_return){
            general->sp + sizeof(siginfo_t) + offsetof(ucontext_t, uc_mcontext.pc), true};
    }
    const bool enters_kernel = instruction == SYSTEM_CALL || is_emulated(instruction);
    return (struct debug_return){enters_kernel ? general->pc + sizeof(instruction) : 0, false};
}

struct debug_return debug_leave_call(const struct debug_registers *registers)
{
    return (struct debug_return){registers->general.regs[LINK], false};
}

static uint64_t word_of(uint64_t address)
{
    return address & ~(uint64_t)(DEBUG_WATCH_BYTES - 1);
}

/* A CPU may have as few as 2 watchpoints. */
bool debug_watch(pid_t pid, const struct debug_watchpoint *watchpoints)
{
    struct watch_state state;
    if (!get_set(pid, NT_ARM_HW_WATCH, &state, offsetof(struct watch_state, slots))) {
        return false;
    }
    const uint32_t count = state.info & 0xff;
    size_t size = offsetof(struct watch_state, slots);
    state = (struct watch_state){.info = 0};
    for (uint32_t i = 0; i < DEBUG_WATCHPOINTS; i++) {
        const struct debug_watchpoint *own = &watchpoints[i];
        if (own->size != 0 && i >= count) {
            return false;
        }
        if (own->size != 0) {
            const uint32_t bytes = ((1U << own->size) - 1) << own->address % DEBUG_WATCH_BYTES;
            state.slots[i].address = word_of(own->address);
            state.slots[i].control = bytes << WATCH_MASK_SHIFT | WATCH_STORES |
                                     (own->sees_reads ? WATCH_LOADS : 0) | WATCH_IN_PROGRAM;
        }
        size += i < count ? sizeof(state.slots[i]) : 0;
    }
    return put_set(pid, NT_ARM_HW_WATCH, &state, size);
}

/* The CPU may report any address that the instruction accesses, so the nearest watchpoint counts.
 */
uint32_t debug_take_watch_hit(pid_t, const siginfo_t *info,
                              const struct debug_watchpoint *watchpoints)
{
    const uint64_t address = (uintptr_t)info->si_addr;
    uint32_t hit = DEBUG_WATCHPOINTS;
    uint64_t nearest = UINT64_MAX;
    for (uint32_t i = 0; i < DEBUG_WATCHPOINTS && info->si_code == TRAP_HWBKPT; i++) {
        const uint64_t first = watchpoints[i].address;
        const uint64_t last = first + watchpoints[i].size - 1;
        const uint64_t distance = address < first  ? first - address
                                  : address > last ? address - last
                                                   : 0;
        if (watchpoints[i].size != 0 && distance < nearest) {
            nearest = distance;
            hit = i;
        }
    }
    return hit;
}

/* squall never makes the counter fault for itself. */
void debug_allow_counter(void)
{
}
