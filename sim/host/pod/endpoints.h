/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The endpoints of Services (sim/spec/service.h), and kube-proxy's translation of cluster addresses
 * in its iptables mode.
 *
 * It keeps the history of each pod as the API server sees it. Proxies and the name server see that
 * history with a delay, which the seed chooses. At time 0, they have caught up. Addresses are IPv4
 * in host order, and times are those of kernel_now. */
#ifndef SQUALL_SIM_ENDPOINTS_H
#define SQUALL_SIM_ENDPOINTS_H

#include "sim/core/flow.h"
#include "sim/spec/service.h"

struct endpoints;
struct node;
struct world;

/* A pod from some time on. */
struct endpoint_state {
    uint32_t address; /* 0: there is no pod, or it has not started or has ended */
    bool is_ready;
    bool is_terminating;
    const char *hostname;
    const char *dashed_address; /* as in 10-0-0-1 */
};

enum endpoints_result {
    ENDPOINTS_FOUND,
    ENDPOINTS_REJECTED, /* the port has no endpoints */
    ENDPOINTS_DROPPED,  /* the Service lacks the port */
};

/* ------------------------------------------------------------------------------- for the model */

/* The cluster addresses. 0: there are no more. `at` starts at 0. */
uint32_t endpoints_next_address(struct sq_env *env, uint32_t *at);
/* Replaces the cluster address and port that a SYN or a datagram is sent to. A datagram that
 * returns to its own pod also gets the cluster address as its source, so that the reply passes
 * here. */
enum endpoints_result endpoints_translate(struct sq_env *env, struct flow *flow);
/* If a received datagram is a reply to a translated one, its source becomes the Service again. */
void endpoints_restore(struct sq_env *env, struct flow *flow);
/* The program has ended a connection of the built-in clients. */
void endpoints_on_close(struct sq_env *env);
/* The program's response ends only its own connection, as with `Connection: close`. */
void endpoints_on_final_response(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

/* Allocates in the world's arena. NULL: the scenario has no pods. */
struct endpoints *endpoints_new(struct world *world);
/* How long a new pod waits for its sandbox, so that Services show the changes before it. */
int64_t endpoints_pending_ns(const struct node *main);
/* Does any Service select the pod? */
bool endpoints_is_selected(const struct node *main);
/* The pod has got an address. */
void endpoints_on_sandbox(const struct node *main);
/* Records the API server's current view of the pod. */
void endpoints_update(const struct node *main);
/* The pod as the proxies and the name server see it at a time. */
const struct endpoint_state *endpoints_state(const struct world *world, sq_node main,
                                             int64_t time_ns);

/* The condition `ready` of an endpoint, as in podToEndpoint of k8s.io/endpointslice/utils.go. */
static inline bool endpoints_is_published(const struct spec_pod_service *service,
                                          const struct endpoint_state *state)
{
    return state->address != 0 &&
           (service->publishes_unready || (state->is_ready && !state->is_terminating));
}

struct endpoints_choice {
    uint32_t index; /* among the Service's pods */
    uint32_t address;
};

/* Picks the endpoint of a new connection. `client` identifies the caller's address. False: there is
 * none. */
bool endpoints_choose(struct world *world, const struct spec_pod_service *service,
                      const struct spec_service_port *port, uint64_t client,
                      struct endpoints_choice *choice);
/* A number that changes when the node's program ends a connection of the built-in clients. */
uint32_t endpoints_close_count(const struct node *node);
/* The time since the close that changed this number from `count`. INT64_MAX: something else has
 * changed it, or many closes have followed. */
int64_t endpoints_close_age_ns(const struct node *node, uint32_t count);
/* True once for each endpoints_on_final_response of the node. */
bool endpoints_take_final_response(const struct node *node);

#endif
