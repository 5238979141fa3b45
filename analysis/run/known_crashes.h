/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Follows the nodes that a known bug keeps down. known_crashes.c has the rule. */
#ifndef SQUALL_ANALYSIS_KNOWN_CRASHES_H
#define SQUALL_ANALYSIS_KNOWN_CRASHES_H

#include "analysis/check/check.h"

struct known_crashes {
    uint32_t node_count;
    struct known_crash {
        sq_time violated; /* of the node's latest known violation; -1: none */
        sq_time from;     /* its first known crash; INT64_MAX: it had none */
        sq_time until;    /* its start after the latest one; INT64_MAX: it is still down */
    } nodes[NODE_SET_MAX];
};

void known_crashes_begin(struct known_crashes *crashes, const struct run_spec *spec);
/* A node has reported a violation that the scenario lists as a known bug. */
void known_crashes_on_violation(struct known_crashes *crashes, const struct check_place *place);
void known_crashes_on_life(struct known_crashes *crashes, const struct sq_life_event *life);
/* A node that a known crash kept down at that time, or SQ_NODE_NONE. */
sq_node known_crashes_find(const struct known_crashes *crashes, sq_time time);

#endif
