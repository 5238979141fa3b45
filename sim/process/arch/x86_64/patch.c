/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets frequent system calls bypass the seccomp trap, which costs more than most handlers.
 *
 * The last instruction of at least 5 bytes before such a `syscall` becomes a jump to a trampoline.
 * The trampoline runs the instructions up to the `syscall`, and enters the kernel. All others stay
 * in place, so jumps to them remain valid, and the `syscall` still traps if a signal must be
 * delivered. Trampolines lie at TRAMPOLINES_ADDRESS or, if that is too far, in the padding at the
 * end of a code segment. They use the stack for traps. A program therefore has the same addresses,
 * registers and stack contents whether or not a site is patched. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/decode.h"
#include "sim/process/shm/shm_base.h"
#include "sim/process/shm/shm_layout.h"

#include <fcntl.h>
#include <sys/mman.h>

#define SEGMENTS_MAX      8 /* of the program and of libc */
#define JUMP_BYTES        5
#define MOVED_MAX         40                   /* bytes */
#define TRAMPOLINE_MAX    (3 * MOVED_MAX + 24) /* a moved branch grows from 2 bytes to 6 */
#define TRAMPOLINES_BYTES (4L * PAGE_BYTES)
#define REACH_BYTES       (1UL << 30) /* of a jump, less the size of any library */
#define NOP               0x90
#define SSE_REGISTERS     "0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15"
#define HAS_XSAVE         1 /* UC_FP_XSTATE */

/* Code that is mapped for the life of the process. Its last page is unused from `end` on. */
static struct segment {
    uintptr_t start;
    uintptr_t end;
    uintptr_t free;
} segments[SEGMENTS_MAX];
static uint32_t segment_count;
static uintptr_t trampolines_used; /* bytes at TRAMPOLINES_ADDRESS */

bool (*arch_patched_call)(long number, const struct syscall_args *args, long *result);

/* -------------------------------------------------------------------------------- patched calls */

/* What patch_entry has pushed last. registers.c has the whole layout. */
struct entry_frame {
    struct syscall_args args;
    long rax;
    long rbp;
    long next; /* where the program continues */
};

void patch_entry(void);
void patch_call(struct entry_frame *frame);

/* Like `syscall`, it changes only rax, rcx and r11. rcx holds the address after the `syscall`. The
 * kernel's code uses no vector state except that of SSE, and arch_switch saves the rest. */
__asm__(".pushsection .text\n"
        ".globl patch_entry; .hidden patch_entry; .type patch_entry, @function\n"
        "patch_entry:\n"
        "    mov %rsp, %r11; mov arch_call_stack(%rip), %rsp; push %r11; pushfq; cld\n"
        "    .irp name, rbx, r12, r13, r14, r15; push %\\name; .endr\n"
        "    .irp name, rcx, rbp, rax, r9, r8, r10, rdx, rsi, rdi; push %\\name; .endr\n"
        "    mov %rsp, %rbp; sub $256, %rsp; and $-16, %rsp\n"
        "    .irp n, " SSE_REGISTERS "; movaps %xmm\\n, 16*\\n(%rsp); .endr\n"
        "    mov %rbp, %rdi; call patch_call\n"
        "    .irp n, " SSE_REGISTERS "; movaps 16*\\n(%rsp), %xmm\\n; .endr\n"
        "    mov %rbp, %rsp\n"
        "    .irp name, rdi, rsi, rdx, r10, r8, r9, rax, rbp, rcx; pop %\\name; .endr\n"
        "    add $40, %rsp; mov (%rsp), %r11; popfq; pop %rsp; jmp *%rcx\n"
        ".popsection");

void patch_call(struct entry_frame *frame)
{
    long result = 0;
    SHM_ASSERT(arch_call_stack - (uintptr_t)frame < PAGE_BYTES);
    if (arch_patched_call(frame->rax, &frame->args, &result)) {
        frame->rax = result;
        return;
    }
    frame->next -= ARCH_SYSCALL_BYTES;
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
        if (headers[i].p_type == PT_LOAD && headers[i].p_flags == (PF_R | PF_X)) {
            const uintptr_t limit = end + -end % PAGE_BYTES;
            segments[segment_count++] = (struct segment){start, end, shares_page ? limit : end};
        }
    }
}

static bool is_short_branch(uint32_t opcode)
{
    return opcode >> 4 == 7;
}

static bool is_near_branch(uint32_t opcode)
{
    return opcode >> 4 == (DECODE_ESCAPED + 0x80) >> 4;
}

/* True for arithmetic, moves and conditional branches. Execution can continue after them. */
static bool is_movable(uint32_t opcode)
{
    return opcode < 0x60 || opcode == 0x63 || (opcode >= 0x70 && opcode <= 0x8d) ||
           opcode == 0x98 || (opcode >= 0xb8 && opcode <= 0xbf) || opcode == 0xc6 ||
           opcode == 0xc7 || is_near_branch(opcode) || (opcode & ~9U) == DECODE_ESCAPED + 0xb6;
}

/* The instructions that the trampoline runs. The jump replaces the first `replaced` bytes. */
struct moved {
    const uint8_t *start; /* NULL: the site cannot be patched */
    size_t replaced;
};

static struct moved find_moved(const struct segment *segment, const uint8_t *site)
{
    /* Go 1.19 and later move four arguments with short instructions, and never jump among them. */
    static const uint8_t go[] = {0x49, 0x89, 0xf2, 0x48, 0x89, 0xfa,
                                 0x48, 0x89, 0xce, 0x48, 0x89, 0xdf};
    const uint8_t *floor = POINTER(const uint8_t, segment->start);
    struct moved moved = {NULL, 0};
    if (site - floor >= (long)sizeof(go) && memcmp(site - sizeof(go), go, sizeof(go)) == 0) {
        return (struct moved){site - sizeof(go) / 2, sizeof(go) / 2};
    }
    const uint8_t *at = decode_find_start(floor, site);
    while (at != NULL && at < site) {
        const struct instruction instruction = decode_instruction(at);
        if (!is_movable(instruction.opcode)) {
            moved.start = NULL;
        } else if (instruction.size >= JUMP_BYTES && site - at <= MOVED_MAX) {
            moved = (struct moved){at, instruction.size};
        }
        at = instruction.size != 0 ? at + instruction.size : NULL;
    }
    return at == site ? moved : (struct moved){NULL, 0};
}

/* Appends an instruction whose last `size` bytes are `operand`. */
static uint8_t *emit(uint8_t *at, const char *opcode, uint64_t operand, size_t size)
{
    return mempcpy(mempcpy(at, opcode, strlen(opcode)), &operand, size);
}

/* Appends the instruction at `from`, such that it works at the address `to`. */
static uint8_t *relocate(uint8_t *at, const uint8_t *from, uintptr_t to)
{
    const struct instruction instruction = decode_instruction(from);
    const uint32_t size = instruction.size;
    if (is_short_branch(instruction.opcode)) {
        const char opcode[] = {0x0f, (char)(instruction.opcode + 0x10), '\0'};
        return emit(at, opcode, (uintptr_t)(from + size + (int8_t)from[size - 1]) - (to + 6), 4);
    }
    memcpy(at, from, size);
    if (instruction.is_rip_relative || is_near_branch(instruction.opcode)) {
        uint8_t *field = at + (instruction.is_rip_relative ? instruction.modrm_at + 1 : size - 4);
        uint32_t distance = 0;
        memcpy(&distance, field, sizeof(distance));
        distance += (uint32_t)((uintptr_t)from - to);
        memcpy(field, &distance, sizeof(distance));
    }
    return at + size;
}

/* Writes the code of a trampoline that will lie at `address`, and returns its size. */
static long assemble(uint8_t *code, uintptr_t address, const uint8_t *from, const uint8_t *site)
{
    uint8_t *at = code;
    for (; from < site; from += decode_instruction(from).size) {
        at = relocate(at, from, address + (uintptr_t)(at - code));
    }
    const uintptr_t after_lea = address + (uintptr_t)(at - code) + 7;
    at =
        emit(at, "\x48\x8d\x0d", (uintptr_t)site + ARCH_SYSCALL_BYTES - after_lea, 4); /* lea rcx */
    at = emit(at, "\x49\xbb", (uintptr_t)patch_entry, 8);                              /* mov r11 */
    at = emit(at, "\x41\xff\xe3", 0, 0);                                               /* jmp r11 */
    SHM_ASSERT(at - code <= TRAMPOLINE_MAX);
    return at - code;
}

/* A program that unpacks itself may have mapped other code over the padding. */
static bool has_padding(const struct segment *segment, long memory, long size)
{
    uint8_t bytes[TRAMPOLINE_MAX] = {0};
    return (uintptr_t)size <= -segment->free % PAGE_BYTES &&
           REAL(SYS_pread64, memory, ARG(bytes), size, (long)segment->free) == size &&
           (bytes[0] == 0 || bytes[0] == ARCH_BREAKPOINT) &&
           memcmp(bytes, bytes + 1, (size_t)size - 1) == 0;
}

static bool has_trampoline_room(long size)
{
    return trampolines_used != 0
               ? trampolines_used + (uintptr_t)size <= TRAMPOLINES_BYTES
               : REAL(SYS_mmap, TRAMPOLINES_ADDRESS, TRAMPOLINES_BYTES, PROT_READ | PROT_EXEC,
                      MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1,
                      0) == TRAMPOLINES_ADDRESS;
}

/* Writing through /proc keeps the protection of the pages. After a failure, the segment's calls
 * keep trapping. */
static void patch(struct segment *segment, const uint8_t *site, struct moved moved)
{
    SHM_ASSERT(moved.replaced >= JUMP_BYTES && moved.replaced <= DECODE_BYTES_MAX);
    uint8_t code[TRAMPOLINE_MAX];
    uint8_t jump[DECODE_BYTES_MAX];
    const bool is_near = TRAMPOLINES_ADDRESS - segment->start < REACH_BYTES;
    const uintptr_t trampoline = is_near ? TRAMPOLINES_ADDRESS + trampolines_used : segment->free;
    const long size = assemble(code, trampoline, moved.start, site);
    memset(jump, NOP, sizeof(jump));
    emit(jump, "\xe9", trampoline - ((uintptr_t)moved.start + JUMP_BYTES), 4);
    const long memory = REAL(SYS_openat, AT_FDCWD, ARG("/proc/self/mem"), O_RDWR);
    if (memory >= 0 && segment->end - segment->start < REACH_BYTES &&
        (is_near ? has_trampoline_room(size) : has_padding(segment, memory, size)) &&
        REAL(SYS_pwrite64, memory, ARG(code), size, (long)trampoline) == size &&
        REAL(SYS_pwrite64, memory, ARG(jump), (long)moved.replaced, ARG(moved.start)) > 0) {
        x86_has_patched_calls = true;
        *(is_near ? &trampolines_used : &segment->free) += (uintptr_t)size;
    } else {
        *segment = (struct segment){0};
    }
    REAL(SYS_close, memory);
}

void arch_patch(const ucontext_t *context)
{
    const uintptr_t site = arch_instruction_pointer(&context->uc_mcontext) - ARCH_SYSCALL_BYTES;
    if ((context->uc_flags & HAS_XSAVE) == 0) {
        return;
    }
    for (struct segment *segment = segments; segment < segments + segment_count; segment++) {
        const uintptr_t limit = segment->end + -segment->end % PAGE_BYTES;
        if (site >= segment->start && site < segment->end && site + DECODE_READ_MAX <= limit) {
            const struct moved moved = find_moved(segment, POINTER(const uint8_t, site));
            if (moved.start != NULL) {
                patch(segment, POINTER(const uint8_t, site), moved);
            }
        }
    }
}
