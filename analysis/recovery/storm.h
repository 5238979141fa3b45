/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds programs that try to connect again and again, without a pause. */
#ifndef SQUALL_ANALYSIS_STORM_H
#define SQUALL_ANALYSIS_STORM_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

/* Adds a NOTE_STORM for each such hop of the result, which must have the windows of its hops. */
void storm_add_notes(const struct run_spec *spec, struct run_result *result);
/* The note with the most attempts, or NULL. */
const struct result_note *storm_largest(const struct run_result *result);

#endif
