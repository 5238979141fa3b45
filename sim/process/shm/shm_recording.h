/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measured CPU time in the shared memory (shm.h). The node has a copy of one segment of the
 * recording (sim/base/cpu_recording.h), and squall keeps the two equal between turns. The node
 * follows the segment to its end, and then extends it. It asks for another one with REQUEST_SEGMENT
 * if the segment is full, or if an entry belongs to a run that has had another history. */
#ifndef SQUALL_PROCESS_SHM_RECORDING_H
#define SQUALL_PROCESS_SHM_RECORDING_H

#include "sim/base/cpu_segment.h"
#include "sim/process/shm/shm_base.h"

#define RECORDING_SCALE_ONE 65536

struct shm_recording {
    bool is_on;
    bool is_preemptive; /* the host preempts threads, and the segment is not used */
    uint32_t slice;     /* the number of the next slice in the segment */
    uint32_t gap;       /* slices since the previous entry */
    uint32_t at;        /* the offset of the next entry */
    uint64_t scale;     /* from the host's time to the node's, out of RECORDING_SCALE_ONE */
    uint64_t next_key;  /* for REQUEST_SEGMENT */
    struct cpu_segment segment;
    /* These depend on the host. They affect a run only through new entries. */
    int64_t reading_ns;             /* the moving mean of the time that a clock reading takes */
    int64_t unpaid_ns[SHM_THREADS]; /* of the node's time, by slot */
};

#endif
