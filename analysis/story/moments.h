/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A story as rows, the form sent through a worker's pipe and stored in the results file. */
#ifndef SQUALL_ANALYSIS_MOMENTS_H
#define SQUALL_ANALYSIS_MOMENTS_H

#include "analysis/run/result.h"
#include "analysis/story/story.h"

/* Appends a struct result_moment for each lane, each event, and each kind that is left out. */
void moments_of(const struct story *story, struct vec *moments);
/* Rebuilds a story from its rows; `story` must be initialised. Rows of unknown kinds, such as those
 * of a later squall, are skipped. */
void moments_read(const struct vec *moments, struct story *story);

#endif
