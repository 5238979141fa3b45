/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Code that reads the timestamp counter keeps working while squall has programs. */
#include "sim/process/arch/timestamp.h"
#include "tests/unit/harness.h"

#include <setjmp.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>

static sigjmp_buf recovery;

static int setting(void)
{
    int value = 0;
    return prctl(PR_GET_TSC, &value) == 0 ? value : -1;
}

static void recover(int number)
{
    siglongjmp(recovery, number);
}

/* Writes to `address`, or raises SIGSEGV if it is NULL. */
static bool reaches_previous_handler(volatile char *address)
{
    struct sigaction original;
    volatile bool was_handled = true;
    sigaction(SIGSEGV, &(struct sigaction){.sa_handler = recover}, &original);
    timestamp_disable();
    if (sigsetjmp(recovery, 1) == 0) {
        if (address != NULL) {
            *address = 1;
        } else {
            (void)raise(SIGSEGV);
        }
        was_handled = false;
    }
    timestamp_restore();
    sigaction(SIGSEGV, &original, NULL);
    return was_handled;
}

TEST(timestamp, the_last_node_restores_the_counter)
{
    timestamp_disable();
    timestamp_disable();
    timestamp_restore();
    const int with_one_node = setting();
    timestamp_restore();
    CHECK_EQUAL(with_one_node, PR_TSC_SIGSEGV);
    CHECK_EQUAL(setting(), PR_TSC_ENABLE);
}

TEST(timestamp, reading_the_counter_enables_it)
{
    timestamp_disable();
    CHECK(__builtin_ia32_rdtsc() != 0);
    CHECK_EQUAL(setting(), PR_TSC_ENABLE);
    timestamp_restore();
}

TEST(timestamp, other_faults_reach_the_previous_handler)
{
    char *page = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    REQUIRE(page != MAP_FAILED);
    CHECK(reaches_previous_handler(page));
    CHECK(reaches_previous_handler(NULL));
    munmap(page, 1);
}
