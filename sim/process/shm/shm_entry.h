/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets squall find the registers of the threads (host/threads.h). A thread that does not run is
 * inside the node's kernel, which has saved the program's registers on its own stack. Nothing here
 * affects a run. */
#ifndef SQUALL_PROCESS_SHM_ENTRY_H
#define SQUALL_PROCESS_SHM_ENTRY_H

#include <stdint.h>

/* How a thread last entered the node's kernel. It determines the layout of the saved registers. */
enum shm_entry_kind {
    ENTRY_NONE,    /* the loader has not started the program yet */
    ENTRY_CONTEXT, /* a trap, a fault, a sample or its creation: a ucontext_t at `address` */
    ENTRY_PATCHED, /* a patched system call: they lie below `address` */
    ENTRY_CALLED,  /* the vDSO or an interposed function: the same, with another layout */
};

#define ENTRY_NO_CALL (-1)

struct shm_entry {
    uint32_t kind; /* enum shm_entry_kind */
    int32_t call;  /* the number of the system call, or ENTRY_NO_CALL */
    uint64_t address;
};

/* The latest instruction of a thread that has raised a signal. */
struct shm_fault {
    int32_t signal; /* 0: there is none */
    int32_t code;
    uint64_t address;
    uint64_t instruction;
    uint64_t stack;
    bool is_handled;
};

/* Why a process wakes squall and waits for it, without passing the turn. */
enum shm_request {
    REQUEST_NONE,
    REQUEST_CRASH,   /* it dies of a signal such as SIGSEGV (struct shm_crash) */
    REQUEST_EXIT,    /* it ends while some of its threads may be deadlocked */
    REQUEST_CODE,    /* it has mapped code (shm_coverage.h) */
    REQUEST_SEGMENT, /* of the recording (shm_recording.h) */
    REQUEST_SAMPLE,  /* of the touched memory; it waits as for the turn, so that it can be frozen */
};

#define SHM_STUCK_NS INT64_C(1000000000) /* a healthy wait for a lock is shorter */

struct shm_crash {
    int32_t signal;
    uint32_t slot; /* of the thread that has caused or received the signal */
};

/* A futex word with which squall halts a running thread. */
enum shm_halt {
    HALT_NONE,
    HALT_ASKED,   /* the next SHM_SAMPLE_SIGNAL halts the holder of the turn */
    HALT_DONE,    /* it waits until the word changes */
    HALT_CRASHED, /* the same for enum shm_request */
};

#endif
