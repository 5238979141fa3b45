/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The known bugs of stores' images. Each keeps the store from serving, whatever the application
 * does, and none loses data. `import` lists them in `knownDefects`, with their probe as `after`. */
#ifndef SQUALL_SPEC_IMAGE_DEFECT_H
#define SQUALL_SPEC_IMAGE_DEFECT_H

#include <stdint.h>

struct image_defect {
    const char *protocol; /* of the store */
    const char *probe;
    const char *evidence; /* a regular expression for the line of the store's log */
    const char *reason;
    const char *repair;
};

/* NULL after the last one. */
const struct image_defect *image_defect_at(uint32_t index);

struct run_spec;
/* The bug with this probe, if the scenario accepts it; else NULL. */
const struct image_defect *image_defect_accepted(const struct run_spec *spec, const char *probe);

#endif
