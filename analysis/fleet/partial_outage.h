/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the stretches after a transition in which only some requests fail, and rates each as a
 * whole by `availability.up`. Fixed windows would not do: under a light load, many of them would
 * have no failure. */
#ifndef SQUALL_ANALYSIS_PARTIAL_OUTAGE_H
#define SQUALL_ANALYSIS_PARTIAL_OUTAGE_H

#include "analysis/measure/client_view.h"

/* Turns all requests of a stretch that is down into failures, and the scattered failures of one
 * that is up into successes. Requests that are too few to tell stay as they are. */
void partial_outage_mark(const struct run_spec *spec, struct client_view *view, int64_t from_ns,
                         int64_t until_ns);
/* The downtime that this would add, which may be negative. */
int64_t partial_outage_added_ns(const struct run_spec *spec, const struct client_view *view,
                                int64_t from_ns, int64_t until_ns);

#endif
