/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node is away for seconds in an episode, but for hours in the failure model. Further episodes
 * keep it away for longer, and quadruple that time while the harm of its return grows. Harm that
 * still grows in the longest one is extrapolated along a straight line.
 *
 * Example: a return blocks requests for 0.5 s after 10 s, for 12 s after 4 minutes, for 48 s after
 * 16 minutes and for 192 s after 64. After a repair of 4 hours, it then costs 12 minutes. */
#ifndef SQUALL_SIM_LONG_ABSENCES_H
#define SQUALL_SIM_LONG_ABSENCES_H

#include "sim/worker/episode/episodes.h"

/* Fills `episodes->found.absences`. */
void long_absences_measure(struct episodes *episodes);
/* What a return after this time costs beyond that of an ordinary episode. */
int64_t long_absences_extra_ns(const struct absences *absences, int64_t away_ns);

#endif
