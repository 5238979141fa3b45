/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unwinds the stacks of one process with libdw. Unwinding needs the process, and is fast. Naming
 * the frames needs only its files, is slow, and can follow after the process has ended.
 *
 * Call these functions outside the node (stacks_call_outside). */
#ifndef SQUALL_PROCESS_UNWIND_H
#define SQUALL_PROCESS_UNWIND_H

#include "sim/host/program/stacks.h"
#include "sim/process/host/process.h"
#include "sim/process/host/stack/threads.h"

#define UNWIND_FRAMES_MAX 128

struct unwinder;

struct unwound {
    struct {
        uint64_t address;
        bool is_return; /* the address follows a call */
    } frames[UNWIND_FRAMES_MAX];
    uint32_t count;
    bool is_truncated;
};

/* NULL: it has failed, and `problem` has the cause. */
struct unwinder *unwind_open(struct process *process, const struct threads *threads,
                             const char **problem);
void unwind_close(struct unwinder *unwinder);
/* No thread of the process may run (threads.h). */
void unwind_thread(struct unwinder *unwinder, const struct threads *threads, uint32_t slot,
                   struct unwound *unwound);
/* Sets the frames of the thread, without squall's own. */
void unwind_name_frames(struct unwinder *unwinder, const struct unwound *unwound,
                        struct arena *arena, struct stack_thread *thread);
/* The global variable that contains an address, or "". */
const char *unwind_name_variable(struct unwinder *unwinder, uint64_t address);

#endif
