/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lists of port owners, and the life of a closed connection after Linux's
 * net/ipv4/tcp_minisocks.c. Both squall and the node's kernel contain this file. */
#include "sim/process/shm/shm_socket.h"

#define SECOND_NS INT64_C(1000000000)

/* --------------------------------------------------------------------------------------- lists */

static void unlink_owner(struct shm_ports *ports, uint32_t owner, enum shm_port_index index)
{
    struct shm_port_link *link = &ports->link[owner][index];
    if (link->list == LIST_NONE) {
        return;
    }
    if (ports->first[link->list] == owner) {
        ports->first[link->list] = link->next != owner ? link->next : 0;
    }
    ports->link[link->previous][index].next = link->next;
    ports->link[link->next][index].previous = link->previous;
    link->list = LIST_NONE;
}

/* Moves the owner to the end of a list. */
static void append(struct shm_ports *ports, uint32_t owner, uint32_t list)
{
    SHM_ASSERT(owner != 0 && list != LIST_NONE && list < LIST_COUNT);
    const enum shm_port_index index = list >= LIST_ENDS    ? INDEX_ENDS
                                      : list >= LIST_BOUND ? INDEX_PORT
                                      : list >= LIST_ID    ? INDEX_ID
                                                           : INDEX_AGE;
    unlink_owner(ports, owner, index);
    const uint32_t first = ports->first[list] != 0 ? ports->first[list] : owner;
    const uint32_t last = first != owner ? ports->link[first][index].previous : owner;
    ports->link[owner][index] = (struct shm_port_link){list, first, last};
    ports->link[first][index].previous = ports->link[last][index].next = owner;
    ports->first[list] = first;
}

/* Consecutive ports have adjacent lists, so that a node touches few pages. */
static uint32_t list_of_ends(struct shm_endpoint own, struct shm_endpoint peer)
{
    uint64_t addresses =
        (uint64_t)shm_address_route(own.address) << 32 | shm_address_route(peer.address);
    return LIST_ENDS + (uint32_t)((shm_random(&addresses) + own.port + peer.port) % SHM_PORTS);
}

static uint32_t list_of_id(uint64_t id)
{
    return LIST_ID + (uint32_t)(shm_random(&id) % SHM_ID_LISTS);
}

static bool has_ends(const struct shm_inet *ends, struct shm_endpoint own, struct shm_endpoint peer)
{
    return own.port == ends->own.port && peer.port == ends->peer.port &&
           shm_address_equals(own.address, ends->own.address) &&
           shm_address_equals(peer.address, ends->peer.address);
}

void shm_ports_add_socket(struct shm *shm, uint32_t socket, bool is_bound)
{
    const struct shm_inet *inet = &shm->net.socket[socket].inet;
    append(&shm->ports, socket, (is_bound ? LIST_BOUND : LIST_CONNECTED) + inet->own.port);
    if (shm_is_tcp(&shm->net.socket[socket]) && !shm_address_is_any(inet->peer.address)) {
        append(&shm->ports, socket, list_of_ends(inet->own, inet->peer));
    }
}

void shm_ports_remove(struct shm_ports *ports, uint32_t owner)
{
    for (enum shm_port_index index = 0; index < INDEX_COUNT; index++) {
        unlink_owner(ports, owner, index);
    }
    if (owner >= SHM_SOCKETS) {
        SHM_ASSERT(ports->wait_count > 0);
        ports->wait_count--;
        append(ports, owner, LIST_UNUSED);
    }
}

bool shm_ports_is_connected(const struct shm *shm, const struct shm_inet *ends)
{
    for (uint32_t owner = shm->ports.first[list_of_ends(ends->own, ends->peer)]; owner != 0;
         owner = shm_ports_next(&shm->ports, owner, INDEX_ENDS)) {
        const struct shm_socket *socket = owner < SHM_SOCKETS ? &shm->net.socket[owner] : NULL;
        if (socket != NULL && shm_is_active(socket) &&
            has_ends(ends, socket->inet.own, socket->inet.peer)) {
            return true;
        }
    }
    return false;
}

uint32_t shm_ports_find_wait(const struct shm_ports *ports, const struct shm_inet *ends)
{
    const uint32_t first = ports->first[list_of_ends(ends->own, ends->peer)];
    for (uint32_t owner = first; owner != 0; owner = shm_ports_next(ports, owner, INDEX_ENDS)) {
        const struct shm_time_wait *wait = shm_ports_wait(ports, owner);
        if (wait != NULL && has_ends(ends, wait->own, wait->peer)) {
            return owner;
        }
    }
    return 0;
}

/* -------------------------------------------------------------------------- closed connections */

void shm_ports_expire(struct shm_ports *ports, int64_t now_ns)
{
    for (uint32_t list = LIST_FIN_WAIT; list <= LIST_TIME_WAIT; list++) {
        while (ports->first[list] != 0 &&
               ports->wait[ports->first[list] - SHM_SOCKETS].until_ns <= now_ns) {
            shm_ports_remove(ports, ports->first[list]);
        }
    }
}

/* Sockets have their own timeouts of FIN_WAIT2, so a new entry need not expire last. */
static void insert_by_age(struct shm_ports *ports, uint32_t owner, uint32_t list)
{
    const int64_t until_ns = ports->wait[owner - SHM_SOCKETS].until_ns;
    const uint32_t first = ports->first[list];
    uint32_t next = 0; /* the earliest entry that expires later */
    while (next != first) {
        const uint32_t previous = ports->link[next != 0 ? next : first][INDEX_AGE].previous;
        if (ports->wait[previous - SHM_SOCKETS].until_ns <= until_ns) {
            break;
        }
        next = previous;
    }
    ports->first[list] = next != 0 ? next : first; /* the end of a circle precedes its start */
    append(ports, owner, list);
    ports->first[list] = next == first ? owner : first;
}

void shm_ports_add_wait(struct shm *shm, const struct shm_time_wait *wait)
{
    struct shm_ports *ports = &shm->ports;
    const uint32_t old =
        shm_ports_find_wait(ports, &(struct shm_inet){.own = wait->own, .peer = wait->peer});
    if (old != 0) {
        shm_ports_remove(ports, old);
    }
    if (ports->wait_count >= (uint32_t)shm->settings.tcp_max_tw_buckets) {
        return;
    }
    if (ports->wait_count == SHM_TIME_WAITS) {
        shm->lacks_files = true;
        return;
    }
    const uint32_t unused = ports->first[LIST_UNUSED];
    const uint32_t owner = unused != 0 ? unused : SHM_SOCKETS + ports->wait_end++;
    ports->wait_count++;
    ports->wait[owner - SHM_SOCKETS] = *wait;
    insert_by_age(ports, owner, wait->awaits_fin ? LIST_FIN_WAIT : LIST_TIME_WAIT);
    append(ports, owner, (wait->is_bound ? LIST_BOUND : LIST_CONNECTED) + wait->own.port);
    append(ports, owner, list_of_ends(wait->own, wait->peer));
}

void shm_ports_close(struct shm *shm, uint32_t socket, int64_t now_ns)
{
    const struct shm_socket *own = &shm->net.socket[socket];
    SHM_ASSERT(shm_is_tcp(own));
    const bool is_open = own->state == SOCKET_OPEN;
    if (is_open ? own->tcp.has_fin || shm_close_resets(own) : !own->tcp.closed_first) {
        return;
    }
    const int32_t chosen_s = own->options.value[SOCKET_FIN_TIMEOUT_S];
    if (is_open && chosen_s < 0) {
        return;
    }
    const int32_t fin_timeout_s = chosen_s != 0 ? chosen_s : shm->settings.tcp_fin_timeout;
    const int64_t wait_ns = is_open ? fin_timeout_s * SECOND_NS : SHM_TIME_WAIT_NS;
    shm_ports_expire(&shm->ports, now_ns);
    shm_ports_add_wait(shm,
                       &(struct shm_time_wait){
                           .until_ns = now_ns + wait_ns,
                           .own = own->inet.own,
                           .peer = own->inet.peer,
                           .family = (uint16_t)own->family,
                           .awaits_fin = is_open,
                           .is_bound = shm->ports.link[socket][INDEX_PORT].list < LIST_CONNECTED,
                           .reuses_address = own->options.value[SOCKET_REUSE_ADDRESS] != 0,
                           .reuses_port = own->options.value[SOCKET_REUSE_PORT] != 0});
}

void shm_ports_set_id(struct shm_ports *ports, uint32_t owner, uint64_t id)
{
    SHM_ASSERT(owner >= SHM_SOCKETS && ports->wait[owner - SHM_SOCKETS].awaits_fin);
    ports->wait[owner - SHM_SOCKETS].id = id;
    append(ports, owner, list_of_id(id));
}

uint32_t shm_ports_find_id(const struct shm_ports *ports, uint64_t id)
{
    uint32_t owner = ports->first[LIST_FIN_WAIT] != 0 ? ports->first[list_of_id(id)] : 0;
    while (owner != 0 && ports->wait[owner - SHM_SOCKETS].id != id) {
        owner = shm_ports_next(ports, owner, INDEX_ID);
    }
    return owner;
}

void shm_ports_receive_fin(struct shm_ports *ports, uint32_t owner, int64_t now_ns)
{
    struct shm_time_wait *wait = &ports->wait[owner - SHM_SOCKETS];
    SHM_ASSERT(wait->awaits_fin);
    wait->awaits_fin = false;
    wait->until_ns = now_ns + SHM_TIME_WAIT_NS;
    unlink_owner(ports, owner, INDEX_ID);
    append(ports, owner, LIST_TIME_WAIT);
}
