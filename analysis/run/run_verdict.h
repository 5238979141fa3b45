/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdict of one run. Checks, controls and limits only add findings to its result: violations,
 * undecided checks and a doubt. run_verdict_decide alone turns them into the verdict. A failure
 * outranks a doubt, and the first of each gives the reason. */
#ifndef SQUALL_ANALYSIS_RUN_VERDICT_H
#define SQUALL_ANALYSIS_RUN_VERDICT_H

#include "analysis/run/result.h"

/* Sets the verdict from the findings so far, so it may follow each stage. An error stays. */
void run_verdict_decide(struct run_result *result);
/* Adds the name of a limit or check that leaves the run undecided. NULL adds nothing. */
void run_verdict_add_doubt(struct run_result *result, const char *reason);
/* Empties the result of a run that says nothing about the system, and makes it VERDICT_UNKNOWN. */
void run_verdict_void(struct run_result *result, uint64_t seed, const char *reason);
/* Turns the violations of a check into a lack of evidence, and decides the verdict again. */
void run_verdict_withdraw(struct run_result *result, const char *check, const char *why);
/* Makes a row of the result's checks unknown, and decides the verdict again. */
void run_verdict_doubt(struct run_result *result, struct result_check *row, const char *why);
/* A run with only known violations takes the checks, metrics and notes of a passing repetition. */
void run_verdict_adopt(struct run_result *result, struct run_result *repetition);

#endif
