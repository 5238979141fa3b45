/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The request of a simulated client has already crossed the network, so the data of its connection
 * needs no further time, apart from the handshake and Nagle's algorithm in the program. Like Linux,
 * a client delays its acknowledgements after it has sent a request soon after a response. A small
 * write then waits if an earlier one is unacknowledged. A response that is smaller than a segment
 * and ends with MSG_MORE causes no acknowledgement, so it waits for the timer. With TCP_CORK, the
 * last partial segment of any response does. */
#include "sim/process/host/net/tcp_client.h"

#include "sim/base/order.h"
#include "sim/process/host/net/tcp_accept.h"
#include "sim/process/host/net/tcp_output.h"
#include "sim/process/host/net/tls.h"

#include <errno.h>
#include <poll.h>

#define SEGMENT_BYTES (FLOW_MTU - FLOW_TCP_HEADER_BYTES)

static void open_window(struct process *process, struct shm_socket *own, uint32_t size)
{
    SHM_ASSERT(shm_is_tcp(own));
    if (own->tcp.window == 0 && size > 0) {
        shm_notify(process->shm, own->description, POLLOUT | POLLWRNORM);
    }
    own->tcp.window += size;
}

void tcp_client_put(struct process *process, uint32_t socket, struct sq_buffer data,
                    uint32_t requests)
{
    struct stream *stream = tcp_stream(process, socket);
    struct tcp_output *out = &stream->out;
    const int64_t now_ns = kernel_now(process->env);
    tcp_output_expire_delay(out, now_ns);
    out->is_peer_interactive |= out->sent > 0 && now_ns - stream->active_ns < TCP_DELAYED_ACK_NS;
    out->acknowledged = out->arrived;
    out->write_start = out->sent;
    out->delayed_until_ns = 0;
    if (out->size > 0) {
        stream->probe_ns = now_ns;
        kernel_set_timer(process->env, now_ns);
    }
    shm_put_part(process->shm, socket, data.data, (uint32_t)data.size);
    tcp_socket(process, socket)->messages += requests;
}

void tcp_send_client(struct process *process, uint32_t socket, struct sq_buffer data, bool is_part)
{
    const struct stream *stream = tcp_stream(process, socket);
    traffic_client_send(stream->traffic, data.data, data.size);
    if (stream->tls != nullptr) {
        tls_send(process, socket, data, is_part);
    } else {
        tcp_client_put(process, socket, data, is_part ? 0 : 1);
    }
}

void tcp_reset_client(struct process *process, uint32_t socket)
{
    SHM_ASSERT(tcp_stream(process, socket)->kind == STREAM_CLIENT);
    traffic_client_close(tcp_stream(process, socket)->traffic);
    tcp_fail(process, socket, ECONNRESET);
}

void tcp_close_client(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_CLIENT && stream->client != NULL);
    traffic_client_close(stream->traffic);
    stream->client = NULL;
    tls_release(process, socket);
    if (tcp_socket(process, socket)->state == SOCKET_OPEN) {
        tcp_receive_fin(process, tcp_socket(process, socket));
    }
}

void tcp_set_client_reading(struct process *process, uint32_t socket, bool is_reading)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_CLIENT);
    if (stream->is_unread && is_reading) {
        open_window(process, own, SHM_WINDOW - own->tcp.window);
    }
    stream->is_unread = !is_reading;
}

/* ---------------------------------------------------------------------------- from the program */

static void count_segments(struct stream *stream, int64_t now_ns)
{
    struct tcp_output *out = &stream->out;
    out->segment_bytes_max = max_u32(max_u32(out->segment_bytes_max, TCP_PEER_SEGMENT_BYTES),
                                     (uint32_t)min_u64(out->sent - out->arrived, SEGMENT_BYTES));
    out->arrived = out->sent;
    tcp_output_on_arrival(out, now_ns);
}

/* The client may respond or close its socket before this returns. */
static void deliver(struct process *process, uint32_t socket, struct sq_buffer data)
{
    struct stream *stream = tcp_stream(process, socket);
    stream->active_ns = kernel_now(process->env);
    stream->out.sent += data.size;
    if (stream->out.push == PUSH_NOW || stream->out.push == PUSH_NAGLE) {
        count_segments(stream, stream->active_ns);
    }
    if (stream->tls != nullptr) {
        tls_receive(process, socket, data);
    } else {
        process->hooks->on_client_data(process, stream->client, data.data, data.size);
    }
}

void tcp_client_release(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    const struct sq_buffer data = {stream->out.data, stream->out.size};
    stream->out.size = 0;
    if (data.size > 0 && stream->kind == STREAM_CLIENT && stream->client != NULL) {
        deliver(process, socket, data);
    }
}

static void deliver_or_hold(struct process *process, struct shm_record_send send,
                            struct sq_buffer data)
{
    struct stream *stream = tcp_stream(process, send.socket);
    struct tcp_output *out = &stream->out;
    tcp_output_expire_delay(out, kernel_now(process->env));
    out->push = (enum shm_push)send.push;
    const bool is_small = out->size + data.size < SEGMENT_BYTES;
    const bool waits =
        is_small && out->delayed_until_ns != 0 && out->push != PUSH_NOW && out->push != PUSH_CORK;
    const bool is_corked =
        is_small &&
        (out->push == PUSH_CORK || (shm_push_has_more(out->push) && out->sent == out->write_start));
    if (!waits && !is_corked && out->size == 0) {
        deliver(process, send.socket, data);
        return;
    }
    const bool was_empty = out->size == 0;
    tcp_output_append(process, out, data);
    if (waits) {
        tcp_hint(process, TCP_HINT_NAGLE, tcp_socket(process, send.socket)->inet.own.port);
        stream->probe_ns = out->delayed_until_ns;
        kernel_set_timer(process->env, stream->probe_ns);
    } else if (!is_corked) {
        tcp_client_release(process, send.socket);
    } else if (was_empty) {
        stream->probe_ns = kernel_now(process->env) + TCP_CORK_NS;
        kernel_set_timer(process->env, stream->probe_ns);
    }
}

void tcp_client_write(struct process *process, struct shm_record_send send, struct sq_buffer data)
{
    const struct stream *stream = tcp_stream(process, send.socket);
    if (stream->client == NULL) {
        tcp_fail(process, send.socket, ECONNRESET);
        return;
    }
    open_window(process, tcp_socket(process, send.socket),
                stream->is_unread ? 0 : (uint32_t)data.size);
    const size_t tail_size =
        send.push == PUSH_CORK ? min_u64((stream->out.size + data.size) % SEGMENT_BYTES, data.size)
                               : 0;
    const size_t head_size = data.size - tail_size;
    if (head_size > 0) {
        deliver_or_hold(process, send, (struct sq_buffer){data.data, head_size});
    }
    if (tail_size > 0 && stream->kind == STREAM_CLIENT && stream->client != NULL) {
        deliver_or_hold(process, send,
                        (struct sq_buffer){(const uint8_t *)data.data + head_size, tail_size});
    }
}

static bool has_timer(const struct stream *stream)
{
    return stream->is_pending || stream->out.size > 0;
}

bool tcp_client_on_timer(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    const bool has_sent = stream->tls != nullptr && tls_on_timer(process, socket);
    const bool is_due = has_timer(stream) && stream->probe_ns <= kernel_now(process->env);
    if (has_timer(stream) && !is_due) {
        kernel_set_timer(process->env, stream->probe_ns);
    }
    process->streams->has_due_clients |= is_due;
    return is_due || has_sent;
}

void tcp_client_release_due(struct process *process)
{
    const int64_t now_ns = kernel_now(process->env);
    const bool was_running = process->is_running;
    process->is_running = true; /* the client's next request must not run the program from here */
    process->streams->has_due_clients = false;
    for (uint32_t i = 1; i < process->streams->end; i++) {
        struct stream *stream = tcp_stream(process, i);
        const bool is_due =
            stream->kind == STREAM_CLIENT && has_timer(stream) && stream->probe_ns <= now_ns;
        if (is_due && stream->is_pending) {
            tcp_accept_client(process, i);
        } else if (is_due) {
            tcp_output_expire_delay(&stream->out, now_ns);
            tcp_client_release(process, i);
        }
    }
    process->is_running = was_running;
}
