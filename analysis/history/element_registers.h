/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts lists and sets to registers. Each element becomes a register: adding the element writes
 * it, and a read of the whole collection finds it or not. Register checkers then apply to
 * collections, provided they check visibility and not element order. */
#ifndef SQUALL_ANALYSIS_ELEMENT_REGISTERS_H
#define SQUALL_ANALYSIS_ELEMENT_REGISTERS_H

#include "analysis/history/op_history.h"

/* True if some key is only appended to, or included in, and read as a whole. */
bool element_registers_is_needed(const struct op_history *op_history);
/* Fills an empty op_history. Operations keep their indices and may end up with no steps. A read
 * keeps only the elements that are new to its client or that give evidence about elements it
 * misses. */
void element_registers_make(const struct op_history *op_history, struct op_history *apart);

#endif
