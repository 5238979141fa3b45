/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall-load, the only file that a real execve(2) of a node ever starts. The seccomp filter
 * outlives execve, but the handler for its SIGSYS does not, so a dynamic linker would die at its
 * first system call. The loader has no libc, and makes its calls through the stub. It installs a
 * handler (early.c), and then maps the program and its stack at squall's addresses (shm_layout.h).
 *
 * A program starts in one of two ways:
 *   preloaded  glibc's dynamic linker loads the program together with the library.
 *   hosted     The loader contains the library's code too. It joins the node and jumps to the
 *              program, whose start is simulated like everything else. No libc function of the
 *              program is interposed. Programs of images, static programs and those of other C
 *              libraries start this way, and any program whose dynamic linker needs more than
 *              early.c allows. */
#ifndef SQUALL_LOADER_LOADER_H
#define SQUALL_LOADER_LOADER_H

#include "sim/process/shm/shm_base.h"
#include "sim/process/loader/resident.h"

#include <elf.h>

/* What the kernel has put on the stack. */
struct initial {
    char **words;
    char **variables;
    Elf64_auxv_t *vector;
    const char *loader; /* the path of this file */
    char *preloads;     /* the value of LD_PRELOAD, which begins with the path of the library */
    char *variable;     /* that holds the handoff */
};
extern struct initial initial;

/* Exits. squall reports the cause as a host error. */
_Noreturn void loader_fail(enum start_failure cause);
/* Appends to the message that squall shows with the cause. Only its last line is kept, because
 * warnings may precede an error. */
void loader_explain(const char *text, size_t size);
/* As mmap(2). Does not return if it fails. */
uint64_t loader_map(enum space_part part, const long *arg);
size_t text_length(const char *text);
bool text_begins(const char *text, const char *prefix);

/* ----------------------------------------------------------------------------------- elf_map.c */

/* An ELF file in memory. */
struct image {
    uint64_t base; /* added to the addresses in the file */
    uint64_t end;
    uint64_t entry;
    uint64_t segments; /* address of the program headers */
    uint64_t segment_count;
    const char *interpreter; /* NULL: it is static */
    bool has_executable_stack;
};

/* A position-independent file goes to `address`, or with 0 to the highest free addresses. The ELF
 * file begins at the position of the descriptor. */
struct image elf_map(long file, uint64_t address);

/* ------------------------------------------------------------------------------------- stack.c */

#define VECTOR_ENTRIES 21

/* Builds the program's stack, and describes it in RESIDENT. Returns its auxiliary vector. */
const Elf64_auxv_t *stack_build(const struct image *program, uint64_t linker_base);

/* --------------------------------------------------------------------------- early.c, filter.c */

/* Handles system calls until the library installs its own handler. */
void early_begin(void);
/* Installs the seccomp filter. False: it failed. */
bool filter_begin(void);

#endif
