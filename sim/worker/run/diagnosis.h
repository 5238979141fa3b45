/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives a run its arms, if its scenario has a recovery test or the run is suspect (diagnosis.c). */
#ifndef SQUALL_SIM_DIAGNOSIS_H
#define SQUALL_SIM_DIAGNOSIS_H

#include "sim/worker/run/branches.h"
#include "sim/worker/run/control/controls.h"

/* Decides `is_suspect` of the result, whose run the world must still hold. */
void diagnosis_suspect(const struct control_subject *subject, struct run_result *result);
/* Runs the arms, in the runner's world. `branches` must have been reset for this seed. A suspect
 * result keeps them only if they prove a failure. */
void diagnosis_run(const struct seed_request *request, struct branches *branches,
                   struct run_result *result);

static inline bool diagnosis_is_needed(const struct run_spec *spec, const struct run_result *result)
{
    return spec->metastability.is_asked || result->is_suspect;
}

#endif
