/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Where in a scenario a value was written. */
#ifndef SQUALL_SPEC_PLACE_H
#define SQUALL_SPEC_PLACE_H

#include <stdint.h>

/* A value's place in the scenario file, for messages; line 0 = not from a file. */
struct spec_place {
    const char *file;
    uint32_t line;
    uint32_t column;
};

#endif
