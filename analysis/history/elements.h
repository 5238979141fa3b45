/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checkers that track each element or sum instead of searching for an order of operations, like
 * Jepsen's (jepsen.checker: set-full, total-queue, counter, unique-ids; jepsen.tests: kafka, bank).
 * They take n log n in the size of the requests and responses. They find less than
 * linearizability.h: a stale read is no violation, as long as nothing is permanently lost.
 *
 *   set         lost: the last read lacks an element added before it began
 *               unexpected: a read has an element never added; duplicate: it has one twice
 *   log         lost-write: the last poll that should reach a record does not
 *               inconsistent-offsets: two records at one offset
 *               poll-skip, poll-repeat: a poll has a record before, or after, the offset returned
 *               to its sender; duplicate: two polls have it at different offsets; unexpected
 *   queue       lost: the queue was empty, but an element enqueued earlier was never dequeued
 *               unexpected, duplicate: dequeued but never enqueued, or dequeued too often
 *   counter     out-of-bounds: a read is below the sum of the changes certain at its start and
 *               the decrements possible since, or above the possible increments
 *   bank        wrong-total: the sum of the accounts differs from the initial total, 0
 *               negative: an account that allows no overdraft is below 0
 *               wrong-balance: the last read of all accounts does not match the transfers
 *   unique-ids  duplicate: two operations got the same number
 *
 * A failed operation had no effect. An operation of unknown outcome may take effect at any time
 * after its start, or never. Keys with other kinds of steps are skipped. An element added twice to
 * a queue or log is not checked for loss or for its offset. */
#ifndef SQUALL_ANALYSIS_ELEMENTS_H
#define SQUALL_ANALYSIS_ELEMENTS_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

/* `finding` must be initialised and empty. `compared` counts the elements checked (takes for a
 * queue, reads for sums). A set that passes reports how long elements were missing. */
typedef void (*elements_judge)(const struct op_history *op_history, struct finding *finding);

/* Finds a checker by one of the names above; NULL if there is none. */
elements_judge elements_find(const char *name);
/* The unique-ids checker. */
void elements_judge_ids(const struct op_history *op_history, struct finding *finding);

#endif
