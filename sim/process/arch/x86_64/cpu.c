/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answers of the virtual CPU. It has the vendor and the model number of an Intel CPU with its
 * features, because libraries choose slow code, or refuse to run, on a CPU that they do not know.
 * Volume 2A of Intel's manual describes the leaves of cpuid. */
#include "sim/process/arch/cpu.h"

#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/cpu.h"
#include "sim/process/arch/x86_64/sensitive.h"
#include "sim/process/shm/shm_base.h"

#include <asm/prctl.h>
#include <cpuid.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define ANY          UINT32_MAX
#define EXTENDED     0x80000000U
#define BASIC_FLAGS  0x078bfbff /* edx of leaf 1 */
/* glibc's dynamic linker reserves this size, and its xsave also stores the host's AVX-512
 * registers.
 */
#define XSAVE_BYTES 2696

enum cpu_register { EAX, EBX, ECX, EDX };

struct answer {
    uint32_t word[4];
};

/* What all virtual CPUs have. Other leaves are 0. There is no invariant timestamp counter, so that
 * programs prefer the clocks of the vDSO to rdtsc, which faults. */
static const struct leaf {
    uint32_t leaf;
    uint32_t subleaf;
    struct answer answer;
} leaves[] = {
    {0, ANY, {{13, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx}}},
    {1, ANY, {{0x6fb, 0x10800, 0, BASIC_FLAGS}}}, /* Core 2, APIC id 0, lines of 64 bytes */
    {2, ANY, {{0xff01}}},                         /* leaf 4 has the caches */
    {4, 0, {{0x121, 0x1c0003f, 63}}},             /* 32 KiB for data */
    {4, 1, {{0x122, 0x1c0003f, 63}}},             /* 32 KiB for instructions */
    {4, 2, {{0x143, 0x3c0003f, 1023}}},           /* 1 MiB */
    {4, 3, {{0x163, 0x3c0003f, 16383, 6}}},       /* 16 MiB */
    {7, 0, {{0, 1U << 9}}},                       /* erms, which is only a hint */
    {11, 0, {{0, 1, 0x100}}},                     /* one thread per core */
    {11, 1, {{0, 1, 0x201}}},
    {EXTENDED, ANY, {{EXTENDED + 8}}},
    {EXTENDED + 1, ANY, {{0, 0, 0, 0x28100800}}},                      /* syscall, nx, rdtscp, lm */
    {EXTENDED + 2, ANY, {{0x756d6953, 0x6574616c, 0x50432064, 0x55}}}, /* "Simulated CPU" */
    {EXTENDED + 6, ANY, {{0, 0, 0x4008040}}},                          /* the second cache */
    {EXTENDED + 8, ANY, {{0x3028}}},                                   /* bits of addresses */
};

struct flag {
    const char *name;
    uint32_t leaf;
    uint32_t subleaf;
    enum cpu_register word;
    uint32_t bit;
};

static const struct flag features[] = {
#define FEATURE(name, leaf, subleaf, word, bit, state, group) {#name, leaf, subleaf, word, bit},
#include "sim/base/virtual_cpu.def"
};

enum {
#define FEATURE(name, ...) ROW_##name,
#include "sim/base/virtual_cpu.def"
};

static uint64_t chosen;
static bool traps_queries;

static bool has(uint32_t row)
{
    return (chosen >> row & 1) != 0;
}

static bool is_virtual(void)
{
    return (chosen & VIRTUAL_CPU) != 0;
}

/* execve(2) ends the trapping, and fork(2) keeps it. Many hosts do not have it. */
void arch_cpu_begin(uint64_t set)
{
    chosen = set;
    traps_queries = is_virtual() && REAL(SYS_arch_prctl, ARCH_SET_CPUID, 0) == 0;
}

bool arch_cpu_traps(const uint8_t *query)
{
    return traps_queries && query[1] == X86_CPUID;
}

uint64_t arch_cpu_capabilities(uint64_t type, uint64_t of_host)
{
    return !is_virtual() ? of_host : type == AT_HWCAP ? BASIC_FLAGS : 0;
}

uint64_t x86_virtual_state(void)
{
    return !is_virtual() ? 0 : X86_STATE_SSE | (has(ROW_avx) ? X86_STATE_AVX : 0);
}

/* Adds what x86-64-v2 and x86-64-v3 imply besides their rows of virtual_cpu.def. */
static void add_level(struct answer *answer, uint32_t leaf, uint32_t subleaf)
{
    if (leaf == 1 && has(ROW_sse4_2)) {
        answer->word[EAX] = has(ROW_avx) ? 0x306c4 : 0x206c1; /* Haswell or Westmere */
        answer->word[ECX] |= bit_CMPXCHG16B | (has(ROW_avx) ? bit_OSXSAVE : 0);
    } else if (leaf == EXTENDED + 1 && has(ROW_sse4_2)) {
        answer->word[ECX] |= bit_LAHF_LM;
    } else if (leaf == 13 && subleaf == 0 && has(ROW_avx)) {
        *answer = (struct answer){{(uint32_t)x86_virtual_state(), XSAVE_BYTES, XSAVE_BYTES}};
    } else if (leaf == 13 && subleaf == 2 && has(ROW_avx)) {
        *answer = (struct answer){{256, 576}}; /* the size and the offset of the AVX registers */
    }
}

static struct answer ask(uint32_t leaf, uint32_t subleaf)
{
    struct answer answer = {{0, 0, leaf == 11 ? subleaf & UINT8_MAX : 0, 0}};
    uint32_t *word = answer.word;
    if (!is_virtual()) {
        __get_cpuid_count(leaf, subleaf, &word[EAX], &word[EBX], &word[ECX], &word[EDX]);
        return answer;
    }
    for (const struct leaf *row = leaves; row < leaves + COUNT(leaves); row++) {
        if (row->leaf == leaf && (row->subleaf == ANY || row->subleaf == subleaf)) {
            answer = row->answer;
        }
    }
    for (uint32_t i = 0; i < COUNT(features); i++) {
        if (has(i) && features[i].leaf == leaf && (leaf != 7 || features[i].subleaf == subleaf)) {
            word[features[i].word] |= 1U << features[i].bit;
        }
    }
    add_level(&answer, leaf, subleaf);
    return answer;
}

bool arch_cpu_answer(mcontext_t *machine, const siginfo_t *info)
{
    greg_t *registers = machine->gregs;
    const uintptr_t address = arch_instruction_pointer(machine);
    const bool is_forbidden = info->si_signo == SIGSEGV && info->si_code == SI_KERNEL;
    const uint32_t size = is_virtual() && is_forbidden && address >> 47 == 0
                              ? x86_query_bytes(POINTER(const uint8_t, address))
                              : 0;
    if (size == 2) {
        const struct answer answer =
            ask((uint32_t)registers[REG_RAX], (uint32_t)registers[REG_RCX]);
        registers[REG_RAX] = answer.word[EAX];
        registers[REG_RBX] = answer.word[EBX];
        registers[REG_RCX] = answer.word[ECX];
        registers[REG_RDX] = answer.word[EDX];
    } else if (size == 3 && (uint32_t)registers[REG_RCX] == 0) {
        registers[REG_RAX] = (greg_t)x86_virtual_state();
        registers[REG_RDX] = 0;
    } else {
        return false;
    }
    registers[REG_RIP] += size;
    return true;
}

/* -------------------------------------------------------------------------------- /proc/cpuinfo */

static char *add_number(char *at, const char *label, uint32_t number)
{
    uint32_t unit = 1;
    at = stpcpy(at, label);
    while (number / unit >= 10) {
        unit *= 10;
    }
    for (; unit > 0; unit /= 10) {
        *at++ = (char)('0' + number / unit % 10);
    }
    return at;
}

static char *add_identity(char *at)
{
    const struct answer first = ask(0, 0);
    const uint32_t vendor[] = {first.word[EBX], first.word[EDX], first.word[ECX], 0};
    const struct answer name[] = {
        ask(EXTENDED + 2, 0), ask(EXTENDED + 3, 0), ask(EXTENDED + 4, 0), {{0}}};
    const uint32_t version = ask(1, 0).word[EAX];
    at = stpcpy(stpcpy(at, "\nvendor_id\t: "), (const char *)vendor);
    at = add_number(at, "\ncpu family\t: ", (version >> 8 & 15) + (version >> 20 & UINT8_MAX));
    at = add_number(at, "\nmodel\t\t: ", (version >> 4 & 15) | (version >> 12 & 0xf0));
    at = stpcpy(stpcpy(at, "\nmodel name\t: "), (const char *)name);
    return add_number(at, "\nstepping\t: ", version & 15);
}

static char *add_flag(char *at, const struct flag *flag)
{
    const bool is_set = (ask(flag->leaf, flag->subleaf).word[flag->word] >> flag->bit & 1) != 0;
    return is_set ? stpcpy(stpcpy(at, " "), flag->name) : at;
}

void arch_cpu_describe(char text[ARCH_CPUINFO_BYTES], uint32_t index, uint32_t count)
{
    char *at = add_identity(add_number(text, "processor\t: ", index));
    at = stpcpy(at, "\ncpu MHz\t\t: 1000.000\ncache size\t: 16384 KB\nphysical id\t: 0");
    at = add_number(at, "\nsiblings\t: ", count);
    at = add_number(at, "\ncore id\t\t: ", index);
    at = add_number(at, "\ncpu cores\t: ", count);
    at = stpcpy(at,
                "\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge "
                "mca cmov pat pse36 clflush mmx fxsr sse sse2 syscall nx lm constant_tsc");
    at = add_flag(at, &(struct flag){"cx16", 1, 0, ECX, 13});
    at = add_flag(at, &(struct flag){"lahf_lm", EXTENDED + 1, 0, ECX, 0});
    for (uint32_t i = 0; i < COUNT(features); i++) {
        at = is_virtual() || has(i) ? add_flag(at, &features[i]) : at;
    }
    at = stpcpy(at, "\nbogomips\t: 2000.00\nclflush size\t: 64\ncache_alignment\t: 64\n\n");
    SHM_ASSERT(at < text + ARCH_CPUINFO_BYTES);
}
