/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the groups that the requests of HTTP loads reach (sim/spec/reached.h).
 *
 * Heartbeats and background jobs also cause traffic. So a call counts only if it regularly
 * coincides with successful requests. That needs no knowledge of its protocol. */
#ifndef SQUALL_SIM_REACHED_H
#define SQUALL_SIM_REACHED_H

#include "sim/host/traffic/call_name.h"
#include "sim/spec/http.h"

struct world;
struct reached;
struct part_observer;

/* NULL: the run has no HTTP load. The functions below then do nothing. */
struct reached *reached_new(struct world *world);
/* That of the run, which traffic.c keeps. NULL also without any traffic. */
struct reached *traffic_reached(const struct world *world);
/* A program sends bytes on a connection that it has opened. */
void reached_on_message(struct reached *reached, sq_node sender, sq_node receiver);
/* The parser has found a request in such bytes to another group. */
void reached_on_call(struct reached *reached, sq_node callee, const struct call_name *name);
void reached_on_stop(struct reached *reached, sq_node node);
/* Returns a mark for a request that the node is about to receive. */
uint64_t reached_on_request(struct sq_env *env);
void reached_on_success(struct sq_env *env, const struct spec_http_wire *wire, uint64_t mark);
void reached_observe(const struct reached *reached, const struct part_observer *observer);

#endif
