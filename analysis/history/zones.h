/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks linearizability of one read/write register (Herlihy & Wing 1990) with unique written
 * values. It needs no search and takes n log n (Gibbons & Korach, "Testing shared memories", SIAM
 * J. Comput. 26(4), 1997, section 4; restated by Golab, Li & Shah, PODC 2011). */
#ifndef SQUALL_ANALYSIS_ZONES_H
#define SQUALL_ANALYSIS_ZONES_H

#include "sim/base/text.h"

#include <stdint.h>

#define ZONES_PENDING UINT64_MAX
#define ZONES_NOBODY  UINT64_MAX

/* The register holds 0 before the first write. Reads that did not return, and writes that certainly
 * did not happen, are left out by the caller; a write whose outcome is unknown is pending. */
struct zones_operation {
    uint64_t id; /* the caller's, for reports */
    uint64_t value;
    uint64_t start; /* all starts and finishes of a history are different numbers */
    /* > start; ZONES_PENDING: may take effect at any time after start, or never (writes only) */
    uint64_t finish;
    bool is_write;
};

enum zones_reason {
    ZONES_NONE,
    ZONES_PHANTOM, /* ids[0] read a value that was never written */
    ZONES_FUTURE,  /* ids[0] finished before ids[1], the write of what it read, started */
    /* value of ids[0..1] and value of ids[2..3] were each seen before and after the other */
    ZONES_TORN,
    /* the value of ids[0..1] was seen only while that of ids[2..3] was the present one */
    ZONES_STALE,
};

/* For TORN and STALE: ids[0], ids[2] are the operations of the value that finished first, ids[1],
 * ids[3] those that started last; ZONES_NOBODY stands for the initial value. Unused ids are
 * ZONES_NOBODY. */
struct zones_report {
    enum zones_reason reason;
    uint64_t ids[4];
    uint64_t values[2];
    /* For TORN and STALE: values[1] was in place before the write of values[0] began. Then ids[3]
     * is a read of a value that had been overwritten. */
    bool is_overwritten;
    bool is_seen_by_write; /* ids[0] is the write of values[0] */
    uint64_t old_write_id; /* of values[1] */
};

/* True if zones apply: no value is written twice, and 0 never. `operations` are sorted by start. */
bool zones_are_known(const struct zones_operation *operations, uint32_t count);
/* True if the history is linearizable. Requires zones_are_known. */
bool zones_judge(const struct zones_operation *operations, uint32_t count,
                 struct zones_report *report);

/* Callbacks that print the caller's operations and values. */
struct zones_words {
    void (*add_operation)(struct text *text, const void *context, uint64_t id);
    void (*add_value)(struct text *text, const void *context, uint64_t value);
    const void *context;
};
/* Describes the violation in a sentence. */
void zones_describe(struct text *text, const struct zones_report *report,
                    const struct zones_words *words);

#endif
