/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Many Compose services break if they start before their database listens. Their users start them
 * again. Such a race would end every case before its fault, so the test orders the start, except in
 * the case of a fresh installation. */
#ifndef SQUALL_IMPORT_START_RACE_H
#define SQUALL_IMPORT_START_RACE_H

#include "sim/import/deployment/explore.h"

struct start_race; /* a list, which is empty if NULL */

/* Adds the races that the latest survey suggests. False: none is new. */
bool start_race_find(const struct explore *explore, struct start_race **races);
/* Lets their services wait. */
void start_race_order(struct deployment *deployment, const struct start_race *races);
/* Call it after a survey of that order. False: the order has not helped. */
bool start_race_confirm(struct explore *explore, const struct start_race *races);
/* True if users get errors from the service, or from a proxy in front of it. */
bool start_race_has_errors(const struct explore *explore, const struct service *service);
/* Adds the order to the options of the service's group. */
void start_race_put(const struct deployment *deployment, const struct service *service,
                    struct outline *options);
/* The stores for which the service must wait, as the items of a YAML list. NULL: there is none. */
const char *start_race_stores(const struct deployment *deployment, const struct service *service);
/* Writes `startRaces`. */
void start_race_put_outages(const struct deployment *deployment, struct outline *outages);

#endif
