/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An application may answer a find with only one page of its records, which looks like lost data.
 */
#ifndef SQUALL_WORKER_LIST_CONTROL_H
#define SQUALL_WORKER_LIST_CONTROL_H

#include "sim/worker/run/runner.h"

/* Turns such a loss into a lack of evidence, if a run without faults lists no more records. */
void list_control(struct runner *runner, struct run_result *result);

#endif
