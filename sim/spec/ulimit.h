/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An entry of the option `ulimits`, with the names and the syntax of `docker run --ulimit`. */
#ifndef SQUALL_SPEC_ULIMIT_H
#define SQUALL_SPEC_ULIMIT_H

#include <stdint.h>

struct ulimit {
    int resource; /* of getrlimit(2) */
    uint64_t soft;
    uint64_t hard;
};

/* Reads a limit or "SOFT:HARD". Returns NULL, or the reason why squall cannot apply the entry. */
const char *ulimit_read(const char *name, const char *text, struct ulimit *limit);

#endif
