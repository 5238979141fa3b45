/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets frequent system calls bypass the seccomp trap, which costs more than most handlers. Go makes
 * all of its calls with its own `syscall` instructions, and so does libc for futexes.
 *
 * The instruction before such a `syscall` becomes a jump to a trampoline, which runs that
 * instruction and enters the library. The `syscall` stays in place, and still traps if a signal
 * must be delivered. Trampolines occupy the padding at the end of a code segment, and run on the
 * stack for traps. A program therefore has the same addresses, registers and stack contents whether
 * or not a site is patched. */
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_base.h"
#include "sim/process/shm/shm_layout.h"

#include <fcntl.h>

#define SEGMENTS_MAX   2 /* of the program and of libc */
#define JUMP_BYTES     5
#define PATTERN_MAX    12
#define TRAMPOLINE_MAX 32
#define BREAKPOINT     0xcc
#define HAS_XSAVE      1 /* UC_FP_XSTATE */

/* Code that is mapped for the life of the process. Its last page is unused from `end` on. */
static struct segment {
    uintptr_t start;
    uintptr_t end;
    uintptr_t free;
} segments[SEGMENTS_MAX];
static uint32_t segment_count;

bool (*arch_patched_call)(long number, const struct syscall_args *args, long *result);

/* -------------------------------------------------------------------------------- patched calls */

/* What patch_entry has pushed. */
struct entry_frame {
    struct syscall_args args;
    long rax;
    long rbp;
    long next; /* where the program continues */
};

void patch_entry(void);
void patch_call(struct entry_frame *frame);

/* Like `syscall`, it changes only rax, rcx and r11. rcx holds the address after the `syscall`. The
 * mask 0xe7 selects the x87, SSE, AVX and AVX-512 registers, which need less than a page. */
__asm__(".pushsection .text\n"
        ".globl patch_entry; .hidden patch_entry; .type patch_entry, @function\n"
        "patch_entry:\n"
        "    mov %rsp, %r11; mov arch_call_stack(%rip), %rsp; push %r11; pushfq; cld\n"
        "    .irp name, rcx, rbp, rax, r9, r8, r10, rdx, rsi, rdi; push %\\name; .endr\n"
        "    mov %rsp, %rbp; sub $4096, %rsp; and $-64, %rsp; xor %edx, %edx\n"
        "    .irp word, 0, 1, 2, 3, 4, 5, 6, 7; mov %rdx, 512+8*\\word(%rsp); .endr\n"
        "    mov $0xe7, %eax; xsave64 (%rsp)\n"
        "    mov %rbp, %rdi; call patch_call\n"
        "    mov $0xe7, %eax; xor %edx, %edx; xrstor64 (%rsp); mov %rbp, %rsp\n"
        "    .irp name, rdi, rsi, rdx, r10, r8, r9, rax, rbp, rcx; pop %\\name; .endr\n"
        "    mov (%rsp), %r11; popfq; pop %rsp; jmp *%rcx\n"
        ".popsection");

void patch_call(struct entry_frame *frame)
{
    long result = 0;
    SHM_ASSERT(arch_call_stack - (uintptr_t)frame < PAGE_BYTES);
    if (arch_patched_call(frame->rax, &frame->args, &result)) {
        frame->rax = result;
        return;
    }
    frame->next -= X86_SYSCALL_BYTES;
}

/* ------------------------------------------------------------------------------------ patching */

void arch_patch_add_object(uintptr_t base, const Elf64_Phdr *headers, size_t count)
{
    for (size_t i = 0; i < count && segment_count < SEGMENTS_MAX; i++) {
        const uintptr_t start = base + headers[i].p_vaddr;
        const uintptr_t end = start + headers[i].p_memsz;
        const bool shares_page =
            i + 1 < count && headers[i + 1].p_type == PT_LOAD &&
            (base + headers[i + 1].p_vaddr) / PAGE_BYTES == (end - 1) / PAGE_BYTES;
        if (headers[i].p_type == PT_LOAD && headers[i].p_flags == (PF_R | PF_X) && !shares_page) {
            segments[segment_count++] = (struct segment){start, end, end};
            return;
        }
    }
}

void arch_patch_add_program(const Elf64_auxv_t *vector)
{
    const Elf64_Phdr *headers = NULL;
    size_t count = 0;
    uintptr_t base = 0;
    uintptr_t entry = 0;
    for (; vector->a_type != AT_NULL; vector++) {
        const uint64_t value = vector->a_un.a_val;
        headers = vector->a_type == AT_PHDR ? POINTER(const Elf64_Phdr, value) : headers;
        count = vector->a_type == AT_PHNUM ? value : count;
        entry = vector->a_type == AT_ENTRY ? value : entry;
    }
    for (size_t i = 0; headers != NULL && i < count; i++) {
        base = headers[i].p_type == PT_PHDR ? (uintptr_t)headers - headers[i].p_vaddr : base;
        /* A position-independent file without PT_PHDR has an unknown base, and fails this test. */
        if (headers[i].p_type == PT_LOAD &&
            entry - base - headers[i].p_vaddr < headers[i].p_memsz) {
            arch_patch_add_object(base, &headers[i], count - i);
            return;
        }
    }
}

/* The bytes of whole instructions that directly precede the `syscall` at `site` and can run at any
 * address; 0: the code is unknown. x86 code cannot be decoded backwards, so the registers must
 * confirm a short match. Immediates of 0 and 1 are too common for that. */
static size_t movable_bytes(const uint8_t *site, long number, const greg_t *registers)
{
    /* Go 1.19 and later move four arguments. Earlier versions load the number from 8(%rsp). */
    static const uint8_t moves[PATTERN_MAX] = {0x49, 0x89, 0xf2, 0x48, 0x89, 0xfa,
                                               0x48, 0x89, 0xce, 0x48, 0x89, 0xdf};
    static const uint8_t load[] = {0x48, 0x8b, 0x44, 0x24, 0x08};
    const uint8_t constant[] = {0xb8, (uint8_t)number, (uint8_t)(number >> 8), 0, 0}; /* to eax */
    if (memcmp(site - sizeof(moves), moves, sizeof(moves)) == 0) {
        return sizeof(moves) / 2;
    }
    if (memcmp(site - sizeof(load), load, sizeof(load)) == 0) {
        return *POINTER(const long, registers[REG_RSP] + 8) == number ? sizeof(load) : 0;
    }
    const bool is_confirmed = number > 1 && registers[REG_R8] != number; /* 41 b8 loads r8d */
    return is_confirmed && memcmp(site - sizeof(constant), constant, sizeof(constant)) == 0
               ? sizeof(constant)
               : 0;
}

/* Appends an instruction whose last `size` bytes are `operand`. */
static uint8_t *emit(uint8_t *at, const char *opcode, uint64_t operand, size_t size)
{
    return mempcpy(mempcpy(at, opcode, strlen(opcode)), &operand, size);
}

/* A program that unpacks itself may have mapped other code over the padding. */
static bool is_padding(long memory, uintptr_t address, long size)
{
    uint8_t bytes[TRAMPOLINE_MAX] = {0};
    return REAL(SYS_pread64, memory, ARG(bytes), size, (long)address) == size &&
           (bytes[0] == 0 || bytes[0] == BREAKPOINT) &&
           memcmp(bytes, bytes + 1, (size_t)size - 1) == 0;
}

/* Writing through /proc keeps the protection of the pages. After a failure, the segment's calls
 * keep trapping. */
static void patch(struct segment *segment, uintptr_t site, size_t moved)
{
    SHM_ASSERT(site - moved >= segment->start && segment->free >= segment->end);
    uint8_t code[TRAMPOLINE_MAX];
    uint8_t jump[JUMP_BYTES];
    const uintptr_t trampoline = segment->free;
    const uintptr_t room = (-segment->end % PAGE_BYTES) - (trampoline - segment->end);
    uint8_t *at = mempcpy(code, POINTER(const uint8_t, site - moved), moved);
    at = emit(at, "\x48\x8d\x0d", site + X86_SYSCALL_BYTES - (trampoline + moved + 7),
              4);                                         /* lea rcx */
    at = emit(at, "\x49\xbb", (uintptr_t)patch_entry, 8); /* mov r11 */
    at = emit(at, "\x41\xff\xe3", 0, 0);                  /* jmp r11 */
    emit(jump, "\xe9", trampoline - (site - moved + JUMP_BYTES), 4);
    const long size = at - code;
    SHM_ASSERT(size <= TRAMPOLINE_MAX && moved >= JUMP_BYTES);
    const long memory = REAL(SYS_openat, AT_FDCWD, ARG("/proc/self/mem"), O_RDWR);
    if ((uintptr_t)size <= room && trampoline - site < INT32_MAX / 2 &&
        is_padding(memory, trampoline, size) &&
        REAL(SYS_pwrite64, memory, ARG(code), size, (long)trampoline) == size &&
        REAL(SYS_pwrite64, memory, ARG(jump), JUMP_BYTES, (long)(site - moved)) == JUMP_BYTES) {
        segment->free += (uintptr_t)size;
    } else {
        *segment = (struct segment){0};
    }
    REAL(SYS_close, memory);
}

void arch_patch(long number, const ucontext_t *context)
{
    const greg_t *registers = context->uc_mcontext.gregs;
    const uintptr_t site = (uintptr_t)registers[REG_RIP] - X86_SYSCALL_BYTES;
    if ((context->uc_flags & HAS_XSAVE) == 0) {
        return;
    }
    for (struct segment *segment = segments; segment < segments + segment_count; segment++) {
        if (site >= segment->start + PATTERN_MAX && site < segment->end) {
            const size_t moved = movable_bytes(POINTER(const uint8_t, site), number, registers);
            if (moved > 0) {
                patch(segment, site, moved);
            }
        }
    }
}
