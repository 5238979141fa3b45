/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Detectors and readers of the formats that import.c supports, each in its own file. */
#ifndef SQUALL_IMPORT_KINDS_H
#define SQUALL_IMPORT_KINDS_H

#include "sim/import/import.h"

bool chaos_mesh_fits(const struct yaml_node *document);
void chaos_mesh_read(struct import *import, const struct yaml_node *documents);
bool compose_fits(const struct yaml_node *document);
bool compose_write(struct import *import, const struct import_options *options, struct text *out,
                   uint32_t *missed);
bool kubernetes_fits(const struct yaml_node *document);
bool kubernetes_write(struct import *import, const struct import_options *options, struct text *out,
                      uint32_t *missed);
bool grpc_fits(const struct yaml_node *document);
void grpc_read(struct import *import, const struct yaml_node *documents);
bool k6_fits(const struct yaml_node *document);
void k6_read(struct import *import, const struct yaml_node *documents);
bool envoy_fits(const struct yaml_node *document);
void envoy_read(struct import *import, const struct yaml_node *documents);
bool istio_fits(const struct yaml_node *document);
void istio_read(struct import *import, const struct yaml_node *documents);
bool resilience4j_fits(const struct yaml_node *document);
void resilience4j_read(struct import *import, const struct yaml_node *documents);
bool toxiproxy_fits(const struct yaml_node *document);
void toxiproxy_read(struct import *import, const struct yaml_node *documents);
bool outages_fits(const char *text);
void outages_read(struct import *import);
bool measured_fits(const char *text);
void measured_read(struct import *import);

#endif
