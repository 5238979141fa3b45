/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * NodeChaos and AppChaos: faults that kill, pause or signal a process, and that power off or
 * suspend a host.
 *
 * Faults may overlap in any way. A node restarts when the last fault that keeps it down has ended
 * and its host is on. A paused process resumes when the last pause of that same process has ended.
 * No counters track this: when a fault instance ends, the other active ones are examined. */
#include "sim/fault/process.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/fault/membership.h"
#include "sim/fault/pods.h"
#include "sim/fault/reset.h"
#include "sim/fault/start_order.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/operator.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"

/* The nodes of a host have consecutive indexes. */
struct node_set fault_host(const struct world *world, sq_node node)
{
    const struct host *host = world->nodes[node].host;
    if (pod_has(&world->nodes[node])) {
        return spec_pod_nodes(world->spec, node);
    }
    sq_node first = node;
    sq_node end = node + 1;
    while (first > 0 && world->nodes[first - 1].host == host) {
        first--;
    }
    while (end < world->node_count && world->nodes[end].host == host) {
        end++;
    }
    return node_set_range(first, end - first);
}

/* A power fault affects whole hosts, so this adds all nodes that share a host with a target. */
struct node_set fault_whole_hosts(const struct world *world, const struct node_set *struck)
{
    struct node_set all = *struck;
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(struck, i)) {
            const struct node_set host = fault_host(world, i);
            node_set_join(&all, &host);
        }
    }
    return all;
}

static void power_off(struct node *node, struct fs_shared_outage *outage)
{
    bool was_down = node->state == NODE_DOWN;
    node_crash(node, SQ_LIFE_POWER);
    if (was_down) {
        world_life(node->world, &node->env, SQ_LIFE_POWER); /* the page cache is still lost */
    }
    node->host->is_off = true;
    fs_shared_power_off(node, outage);
    if (outage->is_wipe) {
        disk_wipe(node->disk);
        world_life(node->world, &node->env, SQ_LIFE_WIPE);
    } else {
        disk_power_loss_of(node->disk, world_now(node->world), outage->survival, outage->state);
    }
}

/* Does an active fault hold the node down? */
static bool is_held(const struct fault_set *set, sq_node node)
{
    bool is_held = node_set_has(&set->away, node);
    for (uint32_t i = 0; i < set->count && !is_held; i++) {
        const struct fault_process *process = &set->processes[i];
        const bool was_told =
            process->fault->action == SPEC_ACTION_SIGNAL && set->world->nodes[node].has_left;
        bool holds = fault_traits[process->fault->action].life == FAULT_LIFE_KILL ||
                     fault_is_by_host(process->fault) || was_told;
        is_held = process->is_active && holds && node_set_has(&process->struck, node);
    }
    return is_held;
}

/* The state of a node shows the effect of a NodeChaos fault. */
bool fault_can_delay(const struct fault_set *set)
{
    for (uint32_t i = 0; i < set->count; i++) {
        if (set->processes[i].is_active && set->processes[i].fault->kind != SPEC_NODE_CHAOS) {
            return true;
        }
    }
    return false;
}

bool fault_has_temporary(const struct fault_set *set)
{
    bool has_any = false;
    for (uint32_t i = 0; i < set->count && !has_any; i++) {
        has_any = set->processes[i].is_active && !set->processes[i].fault->has_no_end;
    }
    return has_any;
}

uint32_t fault_injections(const struct fault_set *set)
{
    return set->next_id;
}

bool fault_may_start(const struct fault_set *set, const struct node *node)
{
    return node->state == NODE_DOWN && !node->host->is_off && !is_held(set, node->index) &&
           (node->membership == NODE_MEMBER || node->membership == NODE_JOINING) &&
           !lifecycle_has_completed(node);
}

bool fault_can_strike_node(const struct fault_process *process, const struct node *node)
{
    const struct spec_fault *fault = process->fault;
    if (spec_changes_members(fault->action)) {
        return membership_can_change(process->set, node);
    }
    if (fault_traits[fault->action].needs == FAULT_NEEDS_PODS) {
        return pods_can_inject(fault, node);
    }
    if (fault_is_power(fault)) {
        return !node->host->is_off;
    }
    if (spec_is_restart(fault->action)) { /* it also reaches a node that has exited by itself */
        return node->state == NODE_DOWN ? fault_may_start(process->set, node)
                                        : node->membership != NODE_LEAVING;
    }
    return node->state != NODE_DOWN;
}

void fault_start_again(const struct fault_set *set, struct node *node)
{
    pod_wake(node); /* a pod whose machine has returned may have to terminate */
    if (fault_may_start(set, node) && !start_order_defers(node)) {
        node_boot(node);
    }
}

void fault_take_away(struct fault_set *set, const struct node_set *nodes)
{
    if (node_set_is_empty(nodes)) {
        return;
    }
    const struct node_set all = fault_whole_hosts(set->world, nodes);
    node_set_join(&set->away, &all);
    struct node_set lit = {{0}}; /* nodes that had power */
    for (sq_node i = 0; i < set->world->node_count; i++) {
        if (node_set_has(&all, i) && !set->world->nodes[i].host->is_off) {
            node_set_add(&lit, i);
        }
    }
    for (sq_node i = 0; i < set->world->node_count; i++) {
        if (node_set_has(&lit, i)) {
            power_off(&set->world->nodes[i],
                      &(struct fs_shared_outage){.nodes = &lit, .survival = SPEC_SURVIVAL_DRAWN});
        }
    }
    world_trace(set->world, TRACE_FAULT, TRACE_NOBODY, node_set_word(&all), 0);
}

/* Does an active fault keep the node's host without power? */
static bool is_powered_off(const struct fault_set *set, sq_node node)
{
    bool is_powered_off = node_set_has(&set->away, node) || fault_is_rebooting(set, node);
    for (uint32_t i = 0; i < set->count && !is_powered_off; i++) {
        const struct fault_process *process = &set->processes[i];
        is_powered_off = process->is_active && fault_is_power(process->fault) &&
                         node_set_has(&process->struck, node);
    }
    return is_powered_off;
}

static void power_on(const struct fault_set *set, const struct node_set *nodes)
{
    for (sq_node i = 0; i < set->world->node_count; i++) {
        struct node *node = &set->world->nodes[i];
        if (node_set_has(nodes, i) && node->host->is_off && !is_powered_off(set, i)) {
            node->host->is_off = false;
            clock_restart(&node->clock, world_now(set->world));
        }
        if (node_set_has(nodes, i)) {
            set->powered_ns[i] = world_now(set->world);
            fault_start_again(set, node);
        }
    }
}

void fault_give_back(struct fault_set *set, const struct node_set *nodes)
{
    if (node_set_is_empty(nodes)) {
        return;
    }
    const struct node_set all = fault_whole_hosts(set->world, nodes);
    node_set_take(&set->away, &all);
    set->outage_end_ns = max_i64(set->outage_end_ns, world_now(set->world));
    power_on(set, &all);
    world_trace(set->world, TRACE_FAULT, TRACE_NOBODY, node_set_word(&all), 1);
}

bool fault_is_rebooting(const struct fault_set *set, sq_node node)
{
    return node_set_has(&set->rebooting, node);
}

static void end_reboot(void *context, struct sched_event *event)
{
    struct fault_set *set = context;
    struct node_set host = fault_host(set->world, (sq_node)event->words[0]);
    node_set_keep(&host, &set->rebooting);
    node_set_take(&set->rebooting, &host);
    power_on(set, &host);
}

void fault_end_reboots(struct fault_set *set)
{
    const struct node_set all = set->rebooting;
    node_set_take(&set->rebooting, &all);
    power_on(set, &all);
}

/* A signal has no end, so its effect may last as long as a process that has received it. */
static bool has_acted_since(const struct fault_process *process, int64_t since_ns)
{
    const struct world *world = process->set->world;
    if (process->told.name == NULL) {
        return false;
    }
    bool has_acted = process->told.end >= since_ns;
    for (sq_node i = 0; process->fault->action == SPEC_ACTION_SIGNAL && i < world->node_count;
         i++) {
        has_acted |= node_set_has(&process->set->last[process->index], i) &&
                     world->nodes[i].supervisor.started_ns <= process->told.end;
    }
    return has_acted;
}

bool fault_has_acted_since(const struct fault_set *set, int64_t since_ns)
{
    const struct run_spec *spec = set->world->spec;
    bool was_disturbed = !node_set_is_empty(&set->away);
    for (uint32_t i = 0; i < set->count; i++) {
        was_disturbed |= has_acted_since(&set->processes[i], since_ns);
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        was_disturbed |= spec_load_is_surge(spec, i) &&
                         spec->loads[i].start_ns <= world_now(set->world) &&
                         spec_load_end(&spec->loads[i]) >= since_ns;
    }
    return was_disturbed;
}

bool fault_has_disturbed_boot(const struct fault_set *set, const struct node *node)
{
    return fault_has_acted_since(set, set->powered_ns[node->index]);
}

int64_t fault_first_start_since(const struct fault_set *set, int64_t since_ns)
{
    int64_t first_ns = INT64_MAX;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct sq_fault_event *told = &set->processes[i].told;
        if (told->name != NULL && told->start >= since_ns) {
            first_ns = min_i64(first_ns, told->start);
        }
    }
    return first_ns;
}

/* A reset that only another reset explains does not prolong the outage. Otherwise, nodes that never
 * ping their watchdogs would excuse each other forever. */
bool fault_explains_reset(struct fault_set *set, const struct node *node, int64_t reboot_ns)
{
    const int64_t boot_ns = set->powered_ns[node->index];
    if (!fault_has_acted_since(set, boot_ns)) {
        return set->outage_end_ns > boot_ns;
    }
    set->outage_end_ns = max_i64(set->outage_end_ns, time_add(world_now(set->world), reboot_ns));
    return true;
}

void fault_reset_host(struct fault_set *set, struct node *node, int64_t reboot_ns)
{
    static const struct spec_fault loss = {.survival = SPEC_SURVIVAL_DRAWN};
    struct world *world = set->world;
    const struct node_set host = fault_host(world, node->index);
    node_set_join(&set->rebooting, &host);
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&host, i)) {
            power_off(&world->nodes[i],
                      &(struct fs_shared_outage){.nodes = &host, .survival = loss.survival});
            first_boot_on_power_loss(&world->nodes[i], &loss);
            lifecycle_on_power_loss(&world->nodes[i]);
        }
    }
    struct sched_event *event =
        sched_push(&world->sched, time_add(world_now(world), reboot_ns), NULL);
    event->fire = end_reboot;
    event->context = set;
    event->kind = TRACE_LIFE;
    event->words[0] = node->index;
}

/* Does an active pause hold the process that runs on the node? */
static bool is_stopped(const struct fault_set *set, const struct node *node)
{
    bool is_stopped = fault_holds(set, node, SPEC_ACTION_SUSPEND);
    for (uint32_t i = 0; i < set->count && !is_stopped; i++) {
        const struct fault_process *process = &set->processes[i];
        is_stopped = process->is_active && process->fault->action == SPEC_ACTION_PAUSE &&
                     node_set_has(&process->struck, node->index) &&
                     process->lives[node->index] == node->life;
    }
    return is_stopped;
}

/* Call before the process ends. An overlapping fault without `newAddress` or `recreate` does not
 * undo them. */
static void plan_return(const struct fault_process *process, struct node *node)
{
    node->needs_new_address |= process->fault->has_new_address != 0;
    if (process->fault->is_recreated != 0) {
        disk_discard_layer(node->disk);
    }
    if (operator_replaces_container(node, process->fault)) {
        networks_recreate(node);
    }
}

void strike_kill(struct fault_process *process, struct node *node)
{
    plan_return(process, node);
    fault_pass(process, node->state != NODE_DOWN);
    if (process->fault->grace_ns > 0) {
        operator_stop(node, process->fault);
    } else {
        node_crash(node, SQ_LIFE_CRASH);
    }
}

void revert_kill(struct fault_process *process, struct node *node)
{
    fault_start_again(process->set, node);
}

void strike_restart(struct fault_process *process, struct node *node)
{
    if (lifecycle_has_completed(node)) { /* it has completed during a rolling fault */
        fault_pass(process, false);
        return;
    }
    plan_return(process, node);
    fault_pass(process, true);
    if (process->fault->grace_ns > 0) {
        operator_stop(node, process->fault);
    } else {
        node_crash(node, SQ_LIFE_CRASH);
        node_boot(node);
    }
}

void strike_upgrade(struct fault_process *process, struct node *node)
{
    if (operator_set_upgraded(node, process->fault->action == SPEC_ACTION_UPGRADE)) {
        strike_restart(process, node);
    } else {
        fault_pass(process, false);
    }
}

void revert_nothing(struct fault_process *, struct node *)
{
}

void strike_pause(struct fault_process *process, struct node *node)
{
    struct world *world = node->world;
    if (process->lives == NULL) {
        process->lives =
            arena_alloc_array(&world->arena, world->node_count, sizeof(*process->lives));
    }
    process->lives[node->index] = node->life;
    node_set_remove(&process->prolongs, node->index);
    if (node->is_paused) {
        node_set_add(&process->prolongs, node->index);
    }
    fault_pass(process, !node->is_paused);
    node_pause(node);
}

void revert_pause(struct fault_process *process, struct node *node)
{
    if (process->lives[node->index] == node->life && !is_stopped(process->set, node)) {
        process->count->changed += node_set_has(&process->prolongs, node->index);
        node_resume(node);
    }
}

bool fault_holds(const struct fault_set *set, const struct node *node,
                 enum spec_fault_action action)
{
    bool holds = false;
    for (uint32_t i = 0; i < set->count && !holds; i++) {
        const struct fault_process *process = &set->processes[i];
        holds = process->is_active && process->fault->action == action &&
                node_set_has(&process->struck, node->index);
    }
    return holds;
}

/* Nothing on a suspended host receives messages, so they are lost or retransmitted. Its disk
 * belongs to the hypervisor and keeps working. Its connections still send their queued data. */
void strike_suspend(struct fault_process *process, struct node *node)
{
    fault_pass(process, true);
    node->host->is_suspended = true;
    pod_wake(node);
    fault_set_clocks(process, node);
    node_pause(node);
}

void revert_suspend(struct fault_process *process, struct node *node)
{
    node->host->is_suspended = fault_holds(process->set, node, SPEC_ACTION_SUSPEND);
    fault_set_clocks(process, node);
    fault_start_again(process->set, node);
    if (!is_stopped(process->set, node)) {
        node_resume(node);
    }
}

void strike_power_loss(struct fault_process *process, struct node *node)
{
    if (pod_main(node) == node) {
        fault_pass(process, true);
    }
    plan_return(process, node);
    struct fs_shared_outage outage = {
        .nodes = &process->struck, .survival = process->fault->survival, .state = process->state};
    power_off(node, &outage);
    first_boot_on_power_loss(node, process->fault);
    lifecycle_on_power_loss(node);
    /* An injection counts once, however many disks it affects. */
    const uint64_t injection = process->count->began + 1;
    struct power_count *count = &process->set->powers[process->index];
    if ((disk_had_unsynced(node->disk) || outage.had_unsynced) &&
        process->counted.unsynced != injection) {
        process->counted.unsynced = injection;
        count->unsynced++;
    }
    if ((disk_has_discarded(node->disk) || outage.has_discarded) &&
        process->counted.discarded != injection) {
        process->counted.discarded = injection;
        count->discarded++;
    }
}

const struct power_count *fault_power_counts(const struct fault_set *set)
{
    return set->powers;
}

void strike_wipe(struct fault_process *process, struct node *node)
{
    fault_pass(process, true);
    plan_return(process, node);
    power_off(node, &(struct fs_shared_outage){.nodes = &process->struck,
                                               .survival = SPEC_SURVIVAL_DRAWN,
                                               .is_wipe = true});
}

void revert_power(struct fault_process *process, struct node *node)
{
    if (node_set_has(&process->set->away, node->index)) {
        return;
    }
    node->host->is_off = false;
    clock_restart(&node->clock, world_now(node->world));
    fault_start_again(process->set, node);
}

static void send_signal(struct fault_process *process, struct node *node, int64_t value)
{
    const char *name = process->fault->signal;
    if (node->state == NODE_UP && spec_has_command(node->group, name)) {
        fault_pass(process, true);
        commands_run(process, node);
    } else if (node->state == NODE_UP) {
        fault_pass(process, spec_takes_signal(node->group->model, node->group->options, name));
        node_signal(node, name, value);
    }
}

const char *fault_refuse(struct fault_set *set, const char *signal)
{
    uint32_t i = 0;
    while (i < set->count && set->processes[i].fault->signal != signal) {
        i++;
    }
    if (i < set->count && set->processes[i].count->changed > 0) {
        set->processes[i].count->changed--;
    }
    return i < set->count ? set->processes[i].fault->name : NULL;
}

void strike_signal(struct fault_process *process, struct node *node)
{
    send_signal(process, node, process->fault->signal_value);
}

/* A signal that is repeated at the end reaches only the nodes that are up then. A node that exited
 * because of the signal restarts. */
void revert_signal(struct fault_process *process, struct node *node)
{
    if (node->has_left) {
        fault_start_again(process->set, node);
        return;
    }
    if (process->fault->has_end_value) {
        send_signal(process, node, process->fault->signal_end_value);
    }
}
