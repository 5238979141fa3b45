/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The private connections of a link. They form a list behind its shared connection, and are reused.
 */
#include "sim/base/base.h"
#include "sim/core/tcp_state.h"

static bool is_claimed(const struct tcp *tcp)
{
    return tcp->owner.on_broken != NULL;
}

/* A message in flight prevents reuse. A fault may delay only its port, and it would then arrive
 * among the messages of the next owner. */
static bool is_reusable(struct tcp *tcp)
{
    if (is_claimed(tcp) || tcp->in_flight > 0) {
        return false;
    }
    tcp_settle(tcp);
    return tcp->first == NULL;
}

struct tcp *tcp_claim(struct tcp *shared, const struct tcp_owner *owner)
{
    ASSERT(!shared->is_private);
    struct tcp **at = &shared->sibling;
    while (*at != NULL && !is_reusable(*at)) {
        at = &(*at)->sibling;
    }
    if (*at == NULL) {
        *at = arena_alloc(&shared->world->arena, sizeof(**at));
        **at = (struct tcp){
            .net = shared->net,
            .world = shared->world,
            .link = shared->link,
            .way = shared->way,
            .chance = rng_keyed(rng_u64(&shared->chance), 0, 0, hash_text("acknowledgement")),
            .ticking_ns = shared->ticking_ns,
            .is_private = true};
    }
    tcp_forget(*at);
    (*at)->owner = *owner;
    (*at)->watch = (struct tcp_watch){NULL, NULL};
    (*at)->give_up_ns = shared->give_up_ns;
    return *at;
}

void tcp_release(struct tcp *tcp)
{
    ASSERT(tcp->is_private);
    tcp->owner.on_broken = NULL;
}

/* The first private connection of a link, or NULL. */
static struct tcp *first_private(const struct tcp *shared)
{
    return shared != NULL ? shared->sibling : NULL;
}

static bool has_claimed(const struct tcp *shared, const struct flow *flow)
{
    const struct tcp *tcp = first_private(shared);
    while (tcp != NULL && !(is_claimed(tcp) && flow_is_same(&tcp->owner.flow, flow))) {
        tcp = tcp->sibling;
    }
    return tcp != NULL;
}

bool tcp_is_peer_sending(const struct tcp *tcp)
{
    const struct flow reply = flow_reply(&tcp->owner.flow);
    const struct net_way way = {.from = tcp->way.to, .to = tcp->way.from};
    const struct tcp *back = first_private(net_tcp(tcp->net, way));
    while (back != NULL && !(back->unheard != NULL && flow_is_same(&back->owner.flow, &reply))) {
        back = back->sibling;
    }
    return back != NULL;
}

/* Includes a direction that its owner has closed, because it may still retransmit. */
static void cut_flow(struct tcp *shared, const struct flow *flow)
{
    for (struct tcp *tcp = first_private(shared); tcp != NULL; tcp = tcp->sibling) {
        if (flow_is_same(&tcp->owner.flow, flow)) {
            tcp_cut(tcp);
        }
    }
}

void tcp_hurry_private(struct tcp *shared)
{
    tcp_hurry(first_private(shared));
}

void tcp_reset_private(struct tcp *there, struct tcp *back, struct net_chooser chooser)
{
    struct tcp *const links[] = {there, back};
    for (uint32_t i = 0; i < 2; i++) {
        for (struct tcp *tcp = first_private(links[i]); tcp != NULL; tcp = tcp->sibling) {
            const struct flow reply = flow_reply(&tcp->owner.flow);
            if (is_claimed(tcp) && (i == 0 || !has_claimed(there, &reply)) &&
                chooser.is_chosen(chooser.context, &tcp->owner.flow)) {
                cut_flow(links[i], &tcp->owner.flow);
                cut_flow(links[1 - i], &reply);
            }
        }
    }
    /* An owner may reconnect as soon as it is notified, and the new connection must survive. */
    for (uint32_t i = 0; i < 2; i++) {
        for (struct tcp *tcp = first_private(links[i]); tcp != NULL; tcp = tcp->sibling) {
            if (tcp->cut == tcp->connection) {
                tcp_break_off(tcp, SQ_E_REFUSED);
            }
        }
    }
}

void tcp_end_private(struct tcp *shared)
{
    for (struct tcp *tcp = shared->sibling; tcp != NULL; tcp = tcp->sibling) {
        tcp_end(tcp);
        tcp_release(tcp);
    }
}

int64_t tcp_waited_ns(struct tcp *tcp)
{
    tcp_settle(tcp);
    const bool waits = tcp->first != NULL && !tcp_window_repeats_only_acks(tcp);
    return waits ? world_now(tcp->world) - tcp->progress_ns : -1;
}
