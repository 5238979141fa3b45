/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bars of an outage test, sized for a phone. */
#ifndef SQUALL_REPORTS_OUTAGES_DRAW_H
#define SQUALL_REPORTS_OUTAGES_DRAW_H

#include "analysis/outcome/outcome.h"
#include "sim/base/text.h"

/* Adds an SVG element. */
void outages_draw(const struct outcome *outcome, struct arena *arena, struct text *out);

#endif
