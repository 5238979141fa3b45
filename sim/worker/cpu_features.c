/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the features from /proc/cpuinfo, which omits those that the kernel has disabled. */
#include "sim/worker/cpu_features.h"

#include "sim/base/base.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The extensions of x86-64 that libc, Go, the JVM and OpenSSL choose code by. Results files store
 * the positions, so only append. */
static const char *const names[] = {
    "aes",        "pni",          "ssse3",       "sse4_1",        "sse4_2",
    "popcnt",     "pclmulqdq",    "avx",         "avx2",          "fma",
    "f16c",       "bmi1",         "bmi2",        "abm",           "adx",
    "movbe",      "erms",         "fsrm",        "sha_ni",        "rdrand",
    "rdseed",     "rdtscp",       "rtm",         "xsave",         "xsavec",
    "gfni",       "vaes",         "vpclmulqdq",  "avx_vnni",      "avx512f",
    "avx512bw",   "avx512cd",     "avx512dq",    "avx512vl",      "avx512ifma",
    "avx512vbmi", "avx512_vbmi2", "avx512_vnni", "avx512_bitalg", "avx512_vpopcntdq",
    "amx_tile",   "sse4a",
};
static_assert(ARRAY_COUNT(names) < 64, "a set has 64 bits, and is stored as a signed integer");

static uint64_t parse_flags(const char *at)
{
    uint64_t features = 0;
    while (*at != '\0') {
        const size_t length = strcspn(at, " \n");
        for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
            if (strlen(names[i]) == length && strncmp(at, names[i], length) == 0) {
                features |= UINT64_C(1) << i;
            }
        }
        at += length + strspn(at + length, " \n");
    }
    return features;
}

uint64_t cpu_features_of_host(void)
{
    static _Thread_local uint64_t features;
    FILE *file = features == 0 ? fopen("/proc/cpuinfo", "re") : NULL;
    char *line = NULL;
    size_t room = 0;
    if (file == NULL) {
        return features;
    }
    while (features == 0 && getline(&line, &room, file) > 0) {
        features = strncmp(line, "flags", strlen("flags")) == 0 ? parse_flags(line) : 0;
    }
    free(line);
    (void)fclose(file);
    return features;
}

static void add_names(struct text *text, const char *separator, uint64_t features)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if ((features >> i & 1) != 0) {
            text_printf(text, "%s%s", separator, names[i]);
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
