/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the notes of sim/spec/cause_note.h to the result of a run with programs. */
#ifndef SQUALL_WORKER_CAUSE_EXPORT_H
#define SQUALL_WORKER_CAUSE_EXPORT_H

#include "sim/worker/run/runner.h"

/* Call once the result has its hops and other notes, while the run's flows are valid. */
void cause_export(const struct runner *runner, struct run_result *result);

#endif
