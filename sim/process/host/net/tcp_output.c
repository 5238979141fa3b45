/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program may write as many bytes as its socket's `window` says. Acknowledgements refill that
 * only when it has fallen to the socket's `reserve`, so small writes need no further events.
 * Within a node and over datagrams, data goes straight to the peer, and window updates refill it.
 *
 * Nagle's algorithm holds a partial segment until the previous partial one is acknowledged. Linux
 * delays an acknowledgement if the receiver is interactive, which means that it has answered data
 * within the same delay (net/ipv4/tcp_input.c: __tcp_ack_snd_check). The messages of the peer say
 * so, and the sender computes the time of the acknowledgement from that. */
#include "sim/process/host/net/tcp_output.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/process/host/net/tcp_ignored.h"

#include <poll.h>

#define TICK_NS                (4 * NS_PER_MS)
#define LOOPBACK_SEGMENT_BYTES 65483
#define BYTES_PER_SEGMENT      4608 /* of buffer, for each segment of the congestion window */
#define LOOPBACK_BUFFER_BYTES  2626560
#define RESERVE_SHARE          8 /* refills start when 1/8 of the buffer is in use */
#define WRITABLE_SHARE         3 /* a socket is writable when 1/3 of it is free */
/* Linux checks for room only before it starts a packet of up to 64 KiB, and then fills that. */
#define OVERRUN_BYTES 32768
/* A segment has at most half of the peer's largest window (tcp_bound_to_half_wnd). On loopback,
 * that matters until the first data has widened the window. */
#define LOOPBACK_FIRST_SEGMENT_BYTES 32768
#define LOOPBACK_EARLY_SEGMENT_BYTES 47616 /* after small writes, as measured on Linux */
#define LOOPBACK_EARLY_BYTES         4000  /* of such writes */

struct sender {
    struct process *process;
    struct shm_socket *socket;
    struct stream *stream;
    struct tcp_output *out;
    uint32_t segment_bytes;
    int64_t now_ns;
};

static bool is_loopback(const struct process *process, const struct stream *stream)
{
    return stream->peer == process->env->self && stream->flow.mtu == FLOW_MTU;
}

static struct sender sender_of(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE && stream->is_established);
    const uint32_t loopback_bytes =
        stream->out.sent == 0 ? LOOPBACK_FIRST_SEGMENT_BYTES : LOOPBACK_SEGMENT_BYTES;
    return (struct sender){.process = process,
                           .socket = tcp_socket(process, socket),
                           .stream = stream,
                           .out = &stream->out,
                           .segment_bytes = is_loopback(process, stream)
                                                ? loopback_bytes
                                                : tcp_flow_segment_bytes(&stream->flow),
                           .now_ns = kernel_now(process->env)};
}

/* Without a connection in the network, everything arrives as soon as it is sent. */
static struct tcp_status status_of(const struct sender *sender)
{
    if (sender->stream->tcp != NULL) {
        return tcp_status(sender->stream->tcp);
    }
    const bool is_local = sender->stream->peer == sender->process->env->self;
    const uint32_t burst = (is_local ? INT32_MAX : UINT16_MAX) / sender->segment_bytes;
    return (struct tcp_status){.room = burst,
                               .burst = burst,
                               .window = CUBIC_WINDOW_INITIAL,
                               .acked_bytes = sender->out->sent};
}

/* ----------------------------------------------------------------------- delayed acknowledgements
 */

/* MSG_MORE corks only the push of its own write (tcp_push). The push that follows an
 * acknowledgement has the socket's options (tcp_data_snd_check). */
static void forget_more(struct tcp_output *out)
{
    if (shm_push_has_more(out->push)) {
        out->push = out->push == PUSH_MORE_NOW ? PUSH_NOW : PUSH_NAGLE;
    }
}

static void acknowledge(struct tcp_output *out, uint64_t position)
{
    if (position > out->acknowledged) {
        forget_more(out);
    }
    out->acknowledged = max_u64(out->acknowledged, position);
    out->delayed_until_ns = out->acknowledged >= out->arrived ? 0 : out->delayed_until_ns;
}

/* A receiver acknowledges immediately if it has more than its largest segment so far. */
void tcp_output_on_arrival(struct tcp_output *out, int64_t at_ns)
{
    if (!out->is_peer_interactive || out->arrived > out->acknowledged + out->segment_bytes_max) {
        acknowledge(out, out->arrived);
    } else if (out->delayed_until_ns == 0 && out->arrived > out->acknowledged) {
        out->delayed_until_ns = ((at_ns + TCP_DELAYED_ACK_NS) / TICK_NS + 1) * TICK_NS;
    }
}

void tcp_output_expire_delay(struct tcp_output *out, int64_t now_ns)
{
    if (out->delayed_until_ns != 0 && out->delayed_until_ns <= now_ns) {
        out->is_peer_interactive = false;
        acknowledge(out, out->arrived);
    }
}

static void follow_acknowledgements(const struct sender *sender, const struct tcp_status *status)
{
    struct tcp_output *out = sender->out;
    if (status->acked_bytes > out->arrived) {
        const int64_t at_ns = sender->now_ns - status->acked_ago_ns;
        tcp_output_expire_delay(out, at_ns);
        out->arrived = status->acked_bytes;
        tcp_output_on_arrival(out, at_ns);
    }
    tcp_output_expire_delay(out, sender->now_ns);
}

/* -------------------------------------------------------------------------------------- sending */

static void send_message(const struct sender *sender, struct message message, struct sq_buffer data)
{
    if (sender->stream->tcp != NULL) {
        tcp_announce_data(sender->stream->tcp);
    }
    tcp_message_send_next(sender->process, sender->stream, message, data);
}

static void send_data(const struct sender *sender, struct sq_buffer data, uint8_t flags)
{
    struct tcp_output *out = sender->out;
    struct tcp_input *in = &sender->stream->in;
    const bool is_answer = in->received > 0 && sender->now_ns - in->data_ns < TCP_DELAYED_ACK_NS;
    in->is_interactive |= is_answer;
    out->sent += data.size;
    out->segment_bytes_max =
        max_u32(out->segment_bytes_max, min_u32((uint32_t)data.size, sender->segment_bytes));
    const struct message message = {.kind = MESSAGE_DATA,
                                    .flags = flags | (is_answer ? MESSAGE_IS_ANSWER : 0),
                                    .word = out->writes};
    out->writes = 0;
    sender->stream->active_ns = sender->now_ns;
    send_message(sender, message, data);
}

/* True if the last partial segment must wait. */
static bool is_held(const struct sender *sender)
{
    struct tcp_output *out = sender->out;
    if (out->ends || out->push == PUSH_NOW) {
        return false;
    }
    if (out->push == PUSH_NAGLE) {
        return out->partial_end > out->acknowledged;
    }
    if (shm_push_has_more(out->push) && out->sent > out->acknowledged) {
        return true; /* the timer runs only if nothing is in flight */
    }
    out->cork_ns = out->cork_ns != 0 ? out->cork_ns : sender->now_ns + TCP_CORK_NS;
    return sender->now_ns < out->cork_ns;
}

/* An acknowledgement that has already arrived does not release a write with MSG_MORE. The exception
 * is an immediate one for an earlier part of that write, which Linux processes when the call
 * unlocks the socket. */
static void begin_more(const struct sender *sender, struct shm_record_send send)
{
    struct tcp_output *out = sender->out;
    const struct tcp_status status = status_of(sender);
    follow_acknowledgements(sender, &status);
    out->push = (enum shm_push)send.push;
    if (sender->stream->tcp == NULL && send.is_continued && out->acknowledged > out->write_start) {
        forget_more(out);
    }
}

/* Sends the start of the waiting bytes, and returns how many it has sent. */
static uint32_t send_some(const struct sender *sender, struct sq_buffer waiting)
{
    struct tcp_output *out = sender->out;
    uint32_t done = 0;
    while (done < waiting.size) {
        const struct tcp_status status = status_of(sender);
        follow_acknowledgements(sender, &status);
        uint64_t size = min_u64(waiting.size - done, (uint64_t)status.room * sender->segment_bytes);
        size = sender->stream->tcp != NULL ? min_u64(size, out->limit - out->sent) : size;
        const uint64_t partial = size % sender->segment_bytes;
        if (partial > 0 && (done + size < waiting.size ? size > partial : is_held(sender))) {
            size -= partial;
        } else if (partial > 0) {
            out->partial_end = out->sent + size;
        }
        if (size == 0) {
            break;
        }
        out->cork_ns = 0;
        send_data(sender, (struct sq_buffer){(const uint8_t *)waiting.data + done, size}, 0);
        done += (uint32_t)size;
    }
    return done;
}

void tcp_output_append(struct process *process, struct tcp_output *out, struct sq_buffer data)
{
    struct sq_env *env = process->env;
    const uint32_t size = (uint32_t)data.size;
    if (size == 0) {
        return;
    }
    if (out->start + out->size + size > out->capacity && out->start > 0) {
        memmove(out->data, out->data + out->start, out->size);
        out->start = 0;
    }
    if (out->start == 0 && 2 * ((uint64_t)out->size + size) > out->capacity) {
        out->capacity = (uint32_t)min_u64(3 * ((uint64_t)out->size + size), UINT32_MAX);
        out->data = env->mem->realloc(env, out->data, out->capacity);
    }
    memcpy(out->data + out->start + out->size, data.data, size);
    out->size += size;
}

static void send_buffered(const struct sender *sender)
{
    struct tcp_output *out = sender->out;
    if (out->size > 0) {
        const uint32_t done =
            send_some(sender, (struct sq_buffer){out->data + out->start, out->size});
        out->size -= done;
        out->start = out->size > 0 ? out->start + done : 0;
    }
    if (out->size == 0 && out->ends) {
        out->ends = false;
        send_message(sender, (struct message){.kind = MESSAGE_END}, (struct sq_buffer){NULL, 0});
    }
}

/* ------------------------------------------------------------------------- room for the program */

/* The size of the buffer. Linux keeps it at twice the congestion window, and counts the overhead of
 * packets (tcp_sndbuf_expand). A loopback buffer gets its size only when a program needs it,
 * and loses it when the node is short of pages. */
static uint32_t adjust_capacity(const struct sender *sender, const struct tcp_status *status)
{
    struct shm *shm = sender->process->shm;
    int32_t *bytes = &sender->socket->options.value[SOCKET_SEND_BUFFER];
    const bool is_large = sender->socket->tcp.is_local && sender->out->has_filled;
    const int64_t wanted =
        is_large ? LOOPBACK_BUFFER_BYTES : (int64_t)status->window * BYTES_PER_SEGMENT;
    const bool adapts = !sender->socket->options.fixes_send_buffer;
    if (adapts && !shm_is_short_of_pages(shm)) {
        *bytes = (int32_t)max_i64(*bytes, min_i64(wanted, shm->settings.tcp_wmem[SYSCTL_SIZE_MAX]));
    } else if (adapts && is_large) {
        *bytes = (int32_t)min_i64(*bytes, (int64_t)CUBIC_WINDOW_INITIAL * BYTES_PER_SEGMENT);
    }
    return max_u32((uint32_t)*bytes, (uint32_t)shm->settings.tcp_wmem[SYSCTL_SIZE_MIN]);
}

/* TCP_NOTSENT_LOWAT stops a writer at the limit, and wakes it below half of that
 * (tcp_stream_memory_free). A writer may always fill a partial segment that waits alone. No write
 * to such a socket is plain. */
static void limit_unsent(const struct sender *sender, uint32_t limit)
{
    struct tcp_output *out = sender->out;
    struct shm_tcp *tcp = &sender->socket->tcp;
    const uint64_t written = out->granted - tcp->window;
    const uint64_t unsent = written - min_u64(out->sent, out->limit);
    const bool is_writable = shm_tcp_is_writable(tcp) && 2 * unsent < limit;
    const bool is_partial = out->sent <= out->limit && unsent < sender->segment_bytes;
    const uint64_t room = max_u64(unsent < limit ? limit - unsent + OVERRUN_BYTES : 0,
                                  is_partial && unsent > 0 ? sender->segment_bytes - unsent : 0);
    tcp->window = (uint32_t)min_u64(tcp->window, room);
    tcp->window_min = is_writable ? 0 : UINT32_MAX;
    out->granted = written + tcp->window;
    out->is_refilling |= unsent > 0;
}

/* A long write on a new loopback connection sends two segments, and TCP_NOTSENT_LOWAT stops it
 * after the third. The window then grows, and so does the segment size. The third segment is no
 * longer full, so TCP_CORK holds it and the writer for 200 ms. squall does not simulate that. */
static void watch_for_stall(const struct sender *sender, size_t size)
{
    const struct tcp_output *out = sender->out;
    const uint64_t segment_bytes =
        out->write_start == 0 ? LOOPBACK_FIRST_SEGMENT_BYTES : LOOPBACK_EARLY_SEGMENT_BYTES;
    const uint64_t written = out->sent + out->size;
    const uint64_t stop = out->write_start + (3 * segment_bytes);
    if (out->write_start < LOOPBACK_EARLY_BYTES && written <= stop && written + size > stop &&
        is_loopback(sender->process, sender->stream) &&
        sender->socket->options.value[SOCKET_CORK] != 0 &&
        shm_unsent_limit(sender->process->shm, sender->socket) <= segment_bytes) {
        tcp_ignored_report(sender->process, "TCP_CORK with TCP_NOTSENT_LOWAT");
    }
}

/* It must not run for a plain write, because the program may have run ahead of that. */
static bool refill(const struct sender *sender)
{
    struct tcp_output *out = sender->out;
    struct shm_tcp *tcp = &sender->socket->tcp;
    const struct tcp_status status = status_of(sender);
    const uint32_t capacity = adjust_capacity(sender, &status);
    const bool has_acks = sender->stream->tcp != NULL;
    const uint64_t end = (has_acks ? status.acked_bytes + OVERRUN_BYTES : out->limit) + capacity;
    const bool was_writable = shm_tcp_is_writable(tcp);
    const uint64_t written = out->granted - tcp->window;
    out->granted = max_u64(written, end);
    tcp->window = (uint32_t)(out->granted - written);
    tcp->reserve = has_acks ? OVERRUN_BYTES + capacity - capacity / RESERVE_SHARE : 0;
    tcp->window_min = has_acks ? OVERRUN_BYTES + capacity / WRITABLE_SHARE : 0;
    out->is_refilling = has_acks && tcp->window <= tcp->reserve;
    const uint32_t limit = shm_unsent_limit(sender->process->shm, sender->socket);
    if (limit != UINT32_MAX) {
        limit_unsent(sender, limit);
    }
    if (was_writable || !shm_tcp_is_writable(tcp)) {
        return false;
    }
    shm_notify(sender->process->shm, sender->socket->description, POLLOUT | POLLWRNORM);
    return true;
}

/* Arranges the next call of tcp_output_resume. */
static void await_progress(const struct sender *sender)
{
    struct stream *stream = sender->stream;
    struct tcp_output *out = sender->out;
    const bool is_full =
        stream->tcp != NULL ? out->size > 0 && out->sent >= out->limit : out->sent >= out->granted;
    stream->full_ns = stream->is_full ? stream->full_ns : sender->now_ns;
    stream->is_full = is_full;
    if (stream->peer == sender->process->env->self) {
        sender->socket->tcp.is_holding = out->size > 0;
    }
    if (stream->tcp != NULL && (out->is_refilling || out->size > 0)) {
        tcp_await(stream->tcp);
    }
    const bool awaits_ack =
        out->push == PUSH_NAGLE || (shm_push_has_more(out->push) && out->sent > out->acknowledged);
    const int64_t release_ns = awaits_ack ? out->delayed_until_ns : out->cork_ns;
    if (out->size > 0 && release_ns > sender->now_ns) {
        kernel_set_timer(sender->process->env, release_ns);
        if (out->push == PUSH_NAGLE && out->size < sender->segment_bytes) {
            const struct flow *flow = &stream->flow;
            tcp_hint(sender->process, TCP_HINT_NAGLE,
                     flow->is_from_server ? flow->source_port : flow->destination_port);
        }
    }
}

/* ------------------------------------------------------------------------------------ interface */

void tcp_output_begin(struct process *process, uint32_t socket, int64_t round_trip_ns)
{
    const struct sender sender = sender_of(process, socket);
    if (sender.stream->tcp != NULL) {
        tcp_window_begin(
            sender.stream->tcp,
            &(struct tcp_window_options){
                .header_bytes = sizeof(struct message),
                .segment_bytes = sender.segment_bytes,
                .round_trip_ns = round_trip_ns,
                .restarts_after_idle = process->shm->settings.tcp_slow_start_after_idle != 0});
    }
    sender.out->segment_bytes_max = TCP_PEER_SEGMENT_BYTES;
    sender.socket->tcp.window = 0;
    refill(&sender);
}

void tcp_output_write(struct process *process, struct shm_record_send send, struct sq_buffer data)
{
    const struct sender sender = sender_of(process, send.socket);
    struct tcp_output *out = sender.out;
    if (data.size > 0 && !send.is_continued) {
        out->writes++;
        out->write_start = out->sent;
    }
    if (!send.is_plain) {
        watch_for_stall(&sender, data.size);
    }
    if (shm_push_has_more((enum shm_push)send.push)) {
        begin_more(&sender, send);
    } else {
        out->push = (enum shm_push)send.push;
    }
    if (send.is_queued) {
        SHM_ASSERT(out->size == 0 && data.size < LOOPBACK_SEGMENT_BYTES);
        out->partial_end = out->sent + data.size;
        send_data(&sender, data, MESSAGE_IS_QUEUED);
    } else if (out->size == 0 && out->push != PUSH_LATER) {
        const uint32_t done = send_some(&sender, data);
        tcp_output_append(process, out,
                          (struct sq_buffer){(const uint8_t *)data.data + done, data.size - done});
    } else {
        tcp_output_append(process, out, data);
        out->cork_ns = out->cork_ns != 0 ? out->cork_ns : sender.now_ns + TCP_CORK_NS;
        if (out->push != PUSH_LATER) {
            send_buffered(&sender);
        }
    }
    if (sender.stream->tcp == NULL) {
        const struct tcp_status status = status_of(&sender);
        follow_acknowledgements(&sender, &status);
    }
    if (!send.is_plain) {
        out->has_filled |= out->sent + out->size >= out->granted;
        refill(&sender);
    }
    await_progress(&sender);
}

void tcp_output_end(struct process *process, uint32_t socket)
{
    tcp_stream(process, socket)->out.ends = true;
    tcp_output_resume(process, socket);
}

void tcp_output_flush(struct process *process, uint32_t socket)
{
    const struct sender sender = sender_of(process, socket);
    struct tcp_output *out = sender.out;
    while (out->size > 0) {
        const uint32_t size = min_u32(out->size, status_of(&sender).burst * sender.segment_bytes);
        send_data(&sender, (struct sq_buffer){out->data + out->start, size}, 0);
        out->start += size;
        out->size -= size;
    }
    send_buffered(&sender);
}

void tcp_output_release(struct process *process, uint32_t socket)
{
    struct tcp_output *out = &tcp_stream(process, socket)->out;
    if (out->data != NULL) {
        process->env->mem->free(process->env, out->data);
    }
    *out = (struct tcp_output){.data = NULL};
}

bool tcp_output_receive(struct process *process, uint32_t socket, const struct message *message)
{
    const struct sender sender = sender_of(process, socket);
    struct tcp_output *out = sender.out;
    const struct tcp_status status = status_of(&sender);
    follow_acknowledgements(&sender, &status);
    acknowledge(out, out->sent - (uint32_t)((uint32_t)out->sent - message->received));
    out->is_peer_interactive |= (message->flags & MESSAGE_IS_ANSWER) != 0;
    out->is_peer_interactive &= (message->flags & MESSAGE_IS_QUICK) == 0;
    const bool is_update = message->kind == MESSAGE_TAKEN;
    /* Linux sends far fewer window updates, so only one that the data needs counts. */
    if (message->kind == MESSAGE_END || (is_update && out->sent + out->size > out->limit)) {
        forget_more(out);
    }
    out->limit += is_update ? message->word : 0;
    if (out->size == 0 && !is_update) {
        return false;
    }
    const bool has_room = is_update && sender.stream->tcp == NULL && refill(&sender);
    sender.stream->is_full &= !is_update;
    return tcp_output_resume(process, socket) || has_room;
}

bool tcp_output_resume(struct process *process, uint32_t socket)
{
    const struct sender sender = sender_of(process, socket);
    send_buffered(&sender);
    const bool has_room = sender.out->is_refilling && refill(&sender);
    await_progress(&sender);
    return tcp_timer_rerun(process, socket) || has_room;
}

void tcp_output_update(struct process *process, uint32_t socket)
{
    const struct sender sender = sender_of(process, socket);
    const struct tcp_output *out = sender.out;
    const uint64_t written = out->sent + out->size;
    const uint64_t acked = min_u64(status_of(&sender).acked_bytes, out->limit);
    refill(&sender);
    await_progress(&sender);
    const bool has_fin = sender.socket->is_shut && kernel_waited_ns(sender.stream->tcp) >= 0;
    sender.socket->tcp.unacknowledged = (uint32_t)(written - acked) + (has_fin ? 1 : 0);
    sender.socket->tcp.unsent = (uint32_t)(written - min_u64(out->sent, out->limit));
}
