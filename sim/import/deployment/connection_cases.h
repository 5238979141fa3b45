/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of an outage test that concern the connections between services: short restarts,
 * resets, and the comparison of replicas, which a lost connection can set apart. */
#ifndef SQUALL_IMPORT_CONNECTION_CASES_H
#define SQUALL_IMPORT_CONNECTION_CASES_H

#include "sim/import/deployment/deployment.h"

void connection_cases_put(const struct deployment *deployment, struct outline *outages);
void connection_cases_put_checks(const struct deployment *deployment, struct outline *scenario);

#endif
