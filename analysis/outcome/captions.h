/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario's `captions`: its own words for swept settings and for metrics. */
#ifndef SQUALL_ANALYSIS_CAPTIONS_H
#define SQUALL_ANALYSIS_CAPTIONS_H

#include "analysis/outcome/outcome.h"

/* The `set` of a setting whose value is a caption. */
#define CAPTIONS_SET "captions"

struct yaml_node;

/* NULL: the scenario has none. */
const struct yaml_node *captions_of(const struct asked *asked, struct arena *arena);
/* NULL: the subject has no caption. `captions` may be NULL. */
const char *captions_find(const struct yaml_node *captions, const char *subject);
/* Replaces the cell's settings that have captions, and renames it. Its label stays. */
void captions_apply(const struct yaml_node *captions, const char *label, struct outcome_cell *cell,
                    struct arena *arena);

#endif
