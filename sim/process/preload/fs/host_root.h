/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * In the replay of a bundle, a directory stands for the host's root (sim/base/host_view.h). Only
 * /dev, /proc and /sys remain the host's. In other runs, these functions change nothing. */
#ifndef SQUALL_PRELOAD_HOST_ROOT_H
#define SQUALL_PRELOAD_HOST_ROOT_H

#include "sim/host/fs/fs_call.h"

#include <stdbool.h>
#include <sys/stat.h>

/* The path for the host's kernel of a program's absolute path. It is `text` or `real`. `follows`
 * applies to a link in the last component. */
const char *host_root_locate(const char *text, bool follows, char real[FS_PATH_SIZE]);
/* As fstatat(2) of such a path. Returns 0 or -errno. */
long host_root_stat(const char *text, struct stat *status, long flags);
/* The program's name for a path from the host's kernel. */
const char *host_root_name(const char *real);
/* Does the same in place, and adds a NUL. Returns the new length. A negative length stays. */
long host_root_rename(char name[FS_PATH_SIZE], long length);

#endif
