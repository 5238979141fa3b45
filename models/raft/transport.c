/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Raft transport. Messages are sent immediately. They are routed by id, and the address that
 * libraft supplies is ignored. A message whose id is not a member is reported (SQ_SEE_STRAY) and
 * dropped, as a real transport would fail to connect.
 *
 * Timestamps: every AppendEntries carries its sender's clock, and a response in the same term
 * echoes it. This gives the leader a lower bound on when the follower's election timer was last
 * reset, which a lease needs. libraft does not see the timestamps. */
#include "transport.h"

#include "../plant.h"
#include "wire.h"

#define RECONNECT_DELAY INT64_C(1000000000)

static uint64_t stamp_for(const struct io *io, const struct raft_message *message)
{
    if (message->type == RAFT_IO_APPEND_ENTRIES) {
        return (uint64_t)io->env->clock->monotonic(io->env);
    }
    if (message->type != RAFT_IO_APPEND_ENTRIES_RESULT) {
        return 0;
    }
    uint64_t term = message->append_entries_result.term;
    const struct io_peer *peer = &io->peers[message->server_id - 1];
    if (io->receiving != NULL && io->receiving_from == message->server_id - 1 &&
        io->receiving->append_entries.term == term) {
        return io->receiving_stamp;
    }
    return peer->received_term == term ? peer->received_stamp : 0;
}

/* As in libraft's own transport (uv_send.c), a broken connection is reopened immediately. A failed
 * connect is retried after CONNECT_RETRY_DELAY. */
static int transmit(struct io *io, raft_id id, const struct sq_buffer *message)
{
    struct sq_env *env = io->env;
    struct io_peer *peer = &io->peers[id - 1];
    if (peer->is_unreachable) {
        const sq_time now = env->clock->monotonic(env);
        if (now < peer->connected + RECONNECT_DELAY) {
            return RAFT_NOCONNECTION;
        }
        peer->connected = now;
        peer->is_unreachable = false;
    }
    if (env->net->send(env, env->group_first + (sq_node)(id - 1), message, 1) == SQ_OK) {
        return 0;
    }
    const sq_time now = env->clock->monotonic(env);
    peer->is_unreachable = now < peer->connected + RECONNECT_DELAY; /* there was no connection */
    peer->connected = peer->is_unreachable ? peer->connected : now;
    return RAFT_IOERR;
}

int transport_send(struct raft_io *raft_io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb on_sent)
{
    struct io *io = raft_io->impl;
    struct sq_env *env = io->env;
    observe(env, io->raft, &io->observer);
    if (io->send_count == io->send_capacity) {
        io->send_capacity = io->send_capacity == 0 ? 64 : io->send_capacity * 2;
        io->sends = env->mem->realloc(env, io->sends, io->send_capacity * sizeof(*io->sends));
    }
    struct io_send *send = &io->sends[io->send_count++];
    *send = (struct io_send){request, on_sent, 0};
    if (message->server_id < 1 || message->server_id > env->group_size) {
        env->trace->see(env, SQ_SEE_STRAY, message->server_id, message->type, 0, NULL);
        send->status = RAFT_NOCONNECTION;
        return 0;
    }
    /* libraft 0.22 leaves last_log_index uninitialized when it rejects an earlier term. Stack
     * contents must not reach the network. */
    struct raft_message initialized;
    if (LIBRARY_HAS_STEPS && io->is_receiving_stale &&
        message->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        initialized = *message;
        initialized.append_entries_result.last_log_index = 0;
        message = &initialized;
    }
    size_t size = wire_size(message);
    if (size > io->scratch_size) {
        io->scratch_size = size * 2;
        io->scratch = env->mem->realloc(env, io->scratch, io->scratch_size);
    }
    wire_encode(message, stamp_for(io, message), io->scratch);
    const struct sq_buffer buffer = {io->scratch, size};
    send->status = transmit(io, message->server_id, &buffer);
    return 0;
}

void transport_run_sends(struct io *io)
{
    /* A callback may send again, which appends to the array. */
    for (uint32_t i = 0; i < io->send_count; i++) {
        struct io_send send = io->sends[i];
        if (send.on_sent != NULL) {
            send.on_sent(send.request, send.status);
        }
    }
    io->send_count = 0;
}

static void take_stamps(struct io *io, uint32_t from, const struct raft_message *message,
                        uint64_t stamp)
{
    const struct raft *raft = io->raft;
    struct io_peer *peer = &io->peers[from];
    if (message->type == RAFT_IO_APPEND_ENTRIES_RESULT && stamp > 0 && raft->state == RAFT_LEADER &&
        message->append_entries_result.term == raft->current_term) {
        if (peer->echoed_term != raft->current_term || peer->echoed_stamp < stamp) {
            peer->echoed_term = raft->current_term;
            peer->echoed_stamp = stamp;
        }
    }
}

static void receive(struct io *io, struct raft_message *message)
{
    const raft_term term = io->raft->current_term;
    io->is_receiving_stale =
        (message->type == RAFT_IO_APPEND_ENTRIES && message->append_entries.term < term) ||
        (message->type == RAFT_IO_INSTALL_SNAPSHOT && message->install_snapshot.term < term);
    io->on_receive(&io->raft_io, message);
    io->is_receiving_stale = false;
}

void transport_deliver(struct io *io, sq_node from, const void *data, size_t size)
{
    struct raft_message message;
    uint64_t stamp;
    uint32_t peer = from - io->env->group_first;
    if (from < io->env->group_first || peer >= io->env->group_size ||
        !wire_decode(data, size, &message, &stamp)) {
        return;
    }
    message.server_id = peer + (PLANTED(io->env, SENDER_ONE_OFF) && io->env->incarnation > 1) + 1;
    message.server_address = io->peers[peer].address;
    if (message.type != RAFT_IO_APPEND_ENTRIES) {
        take_stamps(io, peer, &message, stamp);
        receive(io, &message);
        return;
    }
    uint64_t term = message.append_entries.term;
    io->receiving = &message;
    io->receiving_from = peer;
    io->receiving_stamp = stamp;
    receive(io, &message);
    io->receiving = NULL;
    if (io->raft->current_term == term && io->raft->state == RAFT_FOLLOWER) {
        io->peers[peer].received_term = term;
        io->peers[peer].received_stamp = stamp;
    }
}

/* By raft id - 1. */
static uint64_t voters_of(const struct raft_configuration *configuration)
{
    uint64_t voters = 0;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        voters |= server->role == RAFT_VOTER ? UINT64_C(1) << (server->id - 1) : 0;
    }
    return voters;
}

sq_time transport_quorum_contact(const struct io *io)
{
    const uint64_t self = UINT64_C(1) << (io->env->self - io->env->group_first);
    const uint64_t voters = voters_of(&io->raft->configuration);
    const int others = __builtin_popcountll(voters) / 2 + ((voters & self) == 0);
    if (io->raft->state != RAFT_LEADER) {
        return INT64_MIN;
    }
    if (others == 0) {
        return io->env->clock->monotonic(io->env);
    }
    /* Finds the latest echo that enough other voters have reached. Groups are small. */
    sq_time best = INT64_MIN;
    for (uint32_t i = 0; i < io->env->group_size; i++) {
        const struct io_peer *candidate = &io->peers[i];
        int reached = 0;
        for (uint32_t j = 0; j < io->env->group_size; j++) {
            reached += (voters >> j & 1) != 0 &&
                       io->peers[j].echoed_term == io->raft->current_term &&
                       io->peers[j].echoed_stamp >= candidate->echoed_stamp;
        }
        if (candidate->echoed_term == io->raft->current_term && reached >= others &&
            (sq_time)candidate->echoed_stamp > best) {
            best = (sq_time)candidate->echoed_stamp;
        }
    }
    return best;
}
