/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Services for all parts of a simulation: tracing, node lifecycle events and step counting. A
 * livelock in which virtual time does not advance (fibers that wake each other, a zero timer) ends
 * the run. */
#include "sim/core/world.h"

#include "sim/core/net.h"
#include "sim/host/node.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/work.h"

void world_spin(struct world *world, const struct sq_env *node)
{
    if (world->is_spinning) {
        return;
    }
    const struct sq_observer *observer = world->observer;
    const char *name = node != NULL ? node->name : "the simulation";
    const char *text =
        arena_printf(&world->arena, "%s ran for %llu steps without advancing virtual time", name,
                     (unsigned long long)world->steps_max);
    world->is_spinning = true;
    world->stop_asked = true;
    if (observer->on_always != NULL) {
        observer->on_always(observer->context, node != NULL ? node->self : SQ_NODE_NONE,
                            world_now(world), world_event(world), "engine.time-advances", text);
    }
}

void world_life(struct world *world, const struct sq_env *node, enum sq_life what)
{
    world_trace(world, TRACE_LIFE, node->self, what, node->incarnation);
    dns_zone_update(world->dns, node->self);
    if (what == SQ_LIFE_BOOT) {
        work_add(&world->nodes[node->self], WORK_RESTARTS, &world->nodes[node->self], 1);
    }
    if (world->observer->on_life != NULL) {
        const bool is_loss = what == SQ_LIFE_CRASH || what == SQ_LIFE_POWER || what == SQ_LIFE_WIPE;
        struct sq_life_event life = {.time = world_now(world),
                                     .event = world_event(world),
                                     .node = node->self,
                                     .incarnation = node->incarnation,
                                     .what = what,
                                     .is_isolated =
                                         is_loss && !net_has_peer(world->net, node->self),
                                     .is_spontaneous = world->nodes[node->self].is_dying,
                                     .is_closing = world->is_auditing};
        world->observer->on_life(world->observer->context, &life);
    }
}

void world_probe(const struct world *world, sq_node node, const char *name)
{
    const struct sq_observer *observer = world->observer;
    if (observer->on_sometimes != NULL) {
        observer->on_sometimes(observer->context, node, world_now(world), name);
    }
}
