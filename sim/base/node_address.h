/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The IPv4 addresses of nodes, as numbers in host order. The first node starts as 10.0.0.1. Each
 * new address of a node belongs to its next generation, which is the second byte: 10.1.0.1, then
 * 10.2.0.1. Every address that a node has ever had therefore identifies the node. */
#ifndef SQUALL_BASE_NODE_ADDRESS_H
#define SQUALL_BASE_NODE_ADDRESS_H

#include <stdint.h>

#define NODE_ADDRESS_FIRST       0x0a000001U
#define NODE_ADDRESS_NODE_BITS   16
#define NODE_ADDRESS_GENERATIONS 128 /* then addresses are reused; clients start at 10.128.0.1 */

static inline uint32_t node_address(uint32_t node, uint32_t generation)
{
    return NODE_ADDRESS_FIRST + node +
           (generation % NODE_ADDRESS_GENERATIONS << NODE_ADDRESS_NODE_BITS);
}

/* These invert node_address. Any other address gives a generation of NODE_ADDRESS_GENERATIONS or
 * more. */
static inline uint32_t node_address_node(uint32_t address)
{
    return (address - NODE_ADDRESS_FIRST) % (1U << NODE_ADDRESS_NODE_BITS);
}

static inline uint32_t node_address_generation(uint32_t address)
{
    return (address - NODE_ADDRESS_FIRST) >> NODE_ADDRESS_NODE_BITS;
}

#endif
