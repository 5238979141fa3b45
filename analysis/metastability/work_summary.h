/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reduces the work of a run to the rows that the rule for loops compares (loop_rule.h). */
#ifndef SQUALL_ANALYSIS_WORK_SUMMARY_H
#define SQUALL_ANALYSIS_WORK_SUMMARY_H

#include "analysis/recovery/fault_span.h"

/* Appends a struct result_work to `rows` for each struct work_series that can matter in this span.
 */
void work_summary_add(const struct vec *series, struct fault_gap span, enum run_arm arm,
                      struct vec *rows);

#endif
