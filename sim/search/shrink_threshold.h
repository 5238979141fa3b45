/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of shrinking that is specific to a crossed threshold. */
#ifndef SQUALL_SEARCH_SHRINK_THRESHOLD_H
#define SQUALL_SEARCH_SHRINK_THRESHOLD_H

#include "sim/search/shrink_knobs.h"

/* Looks for a threshold that the run crosses by itself. `name` selects one, and may be NULL. On
 * success it is `shrink->threshold`, and the only threshold of the scenario. */
bool shrink_threshold_find(struct shrink *shrink, const char *name);
/* Protects the settings whose reduction would cross the threshold in any system. Call it after
 * `needs_faults` is set. */
void shrink_threshold_protect(struct shrink *shrink);

#endif
