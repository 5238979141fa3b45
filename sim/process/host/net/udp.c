/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * UDP between nodes. Datagrams arrive also while the process is paused. A broadcast or multicast
 * is one datagram to each other node, so every link applies its own faults. */
#include "sim/host/program/kernel.h"
#include "sim/process/host/process.h"
#include "sim/process/shm/shm_udp.h"

#include <stdio.h>

_Static_assert(sizeof(struct shm_datagram) + SHM_UDP_QUOTED == KERNEL_RETURNED_MAX,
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

void udp_record(struct process *process, const void *data, size_t size)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    struct shm_datagram header = header_of(data, size);
    const struct sq_buffer parts[] = {{&header, sizeof(header)},
                                      {(const char *)data + sizeof(header), size - sizeof(header)}};
    SHM_ASSERT(size == shm_udp_header_size(&header) + header.size);
    const struct flow flow = flow_udp(header.source_port, header.destination_port, size);
    process->has_sent = true;
    if (!shm_is_group(hosts, header.destination)) {
        const struct shm_route route =
            shm_hosts_find_route(hosts, shm_address_from_ipv4(header.destination));
        header.kind = KERNEL_UNICAST;
        if (route.node != process->env->self) { /* else the address is old, or on another network */
            kernel_send_datagram(process->env,
                                 (struct kernel_peer){route.node, route.address, flow}, parts);
        }
        return;
    }
    header.kind = KERNEL_MULTICAST;
    for (uint32_t i = 0; i < hosts->count; i++) {
        if (hosts->host[i].node != process->env->self &&
            is_on_network_of(hosts, i, header.source)) {
            kernel_send_datagram(process->env,
                                 (struct kernel_peer){.node = hosts->host[i].node, .flow = flow},
                                 parts);
        }
    }
}

bool udp_is_datagram(const void *data, size_t size)
{
    const uint8_t kind = size >= sizeof(struct shm_datagram) ? *(const uint8_t *)data : 0;
    return kind == KERNEL_UNICAST || kind == KERNEL_MULTICAST || kind == KERNEL_UNREACHABLE;
}

bool udp_receive(struct process *process, sq_node from, const void *data, size_t size)
{
    struct shm_udp_entry entry = {.header = header_of(data, size),
                                  .date_ns = kernel_date(process->env)};
    const uint32_t header_size = shm_udp_header_size(&entry.header);
    const char *payload = (const char *)data + header_size;
    SHM_ASSERT(size >= header_size);
    memcpy(&entry, data, header_size);
    entry.header.size = (uint32_t)size - header_size; /* a returned datagram may be truncated */
    if (entry.header.kind == KERNEL_UNREACHABLE) {
        return shm_udp_report_refusal(process->shm, &entry, payload);
    }
    const enum shm_udp_result result = shm_udp_deliver(process->shm, &entry, payload);
    if (result == UDP_REFUSED) {
        kernel_return_datagram(process->env, from, (struct sq_buffer){data, size});
    }
    return result == UDP_QUEUED;
}

void udp_describe(const void *data, size_t size, char *text, size_t room)
{
    const struct shm_datagram header = header_of(data, size);
    if (header.kind == KERNEL_UNREACHABLE) {
        (void)snprintf(text, room, "UDP port %u is unreachable", header.destination_port);
    } else {
        (void)snprintf(text, room, "UDP %s of %u bytes to port %u",
                       header.kind == KERNEL_UNICAST      ? "datagram"
                       : IN_MULTICAST(header.destination) ? "multicast"
                                                          : "broadcast",
                       header.size, header.destination_port);
    }
}
