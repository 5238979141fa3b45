/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Search pruning: tracks the values that unplaced operations (analysis/history/search_ops.h) still
 * need, so the search notices immediately when it has permanently overwritten one. It applies to
 * keys that are only read, written, compared and scanned. */
#ifndef SQUALL_ANALYSIS_SEARCH_PRUNE_H
#define SQUALL_ANALYSIS_SEARCH_PRUNE_H

#include "analysis/history/search_ops.h"

struct search_prune {
    const struct search_ops *plays;
    struct vec items; /* struct need */
    struct map item_of;
    struct vec writers; /* struct writer */
    struct vec chains;  /* struct chain */
    struct map chain_of;
};

void search_prune_init(struct search_prune *needs, const struct search_ops *plays);
void search_prune_release(struct search_prune *needs);

/* Collects the needed values. Without this call nothing is pruned. */
void search_prune_collect(struct search_prune *needs);
/* True if the step writes a value, or nil, that no operation needs. Call after
 * search_prune_collect. */
bool search_prune_nothing_of(const struct search_prune *needs, const struct op_history_step *step);
/* Call once the operations to place are known. `has_time`: all finish in their order. */
void search_prune_begin(struct search_prune *needs, bool has_time);

/* Call when an operation is placed, and when it is taken back. */
void search_prune_on_place(struct search_prune *needs, const struct search_op *play);
void search_prune_on_take_back(struct search_prune *needs, const struct search_op *play);
/* True if a machine change after the first `changes` overwrote a value that is still needed, or
 * wrote one that will be overwritten too soon. */
bool search_prune_are_in_vain(const struct search_prune *needs, uint32_t changes);

#endif
