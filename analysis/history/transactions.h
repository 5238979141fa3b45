/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks transactions for dependency cycles, like Elle (Kingsbury & Alvaro, VLDB 2020; Adya 1999).
 * Each operation of a op_history is a transaction. Keys are lists (append, list) or registers
 * (write, read). Every value is written once per key.
 *
 * A history of lists that were read to their end is decided exactly. Registers do not reveal their
 * version order, so it is inferred only where certain: the initial version comes first, a
 * transaction read one version and wrote the next, or one write ended before another began.
 * Findings about registers are therefore sound but incomplete. Partial list reads are ignored.
 *
 * An INFO transaction committed in full if any of its writes was read. A FAIL transaction had no
 * effect.
 *
 * The verdict is unknown if a key has a duplicate value or another kind of step, and the other keys
 * show no violation. `compared` is the number of reads. `operations` are those of the shortest
 * cycle, in order, and the text has a line for each. Time and memory grow with the history: a
 * million operations of two or three steps take 1 to 2 s, and 210 MB besides the op_history. */
#ifndef SQUALL_ANALYSIS_TRANSACTIONS_H
#define SQUALL_ANALYSIS_TRANSACTIONS_H

#include "analysis/history/anomalies.h"
#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

#include <stdint.h>

struct transactions_options {
    enum transactions_promise promise;
    /* Each register is known to be linearizable, so the real-time order of its writes is its
     * version order. If false, only strict serializability may use that order. */
    bool has_linearizable_keys;
    /* NULL, or ANOMALY_COUNT counters of the anomalies found, forbidden or not. The -process and
     * -realtime anomalies are searched only for strict serializability. Connected cycles count
     * once, as the most severe anomaly. */
    uint64_t *counts;
};

/* `finding` has been initialised. */
void transactions_judge(const struct op_history *op_history,
                        const struct transactions_options *options, struct finding *finding);

#endif
