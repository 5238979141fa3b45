/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each failure and each estimate has one of three standings, which is final before any table or
 * sentence is written:
 *
 *   holds       it counts as it is
 *   expected    the scenario's `expect` demands this failure, so it fails nothing
 *   withdrawn   squall itself may have caused it, and a doubt (sim/spec/doubt.def) says how
 *
 * A table, chart or sentence must either leave out a withdrawn result, or name its doubt.
 *
 * For example, a container stays overloaded after a partition, but squall had to guess that it has
 * one CPU. The failure is withdrawn by unknown-cpus. The verdict is UNKNOWN, and the check reads
 * "failed in 1 of 1 runs (in doubt: unknown-cpus)". */
#ifndef SQUALL_ANALYSIS_STANDING_H
#define SQUALL_ANALYSIS_STANDING_H

#include "sim/base/arena.h"

enum standing_kind { STANDING_HOLDS, STANDING_EXPECTED, STANDING_WITHDRAWN };

struct standing {
    enum standing_kind kind;
    const char *doubt; /* the word of the doubt that withdrew it; else NULL */
};

static inline struct standing standing_withdrawn_by(const char *doubt)
{
    return (struct standing){STANDING_WITHDRAWN, doubt};
}

static inline bool standing_is_withdrawn(struct standing standing)
{
    return standing.kind == STANDING_WITHDRAWN;
}

static inline bool standing_is_expected(struct standing standing)
{
    return standing.kind == STANDING_EXPECTED;
}

/* A format for the doubt's word. It follows a withdrawn result. */
#define STANDING_MARK " (in doubt: %s)"

/* `text`, with the mark if the standing is withdrawn. */
static inline const char *standing_marked(struct arena *arena, const char *text,
                                          struct standing standing)
{
    return standing_is_withdrawn(standing)
               ? arena_printf(arena, "%s" STANDING_MARK, text, standing.doubt)
               : text;
}

#endif
