/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names and variants are those of the OCI image index, with the aliases that containerd
 * accepts. */
#include "sim/base/architecture.h"

#include "sim/base/base.h"

#include <elf.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

const struct architecture architecture_x86_64 = {"x86-64", "x86_64", "amd64", "v1", EM_X86_64};
const struct architecture architecture_arm64 = {"arm64", "aarch64", "arm64", "v8", EM_AARCH64};

static const struct architecture *const all[] = {&architecture_x86_64, &architecture_arm64};

const struct architecture *architecture_own(void)
{
#ifdef __aarch64__
    return &architecture_arm64;
#else
    return &architecture_x86_64;
#endif
}

const struct architecture *architecture_find(const char *name)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(all); i++) {
        if (strcasecmp(name, all[i]->name) == 0 || strcasecmp(name, all[i]->machine) == 0 ||
            strcasecmp(name, all[i]->image) == 0) {
            return all[i];
        }
    }
    return NULL;
}

const struct architecture *architecture_of_elf(uint16_t elf_machine)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(all); i++) {
        if (all[i]->elf_machine == elf_machine) {
            return all[i];
        }
    }
    return NULL;
}

uint32_t architecture_rank_image(const struct architecture *architecture,
                                 struct image_platform platform)
{
    ASSERT(architecture != NULL);
    if ((platform.system[0] != '\0' && strcmp(platform.system, "linux") != 0) ||
        (platform.architecture[0] != '\0' &&
         architecture_find(platform.architecture) != architecture)) {
        return 0;
    }
    return platform.variant[0] == '\0' || strcmp(platform.variant, architecture->baseline) == 0 ? 2
                                                                                                : 1;
}

bool architecture_fits_platform(const struct architecture *architecture, const char *platform)
{
    const char *slash = strchr(platform, '/');
    const char *start = slash != NULL ? slash + 1 : platform;
    char name[16];
    (void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(start, "/"), start);
    return platform[0] == '\0' || strcasecmp(platform, "linux") == 0 ||
           architecture_find(name) == architecture;
}
