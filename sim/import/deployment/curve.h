/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the scenario that estimates a deployment's downtime with 1 to 5 replicas of one service.
 */
#ifndef SQUALL_IMPORT_CURVE_H
#define SQUALL_IMPORT_CURVE_H

#include "sim/import/deployment/deployment.h"
#include "sim/import/import.h"

/* Adds to a scenario that has `system` already, and changes the deployment's plan to match. False:
 * the service cannot be scaled, and the import's diag says why. */
bool curve_write(struct import *import, const struct import_options *options,
                 struct deployment *deployment, struct outline *scenario);

#endif
