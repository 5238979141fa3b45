/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks and documents the entries of the option `sysctls`. */
#ifndef SQUALL_INPUT_KERNEL_SETTINGS_H
#define SQUALL_INPUT_KERNEL_SETTINGS_H

#include "sim/base/arena.h"
#include "sim/spec/sysctl.h"

#include <stdio.h>

/* Applies an entry. Returns NULL, or the reason why squall cannot apply it. */
const char *kernel_settings_apply(struct sysctls *settings, const char *name, const char *text,
                                  struct arena *arena);
/* Prints the body of docs/reference/kernel-settings.md. */
void kernel_settings_page(FILE *out);

#endif
