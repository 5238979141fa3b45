/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the operations of an episode show besides its outage: lost writes, and reads and writes
 * apart.
 *
 * A write is lost if the final read of its key returns a value that was replaced. Example: the
 * write of 7 ends, then that of 8 begins and is acknowledged, and the final read returns 7 or
 * nothing. A stale read during the run is no loss. */
#ifndef SQUALL_ANALYSIS_EPISODE_HISTORY_H
#define SQUALL_ANALYSIS_EPISODE_HISTORY_H

#include "sim/base/vec.h"
#include "sim/spec/run.h"

enum episode_access { EPISODE_READS, EPISODE_WRITES, EPISODE_ACCESSES };

struct episode_writes {
    bool are_read;   /* a final read has followed an acknowledged write */
    bool are_stored; /* some read has returned a value, so the system holds data */
    bool has_loss;
};

struct episode_accesses {
    uint64_t asked;
    uint64_t failed;
    int64_t median_ns; /* the latency of the others; 0: there are none */
};

struct episode_span {
    int64_t from_ns;
    int64_t until_ns;
};

/* `operations` holds struct sq_operation. Only a write that was acknowledged in the span counts as
 * lost. */
struct episode_writes episode_history_writes(const struct run_spec *spec,
                                             const struct vec *operations,
                                             struct episode_span span);
struct episode_accesses episode_history_accesses(const struct run_spec *spec,
                                                 const struct vec *operations,
                                                 enum episode_access access,
                                                 struct episode_span span);

/* The last acknowledgement of a write in the span, or 0. Writes that clients have sent to the group
 * take precedence. Without those, it may stand behind any other. */
int64_t episode_history_last_ack_ns(const struct run_spec *spec, const struct vec *operations,
                                    uint32_t group, struct episode_span span);

#endif
