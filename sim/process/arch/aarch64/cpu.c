/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answers of the virtual CPU. Programs learn its features from the auxiliary vector. That has
 * no HWCAP_CPUID, so correct programs do not read the identification registers, not even in
 * generated code. No program sees SVE, SME, memory tags, branch targets or pointer authentication.
 */
#include "sim/process/arch/cpu.h"

#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/aarch64/system.h"
#include "sim/process/shm/shm_base.h"

#include <asm/hwcap.h>
#include <sys/prctl.h>

#define BASIC    (HWCAP_FP | HWCAP_ASIMD)
#define EXTENDED (HWCAP_AES | HWCAP_PMULL | HWCAP_SHA1 | HWCAP_SHA2 | HWCAP_CRC32 | HWCAP_ATOMICS)
/* What a program may use of the host's CPU. Later bits can stand for new registers. */
#define OF_HOST  ((HWCAP_PACA - 1) & ~(HWCAP_EVTSTRM | HWCAP_CPUID | HWCAP_SVE))
#define OF_HOST2 (HWCAP2_FLAGM2 | HWCAP2_FRINT | HWCAP2_I8MM | HWCAP2_BF16 | HWCAP2_RNG)

#define ALL_KEYS (PR_PAC_APIAKEY | PR_PAC_APIBKEY | PR_PAC_APDAKEY | PR_PAC_APDBKEY)

/* The other registers read as 0. */
static const struct {
    enum system_register name;
    uint64_t value;
} answers[] = {
    {SYSTEM_MIDR, 0x410fd000},   /* Arm, with a part number that no CPU has */
    {SYSTEM_MPIDR, 0x80000000},  /* as Linux answers */
    {SYSTEM_PFR0, 0x11},         /* 64-bit code, floating point and SIMD */
    {SYSTEM_DFR0, 0x6},          /* as Linux answers */
    {SYSTEM_MMFR0, 0xff000000},  /* the same */
    {SYSTEM_CTR, 0x8444c004},    /* lines of 64 bytes; new code needs cache maintenance */
    {SYSTEM_CNTFRQ, 1000000000}, /* the counter is a clock in nanoseconds */
};
#define ISAR0_EXTENDED 0x211120

static uint64_t chosen;
static uint64_t capabilities; /* AT_HWCAP */

/* The keys are random, and signed return addresses stay on the stack. execve(2) turns them on
 * again. The call fails on a host without them. */
void arch_cpu_begin(uint64_t set)
{
    chosen = set;
    REAL(SYS_prctl, PR_PAC_SET_ENABLED_KEYS, ALL_KEYS, 0);
}

bool arch_cpu_traps(const uint8_t *)
{
    return false;
}

uint64_t arch_cpu_capabilities(uint64_t type, uint64_t of_host)
{
    const bool is_virtual = (chosen & VIRTUAL_CPU) != 0;
    if (type != AT_HWCAP) {
        return is_virtual ? 0 : of_host & OF_HOST2;
    }
    capabilities = !is_virtual             ? of_host & OF_HOST
                   : chosen != VIRTUAL_CPU ? BASIC | EXTENDED
                                           : BASIC;
    return capabilities;
}

bool arch_cpu_answer(mcontext_t *machine, const siginfo_t *info)
{
    const uint32_t name = system_faulted_at(machine, info);
    uint64_t value = name == SYSTEM_ISAR0 && chosen != VIRTUAL_CPU ? ISAR0_EXTENDED : 0;
    if (name != SYSTEM_CNTFRQ && (name < SYSTEM_MIDR || name > SYSTEM_CTR)) {
        return false;
    }
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        value = answers[i].name == name ? answers[i].value : value;
    }
    system_finish(machine, value);
    return true;
}

void arch_cpu_describe(char text[ARCH_CPUINFO_BYTES], uint32_t index, uint32_t)
{
    static const char *const names[] = {
        "fp",      "asimd", "evtstrm", "aes",   "pmull",    "sha1",   "sha2", "crc32",
        "atomics", "fphp",  "asimdhp", "cpuid", "asimdrdm", "jscvt",  "fcma", "lrcpc",
        "dcpop",   "sha3",  "sm3",     "sm4",   "asimddp",  "sha512", "sve",  "asimdfhm",
        "dit",     "uscat", "ilrcpc",  "flagm", "ssbs",     "sb"};
    uint32_t unit = 1;
    char *at = stpcpy(text, "processor\t: ");
    while (index / unit >= 10) {
        unit *= 10;
    }
    for (; unit > 0; unit /= 10) {
        *at++ = (char)('0' + index / unit % 10);
    }
    at = stpcpy(at, "\nBogoMIPS\t: 2000.00\nFeatures\t:");
    for (uint32_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        at = (capabilities >> i & 1) != 0 ? stpcpy(stpcpy(at, " "), names[i]) : at;
    }
    at = stpcpy(at, "\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x0\n"
                    "CPU part\t: 0xd00\nCPU revision\t: 0\n\n");
    SHM_ASSERT(at < text + ARCH_CPUINFO_BYTES);
}
