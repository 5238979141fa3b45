/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Static detection of settings without effect: a client policy that is not enabled, a stage after
 * the end of the run, a group that is never called. Each is a demand (diag_demand).
 * The outcome evaluates cases that only a run can show. */
#ifndef SQUALL_INPUT_NO_EFFECT_H
#define SQUALL_INPUT_NO_EFFECT_H

#include "sim/input/build/build.h"

/* Policies of a client that are not in force. */
void no_effect_check_client(struct build *build, struct view client);
/* Stages of a load that begin after the end of the run. */
void no_effect_check_load(struct build *build, struct view view, const struct spec_load *load);
/* Groups that are never called. Call it after the loads are built. */
void no_effect_check_groups(struct build *build);
/* Host settings for connections that no client makes. Call it after the faults are built. */
void no_effect_check_hosts(struct build *build);
/* Consistency checks that the workload cannot test. Call it after the checks are built. */
void no_effect_check_consistency(struct build *build);
/* A `lostFsync` fault without a power loss. Call it after the faults are built. */
void no_effect_check_lost_fsync(struct build *build);

#endif
