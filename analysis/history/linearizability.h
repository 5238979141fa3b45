/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks linearizability (Herlihy & Wing 1990): one order of all operations must respect real time
 * and explain every response. For multi-key operations this is strict serializability. All step
 * kinds of squall.h are supported. Keys that no operation joins are checked separately.
 *
 * A failed operation had no effect. An operation of unknown outcome may take effect at any time
 * after its start, or never. An unknown response constrains nothing. An `id` is checked for having
 * been issued before. */
#ifndef SQUALL_ANALYSIS_LINEARIZABILITY_H
#define SQUALL_ANALYSIS_LINEARIZABILITY_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"
#include "analysis/history/search.h"

/* A step budget that takes about one second. */
#define LINEARIZABILITY_STEPS UINT64_C(5000000)

struct linearizability_options {
    enum search_order order; /* by client: sequential consistency, with all keys checked together */
    uint64_t step_budget; /* attempts to place an operation, per group of keys checked together */
    int64_t initial;      /* value of each key at the start; OP_HISTORY_NIL: none */
    /* True: a `compare` or `add` failed because it was impossible, as in Porcupine's models. False:
     * it may have failed for any reason and is omitted, as in Knossos. */
    bool is_strict_fail;
    bool is_searched; /* use only the search, without the algorithms for registers and queues */
};

/* `finding` must be initialised and empty. The earliest violation is reported, with `breaks` set to
 * "linearizable", "strict-serializable" or "sequential". `anomaly` is set if the search ended
 * undecided and an element checker (elements.h) found an anomaly that no order explains. One
 * undecided key makes the finding UNKNOWN, unless another key is violated. */
void linearizability_judge(const struct op_history *op_history,
                           const struct linearizability_options *options, struct finding *finding);

#endif
