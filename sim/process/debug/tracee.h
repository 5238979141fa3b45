/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Controls one simulated process with ptrace(2): breakpoints, watchpoints and single steps. All
 * threads of the process share one real thread. The caller sees only simulated threads and the
 * program's code. Signals and the node's kernel run without a stop. */
#ifndef SQUALL_PROCESS_DEBUG_TRACEE_H
#define SQUALL_PROCESS_DEBUG_TRACEE_H

#include "sim/base/vec.h"
#include "sim/process/arch/debug.h"
#include "sim/process/host/stack/threads.h"

enum tracee_event {
    TRACEE_NOTHING, /* it runs */
    TRACEE_HALTED,
    TRACEE_STEPPED,
    TRACEE_BREAKPOINT,
    TRACEE_WATCHPOINT, /* at `watched` */
    TRACEE_GONE,
};

/* How the process continues. */
struct tracee_step {
    uint32_t slot;  /* the thread that executes one instruction; SHM_THREADS: none */
    uint64_t until; /* it is in the node's kernel, and stops when it gets here; 0: it is not */
    bool is_alone;  /* other threads ignore breakpoints meanwhile */
};

struct tracee {
    struct threads threads;
    pid_t pid;  /* on the host; 0: no process is attached */
    int memory; /* writable */
    bool is_stopped;
    bool has_signal; /* it stops for a pending signal as soon as it runs */
    uint32_t live;   /* the slot whose registers are those of the real thread, or SHM_THREADS */
    struct tracee_step step;
    struct vec breakpoints;
    uint32_t forks;   /* in progress; the memory has no breakpoints meanwhile */
    uint64_t passing; /* a breakpoint that is removed for one instruction; 0: none */
    struct debug_watchpoint watchpoints[DEBUG_WATCHPOINTS];
    bool is_passing_watchpoint; /* all watchpoints are off for one instruction */
    uint64_t watched;
};

/* The process keeps running. False: the host has refused, and errno has the cause. */
bool tracee_open(struct tracee *tracee, const struct shm *shm, uint32_t process);
/* Removes all breakpoints, and lets the process continue. */
void tracee_close(struct tracee *tracee);
/* After execve(2), which has removed all breakpoints. */
void tracee_renew(struct tracee *tracee);
/* Keeps breakpoints out of a child's memory, between a REPORT_FORK and its REPORT_FORKED. */
void tracee_set_forking(struct tracee *tracee, bool is_forking);
/* The same between a REPORT_EDIT and its REPORT_EDITED. */
void tracee_set_editing(struct tracee *tracee, bool is_editing);

/* Handles a stop, if one has occurred. After an event, the process stays stopped. */
enum tracee_event tracee_poll(struct tracee *tracee);
/* Stops the process. It may first report another event. */
enum tracee_event tracee_halt(struct tracee *tracee);
/* False if a halt has found a thread whose registers are not completely saved or loaded. */
bool tracee_is_settled(const struct tracee *tracee);
/* Continues with `tracee->step`. */
void tracee_resume(struct tracee *tracee);

/* The following need a stopped process. */

bool tracee_get(const struct tracee *tracee, uint32_t slot, struct debug_registers *registers);
/* Reads and writes memory as if it had no breakpoints. */
size_t tracee_read(const struct tracee *tracee, uint64_t address, void *data, size_t size);
bool tracee_write(struct tracee *tracee, uint64_t address, const void *data, size_t size);
/* 0 if the address is unmapped. */
uint64_t tracee_read_word(const struct tracee *tracee, uint64_t address);
bool tracee_add_breakpoint(struct tracee *tracee, uint64_t address);
void tracee_remove_breakpoint(struct tracee *tracee, uint64_t address);
/* False: the CPU has too few debug registers. */
bool tracee_add_watchpoint(struct tracee *tracee, struct debug_watchpoint range);
void tracee_remove_watchpoint(struct tracee *tracee, struct debug_watchpoint range);

#endif
