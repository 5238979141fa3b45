/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the function, the source line and the inlined calls at an address of a module. */
#ifndef SQUALL_PROCESS_SYMBOLS_H
#define SQUALL_PROCESS_SYMBOLS_H

#include "sim/process/host/stack/elfutils.h"
#include "sim/process/host/stack/modules.h"

#define SYMBOLS_DEPTH_MAX 32 /* functions at one address */

/* The texts are safe on a terminal, and stay valid until squall exits. Unknown ones are "". */
struct symbols_place {
    const char *function;
    const char *file;
    uint32_t line;
};

/* Writes the innermost function first, and returns their number, which is at least 1. */
uint32_t symbols_find(const struct module *module, Dwfl_Module *handle, uint64_t address,
                      struct symbols_place places[SYMBOLS_DEPTH_MAX]);
/* Where a function, or one that is inlined, is declared. */
struct symbols_place symbols_declaration(Dwarf_Die *function);
/* The variable that contains an address, such as "table+0x40", or "". */
const char *symbols_find_variable(Dwfl_Module *handle, uint64_t address);
/* A lasting copy of a program's text, escaped and of limited length. */
const char *symbols_keep(const char *text);
/* The same for a symbol, in its readable form. */
const char *symbols_keep_symbol(const char *symbol);

#endif
