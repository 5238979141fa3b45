/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One frozen process of a snapshot (sim/host/program/snapshot.h). It forks copies of itself, which
 * are children of squall. Each function returns false if the host refuses a call or the process has
 * died. */
#ifndef SQUALL_PROCESS_FROZEN_H
#define SQUALL_PROCESS_FROZEN_H

#include "sim/base/vec.h"
#include "sim/process/shm/shm.h"

#include <sys/types.h>

/* An entry of /proc/PID/smaps. */
struct frozen_mapping {
    long start;
    long size;
    uint64_t offset;
    dev_t device;
    ino_t inode;
    size_t name_at; /* the position of that column in the line */
    int protection;
    bool is_shared;  /* stores reach other processes, possibly after mprotect(2) */
    bool is_omitted; /* MADV_DONTFORK */
    bool is_wiped;   /* MADV_WIPEONFORK */
    uint64_t anonymous_kib;
    uint64_t swapped_kib;
};

/* A descriptor of a real file. A copy shares its offset and its flags. */
struct frozen_file {
    int descriptor;
    long offset;
    long flags;
    bool is_memory; /* a memfd */
};

struct frozen {
    struct shm *shm;
    uint32_t index; /* in shm->process */
    pid_t pid;
    struct vec mappings; /* struct frozen_mapping */
    struct vec files;    /* struct frozen_file */
};

/* Call frozen_release even if this fails. */
bool frozen_init(struct frozen *frozen, struct shm *shm, uint32_t index);
/* The process waits for the turn again. */
bool frozen_release(struct frozen *frozen);
/* Makes a real system call with three arguments in the process. */
bool frozen_call(const struct frozen *frozen, long number, const long arg[3]);
/* Forks a copy that replaces the process in the shared memory. The copy joins the real process
 * group `*group`, or creates it if that is 0. */
bool frozen_copy(const struct frozen *frozen, pid_t *group);
/* Undoes what a copy has done to the offsets and flags of the open files. */
bool frozen_restore_files(const struct frozen *frozen);

/* Adds the allocated pages behind a range to `pages`, also those that only other processes have
 * touched. The process must be waiting for the turn. It may be a copy. */
bool frozen_count_pages(struct shm *shm, uint32_t index, const struct frozen_mapping *range,
                        uint64_t *pages);

/* Parses a line of /proc/PID/maps, which lacks the flags and counts of smaps. */
struct frozen_mapping frozen_parse_mapping(const char *line);
/* Replaces the contents of `mappings` by the current mappings of any process. */
bool frozen_read_mappings(pid_t pid, struct vec *mappings);
/* Calls `visit` for each descriptor of any process, until that returns false. */
bool frozen_visit_files(pid_t pid, bool (*visit)(void *context, int descriptor, const char *target),
                        void *context);

#endif
