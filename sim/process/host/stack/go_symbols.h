/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the section .gopclntab of Go 1.18 and later. Go's runtime needs that table of functions and
 * lines, so stripped programs have it too. */
#ifndef SQUALL_PROCESS_GO_SYMBOLS_H
#define SQUALL_PROCESS_GO_SYMBOLS_H

#include "sim/process/host/stack/file_bytes.h"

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

/* ------------------------------------------------------------------------------- the whole table
 */

struct go_table {
    struct file_bytes bytes;
    uint64_t text;  /* the address of the first function */
    uint64_t count; /* of functions; 0: the file has no such table */
    uint8_t quantum;
};

/* A position in a list of values, each of which applies to a range of a function's code. */
struct go_values {
    uint64_t at; /* in the table; 0: the list has ended */
    uint64_t end;
    uint32_t value;
};

/* A position in the lines of a function. */
struct go_lines {
    const struct go_table *table;
    uint32_t unit;
    struct go_values files;
    struct go_values numbers;
    struct go_values inlining;
};

struct go_function {
    const char *name;
    uint64_t address;
    bool is_special; /* a wrapper that the compiler has generated, or a part of the runtime */
    struct go_lines lines;
};

struct go_line {
    const char *file; /* equal names have equal addresses */
    uint32_t number;
    bool is_inlined; /* it belongs to another function */
};

struct go_table go_symbols_table(const char *data, size_t size);
/* False: the table has fewer functions. */
bool go_symbols_function(const struct go_table *table, uint64_t index,
                         struct go_function *function);
/* False: no function contains the address. */
bool go_symbols_function_at(const struct go_table *table, uint64_t address,
                            struct go_function *function);
/* Reads the lines in the order of their code. False: the function has ended. */
bool go_symbols_next_line(struct go_lines *lines, struct go_line *line);

#endif
