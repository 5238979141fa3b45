/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A pacing rate and a window clamp both limit a rate. Each has a clock that says when Linux would
 * have finished with the data so far. */
#include "sim/process/host/net/tcp_ignored.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/net/tcp_message.h"

#include <stdio.h>

#define SEGMENT_BYTES    (FLOW_MTU - FLOW_TCP_HEADER_BYTES)
#define UNPACED_SEGMENTS 10        /* at the start of a connection (tcp_update_skb_after_send) */
#define CLAMP_BYTES_MIN  1152      /* half of SOCK_MIN_RCVBUF */
#define DELAY_NS_MAX     NS_PER_MS /* a shorter delay counts as jitter */
#define BACKOFF_NS_MIN   (400 * NS_PER_MS) /* of the second linear timeout */

/* The sending side of a connection. It outlives the socket and the process, like their data. */
struct tcp_ignored {
    struct sq_env *env;
    uint32_t rate; /* in bytes per second; 0 and UINT32_MAX: there is no limit */
    bool has_linear_timeouts;
    bool has_other_congestion;
    uint64_t written_bytes;
    uint64_t paced_segments;
    int64_t paced_ns;
};

static void report(struct sq_env *env, const char *option)
{
    char text[128];
    (void)snprintf(text, sizeof(text),
                   "Linux would have applied %.32s, which squall ignores, in the group", option);
    program_interfere(env, INTERFERENCE_IGNORED_OPTION, text);
}

void tcp_ignored_report(struct process *process, const char *option)
{
    report(process->env, option);
}

/* The last segment delays only later data. */
static void pace(struct tcp_ignored *ignored, const struct tcp_transmission *sent)
{
    const int64_t now_ns = kernel_now(ignored->env);
    const bool is_paced = ignored->rate != 0 && ignored->rate != UINT32_MAX;
    for (uint64_t done = 0; is_paced && done < sent->bytes; done += SEGMENT_BYTES) {
        if (ignored->paced_ns > now_ns + sent->queued_ns + DELAY_NS_MAX) {
            report(ignored->env, "SO_MAX_PACING_RATE");
            return;
        }
        if (++ignored->paced_segments >= UNPACED_SEGMENTS) {
            const int64_t bytes = (int64_t)min_u64(sent->bytes - done, SEGMENT_BYTES);
            ignored->paced_ns =
                max_i64(ignored->paced_ns, now_ns) + (bytes * NS_PER_S / ignored->rate);
        }
    }
}

/* Algorithms for congestion control differ little without losses, or within the initial window. */
static void on_transmit(void *context, const struct tcp_transmission *sent)
{
    struct tcp_ignored *ignored = context;
    pace(ignored, sent);
    if (sent->is_repeated && ignored->has_linear_timeouts && sent->waited_ns >= BACKOFF_NS_MIN) {
        report(ignored->env, "TCP_THIN_LINEAR_TIMEOUTS");
    }
    if (sent->is_repeated && ignored->has_other_congestion &&
        ignored->written_bytes >
            sent->acked_bytes + ((uint64_t)CUBIC_WINDOW_INITIAL * SEGMENT_BYTES)) {
        report(ignored->env, "TCP_CONGESTION");
    }
}

void tcp_ignored_watch(struct process *process, uint32_t socket, size_t size)
{
    const struct shm_socket_options *options = &tcp_socket(process, socket)->options;
    struct stream *stream = tcp_stream(process, socket);
    const uint32_t rate = (uint32_t)options->value[SOCKET_PACING_RATE];
    const bool has_linear_timeouts = options->value[SOCKET_LINEAR_TIMEOUTS] != 0;
    if (stream->ignored == NULL) {
        if (rate == UINT32_MAX && !has_linear_timeouts && !options->has_other_congestion) {
            return;
        }
        stream->ignored = kernel_alloc(process->env, sizeof(*stream->ignored));
    }
    struct tcp_ignored *ignored = stream->ignored;
    ignored->env = process->env;
    ignored->rate = rate;
    ignored->has_linear_timeouts = has_linear_timeouts;
    ignored->has_other_congestion = options->has_other_congestion;
    ignored->written_bytes = stream->out.sent + stream->out.size + size;
    if (stream->kind == STREAM_NODE && stream->tcp != NULL) {
        tcp_set_watch(stream->tcp, (struct tcp_watch){on_transmit, ignored});
    }
}

/* Without a connection in the network, a write counts as sent immediately. */
void tcp_ignored_on_write(struct process *process, uint32_t socket, size_t size)
{
    const struct stream *stream = tcp_stream(process, socket);
    tcp_ignored_watch(process, socket, size);
    if (stream->ignored != NULL && stream->tcp == NULL) {
        pace(stream->ignored, &(struct tcp_transmission){.bytes = size});
    }
}

void tcp_ignored_on_arrival(struct process *process, uint32_t socket, size_t size)
{
    const int32_t clamp = tcp_socket(process, socket)->options.value[SOCKET_WINDOW_CLAMP];
    struct stream *stream = tcp_stream(process, socket);
    if (stream->tcp == NULL || !stream->is_established) {
        return;
    }
    const int64_t now_ns = kernel_now(process->env);
    const int64_t round_trip_ns = tcp_status(stream->tcp).round_trip_ns;
    stream->clamped_ns = max_i64(stream->clamped_ns, now_ns) +
                         ((int64_t)size * round_trip_ns / max_i64(clamp, CLAMP_BYTES_MIN));
    if (stream->clamped_ns > now_ns + round_trip_ns + DELAY_NS_MAX) {
        tcp_ignored_report(process, "TCP_WINDOW_CLAMP");
        stream->clamped_ns = now_ns;
    }
}
