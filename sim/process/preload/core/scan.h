/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Searches a file for sensitive instructions (arch/cpu.h). The sections, symbols and unwinding
 * tables of an ELF file tell where its code is. It makes no system call, and accepts any file. */
#ifndef SQUALL_PRELOAD_SCAN_H
#define SQUALL_PRELOAD_SCAN_H

#include "sim/process/shm/shm_functions.h"
#include "sim/process/shm/shm_scan.h"

/* The caller sets the first four members, and clears the others. */
struct scan_file {
    const uint8_t *bytes; /* aligned to a page */
    size_t size;
    size_t code_offset; /* the range of the file that is mapped as code */
    uint32_t code_size;
    bool has_functions; /* `functions` has been read */
    struct shm_functions functions;
};

/* The result for the part of the code that begins at `from`. Its key is 0. */
struct shm_scan scan_file_next(struct scan_file *file, uint32_t from);

#endif
