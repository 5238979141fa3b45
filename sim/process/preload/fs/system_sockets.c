/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the socket tables in the formats of proc_net(5). Kernel addresses and the
 * timers of open sockets are 0. */
#include "sim/process/preload/fs/system_sockets.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/shm/shm_neighbor.h"
#include "sim/process/shm/shm_udp.h"

#include <linux/net.h>
#include <netinet/tcp.h>

#define ACCEPTS_CONNECTIONS 0x10000 /* the flag of a Unix socket that listens */
#define TICK_NS             (NS_PER_S / 100)

/* Appends the separator, and then the value in uppercase. */
static void put_hex(struct system_text *text, const char *separator, uint32_t value, int digits)
{
    SHM_ASSERT(digits <= 8);
    system_put(text, separator);
    while (digits-- > 0) {
        system_append(text, &"0123456789ABCDEF"[value >> digits * 4 & 15], 1);
    }
}

static void put_decimal(struct system_text *text, uint64_t value, size_t width)
{
    char digits[24];
    append_decimal(digits, value);
    for (size_t size = strlen(digits); size < width; size++) {
        system_put(text, " ");
    }
    system_put(text, digits);
}

static bool is_open(const struct shm_socket *socket, uint32_t family)
{
    return socket->state != SOCKET_FREE && socket->state != SOCKET_CLOSED &&
           socket->family == family;
}

/* A connection has no inode until it is accepted. */
static uint64_t inode_of(const struct shm_socket *socket)
{
    return socket->description != 0 ? socket->inode : 0;
}

/* --------------------------------------------------------------------------------- TCP and UDP */

uint8_t system_tcp_state(const struct shm_socket *socket)
{
    SHM_ASSERT(shm_is_tcp(socket));
    if (socket->state == SOCKET_OPEN) {
        return socket->tcp.is_accepted && socket->tcp.phase == CONNECT_STARTED ? TCP_SYN_RECV
               : socket->tcp.has_fin                                           ? TCP_CLOSE_WAIT
               : socket->is_shut                                               ? TCP_FIN_WAIT2
                                                                               : TCP_ESTABLISHED;
    }
    return socket->state == SOCKET_CONNECTING  ? TCP_SYN_SENT
           : socket->state == SOCKET_LISTENING ? TCP_LISTEN
                                               : TCP_CLOSE;
}

static uint8_t state_of(const struct shm_socket *socket)
{
    return shm_is_tcp(socket)                              ? system_tcp_state(socket)
           : shm_address_is_any(socket->inet.peer.address) ? TCP_CLOSE
                                                           : TCP_ESTABLISHED;
}

/* Linux prints each 32-bit word of the address as a number in host order. */
static void put_endpoint(struct system_text *text, uint32_t family, struct shm_endpoint endpoint)
{
    uint32_t words[4];
    const struct in6_addr in6 = shm_address_to_in6(endpoint.address);
    memcpy(words, family == AF_INET6 ? in6.s6_addr : endpoint.address.bytes, sizeof(words));
    for (int i = 0; i < (family == AF_INET6 ? 4 : 1); i++) {
        put_hex(text, i == 0 ? " " : "", words[i], 8);
    }
    put_hex(text, ":", endpoint.port, 4);
}

static bool is_sending(const struct shm_socket *socket)
{
    return shm_is_tcp(socket) && socket->state == SOCKET_OPEN && socket->tcp.has_program &&
           socket->tcp.has_written;
}

/* Only squall knows what the peers have acknowledged. */
static void update_send_queues(uint32_t family)
{
    bool has_any = false;
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        if (shm->net.socket[i].family == family && is_sending(&shm->net.socket[i])) {
            outbox_add(&(struct shm_record){.kind = RECORD_OPTIONS, .net = {i}}, NULL);
            has_any = true;
        }
    }
    if (has_any) {
        scheduler_flush_outbox();
    }
}

static void put_inet_row(struct system_text *text, uint32_t row, const struct shm_socket *socket)
{
    const uint8_t state = state_of(socket);
    const bool has_peer = state != TCP_LISTEN && state != TCP_CLOSE;
    const uint32_t queued = shm_is_udp(socket)    ? socket->udp.charged
                            : state == TCP_LISTEN ? socket->backlog_count
                                                  : shm_unread(socket);
    put_decimal(text, row, shm_is_udp(socket) ? 5 : 4);
    system_put(text, ":");
    put_endpoint(text, socket->family, socket->inet.own);
    put_endpoint(text, socket->family, has_peer ? socket->inet.peer : (struct shm_endpoint){0});
    put_hex(text, " ", state, 2);
    put_hex(text, " ", is_sending(socket) ? socket->tcp.unacknowledged : 0, 8);
    put_hex(text, ":", queued, 8);
    system_put(text, " 00:00000000 00000000 ");
    put_decimal(text, credentials_self().user, 5); /* as fstat reports it */
    system_put(text, "        0 ");
    put_decimal(text, inode_of(socket), 0);
    system_put(text,
               shm_is_udp(socket) ? " 2 0000000000000000 " : " 1 0000000000000000 100 0 0 10 ");
    put_decimal(text, shm_is_udp(socket) ? socket->udp.drops : 0, 0);
    system_put(text, "\n");
}

static void put_wait_row(struct system_text *text, uint32_t row, const struct shm_time_wait *wait)
{
    put_decimal(text, row, 4);
    system_put(text, ":");
    put_endpoint(text, wait->family, wait->own);
    put_endpoint(text, wait->family, wait->peer);
    put_hex(text, " ", wait->awaits_fin ? TCP_FIN_WAIT2 : TCP_TIME_WAIT, 2);
    put_hex(text, " 00000000:00000000 03:", (uint32_t)((wait->until_ns - shm->now_ns) / TICK_NS),
            8);
    system_put(text, " 00000000     0        0 0 3 0000000000000000\n");
}

static void put_inet_header(struct system_text *text, uint32_t family, uint32_t transport)
{
    system_put(text, family == AF_INET6 ? "  sl  local_address                         "
                                          "remote_address                        "
                                        : "  sl  local_address rem_address   ");
    system_put(text, "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode");
    system_put(text, transport == IPPROTO_TCP ? "\n" : " ref pointer drops\n");
}

/* Linux lists a TCP socket once it listens or connects, and a UDP socket once it has a port. */
static void put_inet_table(struct system_text *text, uint32_t family, uint32_t transport)
{
    uint32_t row = 0;
    if (shm->hosts.has_siblings) {
        neighbor_ask((struct shm_neighbor_request){.op = NEIGHBOR_LIST, .transport = transport});
    }
    put_inet_header(text, family, transport);
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (is_open(socket, family) && socket->transport == transport &&
            (shm_is_udp(socket) ? socket->inet.own.port != 0 : state_of(socket) != TCP_CLOSE)) {
            put_inet_row(text, row++, socket);
        }
    }
    for (uint32_t list = LIST_FIN_WAIT; list <= LIST_TIME_WAIT && transport == IPPROTO_TCP;
         list++) {
        for (uint32_t owner = shm->ports.first[list]; owner != 0;
             owner = shm_ports_next(&shm->ports, owner, INDEX_AGE)) {
            const struct shm_time_wait *wait = shm_ports_wait(&shm->ports, owner);
            if (wait->family == family && wait->until_ns > shm->now_ns) {
                put_wait_row(text, row++, wait);
            }
        }
    }
}

void system_write_tcp(struct system_text *text)
{
    update_send_queues(AF_INET);
    put_inet_table(text, AF_INET, IPPROTO_TCP);
}

void system_write_tcp6(struct system_text *text)
{
    update_send_queues(AF_INET6);
    put_inet_table(text, AF_INET6, IPPROTO_TCP);
}

void system_write_udp(struct system_text *text)
{
    put_inet_table(text, AF_INET, IPPROTO_UDP);
}

void system_write_udp6(struct system_text *text)
{
    put_inet_table(text, AF_INET6, IPPROTO_UDP);
}

void system_write_raw(struct system_text *text)
{
    put_inet_header(text, AF_INET, IPPROTO_RAW);
}

void system_write_raw6(struct system_text *text)
{
    put_inet_header(text, AF_INET6, IPPROTO_RAW);
}

/* ---------------------------------------------------------------------------- multicast groups */

/* The number of sockets below `end` that have joined a group for any source. */
static uint32_t count_members(struct shm_membership group, uint32_t end)
{
    uint32_t count = 0;
    group.source = (struct shm_address){.family = AF_UNSPEC};
    for (uint32_t i = 1; i < end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        count += socket->state != SOCKET_FREE && shm_is_udp(socket) &&
                 shm_udp_find_group(socket, group) < socket->udp.group_count;
    }
    return count;
}

static void put_group(struct system_text *text, struct shm_membership entry)
{
    const uint32_t users =
        count_members(entry, shm->net.socket_end + 1) + shm_udp_is_all_hosts(entry.group);
    uint32_t word = 0;
    if (entry.group.family == AF_INET) {
        memcpy(&word, entry.group.bytes, sizeof(word));
        put_hex(text, "\t\t\t\t", word, 8);
        put_decimal(text, users, 6);
        system_put(text, " 0:00000000\t\t0\n");
        return;
    }
    system_put(text, entry.interface == INTERFACE_LOOPBACK ? "1    lo              "
                                                           : "2    eth0            ");
    for (size_t i = 0; i < 2 * sizeof(entry.group.bytes); i++) {
        system_append(
            text, &"0123456789abcdef"[entry.group.bytes[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15], 1);
    }
    put_decimal(text, users, 6);
    system_put(text, " 00000004 0\n");
}

/* Lists each group once, at its first membership. Without `text`, it only counts the groups. */
static uint32_t put_groups(struct system_text *text, uint32_t family, enum shm_interface interface)
{
    uint32_t count = 0;
    for (size_t i = 0; i < SHM_ALL_HOSTS; i++) {
        count += shm_udp_all_hosts[i].family == family;
        if (shm_udp_all_hosts[i].family == family && text != NULL) {
            put_group(text, (struct shm_membership){.group = shm_udp_all_hosts[i],
                                                    .interface = interface});
        }
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        const bool is_udp = socket->state != SOCKET_FREE && shm_is_udp(socket);
        for (uint32_t j = 0; is_udp && j < socket->udp.group_count; j++) {
            const struct shm_membership entry = {.group = socket->udp.group[j].group,
                                                 .interface = interface};
            const bool is_listed =
                entry.group.family == family && !shm_udp_is_all_hosts(entry.group) &&
                shm_udp_find_group(socket, entry) == j && count_members(entry, i) == 0;
            count += is_listed;
            if (is_listed && text != NULL) {
                put_group(text, entry);
            }
        }
    }
    return count;
}

void system_write_igmp(struct system_text *text)
{
    system_put(text, "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n");
    for (enum shm_interface i = INTERFACE_LOOPBACK; i <= INTERFACE_ETHERNET; i++) {
        system_put(text, i == INTERFACE_LOOPBACK ? "1\tlo        :" : "2\teth0      :");
        put_decimal(text, put_groups(NULL, AF_INET, i), 6);
        system_put(text, "      V3\n");
        put_groups(text, AF_INET, i);
    }
}

void system_write_igmp6(struct system_text *text)
{
    put_groups(text, AF_INET6, INTERFACE_LOOPBACK);
    put_groups(text, AF_INET6, INTERFACE_ETHERNET);
}

/* -------------------------------------------------------------------------------- Unix sockets */

static void put_unix_row(struct system_text *text, const struct shm_socket *socket)
{
    const struct shm_unix_name *name = &socket->local.name;
    const bool is_connected = socket->state == SOCKET_OPEN || socket->local.peer != 0;
    const uint32_t state = socket->description == 0 ? SS_CONNECTING
                           : is_connected           ? SS_CONNECTED
                                                    : SS_UNCONNECTED;
    put_hex(text, "0000000000000000: ", is_connected ? 3 : 2, 8); /* references */
    put_hex(text, " 00000000 ", socket->state == SOCKET_LISTENING ? ACCEPTS_CONNECTIONS : 0, 8);
    put_hex(text, " ", socket->type, 4);
    put_hex(text, " ", state, 2);
    system_put(text, " ");
    put_decimal(text, inode_of(socket), 5);
    system_put(text, name->size > 0 ? " " : "");
    for (uint32_t i = 0; i < name->size; i++) {
        system_append(text, name->text[i] != '\0' ? &name->text[i] : "@", 1);
    }
    system_put(text, "\n");
}

void system_write_unix(struct system_text *text)
{
    system_put(text, "Num       RefCount Protocol Flags    Type St Inode Path\n");
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        if (is_open(&shm->net.socket[i], AF_UNIX)) {
            put_unix_row(text, &shm->net.socket[i]);
        }
    }
}
