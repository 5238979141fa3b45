/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client-side load balancer. It chooses the node of a group for each attempt of one caller, by the
 * policy's `route`, and ejects nodes that keep failing (outlier detection). It has no timer: its
 * state advances only when it is called. It consumes random numbers only for routes that need
 * them. It skips the nodes that are not full members of their cluster. */
#ifndef SQUALL_SIM_BALANCE_H
#define SQUALL_SIM_BALANCE_H

#include "sim/base/node_set.h"
#include "sim/base/rng.h"
#include "sim/client/call.h"
#include "sim/spec/client.h"

struct node;

/* The caller's view of one node. */
struct balance_node {
    uint32_t in_flight; /* attempts in flight */
    uint32_t errors;    /* consecutive failed attempts */
    uint32_t ejections; /* multiplies the base ejection time; decays while not ejected */
    bool is_ejected;
    int64_t until_ns; /* end of the last ejection */
};

struct balance {
    sq_node first; /* first node of the group */
    uint32_t size;
    /* LEADER: the presumed leader; ROUND_ROBIN: the next node; PICK_FIRST: the connected node */
    uint32_t turn;
    uint32_t ejected;            /* number of ejected nodes */
    bool leaves_out;             /* ejected nodes are skipped; false: all nodes are used */
    bool spreads_reads;          /* LEADER: a read goes to any node */
    const struct node *members;  /* the group's nodes; NULL: its membership cannot change */
    const struct node_set *near; /* NEAREST: the nodes at the minimum distance, by index */
    int64_t since_ns;            /* sweeps occur at whole intervals from this time */
    struct balance_node *nodes;  /* NULL: no policy has needed them yet */
    struct rng chance;
};

/* Initialises the balancer and adopts the policy. `chance` must be a dedicated random stream. */
void balance_init(struct balance *balance, const struct spec_group *group,
                  const struct spec_client *policy, struct rng chance, int64_t now_ns);
void balance_release(struct balance *balance);
/* Switches to another policy. `calls` are the calls in flight, or NULL. Ejected nodes stay ejected
 * unless ejection is turned off. */
void balance_adopt(struct balance *balance, const struct spec_client *policy,
                   const struct call_slab *calls);
/* Chooses the target node of the call's next attempt. */
sq_node balance_choose(struct balance *balance, const struct spec_client *policy,
                       const struct call *call, int64_t now_ns);
/* LEADER: records that a node named `leader`, a member of the group, as the leader. */
void balance_believe(struct balance *balance, const struct spec_client *policy, sq_node leader);
/* LEADER: records that the node failed to act as the leader. */
void balance_distrust(struct balance *balance, const struct spec_client *policy, sq_node node);
/* PICK_FIRST: the node refused the connection. True: there is another node to try. */
bool balance_reconnects(struct balance *balance, const struct spec_client *policy, sq_node node);
/* PICK_FIRST: the connection to the node is closed. */
void balance_hang_up(struct balance *balance, const struct spec_client *policy, sq_node node);
/* Records the result of an attempt at the node. True: this result ejects the node. Call it only
 * while outlier detection is on. */
bool balance_judge(struct balance *balance, const struct spec_outlier *policy, sq_node node,
                   bool is_failure, int64_t now_ns);

/* True if the node is not a full member of its cluster, and another one is. */
bool balance_is_absent(const struct balance *balance, sq_node node);

/* Is the node in the caller's target group? */
static inline bool balance_has(const struct balance *balance, sq_node node)
{
    return node >= balance->first && node - balance->first < balance->size;
}

/* Counts an attempt to the node as in flight. */
static inline void balance_sent(struct balance *balance, sq_node node)
{
    if (balance->nodes != NULL) {
        balance->nodes[node - balance->first].in_flight++;
    }
}

/* Counts an attempt to the node as no longer in flight. */
static inline void balance_left(struct balance *balance, sq_node node)
{
    if (balance->nodes != NULL) {
        balance->nodes[node - balance->first].in_flight--;
    }
}

#endif
