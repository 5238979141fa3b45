/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text summary that every campaign prints at its end. Explanatory tables (estimates, client
 * results, differences) are read from the results file. */
#ifndef SQUALL_REPORTS_TEXT_H
#define SQUALL_REPORTS_TEXT_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints the answer, and then the tables, wrapped as wrap.h describes. With `is_quiet`, prints only
 * claims that did not pass, and the answer only if something failed. Fails if the results cannot be
 * read. */
bool text_write(struct results *results, const struct asked *asked, const struct outcome *outcome,
                bool is_quiet, FILE *out, struct err *err);
/* Prints "PASS (exit 0)", followed by the answer's remark if it has one, and ends the line. */
void text_verdict(const struct outcome *outcome, FILE *out);
/* The name of a cell in a table: "all runs" for a scenario without a sweep. */
const char *text_cell_name(const struct outcome_cell *cell);
/* True if the locale indicates that the terminal can show more than ASCII. */
bool text_has_symbols(void);
/* The title of the loads' attempts per request. It says "client" if programs may also retry. */
const char *text_attempts_title(const struct asked *asked);

#endif
