/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves a code address to its function and file. It allocates nothing, so signal handlers can
 * use it. */
#ifndef SQUALL_WORKER_SYMBOL_H
#define SQUALL_WORKER_SYMBOL_H

#include <stdint.h>

enum symbol_owner {
    SYMBOL_SYSTEM, /* the C library, the linker: they act for their caller */
    SYMBOL_SQUALL,
    SYMBOL_CODE, /* code under test: a model, a plugin, a library */
};

struct symbol {
    enum symbol_owner owner;
    bool is_program;    /* in the file of the program itself */
    bool is_dependency; /* in a library that both squall and the code under test may call */
    char file[64];      /* "libraft.so.2"; "": no file has the address */
    char function[80];  /* "raft_apply"; else its offset in the file, "+0x1f30" */
};

void symbol_find(uintptr_t address, struct symbol *symbol);

#endif
