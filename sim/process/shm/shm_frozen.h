/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How squall controls the frozen processes of a snapshot (host/frozen.h). A frozen process ignores
 * the turn, and only makes the real system calls that squall orders. The child of an ordered
 * clone(2) is frozen too. */
#ifndef SQUALL_PROCESS_SHM_FROZEN_H
#define SQUALL_PROCESS_SHM_FROZEN_H

#include "sim/process/shm/shm_base.h"

#define FROZEN_COPY   SHM_PROCESSES /* the index of `is_ordered` for that child, or for a sample */
#define FROZEN_RESUME (-1)          /* a call number: the process waits for the turn again */

struct shm_frozen {
    uint32_t freezing; /* not 0: a process gets the turn only to await `is_ordered[freezing - 1]` */
    int32_t twin_pid;  /* the fork of squall that runs the copies; 0: these are the originals */
    uint32_t is_ordered[SHM_PROCESSES + 1]; /* futex words, by process */
    uint32_t is_done;                       /* a futex word */
    long number;
    long arg[3];
    long result;
    uint8_t pages[2048]; /* for mincore(2) */
};

#endif
