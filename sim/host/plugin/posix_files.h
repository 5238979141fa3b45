/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin's front end of the file system (fs/fs.h): its descriptors, working directory, umask and
 * devices. interpose_file.c and interpose_path.c route its C library calls here. Each function
 * returns the same value as the call of that name, or -errno.
 *
 * The disk is the plugin's root directory, and the plugin is root, so modes are stored but not
 * enforced. Creating a file also creates the missing directories of its path. */
#ifndef SQUALL_SIM_POSIX_FILES_H
#define SQUALL_SIM_POSIX_FILES_H

#include "sim/host/fs/fs.h"
#include "squall.h"

#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>

/* Descriptor range of simulated files. No real descriptor is this high, so an unsimulated call
 * finds no file there, and a real descriptor (standard error) is easy to recognise. */
#define POSIX_FILES_FIRST (1 << 24)
#define POSIX_FILES_COUNT 4096

static inline bool posix_files_has(int descriptor)
{
    return descriptor >= POSIX_FILES_FIRST;
}

/* Makes a call whose `file` is the descriptor `at`, or AT_FDCWD. */
int64_t posix_files_call(struct sq_env *env, int at, struct fs_call call);
/* The same with descriptors for `file` and `other_file`. */
int64_t posix_files_call_both(struct sq_env *env, const int at[2], struct fs_call call);

int posix_files_open(struct sq_env *env, int directory, const char *path, int flags, mode_t mode);
int posix_files_close(struct sq_env *env, int descriptor);
int posix_files_duplicate(struct sq_env *env, int descriptor);
/* As preadv2(2) and pwritev2(2). `call` has the operation, the offset, and O_APPEND and O_DSYNC for
 * this call alone. */
ssize_t posix_files_transfer(struct sq_env *env, int descriptor, const struct iovec *parts,
                             int count, struct fs_call call);
/* As fcntl(2); `argument` is its third argument. */
int posix_files_control(struct sq_env *env, int descriptor, int command, uintptr_t argument);
int posix_files_lock(struct sq_env *env, int descriptor, int operation);
/* As chdir(2); with a NULL `path`, as fchdir(2). */
int posix_files_enter(struct sq_env *env, int directory, const char *path);
mode_t posix_files_umask(struct sq_env *env, mode_t mask);
/* `call` is an FS_MAP. */
int posix_files_map(struct sq_env *env, int descriptor, struct fs_call call, void **address);

/* Converts a result to the convention of the C library. */
long posix_files_result(int64_t result);

#endif
