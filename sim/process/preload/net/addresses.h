/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The requests of rtnetlink(7) that add and delete IPv4 addresses, and the ARP cache. */
#ifndef SQUALL_PRELOAD_ADDRESSES_H
#define SQUALL_PRELOAD_ADDRESSES_H

#include "sim/process/preload/net/socket.h"

#include <linux/netlink.h>

#define NETLINK_BODY_MAX 256

/* A message of a program. Only the start of a long body is kept. */
struct netlink_request {
    struct nlmsghdr header;
    size_t size; /* of `body` */
    uint8_t body[NETLINK_BODY_MAX];
};

/* The attribute of a request whose attributes follow `offset` bytes. It is empty if there is none.
 */
struct iovec netlink_attribute(struct netlink_request *request, size_t offset, uint16_t type);

/* The addresses that a request has added or deleted, in the order of their notifications. */
struct address_changes {
    uint32_t count;
    struct shm_added changed[SHM_ADDED];
};

/* Handles RTM_NEWADDR or RTM_DELADDR. Returns 0 or -errno. */
long addresses_change(struct netlink_request *request, struct address_changes *changes);

/* The main address of the node that the ARP cache has for a virtual address; 0: there is none. */
uint32_t neighbor_look_up(uint32_t address);
/* Handles RTM_DELNEIGH. Returns 0 or -errno. */
long neighbor_delete(struct netlink_request *request);
/* shm_hosts_route for a packet. An unknown address of the node's subnet may become virtual, so that
 * the packet waits for ARP. */
const struct shm_host *neighbor_route(struct shm_endpoint to);

#endif
