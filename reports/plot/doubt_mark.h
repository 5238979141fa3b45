/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the doubt in a chart of a configuration whose results are withdrawn. The image itself has
 * the mark, because people copy charts out of the report. */
#ifndef SQUALL_REPORTS_DOUBT_MARK_H
#define SQUALL_REPORTS_DOUBT_MARK_H

#include "reports/plot/plot.h"

/* Call it when the script is complete. */
void doubt_mark_add(const struct plot_context *context, struct figure *figure,
                    struct plot_figure *about);

/* The verdict of one of the cell's runs, for a title. */
const char *doubt_mark_verdict(struct report_data *data, const struct report_cell *cell,
                               const char *verdict);

#endif
