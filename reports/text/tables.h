/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The outcome's tables (analysis/outcome/outcome_table.h) in the terminal summary. */
#ifndef SQUALL_REPORTS_TEXT_TABLES_H
#define SQUALL_REPORTS_TEXT_TABLES_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints each table that has rows, or nothing if quiet. */
void text_tables(const struct outcome *outcome, bool is_quiet, FILE *out);
/* Print the table of an outage test, and the sentences below it. */
void text_outages(const struct outcome *outcome, FILE *out);
void text_outage_notes(const struct outcome *outcome, FILE *out);
/* One sentence for each distinct cause of a failed case. */
void text_causes(const struct outcome *outcome, FILE *out);
/* The rows of the answer, already wrapped. */
void text_rows(const struct outcome *outcome, FILE *out);
/* Prints the section TESTED, if anything was observed. `is_brief` omits what the rows have. */
void text_tested(const struct outcome *outcome, bool is_brief, FILE *out);
/* The table of the figures that answer the question, with the assumptions of an estimate. */
void text_question(const struct outcome *outcome, FILE *out);

#endif
