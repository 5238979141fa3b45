/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reduces the pauses of the fault `stall` to those that a failure needs. */
#ifndef SQUALL_SEARCH_SHRINK_PAUSES_H
#define SQUALL_SEARCH_SHRINK_PAUSES_H

#include "sim/search/shrink_knobs.h"

/* Gives each stall `pauses: false`, or the fewest places in `pauseAt`. Call it early, because the
 * failure is then much more frequent. */
void shrink_pause_places(struct shrink *shrink);
/* Shortens each stall with `pauseAt` to the fewest pauses. */
void shrink_pause_times(struct shrink *shrink);

#endif
