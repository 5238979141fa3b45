/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Translates between a program's paths and those of the host's kernel, in two steps. A fixed path
 * (sim/base/fixed_path.h) stands for a host path. In the replay of a bundle, a directory then
 * stands for the host's root (sim/base/host_view.h), and only /dev, /proc and /sys remain the
 * host's. */
#ifndef SQUALL_PRELOAD_HOST_ROOT_H
#define SQUALL_PRELOAD_HOST_ROOT_H

#include "sim/host/fs/fs_call.h"

#include <sys/stat.h>

/* The path for the host's kernel of a program's absolute path. It is `text` or `real`. `follows`
 * applies to a link in the last component. */
const char *host_root_locate(const char *text, bool follows, char real[FS_PATH_SIZE]);
/* As fstatat(2) of such a path. Returns 0 or -errno. */
long host_root_stat(const char *text, struct stat *status, long flags);
/* The host path of a program's path, as squall names the file. It is `text` or `room`. */
const char *host_root_plain(const char *text, char room[FS_PATH_SIZE]);
/* Reports a program's path as an input of the run. */
void host_root_input(const char *text, bool is_listed);
/* The program has opened or entered this path. If it is a fixed one, the file keeps such a name. */
void host_root_reach(const char *text, bool follows);
/* The program's name for a host path, or for a path from the host's kernel. It points into `real`
 * or `room`, which may be the same. */
const char *host_root_name(const char *real, char room[FS_PATH_SIZE]);
/* Does the same in place, and adds a NUL. Returns the new length. A negative length stays. */
long host_root_rename(char name[FS_PATH_SIZE], long length);

#endif
