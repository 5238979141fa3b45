/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A worker is pinned to a CPU only while it has programs. */
#include "sim/base/cpu_pin.h"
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

/* Leaves the process on another CPU, if there is one, without restricting it. */
static void move_away(int cpu)
{
    cpu_set_t allowed;
    CHECK_EQUAL(sched_getaffinity(0, sizeof(allowed), &allowed), 0);
    cpu_set_t others = allowed;
    CPU_CLR((size_t)cpu, &others);
    (void)sched_setaffinity(0, sizeof(others), &others);
    CHECK_EQUAL(sched_setaffinity(0, sizeof(allowed), &allowed), 0);
}

TEST(cpu_pin, a_repeated_run_has_the_same_cpu)
{
    cpu_pin_begin_order(true);
    cpu_pin_acquire();
    const int first = sched_getcpu();
    for (int run = 0; run < 20; run++) {
        cpu_pin_release();
        move_away(first);
        cpu_pin_acquire();
        cpu_pin_renew();
        CHECK_EQUAL(sched_getcpu(), first);
    }
    cpu_pin_release();
}
