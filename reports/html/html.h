/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The page of a report: one file, plain HTML and CSS, no script, nothing fetched from elsewhere;
 * readable on a phone and on paper. It says what was run, what was found, and which command
 * repeats it. No date of writing is in it: the same results give the same bytes. */
#ifndef SQUALL_REPORTS_HTML_H
#define SQUALL_REPORTS_HTML_H

#include "analysis/outcome/outcome.h"
#include "reports/plot/plot.h"

/* Adds a text so that it is only a text, also inside an attribute: & < > " ' are escaped, control
 * characters and malformed UTF-8 become U+FFFD. Line breaks and tabs stay. */
void html_escape(struct text *page, const char *string);
/* Adds the start of a page, up to its heading. `refresh_s` is as in struct html_options. */
void html_begin(struct text *text, const char *title, uint32_t refresh_s);

struct html_options {
    bool is_single;     /* the page has no links to the files beside it; SVG and PNG only */
    uint32_t refresh_s; /* load it again after so long; 0: never */
    const struct outcome *outcome; /* NULL: an experiment, which expects nothing */
    const char *title;
    const char *gnuplot; /* "gnuplot 5.4 patchlevel 4"; "" when it is missing */
};
/* Writes index.html into the folder of the context. */
bool html_write(struct plot_context *context, const struct html_options *options, struct err *err);

#endif
