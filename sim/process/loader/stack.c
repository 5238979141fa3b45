/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the main thread's stack, as execve(2) does, but at a fixed address and with the same
 * auxiliary vector on every kernel. */
#include "sim/process/arch/cpu.h"
#include "sim/process/loader/loader.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>

/* Some programs derive randomness from stack addresses. Rounding the size of the arguments gives
 * them the same addresses wherever squall and the program are installed. */
#define STRIDE_BYTES       16384
#define SPARE_BYTES        (128 << 10) /* below the stack pointer, as in Linux */
#define SPARE_BYTES_MAX    (1L << 30)
#define SIGNAL_STACK_BYTES 12288 /* a signal frame with the registers of any CPU */
#define PLATFORM           ARCH_NAME
#define VECTOR_ENTRIES     21
#define TICKS_PER_S        100

static uint64_t kernel_value(uint64_t type)
{
    const Elf64_auxv_t *entry = host_stack.vector;
    while (entry->a_type != AT_NULL && entry->a_type != type) {
        entry++;
    }
    return entry->a_type == type ? entry->a_un.a_val : 0;
}

/* If the host's limit would stop the stack from growing to the program's limit, all of it is mapped
 * from the start. */
static long spare_bytes(void)
{
    const uint64_t wanted = RESIDENT->handoff.stack_limit;
    struct rlimit real = {0, 0};
    REAL(SYS_getrlimit, RLIMIT_STACK, ARG(&real));
    return real.rlim_cur >= wanted    ? SPARE_BYTES
           : wanted < SPARE_BYTES_MAX ? (long)wanted & -PAGE_BYTES
                                      : SPARE_BYTES_MAX;
}

/* What follows the lists of arguments and variables. */
struct tail {
    Elf64_auxv_t vector[VECTOR_ENTRIES];
    uint64_t random[2];
    char platform[sizeof(PLATFORM)];
    char strings[];
};

/* The host's vDSO stays hidden, because libc would read the host's clocks and entropy through it.
 * vdso_install fills in squall's. */
static void fill_vector(struct tail *tail, const char *name)
{
    const struct elf_image *program = &RESIDENT->program;
    const struct credentials credentials = RESIDENT->handoff.credentials;
    const struct credentials effective = RESIDENT->handoff.effective;
    const Elf64_auxv_t vector[VECTOR_ENTRIES] = {
        {AT_SYSINFO_EHDR, {0}},
        {AT_MINSIGSTKSZ, {SIGNAL_STACK_BYTES}},
        {AT_HWCAP, {arch_cpu_capabilities(AT_HWCAP, kernel_value(AT_HWCAP))}},
        {AT_PAGESZ, {PAGE_BYTES}},
        {AT_CLKTCK, {TICKS_PER_S}},
        {AT_PHDR, {program->segments}},
        {AT_PHENT, {sizeof(Elf64_Phdr)}},
        {AT_PHNUM, {program->segment_count}},
        {AT_BASE, {RESIDENT->linker.base}},
        {AT_FLAGS, {0}},
        {AT_ENTRY, {program->entry}},
        {AT_UID, {credentials.user}},
        {AT_EUID, {effective.user}},
        {AT_GID, {credentials.group}},
        {AT_EGID, {effective.group}},
        {AT_SECURE, {effective.user != credentials.user || effective.group != credentials.group}},
        {AT_RANDOM, {(uintptr_t)tail->random}},
        {AT_HWCAP2, {arch_cpu_capabilities(AT_HWCAP2, kernel_value(AT_HWCAP2))}},
        {AT_EXECFN, {(uintptr_t)name}},
        {AT_PLATFORM, {(uintptr_t)tail->platform}},
        {AT_NULL, {0}},
    };
    memcpy(tail->vector, vector, sizeof(vector));
    memcpy(tail->random, RESIDENT->handoff.random, sizeof(tail->random));
    memcpy(tail->platform, PLATFORM, sizeof(PLATFORM));
}

void stack_build(void)
{
    struct resident *resident = RESIDENT;
    const struct elf_image *program = &resident->program;
    char *const strings = host_stack.words[0]; /* the kernel stores all of them in a row */
    const char *name = handoff_name(host_stack.variable);
    const size_t strings_size = (size_t)(host_stack.variable - strings);
    const size_t name_size = strlen(name) + 1;
    const size_t pointers =
        (size_t)((char **)host_stack.vector - host_stack.words) - 1; /* no handoff */
    const size_t size =
        (1 + pointers) * sizeof(long) + sizeof(struct tail) + strings_size + name_size;
    arch_cpu_begin(resident->handoff.cpu);
    SHM_ASSERT(host_stack.variable > strings && pointers >= 2);
    const long start = STACK_END - (long)(size / STRIDE_BYTES + 1) * STRIDE_BYTES;
    const long spare = spare_bytes();
    loader_map(
        SPACE_PROGRAM,
        (const long[]){start - spare, STACK_END - start + spare,
                       PROT_READ | PROT_WRITE | (program->has_executable_stack ? PROT_EXEC : 0),
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_GROWSDOWN | MAP_FIXED_NOREPLACE, -1, 0});
    long *stack = POINTER(long, start);
    char **lists = (char **)(stack + 1);
    struct tail *tail = (struct tail *)(lists + pointers);
    SHM_ASSERT((uintptr_t)(tail->strings + strings_size + name_size) <= STACK_END);
    stack[0] = host_stack.variables - host_stack.words - 1;
    for (size_t i = 0; i + 1 < pointers; i++) {
        lists[i] =
            host_stack.words[i] != NULL ? tail->strings + (host_stack.words[i] - strings) : NULL;
    }
    memcpy(tail->strings, strings, strings_size);
    fill_vector(tail, memcpy(tail->strings + strings_size, name, name_size));
    resident->stack = stack;
    resident->strings = tail->strings;
    resident->kernel_strings = strings;
    resident->strings_size = strings_size;
    resident->vector = tail->vector;
}
