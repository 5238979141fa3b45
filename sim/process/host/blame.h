/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a refused call, device or mount is the likely cause of a program's failure. Such
 * a failure is interference (program_excuse_failure), and no finding.
 *
 * Many runtimes probe for features and do without them. A refusal is therefore only a suspect until
 * the program outlives it. blame.c has the rules for that. Nothing here affects a run
 * before a failure. */
#ifndef SQUALL_PROCESS_BLAME_H
#define SQUALL_PROCESS_BLAME_H

#include "sim/process/host/process.h"

struct blame_refusal {
    const char *what; /* follows "squall refused", such as "the call msgget" */
    const char *path; /* by which the program's output would refer to it; NULL: by `error` */
    int error;
    bool is_probe; /* programs usually do without it, so it counts only if their output names it */
    bool is_timeout; /* a program may give up after it, but it causes no fault such as SIGSEGV */
    int32_t pid;
    int32_t group;
    uint32_t calls; /* the low bits of shm.calls */
};

/* -------------------------------------------------------------------------------------- events */

void blame_on_refusal(struct process *process, const struct blame_refusal *refusal);
/* A line of output of any process. */
void blame_on_line(struct process *process, const char *line);
/* The node has begun to listen. */
void blame_on_progress(struct process *process);
/* The refusals so far become harmless in later starts of the same program. */
void blame_on_ready(struct process *process);
void blame_on_connect(struct process *process);
void blame_on_end(struct process *process, const struct shm_record_ended *ended);

/* ------------------------------------------------------------------------------------ verdicts */

/* Each returns the cause as a clause that begins with "squall refused", or NULL if the failure is
 * the program's own, as it is if `accept` lists the doubt. The text is valid until the next call.
 */

/* For the main program, which has ended. */
const char *blame_exit(struct process *process);
/* For a process that launch_spawn has started, and that has just failed. `connects` is the value of
 * process->connects at its start. */
const char *blame_command(struct process *process, uint32_t connects);
/* For a node that has not become ready within `waited_ns`. */
const char *blame_wait(struct process *process, sq_time waited_ns);

#endif
