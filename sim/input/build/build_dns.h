/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the scenario key `dns`, and the keys of DNSChaos. */
#ifndef SQUALL_INPUT_BUILD_DNS_H
#define SQUALL_INPUT_BUILD_DNS_H

#include "sim/input/build/build.h"

extern const struct schema_object dns_object;

/* Call it after all faults are built. */
void build_dns(struct build *build);
/* Reads `patterns`, and limits the selector to the nodes that run programs. */
void build_dns_fault(struct build *build, struct view view, struct spec_fault *fault);

#endif
