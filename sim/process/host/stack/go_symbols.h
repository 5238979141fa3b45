/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the section .gopclntab of Go 1.18 and later. Go's runtime needs that table of functions and
 * lines, so stripped programs have it too. */
#ifndef SQUALL_PROCESS_GO_SYMBOLS_H
#define SQUALL_PROCESS_GO_SYMBOLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The texts lie in the file. */
struct go_symbol {
    const char *function;
    const char *file;
    uint32_t line;
};

/* `data` is an ELF file, which may be damaged. False: it has no such table, or no function at the
 * address. */
bool go_symbols_find(const char *data, size_t size, uint64_t address, struct go_symbol *symbol);

#endif
