/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary that a campaign prints at its end, at one of three lengths. */
#ifndef SQUALL_REPORTS_TEXT_SUMMARY_H
#define SQUALL_REPORTS_TEXT_SUMMARY_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

enum summary_length {
    /* The answer, what did not pass, and what was tested. With the lines that the command adds, a
     * pass has at most 40 lines, and any other verdict 50. The rows and notes of an outage test
     * are added to that. */
    SUMMARY_SCREEN,
    SUMMARY_QUIET,   /* all that did not pass, and warnings */
    SUMMARY_DETAILS, /* all sections */
};

/* Fails if the results cannot be read. */
[[nodiscard]] bool summary_write(struct results *results, const struct asked *asked,
                                 const struct outcome *outcome, enum summary_length length,
                                 FILE *out, struct err *err);

#endif
