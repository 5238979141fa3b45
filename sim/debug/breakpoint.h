/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The point in a run where a debugger stops: the last action of a node's code before a check was
 * violated, with that code on the stack. It is identified by a trace record, so another process
 * that repeats the run finds it again. */
#ifndef SQUALL_DEBUG_BREAKPOINT_H
#define SQUALL_DEBUG_BREAKPOINT_H

#include "analysis/run/result.h"
#include "sim/worker/run/runner.h"

/* Identifies a record by its number and the count of later records that no digest covers. The two
 * are combined into one number. */
struct breakpoint_count {
    uint64_t number;
    uint64_t since;
};

/* Searches for the halt point during a run. */
struct breakpoint_search {
    struct trace_sink sink;
    struct breakpoint_count count;
    struct world *world;
    const struct result_violation *violation; /* NULL: from an instant or an event on */
    int64_t from_ns;
    uint64_t from_event;
    sq_node only;       /* the node whose code must run; SQ_NODE_NONE: any */
    sq_node node;       /* whose code has caused the record */
    int64_t request_ns; /* with `has_answer`: when the client sent its request */
    uint64_t record;    /* the record found; 0: none yet */
    bool is_certain;    /* no later record can replace it */
    uint64_t answer;    /* send record of the response being delivered to a client */
    bool has_answer;    /* the record is that of the response that shows the violation */
};

/* Searches the runner's next run, until breakpoint_search_end. */
void breakpoint_search_begin(struct breakpoint_search *search, struct runner *runner);
void breakpoint_search_end(struct breakpoint_search *search, struct runner *runner);

/* Stops when the run reaches the record: prints the location and calls halt_here, where the
 * debugger has its breakpoint. */
struct breakpoint {
    struct trace_sink sink;
    struct breakpoint_count count;
    const struct world *world;
    uint64_t record;
};
void breakpoint_at(struct breakpoint *halt, struct world *world, uint64_t record);

/* Replaces this process with gdb, which runs `squall replay` with these arguments up to the record,
 * or to the crash after it. gdb then runs the commands, which end with NULL. Returns only on
 * failure. */
[[nodiscard]] bool breakpoint_debug(char **argv, const char *const *commands, uint64_t record,
                                    bool has_crashed, struct err *err);

#endif
