/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's lists of doubts, by family (sim/spec/doubt.def). */
#ifndef SQUALL_REPORTS_TEXT_UNMET_H
#define SQUALL_REPORTS_TEXT_UNMET_H

#include "analysis/outcome/outcome.h"
#include "sim/spec/interference.h"

#include <stdio.h>

/* Prints each doubt once, however many cells have it. Quiet: only those that decide the
 * exit status, without a heading. */
void text_unmet(const struct outcome *outcome, bool is_quiet, FILE *out);

enum text_doubts {
    TEXT_DOUBTS_DECISIVE, /* those that decide the exit status */
    TEXT_DOUBTS_ACCEPTED, /* the others */
    TEXT_DOUBTS_ALL,
};

/* "LIMITS REACHED" */
const char *text_family_heading(enum interference_family family, struct arena *arena);
/* Prints doubts of one family, without the heading and the warnings. */
void text_family(const struct outcome *outcome, enum interference_family family,
                 enum text_doubts which, FILE *out);
/* Prints a line for the ports that were open only on loopback, and one for the healed exits. */
void text_service_notes(const struct outcome *outcome, FILE *out);
/* Names the refused calls that did not decide the exit status, but may matter. */
void text_refusals(const struct outcome *outcome, FILE *out);
/* The warnings about interference, which belong next to the verdict. */
void text_warnings(const struct outcome *outcome, FILE *out);

#endif
