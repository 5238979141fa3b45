/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A trace sink that finds the log lines in which the nodes of a replicated group report changes of
 * their roles. */
#ifndef SQUALL_WORKER_ROLE_LINES_H
#define SQUALL_WORKER_ROLE_LINES_H

#include "sim/worker/story/focus.h"

struct role_lines {
    struct trace_sink sink; /* first */
    struct world *world;
    const struct focus *focus;
    struct role_node *nodes;
    int64_t first_fault_ns;
};

/* Call after the world was reset for the run. */
void role_lines_begin(struct role_lines *lines, struct world *world, const struct focus *focus);
/* Adds each node's last role changes and their lines to a story that has a lane for each node. */
void role_lines_end(struct role_lines *lines, struct story *story);
/* Adds only the lines of the nodes whose roles squall does not know. */
void role_lines_end_unknown(struct role_lines *lines, struct story *story);

#endif
