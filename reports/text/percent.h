/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Percentages without meaningless digits, for the terminal and Markdown. Exactly 0 and 1 have no
 * decimals. No other value is written as 0% or 100%. */
#ifndef SQUALL_REPORTS_PERCENT_H
#define SQUALL_REPORTS_PERCENT_H

#include <stdint.h>

struct percent {
    char text[32];
};

/* As many decimals as one counted item can change: "60.0%" of 255, "60.000%" of 25,500. */
struct percent percent_of_count(int64_t part, int64_t whole);
/* Three significant digits of the distance to the nearer end: "66.7%", "99.9731%". */
struct percent percent_of_share(double share);

#endif
