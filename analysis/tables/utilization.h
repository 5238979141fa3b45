/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of each group's CPU, disk and workers. The answer reads its rows. */
#ifndef SQUALL_ANALYSIS_UTILIZATION_H
#define SQUALL_ANALYSIS_UTILIZATION_H

#include "analysis/outcome/outcome_table.h"

extern const struct table_schema tiers_table;
extern const struct table_schema utilization_table;
enum utilization_column {
    UTILIZATION_SUBJECT,
    UTILIZATION_GROUP,
    UTILIZATION_RESOURCE,
    UTILIZATION_MEAN,
    UTILIZATION_BUSIEST_NODE,
    UTILIZATION_PEAK,
    /* The highest USAGE_AT_FAILURES and USAGE_AT_SLOWEST; NaN: no run has it. */
    UTILIZATION_AT_FAILURES,
    UTILIZATION_AT_SLOWEST,
    UTILIZATION_COLUMNS
};

#endif
