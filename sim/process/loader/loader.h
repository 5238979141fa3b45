/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall-load, the only file that a real execve(2) of a node ever starts. It is static, has no
 * libc, and contains the node's kernel (preload/). It maps the program, the program's dynamic
 * linker and the stack at squall's addresses (shm_layout.h). The kernel then joins the node and
 * jumps to the first instruction. Every program starts this way, with any C library. */
#ifndef SQUALL_LOADER_LOADER_H
#define SQUALL_LOADER_LOADER_H

#include "sim/process/shm/shm_base.h"
#include "sim/process/loader/resident.h"

#include <elf.h>

/* What the host's kernel has put on the stack. */
struct host_stack {
    char **words;
    char **variables;
    Elf64_auxv_t *vector;
    char *variable; /* that holds the handoff */
};
extern struct host_stack host_stack;

/* Maps RESIDENT, and reads the handoff from the stack. */
void loader_begin(long *stack);
/* Installs the seccomp filter, and maps the program, its dynamic linker and its stack. */
void loader_load(void);
/* Exits. squall reports the cause as a host error. */
[[noreturn]] void loader_fail(enum start_failure cause);
/* Appends to the message that squall shows with the cause. Only its last line is kept, because
 * warnings may precede an error. */
void loader_explain(const char *text, size_t size);
/* As mmap(2). Does not return if it fails. */
uint64_t loader_map(enum space_part part, const long *arg);

/* ----------------------------------------------------------------------------------- elf_map.c */

/* A position-independent file goes to `address`, or with 0 to the highest free addresses. The ELF
 * file begins at the position of the descriptor. */
struct elf_image elf_map(long file, uint64_t address);
/* The PROT_ flags of a segment. */
long loader_protection(const Elf64_Phdr *segment);

/* ------------------------------------------------------------------------------------- stack.c */

/* Builds the program's stack, and describes it in RESIDENT. */
void stack_build(void);

/* ------------------------------------------------------------------------------------ filter.c */

/* Installs the seccomp filter. False: it failed. */
bool filter_begin(void);

#endif
