/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The POSIX file API of a process (descriptors, positions, paths and directories) on the flat disk
 * of its node. interpose_file.c routes a plugin's C library calls here.
 *
 * Each function returns the same value as the call of that name, or -errno. It takes as much
 * virtual time as the disk does.
 *
 * A path without its leading slash is a name on the disk. `.`, `..` and double slashes are
 * resolved, and a relative path starts at the root. Files can be put into a directory that was
 * never created, as if the whole tree existed. A directory can be listed if it was created or is
 * not empty. fsync of any directory makes all names durable. There are no links, owners,
 * permissions or timestamps, and every lock request succeeds. */
#ifndef SQUALL_SIM_POSIX_FILES_H
#define SQUALL_SIM_POSIX_FILES_H

#include "squall.h"

#include <sys/stat.h>
#include <sys/types.h>

/* Descriptor range of simulated files. No real descriptor is this high, so an unsimulated call
 * finds no file there, and a real descriptor (standard error) is easy to recognise. */
#define POSIX_FILES_FIRST (1 << 24)
#define POSIX_FILES_COUNT 4096

static inline bool posix_files_has(int descriptor)
{
    return descriptor >= POSIX_FILES_FIRST;
}

/* `directory` is the base descriptor for a relative path, or AT_FDCWD. `flags` as in open(2). */
int posix_files_open(struct sq_env *env, int directory, const char *path, int flags);
int posix_files_close(struct sq_env *env, int descriptor);
int posix_files_duplicate(struct sq_env *env, int descriptor);
/* Reads or writes at `offset`. A negative offset uses and advances the file position. As with
 * read(2) and write(2), the transfer may be partial. */
ssize_t posix_files_read(struct sq_env *env, int descriptor, void *data, size_t size, off_t offset);
ssize_t posix_files_write(struct sq_env *env, int descriptor, const void *data, size_t size,
                          off_t offset);
off_t posix_files_seek(struct sq_env *env, int descriptor, off_t offset, int whence);
int posix_files_sync(struct sq_env *env, int descriptor);
int posix_files_truncate(struct sq_env *env, int descriptor, off_t size);
/* As fcntl(2); `argument` is its third argument. */
int posix_files_control(struct sq_env *env, int descriptor, int command, uintptr_t argument);

/* As fstat(2). */
int posix_files_status(struct sq_env *env, int descriptor, struct stat *status);
int posix_files_status_at(struct sq_env *env, int directory, const char *path, struct stat *status);
int posix_files_remove(struct sq_env *env, int directory, const char *path, bool is_directory);
int posix_files_rename(struct sq_env *env, const char *from, const char *to);
int posix_files_make_directory(struct sq_env *env, const char *path);
/* Lists the current entries of an open directory: for each a 'd' (directory) or 'f' and its name,
 * then an empty string. The list is in the node's memory. NULL: not a directory. */
char *posix_files_list(struct sq_env *env, int descriptor);

#endif
