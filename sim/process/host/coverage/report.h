/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes functions.txt and functions.json from the files of hits.h. */
#ifndef SQUALL_PROCESS_COVERAGE_REPORT_H
#define SQUALL_PROCESS_COVERAGE_REPORT_H

#include "sim/base/err.h"
#include "sim/base/text.h"

/* Adds some lines about the directory to `summary`. */
[[nodiscard]] bool coverage_report_write(const char *directory, struct text *summary,
                                         struct err *err);

#endif
