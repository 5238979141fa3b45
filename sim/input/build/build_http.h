/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the HTTP requests of a load, and lists of HTTP statuses. */
#ifndef SQUALL_INPUT_BUILD_HTTP_H
#define SQUALL_INPUT_BUILD_HTTP_H

#include "sim/input/build/build.h"

extern const struct schema_object http_request_object;

/* Reads `requests`. The load's target and workload must have been read. */
void build_http_requests(struct build *build, struct view view, struct spec_load *load);
/* Reads `failureOn` and `failureOnStatus`. */
struct spec_failures build_http_failures(struct build *build, struct view view);
/* True if the retry policy has a preset of Envoy or Istio. */
bool build_http_is_proxy(struct view retry);
/* Sets the HTTP statuses and the endings that a client retries. client->retry_on must have been
 * read. */
void build_http_retries(struct build *build, struct view retry, struct spec_client *client);

#endif
