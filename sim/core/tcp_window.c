/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The congestion window of a private connection. A message consists of segments. It waits in the
 * connection's list until the window has room for it, also after its owner has gone.
 *
 * A link has no bottleneck other than the sender's own transmit queue, so a connection keeps only a
 * few segments in that queue, like Linux's TCP Small Queues. Links keep their order. A message is
 * therefore lost when a later transmission has arrived (RACK, RFC 8985). If the last messages are
 * lost, a probe after two round trips reveals that.
 *
 * An acknowledgement is an event only while a message or the owner waits for it. */
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/core/rewind.h"
#include "sim/core/tcp_state.h"

#define BURST_NS        (100 * NS_PER_US) /* segments within this time arrive together */
#define BURST_BYTES_MAX 65536
#define QUEUE_NS        NS_PER_MS /* the transmit queue is refilled when it is this short */
#define QUEUE_SEGMENTS  4         /* that may always wait in it */
#define PROBE_DELAY_NS  (2 * NS_PER_MS)

static uint32_t segments_of(const struct tcp *tcp, const struct packet *packet)
{
    const struct tcp_window_options *options = &tcp->window.options;
    ASSERT(packet->size >= options->header_bytes);
    return (packet->size - options->header_bytes + options->segment_bytes - 1) /
           options->segment_bytes;
}

static void leave_flight(struct tcp *tcp, struct packet *packet)
{
    tcp->window.in_flight -= packet->is_in_flight ? segments_of(tcp, packet) : 0;
    packet->is_in_flight = false;
}

/* The time from which the transmit queue takes more segments. */
static int64_t queue_opens_ns(const struct tcp_window *window)
{
    return window->queued < QUEUE_SEGMENTS ? INT64_MIN : window->departure_ns - QUEUE_NS;
}

/* The segments that the connection may transmit now. */
static uint32_t room_of(const struct tcp *tcp)
{
    const struct tcp_window *window = &tcp->window;
    const bool is_open = !tcp->is_stalled && window->in_flight < window->cubic.window &&
                         queue_opens_ns(window) <= world_now(tcp->world);
    return is_open ? window->cubic.window - window->in_flight : 0;
}

/* -------------------------------------------------------------------------------------- waiting */

static void on_wakeup(void *context, struct sched_event *)
{
    struct tcp *tcp = context;
    tcp->wakeup = 0;
    if (tcp->window.is_on) {
        tcp_window_resume(tcp);
    }
}

static void wake_at(struct tcp *tcp, int64_t at_ns)
{
    if (tcp->wakeup == 0) {
        struct sched_event *event = sched_push(&tcp->world->sched, at_ns, &tcp->wakeup);
        event->fire = on_wakeup;
        event->context = tcp;
        event->kind = TRACE_RESEND;
        event->words[0] = tcp->way.from;
        tcp->wakeup_ns = at_ns;
    } else if (at_ns < tcp->wakeup_ns) {
        sched_rearm(&tcp->world->sched, tcp->wakeup, at_ns);
        tcp->wakeup_ns = at_ns;
    }
}

/* Schedules the next known time at which there may be more room. */
static void await_room(struct tcp *tcp)
{
    const int64_t now_ns = world_now(tcp->world);
    const int64_t opens_ns = queue_opens_ns(&tcp->window);
    if (!tcp->window.is_awaited && tcp->window.unsent == NULL) {
        return;
    }
    if (opens_ns > now_ns) {
        wake_at(tcp, opens_ns);
    }
    if (tcp->first != NULL && tcp->first->acked_ns != INT64_MAX) {
        wake_at(tcp, max_i64(tcp->first->acked_ns, now_ns));
    }
}

/* The oldest message is exempt from the window, because it keeps the acknowledgements coming. */
static void transmit_waiting(struct tcp *tcp)
{
    struct tcp_window *window = &tcp->window;
    for (; window->unsent != NULL && !tcp->is_stalled; window->unsent = window->unsent->next) {
        struct packet *packet = window->unsent;
        if (packet->has_arrived || packet->is_in_flight) {
            continue;
        }
        if (packet != tcp->first && segments_of(tcp, packet) > room_of(tcp)) {
            break;
        }
        if (packet->transmission != 0) {
            world_trace(tcp->world, TRACE_RESEND, tcp->way.from, tcp->way.to, packet->sequence);
        }
        if (packet == tcp->first) {
            tcp->timer_since_ns = world_now(tcp->world);
        }
        tcp_transmit(tcp, packet);
    }
    await_room(tcp);
}

void tcp_window_resume(struct tcp *tcp)
{
    const bool is_awaited = tcp->window.is_awaited;
    tcp_settle(tcp);
    tcp->window.is_awaited = false;
    transmit_waiting(tcp);
    if (is_awaited && tcp->owner.on_broken != NULL) {
        tcp->owner.on_progress(&tcp->owner);
    }
}

/* --------------------------------------------------------------------------------------- losses */

static void reduce(struct tcp *tcp, const struct packet *lost)
{
    struct tcp_window *window = &tcp->window;
    if (lost->sequence >= window->recovery_end && segments_of(tcp, lost) > 0) {
        cubic_on_loss(&window->cubic);
        window->recovery_end = window->transmitted_end;
    }
}

/* The sender learns that transmission words[2] has arrived behind a gap. */
static void on_gap(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    tcp_settle(tcp);
    if (tcp->connection != event->words[1] || tcp->is_stalled) {
        return;
    }
    for (struct packet *packet = tcp->first; packet != NULL; packet = packet->next) {
        if (packet->is_in_flight && packet->transmission <= event->words[2]) {
            leave_flight(tcp, packet);
            if (!packet->has_arrived) {
                reduce(tcp, packet);
                tcp->window.unsent = tcp->first;
            }
        }
    }
    tcp_window_resume(tcp);
}

/* Repeats transmission words[2], which was lost, if it is still the last one. */
static void on_probe(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    struct tcp_window *window = &tcp->window;
    tcp_settle(tcp);
    if (tcp->connection != event->words[1] || tcp->is_stalled || window->has_probed ||
        tcp->transmissions != event->words[2]) {
        return;
    }
    for (struct packet *packet = tcp->first; packet != NULL; packet = packet->next) {
        /* A single segment waits longer, because the receiver may delay its acknowledgement. */
        if (packet->transmission == tcp->transmissions && window->in_flight > 1) {
            window->has_probed = true;
            reduce(tcp, packet);
            world_trace(tcp->world, TRACE_RESEND, tcp->way.from, tcp->way.to, packet->sequence);
            tcp_transmit(tcp, packet);
            return;
        }
    }
}

void tcp_window_on_timeout(struct tcp *tcp)
{
    struct tcp_window *window = &tcp->window;
    if (tcp->timeouts == 1) {
        window->before_timeout = window->cubic;
        window->timeout_ns = world_now(tcp->world);
        reduce(tcp, tcp->first);
    } else {
        cubic_on_timeout(&window->cubic);
    }
    for (struct packet *packet = tcp->first; packet != NULL; packet = packet->next) {
        leave_flight(tcp, packet);
    }
    window->unsent = tcp->first;
}

static void show_to_watch(const struct tcp *tcp, const struct packet *packet)
{
    const struct tcp_window *window = &tcp->window;
    const int64_t now_ns = world_now(tcp->world);
    const struct tcp_transmission transmission = {
        .bytes = packet->size - window->options.header_bytes,
        .acked_bytes = window->acked_bytes,
        .queued_ns = max_i64(net_departure_ns(tcp->link) - now_ns, 0),
        .waited_ns = now_ns - tcp->progress_ns,
        .is_repeated = packet->sequence < window->transmitted_end};
    tcp->watch.on_transmit(tcp->watch.context, &transmission);
}

/* --------------------------------------------------------------------------------- from tcp.c */

void tcp_window_send(struct tcp *tcp, struct packet *packet)
{
    tcp->window.unsent = tcp->window.unsent != NULL ? tcp->window.unsent : packet;
    transmit_waiting(tcp);
}

void tcp_window_on_transmit(struct tcp *tcp, struct packet *packet, bool is_lost)
{
    struct tcp_window *window = &tcp->window;
    const int64_t now_ns = world_now(tcp->world);
    const uint32_t segments = segments_of(tcp, packet);
    window->in_flight += packet->is_in_flight ? 0 : segments;
    packet->is_in_flight = true;
    if (packet->sequence < window->transmitted_end && tcp->owner.on_broken != NULL) {
        tcp->owner.on_retransmit(&tcp->owner, segments);
    }
    if (tcp->watch.on_transmit != NULL && packet->sequence < window->data_end) {
        show_to_watch(tcp, packet);
    }
    window->transmitted_end = max_u64(window->transmitted_end, packet->sequence + 1);
    if (segments == 0) {
        return;
    }
    window->sent_ns = now_ns;
    window->queued = (window->departure_ns - QUEUE_NS > now_ns ? window->queued : 0) + segments;
    window->departure_ns = max_i64(window->departure_ns, net_departure_ns(tcp->link));
    if (window->in_flight >= window->in_flight_max ||
        tcp->first->sequence > window->in_flight_max_sequence) {
        window->in_flight_max = window->in_flight;
        window->in_flight_max_sequence = packet->sequence;
    }
    if (is_lost && window->in_flight > 1 && !window->has_probed) {
        tcp_push(
            tcp, on_probe, now_ns + 2 * tcp->smoothed_ns + PROBE_DELAY_NS,
            &(struct sched_event){.kind = TRACE_RESEND,
                                  .words = {tcp->way.from, tcp->connection, packet->transmission}});
    }
}

void tcp_window_on_answer(struct tcp *tcp, uint64_t transmission)
{
    if (tcp->early > 0) {
        tcp_push(tcp, on_gap, tcp->last_ack_ns,
                 &(struct sched_event){.kind = TRACE_RESEND,
                                       .words = {tcp->way.from, tcp->connection, transmission}});
    }
    await_room(tcp);
}

void tcp_window_on_ack(struct tcp *tcp, struct packet *packet)
{
    struct tcp_window *window = &tcp->window;
    const uint32_t segments = segments_of(tcp, packet);
    leave_flight(tcp, packet);
    window->unsent = window->unsent == packet ? packet->next : window->unsent;
    window->has_probed = false;
    if (window->timeout_ns != INT64_MAX && packet->sent_ns < window->timeout_ns) {
        window->cubic = window->before_timeout; /* the message was only late (RFC 4015) */
    }
    window->timeout_ns = INT64_MAX;
    if (segments == 0) {
        return;
    }
    window->acked_bytes += packet->size - window->options.header_bytes;
    window->acked_ns = packet->acked_ns;
    if (packet->sequence >= window->recovery_end ||
        window->cubic.window < window->cubic.threshold) {
        cubic_on_ack(&window->cubic, (struct cubic_ack){.segments = segments,
                                                        .in_flight_max = window->in_flight_max,
                                                        .at_ns = packet->acked_ns,
                                                        .round_trip_ns = tcp->smoothed_ns});
    }
}

bool tcp_window_repeats_only_acks(const struct tcp *tcp)
{
    return tcp->window.is_on && tcp->owner.on_broken != NULL && tcp->timeouts > 0 &&
           tcp->first != NULL && tcp->first->sequence >= tcp->window.data_end;
}

/* The kernel keeps the sockets of an ended process until they have sent their data. They accept
 * acknowledgements and a FIN. A reset would keep the rest of the data from the reader. */
bool tcp_window_is_for_orphan(const struct tcp *tcp, const struct packet *packet)
{
    return tcp->window.is_on && tcp->owner.on_broken != NULL &&
           packet->connection == tcp->connection && segments_of(tcp, packet) == 0 &&
           (packet->sequence >= tcp->window.data_end || tcp_is_peer_sending(tcp));
}

void tcp_window_rewind(struct tcp *tcp, int64_t ns)
{
    struct tcp_window *window = &tcp->window;
    int64_t *const instants_ns[] = {&tcp->wakeup_ns,
                                    &window->cubic.plateau_ns,
                                    &window->cubic.ack_ns,
                                    &window->before_timeout.plateau_ns,
                                    &window->before_timeout.ack_ns,
                                    &window->timeout_ns,
                                    &window->sent_ns,
                                    &window->acked_ns,
                                    &window->departure_ns};
    for (size_t i = 0; i < ARRAY_COUNT(instants_ns); i++) {
        rewind_instant(instants_ns[i], ns);
    }
}

/* -------------------------------------------------------------------------------- for the owner */

void tcp_window_begin(struct tcp *tcp, const struct tcp_window_options *options)
{
    ASSERT(tcp->is_private && !tcp->window.is_on && options->segment_bytes > 0);
    const int64_t now_ns = world_now(tcp->world);
    tcp_settle(tcp);
    if (tcp->smoothed_ns == 0) {
        tcp_measure(tcp, options->round_trip_ns);
    }
    tcp->window = (struct tcp_window){.is_on = true,
                                      .options = *options,
                                      .timeout_ns = INT64_MAX,
                                      .sent_ns = now_ns,
                                      .acked_ns = now_ns,
                                      .departure_ns = now_ns};
    cubic_init(&tcp->window.cubic);
}

struct tcp_status tcp_status(struct tcp *tcp)
{
    struct tcp_window *window = &tcp->window;
    ASSERT(window->is_on);
    const int64_t now_ns = world_now(tcp->world);
    const uint32_t segment_bytes = window->options.segment_bytes;
    tcp_settle(tcp);
    if (window->options.restarts_after_idle && window->in_flight == 0 &&
        window->cubic.window > CUBIC_WINDOW_INITIAL) {
        const int64_t timeout_ns = tcp_timeout_ns(tcp);
        const int64_t timeouts = (now_ns - window->sent_ns) / timeout_ns;
        cubic_on_idle(&window->cubic, timeouts);
        window->sent_ns += timeouts * timeout_ns;
    }
    const int64_t burst_bytes =
        min_i64(net_undisturbed_bytes(tcp->net, tcp->way, BURST_NS), BURST_BYTES_MAX);
    const uint32_t burst = max_u32((uint32_t)burst_bytes / segment_bytes, 1);
    return (struct tcp_status){.room = window->unsent != NULL ? 0 : min_u32(room_of(tcp), burst),
                               .burst = min_u32(burst, (window->cubic.window + 1) / 2),
                               .window = window->cubic.window,
                               .acked_bytes = window->acked_bytes,
                               .acked_ago_ns = now_ns - window->acked_ns,
                               .round_trip_ns = tcp->smoothed_ns};
}

uint64_t tcp_sent_count(const struct tcp *tcp)
{
    return tcp->sent;
}

uint64_t tcp_acknowledged_count(struct tcp *tcp)
{
    tcp_settle(tcp);
    return tcp->first != NULL ? tcp->first->sequence : tcp->sent;
}

/* Data does not inherit the backoff of acknowledgements. */
void tcp_announce_data(struct tcp *tcp)
{
    tcp_settle(tcp);
    if (tcp_window_repeats_only_acks(tcp)) {
        tcp->timeouts = 0;
        tcp->timer_since_ns = tcp->progress_ns = world_now(tcp->world);
        tcp_transmit(tcp, tcp->first);
    }
    tcp->window.data_end = tcp->sent + 1;
}

void tcp_give_up_after(struct tcp *tcp, int64_t retransmitting_ns)
{
    ASSERT(tcp->is_private && retransmitting_ns >= 0);
    tcp->give_up_ns = retransmitting_ns;
}

void tcp_set_watch(struct tcp *tcp, struct tcp_watch watch)
{
    ASSERT(tcp->is_private);
    tcp->watch = watch;
}

bool tcp_is_stalled(const struct tcp *tcp)
{
    return tcp->is_stalled;
}

void tcp_await(struct tcp *tcp)
{
    ASSERT(tcp->window.is_on);
    tcp->window.is_awaited = true;
    await_room(tcp);
}
