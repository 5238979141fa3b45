/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the nodes' log output during a replay, each line prefixed with virtual time and node. */
#ifndef SQUALL_DEBUG_LOG_LINES_H
#define SQUALL_DEBUG_LOG_LINES_H

#include "sim/base/text.h"
#include "sim/core/world.h"

struct log_lines {
    struct trace_sink sink;
    const struct world *world;
    const char *nodes; /* names, joined by commas; each may be a pattern. NULL: all nodes, but only
                          what they print to stdout and stderr */
    bool is_silent;
    bool hides_syscalls;
    /* Lines of the startup phase get negative times, so they are held until its length is known. */
    bool dates_boot;
    struct text held; /* per line: its time, a space, its node and text, and a NUL */
};

/* Parses the value of --log, "node=n1,n2" or "all", and sets `nodes` to the names. */
bool log_lines_parse(const char *text, const char **nodes);
/* Prints lines from now until log_lines_end. */
void log_lines_begin(struct log_lines *lines, struct world *world, const char *nodes);
void log_lines_end(struct log_lines *lines, struct world *world);

#endif
