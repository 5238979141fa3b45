/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What became of the acknowledged writes of a run. */
#ifndef SQUALL_ANALYSIS_WRITE_COUNTS_H
#define SQUALL_ANALYSIS_WRITE_COUNTS_H

#include "analysis/measure/kv_history.h"
#include "analysis/run/result.h"

/* The metrics of a run. A missing one is 0. */
#define WRITES_METRIC_ACKNOWLEDGED "writes.acknowledged"
#define WRITES_METRIC_KEPT         "writes.kept"
#define WRITES_METRIC_LOST         "writes.lost"
#define WRITES_METRIC_MISSED       "writes.missed"
#define WRITES_METRIC_OVERWRITTEN  "writes.overwritten"
#define WRITES_METRIC_UNREAD       "writes.overwritten-unread"
/* 1 if the store was empty after a loss. */
#define WRITES_METRIC_EMPTIED "writes.emptied"
/* Reads that returned a value that no client had sent for their key. */
#define WRITES_METRIC_CORRUPT "writes.corrupt-reads"

struct write_counting {
    bool may_be_stale;      /* a write that a read misses is then not called lost */
    bool has_other_writers; /* transactions also write, so an unknown value is not corrupt */
    sq_time last_fault;     /* the start of the last one; 0: the run had none */
};

/* Adds the metrics that are not 0. */
void write_counts_add(const struct kv_history *history, struct write_counting counting,
                      struct run_result *result);

#endif
