/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A short summary of how runs recovered. */
#ifndef SQUALL_REPORTS_TEXT_RECOVERY_SUMMARY_H
#define SQUALL_REPORTS_TEXT_RECOVERY_SUMMARY_H

#include "analysis/outcome/outcome.h"
#include "sim/base/text.h"

#include <stdint.h>

/* Counts of the runs with a trigger or a fault, by recovery result. */
struct recovery_summary {
    int64_t recovered;
    int64_t unrecovered;
    int64_t unclear;      /* recovery is unknown */
    const char *mean;     /* mean recovery time of the recovered runs, "2.10s" */
    const char *observed; /* how long the other runs were observed; NULL: not printed */
};
/* Summarises the runs of a cell. `mean` is formatted like the other times on the page. */
struct recovery_summary recovery_summary_of_cell(const struct outcome_cell *cell, const char *mean);
/* The same for a row of a table. */
struct recovery_summary recovery_summary_of_row(const struct table_recovery *runs,
                                                const char *mean);
/* Appends "2.10s", "no recovery in 3 of 3 runs within 95s", "no recovery in 1 of 3 runs, 2.10s in
 * the rest" or "unknown", or "-" if there is no run. A mean is never shown without the runs that it
 * excludes. */
void recovery_summary_add(struct text *out, const struct recovery_summary *summary);
/* The same text, allocated in the arena. */
const char *recovery_summary_text(struct arena *arena, const struct recovery_summary *summary);
/* The mean recovery time to show: that of the recovery test if it found one, so that all tables
 * and the answer give the same figure. */
double recovery_summary_mean_s(const struct outcome_cell *cell);

#endif
