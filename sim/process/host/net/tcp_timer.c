/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The timers of a TCP connection, after Linux's net/ipv4/tcp_timer.c and tcp(7): retries of the
 * connection request, TCP_USER_TIMEOUT, keepalive, and probes of a full receive buffer.
 * sim/core/tcp.c retransmits data. */
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tcp_ignored.h"
#include "sim/host/program/neighbors.h"

#include <errno.h>

#define NS_PER_MS       INT64_C(1000000)
#define NS_PER_S        INT64_C(1000000000)
#define DOUBLINGS_MAX   7
#define INTERVAL_NS_MIN (200 * NS_PER_MS)
#define INTERVAL_NS_MAX (120 * NS_PER_S)
#define TIMED_OUT       (-1)

/* A socket whose timers are evaluated. The functions below return their next time, SHM_NEVER or
 * TIMED_OUT. */
struct timers {
    struct process *process;
    uint32_t socket;
    struct stream *stream;
    const int32_t *options;
    const struct sysctls *settings;
    int64_t now_ns;
    int64_t limit_ns; /* TCP_USER_TIMEOUT; 0: none */
};

static int64_t earlier(int64_t one, int64_t other)
{
    return one < other ? one : other;
}

/* When TCP_USER_TIMEOUT ends a wait that began at this time. */
static int64_t limit_from(const struct timers *timers, int64_t since_ns)
{
    SHM_ASSERT(timers->limit_ns >= 0);
    return timers->limit_ns > 0 ? since_ns + timers->limit_ns : SHM_NEVER;
}

static int64_t time_out(const struct timers *timers, bool resets)
{
    tcp_time_out(timers->process, timers->socket, resets);
    return TIMED_OUT;
}

static void probe(const struct timers *timers)
{
    timers->stream->probes++;
    timers->stream->probe_ns = timers->now_ns;
    tcp_send_probe(timers->process, timers->socket);
}

/* 1, 1, 1, 1, 1, 2, 4, ... seconds after the previous request. */
static int64_t next_request(const struct timers *timers)
{
    const struct stream *stream = timers->stream;
    const uint32_t linear = (uint32_t)timers->settings->tcp_syn_linear_timeouts;
    const uint32_t doublings = stream->probes > linear ? stream->probes - linear : 0;
    return stream->probe_ns + (doublings < DOUBLINGS_MAX ? NS_PER_S << doublings : INTERVAL_NS_MAX);
}

/* When the last request fails, because no container has the address. */
static int64_t unreachable_at(const struct timers *timers)
{
    const struct stream *stream = timers->stream;
    const struct kernel_peer peer = {.node = stream->peer, .address = stream->address};
    return earlier(neighbors_failure_ns(timers->process->env, peer, stream->probe_ns), SHM_NEVER);
}

static int64_t run_connecting(const struct timers *timers)
{
    struct stream *stream = timers->stream;
    const int64_t limit_ns = limit_from(timers, stream->active_ns);
    const bool is_due = timers->now_ns >= next_request(timers);
    const uint32_t retries =
        (uint32_t)(timers->options[SOCKET_SYN_RETRIES] + timers->settings->tcp_syn_linear_timeouts);
    if (timers->now_ns >= limit_ns || (is_due && stream->probes >= retries)) {
        return time_out(timers, false);
    }
    if (timers->now_ns >= unreachable_at(timers)) {
        tcp_fail(timers->process, timers->socket, EHOSTUNREACH);
        return TIMED_OUT;
    }
    stream->probes += is_due;
    if (is_due && !tcp_send_request(timers->process, timers->socket)) {
        return TIMED_OUT;
    }
    return earlier(earlier(limit_ns, next_request(timers)), unreachable_at(timers));
}

/* The interval doubles, because it equals the time for which the buffer has been full. */
static int64_t next_window_probe(const struct stream *stream)
{
    SHM_ASSERT(stream->is_full);
    const int64_t last_ns = stream->probe_ns > stream->full_ns ? stream->probe_ns : stream->full_ns;
    return last_ns + earlier(last_ns - stream->full_ns + INTERVAL_NS_MIN, INTERVAL_NS_MAX);
}

static int64_t run_full_window(const struct timers *timers)
{
    const struct stream *stream = timers->stream;
    const int64_t limit_ns = limit_from(timers, stream->full_ns);
    const bool is_due = timers->now_ns >= next_window_probe(stream);
    if (timers->now_ns >= limit_ns ||
        (is_due && stream->probes >= (uint32_t)timers->settings->tcp_retries2)) {
        return time_out(timers, false);
    }
    if (is_due) {
        probe(timers);
    }
    return earlier(limit_ns, next_window_probe(stream));
}

static int64_t run_keepalive(const struct timers *timers)
{
    const struct stream *stream = timers->stream;
    const int64_t idle_ns = timers->options[SOCKET_KEEPALIVE_IDLE_S] * NS_PER_S;
    const int64_t interval_ns = timers->options[SOCKET_KEEPALIVE_INTERVAL_S] * NS_PER_S;
    SHM_ASSERT(idle_ns > 0 && interval_ns > 0);
    const int64_t due_ns =
        stream->probes == 0 ? stream->active_ns + idle_ns : stream->probe_ns + interval_ns;
    if (timers->now_ns < due_ns) {
        return due_ns;
    }
    if (timers->limit_ns > 0
            ? stream->probes > 0 && timers->now_ns >= limit_from(timers, stream->active_ns)
            : stream->probes >= (uint32_t)timers->options[SOCKET_KEEPALIVE_PROBES]) {
        return time_out(timers, true);
    }
    probe(timers);
    return timers->now_ns + earlier(interval_ns, idle_ns);
}

/* No probe is sent while data waits for its acknowledgement. An acknowledgement is not an event, so
 * the timer checks for it again later. */
static int64_t run_open(const struct timers *timers)
{
    const struct stream *stream = timers->stream;
    const bool keeps_alive = timers->options[SOCKET_KEEPALIVE] != 0;
    if (timers->settings->is_set[SYSCTL_ROW_tcp_retries2]) {
        kernel_set_retries(stream->tcp, (uint32_t)timers->settings->tcp_retries2);
    }
    if (!keeps_alive && !stream->is_full && timers->limit_ns == 0) {
        return SHM_NEVER;
    }
    const int64_t waited_ns = kernel_waited_ns(stream->tcp);
    if (waited_ns < 0) {
        return stream->is_full ? run_full_window(timers)
               : keeps_alive   ? run_keepalive(timers)
                               : SHM_NEVER;
    }
    const int64_t limit_ns = limit_from(timers, timers->now_ns - waited_ns);
    if (timers->now_ns >= limit_ns) {
        return time_out(timers, false);
    }
    const int64_t again_ns = stream->is_full ? INTERVAL_NS_MIN + waited_ns
                                             : timers->options[SOCKET_KEEPALIVE_IDLE_S] * NS_PER_S;
    return stream->is_full || keeps_alive ? earlier(limit_ns, timers->now_ns + again_ns) : limit_ns;
}

bool tcp_timer_rerun(struct process *process, uint32_t socket)
{
    struct stream *own = tcp_stream(process, socket);
    const struct timers timers = {.process = process,
                                  .socket = socket,
                                  .stream = own,
                                  .options = own->options.value,
                                  .settings = &process->shm->settings,
                                  .now_ns = kernel_now(process->env),
                                  .limit_ns =
                                      own->options.value[SOCKET_USER_TIMEOUT_MS] * NS_PER_MS};
    int64_t next_ns = SHM_NEVER;
    if (own->kind == STREAM_NODE && own->state == SOCKET_CONNECTING) {
        next_ns = run_connecting(&timers);
    } else if (own->kind == STREAM_NODE && own->state == SOCKET_OPEN) {
        next_ns = run_open(&timers);
    }
    if (next_ns != SHM_NEVER && next_ns != TIMED_OUT) {
        kernel_set_timer(process->env, next_ns);
    }
    return next_ns == TIMED_OUT;
}

bool tcp_timer_run(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    stream->state = process->shm->net.socket[socket].state;
    stream->options = shm_effective_options(process->shm, &process->shm->net.socket[socket]);
    tcp_ignored_watch(process, socket, 0);
    return tcp_timer_rerun(process, socket);
}
