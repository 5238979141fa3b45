/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The description of the host's CPU. */
#include "sim/worker/software/host_cpu.h"
#include "tests/unit/harness.h"

TEST(host_cpu, the_first_cpu_is_described_on_both_architectures)
{
    struct arena arena;
    arena_init(&arena);
    CHECK_TEXT(host_cpu_describe("processor\t: 0\nvendor_id\t: AuthenticAMD\ncpu family\t: 25\n"
                                 "model\t\t: 1\nmodel name\t: AMD EPYC 7763\ncpu MHz\t\t: 2450\n",
                                 &arena),
               "AuthenticAMD, AMD EPYC 7763, family 25, model 1");
    CHECK_TEXT(host_cpu_describe("processor\t: 0\nCPU implementer\t: 0x41\nCPU part\t: 0xd0c\n\n"
                                 "processor\t: 1\nmodel name\t: other\n",
                                 &arena),
               "implementer 0x41, part 0xd0c");
    CHECK(host_cpu_describe("", &arena) == NULL);
    arena_release(&arena);
}
