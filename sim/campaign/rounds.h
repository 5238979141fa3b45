/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sharded rounds for cells that stop once they are precise enough or a gate has decided. No shard
 * sees the others' runs, so each round is derived from the merged results of the previous one. The
 * seeds are the same, however many machines run them. */
#ifndef SQUALL_CAMPAIGN_ROUNDS_H
#define SQUALL_CAMPAIGN_ROUNDS_H

#include "sim/input/plan.h"

#define ROUNDS_FIRST 64 /* seeds of a cell in its first round; each later one doubles them */

/* Computes how many of its first seeds each cell has after the next round, or 0 if it needs no
 * more. It reads the merged results in the directory `out` (NULL: the default). The array is in the
 * plan's arena. Fails if the results cannot be read, or no cell can stop early. */
[[nodiscard]] bool rounds_find(struct plan *plan, const char *out, const uint64_t **ends,
                               struct err *err);

#endif
