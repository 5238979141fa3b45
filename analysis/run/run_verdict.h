/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdict of one run. A failure outranks a doubt, and the first of each gives the reason. */
#ifndef SQUALL_ANALYSIS_RUN_VERDICT_H
#define SQUALL_ANALYSIS_RUN_VERDICT_H

#include "analysis/run/result.h"

/* Each member may be NULL. */
struct run_verdict_causes {
    const struct result_violation *failure;
    const char *limit;     /* that cut the run short */
    const char *undecided; /* the first unknown check that had its evidence */
};

/* Replaces the verdict with that of these causes and of the rows of the checks. */
void run_verdict_decide(struct run_result *result, struct run_verdict_causes causes);
/* Adds a cause of VERDICT_FAIL or VERDICT_UNKNOWN. An error stays. */
void run_verdict_worsen(struct run_result *result, enum verdict verdict, const char *reason);
/* Empties the result of a run that says nothing about the system, and makes it VERDICT_UNKNOWN. */
void run_verdict_void(struct run_result *result, uint64_t seed, const char *reason);
/* Turns the violations of a check into a lack of evidence, and decides the verdict again. */
void run_verdict_withdraw(struct run_result *result, const char *check, const char *why);
/* Makes a row of the result's checks unknown, and decides the verdict again. */
void run_verdict_doubt(struct run_result *result, struct result_check *row, const char *why);
/* A run with only known violations takes the checks, metrics and notes of a passing repetition. */
void run_verdict_adopt(struct run_result *result, struct run_result *repetition);

#endif
