/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The executable and the libraries that a process has mapped, each with the content of its ELF
 * file. A file may belong to the host, to an image or bind mount, or to the node's disk.
 *
 * Call these functions outside the node (stacks_call_outside), because they open host files. */
#ifndef SQUALL_PROCESS_MODULES_H
#define SQUALL_PROCESS_MODULES_H

#include "sim/base/vec.h"
#include "sim/process/host/process.h"
#include "sim/process/host/stack/threads.h"

struct module {
    char *path;     /* as the program sees it, without symbolic links */
    uint64_t start; /* of its first segment */
    uint64_t end;
    uint64_t bias; /* added to the addresses in the file */
    char *data;    /* a private, writable mapping of the file */
    size_t size;
    uint64_t identity; /* the same for the same content during a command; 0: unknown */
};

/* Initializes a vec of struct module, in the order of their addresses. False: the host hides the
 * mappings of the process. */
bool modules_list(struct vec *modules, struct process *process, const struct threads *threads);
void modules_release(struct vec *modules);
/* NULL: the address is in no module, as for code that a runtime has compiled. */
struct module *modules_find(const struct vec *modules, uint64_t address);

#endif
