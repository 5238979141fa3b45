/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A story can show another run than the one that failed. Readers need to know that first. */
#ifndef SQUALL_ANALYSIS_STORY_RERUN_H
#define SQUALL_ANALYSIS_STORY_RERUN_H

/* Starts the line of a story's explanation that is printed above the table of events. */
#define STORY_RERUN_PREFIX "The events are those of a rerun"

#endif
