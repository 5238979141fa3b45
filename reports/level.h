/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Removes the rounding noise of short bins from a chart. A constant 8 requests per second fall into
 * bins of 300 ms as 2, 3, 2, 2, 3, which would be drawn as a sawtooth. */
#ifndef SQUALL_REPORTS_LEVEL_H
#define SQUALL_REPORTS_LEVEL_H

#include "sim/base/vec.h"

/* `bins` holds struct report_bin. Replaces the rates of a long span by their mean if the number of
 * requests so far never differs from that of a constant rate by a whole request. One or two odd
 * bins are no rounding noise, and stay. */
void level_bins(struct vec *bins);

#endif
