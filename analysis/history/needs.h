/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Search pruning: tracks the values that unplaced operations (analysis/history/plays.h) still need,
 * so the search notices immediately when it has permanently overwritten one. It applies to keys
 * that are only read, written, compared and scanned. */
#ifndef SQUALL_ANALYSIS_NEEDS_H
#define SQUALL_ANALYSIS_NEEDS_H

#include "analysis/history/plays.h"

struct needs {
    const struct plays *plays;
    struct vec items; /* struct need */
    struct map item_of;
    struct vec writers; /* struct writer */
    struct vec chains;  /* struct chain */
    struct map chain_of;
};

void needs_init(struct needs *needs, const struct plays *plays);
void needs_release(struct needs *needs);

/* Collects the needed values. Without this call nothing is pruned. */
void needs_collect(struct needs *needs);
/* True if the step writes a value, or nil, that no operation needs. Call after needs_collect. */
bool needs_nothing_of(const struct needs *needs, const struct chronicle_step *step);
/* Call once the operations to place are known. `has_time`: all finish in their order. */
void needs_begin(struct needs *needs, bool has_time);

/* Call when an operation is placed, and when it is taken back. */
void needs_on_place(struct needs *needs, const struct play *play);
void needs_on_take_back(struct needs *needs, const struct play *play);
/* True if a machine change after the first `changes` overwrote a value that is still needed, or
 * wrote one that will be overwritten too soon. */
bool needs_are_in_vain(const struct needs *needs, uint32_t changes);

#endif
