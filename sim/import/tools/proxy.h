/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the settings of Envoy that Istio's files have too, because Istio configures Envoy. */
#ifndef SQUALL_IMPORT_PROXY_H
#define SQUALL_IMPORT_PROXY_H

#include "sim/import/import.h"

/* Sets 'timeout' or 'deadline'. A duration of 0 disables it. */
void proxy_put_timeout(struct import *import, struct outline *client, const char *key,
                       const struct yaml_node *node);
/* Sets maxAttempts from a number of retries. */
void proxy_put_attempts(struct import *import, struct outline *retry, const struct yaml_node *node);
/* Converts retry_on, and the list of status codes that it may refer to. */
void proxy_put_conditions(struct import *import, struct outline *retry,
                          const struct yaml_node *words, const struct yaml_node *codes);
/* Sets which attempts count for an ejection, and the limit on ejections. */
void proxy_put_ejection(struct outline *detection, bool has_only_gateway_errors);
/* Sets the initial backoff, and Envoy's default maximum for it. */
void proxy_put_backoff(struct import *import, struct outline *retry, const struct yaml_node *base);
/* Converts the number of retries and the backoff of an Envoy retry_policy. */
void proxy_put_retries(struct import *import, struct outline *retry,
                       const struct yaml_node *policy);
/* Sets one of the client's 'limits'. */
void proxy_put_limit(struct import *import, struct outline *client, const char *key,
                     const struct yaml_node *node);
/* Converts the load balancing, circuit breakers and outlier detection of an Envoy cluster. */
void proxy_put_cluster(struct import *import, struct outline *client,
                       const struct yaml_node *cluster);

#endif
