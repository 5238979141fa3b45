/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The measure of an outage test. It records the times of the faults,
 * and stores a struct load_outage for each load as metrics of the run. */
#ifndef SQUALL_ANALYSIS_OUTAGE_VIEW_H
#define SQUALL_ANALYSIS_OUTAGE_VIEW_H

#include "analysis/recovery/load_outage.h"
#include "analysis/measure/measure.h"
#include "analysis/recovery/recovery_review.h"

/* Call these at the end of a run of an outage test, which ended at `now`. */

/* False: no fault was injected. A fault that is still active ends with the load. */
bool outage_view_times(const struct measures *measures, sq_time now, struct outage_times *times);
struct recovery_terms outage_view_terms(const struct measure_run *run,
                                        const struct outage_times *times);
/* False: the test does not judge this load, because it is a monitor or ended before the faults. */
bool outage_view_load(const struct measures *measures, uint32_t load,
                      const struct outage_times *times, struct load_outage *outage);

#endif
