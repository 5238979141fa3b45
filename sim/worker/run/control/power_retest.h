/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A power loss keeps all unsynced data in at least a third of the cases, so a few seeds may never
 * test fsync. If that happens to seed 1, with which most campaigns begin, the run is repeated with
 * power losses that keep nothing. A system whose unsynced data is harmless passes that too. */
#ifndef SQUALL_WORKER_POWER_RETEST_H
#define SQUALL_WORKER_POWER_RETEST_H

#include "sim/worker/run/runner.h"

typedef void power_retest_run_fn(void *context, const struct run_spec *spec,
                                 struct run_result *result);

/* `result` is that of the run that `runner` has just finished. If that run needs a retest, `run`
 * makes it with the same seed, and `result` gets the metric POWER_METRIC_RETEST. The retest's spec
 * is allocated from `arena`, which must last until the runner's next run. */
void power_retest(const struct runner *runner, struct arena *arena, struct run_result *result,
                  power_retest_run_fn *run, void *context);

#endif
