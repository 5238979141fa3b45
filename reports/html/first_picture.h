/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first chart or diagram of a report as files of its own, for other pages: first.svg, and
 * first-phone.svg for a narrow screen. */
#ifndef SQUALL_REPORTS_FIRST_PICTURE_H
#define SQUALL_REPORTS_FIRST_PICTURE_H

#include "reports/plot/plot.h"

/* It is either a chart or a diagram. */
struct first_picture {
    const struct plot_figure *chart;
    const char *diagram; /* an SVG element of the page */
    const char *phone;   /* likewise; NULL: a phone shows the same one */
};

/* Without one in SVG, removes the files of an earlier report. */
[[nodiscard]] bool first_picture_write(const struct first_picture *first,
                                       const struct plot_context *context, struct err *err);

#endif
