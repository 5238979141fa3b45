/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the causes in older results, which have a sentence but no fields. */
#ifndef SQUALL_ANALYSIS_CAUSE_STORED_H
#define SQUALL_ANALYSIS_CAUSE_STORED_H

#include "sim/base/arena.h"

/* A text that the sentences of one cause share. */
const char *cause_stored_key(struct arena *arena, const char *sentence);

#endif
