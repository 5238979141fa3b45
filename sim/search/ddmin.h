/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", IEEE
 * TSE 2002): finds a subset of items that still reproduces a failure, from which no single item can
 * be removed. The caller tests the candidates in order, possibly in parallel, and reports the first
 * that reproduces it. */
#ifndef SQUALL_SEARCH_DDMIN_H
#define SQUALL_SEARCH_DDMIN_H

#include "sim/base/arena.h"

#include <stdint.h>

#define DDMIN_NONE UINT32_MAX

struct ddmin {
    uint32_t *kept; /* remaining items, ascending; finally the result */
    uint32_t count;
    uint32_t parts; /* current number of parts; 0: done */
};

/* Starts with all `count` items, which must reproduce the failure. Memory comes from the arena. */
void ddmin_init(struct ddmin *ddmin, uint32_t count, struct arena *arena);
/* Returns the number of candidates to try now. 0: the search is done. */
uint32_t ddmin_candidates(const struct ddmin *ddmin);
/* Writes a candidate's items, ascending, and returns their number. `things` needs room for all
 * remaining items. */
uint32_t ddmin_candidate(const struct ddmin *ddmin, uint32_t index, uint32_t *things);
/* Reports the first candidate that reproduces the failure, or DDMIN_NONE. */
void ddmin_answer(struct ddmin *ddmin, uint32_t index);

#endif
