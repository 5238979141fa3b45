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

void tcp_ignored_report(struct process *process, const char *option)
{
    char text[128];
    (void)snprintf(text, sizeof(text),
                   "Linux would have applied %.32s, which squall ignores, in the group", option);
    program_interfere(process->env, INTERFERENCE_IGNORED_OPTION, text);
}

/* The last segment of a write delays only later writes. */
void tcp_ignored_on_write(struct process *process, uint32_t socket, size_t size)
{
    const uint32_t rate = (uint32_t)tcp_socket(process, socket)->options.value[SOCKET_PACING_RATE];
    struct stream *stream = tcp_stream(process, socket);
    const int64_t now_ns = kernel_now(process->env);
    for (size_t done = 0; rate != 0 && done < size; done += SEGMENT_BYTES) {
        if (stream->paced_ns > now_ns + DELAY_NS_MAX) {
            tcp_ignored_report(process, "SO_MAX_PACING_RATE");
            return;
        }
        if (++stream->paced_segments >= UNPACED_SEGMENTS) {
            const int64_t bytes = (int64_t)min_u64(size - done, SEGMENT_BYTES);
            stream->paced_ns = max_i64(stream->paced_ns, now_ns) + (bytes * NS_PER_S / rate);
        }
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

/* Algorithms for congestion control differ little without losses, or within the initial window. */
void tcp_ignored_on_retransmit(struct process *process)
{
    for (uint32_t i = 1; i < process->streams->end; i++) {
        const struct stream *stream = tcp_stream(process, i);
        if (stream->kind != STREAM_NODE || stream->tcp == NULL || !stream->is_established) {
            continue;
        }
        const struct shm_socket_options *options = &stream->options;
        if (options->value[SOCKET_LINEAR_TIMEOUTS] != 0 &&
            kernel_waited_ns(stream->tcp) >= BACKOFF_NS_MIN) {
            tcp_ignored_report(process, "TCP_THIN_LINEAR_TIMEOUTS");
        }
        if (options->has_other_congestion &&
            stream->out.sent + stream->out.size >
                tcp_status(stream->tcp).acked_bytes +
                    ((uint64_t)CUBIC_WINDOW_INITIAL * SEGMENT_BYTES)) {
            tcp_ignored_report(process, "TCP_CONGESTION");
        }
    }
}
