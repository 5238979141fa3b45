/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Whether a program may have given up on a stalled thread depends on the length of its computation
 * (sim/process/host/stalls.h). Only the host's clock can tell that length. This module scales it to
 * a standard machine, so that slow and emulated hosts give the same verdict. */
#ifndef SQUALL_WORKER_STALL_PACE_H
#define SQUALL_WORKER_STALL_PACE_H

#include "sim/spec/run.h"

/* False: the scale has no effect on its runs. */
bool stall_pace_is_needed(const struct run_spec *spec);
/* Sets the scale for all later runs of this process. */
void stall_pace_prepare(const struct run_spec *spec);
/* The same for the replay of a run with this verdict. The replay keeps the verdict, unless the
 * length of a computation differs by more than any noise explains. */
void stall_pace_keep_verdict(bool has_failed);

#endif
