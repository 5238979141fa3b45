/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Ends the open connections between endpoints, when a node dies or a fault resets them. */
#include "sim/core/net.h"

#include "sim/core/tcp.h"
#include "sim/spec/service.h"

void net_hang_up(struct net *net, sq_node node, bool has_power)
{
    for (endpoint other = 0; other < net_endpoint_count(net); other++) {
        struct tcp *own = net_tcp_used(net, node, other);
        struct tcp *peer = net_tcp_used(net, other, node);
        if (own != NULL) {
            tcp_end(own);
        }
        if (own != NULL && !has_power) {
            tcp_end_private(own);
        }
        if (peer != NULL) {
            tcp_hang_up(peer, !has_power);
        }
    }
}

bool net_is_connected(const struct net *net, endpoint one, endpoint other)
{
    const struct tcp *there = net_tcp_used(net, one, other);
    const struct tcp *back = net_tcp_used(net, other, one);
    return (there != NULL && tcp_is_open(there)) || (back != NULL && tcp_is_open(back));
}

void net_break(struct net *net, sq_node one, sq_node other)
{
    struct tcp *const ways[] = {net_tcp_used(net, one, other), net_tcp_used(net, other, one)};
    for (uint32_t i = 0; i < 2; i++) {
        if (ways[i] != NULL) {
            tcp_reset(ways[i]);
        }
    }
}

/* Without a chooser, it hurries the connections instead of resetting them. */
static void disturb_private(struct net *net, struct net_way way, const struct net_chooser *chooser)
{
    const struct run_spec *spec = net_world(net)->spec;
    const bool has_pods = spec_services_of(spec) != NULL;
    const struct net_way first = has_pods ? (struct net_way){0, 0} : way;
    const uint32_t count = has_pods && way.from != way.to ? net_endpoint_count(net) : 1;
    for (endpoint from = first.from; from < first.from + count; from++) {
        for (endpoint to = first.to; spec_link_end(spec, from) == way.from && to < first.to + count;
             to++) {
            if (spec_link_end(spec, to) != way.to) {
                continue;
            }
            struct tcp *there = net_tcp_used(net, from, to);
            struct tcp *back = net_tcp_used(net, to, from);
            if (chooser != NULL) {
                tcp_reset_private(there, back, *chooser);
            } else {
                tcp_hurry_private(there);
                tcp_hurry_private(back);
            }
        }
    }
}

void net_break_private(struct net *net, struct net_way way, struct net_chooser chooser)
{
    disturb_private(net, way, &chooser);
}

void net_hurry_private(struct net *net, struct net_way way)
{
    disturb_private(net, way, NULL);
}
