/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The dependency graph: Adya's direct serialization graph (1999), plus client order and real-time
 * order. Its nodes are the op_history's operations, followed by auxiliary nodes that keep the edge
 * count linear. One auxiliary node per key links the readers of its last certain version to all
 * later writers. A chain of time nodes links completed operations to those that began later. */
#ifndef SQUALL_ANALYSIS_DEPENDENCIES_H
#define SQUALL_ANALYSIS_DEPENDENCIES_H

#include "analysis/history/versions.h"
#include "sim/base/arena.h"

#include <stdint.h>

/* Kinds of edges, as bits. */
enum dependency {
    DEPENDENCY_WW = 1,        /* wrote the version before */
    DEPENDENCY_WR = 2,        /* wrote the version that was read */
    DEPENDENCY_RW = 4,        /* read the previous version, and so missed the write */
    DEPENDENCY_PASS = 8,      /* out of a key's node: the other half of a rw */
    DEPENDENCY_PROCESS = 16,  /* the same client, earlier */
    DEPENDENCY_REALTIME = 32, /* had ended before the other one began */
    DEPENDENCY_TIMED_WW = 64, /* ww and rw that are known from real time alone */
    DEPENDENCY_TIMED_RW = 128,
};

struct dependency_edge {
    uint32_t to;
    /* version. WW, TIMED_WW: the earlier one, or the later one beyond the certain order. Otherwise
     * the version read or missed */
    uint32_t about;
    uint8_t kind; /* enum dependency */
};

struct dependencies {
    const struct versions *versions;
    uint32_t operation_count;
    uint32_t node_count;
    uint32_t *first; /* first edge of each node, plus one final entry */
    struct dependency_edge *edges;
    /* for each register version, one written after its write ended, or NONE; NULL: real time gives
     * no order */
    uint32_t *later;
};

struct dependencies_options {
    bool has_time;              /* add client-order and real-time edges */
    bool has_linearizable_keys; /* ww and rw edges may be inferred from write times */
};

void dependencies_init(struct dependencies *graph, const struct versions *versions,
                       const struct dependencies_options *options);
/* Why the second operation comes after the first: "#3 appended 5 to key x, which #7 saw". */
void dependency_print(struct text *text, const struct dependencies *graph, uint32_t from,
                      const struct dependency_edge *edge);

#endif
