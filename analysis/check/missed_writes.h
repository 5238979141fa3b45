/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tells stale reads from lost writes, in a run that fails no-lost-acked-write. */
#ifndef SQUALL_ANALYSIS_MISSED_WRITES_H
#define SQUALL_ANALYSIS_MISSED_WRITES_H

#include <stdbool.h>
#include <stdint.h>

/* Metric of a run whose missed writes look stale: the keys whose last read still missed one. */
#define MISSED_WRITES_STALE_METRIC "missed_writes_stale"

struct check;

/* True if later reads returned more of the missed writes than there are keys whose last read missed
 * one. `behind` gets the number of those keys. */
bool missed_writes_look_stale(const struct check *check, uint64_t *behind);

#endif
