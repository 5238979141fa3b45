/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Formats numbers for display. The strings live in the arena. */
#ifndef SQUALL_REPORTS_NUMBER_H
#define SQUALL_REPORTS_NUMBER_H

#include "sim/base/arena.h"

#include <stdint.h>

#define DASH "\xe2\x80\x93" /* shown for an unknown number */

/* An exact count, grouped with thin spaces: "12 345 678". */
const char *number_grouped(struct arena *arena, int64_t number);
/* Three significant digits: "12 300 000". */
const char *number_about(struct arena *arena, int64_t number);
/* Three significant digits at any magnitude: "12 300", "0.0263". */
const char *number_short(struct arena *arena, double value);
/* "99.93%", "96%": precise to the first digit of the gap to 100%. */
const char *number_percent(struct arena *arena, double share);
/* "1.2 s", "15 ms". */
const char *number_seconds(struct arena *arena, double value);
/* "120/s", "0.25/s". */
const char *number_rate(struct arena *arena, double per_s);

#endif
