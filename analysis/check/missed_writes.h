/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tells stale reads from lost writes, in a run that fails no-lost-acked-write. */
#ifndef SQUALL_ANALYSIS_MISSED_WRITES_H
#define SQUALL_ANALYSIS_MISSED_WRITES_H

#include "analysis/measure/freshness.h"

/* Metric of a run whose missed writes look stale: the keys whose last read still missed one. */
#define MISSED_WRITES_STALE_METRIC "missed_writes_stale"
/* Metric of a run whose replies squall seems to misread. Its missed writes are not counted. */
#define MISSED_WRITES_UNPARSED_METRIC "missed_writes_unparsed"

struct missed_writes {
    struct map behind;     /* object -> the update that its last read missed, plus 1; 0: none */
    uint64_t behind_count; /* the objects whose last read missed an update */
    uint64_t reappeared;   /* reads that returned the update that the read before had missed */
    /* The check counts the reads of a value that no client wrote, and of one that a client did. */
    uint64_t unwritten;
    uint64_t written;
};

void missed_writes_init(struct missed_writes *missed);
void missed_writes_release(struct missed_writes *missed);
void missed_writes_begin(struct missed_writes *missed);
/* Takes each read that follows an acknowledged update of its key. */
void missed_writes_on_read(struct missed_writes *missed, const struct kv_history *history,
                           const struct kv_operation *read, struct freshness_verdict verdict);
bool missed_writes_look_stale(const struct missed_writes *missed);
/* True if hardly any of several values was one that a client wrote. */
bool missed_writes_look_unparsed(const struct missed_writes *missed);

struct check;
/* `check` has the functions of check_no_lost_acked_write. */
const struct missed_writes *missed_writes_of(const struct check *check);
/* With `counts_writes`: fails the check for the writes that the settled replicas still miss. */
void missed_writes_report_settled(struct check *check);

#endif
