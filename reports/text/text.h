/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sections of a campaign's text summary (summary.h). Explanatory tables (estimates, client
 * results, differences) are read from the results file. */
#ifndef SQUALL_REPORTS_TEXT_H
#define SQUALL_REPORTS_TEXT_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints the answer, and then the tables, wrapped as wrap.h describes. With `is_quiet`, prints only
 * claims that did not pass, and the answer only if something failed. Fails if the results cannot be
 * read. */
[[nodiscard]] bool text_write(struct results *results, const struct asked *asked,
                              const struct outcome *outcome, bool is_quiet, FILE *out,
                              struct err *err);

enum text_claims {
    TEXT_FAILED,    /* checks, thresholds and expectations */
    TEXT_UNDECIDED, /* the same, and coverage probes that no run hit */
    TEXT_IDLE,      /* faults and loads without effect */
    TEXT_BASELINE,  /* the comparison with a baseline, with its heading */
};

/* Prints these claims as a list, without wrapping it. */
void text_claims(const struct asked *asked, const struct outcome *outcome, enum text_claims which,
                 FILE *out);
/* Prints "PASS (exit 0)", followed by the answer's remark if it has one, and ends the line. */
void text_verdict(const struct outcome *outcome, FILE *out);
/* The name of a cell in a table: "all runs" for a scenario without a sweep. */
const char *text_cell_name(const struct outcome_cell *cell, struct arena *arena);
/* True if the locale indicates that the terminal can show more than ASCII. */
bool text_has_symbols(void);
/* The title of the loads' attempts per request. It says "client" if programs may also retry. */
const char *text_attempts_title(const struct asked *asked);

#endif
