/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node that has removed an element must not return it later. Another node may, because it has not
 * yet heard of the removal. The rule applies to elements that were added once, with an
 * acknowledgment before the removal began, because a late addition could bring others back.
 *
 * Example: n1 dequeues 7, restarts, and dequeues 7 again. That is the anomaly `back`, although the
 * final state (eventual.h) is correct. */
#ifndef SQUALL_ANALYSIS_REMOVALS_H
#define SQUALL_ANALYSIS_REMOVALS_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

/* Which node has served an operation? */
enum removals_server {
    REMOVALS_UNKNOWN,   /* a client or a proxy hides it, so nothing is checked */
    REMOVALS_RESPONDER, /* the one that responded */
    REMOVALS_ONLY_NODE, /* always the same one */
};

/* Adds the first violation to the finding, unless that has one. */
void removals_judge(const struct op_history *op_history, enum removals_server server,
                    struct finding *finding);

#endif
