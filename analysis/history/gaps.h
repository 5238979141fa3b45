/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Missing evidence in a recorded history. A history without a violation is no pass if it never put
 * the store to the test. */
#ifndef SQUALL_ANALYSIS_GAPS_H
#define SQUALL_ANALYSIS_GAPS_H

#include "analysis/history/op_history.h"

struct gaps_options {
    int64_t initial;      /* initial value of every key; OP_HISTORY_NIL: none */
    bool needs_each_key;  /* every key with an acknowledged element must be read: sets and queues */
    bool needs_read_back; /* every acknowledged element must be accounted for: checks for loss */
};

/* Returns true and writes a sentence to `text` if evidence is missing:
 *   - the history has no operation;
 *   - it attempts updates, but none was acknowledged and no read shows the effect of one;
 *   - no read succeeded, or no read of some key (needs_each_key);
 *   - no read returned an acknowledged element, and no later dequeue found its queue empty
 *     (needs_read_back). */
bool gaps_find(const struct op_history *op_history, const struct gaps_options *options,
               struct text *text);

#endif
