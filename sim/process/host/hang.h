/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs that compute while virtual time is stalled. A loop fails process.runs only if its
 * state provably repeats, and nothing on its node can change that state (preload/core/loop.h). Any
 * other long computation may be finite, so its run gets no verdict. That run ends early if the
 * computation follows a fault, and is much longer than all the work before it.
 *
 * Example: a server starts in 0.2 s of CPU time. After a power loss, it computes for 5 s without a
 * pause. The run ends as `cpu-limit`, and the summary says that the server probably hangs. */
#ifndef SQUALL_PROCESS_HANG_H
#define SQUALL_PROCESS_HANG_H

#include <stdint.h>

struct process;

struct hang_watch {
    int64_t since_ns; /* the node's clock has hardly moved since then */
    int64_t cpu_ns;   /* the real CPU time that its programs have used meanwhile */
    bool is_announced;
};

/* Counts real CPU time that was charged to the run. False: the run must end. */
bool hang_watch(struct process *process, int64_t used_ns);
void hang_end_turn(struct process *process);
/* True if the computation is long enough to pay for an attempt at a proof. */
bool hang_is_possible(const struct process *process);
/* True if the computation has used most of the CPU time of the run's programs. */
bool hang_is_likely(const struct process *process);
/* Takes RECORD_ENDLESS. */
void hang_record(struct process *process, const void *data);

#endif
