/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts lists and sets to registers. Each element becomes a register: adding the element writes
 * it, and a read of the whole collection finds it or not. Register checkers then apply to
 * collections, provided they check visibility and not element order. */
#ifndef SQUALL_ANALYSIS_APART_H
#define SQUALL_ANALYSIS_APART_H

#include "analysis/history/chronicle.h"

/* True if some key is only appended to, or included in, and read as a whole. */
bool apart_is_needed(const struct chronicle *chronicle);
/* Fills an empty chronicle. Operations keep their indices and may end up with no steps. A read
 * keeps only the elements that are new to its client or that give evidence about elements it
 * misses. */
void apart_make(const struct chronicle *chronicle, struct chronicle *apart);

#endif
