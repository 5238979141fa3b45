/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completes the report on the replicas with the run without faults, if a member is only suspected.
 * That run shows which members have equal data. It always has seed 1, so that the seeds of a
 * configuration can share it. */
#ifndef SQUALL_SIM_REPLICA_REFERENCE_H
#define SQUALL_SIM_REPLICA_REFERENCE_H

#include "sim/spec/replica_report.h"
#include "sim/worker/run/runner.h"

struct replica_report replica_reference_report(struct runner *runner);

/* Appends the struct result_work of that run without faults, as those of ARM_CONTROL. */
void replica_reference_add_work(struct runner *runner, const struct run_spec *spec,
                                struct vec *work);

#endif
