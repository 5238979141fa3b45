/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP connections between programs. A connection is a socket on each node, and each knows the id
 * of the other. They exchange messages over squall's link. With `transport: tcp`, the link keeps
 * order and loses nothing until it breaks, which breaks every connection on it. Over datagrams,
 * a lost message resets its connection. A sender may have as many bytes in flight as the
 * receiver's ring holds.
 *
 * The request of a simulated client has already crossed the network, so its data arrives without
 * further delay. */
#include "process.h"
#include "protocol/protocol.h"

#include <errno.h>
#include <stdio.h>

#define CLIENT_PORT 40000

enum message_kind {
    MESSAGE_OPEN, /* word: port */
    MESSAGE_OPENED,
    MESSAGE_DATA,
    MESSAGE_TAKEN, /* word: bytes */
    MESSAGE_END,
    MESSAGE_RESET,
};

struct message {
    uint32_t kind; /* enum message_kind */
    uint32_t word;
    uint64_t from;   /* stream->id of the sender */
    uint64_t to;     /* 0: not known yet */
    uint64_t number; /* sequence number */
};

/* An id holds the socket index, and differs from those of earlier sockets at that index. */
static uint64_t new_id(struct process *process, uint32_t socket)
{
    return (uint64_t)process->env->incarnation << 48 | ++process->streams_made * SHM_SOCKETS |
           socket;
}

static void send(struct process *process, sq_node peer, const struct message *message,
                 const struct sq_buffer *data)
{
    const struct sq_buffer buffers[] = {{message, sizeof(*message)},
                                        data != NULL ? *data : (struct sq_buffer){NULL, 0}};
    process->env->net->send(process->env, peer, buffers, data != NULL ? 2 : 1);
}

static void send_word(struct process *process, uint32_t socket, enum message_kind kind,
                      uint32_t word)
{
    SHM_ASSERT(process->streams[socket].kind == STREAM_NODE);
    struct stream *stream = &process->streams[socket];
    send(process, stream->peer,
         &(struct message){(uint32_t)kind, word, stream->id, stream->peer_id, stream->sent++},
         NULL);
}

static struct shm_socket *socket_at(const struct process *process, uint32_t index)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    return &process->shm->net.socket[index];
}

static void tell(struct process *process, uint32_t socket)
{
    socket_at(process, socket)->changes++;
    process->shm->events++;
}

static uint32_t find_listener(const struct process *process, uint32_t port)
{
    uint32_t index = 0;
    while (index < SHM_SOCKETS && (socket_at(process, index)->state != SOCKET_LISTENING ||
                                   socket_at(process, index)->port != port)) {
        index++;
    }
    return index;
}

/* Adds a socket to the accept queue of the port; SHM_SOCKETS: nothing listens, or none is free. */
static uint32_t add_accepted(struct process *process, const struct shm_socket *ends)
{
    SHM_ASSERT(process->shm->holder == SHM_THREADS);
    struct shm *shm = process->shm;
    const uint32_t listener = find_listener(process, ends->port);
    const uint32_t index = listener == SHM_SOCKETS ? SHM_SOCKETS : shm_socket_new(shm, SOCKET_OPEN);
    if (index == SHM_SOCKETS) {
        return index;
    }
    struct shm_socket *socket = &shm->net.socket[index];
    socket->address = shm->address;
    socket->port = ends->port;
    socket->peer_address = ends->peer_address;
    socket->peer_port = ends->peer_port;
    uint32_t *last = &shm->net.socket[listener].backlog;
    while (*last != 0) {
        last = &shm->net.socket[*last - 1].next;
    }
    *last = index + 1;
    process->streams[index] = (struct stream){.id = new_id(process, index)};
    tell(process, listener);
    return index;
}

uint32_t stream_open(struct process *process, uint32_t port, uint32_t address,
                     struct connection *client)
{
    const struct shm_socket ends = {
        .port = port, .peer_address = address, .peer_port = CLIENT_PORT};
    const uint32_t socket = add_accepted(process, &ends);
    if (socket != SHM_SOCKETS) {
        process->streams[socket].kind = STREAM_CLIENT;
        process->streams[socket].client = client;
    }
    return socket;
}

/* The peer has closed. Received data stays readable unless there is an error. */
static void hang_up(struct process *process, uint32_t socket, int error)
{
    struct shm_socket *own = socket_at(process, socket);
    SHM_ASSERT(own->state != SOCKET_FREE && own->state != SOCKET_CLOSED);
    own->error = own->state == SOCKET_CONNECTING && error == ECONNRESET ? ECONNREFUSED : error;
    own->state = own->state == SOCKET_CONNECTING ? SOCKET_NEW : own->state;
    own->is_ended = 1;
    own->is_shut = error != 0 ? 1 : own->is_shut;
    tell(process, socket);
}

/* ---------------------------------------------------------------------------- from the program */

static void on_connect(struct process *process, const struct shm_record *record)
{
    struct stream *stream = &process->streams[record->socket];
    *stream = (struct stream){.kind = STREAM_NODE,
                              .peer = record->address - SHM_NODES,
                              .id = new_id(process, record->socket)};
    send_word(process, record->socket, MESSAGE_OPEN, record->port);
}

/* Handles the last close of a socket. A listener also closes its accept queue. */
static void on_close(struct process *process, uint32_t index)
{
    struct shm_socket *socket = socket_at(process, index);
    const struct stream stream = process->streams[index];
    if (stream.kind == STREAM_NODE) {
        const bool is_rude = shm_unread(socket) > 0 || stream.peer_id == 0;
        if (is_rude || socket->is_shut == 0) {
            send_word(process, index, is_rude ? MESSAGE_RESET : MESSAGE_END, 0);
        }
    }
    for (uint32_t next = socket->backlog; next != 0;) {
        const uint32_t waiting = next - 1;
        next = socket_at(process, waiting)->next;
        on_close(process, waiting);
    }
    socket->state = SOCKET_FREE;
    process->streams[index].kind = STREAM_NONE;
    if (stream.kind == STREAM_CLIENT) {
        connection_closed(process, stream.client);
    }
}

void stream_record(struct process *process, const struct shm_record *record, const void *data)
{
    SHM_ASSERT(record->socket < SHM_SOCKETS);
    SHM_ASSERT(record->kind != RECORD_CLOSE ||
               socket_at(process, record->socket)->state == SOCKET_CLOSED);
    const uint32_t socket = record->socket;
    struct stream *stream = &process->streams[socket];
    if (record->kind == RECORD_CONNECT) {
        on_connect(process, record);
    } else if (record->kind == RECORD_CLOSE) {
        on_close(process, socket);
    } else if (record->kind == RECORD_SEND && stream->kind == STREAM_CLIENT) {
        socket_at(process, socket)->window += record->size;
        connection_received(process, stream->client, data, record->size);
    } else if (record->kind == RECORD_SEND && stream->kind == STREAM_CONSOLE) {
        socket_at(process, socket)->window += record->size;
        protocol_console_received(process, data, record->size);
    } else if (record->kind == RECORD_SEND && stream->kind == STREAM_NODE) {
        send(process, stream->peer,
             &(struct message){MESSAGE_DATA, 0, stream->id, stream->peer_id, stream->sent++},
             &(struct sq_buffer){data, record->size});
    } else if (stream->kind == STREAM_NODE && record->kind != RECORD_LISTEN) {
        send_word(process, socket, record->kind == RECORD_TAKEN ? MESSAGE_TAKEN : MESSAGE_END,
                  record->word);
    }
}

/* ---------------------------------------------------------------------------- from other nodes */

static uint32_t find_stream(const struct process *process, uint64_t id)
{
    const uint32_t index = (uint32_t)(id % SHM_SOCKETS);
    const struct stream *stream = &process->streams[index];
    return stream->kind == STREAM_NODE && stream->id == id ? index : SHM_SOCKETS;
}

static void on_open(struct process *process, sq_node from, const struct message *message)
{
    const struct shm_socket ends = {.port = message->word,
                                    .peer_address = SHM_NODES + from,
                                    .peer_port = 32768 + (uint32_t)(message->from % 28000)};
    const uint32_t socket = add_accepted(process, &ends);
    if (socket == SHM_SOCKETS) {
        send(process, from, &(struct message){MESSAGE_RESET, 0, 0, message->from, 0}, NULL);
        return;
    }
    struct stream *stream = &process->streams[socket];
    stream->kind = STREAM_NODE;
    stream->peer = from;
    stream->peer_id = message->from;
    stream->heard = 1;
    send_word(process, socket, MESSAGE_OPENED, 0);
}

static void on_message(struct process *process, uint32_t socket, const struct message *message,
                       const struct sq_buffer *data)
{
    struct shm_socket *own = socket_at(process, socket);
    struct stream *stream = &process->streams[socket];
    if (message->kind != MESSAGE_RESET && message->number < stream->heard) {
        return; /* a duplicate */
    }
    if (message->kind != MESSAGE_RESET && message->number > stream->heard) {
        send_word(process, socket, MESSAGE_RESET, 0);
        stream->kind = STREAM_NONE;
        hang_up(process, socket, ECONNRESET);
        return;
    }
    stream->heard++;
    switch ((enum message_kind)message->kind) {
    case MESSAGE_OPENED:
        stream->peer_id = message->from;
        own->state = SOCKET_OPEN;
        tell(process, socket);
        return;
    case MESSAGE_DATA:
        if (shm_unread(own) + data->size <= SHM_RING) {
            shm_put(process->shm, socket, data->data, (uint32_t)data->size);
        }
        return;
    case MESSAGE_TAKEN:
        own->window += message->word;
        tell(process, socket);
        return;
    case MESSAGE_END:
        hang_up(process, socket, 0);
        return;
    case MESSAGE_RESET:
        stream->kind = STREAM_NONE;
        hang_up(process, socket, ECONNRESET);
        return;
    case MESSAGE_OPEN:
        return;
    }
}

void stream_deliver(struct process *process, sq_node from, const void *data, size_t size)
{
    SHM_ASSERT(process->shm->holder == SHM_THREADS);
    struct message message;
    if (size < sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    const struct sq_buffer rest = {(const char *)data + sizeof(message), size - sizeof(message)};
    if (message.kind == MESSAGE_OPEN) {
        on_open(process, from, &message);
        return;
    }
    const uint32_t socket = find_stream(process, message.to);
    if (socket != SHM_SOCKETS) {
        on_message(process, socket, &message, &rest);
    } else if (message.kind == MESSAGE_DATA || message.kind == MESSAGE_OPENED) {
        send(process, from, &(struct message){MESSAGE_RESET, 0, 0, message.from, 0}, NULL);
    }
}

void stream_broken(struct process *process, sq_node peer, enum sq_status how)
{
    for (uint32_t i = 0; i < SHM_SOCKETS; i++) {
        struct stream *stream = &process->streams[i];
        if (stream->kind == STREAM_NODE && stream->peer == peer) {
            if (stream->peer_id != 0) { /* the peer may not have noticed the break */
                send_word(process, i, MESSAGE_RESET, 0);
            }
            stream->kind = STREAM_NONE;
            hang_up(process, i, how == SQ_E_TIMEOUT ? ETIMEDOUT : ECONNRESET);
        }
    }
}

void stream_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const words[] = {"connects to port", "accepted",    "data",
                                        "has taken",        "end of data", "reset"};
    struct message message;
    if (size > 0 && *(const char *)data == '{') { /* a line of JSON */
        snprintf(text, room, "%.*s", (int)(size < 160 ? size : 160), (const char *)data);
        return;
    }
    if (size < sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    if (message.kind > MESSAGE_RESET) {
        return;
    }
    if (message.kind == MESSAGE_OPEN || message.kind == MESSAGE_TAKEN) {
        snprintf(text, room, "%s %u", words[message.kind], message.word);
    } else if (message.kind == MESSAGE_DATA) {
        char shown[41];
        size_t count = 0;
        for (const char *at = (const char *)data + sizeof(message);
             count < sizeof(shown) - 1 && count < size - sizeof(message); count++) {
            shown[count] = (char)(at[count] >= ' ' && at[count] <= '~' ? at[count] : '.');
        }
        shown[count] = '\0';
        snprintf(text, room, "data, %s", shown);
    } else {
        snprintf(text, room, "%s", words[message.kind]);
    }
}
