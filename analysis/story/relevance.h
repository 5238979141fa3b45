/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A diagram numbers the events that prove a failure, and leaves out those without a bearing on it.
 *
 *   proof    the operations that the check names, the end of a node that must run, the log line or
 *            the command that the failure quotes, and a fault or disk call that reruns confirm
 *   detail   other operations, routine disk calls and log lines, and most delivered messages
 *            between nodes
 *   context  all others, such as faults, restarts, leader changes and lost messages
 *
 * For example, the proof of a lost write is its acknowledgement and the read that missed it. The
 * partition and the new leader between them are context. */
#ifndef SQUALL_ANALYSIS_RELEVANCE_H
#define SQUALL_ANALYSIS_RELEVANCE_H

#include "analysis/story/story.h"

/* Applies the parts of the rule that depend on all chosen events. The recorders have
 * applied the others. A story without a finding does not change. */
void relevance_complete(struct story *story);

#endif
