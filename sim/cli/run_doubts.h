/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns if a debugging command examines a run that `squall run` calls UNKNOWN. The command
 * continues, because the events are worth seeing anyway.
 *
 * A doubt about one run is found by evaluating that run again. Other doubts need a whole campaign,
 * such as its runs at other CPU speeds. They come from the stored results, if those have the run.
 *
 * For example, `squall trace` draws a failed recovery, and warns that the doubt unknown-cpus has
 * withdrawn it. */
#ifndef SQUALL_CLI_RUN_DOUBTS_H
#define SQUALL_CLI_RUN_DOUBTS_H

#include "analysis/run/result.h"
#include "sim/campaign/stored_digest.h"

/* The word of the doubt that makes the run itself UNKNOWN; NULL: there is none. */
const char *run_doubts_find(const struct run_spec *spec, const struct run_result *result);
/* Also warns of that doubt. */
const char *run_doubts_report(const struct run_spec *spec, const struct run_result *result);
/* The same. Returns false if there is none. */
bool run_doubts_warn(const struct run_spec *spec, const struct run_result *result);
/* Names the doubts of the stored campaign. `out` is as for find_results_of. */
void run_doubts_warn_stored(const struct plan *plan, const struct stored_question *run,
                            const char *out);

#endif
