/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table `feedback`: each hop before and after the trigger, as means over the runs of a cell
 * that did not recover (analysis/metastability/feedback.h). The answer reads its rows. */
#ifndef SQUALL_ANALYSIS_FEEDBACK_TABLE_H
#define SQUALL_ANALYSIS_FEEDBACK_TABLE_H

#include "analysis/outcome/outcome_table.h"

enum feedback_column {
    FEEDBACK_COLUMN_HOP,
    FEEDBACK_COLUMN_CONNECTIONS_BEFORE,
    FEEDBACK_COLUMN_CONNECTIONS_AFTER,
    FEEDBACK_COLUMN_RATE_BEFORE,
    FEEDBACK_COLUMN_RATE_AFTER,
    FEEDBACK_COLUMN_RATIO_BEFORE,
    FEEDBACK_COLUMN_RATIO_AFTER,
    FEEDBACK_COLUMN_FAILED,
    FEEDBACK_COLUMN_ABANDONED,
    FEEDBACK_COLUMN_LIMIT,
    FEEDBACK_COLUMN_QUEUE,
    FEEDBACK_COLUMN_SENT_GROWTH,
    FEEDBACK_COLUMN_RECEIVED_GROWTH,
    FEEDBACK_COLUMN_RESOURCE, /* the busiest one of the called group: "db CPU"; "": none */
    FEEDBACK_COLUMN_UTILIZATION,
    FEEDBACK_COLUMN_MULTIPLIER, /* how much the ratio grew; NaN: the hop does not multiply load */
    /* The parts of HOP and RESOURCE, which no format shows. */
    FEEDBACK_COLUMN_CALLER,
    FEEDBACK_COLUMN_CALLEE,
    FEEDBACK_COLUMN_RESOURCE_KIND, /* "CPU" */
    FEEDBACK_COLUMN_COUNT
};

extern const struct table_schema feedback_table;

/* The factor by which a hop multiplied the load, from the earlier columns of its row, or NaN. */
double feedback_table_multiplier(const union table_value *values);

#endif
