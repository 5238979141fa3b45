/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the time series of an arm shows beyond its requests: attempts, timeouts and late responses.
 * These name a failure, and say how long to wait. They also test the conditions that a recovery
 * test states. In each function, `control` may be an arm that has not run. */
#ifndef SQUALL_ANALYSIS_RECOVERY_ARM_SERIES_H
#define SQUALL_ANALYSIS_RECOVERY_ARM_SERIES_H

#include "analysis/recovery/decide.h"
#include "analysis/run/window_sum.h"

/* False if a limit or an error has ended the arm. */
bool arm_series_is_whole(const struct recovery_arm *arm);
/* The goodput in the last `metastability.within`, as far as that follows the trigger. */
int64_t arm_series_final_millionths(const struct recovery_arm *arm);
/* True if the backlog of a model or plugin is not growing. */
bool arm_series_is_draining(const struct recovery_arm *arm);
/* True if the arm ends with at least half of its goodput, or only with a burst of timeouts. */
bool arm_series_is_served(const struct recovery_arm *arm);
/* True if the arm ends that time with less than half of the control's goodput. */
bool arm_series_is_stuck(const struct recovery_arm *arm, const struct recovery_arm *control,
                         struct fault_gap time);
/* The start of the first period that meets `recovered`, `timeouts` and `for`; -1: there is none. */
int64_t arm_series_healthy_ns(const struct recovery_arm *arm, const struct recovery_arm *control,
                              struct fault_gap time);
/* True if the arm ends without goodput, and its clients keep retrying after timeouts. */
bool arm_series_is_storm(const struct recovery_arm *arm);
/* True if the system still worked for clients that had gone, at the end of the mitigation. */
bool arm_series_has_backlog(const struct recovery_arm *probe);
/* The outcome of a probe arm that has not recovered, if its mitigation may have been too weak. */
enum arm_outcome arm_series_weigh_relief(const struct recovery_arm *probe,
                                         enum arm_outcome outcome);
/* Sets the outcome of the control arm, and its times. */
void arm_series_judge_control(const struct recovery_arm *control,
                              const struct recovery_arm *trigger, struct result_arm *row);
/* The control over that time. If it ends earlier, an equally long time at its end counts. */
struct window_sum arm_series_usual(const struct recovery_arm *control, struct fault_gap time);

#endif
