/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What arch_call_on_stack (entry.c) saves directly below arch_call_stack. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_SAVED_H
#define SQUALL_PROCESS_ARCH_AARCH64_SAVED_H

#include <stdint.h>

struct arm_called {
    uint64_t x29;
    uint64_t x30; /* where the caller continues */
    uint64_t x19_to_x28[10];
    uint64_t sp;
    uint64_t padding;
};

#endif
