/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tests whether a seed of the fault mix has started a metastable failure (mix_recovery.c). */
#ifndef SQUALL_SIM_MIX_RECOVERY_H
#define SQUALL_SIM_MIX_RECOVERY_H

#include "sim/worker/run/arms.h"
#include "sim/worker/run/control/controls.h"

/* True if the seeds of this scenario can get that test. */
bool mix_recovery_is_possible(const struct run_spec *spec);
/* The recovery test of such a scenario, whose triggers are all its faults. */
struct run_spec *mix_recovery_derive(const struct run_spec *spec, struct arena *arena);
/* Decides `is_suspect` of the result, whose run the world must still hold. */
void mix_recovery_suspect(const struct control_subject *subject, struct run_result *result);
/* Runs the arms of a suspect result, in the runner's world. The result changes only if they prove a
 * failure. */
void mix_recovery_test(const struct seed_request *request, struct run_result *result,
                       arms_run_fn *run, void *context);

#endif
