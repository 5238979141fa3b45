/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP retransmission. A connection keeps sent messages, in order, until they are acknowledged.
 * Acknowledgements are not events: on arrival, a message records when the sender will see its
 * acknowledgement (`acked_ns`), and the sender checks that the next time it acts. Each direction
 * has one timer, set for the oldest message. The timer is moved when it fires, not on each
 * acknowledgement.
 *
 *     the timer expires     -> retransmit the oldest message; all others wait
 *     that is acknowledged  -> send every message that has not arrived
 *     a message is missing, and three later ones have arrived
 *                           -> retransmit it immediately; a second loss is left to the timer
 *
 * Retransmission timeout: RFC 6298 with the limits of Linux (net/ipv4/tcp_input.c:
 * tcp_rtt_estimator, tcp_set_rto; tcp_timer.c: retransmits_timed_out): SRTT + max(4 RTTVAR, 200
 * ms), at most 120 s. Every acknowledged message, even a retransmitted one (RFC 7323: timestamps),
 * is an RTT sample and resets the backoff. The first retransmission is a loss probe and does not
 * double the timeout (RFC 8985: 7.2, as small messages wait while one is in flight). After that,
 * each timeout doubles the next. The connection is aborted at the first timeout that comes 924.6 s
 * after the first retransmission: tcp_retries2 = 15.
 *
 * The first message opens the connection, and all others wait for it. It is retransmitted after 1,
 * 1, 1, 1, 1, 2, 4, ... s and abandoned after ten retries: tcp_syn_linear_timeouts = 4 (Linux 6.5)
 * and tcp_syn_retries = 6.
 *
 * Linux timers count ticks, and longer timers fire later, by up to 1/8 of their duration
 * (kernel/time/timer.c: calc_wheel_index, with Debian's 250 ticks per second). Each host has its
 * own tick clock.
 *
 * Fast retransmit follows RFC 5681. Holes are filled one by one, as in RFC 6675.
 *
 * Acknowledgements are subject to the loss and faults of the return path. They are cumulative, so
 * only a partition of the return path stalls a connection.
 *
 * Each request or response has its own connection, which is kept for the next one: its round-trip
 * time is already known, and no message queues behind it. It is retransmitted until it arrives, or
 * until the caller gives up and closes the connection.
 *
 * The connections of built-in models have no windows, slow start or receive buffer (`bandwidth`
 * limits the throughput of a link), no delayed acknowledgements, and no round trip for a successful
 * handshake. Those of programs have a congestion window, and detect losses in tcp_window.c. */
#include "sim/core/tcp.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/core/rewind.h"
#include "sim/core/tcp_state.h"

#define TIMEOUT_FIRST_NS (1 * NS_PER_S)
#define VARIATION_NS_MIN (200 * NS_PER_MS)
#define TIMEOUT_NS_MAX   (120 * NS_PER_S)
#define DOUBLINGS_MAX    9 /* from the shortest timeout to the longest */
#define LINEAR_TIMEOUTS  4 /* connection timeouts before they start to double */
#define MAKE_RETRIES     (6 + LINEAR_TIMEOUTS)
#define TICK_NS          (4 * NS_PER_MS)
#define WHEEL_SLOTS      64 /* slots per timer level; the next level is 8 times as coarse */
#define WHEEL_SHIFT      3
#define WHEEL_NS         (512 * TICK_NS) /* slot width of the coarsest level in use */

/* ------------------------------------------------------------------------------------ the timer */

static int64_t ticks_of(int64_t time_ns)
{
    return (time_ns + TICK_NS - 1) / TICK_NS;
}

int64_t tcp_timeout_ns(const struct tcp *tcp)
{
    const int64_t spread = 4 * tcp->variation_ns;
    return tcp->smoothed_ns + (spread > VARIATION_NS_MIN ? spread : VARIATION_NS_MIN);
}

/* Returns the timeout in ticks after `timeouts` consecutive timeouts. */
static int64_t timeout_of(const struct tcp *tcp, uint32_t timeouts)
{
    int64_t timeout_ns = TIMEOUT_FIRST_NS;
    uint32_t plain = LINEAR_TIMEOUTS;
    if (tcp->smoothed_ns > 0) {
        const int64_t probe = 2 * tcp->smoothed_ns + VARIATION_NS_MIN;
        timeout_ns = tcp_timeout_ns(tcp);
        timeout_ns = timeouts == 0 && probe < timeout_ns ? probe : timeout_ns;
        plain = 1;
    }
    const int64_t most = ticks_of(TIMEOUT_NS_MAX);
    int64_t ticks = ticks_of(timeout_ns);
    for (uint32_t i = plain; i < timeouts && ticks < most; i++) {
        ticks *= 2;
    }
    return ticks < most ? ticks : most;
}

/* Returns when Linux fires a timer that was set at `since_ns`. */
static int64_t end_of_timeout(const struct tcp *tcp, int64_t since_ns, uint32_t timeouts)
{
    const int64_t ticks = timeout_of(tcp, timeouts);
    uint32_t shift = 0;
    while (ticks >= (int64_t)(WHEEL_SLOTS - 1) << shift) {
        shift += WHEEL_SHIFT;
    }
    const int64_t end = (since_ns + tcp->ticking_ns) / TICK_NS + ticks;
    return (((end >> shift) + 1) << shift) * TICK_NS - tcp->ticking_ns;
}

void tcp_measure(struct tcp *tcp, int64_t round_trip_ns)
{
    const int64_t measured = round_trip_ns > 0 ? round_trip_ns : 1;
    if (tcp->smoothed_ns == 0) {
        tcp->smoothed_ns = measured;
        tcp->variation_ns = measured / 2;
        return;
    }
    const int64_t error = measured - tcp->smoothed_ns;
    tcp->variation_ns += ((error < 0 ? -error : error) - tcp->variation_ns) / 4;
    tcp->smoothed_ns += error / 8;
}

void tcp_push(struct tcp *tcp, void (*fire)(void *context, struct sched_event *event),
              int64_t at_ns, const struct sched_event *content)
{
    struct sched_event *event = sched_push(&tcp->world->sched, at_ns, NULL);
    event->fire = fire;
    event->context = tcp;
    event->kind = content->kind;
    for (uint32_t i = 0; i < 4; i++) {
        event->words[i] = content->words[i];
    }
}

static struct packet *packet_at(uint64_t word)
{
    return (struct packet *)(uintptr_t)word;
}

/* ---------------------------------------------------------------------------- the sender's side */

void tcp_settle(struct tcp *tcp)
{
    const int64_t now = world_now(tcp->world);
    while (tcp->first != NULL && tcp->first->acked_ns <= now) {
        struct packet *packet = tcp->first;
        tcp_measure(tcp, packet->acked_ns - packet->sent_ns);
        if (tcp->window.is_on) {
            tcp_window_on_ack(tcp, packet);
        }
        tcp->timer_since_ns = packet->acked_ns;
        tcp->progress_ns = packet->acked_ns;
        tcp->timeouts = 0;
        tcp->resent_since_ns = 0;
        tcp->unexamined = tcp->unexamined == packet ? packet->next : tcp->unexamined;
        tcp->first = packet->next;
        packet->next = NULL;
        packet_unref(tcp->net, packet);
    }
    if (tcp->first == NULL) {
        tcp->last = NULL;
    }
}

void tcp_forget(struct tcp *tcp)
{
    while (tcp->first != NULL) {
        struct packet *packet = tcp->first;
        tcp->first = packet->next;
        packet->next = NULL;
        packet_unref(tcp->net, packet);
    }
    tcp->last = NULL;
    tcp->unheard = NULL;
    tcp->unexamined = NULL;
    tcp->connection++;
    tcp->sent = 0;
    tcp->smoothed_ns = 0;
    tcp->timeouts = 0;
    tcp->resent_since_ns = 0;
    tcp->is_stalled = false;
    tcp->is_broken = false;
    tcp->window.is_on = false;
}

void tcp_break_off(struct tcp *tcp, enum sq_status how)
{
    const bool was_used = tcp->sent > 0; /* an unused connection breaks unnoticed */
    tcp_forget(tcp);
    if (tcp->is_private) {
        const struct tcp_owner owner = tcp->owner;
        if (owner.on_broken != NULL) {
            owner.on_broken(&owner, how);
        }
        return;
    }
    tcp->is_broken = was_used && !net_tell_broken(tcp->net, tcp->way, how);
}

static void on_arrival(void *context, struct sched_event *event);

void tcp_transmit(struct tcp *tcp, struct packet *packet)
{
    const int64_t arrival_ns = net_carry(tcp->net, tcp->link, packet, true);
    packet->transmission = ++tcp->transmissions;
    if (tcp->window.is_on) {
        tcp_window_on_transmit(tcp, packet, arrival_ns < 0);
    }
    if (arrival_ns >= 0) {
        packet->references++;
        tcp->in_flight++;
        tcp_push(tcp, on_arrival, arrival_ns,
                 &(struct sched_event){.kind = TRACE_DELIVER,
                                       .words = {packet->to, (uint64_t)(uintptr_t)packet,
                                                 (uint64_t)world_now(tcp->world),
                                                 packet->transmission}});
    }
}

static void on_timer(void *context, struct sched_event *event);

static void start_timer(struct tcp *tcp, int64_t at_ns)
{
    tcp->timer_at_ns = at_ns;
    struct sched_event *event = sched_push(&tcp->world->sched, at_ns, &tcp->timer);
    event->fire = on_timer;
    event->context = tcp;
    event->kind = TRACE_RESEND;
    event->words[0] = tcp->way.to;
}

/* Arms the timer. An existing timer may be late, if it was set for an earlier connection or a
 * doubled timeout. */
static void keep_timer(struct tcp *tcp)
{
    const int64_t now = world_now(tcp->world);
    const int64_t end_ns = end_of_timeout(tcp, tcp->timer_since_ns, tcp->timeouts);
    const int64_t due_ns = end_ns > now ? end_ns : now;
    if (tcp->timer == 0) {
        start_timer(tcp, due_ns);
    } else if (due_ns < tcp->timer_at_ns) {
        tcp->timer_at_ns = due_ns;
        sched_rearm(&tcp->world->sched, tcp->timer, due_ns);
    }
}

/* Returns true if the connection must be aborted after this timeout. */
static bool is_hopeless(struct tcp *tcp)
{
    const int64_t now = world_now(tcp->world);
    if (tcp->give_up_ns == 0) {
        return true;
    }
    if (tcp->smoothed_ns == 0) {
        return tcp->timeouts == MAKE_RETRIES;
    }
    if (tcp->timeouts == 1) {
        tcp->resent_since_ns = now;
    }
    return tcp->timeouts > 1 && now - tcp->resent_since_ns >= tcp->give_up_ns;
}

static void on_timer(void *context, struct sched_event *)
{
    struct tcp *tcp = context;
    const int64_t now = world_now(tcp->world);
    tcp->timer = 0;
    tcp_settle(tcp);
    if (tcp->first == NULL) {
        return;
    }
    const bool is_heard = tcp->first->acked_ns != INT64_MAX; /* the acknowledgement is on its way */
    const int64_t due_ns =
        is_heard ? tcp->first->acked_ns : end_of_timeout(tcp, tcp->timer_since_ns, tcp->timeouts);
    if (due_ns > now) {
        start_timer(tcp, due_ns);
        return;
    }
    net_note_stall(tcp->net, tcp->way, tcp->progress_ns);
    if (is_hopeless(tcp) && !tcp_window_repeats_only_acks(tcp)) {
        tcp_break_off(tcp, SQ_E_TIMEOUT);
        return;
    }
    tcp->timeouts++;
    tcp->is_stalled = true;
    tcp->timer_since_ns = now;
    keep_timer(tcp);
    if (tcp->window.is_on) {
        tcp_window_on_timeout(tcp);
    }
    world_trace(tcp->world, TRACE_RESEND, tcp->way.from, tcp->way.to, tcp->first->sequence);
    tcp_transmit(tcp, tcp->first);
}

/* Retransmits the missing messages before `until`. Each message is examined once, so a second loss
 * is left to the timer, and a gap costs no scan of the backlog. */
static void send_missing(struct tcp *tcp, uint64_t until)
{
    while (tcp->unexamined != NULL && tcp->unexamined->sequence < until) {
        struct packet *packet = tcp->unexamined;
        tcp->unexamined = packet->next;
        if (!packet->has_arrived) {
            tcp->timer_since_ns =
                packet == tcp->first ? world_now(tcp->world) : tcp->timer_since_ns;
            world_trace(tcp->world, TRACE_RESEND, tcp->way.from, tcp->way.to, packet->sequence);
            tcp_transmit(tcp, packet);
        }
    }
}

/* The sender learns that messages before words[2] are missing. */
static void on_gap(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    tcp_settle(tcp);
    if (tcp->connection == event->words[1] && !tcp->is_stalled) {
        send_missing(tcp, event->words[2]);
    }
}

/* The timer's retransmission was acknowledged, so the remaining messages are sent. */
static void on_relief(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    tcp_settle(tcp);
    if (tcp->connection != event->words[1] || !tcp->is_stalled) {
        return;
    }
    tcp->is_stalled = false;
    if (tcp->window.is_on) {
        if (tcp->first != NULL) {
            keep_timer(tcp);
        }
        tcp_window_resume(tcp);
        return;
    }
    tcp->unexamined = tcp->first; /* allows another fast retransmit */
    tcp->gaps = 0;
    tcp->latest[0] = tcp->expected; /* the next transmissions are in order */
    for (struct packet *packet = tcp->first; packet != NULL; packet = packet->next) {
        if (!packet->has_arrived) {
            tcp_transmit(tcp, packet);
        }
    }
    if (tcp->first != NULL) {
        keep_timer(tcp);
    }
}

static bool send_message(struct tcp *tcp, struct packet *packet)
{
    const int64_t now = world_now(tcp->world);
    if (tcp->is_broken) {
        tcp->is_broken = false;
        packet_unref(tcp->net, packet);
        return false;
    }
    tcp_settle(tcp);
    packet->connection = tcp->connection;
    packet->sequence = tcp->sent++;
    packet->acked_ns = INT64_MAX;
    packet->has_arrived = false;
    packet->is_in_flight = false;
    packet->transmission = 0;
    if (tcp->first == NULL) {
        tcp->first = packet;
        tcp->timer_since_ns = now;
        tcp->progress_ns = now;
    } else {
        tcp->last->next = packet;
        tcp->is_stalled |= tcp->smoothed_ns == 0 && !tcp->first->has_arrived;
    }
    tcp->last = packet;
    tcp->unheard = tcp->unheard == NULL ? packet : tcp->unheard;
    tcp->unexamined = tcp->unexamined == NULL ? packet : tcp->unexamined;
    keep_timer(tcp);
    if (tcp->window.is_on) {
        tcp_window_send(tcp, packet);
    } else if (!tcp->is_stalled) {
        tcp_transmit(tcp, packet);
    }
    return true;
}

/* -------------------------------------------------------------------------- the receiver's side */

/* Notifies the caller that its pending requests will get no response. */
static void tell_caller(struct tcp *tcp)
{
    struct packet *packet = packet_new(tcp->net, 0);
    packet->kind = PACKET_HANG_UP;
    packet->from = tcp->way.to;
    packet->to = tcp->way.from;
    packet->sent_ns = world_now(tcp->world);
    net_hand_over(tcp->net, packet);
}

/* The sender learns that the connection is closed. */
static void on_closed(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    const bool is_death = event->words[2] != 0;
    if (tcp->connection == event->words[1]) {
        tcp_break_off(tcp, SQ_E_REFUSED);
    }
    if (is_death && tcp->has_called) {
        tell_caller(tcp);
    }
}

static struct net_way back(const struct tcp *tcp)
{
    return (struct net_way){.from = tcp->way.to, .to = tcp->way.from};
}

static void close_connection(struct tcp *tcp, const struct flow *flow, uint32_t connection,
                             bool is_death)
{
    const int64_t at_ns = net_carry_signal(tcp->net, tcp->link, back(tcp), flow, &tcp->chance);
    if (at_ns >= 0) {
        tcp_push(tcp, on_closed, at_ns,
                 &(struct sched_event){.kind = TRACE_RESEND,
                                       .words = {tcp->way.from, connection, is_death}});
    }
}

/* Acknowledges all messages before the expected one. Reports a gap if three later messages have
 * arrived. */
static void acknowledge(struct tcp *tcp, const struct flow *flow, uint64_t transmission)
{
    const int64_t at_ns = tcp->connection == tcp->hearing
                              ? net_carry_signal(tcp->net, tcp->link, back(tcp), flow, &tcp->chance)
                              : -1;
    if (at_ns < 0) {
        return;
    }
    tcp->last_ack_ns = at_ns > tcp->last_ack_ns ? at_ns : tcp->last_ack_ns;
    bool is_news = false;
    while (tcp->unheard != NULL && tcp->unheard->sequence < tcp->expected) {
        tcp->unheard->acked_ns = tcp->last_ack_ns;
        tcp->unheard = tcp->unheard->next;
        is_news = true;
    }
    const struct sched_event content = {
        .kind = TRACE_RESEND,
        .words = {tcp->way.from, tcp->connection, tcp->latest[LATER_ONES - 1]}};
    if (tcp->is_stalled && is_news) {
        tcp_push(tcp, on_relief, tcp->last_ack_ns, &content);
    } else if (tcp->window.is_on) {
        tcp_window_on_answer(tcp, transmission);
    } else if (tcp->gaps >> (LATER_ONES - 1) != 0) {
        tcp->gaps &= (1U << (LATER_ONES - 1)) - 1;
        tcp_push(tcp, on_gap, tcp->last_ack_ns, &content);
    }
}

/* Records the order of first transmissions, and whether this one follows a gap. */
static void note_order(struct tcp *tcp, uint64_t sequence)
{
    if (sequence < tcp->latest[0]) {
        return;
    }
    tcp->gaps = tcp->gaps << 1 | (sequence > tcp->latest[0] ? 1 : 0);
    for (uint32_t i = LATER_ONES - 1; i > 0; i--) {
        tcp->latest[i] = tcp->latest[i - 1];
    }
    tcp->latest[0] = sequence + 1;
}

/* Delivers the expected message and the messages that waited for it. */
static void hand_over(struct tcp *tcp, struct packet *packet, uint64_t transmission)
{
    const struct packet *end = packet;
    tcp->expected++;
    while (tcp->early > 0 && end->next != NULL && end->next->has_arrived) {
        end = end->next;
        tcp->expected++;
        tcp->early--;
    }
    const uint64_t until = tcp->expected;
    acknowledge(tcp, &packet->flow, transmission);
    while (packet != NULL) {
        /* The connection may end while the process handles a message. */
        struct packet *next = packet->sequence + 1 < until ? packet->next : NULL;
        if (next != NULL) {
            next->references++;
        }
        net_hand_over(tcp->net, packet);
        packet = next;
    }
}

static void on_arrival(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    struct packet *packet = packet_at(event->words[1]);
    const enum net_port port = net_port_of(tcp->net, packet);
    tcp->in_flight--;
    const bool is_taken =
        port == NET_PORT_OPEN || (port == NET_PORT_CLOSED && tcp_window_is_for_orphan(tcp, packet));
    if (!is_taken || packet->connection <= tcp->dead) {
        if (port != NET_PORT_OFF) {
            tcp->dead = packet->connection > tcp->dead ? packet->connection : tcp->dead;
            close_connection(tcp, &packet->flow, packet->connection, false);
        }
        trace_about(&tcp->world->trace, packet);
        world_trace(tcp->world, TRACE_DROP, packet->to, packet->from, port == NET_PORT_OFF ? 4 : 3);
        packet_unref(tcp->net, packet);
        return;
    }
    if (packet->connection != tcp->hearing) {
        tcp->hearing = packet->connection;
        tcp->expected = 0;
        tcp->early = 0;
        tcp->latest[0] = 0;
        tcp->gaps = 0;
    }
    if (packet->has_arrived) { /* a duplicate, because its acknowledgement was lost or late */
        acknowledge(tcp, &packet->flow, event->words[3]);
        packet_unref(tcp->net, packet);
        return;
    }
    packet->has_arrived = true;
    packet->sent_ns = (int64_t)event->words[2];
    note_order(tcp, packet->sequence);
    if (packet->sequence == tcp->expected) {
        hand_over(tcp, packet, event->words[3]);
        return;
    }
    tcp->early++;
    acknowledge(tcp, &packet->flow, event->words[3]);
    packet_unref(tcp->net, packet);
}

/* ----------------------------------------------------------------------- requests and responses */

static void send_call(struct tcp *tcp, struct packet *packet);

static void on_call_timer(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    struct packet *packet = packet_at(event->words[1]);
    const int64_t now = world_now(tcp->world);
    packet->acked_ns = packet->sequence == 1 ? now : packet->acked_ns; /* first retransmission */
    const bool is_given_up =
        now >= packet->deadline_ns || now - packet->acked_ns >= tcp->give_up_ns;
    if (packet->connection != tcp->connection || is_given_up) {
        trace_about(&tcp->world->trace, packet);
        world_trace(tcp->world, TRACE_DROP, packet->from, packet->to, 6);
        packet_unref(tcp->net, packet);
        return;
    }
    send_call(tcp, packet);
}

/* Retransmits a lost packet when its timer expires. `sequence` counts the retransmissions. */
static void wait_for_timer(struct tcp *tcp, struct packet *packet)
{
    const int64_t now = world_now(tcp->world);
    const int64_t at_ns = end_of_timeout(tcp, packet->sent_ns, (uint32_t)packet->sequence);
    packet->sequence++;
    tcp_push(tcp, on_call_timer, at_ns > now ? at_ns : now,
             &(struct sched_event){.kind = TRACE_RESEND,
                                   .words = {packet->to, (uint64_t)(uintptr_t)packet}});
}

static void on_call(void *context, struct sched_event *event)
{
    struct tcp *tcp = context;
    struct packet *packet = packet_at(event->words[1]);
    if (packet->connection <= tcp->cut) {
        trace_about(&tcp->world->trace, packet);
        world_trace(tcp->world, TRACE_DROP, packet->to, packet->from, 3);
        packet_unref(tcp->net, packet);
        return;
    }
    if (net_port_of(tcp->net, packet) == NET_PORT_OFF) {
        wait_for_timer(tcp, packet);
        return;
    }
    tcp->transit_ns = world_now(tcp->world) - packet->sent_ns;
    tcp_measure(tcp, 2 * tcp->transit_ns);
    net_hand_over(tcp->net, packet);
}

static void send_call(struct tcp *tcp, struct packet *packet)
{
    packet->sent_ns = world_now(tcp->world);
    const int64_t arrival_ns = net_carry(tcp->net, tcp->link, packet, false);
    if (arrival_ns < 0) {
        wait_for_timer(tcp, packet);
        return;
    }
    tcp_push(tcp, on_call, arrival_ns,
             &(struct sched_event){.kind = TRACE_DELIVER,
                                   .words = {packet->to, (uint64_t)(uintptr_t)packet}});
}

/* ----------------------------------------------------------------------------------------- both */

/* Returns the total time of `retries` timeouts, starting with the shortest (tcp_timer.c,
 * tcp_model_timeout). */
static int64_t time_of_retries(uint32_t retries)
{
    const uint32_t doublings = retries < DOUBLINGS_MAX ? retries : DOUBLINGS_MAX;
    return ((INT64_C(2) << doublings) - 1) * VARIATION_NS_MIN +
           (int64_t)(retries - doublings) * TIMEOUT_NS_MAX;
}

struct tcp *tcp_new(struct net *net, struct net_way way, struct link *link, uint32_t retries)
{
    struct world *world = net_world(net);
    struct tcp *tcp = arena_alloc(&world->arena, sizeof(*tcp));
    *tcp = (struct tcp){.net = net,
                        .world = world,
                        .link = link,
                        .way = way,
                        .connection = 1,
                        .give_up_ns = time_of_retries(retries)};
    const uint64_t name = hash_mix(hash_mix(hash_text("tcp"), way.from), way.to);
    tcp->chance = rng_keyed(world->seed, name, 0, hash_text("acknowledgement"));
    struct rng ticks = rng_keyed(world->seed, way.from, 0, hash_text("ticks"));
    tcp->ticking_ns = (int64_t)rng_below(&ticks, WHEEL_NS);
    return tcp;
}

bool tcp_send(struct tcp *tcp, struct packet *packet)
{
    if (packet->kind == PACKET_MESSAGE) {
        return send_message(tcp, packet);
    }
    tcp->has_called |= packet->kind == PACKET_REQUEST;
    packet->connection = tcp->connection;
    packet->sequence = 0;
    packet->acked_ns = 0;
    send_call(tcp, packet);
    return true;
}

void tcp_end(struct tcp *tcp)
{
    tcp_forget(tcp);
    tcp->has_called = false;
}

void tcp_renew_chance(struct tcp *tcp, uint64_t chance)
{
    for (; tcp != NULL; tcp = tcp->sibling) {
        rng_renew(&tcp->chance, chance);
    }
}

void tcp_rewind(struct tcp *tcp, int64_t ns)
{
    for (; tcp != NULL; tcp = tcp->sibling) {
        tcp->ticking_ns += ns;
        rewind_instant(&tcp->timer_since_ns, ns);
        rewind_instant(&tcp->progress_ns, ns);
        rewind_instant(&tcp->resent_since_ns, ns);
        rewind_instant(&tcp->timer_at_ns, ns);
        rewind_instant(&tcp->last_ack_ns, ns);
        tcp_window_rewind(tcp, ns);
        for (struct packet *packet = tcp->first; packet != NULL; packet = packet->next) {
            rewind_instant(&packet->acked_ns, ns);
            packet->sent_ns -= packet->has_arrived ? ns : 0;
        }
    }
}

void tcp_rewind_event(struct sched_event *event, int64_t ns)
{
    if (event->fire == on_arrival) {
        event->words[2] -= (uint64_t)ns;
    }
}

void tcp_hurry(struct tcp *tcp)
{
    for (; tcp != NULL; tcp = tcp->sibling) {
        tcp_settle(tcp);
        if (tcp->first != NULL) {
            net_note_stall(tcp->net, tcp->way, tcp->progress_ns);
            tcp->timeouts = 0;
            tcp->timer_since_ns = world_now(tcp->world);
            keep_timer(tcp);
        }
    }
}

void tcp_hang_up(struct tcp *tcp, bool is_silent)
{
    tcp->dead = tcp->connection;
    if (!is_silent) {
        close_connection(tcp, &tcp->owner.flow, tcp->connection, true);
    }
}

bool tcp_is_open(const struct tcp *tcp)
{
    return tcp->sent > 0 || tcp->has_called;
}

int64_t tcp_transit_ns(const struct tcp *tcp)
{
    return tcp->transit_ns;
}

void tcp_cut(struct tcp *tcp)
{
    tcp->dead = tcp->connection;
    tcp->cut = tcp->connection;
}

void tcp_reset(struct tcp *tcp)
{
    ASSERT(tcp != NULL && !tcp->is_private);
    tcp_cut(tcp);
    tcp_break_off(tcp, SQ_E_REFUSED);
    if (tcp->has_called) {
        tell_caller(tcp);
    }
}

void tcp_set_retries(struct tcp *tcp, uint32_t retries)
{
    ASSERT(tcp->is_private);
    tcp->give_up_ns = time_of_retries(retries);
}
