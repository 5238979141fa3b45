/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks a process's stores to mapped files of the node (sim/host/fs/fs_guard.h), and hides the
 * write protection from the program. Nothing here blocks or changes the run. */
#ifndef SQUALL_PRELOAD_STORES_H
#define SQUALL_PRELOAD_STORES_H

#include "sim/process/loader/space.h"

#include <signal.h>

/* Guards a new mapping. `arg` are the arguments of mmap(2), with its result as the address. `file`
 * is a descriptor of its struct fs_stores. */
void stores_guard(const long *arg, long file);
/* True if a guard has caused the signal. The instruction can then be repeated. */
bool stores_handle_fault(const siginfo_t *info);
/* Call it before each handler, because the host's kernel cannot write to a guarded block. */
void stores_before_call(long number, const long *arg);
/* Makes the host's /proc/self/maps show the program's own protections. */
void stores_reveal(void);
/* The same for a range. */
void stores_open(uint64_t start, uint64_t end);
/* Makes that file show only the program's own boundaries between mappings within a range. */
void stores_merge(uint64_t start, uint64_t end);
/* Call it in the parent, after a fork that has copied the memory. */
void stores_fork(void);
/* Call it when the process is about to lose its memory. */
void stores_exit(void);

/* These replace the functions of loader/space.h. */
long stores_map(struct space *space, enum space_part part, const long *arg);
long stores_unmap(struct space *space, const long *arg);
long stores_protect(struct space *space, const long *arg);
long stores_remap(struct space *space, const long *arg);

#endif
