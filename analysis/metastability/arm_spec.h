/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The specs of the arms of a recovery test. They share the parts of the scenario's spec, and have
 * what differs in `arena`. */
#ifndef SQUALL_ANALYSIS_ARM_SPEC_H
#define SQUALL_ANALYSIS_ARM_SPEC_H

#include "analysis/recovery/decide.h"
#include "sim/base/arena.h"

/* The recovery test of a scenario for which part_has_diagnosis holds. */
struct run_spec *arm_spec_imply(const struct run_spec *spec, struct arena *arena);
/* The spec without its checks and its trigger. Without a recovery test, the trigger is every load
 * spike or rise, and every fault that does not last for the whole measured time. */
void arm_spec_leave_out(const struct run_spec *spec, struct arena *arena, struct run_spec *derived);
/* Only the trigger arm of a recovery test has checks, so the others have no final reads. */
void arm_spec_derive(const struct run_spec *spec, struct recovery_request request,
                     struct arena *arena, struct run_spec *derived);
/* The request that has led to that arm of the result. It may lack the arm, or be NULL. */
struct recovery_request arm_spec_recall(const struct run_spec *spec, enum run_arm arm,
                                        const struct run_result *result);
/* True if, as far as the specs say, both runs are the same until the first one pauses. */
bool arm_spec_can_continue(const struct run_spec *paused, const struct run_spec *derived);
/* If so, turns the paused run's spec into the other. */
bool arm_spec_continue(struct run_spec *paused, const struct run_spec *derived);

#endif
