/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which functions of the code under test a run entered. It covers plugins and built-in libraries
 * that were compiled with -finstrument-functions, and costs nothing for other code. */
#ifndef SQUALL_WORKER_FUNCTION_COVERAGE_H
#define SQUALL_WORKER_FUNCTION_COVERAGE_H

#include "analysis/run/result.h"

/* Forgets the calls so far. */
void function_coverage_begin(void);
/* Adds a probe "function:NAME" for each instrumented function of the files that the run entered.
 * Those that it did not enter have no hits. */
void function_coverage_export(struct run_result *result);

#endif
