/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The contents of the memory that fork(2) does not copy: the nodes' shared memory, mapped files of
 * their disks, the programs' memfds, and shared anonymous mappings. */
#ifndef SQUALL_PROCESS_SAVED_MEMORY_H
#define SQUALL_PROCESS_SAVED_MEMORY_H

#include "sim/process/host/frozen.h"

struct saved_memory {
    struct vec objects;
    struct vec private_views;
};

void saved_memory_init(struct saved_memory *saved);
void saved_memory_release(struct saved_memory *saved);
/* `processes` has every struct frozen of the run, and must outlive `saved`. False: the host has
 * refused a call. */
bool saved_memory_save(struct saved_memory *saved, const struct vec *processes);
/* False: the same, or a copy has made a change that cannot be undone. */
bool saved_memory_restore(const struct saved_memory *saved);

#endif
