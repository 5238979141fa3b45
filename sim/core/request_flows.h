/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records the flows of a run (sim/spec/request_flow.h). */
#ifndef SQUALL_CORE_REQUEST_FLOWS_H
#define SQUALL_CORE_REQUEST_FLOWS_H

#include "sim/spec/request_flow.h"

struct run_spec;
struct sq_operation;

void flows_init(struct flows *flows);
void flows_release(struct flows *flows);
/* Begins a run, with the requests and then the attempts of each load. Built-in models get no flows
 * if they have nothing to recover from. */
void flows_begin(struct flows *flows, const struct run_spec *spec);
/* Adds an empty flow with the same ends, and returns its index. */
uint32_t flows_add(struct flows *flows, const struct request_flow *ends);
/* Records how a load's request has ended, and returns it. */
struct flow_request *flows_end_request(struct request_flow *flow, uint32_t index,
                                       const struct sq_operation *operation);
/* Appends the recorded part to `bytes`, and reads that. `up_since_ns` points into the bytes. */
void flows_encode(const struct flows *flows, struct vec *bytes);
void flows_decode(struct flows *flows, const uint8_t *bytes);
/* True if `later` ends later, and has the same requests and calls until then. */
bool flows_continue(const struct flows *later, const struct flows *flows);

#endif
