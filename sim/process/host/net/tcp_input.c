/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A window update follows each quarter of the window that the program reads. The buffer grows with
 * the bytes that the program reads in one round trip, like Linux's (tcp_rcv_space_adjust).
 *
 * A closed socket sends all its data without regard to the window, and so does a socket on a link
 * with datagrams. The receiver withholds the excess from the program until its window advances,
 * and the sender has acknowledged that. A partition therefore delays it, as on Linux. The
 * receiver also computes when the closed socket would give up. */
#include "sim/process/host/net/tcp_input.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/tcp_ignored.h"

#include <errno.h>

#define OVERHEAD_SHARE 8 /* 1/8 of a buffer holds no payload */
#define UPDATES        4 /* for each window */
#define GROWTH         4 /* slow start doubles twice before the sender can use an update */
#define PROBE_NS_MIN   (200 * NS_PER_MS)
#define PROBE_NS_MAX   (120 * NS_PER_S)

struct tcp_chunk {
    struct tcp_chunk *next;
    uint32_t start;
    uint32_t end;
    uint8_t data[];
};

static uint32_t window_of(const struct process *process, const struct shm_socket *socket)
{
    const uint32_t bytes = (uint32_t)max_i64(socket->options.value[SOCKET_RECEIVE_BUFFER],
                                             process->shm->settings.tcp_rmem[SYSCTL_SIZE_MIN]);
    return max_u32(bytes - bytes / OVERHEAD_SHARE, UPDATES);
}

uint32_t tcp_input_begin(struct process *process, uint32_t socket)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct tcp_input *in = &tcp_stream(process, socket)->in;
    if (in->limit == 0) {
        in->limit = window_of(process, own);
        in->taken_ns = in->period_ns = kernel_now(process->env);
        own->tcp.taken_max = (uint32_t)in->limit / UPDATES;
    }
    return (uint32_t)in->limit;
}

static void withhold(struct process *process, struct tcp_input *in, struct sq_buffer data)
{
    struct tcp_chunk *chunk = process->env->mem->alloc(process->env, sizeof(*chunk) + data.size);
    *chunk = (struct tcp_chunk){.end = (uint32_t)data.size};
    memcpy(chunk->data, data.data, data.size);
    *(in->withheld != NULL ? &in->withheld_last->next : &in->withheld) = chunk;
    in->withheld_last = chunk;
    in->withheld_bytes += data.size;
    process->streams->withheld_bytes += data.size;
    if (process->streams->withheld_bytes > (uint64_t)SHM_PAGES * SHM_PAGE) {
        program_reach_io_limit(process->env, "256 MiB of TCP data waited for one node");
    }
}

static void drop_chunk(struct process *process, struct tcp_input *in)
{
    struct tcp_chunk *chunk = in->withheld;
    in->withheld = chunk->next;
    in->withheld_bytes -= chunk->end - chunk->start;
    process->streams->withheld_bytes -= chunk->end;
    process->env->mem->free(process->env, chunk);
}

static bool has_peer_lost_power(struct process *process, const struct stream *stream)
{
    const struct kept_state *peer = kernel_memory_of(process->env, stream->peer);
    return peer == NULL || peer->first_stream_id == 0 || stream->peer_id < peer->first_stream_id;
}

/* Gives the program the withheld data before `limit`, if the sender would still have it. */
static void admit(struct process *process, uint32_t socket, uint64_t limit)
{
    struct stream *stream = tcp_stream(process, socket);
    struct tcp_input *in = &stream->in;
    if (in->withheld == NULL || has_peer_lost_power(process, stream)) {
        return;
    }
    while (in->withheld != NULL && in->received - in->withheld_bytes < limit) {
        struct tcp_chunk *chunk = in->withheld;
        const uint32_t size = (uint32_t)min_u64(chunk->end - chunk->start,
                                                limit - (in->received - in->withheld_bytes));
        shm_put_part(process->shm, socket, chunk->data + chunk->start, size);
        chunk->start += size;
        in->withheld_bytes -= size;
        in->stalled_ns = kernel_now(process->env);
        if (chunk->start == chunk->end) {
            drop_chunk(process, in);
        }
    }
    if (in->withholds_fin) {
        tcp_input_end(process, socket);
    }
}

/* A closed socket probes a full window at doubling intervals. It gives up after the longest one, or
 * when its probes get no answer (tcp_probe_timer). None has had one since `update` was sent. */
static bool has_given_up(const struct stream *stream, const struct tcp_update *update,
                         int64_t now_ns)
{
    const struct tcp_input *in = &stream->in;
    int64_t interval_ns = PROBE_NS_MIN + tcp_status(stream->tcp).round_trip_ns;
    uint32_t unanswered = 0;
    for (int64_t at_ns = in->stalled_ns + interval_ns; at_ns <= now_ns; at_ns += interval_ns) {
        if (at_ns >= in->orphaned_ns &&
            (interval_ns >= PROBE_NS_MAX || unanswered >= TCP_ORPHAN_RETRIES)) {
            return true;
        }
        unanswered += at_ns >= update->sent_ns ? 1 : 0;
        interval_ns = min_i64(2 * interval_ns, PROBE_NS_MAX);
    }
    return false;
}

/* Linux does not retransmit a window update, so a lost one causes no reset. */
static bool was_lost(const struct stream *stream, const struct tcp_update *update, int64_t now_ns)
{
    return now_ns - update->sent_ns > PROBE_NS_MIN + tcp_status(stream->tcp).round_trip_ns;
}

/* The same without a connection in the network, where every probe gets an answer. */
static int64_t orphan_end_ns(const struct tcp_input *in)
{
    int64_t interval_ns = PROBE_NS_MIN;
    int64_t at_ns = in->stalled_ns + interval_ns;
    while (at_ns < in->orphaned_ns || interval_ns < PROBE_NS_MAX) {
        interval_ns = min_i64(2 * interval_ns, PROBE_NS_MAX);
        at_ns += interval_ns;
    }
    return at_ns;
}

void tcp_input_orphan(struct process *process, uint32_t socket)
{
    struct tcp_input *in = &tcp_stream(process, socket)->in;
    in->is_orphan = true;
    in->orphaned_ns = kernel_now(process->env);
    kernel_set_timer(process->env, orphan_end_ns(in));
}

/* Returns true if the connection has failed. */
static bool expire_orphan(struct process *process, uint32_t socket)
{
    struct shm_socket *own = tcp_socket(process, socket);
    const int64_t end_ns = orphan_end_ns(&tcp_stream(process, socket)->in);
    if (kernel_now(process->env) < end_ns) {
        kernel_set_timer(process->env, end_ns);
        return false;
    }
    own->state = own->state == SOCKET_IDLE ? SOCKET_OPEN : own->state; /* the FIN came too early */
    tcp_fail(process, socket, ECONNRESET);
    return true;
}

bool tcp_input_resume(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    struct tcp_input *in = &stream->in;
    if (in->is_orphan) {
        return in->received > in->limit && expire_orphan(process, socket);
    }
    const uint64_t withheld_bytes = in->withheld_bytes;
    while (in->update_count > 0 && tcp_acknowledged_count(stream->tcp) >= in->updates[0].messages) {
        const int64_t now_ns = kernel_now(process->env);
        in->is_abandoned |= in->withheld != NULL && has_given_up(stream, in->updates, now_ns);
        if (!in->is_abandoned) {
            admit(process, socket, in->updates[0].limit);
        } else if (!was_lost(stream, in->updates, now_ns)) {
            tcp_fail(process, socket, ECONNRESET);
            return true;
        }
        memmove(in->updates, in->updates + 1, --in->update_count * sizeof(in->updates[0]));
    }
    if (in->update_count > 0) {
        tcp_await(stream->tcp);
    }
    return in->withheld_bytes != withheld_bytes;
}

/* A window update has been sent. */
static void await_admission(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    struct tcp_input *in = &stream->in;
    if (stream->tcp == NULL) {
        in->stalled_ns = kernel_now(process->env);
        admit(process, socket, in->limit);
    } else if (in->withheld != NULL) {
        in->update_count += in->update_count < TCP_UPDATES_MAX ? 1 : 0;
        in->updates[in->update_count - 1] =
            (struct tcp_update){in->limit, tcp_sent_count(stream->tcp), kernel_now(process->env)};
        tcp_await(stream->tcp);
    }
}

void tcp_input_end(struct process *process, uint32_t socket)
{
    struct tcp_input *in = &tcp_stream(process, socket)->in;
    in->withholds_fin = in->withheld != NULL;
    if (!in->withholds_fin) {
        tcp_receive_fin(process, tcp_socket(process, socket));
    }
}

void tcp_input_release(struct process *process, uint32_t socket)
{
    struct tcp_input *in = &tcp_stream(process, socket)->in;
    while (in->withheld != NULL) {
        drop_chunk(process, in);
    }
    in->update_count = 0;
    SHM_ASSERT(in->withheld_bytes == 0);
}

void tcp_input_receive(struct process *process, uint32_t socket, const struct message *message,
                       struct sq_buffer data)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    struct tcp_input *in = &stream->in;
    const uint64_t room = in->withheld == NULL ? in->limit - min_u64(in->limit, in->received) : 0;
    const size_t size = stream->peer == process->env->self ? data.size : min_u64(data.size, room);
    traffic_receive(stream->traffic, data.data, data.size);
    if (own->options.value[SOCKET_WINDOW_CLAMP] != 0) {
        tcp_ignored_on_arrival(process, socket, data.size);
    }
    in->received += data.size;
    in->data_ns = kernel_now(process->env);
    in->stalled_ns = room > 0 ? in->data_ns : in->stalled_ns;
    in->orphaned_ns = in->withheld == NULL ? in->data_ns : in->orphaned_ns;
    if (size < data.size) {
        withhold(process, in, (struct sq_buffer){(const char *)data.data + size, data.size - size});
    }
    if ((message->flags & MESSAGE_IS_QUEUED) == 0) {
        if (size > 0) {
            shm_put_part(process->shm, socket, data.data, (uint32_t)size);
        }
        own->messages += message->word;
        own->tcp.awaits_answer = false;
    }
}

static void grow(struct process *process, struct shm_record_taken taken)
{
    struct shm_socket *own = tcp_socket(process, taken.socket);
    struct stream *stream = tcp_stream(process, taken.socket);
    struct tcp_input *in = &stream->in;
    const struct sysctls *settings = &process->shm->settings;
    const int64_t now_ns = kernel_now(process->env);
    const int64_t round_trip_ns = tcp_status(stream->tcp).round_trip_ns;
    if (now_ns - in->period_ns > round_trip_ns) {
        /* Only a part of these bytes belongs to the new round trip if they were read slowly. */
        in->period_bytes =
            taken.bytes / (uint64_t)max_i64((now_ns - in->taken_ns) / round_trip_ns, 1);
        in->period_ns = now_ns;
    } else {
        in->period_bytes += taken.bytes;
    }
    in->taken_ns = now_ns;
    if (settings->tcp_moderate_rcvbuf != 0 && !own->options.fixes_receive_buffer &&
        !shm_is_short_of_pages(process->shm)) {
        int32_t *bytes = &own->options.value[SOCKET_RECEIVE_BUFFER];
        *bytes = (int32_t)max_i64(*bytes, min_i64(GROWTH * (int64_t)in->period_bytes,
                                                  settings->tcp_rmem[SYSCTL_SIZE_MAX]));
    }
}

static void send_update(struct process *process, struct stream *stream, struct message message)
{
    message.kind = MESSAGE_TAKEN;
    stream->in.limit += message.word;
    tcp_message_send_next(process, stream, message, (struct sq_buffer){NULL, 0});
}

void tcp_input_update(struct process *process, struct shm_record_taken taken)
{
    struct shm_socket *own = tcp_socket(process, taken.socket);
    struct stream *stream = tcp_stream(process, taken.socket);
    stream->in.taken += taken.bytes;
    if (taken.bytes > 0 && stream->tcp != NULL) {
        grow(process, taken);
    }
    const uint32_t window = window_of(process, own);
    own->tcp.taken_max = window / UPDATES;
    if (stream->in.taken + window > stream->in.limit) {
        send_update(
            process, stream,
            (struct message){.word = (uint32_t)(stream->in.taken + window - stream->in.limit)});
        await_admission(process, taken.socket);
    }
}

void tcp_input_hurry(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    if (stream->in.is_interactive) {
        stream->in.is_interactive = false;
        send_update(process, stream, (struct message){.flags = MESSAGE_IS_QUICK});
    }
}

/* Within a node, the socket has the data beyond the window too. */
void tcp_input_abort(struct process *process, uint32_t socket)
{
    struct shm_socket *own = tcp_socket(process, socket);
    const struct tcp_input *in = &tcp_stream(process, socket)->in;
    const uint64_t window = in->limit - min_u64(in->limit, in->taken);
    if (in->received > in->limit && shm_unread(own) > window) {
        shm_queue_truncate(process->shm, &own->queue, (uint32_t)window);
        own->tcp.has_fin = false;
    }
}
