/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connects the network stack of a model to the network and the scheduler. Each of its connections
 * is a private pair of sim/core/tcp.c, so a stalled connection delays no other one. */
#include "sim/host/program/kernel.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/core/tcp.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/neighbors.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/peer.h"

#include <string.h>

#define CONTACT     "the node contacted another node"
#define STRAY_BYTES 40 /* the headers of IPv4 and TCP */

#define FIRST_PID_MIN   2000
#define FIRST_PID_COUNT 7000
#define FIRST_PID_GAP   500 /* between two boots that do not repeat it */
#define SAME_PID_ONE_IN 4

/* Makes the node current for a callback, and returns the node that was current before. */
static struct node *enter(struct node *node)
{
    struct node *before = node_step_aside();
    node_step_back(node);
    return before;
}

static void wake(struct node *node)
{
    node_post(node, (struct item){.kind = ITEM_POST, .run = node->kernel.ops->wake});
}

void kernel_attach(struct sq_env *env, const struct kernel_ops *ops)
{
    node_of(env)->kernel.ops = ops;
}

int64_t kernel_now(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    return world->startup_ns + world_now(world);
}

int64_t kernel_date(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return clock_realtime(&node->clock, world_now(node->world));
}

int64_t kernel_monotonic(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return clock_monotonic(&node->clock, world_now(node->world));
}

static void on_timer(void *context, struct sched_event *)
{
    struct node *node = CONTAINER_OF(context, struct node, kernel);
    node->kernel.timer = 0;
    if (node->host->is_suspended) {
        kernel_set_timer(&node->env, kernel_now(&node->env) + NS_PER_S);
        return;
    }
    struct node *before = enter(node);
    const bool has_work = node->kernel.ops->on_timer(&node->env);
    node_step_back(before);
    if (has_work) {
        wake(node);
    }
}

void kernel_set_timer(struct sq_env *env, int64_t at_ns)
{
    struct node *node = node_of(env);
    struct kernel *kernel = &node->kernel;
    const int64_t now = world_now(node->world);
    const int64_t wanted_ns = at_ns - node->world->startup_ns;
    const int64_t due_ns = wanted_ns > now ? wanted_ns : now;
    ASSERT(kernel->ops != NULL);
    if (kernel->timer == 0) {
        struct sched_event *event = sched_push(&node->world->sched, due_ns, &kernel->timer);
        event->fire = on_timer;
        event->context = kernel;
        event->kind = TRACE_RESEND;
        event->words[0] = node->index;
        kernel->timer_ns = due_ns;
    } else if (due_ns < kernel->timer_ns) {
        sched_rearm(&node->world->sched, kernel->timer, due_ns);
        kernel->timer_ns = due_ns;
    }
}

void *kernel_alloc(struct sq_env *env, size_t size)
{
    return arena_alloc(&node_of(env)->world->arena, size);
}

void *kernel_memory(struct sq_env *env, size_t size)
{
    struct node *node = node_of(env);
    if (node->kernel.memory == NULL) {
        node->kernel.memory = kernel_alloc(env, size);
    }
    return node->kernel.memory;
}

const void *kernel_memory_of(struct sq_env *env, sq_node node)
{
    const struct world *world = node_of(env)->world;
    ASSERT(node < world->node_count);
    return world->nodes[node].kernel.memory;
}

/* A machine often boots in the same order, so a stale pid file may name the new program itself.
 * It should not name another process: all programs have one user here, so a server would take
 * that process for its running predecessor. */
int32_t kernel_choose_first_pid(struct sq_env *env)
{
    struct node *node = node_of(env);
    struct kernel *kernel = &node->kernel;
    if (node->world->setup_group != NULL) {
        return KERNEL_LOWEST_PID;
    }
    struct rng chance = rng_stream(node->world->seed, env->name, env->incarnation, "first pid");
    if (kernel->first_pid == 0) {
        kernel->first_pid = FIRST_PID_MIN + (int32_t)rng_below(&chance, FIRST_PID_COUNT);
    } else if (rng_below(&chance, SAME_PID_ONE_IN) != 0) {
        const int32_t step =
            FIRST_PID_GAP + (int32_t)rng_below(&chance, FIRST_PID_COUNT - (2 * FIRST_PID_GAP));
        kernel->first_pid =
            FIRST_PID_MIN + ((kernel->first_pid - FIRST_PID_MIN + step) % FIRST_PID_COUNT);
    }
    return kernel->first_pid;
}

static void on_broken(const struct tcp_owner *owner, enum sq_status how)
{
    struct node *node = owner->context;
    if (node->kernel.ops == NULL) {
        return;
    }
    struct node *before = enter(node);
    const bool has_work = node->kernel.ops->on_broken(&node->env, owner->tag, how);
    node_step_back(before);
    if (has_work) {
        wake(node);
    }
}

static void on_progress(const struct tcp_owner *owner)
{
    struct node *node = owner->context;
    if (node->kernel.ops == NULL) {
        return;
    }
    if (node->host->is_suspended) {
        kernel_set_timer(&node->env, kernel_now(&node->env));
        return;
    }
    struct node *before = enter(node);
    const bool has_work = node->kernel.ops->on_progress(&node->env, owner->tag);
    node_step_back(before);
    if (has_work) {
        wake(node);
    }
}

static void on_retransmit(const struct tcp_owner *owner, uint32_t segments)
{
    struct node *node = owner->context;
    if (node->kernel.ops != NULL) {
        node->kernel.ops->on_retransmit(&node->env, segments);
    }
}

struct tcp *kernel_connect(struct sq_env *env, struct kernel_peer to, uint64_t tag)
{
    struct node *node = node_of(env);
    ASSERT(to.node < node->world->node_count);
    ASSERT(to.node != node->index);
    struct tcp *shared = net_tcp(node->world->net, (struct net_way){node->index, to.node});
    const struct tcp_owner owner = {on_broken, on_progress, on_retransmit, node, tag, to.flow};
    return shared == NULL ? NULL : tcp_claim(shared, &owner);
}

static struct packet *packet_to(const struct node *node, struct kernel_peer to,
                                const struct sq_buffer parts[2])
{
    struct packet *packet = packet_new(node->world->net, parts[0].size + parts[1].size);
    packet->from = node->index;
    packet->to = to.node;
    packet->address = to.address;
    packet->flow = to.flow;
    packet->kind = PACKET_MESSAGE;
    packet->slot = NET_SLOT_KERNEL;
    memcpy(packet->data, parts[0].data, parts[0].size);
    if (parts[1].size > 0) {
        memcpy(packet->data + parts[0].size, parts[1].data, parts[1].size);
    }
    return packet;
}

void kernel_send(struct sq_env *env, struct kernel_peer to, struct tcp *tcp,
                 const struct sq_buffer parts[2])
{
    struct node *node = node_of(env);
    struct tcp *used = tcp != NULL ? tcp : kernel_connect(env, to, 0);
    struct packet *packet = packet_to(node, to, parts);
    first_boot_decline(env, CONTACT);
    lifecycle_on_contact(env);
    if (used == NULL) {
        net_send(node->world->net, packet);
        return;
    }
    net_send_over(node->world->net, used, packet);
    if (tcp == NULL) {
        kernel_abort(used);
    }
}

void kernel_send_datagram(struct sq_env *env, struct kernel_peer to,
                          const struct sq_buffer parts[2])
{
    struct node *node = node_of(env);
    first_boot_decline(env, CONTACT);
    lifecycle_on_contact(env);
    if (to.flow.protocol != FLOW_ARP && arp_is_virtual(node->world, to.flow.destination_address)) {
        to.node = arp_resolve(env, to.flow.destination_address);
        if (to.node == SQ_NODE_NONE) {
            arp_enqueue(node, packet_to(node, to, parts));
        }
    }
    if (to.node != SQ_NODE_NONE) {
        ASSERT(to.node < node->world->node_count);
        net_send_datagram(node->world->net, packet_to(node, to, parts));
    }
}

void kernel_send_stray(struct sq_env *env, sq_node receiver, const struct flow *flow)
{
    const struct node *node = node_of(env);
    const uint8_t message[STRAY_BYTES] = {KERNEL_STRAY};
    net_send_datagram(node->world->net,
                      packet_to(node, (struct kernel_peer){.node = receiver, .flow = *flow},
                                (const struct sq_buffer[]){{message, sizeof(message)}, {NULL, 0}}));
}

struct flow kernel_reply_flow(struct sq_env *env)
{
    return node_of(env)->kernel.reply_flow;
}

void kernel_return_datagram(struct sq_env *env, sq_node sender, struct sq_buffer message)
{
    const uint8_t *bytes = message.data;
    const uint8_t kind = KERNEL_UNREACHABLE;
    const size_t size = message.size < KERNEL_RETURNED_MAX ? message.size : KERNEL_RETURNED_MAX;
    if (size > 0 && bytes[0] == KERNEL_UNICAST) {
        kernel_send_datagram(env,
                             (struct kernel_peer){.node = sender, .flow = kernel_reply_flow(env)},
                             (const struct sq_buffer[]){{&kind, 1}, {bytes + 1, size - 1}});
    }
}

void kernel_close(struct tcp *tcp)
{
    if (tcp != NULL) {
        tcp_release(tcp);
    }
}

void kernel_abort(struct tcp *tcp)
{
    if (tcp != NULL) {
        tcp_end(tcp);
        tcp_release(tcp);
    }
}

void kernel_set_retries(struct tcp *tcp, uint32_t retries)
{
    if (tcp != NULL) {
        tcp_set_retries(tcp, retries);
    }
}

int64_t kernel_waited_ns(struct tcp *tcp)
{
    return tcp != NULL ? tcp_waited_ns(tcp) : -1;
}

/* What the host does with a packet whether it has a process or not. */
static void answer(struct node *node, const struct packet *packet)
{
    const uint8_t kind = packet->size > 0 ? packet->data[0] : 0;
    node->kernel.reply_flow = flow_reply(&packet->flow);
    if (node->world->arp != NULL) {
        arp_hear(node, packet);
    }
    if (kind != KERNEL_ECHO && kind != KERNEL_STRAY &&
        (kind != KERNEL_ARP_REQUEST ||
         !networks_has_address(node, packet->flow.destination_address))) {
        return;
    }
    const uint8_t reply = kind + 1;
    struct kernel_peer to = {.node = packet->from, .flow = node->kernel.reply_flow};
    to.flow.packet_bytes = flow_packet_bytes(packet->size);
    kernel_send_datagram(
        &node->env, to,
        (const struct sq_buffer[]){{&reply, 1}, {packet->data + 1, packet->size - 1}});
}

bool kernel_receive(struct node *node, const struct packet *packet)
{
    struct node *before = enter(node);
    answer(node, packet);
    neighbors_hear(node, packet->from);
    peer_on_packet(node, packet);
    const bool has_work =
        node->kernel.ops->on_message(&node->env, packet->from, packet->data, packet->size);
    node_step_back(before);
    return has_work;
}

void kernel_refuse(struct node *node, const struct packet *packet)
{
    answer(node, packet);
    kernel_return_datagram(&node->env, packet->from,
                           (struct sq_buffer){packet->data, packet->size});
}

void kernel_stop(struct node *node, bool has_power)
{
    struct kernel *kernel = &node->kernel;
    if (kernel->ops != NULL && has_power && !net_is_stopped(node->world->net)) {
        struct node *before = enter(node);
        kernel->ops->on_exit(&node->env);
        node_step_back(before);
    }
    if (kernel->timer != 0) {
        sched_cancel(&node->world->sched, kernel->timer);
    }
    if (!has_power) {
        arp_forget(node);
    }
    *kernel = (struct kernel){.memory = has_power ? kernel->memory : NULL,
                              .first_pid = kernel->first_pid};
}
