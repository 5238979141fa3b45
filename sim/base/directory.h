/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Creates and removes directory trees of the host. */
#ifndef SQUALL_BASE_DIRECTORY_H
#define SQUALL_BASE_DIRECTORY_H

#include "sim/base/err.h"

#include <sys/types.h>

/* Creates a directory and its missing parents with `mode`, as `mkdir -p` does. An existing file of
 * any type counts as created, so its first use reports the error. */
[[nodiscard]] bool directory_create(const char *path, mode_t mode, struct err *err);
/* Removes as much of a tree as it can. It does not follow symbolic links. */
void directory_remove(const char *path);

#endif
