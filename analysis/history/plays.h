/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The operations that the search orders (analysis/history/search.c), shared with its pruning
 * (needs.h) and its heuristic (debts.h). */
#ifndef SQUALL_ANALYSIS_PLAYS_H
#define SQUALL_ANALYSIS_PLAYS_H

#include "analysis/history/machine.h"

#define PLAYS_MAX    (UINT32_C(1) << 28)
#define PLAYS_NOBODY UINT32_MAX

/* The candidate lists. In a search by time they hold all operations, in order of start. In a search
 * by client they hold the operations that no longer wait for a predecessor. */
enum play_kind {
    PLAY_LOOK,   /* read-only */
    PLAY_CHANGE, /* must be placed */
    PLAY_OPTION, /* may be left out */
    PLAY_KINDS,
};

struct play {
    uint64_t start;
    uint64_t finish; /* CHRONICLE_PENDING: it may be left out */
    uint32_t operation;
    uint32_t twin;     /* an equivalent play that must be placed first, or PLAYS_NOBODY */
    uint32_t follower; /* the same client's next one, which may have to wait; PLAYS_NOBODY */
    uint32_t next;     /* in the list of its kind */
    uint32_t previous; /* the same */
    uint32_t later;    /* in the list of mandatory plays, sorted by finish */
    uint32_t earlier;  /* the same */
    uint8_t kind;
    bool is_answered; /* its results count */
    bool is_refused;  /* the response said that it is impossible */
    bool is_placed;
};

struct plays {
    struct machine *machine;
    struct vec items; /* struct play, followed by a list head for each kind */
    uint32_t count;   /* without the heads */
};

static inline struct play *play_at(const struct plays *plays, uint32_t index)
{
    return (struct play *)plays->items.items + index;
}

static inline const struct chronicle_operation *play_operation(const struct plays *plays,
                                                               const struct play *play)
{
    return chronicle_at(plays->machine->chronicle, play->operation);
}

/* The first or next unplaced play of the kind that began by `limit`, or PLAYS_NOBODY. */
static inline uint32_t play_after(const struct plays *plays, uint32_t play, uint64_t limit)
{
    const uint32_t next = play_at(plays, play)->next;
    return play_at(plays, next)->start < limit ? next : PLAYS_NOBODY;
}

#endif
