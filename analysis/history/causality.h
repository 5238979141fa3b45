/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The causal order of register reads and writes (Lamport 1978; Ahamad et al. 1995): each client's
 * program order plus the reads-from relation. Every value is written once per key, so the writer of
 * each value read is known.
 *
 * Each step of a transaction counts as a separate operation. Unobserved writes of unknown outcome
 * are omitted, as are keys that are not registers. Memory is 4 bytes per step and writing
 * client. */
#ifndef SQUALL_ANALYSIS_CAUSALITY_H
#define SQUALL_ANALYSIS_CAUSALITY_H

#include "analysis/history/finding.h"
#include "analysis/history/versions.h"

#define CAUSALITY_NONE UINT32_MAX

struct causality_node {
    uint32_t operation;
    uint32_t step; /* in the op_history */
    uint32_t key;
    uint32_t session;
    uint32_t source; /* reads: the write observed; NONE: the read found no value */
    uint32_t reader; /* linked list: a write's first reader, or a read's next reader */
    uint32_t edge;   /* the last outgoing edge, or NONE */
    bool is_write;
};

struct causality_session {
    uint32_t first; /* index of its first node */
    uint32_t count;
    uint32_t column; /* in the vector clocks; NONE: the client never writes */
};

/* `from` precedes `to`, because `reader` had to know `from` and observed `to`. */
struct causality_edge {
    uint32_t from;
    uint32_t to;
    uint32_t reader;
    uint32_t next; /* next edge out of `from`, or NONE */
};

/* Index of the reads or of the writes, grouped by key and in node order within a key. */
struct causality_shelf {
    uint32_t *nodes;
    uint32_t *ends;   /* by position in `nodes`: the end of the same client's entries */
    uint32_t *starts; /* by key, plus one final entry */
};

struct causality {
    const struct op_history *op_history;
    struct arena arena;
    struct anomalies anomalies;
    struct versions versions;
    struct causality_node *nodes; /* grouped by client, in program order */
    uint32_t count;
    struct vec sessions; /* struct causality_session */
    uint32_t columns;
    struct causality_shelf writes;
    struct causality_shelf reads;
    struct vec edges; /* struct causality_edge */
    uint32_t *order;  /* after causality_sort */
    uint32_t ordered; /* number of nodes in `order` */
    /* Vector clocks, set by causality_tick. Each node has a row of `columns` words: the number of
     * that client's nodes that precede or equal it. */
    uint32_t *clocks;
};

void causality_init(struct causality *causality, const struct op_history *op_history);
void causality_release(struct causality *causality);

void causality_link(struct causality *causality, const struct causality_edge *edge);
/* Removes all edges. */
void causality_unlink(struct causality *causality);
/* Sorts the nodes topologically by causality and the edges. Returns false on a cycle. */
bool causality_sort(struct causality *causality);
/* Computes the vector clocks, after causality_sort. False if they would exceed 256 MiB. */
bool causality_tick(struct causality *causality);

static inline const uint32_t *causality_row(const struct causality *causality, uint32_t node)
{
    return causality->clocks + (size_t)node * causality->columns;
}
static inline const struct causality_session *
causality_session_of(const struct causality *causality, uint32_t node)
{
    return vec_at(&causality->sessions, causality->nodes[node].session);
}
/* True if `past` causally precedes or equals `node`. `past` must belong to a writing client. */
bool causality_knows(const struct causality *causality, uint32_t node, uint32_t past);
/* The key's last node on the shelf before `limit`; NONE if the client of `limit` has none. */
uint32_t causality_before(const struct causality *causality, const struct causality_shelf *shelf,
                          uint32_t key, uint32_t limit);
/* The last node before `limit` among the shelf positions [from, until), or NONE. */
uint32_t causality_last(const struct causality_shelf *shelf, uint32_t from, uint32_t until,
                        uint32_t limit);

/* Prints that the reader had to know this write, but observed another write or no value. */
void causality_print_miss(struct text *text, const struct causality *causality, uint32_t reader,
                          uint32_t write);
/* Reports a short cycle, one line per step. Call it after causality_sort returned false. */
void causality_tell_cycle(const struct causality *causality, struct finding *finding);

#endif
