/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the way on which clients reach a store: a proxy, a pooler, or the pod that is the primary.
 */
#ifndef SQUALL_IMPORT_STORE_ROUTE_H
#define SQUALL_IMPORT_STORE_ROUTE_H

#include "sim/import/deployment/deployment.h"

bool store_route_is_proxy(const struct service *service);
/* True if the service collects metrics. A timer causes its calls, and no page of a user does. */
bool store_route_is_monitoring(const struct service *service);
/* Gives each proxy or pooler its server's login. Only one of the two gets the writes. */
void store_route_link(struct deployment *deployment);
/* Asks each Redis for its role and its persistence, which a script may have configured. */
void store_route_ask(struct deployment *deployment, struct survey_visit *visit);

#endif
