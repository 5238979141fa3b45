/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What `squall calibrate` measures on a node, in the shared memory (shm.h). The readings come from
 * the host's CPU clock, so no other command turns the meter on. */
#ifndef SQUALL_PROCESS_SHM_METER_H
#define SQUALL_PROCESS_SHM_METER_H

#include "sim/process/shm/shm_compute.h"

/* A forked server process is starting until it has served this many requests. */
#define METER_START_REQUESTS 8

struct shm_meter {
    bool is_on;
    uint32_t next_socket;       /* for models_meter_release */
    struct meter_totals totals; /* since it was turned on */
};

/* The state of one process. */
struct shm_start {
    bool is_starting;
    uint32_t requests;
    int64_t ns; /* not yet in meter_totals.start_ns */
};

#endif
