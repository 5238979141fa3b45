/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules follow Linux's net/ipv4/devinet.c. squall learns of each change before the call
 * returns. */
#include "sim/process/preload/net/addresses.h"

#include "sim/process/shm/shm_neighbor.h"

#include <linux/capability.h>
#include <linux/rtnetlink.h>

#define FOREVER UINT32_MAX /* a lifetime */

/* What a request says. Addresses are in host order. */
struct wanted {
    struct shm_added added;
    uint32_t peer; /* IFA_ADDRESS */
    bool has_local;
    bool has_peer;
    bool has_label;
    bool expires;
};

struct iovec netlink_attribute(struct netlink_request *request, size_t offset, uint16_t type)
{
    struct rtattr attribute;
    for (size_t at = offset; at + sizeof(attribute) <= request->size;
         at += RTA_ALIGN(attribute.rta_len)) {
        memcpy(&attribute, request->body + at, sizeof(attribute));
        if (attribute.rta_len < sizeof(attribute) || attribute.rta_len > request->size - at) {
            break;
        }
        if (attribute.rta_type == type) {
            return (struct iovec){request->body + at + sizeof(attribute),
                                  attribute.rta_len - sizeof(attribute)};
        }
    }
    return (struct iovec){request->body, 0};
}

/* False: the request lacks the attribute. */
static bool read_value(struct netlink_request *request, uint16_t type, void *value, size_t size)
{
    const struct iovec found = netlink_attribute(request, sizeof(struct ifaddrmsg), type);
    memcpy(value, found.iov_base, found.iov_len < size ? found.iov_len : size);
    return found.iov_len > 0;
}

static bool read_address(struct netlink_request *request, uint16_t type, uint32_t *address)
{
    const bool is_found = read_value(request, type, address, sizeof(*address));
    *address = ntohl(*address);
    return is_found;
}

static struct wanted read_wanted(struct netlink_request *request, const struct ifaddrmsg *message)
{
    struct ifa_cacheinfo lifetimes = {.ifa_valid = FOREVER};
    struct wanted wanted = {.added = {.flags = message->ifa_flags,
                                      .prefix_bits = message->ifa_prefixlen,
                                      .scope = message->ifa_scope,
                                      .interface = (uint8_t)message->ifa_index}};
    struct shm_added *added = &wanted.added;
    wanted.has_local = read_address(request, IFA_LOCAL, &added->address);
    wanted.has_peer = read_address(request, IFA_ADDRESS, &wanted.peer);
    read_address(request, IFA_BROADCAST, &added->broadcast);
    wanted.has_label = read_value(request, IFA_LABEL, added->label, sizeof(added->label) - 1);
    read_value(request, IFA_FLAGS, &added->flags, sizeof(added->flags));
    read_value(request, IFA_CACHEINFO, &lifetimes, sizeof(lifetimes));
    wanted.expires = lifetimes.ifa_valid != FOREVER;
    return wanted;
}

static bool is_same_subnet(const struct shm_added *one, const struct shm_added *other)
{
    return one->interface == other->interface && one->prefix_bits == other->prefix_bits &&
           shm_is_in_subnet(other->address, one->address, one->prefix_bits);
}

/* The addresses with which the node has started, and then the added ones. False: no more. */
static bool address_at(uint32_t index, struct shm_added *address)
{
    const struct shm_hosts *hosts = &shm->hosts;
    const uint32_t fixed = hosts->other_count + 1;
    if (index == 0) {
        *address = (struct shm_added){.address = INADDR_LOOPBACK,
                                      .prefix_bits = SHM_PREFIX_BITS,
                                      .scope = RT_SCOPE_HOST,
                                      .interface = INTERFACE_LOOPBACK};
    } else if (index <= fixed) {
        const struct shm_own_address own = shm_hosts_own_address(hosts, index - 1);
        *address = (struct shm_added){
            .address = own.address,
            .prefix_bits = (uint8_t)(own.prefix_bits != 0 ? own.prefix_bits : SHM_PREFIX_BITS),
            .interface = INTERFACE_ETHERNET};
    } else if (index - fixed <= hosts->added.count) {
        *address = hosts->added.address[index - fixed - 1];
    }
    return index <= fixed + hosts->added.count;
}

static long refuse(const char *what)
{
    return outbox_refuse(REFUSAL_UNSUPPORTED, what, EOPNOTSUPP);
}

/* Returns 0 if squall can simulate the address as one that a program has added. */
static long check_new(const struct wanted *wanted)
{
    const struct shm_hosts *hosts = &shm->hosts;
    const struct shm_address address = shm_address_from_ipv4(wanted->added.address);
    const bool is_known =
        shm_address_is_loopback(address) || shm_hosts_is_virtual(hosts, wanted->added.address);
    if (wanted->has_peer && wanted->peer != wanted->added.address) {
        return refuse("an address with a peer");
    }
    if (shm_address_is_any(address) || shm_is_group(hosts, wanted->added.address)) {
        return refuse("adding an address that is not unicast");
    }
    if (!is_known && shm_hosts_route(hosts, address) != NULL) {
        return refuse("adding the address of a node");
    }
    return hosts->added.count == SHM_ADDED || (!is_known && hosts->virtual_count == SHM_VIRTUAL)
               ? refuse("an address beyond squall's limit")
               : 0;
}

/* The primary addresses come first. */
static void insert(struct shm_added_list *list, const struct shm_added *added)
{
    uint32_t at = list->count++;
    for (; at > 0 && (list->address[at - 1].flags & ~added->flags & IFA_F_SECONDARY) != 0; at--) {
        list->address[at] = list->address[at - 1];
    }
    list->address[at] = *added;
}

static long add(struct wanted *wanted, uint16_t flags, struct address_changes *changes)
{
    struct shm_added *added = &wanted->added;
    struct shm_added other;
    if (!wanted->has_local) {
        return -EINVAL;
    }
    if (wanted->expires) {
        return refuse("an address with a lifetime");
    }
    added->flags = IFA_F_PERMANENT | (added->flags & IFA_F_NOPREFIXROUTE);
    for (uint32_t i = 0; address_at(i, &other); i++) {
        if (!is_same_subnet(&other, added)) {
            continue;
        }
        if (other.address == added->address) {
            if ((flags & (NLM_F_REPLACE | NLM_F_EXCL)) != NLM_F_REPLACE) {
                return -EEXIST;
            }
            changes->changed[changes->count++] = other;
            return 0;
        }
        if (other.scope != added->scope) {
            return -EINVAL;
        }
        added->flags |= IFA_F_SECONDARY;
    }
    const long error = check_new(wanted);
    if (error == 0) {
        if (!wanted->has_label) {
            stpcpy(added->label, interface_name(added->interface));
        }
        insert(&shm->hosts.added, added);
        changes->changed[changes->count++] = *added;
    }
    return error;
}

static bool is_selected(const struct wanted *wanted, const struct shm_added *address)
{
    const struct shm_added *added = &wanted->added;
    const char *label =
        address->label[0] != '\0' ? address->label : interface_name(added->interface);
    return address->interface == added->interface &&
           (!wanted->has_local || address->address == added->address) &&
           (!wanted->has_label || strcmp(label, added->label) == 0) &&
           (!wanted->has_peer ||
            (address->prefix_bits == added->prefix_bits &&
             shm_is_in_subnet(wanted->peer, address->address, address->prefix_bits)));
}

/* A primary address takes the secondary ones of its subnet with it (no promote_secondaries). */
static long delete_selected(const struct wanted *wanted, struct address_changes *changes)
{
    struct shm_added_list *list = &shm->hosts.added;
    struct shm_added found;
    uint32_t index = 0;
    do {
        if (!address_at(index++, &found)) {
            return -EADDRNOTAVAIL;
        }
    } while (!is_selected(wanted, &found));
    if (found.flags == 0) { /* it was not added */
        return refuse("deleting the address of a node");
    }
    const uint32_t count = list->count;
    list->count = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct shm_added other = list->address[i];
        const bool is_near = is_same_subnet(&found, &other);
        if (is_near && other.address == found.address) {
            continue;
        }
        if (is_near && (found.flags & IFA_F_SECONDARY) == 0) {
            changes->changed[changes->count++] = other;
        } else {
            list->address[list->count++] = other;
        }
    }
    changes->changed[changes->count++] = found;
    return 0;
}

long addresses_change(struct netlink_request *request, struct address_changes *changes)
{
    const bool adds = request->header.nlmsg_type == RTM_NEWADDR;
    struct ifaddrmsg message;
    memcpy(&message, request->body, sizeof(message));
    changes->count = 0;
    if (!socket_can(CAP_NET_ADMIN)) {
        return -EPERM;
    }
    if (message.ifa_family != AF_INET) {
        return refuse("changing an address that is not IPv4");
    }
    if (request->size < sizeof(message) || (adds && message.ifa_prefixlen > 32)) {
        return -EINVAL;
    }
    if (message.ifa_index == INTERFACE_NONE || message.ifa_index > INTERFACE_ETHERNET) {
        return -ENODEV;
    }
    struct wanted wanted = read_wanted(request, &message);
    const long error = adds ? add(&wanted, request->header.nlmsg_flags, changes)
                            : delete_selected(&wanted, changes);
    if (error == 0) {
        outbox_add(&(struct shm_record){.kind = RECORD_ADDRESSES}, NULL);
        scheduler_flush_outbox();
    }
    return error;
}

/* ------------------------------------------------------------------------------- the ARP cache */

uint32_t neighbor_look_up(uint32_t address)
{
    return (uint32_t)neighbor_ask(
        (struct shm_neighbor_request){.op = NEIGHBOR_LOOK_UP, .address = address});
}

/* The addresses of nodes need no ARP, so deleting their entries changes nothing. */
long neighbor_delete(struct netlink_request *request)
{
    const struct iovec given = netlink_attribute(request, sizeof(struct ndmsg), NDA_DST);
    uint32_t address = 0;
    if (!socket_can(CAP_NET_ADMIN)) {
        return -EPERM;
    }
    if (request->body[0] != AF_INET) {
        return refuse("deleting a neighbor that is not IPv4");
    }
    if (given.iov_len < sizeof(address)) {
        return -EINVAL;
    }
    memcpy(&address, given.iov_base, sizeof(address));
    address = ntohl(address);
    if (!shm_hosts_is_virtual(&shm->hosts, address)) {
        return shm_hosts_route(&shm->hosts, shm_address_from_ipv4(address)) != NULL ? 0 : -ENOENT;
    }
    return neighbor_ask((struct shm_neighbor_request){.op = NEIGHBOR_DELETE, .address = address});
}

static bool is_on_link(uint32_t address)
{
    bool is_found = false;
    for (uint32_t i = 0; i <= shm->hosts.other_count; i++) {
        const struct shm_own_address own = shm_hosts_own_address(&shm->hosts, i);
        is_found =
            is_found || shm_is_in_subnet(address, own.address,
                                         own.prefix_bits != 0 ? own.prefix_bits : SHM_PREFIX_BITS);
    }
    return is_found;
}

const struct shm_host *neighbor_route(struct shm_endpoint to)
{
    const struct shm_host *host = shm_hosts_route(&shm->hosts, to.address);
    if (host != NULL || to.address.family != AF_INET) {
        return host;
    }
    const uint32_t address = shm_address_to_ipv4(to.address);
    const bool is_client = shm_is_in_subnet(address, SHM_CLIENTS, 32 - NODE_ADDRESS_NODE_BITS);
    if (is_on_link(address) && !is_client && !shm_is_group(&shm->hosts, address) &&
        neighbor_ask((struct shm_neighbor_request){
            .op = NEIGHBOR_AWAIT, .address = address, .port = to.port}) != 0) {
        return shm_hosts_route(&shm->hosts, to.address);
    }
    return NULL;
}
