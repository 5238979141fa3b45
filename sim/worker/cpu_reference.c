/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Four independent chains keep several execution units busy, so that a second thread on the same
 * core slows the benchmark as it slows real programs. The loop has no branch that compilers could
 * translate in different ways. */
#include "sim/worker/cpu_reference.h"

#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/worker/machine.h"

#include <stdio.h>
#include <string.h>

#define TABLE_WORDS       32768 /* 256 KiB, which is more than a first-level cache */
#define STEPS             1500000
#define SHORT_REPETITIONS 5
#define AGE_NS_MAX        (2 * NS_PER_S)

static volatile uint64_t table[TABLE_WORDS];

static inline uint64_t step(uint64_t state)
{
    state = (state ^ (state >> 29)) * UINT64_C(0x9e3779b97f4a7c15);
    const uint64_t index = (state >> 40) % TABLE_WORDS;
    const uint64_t word = table[index];
    table[index] = state;
    return state + word + 1;
}

static int64_t time_once_ns(void)
{
    uint64_t chains[] = {1, 2, 3, 4};
    for (uint32_t i = 0; i < TABLE_WORDS; i++) {
        table[i] = i;
    }
    const int64_t began_ns = real_cpu_ns();
    for (uint32_t i = 0; i < STEPS; i++) {
        chains[0] = step(chains[0]);
        chains[1] = step(chains[1]);
        chains[2] = step(chains[2]);
        chains[3] = step(chains[3]);
    }
    const int64_t ns = real_cpu_ns() - began_ns;
    return ns > 0 ? ns : 1;
}

static int64_t identify_machine(void)
{
    static const char key[] = "model name";
    char line[256] = "";
    bool is_found = false;
    FILE *file = fopen("/proc/cpuinfo", "re");
    while (file != NULL && !is_found && fgets(line, sizeof(line), file) != NULL) {
        is_found = strncmp(line, key, strlen(key)) == 0;
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_found ? (int64_t)(hash_text(line) & UINT32_MAX) : 0;
}

struct cpu_reference cpu_reference_measure(uint32_t repetitions)
{
    int64_t times_ns[CPU_REFERENCE_REPETITIONS_MAX];
    ASSERT(repetitions > 0 && repetitions <= CPU_REFERENCE_REPETITIONS_MAX);
    for (uint32_t i = 0; i < repetitions; i++) {
        times_ns[i] = time_once_ns();
    }
    sort_stable(times_ns, repetitions, sizeof(*times_ns), compare_i64);
    const int64_t low_ns = times_ns[repetitions / 4];
    const int64_t high_ns = times_ns[repetitions * 3 / 4];
    return (struct cpu_reference){.median_ns = times_ns[repetitions / 2],
                                  .spread_thousandths = (high_ns - low_ns) * 1000 / low_ns,
                                  .machine = identify_machine()};
}

struct cpu_reference cpu_reference_recent(void)
{
    static struct cpu_reference latest;
    static int64_t measured_at_ns;
    if (latest.median_ns == 0 || real_wall_ns() - measured_at_ns > AGE_NS_MAX) {
        latest = cpu_reference_measure(SHORT_REPETITIONS);
        measured_at_ns = real_wall_ns();
        cpu_recording_set_host_ns(latest.median_ns);
    }
    return latest;
}
