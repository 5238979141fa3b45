/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the host's features with the instruction cpuid, as programs do. /proc/cpuinfo can differ
 * from it, for example under an emulator. */
#include "sim/base/virtual_cpu.h"

#include "sim/base/base.h"

#ifdef __x86_64__
#include <cpuid.h>

enum cpu_register { EAX, EBX, ECX, EDX };
enum group { GROUP_HOST, GROUP_V2, GROUP_V3, GROUP_CRYPTO };

static const struct feature {
    uint32_t leaf;
    uint32_t subleaf;
    enum cpu_register word;
    uint32_t bit;
    uint32_t state;
    enum group group;
} known[] = {
#define FEATURE(name, leaf, subleaf, word, bit, state, group)                                      \
    {leaf, subleaf, word, bit, state, GROUP_##group},
#include "sim/base/virtual_cpu.def"
};
static_assert(UINT64_C(1) << ARRAY_COUNT(known) <= VIRTUAL_CPU, "each feature has its own bit");

static bool has_bit(const struct feature *feature)
{
    unsigned words[4] = {0};
    return __get_cpuid_count(feature->leaf, feature->subleaf, &words[EAX], &words[EBX], &words[ECX],
                             &words[EDX]) != 0 &&
           (words[feature->word] >> feature->bit & 1) != 0;
}

static bool has_feature(const struct feature *feature)
{
    static const struct feature xgetbv = {1, 0, ECX, 27, 0, GROUP_HOST};
    uint32_t enabled = 0;
    if (feature->state != 0 && has_bit(&xgetbv)) {
        __asm__ volatile("xgetbv" : "=a"(enabled) : "c"(0) : "edx");
    }
    return (enabled & feature->state) == feature->state && has_bit(feature);
}

uint64_t virtual_cpu_host(void)
{
    static thread_local uint64_t features;
    static thread_local bool is_known;
    for (uint32_t i = 0; !is_known && i < ARRAY_COUNT(known); i++) {
        features |= has_feature(&known[i]) ? UINT64_C(1) << i : 0;
    }
    is_known = true;
    return features;
}

/* The features of a group, or 0 if the set lacks one of them. */
static uint64_t whole(enum group group, uint64_t features)
{
    uint64_t members = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(known); i++) {
        members |= known[i].group == group ? UINT64_C(1) << i : 0;
    }
    return (features & members) == members ? members : 0;
}

uint64_t virtual_cpu_within(uint64_t features)
{
    const uint64_t second = whole(GROUP_V2, features);
    return VIRTUAL_CPU |
           (second != 0 ? second | whole(GROUP_V3, features) | whole(GROUP_CRYPTO, features) : 0);
}

static const char *level_of(uint64_t features)
{
    const bool has_crypto = whole(GROUP_CRYPTO, features) != 0;
    if (whole(GROUP_V2, features) == 0) {
        return "x86-64";
    }
    if (whole(GROUP_V3, features) == 0) {
        return has_crypto ? "x86-64-v2" : "x86-64-v2 without AES-NI";
    }
    return has_crypto ? "x86-64-v3" : "x86-64-v3 without AES-NI";
}
#elifdef __aarch64__
#include <sys/auxv.h>

/* The bit of the row `aes` stands for all of these. arm64 has no other features. */
#define EXTENDED UINT64_C(1)
#define REQUIRED (HWCAP_AES | HWCAP_PMULL | HWCAP_SHA1 | HWCAP_SHA2 | HWCAP_CRC32 | HWCAP_ATOMICS)

uint64_t virtual_cpu_host(void)
{
    return (getauxval(AT_HWCAP) & REQUIRED) == REQUIRED ? EXTENDED : 0;
}

uint64_t virtual_cpu_within(uint64_t features)
{
    return VIRTUAL_CPU | (features & EXTENDED);
}

static const char *level_of(uint64_t features)
{
    return (features & EXTENDED) != 0 ? "Armv8 with atomics and AES" : "Armv8";
}
#else
uint64_t virtual_cpu_host(void)
{
    return 0;
}

uint64_t virtual_cpu_within(uint64_t)
{
    return VIRTUAL_CPU;
}

static const char *level_of(uint64_t)
{
    return "virtual";
}
#endif

static thread_local uint64_t adopted;

uint64_t virtual_cpu_current(void)
{
    return adopted != 0 ? adopted : virtual_cpu_within(virtual_cpu_host());
}

void virtual_cpu_adopt(uint64_t stored)
{
    if (virtual_cpu_within(stored & virtual_cpu_host()) == stored) {
        adopted = stored;
    }
}

const char *virtual_cpu_title(uint64_t features)
{
    return (features & VIRTUAL_CPU) != 0 ? level_of(features) : "host";
}
