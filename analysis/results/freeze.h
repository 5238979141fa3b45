/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A consistent snapshot of a results file that a campaign may be writing. */
#ifndef SQUALL_ANALYSIS_RESULTS_FREEZE_H
#define SQUALL_ANALYSIS_RESULTS_FREEZE_H

#include "analysis/results/results.h"

/* Makes a private copy of the whole file, which serves all later queries of a read-only handle. The
 * copy is an unlinked file in the temporary directory, and a campaign waits only during the
 * copying. Without space for a copy, the handle reads the file itself, and a campaign keeps its
 * results in memory until the handle is closed. */
[[nodiscard]] bool results_freeze(struct results *results, struct err *err);

#endif
