/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The chart of regions (plot_places.c), sized for a phone. */
#ifndef SQUALL_REPORTS_PLACES_DRAW_H
#define SQUALL_REPORTS_PLACES_DRAW_H

#include "reports/plot/places.h"
#include "sim/base/text.h"

/* Adds an SVG element. */
void places_draw(const struct places *places, struct arena *arena, struct text *out);

#endif
