/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the node's kernel tells a debugger (sim/process/debug). The thread that has the turn writes
 * a report, wakes squall, and waits until squall clears it. It keeps the turn, so reports do not
 * change the run. */
#ifndef SQUALL_PROCESS_SHM_DEBUG_H
#define SQUALL_PROCESS_SHM_DEBUG_H

#include <stdint.h>

enum shm_report_kind {
    REPORT_NONE,
    REPORT_START,  /* a program is about to start at the address in `value` */
    REPORT_FAULT,  /* an instruction has raised the signal in `value` */
    REPORT_END,    /* the process is about to end; `value` is as from wait(2) */
    REPORT_FORK,   /* it is about to copy or share its memory */
    REPORT_FORKED, /* the child no longer shares it */
    REPORT_EDIT,   /* it is about to read its code, or to change squall's breakpoints */
    REPORT_EDITED,
};

struct shm_report {
    uint32_t kind; /* enum shm_report_kind; a futex word */
    uint32_t slot; /* of the thread that it concerns */
    uint64_t value;
};

struct shm_debug {
    bool wants_reports;
    bool avoids_patches; /* the program's code must stay as it is in its files */
    struct shm_report report;
    uint64_t codes; /* the address of struct shm_codes, which is the same in each process */
};

#endif
