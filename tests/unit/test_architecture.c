/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The choice of images and platforms, for both architectures on any host. */
#include "sim/base/architecture.h"
#include "sim/base/base.h"
#include "tests/unit/harness.h"

#include <elf.h>

TEST(architecture, each_prefers_its_own_baseline_image)
{
    static const struct {
        struct image_platform platform;
        uint32_t on_x86_64;
        uint32_t on_arm64;
    } cases[] = {
        {{"linux", "amd64", ""}, 2, 0},   {{"linux", "amd64", "v1"}, 2, 0},
        {{"linux", "amd64", "v3"}, 1, 0}, {{"linux", "arm64", ""}, 0, 2},
        {{"linux", "arm64", "v8"}, 0, 2}, {{"linux", "arm64", "v9"}, 0, 1},
        {{"linux", "aarch64", ""}, 0, 2}, {{"linux", "arm", "v8"}, 0, 0},
        {{"windows", "amd64", ""}, 0, 0}, {{"", "", ""}, 2, 2},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        CHECK_EQUAL(architecture_rank_image(&architecture_x86_64, cases[i].platform),
                    cases[i].on_x86_64);
        CHECK_EQUAL(architecture_rank_image(&architecture_arm64, cases[i].platform),
                    cases[i].on_arm64);
    }
}

TEST(architecture, a_compose_platform_fits_only_its_architecture)
{
    static const struct {
        const char *platform;
        bool on_x86_64;
        bool on_arm64;
    } cases[] = {
        {"", true, true},
        {"linux", true, true},
        {"amd64", true, false},
        {"linux/x86_64", true, false},
        {"Linux/AMD64/v2", true, false},
        {"linux/arm64", false, true},
        {"linux/arm64/v8", false, true},
        {"linux/aarch64", false, true},
        {"linux/arm/v7", false, false},
        {"linux/riscv64", false, false},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        CHECK_EQUAL(architecture_fits_platform(&architecture_x86_64, cases[i].platform),
                    cases[i].on_x86_64);
        CHECK_EQUAL(architecture_fits_platform(&architecture_arm64, cases[i].platform),
                    cases[i].on_arm64);
    }
    CHECK(architecture_of_elf(EM_AARCH64) == &architecture_arm64);
    CHECK(architecture_of_elf(EM_386) == NULL);
}
