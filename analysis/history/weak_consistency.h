/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checkers for consistency models weaker than linearizability. They determine the writes that a
 * read must know, and whether it returned an older value. They support registers, with each value
 * written once per key, and lists and sets, by element presence (element_registers.h) and not by
 * order. Each step of a transaction counts separately.
 *
 * Causal consistency has three variants (Bouajjani, Enea, Guerraoui & Hamza, "On verifying causal
 * consistency", POPL 2017), checked by their bad patterns in polynomial time:
 *
 *   causal              no read misses a write in its causal past (CyclicCO, WriteCOInitRead,
 *                       ThinAirRead, WriteCORead)
 *   causal-convergence  also, all clients see concurrent writes in one order (CyclicCF)
 *   causal-memory       instead, each client sees them in its own fixed order
 *                       (CyclicHB, WriteHBInitRead)
 *
 * The session guarantees (Terry et al., "Session guarantees for weakly consistent replicated data",
 * PDIS 1994) require one order of all writes that respects causality, in which each read sees the
 * last of the writes that it must know:
 *
 *   read-your-writes     its client's writes
 *   monotonic-reads      the writes that its client has seen
 *   monotonic-writes     the earlier writes of a client whose write the operation sees
 *   writes-follow-reads  the writes that such a client had read before that write
 *   pram                 the first three together, permanently: a write once seen stays seen
 *
 * An operation sees the state of one replica, so the two guarantees about writes are tested by
 * operations that read several keys. A stronger model implies the weaker ones: sequential >
 * causal-convergence > pram, causal > the others. */
#ifndef SQUALL_ANALYSIS_WEAK_CONSISTENCY_H
#define SQUALL_ANALYSIS_WEAK_CONSISTENCY_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

#define WEAK_CONSISTENCY_MAP(X)                                                                    \
    X(CAUSAL, "causal", "WriteCORead")                                                             \
    X(CAUSAL_CONVERGENCE, "causal-convergence", "CyclicCF")                                        \
    X(CAUSAL_MEMORY, "causal-memory", "CyclicHB")                                                  \
    X(READ_YOUR_WRITES, "read-your-writes", NULL)                                                  \
    X(MONOTONIC_READS, "monotonic-reads", NULL)                                                    \
    X(MONOTONIC_WRITES, "monotonic-writes", NULL)                                                  \
    X(WRITES_FOLLOW_READS, "writes-follow-reads", NULL)                                            \
    X(PRAM, "pram", NULL)

/* Symbol, name, and the name of a cycle that violates the model. */
enum weak_consistency_promise {
#define WEAK_CONSISTENCY_ENUM(symbol, name, cycle) WEAK_CONSISTENCY_##symbol,
    WEAK_CONSISTENCY_MAP(WEAK_CONSISTENCY_ENUM)
#undef WEAK_CONSISTENCY_ENUM
        WEAK_CONSISTENCY_COUNT
};

const char *weak_consistency_name(enum weak_consistency_promise promise);
/* Returns false if no consistency model has this name. */
bool weak_consistency_find(const char *name, enum weak_consistency_promise *promise);

/* `finding` must be initialised and empty. `compared` counts the reads that had to know a write.
 * The verdict is unknown if a key has a duplicate value, or the history is too large for its vector
 * clocks (causality.h) or for the orders of causal-memory. */
void weak_consistency_judge(const struct op_history *op_history,
                            enum weak_consistency_promise promise, struct finding *finding);

#endif
