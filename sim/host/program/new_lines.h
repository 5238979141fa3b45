/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds what the living nodes keep logging during an outage, and have not logged before the faults.
 * Lines that differ only in their numbers count as one. Errors come before other lines, then those
 * that more nodes log, and then those that began later, since the first ones only report the fault.
 *
 * Example: after its primary's crash, a replica logs "Connection refused" each second. Later, two
 * voters log "Failover auth denied" at each election. Their line comes first. */
#ifndef SQUALL_HOST_NEW_LINES_H
#define SQUALL_HOST_NEW_LINES_H

#include "sim/host/program/last_output.h"
#include "sim/base/node_set.h"

struct world;

struct new_lines_question {
    int64_t fault_ns; /* the start of the first fault */
    int64_t until_ns; /* the end of the outage */
};

struct new_line {
    const struct output_line *line; /* its first occurrence */
    struct node_set nodes;
};

void new_lines_add(const struct node *node, struct output_news news);
/* Writes at most `room` lines, the most telling first, and returns their number. */
uint32_t new_lines_find(const struct world *world, struct new_lines_question question,
                        struct new_line *found, uint32_t room);

#endif
