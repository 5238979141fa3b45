/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of causes: one for each failed configuration, and one for each storm of connections.
 * The formats show its sentences directly below the answer. */
#ifndef SQUALL_ANALYSIS_CASE_CAUSES_H
#define SQUALL_ANALYSIS_CASE_CAUSES_H

#include "analysis/outcome/outcome_table.h"

extern const struct table_schema causes_table;
enum cause_column {
    CAUSE_CASE,
    CAUSE_SERVICE,
    CAUSE_KIND,
    CAUSE_TEXT,
    CAUSE_OUTPUT,
    CAUSE_PEER,
    CAUSE_PORT,
    CAUSE_CALL,
    CAUSE_ERROR,
    CAUSE_TIME,
    CAUSE_SAME_AS,  /* the first case with this cause; "" in its own row */
    CAUSE_SENTENCE, /* for all cases with this cause; "" in all of their rows but the first */
    CAUSE_COLUMNS
};

#endif
