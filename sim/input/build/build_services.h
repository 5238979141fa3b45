/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the key `services`, the network options of pods, and the Services of loads. */
#ifndef SQUALL_INPUT_BUILD_SERVICES_H
#define SQUALL_INPUT_BUILD_SERVICES_H

#include "sim/input/build/build.h"
#include "sim/spec/service.h"

extern const struct schema_object kubernetes_service_object;
extern const struct schema_object endpoint_delay_object;

/* Call it after build_dns. It sets spec->dns->services. */
void build_services(struct build *build);

/* pod_networks.c: the settings of all nodes. `dns->services` has only its domain. */
const struct spec_pod_network *pod_networks_read(struct build *build, const struct spec_dns *dns);
/* Returns the value of `key` if it is a DNS label in lower case, and reports it otherwise. */
const char *pod_networks_check_label(struct build *build, struct view view, const char *key,
                                     const char *text);

/* load_services.c: the Service of each load. */
const struct spec_load_service *load_services_read(struct build *build,
                                                   const struct spec_services *services);

#endif
