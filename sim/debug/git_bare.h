/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Bare git repositories that code under test keeps on its simulated disk. */
#ifndef SQUALL_DEBUG_GIT_BARE_H
#define SQUALL_DEBUG_GIT_BARE_H

#include "sim/base/err.h"
#include "sim/host/disk/disk.h"

#define GIT_BARE_NAME_SIZE 41 /* hexadecimal digits, and a NUL */

/* True if there is a repository at the root of the disk. */
bool git_bare_is_on(struct disk *disk);
/* Gets the commit id of HEAD. Returns false if there is no history. */
bool git_bare_tip(struct disk *disk, char tip[GIT_BARE_NAME_SIZE]);
/* Copies the repository and all other files to a directory, as the page cache shows them. */
[[nodiscard]] bool git_bare_copy(struct disk *disk, const char *folder, struct err *err);

#endif
