/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds a container's host name, networks and extra hosts to its table of hosts, and keeps the
 * addresses that programs add. */
#include "sim/process/host/net/hosts.h"

#include "sim/base/text.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/service_names.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program.h"
#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/siblings.h"
#include "sim/process/shm/shm_neighbor.h"

#include <errno.h>

static_assert(SHM_VIRTUAL == ARP_ADDRESSES, "the table has room for every virtual address");
static_assert(SHM_SERVICES > SPEC_SERVICES_MAX, "it also has room for the API server");

static uint32_t add_text(struct process *process, const char *text)
{
    const uint32_t offset = shm_hosts_add_text(&process->shm->hosts, text);
    if (offset == 0) {
        note_host_error(process, "cannot start the program", "the system has too many host names");
    }
    return offset;
}

static void add_extra_hosts(struct process *process)
{
    const struct spec_entries extra = program_options(process->env)->extra_hosts;
    struct text lines;
    text_init(&lines);
    for (uint32_t i = 0; i < extra.count; i++) {
        text_printf(&lines, "%s\t%s\n", networks_extra_address(extra.items[i].text),
                    extra.items[i].name);
    }
    process->shm->hosts.extra = extra.count > 0 ? add_text(process, text_of(&lines)) : 0;
    text_release(&lines);
}

/* 0: the usual file applies. */
static uint32_t add_file(struct process *process, void (*write)(struct sq_env *, struct text *))
{
    struct text file;
    text_init(&file);
    write(process->env, &file);
    const uint32_t offset = file.length > 0 ? add_text(process, text_of(&file)) : 0;
    text_release(&file);
    return offset;
}

static void add_cluster(struct process *process)
{
    struct sq_env *env = process->env;
    struct shm_hosts *hosts = &process->shm->hosts;
    uint32_t at = 0;
    hosts->has_siblings = networks_container(env, env->self, 1) != NULL;
    hosts->hosts_file = add_file(process, service_names_write_hosts);
    hosts->resolver_file = add_file(process, service_names_write_resolver);
    for (uint32_t address; (address = endpoints_next_address(env, &at)) != 0;) {
        hosts->service_address[hosts->service_count++] = address;
    }
}

/* The host has the address of the node's pod, or the node's first assigned one. */
static void add_networks(struct sq_env *env, struct shm_hosts *hosts, uint32_t entry)
{
    struct shm_host *host = &hosts->host[entry];
    struct networks_interface interface;
    const uint32_t of_pod = networks_pod_address(env, host->node);
    host->is_assigned = of_pod != 0;
    host->address = of_pod != 0 ? shm_address_from_ipv4(of_pod) : host->address;
    for (uint32_t i = 0; networks_interface(env, host->node, i, &interface); i++) {
        host->is_isolated =
            (i == 0 || host->is_isolated) && (!interface.is_shared || interface.address != 0);
        if (interface.address != 0 && !host->is_assigned) {
            host->is_assigned = true;
            host->address = shm_address_from_ipv4(interface.address);
        }
    }
}

static void add_own_addresses(struct sq_env *env, struct shm_hosts *hosts)
{
    struct networks_interface interface;
    const bool is_in_pod = networks_pod_address(env, env->self) != 0;
    for (uint32_t i = 0; !is_in_pod && networks_interface(env, env->self, i, &interface); i++) {
        const uint32_t address =
            interface.address != 0 ? interface.address : program_node_address(env, env->self);
        if (address == shm_address_to_ipv4(shm_hosts_own(hosts)->address)) {
            hosts->prefix_bits = interface.prefix_bits;
        } else if (!shm_hosts_is_own(hosts, shm_address_from_ipv4(address))) {
            SHM_ASSERT(hosts->other_count < SHM_OWN_ADDRESSES);
            hosts->others[hosts->other_count++] =
                (struct shm_own_address){address, interface.prefix_bits};
            hosts->default_source = interface.address == 0 ? address : hosts->default_source;
        }
    }
}

/* The entries are in the order of the nodes, but nodes of other models have none. */
static uint32_t entry_of(const struct shm_hosts *hosts, sq_node node)
{
    uint32_t entry = node + 1 < hosts->count ? node + 1 : hosts->count - 1;
    while (hosts->host[entry].node != node) {
        entry--;
        SHM_ASSERT(entry > 0);
    }
    return entry;
}

/* A connection to a port that does not fit is reported, like one to an unpublished port. */
static void add_published(struct sq_env *env, struct shm_hosts *hosts)
{
    struct networks_port port;
    for (uint32_t i = 0; i < SHM_PUBLISHED && networks_published(env, i, &port); i++) {
        hosts->published[hosts->published_count++] =
            (struct shm_published){port.host_port, port.port, entry_of(hosts, port.node)};
    }
}

void hosts_update(struct process *process)
{
    struct shm_hosts *hosts = &process->shm->hosts;
    struct networks_interface interface;
    for (uint32_t i = 1; i < hosts->count; i++) {
        add_networks(process->env, hosts, i);
    }
    for (uint32_t i = 0; networks_assigned(process->env, i, &interface); i++) {
        SHM_ASSERT(i < SHM_ASSIGNED);
        hosts->assigned[i] = (struct shm_assigned){interface.address, interface.source,
                                                   entry_of(hosts, interface.node)};
        hosts->assigned_count = i + 1;
    }
    for (uint32_t i = hosts->virtual_count; arp_address(process->env, i) != 0; i++) {
        hosts->virtual_address[hosts->virtual_count++] = arp_address(process->env, i);
    }
}

void hosts_configure(struct process *process)
{
    struct sq_env *env = process->env;
    struct shm_hosts *hosts = &process->shm->hosts;
    const struct spec_program *options = program_options(env);
    hosts->is_container = networks_is_container(env);
    if (hosts->is_container) {
        hosts->host[hosts->own].name = add_text(
            process, options->hostname[0] != '\0' ? options->hostname : networks_host_name(env));
    }
    hosts->domain = options->domain_name[0] != '\0' ? add_text(process, options->domain_name) : 0;
    add_extra_hosts(process);
    hosts_update(process);
    add_own_addresses(env, hosts);
    add_published(env, hosts);
    add_cluster(process);
    hosts->added = kept_state_of(env)->added;
}

/* Tells the engine about each address in `list` that `other` lacks. */
static void report_missing(struct process *process, const struct shm_added_list *list,
                           const struct shm_added_list *other, bool holds)
{
    char text[SHM_ADDRESS_TEXT];
    for (uint32_t i = 0; i < list->count; i++) {
        const uint32_t number = list->address[i].address;
        const struct shm_address address = shm_address_from_ipv4(number);
        if (shm_added_has(other, number) || shm_address_is_loopback(address)) {
            continue;
        }
        if (!arp_set_holder(process->env, number, holds)) {
            note_host_error(process, "cannot add an address", "the run has too many of them");
        }
        if (process->shm->hosts.has_siblings) {
            siblings_report(process, "a program added an address, which the other containers of "
                                     "its pod did not get");
        }
        shm_address_text(address, text);
        process->env->trace->log(process->env, "%s the address %s", holds ? "added" : "deleted",
                                 text);
    }
}

/* The address from which a node's hardware address derives. */
static uint32_t main_address(const struct shm_hosts *hosts, sq_node node)
{
    return shm_address_to_ipv4(hosts->host[entry_of(hosts, node)].address);
}

static int64_t answer(struct process *process, const struct shm_neighbor_request *request)
{
    char target[SHM_ENDPOINT_TEXT];
    if (request->op == NEIGHBOR_CLAIM || request->op == NEIGHBOR_LIST) {
        return siblings_answer(process, request);
    }
    if (request->op == NEIGHBOR_SETTING) {
        siblings_share_settings(process);
        return 0;
    }
    if (request->op == NEIGHBOR_SEGMENT_KEY || request->op == NEIGHBOR_SEGMENT_ID) {
        siblings_check_segment(process, request);
        return 0;
    }
    if (request->op == NEIGHBOR_DELETE) {
        return arp_delete(process->env, request->address) ? 0 : -ENOENT;
    }
    if (request->op == NEIGHBOR_LOOK_UP) {
        const sq_node holder = arp_cached(process->env, request->address);
        return holder != SQ_NODE_NONE ? main_address(&process->shm->hosts, holder) : 0;
    }
    shm_endpoint_text(
        (struct shm_endpoint){shm_address_from_ipv4(request->address), (uint16_t)request->port},
        target);
    const bool is_awaited = !dns_zone_is_random(process->env, request->address) &&
                            arp_await(process->env, request->address, target);
    if (is_awaited) {
        process->env->trace->log(process->env, "sends to %s, whose address no node has added",
                                 target);
    }
    return is_awaited;
}

void hosts_record(struct process *process, const void *data, size_t size)
{
    struct shm_neighbor_request request;
    if (size > 0) {
        SHM_ASSERT(size == sizeof(request));
        memcpy(&request, data, sizeof(request));
        SHM_ASSERT(request.thread < SHM_THREADS);
        process->shm->files.disk[request.thread].result = answer(process, &request);
        return;
    }
    struct shm_added_list *before = &kept_state_of(process->env)->added;
    const struct shm_added_list *now = &process->shm->hosts.added;
    report_missing(process, before, now, false);
    report_missing(process, now, before, true);
    *before = *now;
}
