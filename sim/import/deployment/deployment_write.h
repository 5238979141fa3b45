/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the writer of a deployment's test shares with the writer of its gaps. */
#ifndef SQUALL_IMPORT_DEPLOYMENT_WRITE_H
#define SQUALL_IMPORT_DEPLOYMENT_WRITE_H

#include "sim/import/deployment/deployment.h"

/* A fault on a pod selects its main container. */
bool deployment_is_further_container(const struct service *service);
bool deployment_is_durable(const struct service *service);
bool deployment_has_insert(const struct service *service);
/* True for a store whose data is checked through a proxy or through the application. */
bool deployment_is_checked_indirectly(const struct deployment *deployment,
                                      const struct service *store);
void deployment_put_protocol(const struct deployment *deployment, const struct service *service,
                             struct outline *options);

#endif
