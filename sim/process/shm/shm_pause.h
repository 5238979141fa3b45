/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The settings and the records of pauses inside computation (preload/core/pause.h). */
#ifndef SQUALL_PROCESS_SHM_PAUSE_H
#define SQUALL_PROCESS_SHM_PAUSE_H

#include "sim/process/shm/shm_code.h"
#include "sim/process/shm/shm_task.h"

#define SHM_PLACES       256
#define SHM_PAUSE_OTHERS 3

/* An instruction of a file. */
struct shm_place {
    char file[SHM_CODE_NAME]; /* "": the code belongs to none */
    uint64_t offset;          /* as in the file's symbol table */
};

struct shm_pauses {
    uint64_t selection; /* a hash of the next three members; 0: threads do not pause */
    bool is_anywhere;   /* the seed chooses places, in addition to the listed ones */
    uint32_t place_count;
    struct shm_place place[SHM_PLACES];
};

struct shm_thread_name {
    int32_t pid;
    int32_t tid;
    char name[SHM_TASK_NAME];
};

/* The data of RECORD_PAUSE. */
struct shm_pause {
    struct shm_thread_name thread;
    uint32_t slot;
    int64_t length_ns;
    struct shm_place place;
};

/* The data of RECORD_RESUME: what the node has done during a pause. */
struct shm_resume {
    int32_t tid;
    uint32_t other_count; /* threads that have made system calls */
    uint64_t calls;
    struct shm_thread_name others[SHM_PAUSE_OTHERS]; /* the busiest first */
};

#endif
