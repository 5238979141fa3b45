/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's list of unmet requests (sim/spec/unmet.h). */
#ifndef SQUALL_REPORTS_TEXT_UNMET_H
#define SQUALL_REPORTS_TEXT_UNMET_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints each unmet request once, however many cells have it. Quiet: only those that decide the
 * exit status, without a heading. */
void text_unmet(const struct outcome *outcome, bool is_quiet, FILE *out);

enum text_untested {
    TEXT_UNTESTED_DECISIVE, /* those that decide the exit status, without a heading */
    TEXT_UNTESTED_ACCEPTED, /* the others, without a heading */
    TEXT_UNTESTED_SECTION,  /* all, with a heading */
};

/* Prints the parts of the scenario that no run tested. */
void text_untested(const struct outcome *outcome, enum text_untested which, FILE *out);
/* Prints a line for the ports that were open only on loopback, and one for the healed exits. */
void text_service_notes(const struct outcome *outcome, FILE *out);
/* Names the refused calls that did not decide the exit status, but may matter. */
void text_refusals(const struct outcome *outcome, FILE *out);
/* The warnings about interference, which belong next to the verdict. */
void text_warnings(const struct outcome *outcome, bool is_quiet, FILE *out);

#endif
