/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node's load average, and the state behind its resident sizes (preload/fs/system_usage.h). Both
 * squall and the node's kernel link this module, and the holder of the turn may call it. */
#ifndef SQUALL_PROCESS_SHM_USAGE_H
#define SQUALL_PROCESS_SHM_USAGE_H

#include "sim/process/shm/shm_base.h"

#include <stdint.h>

#define LOAD_SHIFT    11 /* the binary places of a load average, as in Linux */
#define LOAD_AVERAGES 3  /* over 1, 5 and 15 minutes */

struct shm;

struct shm_load {
    int64_t sample_ns; /* of the next sample, on the node's monotonic clock */
    uint64_t average[LOAD_AVERAGES];
};

/* The latest comparison of a process's estimated resident size with the host's figure. */
struct shm_size_check {
    int64_t due_ns;
    int64_t estimate_kib;
    int64_t host_kib;
};

struct shm_sizes {
    bool are_of_host; /* in a control run (sim/worker/run/control/size_control.c), programs see
                       * host_kib
                       */
    /* The largest difference between a figure that a program has read and the host's. It depends on
     * the host, so it must never affect the run. */
    int64_t error_kib;
    struct shm_size_check check[SHM_PROCESSES];
};

/* The threads that Linux would count as running, and those that wait for the disk. */
struct shm_activity {
    uint32_t running;
    uint32_t blocked;
};

struct shm_activity shm_activity_of(const struct shm *shm);
/* Takes the samples that are due by `now_ns`, in which `active` threads ran or awaited the disk. */
void shm_load_sample(struct shm_load *load, int64_t now_ns, uint32_t active);
/* The same with the current states of the threads. Call it before the clock advances. */
void shm_load_advance(struct shm *shm, int64_t now_ns);

#endif
