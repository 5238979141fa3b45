/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario's `captions`: its own words for swept settings, metrics, faults and failures. */
#ifndef SQUALL_ANALYSIS_CAPTIONS_H
#define SQUALL_ANALYSIS_CAPTIONS_H

#include "analysis/outcome/outcome.h"

/* The `set` of a setting whose value is a caption. */
#define CAPTIONS_SET "captions"

/* NULL: the subject has no caption. */
const char *captions_find(const struct asked *asked, const char *subject);
/* The clause for the failure of a check. A fault or threshold with the same name has priority. */
const char *captions_of_check(const struct asked *asked, const char *check);
/* Replaces the cell's settings that have captions, and renames it. Its label stays. */
void captions_apply(const struct asked *asked, const char *label, struct outcome_cell *cell,
                    struct arena *arena);

#endif
