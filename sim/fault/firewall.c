/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each injection tracks connections as Linux's conntrack does with nf_conntrack_tcp_loose = 0. A
 * packet in either direction renews the entry of its connection. After the timeout, only a SYN
 * creates a TCP entry again. The sender of the first UDP datagram is on the inside of a NAT, so its
 * next datagram creates the entry again.
 *
 * An entry expires when its next packet arrives, so the firewall needs no timers. A connection that
 * is older than the injection has been idle since the start of the injection. */
#include "sim/fault/firewall.h"

struct firewall_entry {
    struct firewall_entry *next; /* of the same connection, in another firewall */
    const struct fault_process *process;
    uint32_t injection; /* the id of its fault event */
    endpoint initiator; /* the sender of the first packet */
    int64_t packet_ns;  /* the last packet that passed */
    int64_t data_ns;    /* the same without probes */
    bool is_answered;   /* a packet other than a SYN has passed */
    bool was_dropped;
};

/* Returns the connection's entry, which is zeroed or outdated if the connection is new. */
static struct firewall_entry *entry_of(const struct fault_process *process, struct net_way way,
                                       const struct flow *flow)
{
    struct world *world = process->set->world;
    struct firewall_entry **at = &net_connection_of(world->net, way, flow)->firewalls;
    while (*at != NULL && (*at)->process != process) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = arena_alloc(&world->arena, sizeof(**at));
    }
    return *at;
}

bool firewall_passes(struct fault_process *process, struct net_way way, const struct flow *flow)
{
    if (flow->protocol != FLOW_TCP && flow->protocol != FLOW_UDP) {
        return true;
    }
    const int64_t now = world_now(process->set->world);
    const int64_t timeout_ns = process->fault->idle_timeout_ns;
    const bool is_syn = flow->purpose == FLOW_OPENING;
    struct firewall_entry *entry = entry_of(process, way, flow);
    if (entry->process == NULL || entry->injection != process->told.id ||
        (is_syn && (entry->is_answered || entry->was_dropped))) {
        *entry = (struct firewall_entry){.next = entry->next,
                                         .process = process,
                                         .injection = process->told.id,
                                         .initiator = way.from,
                                         .packet_ns = process->told.start,
                                         .data_ns = process->told.start};
        fault_pass(process, false);
    }
    const bool creates_entry =
        is_syn || (flow->protocol == FLOW_UDP && way.from == entry->initiator);
    if (!creates_entry && now - entry->packet_ns >= timeout_ns) {
        process->count->changed += !entry->was_dropped;
        entry->was_dropped = true;
        return false;
    }
    if (!creates_entry && now - entry->data_ns >= timeout_ns) {
        process->count->reach = FAULT_KEPT_ALIVE;
    }
    entry->packet_ns = now;
    entry->data_ns = flow->purpose == FLOW_PROBE ? entry->data_ns : now;
    entry->is_answered |= !is_syn;
    return true;
}
