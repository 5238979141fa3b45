/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the features with the instruction CPUID, as programs do. /proc/cpuinfo can differ from it,
 * for example under an emulator. */
#include "sim/worker/software/cpu_features.h"

#include "sim/base/base.h"

#ifdef __x86_64__
#include <cpuid.h>
#endif

#define EXTENDED 0x80000001
/* The registers that the kernel must have enabled in XCR0. */
#define STATE_AVX    0x6
#define STATE_AVX512 0xe6
#define STATE_AMX    0x60000

enum cpu_register { EAX, EBX, ECX, EDX };

/* The extensions of x86-64 that libc, Go, the JVM and OpenSSL choose code by, with their names in
 * /proc/cpuinfo. Results files store the positions, so only append. */
static const struct feature {
    const char *name;
    uint32_t leaf;
    uint32_t subleaf;
    enum cpu_register word;
    uint32_t bit;
    uint32_t state;
} known[] = {
    {"aes", 1, 0, ECX, 25, 0},
    {"pni", 1, 0, ECX, 0, 0},
    {"ssse3", 1, 0, ECX, 9, 0},
    {"sse4_1", 1, 0, ECX, 19, 0},
    {"sse4_2", 1, 0, ECX, 20, 0},
    {"popcnt", 1, 0, ECX, 23, 0},
    {"pclmulqdq", 1, 0, ECX, 1, 0},
    {"avx", 1, 0, ECX, 28, STATE_AVX},
    {"avx2", 7, 0, EBX, 5, STATE_AVX},
    {"fma", 1, 0, ECX, 12, STATE_AVX},
    {"f16c", 1, 0, ECX, 29, STATE_AVX},
    {"bmi1", 7, 0, EBX, 3, 0},
    {"bmi2", 7, 0, EBX, 8, 0},
    {"abm", EXTENDED, 0, ECX, 5, 0},
    {"adx", 7, 0, EBX, 19, 0},
    {"movbe", 1, 0, ECX, 22, 0},
    {"erms", 7, 0, EBX, 9, 0},
    {"fsrm", 7, 0, EDX, 4, 0},
    {"sha_ni", 7, 0, EBX, 29, 0},
    {"rdrand", 1, 0, ECX, 30, 0},
    {"rdseed", 7, 0, EBX, 18, 0},
    {"rdtscp", EXTENDED, 0, EDX, 27, 0},
    {"rtm", 7, 0, EBX, 11, 0},
    {"xsave", 1, 0, ECX, 26, 0},
    {"xsavec", 13, 1, EAX, 1, 0},
    {"gfni", 7, 0, ECX, 8, 0},
    {"vaes", 7, 0, ECX, 9, STATE_AVX},
    {"vpclmulqdq", 7, 0, ECX, 10, STATE_AVX},
    {"avx_vnni", 7, 1, EAX, 4, STATE_AVX},
    {"avx512f", 7, 0, EBX, 16, STATE_AVX512},
    {"avx512bw", 7, 0, EBX, 30, STATE_AVX512},
    {"avx512cd", 7, 0, EBX, 28, STATE_AVX512},
    {"avx512dq", 7, 0, EBX, 17, STATE_AVX512},
    {"avx512vl", 7, 0, EBX, 31, STATE_AVX512},
    {"avx512ifma", 7, 0, EBX, 21, STATE_AVX512},
    {"avx512vbmi", 7, 0, ECX, 1, STATE_AVX512},
    {"avx512_vbmi2", 7, 0, ECX, 6, STATE_AVX512},
    {"avx512_vnni", 7, 0, ECX, 11, STATE_AVX512},
    {"avx512_bitalg", 7, 0, ECX, 12, STATE_AVX512},
    {"avx512_vpopcntdq", 7, 0, ECX, 14, STATE_AVX512},
    {"amx_tile", 7, 0, EDX, 24, STATE_AMX},
    {"sse4a", EXTENDED, 0, ECX, 6, 0},
};
static_assert(ARRAY_COUNT(known) < 64, "a set has 64 bits, and is stored as a signed integer");

#ifdef __x86_64__
static bool has_bit(const struct feature *feature)
{
    unsigned words[4] = {0};
    return __get_cpuid_count(feature->leaf, feature->subleaf, &words[EAX], &words[EBX], &words[ECX],
                             &words[EDX]) != 0 &&
           (words[feature->word] >> feature->bit & 1) != 0;
}

static bool has_feature(const struct feature *feature)
{
    static const struct feature xgetbv = {"osxsave", 1, 0, ECX, 27, 0};
    uint32_t enabled = 0;
    if (feature->state != 0 && has_bit(&xgetbv)) {
        __asm__ volatile("xgetbv" : "=a"(enabled) : "c"(0) : "edx");
    }
    return (enabled & feature->state) == feature->state && has_bit(feature);
}
#else
static bool has_feature(const struct feature *feature)
{
    (void)feature;
    return false;
}
#endif

uint64_t cpu_features_of_host(void)
{
    static _Thread_local uint64_t features;
    static _Thread_local bool is_known;
    for (uint32_t i = 0; !is_known && i < ARRAY_COUNT(known); i++) {
        features |= has_feature(&known[i]) ? UINT64_C(1) << i : 0;
    }
    is_known = true;
    return features;
}

const char *cpu_features_name(uint32_t bit)
{
    return bit < ARRAY_COUNT(known) ? known[bit].name : NULL;
}

static void add_names(struct text *text, const char *separator, uint64_t features)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(known); i++) {
        if ((features >> i & 1) != 0) {
            text_printf(text, "%s%s", separator, known[i].name);
            separator = ", ";
        }
    }
}

void cpu_features_describe(uint64_t stored, struct text *text)
{
    const uint64_t host = cpu_features_of_host();
    const uint64_t lacking = stored & ~host;
    text_add(text, "this CPU");
    add_names(text, " lacks ", lacking);
    add_names(text, lacking != 0 ? " and adds " : " adds ", host & ~stored);
}
