/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The timeline of one run, sized for a phone: offered load and goodput, with the faults below. The
 * gnuplot chart of the same run shows more, but its text is too small at this width. */
#ifndef SQUALL_REPORTS_RUN_DRAW_H
#define SQUALL_REPORTS_RUN_DRAW_H

#include "reports/data.h"
#include "sim/base/text.h"

/* Adds an SVG element. */
void run_draw(const struct report_series *series, struct text *out);

#endif
