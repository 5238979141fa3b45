/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The operations that the search orders (analysis/history/search.c), shared with its pruning
 * (search_prune.h) and its heuristic (search_heuristic.h). */
#ifndef SQUALL_ANALYSIS_SEARCH_OPS_H
#define SQUALL_ANALYSIS_SEARCH_OPS_H

#include "analysis/history/sequential_spec.h"

#define SEARCH_OPS_MAX    (UINT32_C(1) << 28)
#define SEARCH_OPS_NOBODY UINT32_MAX

/* The candidate lists. In a search by time they hold all operations, in order of start. In a search
 * by client they hold the operations that no longer wait for a predecessor. */
enum search_op_kind {
    PLAY_LOOK,   /* read-only */
    PLAY_CHANGE, /* must be placed */
    PLAY_OPTION, /* may be left out */
    PLAY_KINDS,
};

struct search_op {
    uint64_t start;
    uint64_t finish; /* OP_HISTORY_PENDING: it may be left out */
    uint32_t operation;
    uint32_t twin;     /* an equivalent play that must be placed first, or SEARCH_OPS_NOBODY */
    uint32_t follower; /* the same client's next one, which may have to wait; SEARCH_OPS_NOBODY */
    uint32_t next;     /* in the list of its kind */
    uint32_t previous; /* the same */
    uint32_t later;    /* in the list of mandatory plays, sorted by finish */
    uint32_t earlier;  /* the same */
    uint8_t kind;
    bool is_answered; /* its results count */
    bool is_refused;  /* the response said that it is impossible */
    bool is_placed;
};

struct search_ops {
    struct sequential_spec *machine;
    struct vec items; /* struct search_op, followed by a list head for each kind */
    uint32_t count;   /* without the heads */
};

static inline struct search_op *search_op_at(const struct search_ops *plays, uint32_t index)
{
    return (struct search_op *)plays->items.items + index;
}

static inline const struct op_history_operation *search_op_operation(const struct search_ops *plays,
                                                                     const struct search_op *play)
{
    return op_history_at(plays->machine->op_history, play->operation);
}

/* The first or next unplaced play of the kind that began by `limit`, or SEARCH_OPS_NOBODY. */
static inline uint32_t search_op_after(const struct search_ops *plays, uint32_t play,
                                       uint64_t limit)
{
    const uint32_t next = search_op_at(plays, play)->next;
    return search_op_at(plays, next)->start < limit ? next : SEARCH_OPS_NOBODY;
}

#endif
