/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A worker is pinned to a CPU only while it has programs. */
#include "sim/process/host/cpu_pin.h"
#include "tests/unit/harness.h"

#include <sched.h>

static int allowed_cpus(void)
{
    cpu_set_t set;
    return sched_getaffinity(0, sizeof(set), &set) == 0 ? CPU_COUNT(&set) : -1;
}

TEST(cpu_pin, the_last_release_lets_the_worker_move_again)
{
    const int before = allowed_cpus();
    for (int run = 0; run < 2; run++) {
        cpu_pin_acquire();
        cpu_pin_acquire();
        cpu_pin_release();
        CHECK_EQUAL(allowed_cpus(), 1);
        cpu_pin_release();
        CHECK_EQUAL(allowed_cpus(), before);
    }
}
