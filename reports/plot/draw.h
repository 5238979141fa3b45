/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the gnuplot program to draw a report's charts from their scripts. */
#ifndef SQUALL_REPORTS_DRAW_H
#define SQUALL_REPORTS_DRAW_H

#include "reports/plot/gnuplot.h"

/* Finds the program named by GNUPLOT, else "gnuplot" in the PATH. Writes "gnuplot 5.4 patchlevel 4"
 * to `version`. Fails with ERR_SYSTEM if there is none. */
[[nodiscard]] bool gnuplot_version(char *version, size_t size, struct err *err);

/* Runs `gnuplot -d plot/NAME.gp` in `folder` for each name, one process per CPU at a time. A chart
 * gets its final name, replacing an older file, once it is complete. On failure (ERR_SYSTEM), the
 * error names the first failed script with gnuplot's message, or the first chart that could not be
 * written. The other charts are still drawn. */
[[nodiscard]] bool gnuplot_draw(const char *folder, enum report_format format,
                                const char *const *names, uint32_t count, struct err *err);

#endif
