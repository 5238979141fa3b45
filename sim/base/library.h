/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads a shared library at its first use, so that squall starts quickly and runs without it. */
#ifndef SQUALL_BASE_LIBRARY_H
#define SQUALL_BASE_LIBRARY_H

#include <stdint.h>

struct library_function {
    const char *name;
    void *pointer; /* the address of a function pointer */
};

/* Sets the pointer of each function. Returns NULL, or the reason of the failure. */
const char *library_load(const char *file, const struct library_function *functions,
                         uint32_t count);

#endif
