/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stale reads also fail no-lost-acked-write. The answer must not call their writes lost. */
#ifndef SQUALL_ANALYSIS_STALE_READS_H
#define SQUALL_ANALYSIS_STALE_READS_H

#include "analysis/answer/check_phrases.h"
#include "analysis/outcome/outcome.h"

/* The phrases of a check that fit the runs; NULL: it has none. */
const struct check_phrases *stale_reads_phrases(const struct outcome *outcome, const char *check);

#endif
