/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The code that a process has mapped from files, and squall's breakpoints in it. The table is in
 * the private memory of the process (preload/core/code.h). The debugger reads it to hide these
 * breakpoints from gdb. */
#ifndef SQUALL_PROCESS_SHM_CODE_H
#define SQUALL_PROCESS_SHM_CODE_H

#include <stdint.h>

#define SHM_CODES     256 /* further files get no breakpoints */
#define SHM_CODE_NAME 48

/* The state of one byte of code. */
struct shm_mark {
    uint8_t users;    /* bits of enum breakpoint_user; 0: it has no breakpoint */
    uint8_t original; /* the byte that the breakpoint has replaced */
    bool has_fired;   /* a breakpoint of BREAKPOINT_PAUSE has fired here */
};

/* An executable mapping of an ELF file. */
struct shm_code {
    uint64_t start;
    uint64_t end;
    uint64_t header; /* the address of the file's ELF header */
    uint64_t marks;  /* the address of a struct shm_mark for each byte; 0: it has none yet */
    uint64_t marks_size;
    /* The first visit sets the next two members. */
    uint64_t bias;            /* added to the addresses in the file */
    char name[SHM_CODE_NAME]; /* of the executable, or the soname. It has no special characters. */
    uint8_t visitors;         /* bits of enum breakpoint_user, for code_visit_new */
    bool is_program;          /* else it is a library */
    bool is_complete;         /* the file's other segments are mapped too */
};

struct shm_codes {
    uint32_t count;
    struct shm_code code[SHM_CODES];
};

#endif
