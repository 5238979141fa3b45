/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The clocks are those of the process, not of simulated nodes; the version covers the program's own
 * bytes. */
#include "sim/worker/machine.h"

#include "sim/base/hash.h"

#include <stdio.h>
#include <time.h>

const char *build_version(void)
{
    static char version[64];
    if (version[0] != '\0') {
        return version;
    }
    uint64_t digest = 0;
    FILE *file = fopen("/proc/self/exe", "rb");
    if (file != NULL) {
        static char chunk[65536];
        for (size_t got = fread(chunk, 1, sizeof(chunk), file); got > 0;
             got = fread(chunk, 1, sizeof(chunk), file)) {
            digest = hash_mix(digest, hash_bytes(chunk, got));
        }
        fclose(file);
    }
    snprintf(version, sizeof(version), "%s (build %016llx)", SQUALL_VERSION,
             (unsigned long long)digest);
    return version;
}

static int64_t clock_ns(clockid_t id)
{
    struct timespec now;
    clock_gettime(id, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

int64_t real_wall_ns(void)
{
    return clock_ns(CLOCK_MONOTONIC);
}

int64_t real_cpu_ns(void)
{
    return clock_ns(CLOCK_PROCESS_CPUTIME_ID);
}
