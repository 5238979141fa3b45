/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU architectures that squall supports, and their names in other formats. */
#ifndef SQUALL_BASE_ARCHITECTURE_H
#define SQUALL_BASE_ARCHITECTURE_H

#include <stdint.h>

struct architecture {
    const char *name;     /* in messages, results and bundles */
    const char *machine;  /* as in uname(2) */
    const char *image;    /* as in container images */
    const char *baseline; /* the variant of an image that runs on every such CPU */
    uint16_t elf_machine;
};

extern const struct architecture architecture_x86_64;
extern const struct architecture architecture_arm64;

/* The architecture of this build. */
const struct architecture *architecture_own(void);
/* Finds an architecture by any of its names, in any letter case. NULL: there is none. */
const struct architecture *architecture_find(const char *name);
/* NULL: squall does not support this value of e_machine. */
const struct architecture *architecture_of_elf(uint16_t elf_machine);

/* The platform of an image. An absent value is "". */
struct image_platform {
    const char *system;
    const char *architecture;
    const char *variant;
};

/* 0: the architecture cannot run the image. Otherwise the image with the highest rank is best. */
uint32_t architecture_rank_image(const struct architecture *architecture,
                                 struct image_platform platform);
/* True if a value of Docker's --platform, such as "linux/arm64/v8", allows the architecture. */
bool architecture_fits_platform(const struct architecture *architecture, const char *platform);

#endif
