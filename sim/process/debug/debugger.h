/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs gdb on one process of a replay. A first run, the survey, finds crashes and hangs. The second
 * run stops at one of them or at a moment of the caller, and gdb controls the process from then on.
 * A command has one debugger. */
#ifndef SQUALL_PROCESS_DEBUG_DEBUGGER_H
#define SQUALL_PROCESS_DEBUG_DEBUGGER_H

#include "sim/base/err.h"
#include "squall.h"

struct world;

enum debugger_trigger {
    DEBUGGER_AT_CALL, /* of debugger_stop */
    DEBUGGER_AT_CRASH,
    DEBUGGER_AT_HANG,
};

struct debugger_order {
    enum debugger_trigger trigger;
    sq_node node;
    const char *process;         /* a name or a pid; NULL: the one that the trigger concerns */
    int32_t thread;              /* the tid that gdb selects; 0: the default */
    const char *const *commands; /* for gdb; they end with NULL */
    /* Prints an error, and returns the exit status. */
    int (*fail)(const struct err *err);
};

/* The violation that a crash may explain. */
struct debugger_failure {
    sq_node node;
    int64_t time_ns;
    uint64_t event;
    bool is_exit; /* it says that the node's program does not run */
};

/* Call these before and after the first run. `process` is as in struct debugger_order. */
void debugger_begin_survey(struct world *world, const char *process);
void debugger_end_survey(void);
/* Chooses the crash for DEBUGGER_AT_CRASH. False: no crash explains the failure. */
bool debugger_find_crash(const struct debugger_failure *failure);
/* The node that was running when time.cpuLimit ended the survey, or SQ_NODE_NONE. */
sq_node debugger_find_hang(void);

/* Call it before the second run begins. If the user quits gdb, or gdb cannot start, the command
 * exits during that run. */
void debugger_begin(struct world *world, const struct debugger_order *order);
/* Between two events: stops the process. If it does not exist yet, it stops when it starts. */
void debugger_stop(void);
/* After the run's last event. False: the process never existed, and gdb has not started. */
[[nodiscard]] bool debugger_end(struct err *err);
/* True if gdb has written to the process's memory or registers. */
bool debugger_has_changed_run(void);
/* Tells gdb how the process has ended, and waits until gdb exits. */
void debugger_close(void);

#endif
