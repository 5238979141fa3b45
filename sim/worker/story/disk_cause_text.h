/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes the causes on disk of a violation. */
#ifndef SQUALL_WORKER_DISK_CAUSE_TEXT_H
#define SQUALL_WORKER_DISK_CAUSE_TEXT_H

#include "sim/worker/story/disk_cause.h"

/* Adds an event for each cause to a story that has a lane for each node, and the sentences of its
 * explanation. */
void disk_causes_add_to_story(const struct disk_causes *causes, struct story *story);
/* Adds the calls that failed from the start of a fault on, or that its crash interrupted. */
void disk_calls_add_to_story(const struct disk_survey *survey, int64_t start_ns,
                             struct story *story);
/* The same for the node of a violation: its failed calls, and its last one before it went down. */
void disk_calls_add_before(const struct disk_survey *survey,
                           const struct result_violation *violation, struct story *story);
/* Appends an object, as docs/reference/failures.md describes it. */
void disk_causes_write_json(const struct disk_causes *causes, struct text *out);

#endif
