/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Aims a fault evenly at kinds of I/O. Two calls are of one kind if their files' paths differ only
 * in numbers, and if they are the same call after the same call on such a file.
 *
 * Example: a server appends to wal/0007.log 500 times, and writes snap/0003.tmp twice. The first
 * write after that file's creation, its later writes, its fsync and its rename each get as many
 * faults as the appends, as far as they occur often enough. */
#ifndef SQUALL_SIM_IO_KINDS_H
#define SQUALL_SIM_IO_KINDS_H

#include "sim/spec/fault.h"

struct fault_process;
struct io_file;

/* The part of a fault process. It knows only the I/O for which the fault has waited. */
struct io_kinds {
    struct io_file *files; /* NULL before the first call */
    uint32_t file_count;
    uint32_t count;
    uint64_t taken_file; /* the kind of file of the last call that counted; 0: none */
};

/* The same for paths that differ only in numbers, and never 0. */
uint64_t io_kinds_of_file(const char *path);
/* Decides at random whether this call counts as an event of the fault. */
bool io_kinds_takes(struct fault_process *process, const char *path, enum spec_io_call call);
/* True if the file is of the kind that triggered the fault, or if none did. */
bool io_kinds_has_file(const struct io_kinds *kinds, const char *path);

#endif
