/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files and paths. */
#ifndef SQUALL_PRELOAD_FILE_H
#define SQUALL_PRELOAD_FILE_H

#include "preload.h"

#define HOME_FILE 4095 /* descriptor of the node's directory; HOME is its path in every run */
#define HOME      "/proc/self/fd/4095"

/* Prepares the first process. It runs before the program, with the turn. */
void file_begin(void);
/* These are called with fd_fork and fd_exit (fd.h), under the same rules. */
void file_fork(uint32_t parent, uint32_t child);
void file_exit(uint32_t process);

/* Create or find the file of a Unix socket. -EXDEV: the path is not on the simulated disk. */
long file_make_socket(const char *path, uint64_t *inode);
long file_find_socket(const char *path, uint64_t *inode);
/* Reports a path that the program read or looked up, unless it is in the node's directory. */
void file_report_input(long directory, const char *path, bool is_listed);

#endif
