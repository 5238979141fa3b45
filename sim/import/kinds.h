/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Detectors and readers of the formats that import.c supports, each in its own file. */
#ifndef SQUALL_IMPORT_KINDS_H
#define SQUALL_IMPORT_KINDS_H

#include "sim/import/import.h"

bool chaos_mesh_is(const struct yaml_node *document);
void chaos_mesh_read(struct import *import, const struct yaml_node *document);
bool grpc_is(const struct yaml_node *document);
void grpc_read(struct import *import, const struct yaml_node *document);
bool k6_is(const struct yaml_node *document);
void k6_read(struct import *import, const struct yaml_node *document);
bool k6_is_script(const char *text);
void k6_read_script(struct import *import);
bool envoy_is(const struct yaml_node *document);
void envoy_read(struct import *import, const struct yaml_node *document);
bool resilience4j_is(const struct yaml_node *document);
void resilience4j_read(struct import *import, const struct yaml_node *document);
bool toxiproxy_is(const struct yaml_node *document);
void toxiproxy_read(struct import *import, const struct yaml_node *document);
bool outages_is(const char *text);
void outages_read(struct import *import);
bool latencies_is(const char *text);
void latencies_read(struct import *import);

#endif
