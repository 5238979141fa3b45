/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the hits in a file of code into the functions that a programmer has written. The copies
 * that a compiler makes of a function count as one. Generated wrappers and the standard libraries
 * of Go, C++ and Rust are left out. */
#ifndef SQUALL_PROCESS_COVERAGE_FUNCTIONS_H
#define SQUALL_PROCESS_COVERAGE_FUNCTIONS_H

#include "sim/base/arena.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

enum coverage_state {
    COVERAGE_UNREACHED,
    COVERAGE_INLINED, /* it was not called, but a reached function contains a copy of it */
    COVERAGE_REACHED,
};

/* The texts are safe on a terminal. */
struct coverage_function {
    const char *group; /* its Go package or source file; "": unknown */
    const char *name;
    const char *file; /* "": unknown */
    uint32_t line;
    enum coverage_state state;
};

struct coverage_functions {
    struct vec list;        /* struct coverage_function, by group and then by place */
    bool has_sources;       /* else an inlined function may look unreached */
    uint32_t omitted_count; /* functions without a source, if others have one */
    bool has_gcov;          /* the file is instrumented */
    bool has_go_cover;
    struct arena arena;
};

/* `code` is a private, writable mapping of an ELF file, which may be damaged. */
struct coverage_input {
    char *code;
    size_t code_size;
    const char *hits; /* see shm_coverage.h */
    size_t hits_size;
};

void coverage_functions_init(struct coverage_functions *functions,
                             const struct coverage_input *input);
void coverage_functions_release(struct coverage_functions *functions);
/* True if the file has names for most of its functions. */
bool coverage_functions_are_named(char *code, size_t size);

#endif
