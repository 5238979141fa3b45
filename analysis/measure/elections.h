/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Elections: how long a group was without a leader, and how many terms it took. Shown only when a
 * threshold asks for it:
 *
 *   ELECTIONS_TIME   gauge: from the crash of the leader, or from the start of the run, to the next
 *                    leader, in microseconds
 *   ELECTIONS_SPLIT  counter: terms of such elections that nobody won; with a share p of split
 *                    votes, an election has p / (1 - p) of them on average
 *
 * A leader that steps down or is only cut off begins no election here. */
#ifndef SQUALL_ANALYSIS_ELECTIONS_H
#define SQUALL_ANALYSIS_ELECTIONS_H

#include "analysis/measure/gauges.h"
#include "sim/base/node_set.h"
#include "squall_check.h"

#include <stdbool.h>

#define ELECTIONS_TIME  "raft.election-time-us"
#define ELECTIONS_SPLIT "raft.split-votes"

struct elections {
    struct {
        sq_node leader; /* SQ_NODE_NONE: none */
        uint64_t term;  /* of the last leader; 1 when there was none yet: that of the founding */
        sq_time since;  /* when the leader was lost */
    } groups[NODE_SET_MAX];
};

#endif
