/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * UDP, raw IP and ARP between nodes. Datagrams arrive also while the process is paused. A broadcast
 * or multicast is one datagram to each other node, so every link applies its own faults. */
#include "sim/host/pod/endpoints.h"
#include "sim/host/program/kernel.h"
#include "sim/process/host/net/dns.h"
#include "sim/process/host/net/siblings.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/shm/shm_raw.h"

#include <net/if_arp.h>
#include <netinet/udp.h>
#include <stdio.h>

static_assert(sizeof(struct shm_datagram) + SHM_UDP_QUOTED == KERNEL_RETURNED_MAX,
              "a returned datagram has all that the error queue keeps");

static struct shm_datagram header_of(const void *data, size_t size)
{
    struct shm_datagram header;
    SHM_ASSERT(size >= sizeof(header));
    memcpy(&header, data, sizeof(header));
    return header;
}

/* A broadcast or multicast stays on the network of its source address. */
static bool is_on_network_of(const struct shm_hosts *hosts, uint32_t entry, uint32_t source)
{
    for (uint32_t i = 0; i < hosts->assigned_count; i++) {
        if (hosts->assigned[i].host == entry && hosts->assigned[i].source == source) {
            return true;
        }
    }
    return !hosts->host[entry].is_isolated && !shm_hosts_is_assigned(hosts, source);
}

static void send_to_all(struct process *process, struct flow flow, const struct sq_buffer parts[2])
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    const uint32_t source = flow.protocol == FLOW_ARP
                                ? shm_hosts_neighbor(hosts, flow.destination_address)
                            : shm_hosts_is_virtual(hosts, flow.source_address)
                                ? shm_hosts_neighbor(hosts, flow.source_address)
                                : flow.source_address;
    for (uint32_t i = 0; i < hosts->count; i++) {
        if (hosts->host[i].node != process->env->self && is_on_network_of(hosts, i, source)) {
            kernel_send_datagram(process->env,
                                 (struct kernel_peer){.node = hosts->host[i].node, .flow = flow},
                                 parts);
        }
    }
}

static void send_to(struct process *process, uint32_t to, struct flow flow,
                    const struct sq_buffer parts[2])
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    if (shm_is_group(hosts, to)) {
        send_to_all(process, flow, parts);
        return;
    }
    if (shm_hosts_is_service(hosts, shm_address_from_ipv4(to))) {
        return; /* a Service has only TCP and UDP */
    }
    const struct shm_route route = shm_hosts_find_route(hosts, shm_address_from_ipv4(to));
    if (route.node != process->env->self) { /* else the address is old, or on another network */
        kernel_send_datagram(process->env, (struct kernel_peer){route.node, route.address, flow},
                             parts);
    }
}

/* A gratuitous request gets no reply. A frame for an unknown hardware address is lost. */
static void send_frame(struct process *process, struct shm_datagram header, struct flow flow,
                       const uint8_t *payload)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    struct shm_arp_frame frame;
    memcpy(&frame, payload, sizeof(frame));
    const uint32_t to = shm_raw_address_of(frame.destination);
    const bool asks =
        frame.operation == htons(ARPOP_REQUEST) && header.source != header.destination;
    header.kind = asks ? KERNEL_ARP_REQUEST : KERNEL_PACKET;
    flow.protocol = FLOW_ARP;
    if (to == INADDR_BROADCAST || (shm_hosts_route(hosts, shm_address_from_ipv4(to)) != NULL &&
                                   !shm_hosts_is_virtual(hosts, to))) {
        send_to(process, to, flow,
                (const struct sq_buffer[]){{&header, sizeof(header)}, {payload, header.size}});
    }
}

/* The start of a message. A returned datagram may be truncated. */
static struct shm_udp_entry entry_of(const void *data, size_t size)
{
    struct shm_udp_entry entry = {.header = header_of(data, size)};
    const uint32_t header_size = shm_udp_header_size(&entry.header);
    SHM_ASSERT(size >= header_size);
    memcpy(&entry, data, header_size);
    entry.header.size = (uint32_t)size - header_size;
    return entry;
}

static void set_ends(struct shm_datagram *header, const struct flow *flow)
{
    header->source = flow->source_address;
    header->source_port = flow->source_port;
    header->destination = flow->destination_address;
    header->destination_port = flow->destination_port;
}

/* A reply from an endpoint comes from its Service, and so does the error for a datagram. */
static void restore(struct process *process, struct shm_datagram *header)
{
    const bool is_error = header->kind == KERNEL_UNREACHABLE;
    if (process->shm->hosts.service_count == 0 || header->is_ipv6 != 0 ||
        (header->kind != KERNEL_UNICAST && !is_error)) {
        return;
    }
    struct flow flow = {.source_address = header->source,
                        .source_port = header->source_port,
                        .destination_address = header->destination,
                        .destination_port = header->destination_port};
    flow = is_error ? flow_reply(&flow) : flow;
    endpoints_restore(process->env, &flow);
    flow = is_error ? flow_reply(&flow) : flow;
    set_ends(header, &flow);
}

/* A datagram for the sender's own pod that no other container receives. `sent` has its original
 * header. */
static void deliver_here(struct process *process, struct shm_udp_entry entry, struct sq_buffer sent)
{
    struct shm_udp_entry original = entry_of(sent.data, sent.size);
    const uint8_t *payload = (const uint8_t *)sent.data + shm_udp_header_size(&entry.header);
    original.date_ns = entry.date_ns = kernel_date(process->env);
    restore(process, &entry.header);
    if (shm_udp_deliver(process->shm, &entry, payload) != UDP_REFUSED) {
        return;
    }
    if (shm_dns_may_serve(shm_udp_destination(&entry))) {
        dns_receive_datagram(process, sent.data, sent.size);
    } else {
        shm_udp_report_refusal(process->shm, &original, payload);
    }
}

/* Sends a unicast in a system with pods. */
static void send_in_cluster(struct process *process, struct flow flow, struct sq_buffer sent)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    struct shm_udp_entry entry = entry_of(sent.data, sent.size);
    const enum endpoints_result result =
        shm_hosts_is_service(hosts, shm_udp_destination(&entry).address)
            ? endpoints_translate(process->env, &flow)
            : ENDPOINTS_FOUND;
    if (result == ENDPOINTS_REJECTED) {
        shm_udp_report_refusal(process->shm, &entry,
                               (const char *)sent.data + sizeof(entry.header));
    }
    if (result != ENDPOINTS_FOUND) {
        return;
    }
    entry.header.kind = KERNEL_UNICAST;
    set_ends(&entry.header, &flow);
    const struct shm_address to = shm_address_from_ipv4(flow.destination_address);
    const struct shm_route route = shm_hosts_find_route(hosts, to);
    const sq_node node = siblings_find_receiver(process, route.node, shm_udp_destination(&entry));
    if (node != process->env->self) {
        kernel_send_datagram(
            process->env, (struct kernel_peer){node, route.address, flow},
            (const struct sq_buffer[]){{&entry.header, sizeof(entry.header)},
                                       {(const char *)sent.data + sizeof(entry.header),
                                        sent.size - sizeof(entry.header)}});
    } else if (route.address == 0 || shm_hosts_is_own(hosts, to)) {
        deliver_here(process, entry, sent);
    }
}

void udp_record(struct process *process, const void *data, size_t size)
{
    const struct shm_udp_entry entry = entry_of(data, size);
    const uint8_t *payload = (const uint8_t *)data + shm_udp_header_size(&entry.header);
    struct shm_datagram header = entry.header;
    struct flow flow = flow_udp(header.source_port, header.destination_port,
                                size - (header.protocol != 0 ? sizeof(struct udphdr) : 0));
    flow.source_address = header.source;
    flow.destination_address = header.destination;
    process->has_sent = true;
    if (header.protocol == SHM_PROTOCOL_ARP) {
        send_frame(process, header, flow, payload);
        return;
    }
    if (header.protocol != 0) {
        flow.protocol = FLOW_IP;
        header.kind =
            shm_raw_is_answered(process->shm, &entry, payload) ? KERNEL_ECHO : KERNEL_PACKET;
    } else {
        header.kind = shm_is_group(&process->shm->hosts, header.destination) ? KERNEL_MULTICAST
                                                                             : KERNEL_UNICAST;
    }
    if (header.kind == KERNEL_UNICAST && process->shm->hosts.service_count > 0) {
        send_in_cluster(process, flow, (struct sq_buffer){data, size});
        return;
    }
    send_to(
        process, header.destination, flow,
        (const struct sq_buffer[]){{&header, sizeof(header)},
                                   {(const char *)data + sizeof(header), size - sizeof(header)}});
}

bool udp_is_datagram(const void *data, size_t size)
{
    const uint8_t kind = size >= sizeof(struct shm_datagram) ? *(const uint8_t *)data : 0;
    return kind >= KERNEL_UNICAST && kind <= KERNEL_RESET;
}

static uint32_t main_address_of(const struct shm_hosts *hosts, sq_node node)
{
    uint32_t entry = 1;
    while (hosts->host[entry].node != node) {
        entry++;
        SHM_ASSERT(entry < hosts->count);
    }
    return shm_address_to_ipv4(hosts->host[entry].address);
}

bool udp_receive(struct process *process, sq_node from, const void *data, size_t size)
{
    struct shm *shm = process->shm;
    struct shm_udp_entry entry = entry_of(data, size);
    const uint8_t *payload = (const uint8_t *)data + shm_udp_header_size(&entry.header);
    entry.date_ns = kernel_date(process->env);
    restore(process, &entry.header);
    switch ((enum kernel_datagram)entry.header.kind) {
    case KERNEL_UNICAST:
    case KERNEL_MULTICAST:
        break;
    case KERNEL_UNREACHABLE:
        return shm_udp_report_refusal(shm, &entry, payload);
    case KERNEL_PACKET:
    case KERNEL_ECHO:
    case KERNEL_ARP_REQUEST:
        return shm_raw_deliver(shm, &entry, payload);
    case KERNEL_ECHO_REPLY:
        return shm_raw_deliver_echo_reply(shm, &entry, payload);
    case KERNEL_ARP_REPLY:
        return shm_raw_deliver_arp_reply(shm, &entry, payload, main_address_of(&shm->hosts, from));
    case KERNEL_STRAY:
        return false;
    case KERNEL_RESET:
        return tcp_route_reset(process);
    }
    const enum shm_udp_result result = shm_udp_deliver(shm, &entry, payload);
    if (result == UDP_REFUSED) {
        kernel_return_datagram(process->env, from, (struct sq_buffer){data, size});
    }
    return result == UDP_QUEUED;
}

void udp_describe(const void *data, size_t size, char *text, size_t room)
{
    const struct shm_datagram header = header_of(data, size);
    static const char *const words[] = {
        "ICMP echo request",           "ICMP echo reply",          "ARP request", "ARP reply",
        "segment for a moved address", "reset from the new holder"};
    if (header.kind >= KERNEL_ECHO) {
        (void)snprintf(text, room, "%s", words[header.kind - KERNEL_ECHO]);
    } else if (header.protocol == SHM_PROTOCOL_ARP) {
        (void)snprintf(text, room, "ARP announcement");
    } else if (header.protocol != 0) {
        (void)snprintf(text, room, "IP packet of protocol %u", header.protocol);
    } else if (header.kind == KERNEL_UNREACHABLE) {
        (void)snprintf(text, room, "UDP port %u is unreachable", header.destination_port);
    } else {
        (void)snprintf(text, room, "UDP %s of %u bytes to port %u",
                       header.kind == KERNEL_UNICAST      ? "datagram"
                       : IN_MULTICAST(header.destination) ? "multicast"
                                                          : "broadcast",
                       header.size, header.destination_port);
    }
}
