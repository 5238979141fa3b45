/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * execve(2). The old program finds the file and starts the loader (loader/loader.h). The process
 * keeps its slot and the turn, and the kernel in the new program finishes the call. */
#ifndef SQUALL_PRELOAD_EXEC_H
#define SQUALL_PRELOAD_EXEC_H

#include "sim/process/preload/fs/file.h"

#define EXEC_SCRIPTS 5   /* scripts in a chain of interpreters, as in Linux */
#define EXEC_LINE    256 /* bytes of a #! line */

/* The ELF file that a name leads to. */
struct exec_target {
    long file;   /* a real descriptor with FD_CLOEXEC */
    long linker; /* the same for its dynamic linker; -1: it is static */
    struct stat status;
    uint32_t capabilities;   /* as in struct pack_inode */
    char path[FS_PATH_SIZE]; /* absolute, without symbolic links */
    /* For a script, these words replace argv[0]. They are in reverse order. */
    const char *words[2 * EXEC_SCRIPTS + 1];
    uint32_t word_count;
    char lines[EXEC_SCRIPTS + 1][EXEC_LINE];
};

/* Follows #! lines, checks the program and records it as an input. Returns 0 or -errno. `flags`
 * may be AT_SYMLINK_NOFOLLOW. It may block. */
long exec_find(const char *name, long flags, struct exec_target *target);

/* The host path of the target of a link such as /proc/self/exe. NULL: it is another path. */
const char *exec_link_target(const char *path);

#endif
