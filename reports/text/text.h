/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text summary that every campaign prints at its end. Explanatory tables (estimates, client
 * results, differences) are read from the results file. */
#ifndef SQUALL_REPORTS_TEXT_H
#define SQUALL_REPORTS_TEXT_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* With `is_quiet`, prints only claims that did not pass. Fails if the results cannot be read. */
bool text_write(struct results *results, const struct asked *asked, const struct outcome *outcome,
                bool is_quiet, FILE *out, struct err *err);
/* True if the locale indicates that the terminal can show more than ASCII. */
bool text_has_symbols(void);

#endif
