/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Freshness: does a read return what had been acknowledged before it was invoked, or something
 * newer? For a read R let S be the latest invocation among the acknowledged updates of its object
 * that completed before R was invoked. R is stale when it saw nothing, or a value whose every write
 * finished before S. A value written twice, or by an operation that never completed, is no
 * evidence. A delete is an update with the value 0. R may see nothing if a delete that has not
 * failed did not finish before S.
 *
 * This is the freshness of a regular register (Lamport 1986), and what t-visibility counts (Bailis
 * et al., VLDB 2012). */
#ifndef SQUALL_ANALYSIS_FRESHNESS_H
#define SQUALL_ANALYSIS_FRESHNESS_H

#include "analysis/measure/kv_history.h"
#include "sim/spec/check_kind.h"

#include <stdbool.h>

/* The gauges that show it: 1 for a stale read, 0 for a fresh one; how many acknowledged updates it
 * is certainly behind (k-staleness); for how long, in microseconds, what it saw had been replaced
 * (t-staleness, Golab et al., PODC 2011). Reads of the audit do not count there; they are what the
 * counter of lost writes is from: the acknowledged updates that began after what is left at the end
 * had been written. Worked out only when a threshold asks for them. */
#define FRESHNESS_GAUGE    "client.stale"
#define FRESHNESS_VERSIONS "client.versions-behind"
#define FRESHNESS_AGE      "client.behind-us"
#define FRESHNESS_LOST     SPEC_LOST_WRITES_COUNTER
/* Metric of a run that fails no-lost-acked-write: acknowledged writes that a later read missed. */
#define FRESHNESS_MISSED_METRIC "missed_writes"

/* Updates before a moment. */
struct freshness_past {
    uint64_t latest; /* S: the one that began last */
    uint64_t last;   /* the one that was acknowledged last */
};

struct freshness {
    struct vec objects; /* struct freshness_past by object, so far */
    /* struct freshness_past by operation id: when it was invoked; `last` of an acknowledged update:
     * the one that was acknowledged before it. */
    struct vec operations;
    struct map writer_of; /* (object, value) -> operation id */
    struct map audited;   /* objects of which the audit has read what is left */
    struct map deleting;  /* object -> its deletes that are open, or whose outcome is unknown */
    struct map deleted;   /* object -> finish of its last acknowledged delete */
};

struct freshness_verdict {
    bool is_judged; /* a read that is OK, of an object with an acknowledged update before it */
    bool is_stale;
    uint64_t update; /* id of S */
};

/* By how much a read is behind. */
struct freshness_lag {
    uint64_t
        versions; /* updates that had been acknowledged, and began after what it saw was there */
    sq_time time; /* since the first of them was acknowledged */
};

void freshness_init(struct freshness *freshness);
void freshness_release(struct freshness *freshness);
void freshness_begin(struct freshness *freshness);
/* After the history has taken the operation; ids come dense and in order. */
void freshness_on_invoke(struct freshness *freshness, const struct kv_history *history,
                         uint64_t id);
/* The latest acknowledged update of an object; UINT64_MAX: none. */
uint64_t freshness_latest(const struct freshness *freshness, uint32_t object);
/* Id of the update that wrote a value; UINT64_MAX: none, or several. */
uint64_t freshness_writer(const struct freshness *freshness, uint32_t object, uint64_t value);
/* Was this value of the object certainly overwritten by `update`? */
bool freshness_is_overwritten(const struct freshness *freshness, const struct kv_history *history,
                              uint32_t object, uint64_t value, uint64_t update);
struct freshness_verdict freshness_on_complete(struct freshness *freshness,
                                               const struct kv_history *history, uint64_t id);
/* Of a read that is OK. Takes as long as there are versions. */
struct freshness_lag freshness_lag_of(const struct freshness *freshness,
                                      const struct kv_history *history, uint64_t id);
/* The first update that such a read misses and that `is_excused` does not accept; UINT64_MAX: none.
 */
uint64_t freshness_find_missed(const struct freshness *freshness, const struct kv_history *history,
                               uint64_t id,
                               bool (*is_excused)(const void *context,
                                                  const struct kv_operation *update),
                               const void *context);
/* Counts the updates that such a read misses and that no earlier call has counted. `visited` starts
 * empty and belongs to these calls. */
uint64_t freshness_count_missed(const struct freshness *freshness, const struct kv_history *history,
                                uint64_t id, struct map *visited);

#endif
