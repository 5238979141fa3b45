/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sparse log offsets. The offsets of a Kafka-style log need only increase, but the checkers count
 * positions from 0 without gaps. */
#ifndef SQUALL_ANALYSIS_OFFSETS_H
#define SQUALL_ANALYSIS_OFFSETS_H

#include "analysis/history/op_history.h"

/* Replaces each offset of a log history by its rank among the observed offsets of its key.
 * op_history_offset maps it back. Consecutive polls of one key in one operation must continue each
 * other: the result is a history that no log explains if they skip a known record or go backwards.
 *
 * A key keeps its offsets if it has an acknowledged record whose offset is unknown, because that
 * record may fill a gap. Call this once, when the op_history is complete. */
void offsets_renumber(struct op_history *op_history);

#endif
