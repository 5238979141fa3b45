/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What Docker gives a container for a limited time: its addresses in subnets, and its ID.
 *
 * Docker gives a starting container the lowest free address, and takes it back when the container
 * stops. A node with `dynamicAddress` does the same, except that its first start always gets the
 * address in the specification. Placeholders and cached first boots depend on that address.
 * Addresses are IPv4 in host order. Only a system with containers has leases. */
#ifndef SQUALL_SIM_LEASES_H
#define SQUALL_SIM_LEASES_H

#include "squall.h"

#define LEASES_ID_SIZE 13 /* 12 hexadecimal digits, as in a default host name */

struct leases;
struct node;
struct world;

/* An address that some node has or has had. */
struct lease {
    uint32_t address;
    uint32_t network;
    sq_node node;  /* that had it last */
    uint32_t rank; /* its place in Docker's order of allocation, from 1; 0: it is not handed out */
    bool is_held;
};

/* Allocates in the world's arena. NULL: the system has no containers. */
struct leases *leases_new(struct world *world);

/* The node's latest address on each of its networks; 0 for a network without a subnet. The array
 * never changes, and a change of address replaces it. */
const uint32_t *leases_addresses(const struct leases *leases, sq_node node);
/* NULL: there are no more. */
const struct lease *leases_at(const struct leases *leases, uint32_t index);
/* NULL: no node has ever had the address in a subnet. */
const struct lease *leases_find(const struct leases *leases, uint32_t address);

/* Call before each boot. True: an address has another node now. */
bool leases_start(struct leases *leases, const struct node *node);
void leases_stop(struct leases *leases, sq_node node);

/* The node's next start creates a new container. */
void leases_recreate(struct leases *leases, sq_node node);
/* How often the node's container has been recreated. */
uint32_t leases_generation(const struct leases *leases, sq_node node);
/* An ID does not depend on the seed, because all seeds share a cached first boot. */
void leases_id(const struct node *node, uint32_t generation, char id[LEASES_ID_SIZE]);

#endif
