/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The coverage of the programs in a campaign. Workers write to one directory:
 *
 *     functions.txt, functions.json   which functions were entered (report.h)
 *     gcov/, go/                      the files that instrumented builds write (counter_files.h)
 *     work/                           until the end: the files of code, and their hits (hits.h)
 *
 * Measuring changes no run. */
#ifndef SQUALL_PROCESS_COVERAGE_H
#define SQUALL_PROCESS_COVERAGE_H

#include "sim/base/err.h"
#include "sim/base/text.h"

/* Replaces the directory, unless it has other content. Runs are measured from now on, also those of
 * new workers. */
[[nodiscard]] bool coverage_begin(const char *directory, struct err *err);
/* Stops measuring, writes the reports, and adds some lines to the summary. */
[[nodiscard]] bool coverage_end(struct text *summary, struct err *err);
/* The absolute path of the directory. NULL: nothing is measured. */
const char *coverage_directory(void);

#endif
