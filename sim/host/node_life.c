/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resets, boots, crashes and pauses a node, changes its clocks, and creates its client stubs. */
#include "sim/host/node_private.h"

#include "sim/base/time.h"
#include "sim/client/connection.h"
#include "sim/client/read_back.h"
#include "sim/fault/fault.h"
#include "sim/host/fs/fs.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/watchdog.h"
#include "sim/host/plugin/plugin.h"
#include "sim/spec/model.h"
#include "sim/host/traffic/traffic.h"
#include "sim/host/usage.h"
#include "sim/spec/node_names.h"

#define TASKS_MAX 65536

void node_init(struct node *node, struct world *world, sq_node index)
{
    memset(node, 0, sizeof(*node));
    node->world = world;
    node->index = index;
    node->disk = disk_new(&world->disk_pool);
    statics_set_init(&node->statics);
    vec_init(&node->tasks, sizeof(struct task *), TASKS_MAX);
    map_init(&node->acceptor.open);
}

void node_release(struct node *node)
{
    fs_unmount(&node->env);
    if (node->has_heap) {
        heap_release(&node->heap);
    }
    disk_free(node->disk);
    statics_set_release(&node->statics);
    vec_release(&node->tasks);
    map_release(&node->acceptor.open);
    text_release(&node->unended);
}

void node_reset(struct node *node, const struct spec_group *group, uint32_t group_index,
                struct host *host)
{
    struct world *world = node->world;
    if (!node->has_heap) {
        heap_init(&node->heap, (world->heap_slot * 64 + node->index) % HEAP_PLACES,
                  world->heap_fill);
        node->has_heap = true;
    }
    fs_unmount(&node->env);
    heap_drop(&node->heap);
    vec_clear(&node->tasks);
    map_clear(&node->acceptor.open);
    text_clear(&node->unended);
    struct node fresh = {
        .world = world,
        .group = group,
        .model = group->model,
        .group_index = group_index,
        .index = node->index,
        .host = host,
        .membership = node->index - group->first < group->count - group->spare_count ? NODE_MEMBER
                                                                                     : NODE_SPARE,
        .policies = group->clients,
        .heap = node->heap,
        .has_heap = true,
        .statics = node->statics,
        .disk = node->disk,
        .tasks = node->tasks,
        .acceptor = {.open = node->acceptor.open},
        .unended = node->unended,
    };
    *node = fresh;
    statics_set_use(&node->statics, plugin_statics(group->model));
    node->acceptor.limit = acceptor_limit(node);
    char name[SPEC_NODE_NAME_SIZE];
    node->env.name =
        arena_strdup(&world->arena, spec_node_name(world->spec, group, node->index, name));
    uint64_t entity = hash_text(node->env.name);
    struct rng chance = rng_keyed(world->seed, entity, 0, hash_text("clock"));
    int64_t offset = 0;
    int64_t drift = 0;
    if (group->host.clock_offset_ns > 0) {
        offset = (int64_t)rng_below(&chance, 2 * (uint64_t)group->host.clock_offset_ns + 1) -
                 group->host.clock_offset_ns;
    }
    if (group->host.clock_drift_ppm > 0) {
        drift = (int64_t)rng_below(&chance, 2 * (uint64_t)group->host.clock_drift_ppm + 1) -
                group->host.clock_drift_ppm;
    }
    clock_init(&node->clock, 0, world->spec->date_shift_ns + offset, drift);
    disk_reset(node->disk, spec_disk_of(world->spec, node->index, world->number),
               rng_keyed(world->seed, entity, 0, hash_text("disk")));
    node->stub_count = group->client_count > 0 ? world->spec->group_count : 0;
    node->stubs = arena_alloc_array(&world->arena, node->stub_count, sizeof(*node->stubs));
    env_init(node);
}

void node_happen(const struct node *node, enum spec_event_kind kind, uint32_t what,
                 const char *name)
{
    struct world *world = node->world;
    if ((world->awaited & (1u << kind)) != 0) {
        fault_hear(world->faults, node, (struct fault_event){kind, what, name});
    }
}

static void announce_restart(const struct node *node)
{
    if (node->world->read_back != NULL) {
        read_back_on_restart(node->world->read_back);
    }
    node_happen(node, SPEC_EVENT_RESTART, 0, NULL);
}

/* The ports in TIME_WAIT and the virtual addresses belong to the old address. */
static void take_new_address(struct node *node)
{
    node->needs_new_address = false;
    node->address_generation++;
    node->kernel.memory = NULL;
    arp_forget(node);
    operator_refresh(node->world);
}

void node_boot(struct node *node)
{
    if (pod_defers_boot(node)) {
        return;
    }
    ASSERT(node->state == NODE_DOWN);
    ASSERT(!node->host->is_off);
    const bool has_moved = networks_on_start(node);
    if (node->needs_new_address) {
        take_new_address(node);
    } else if (has_moved) {
        operator_refresh(node->world);
    }
    node->life++;
    node->env.incarnation++;
    node->env.state = NULL;
    node->state = NODE_BOOTING;
    node->main_busy = true;
    node->is_paused = false;
    node->has_left = false;
    node->response_bytes = 0;
    node->has_disk_error = false;
    node->shown_bytes = 0;
    node->quiet_from = 0;
    node->quiet_until = 0;
    node->rand = rng_keyed(node->world->seed, hash_text(node->env.name), node->env.incarnation,
                           hash_text("rand"));
    if (node->world->spec->delivery_order != 0) { /* whom it talks to, and when */
        rng_renew(&node->rand, node->world->spec->delivery_order);
    }
    supervisor_started(node);
    statics_set_renew(&node->statics);
    world_life(node->world, &node->env, SQ_LIFE_BOOT);
    if (node->env.incarnation > 1) {
        announce_restart(node);
    }
    node->main = task_spawn(node, node_main_entry, NULL);
    ASSERT(node->main->slot == 0);
    node_run(node);
}

void node_renew_chance(struct node *node, uint64_t chance)
{
    rng_renew(&node->rand, chance);
    disk_renew_chance(node->disk, chance);
    for (uint32_t i = 0; i < node->stub_count; i++) {
        if (node->stubs[i] != NULL) {
            stub_renew_chance(node->stubs[i], chance);
        }
    }
}

void node_crash(struct node *node, enum sq_life how)
{
    ASSERT(!node->is_running);
    pod_on_stop(node, how);
    kernel_stop(node, how != SQ_LIFE_POWER);
    watchdog_on_stop(node, how != SQ_LIFE_POWER);
    if (node->state == NODE_DOWN) {
        return;
    }
    if (node->unended.length > 0) {
        node_say(node, "\n", 1);
    }
    node->state = NODE_DOWN;
    node->life++;
    node->is_paused = false;
    usage_set_workers(node->world, node->index, 0, 0);
    traffic_stop_node(node->world, node->index);
    cpu_cancel(&node->main_job);
    for (uint32_t i = 0; i < node->tasks.count; i++) {
        node_task_abandon(*(struct task **)vec_at(&node->tasks, i));
    }
    node->ready_first = NULL;
    node->ready_last = NULL;
    if (node->current != NULL) {
        item_free(node, node->current);
        node->current = NULL;
    }
    while (node->inbox_first != NULL) {
        item_free(node, node_inbox_take(node));
    }
    map_clear(&node->acceptor.open);
    for (uint32_t i = 0; i < node->stub_count; i++) {
        if (node->stubs[i] != NULL) {
            if (how != SQ_LIFE_POWER) {
                connection_end(node->stubs[i]);
            }
            stub_free(node->stubs[i]);
            node->stubs[i] = NULL;
        }
    }
    node->role = SQ_ROLE_NONE;
    net_hang_up(node->world->net, node->index, how != SQ_LIFE_POWER);
    if (node->needs_new_address) { /* the old address retransmits nothing */
        net_hang_up(node->world->net, node->index, false);
    }
    networks_on_stop(node, how == SQ_LIFE_CRASH);
    fs_crash(&node->env);
    disk_crash(node->disk);
    spec_end(node->model, &node->env);
    heap_drop(&node->heap);
    for (struct node_slot *slot = node->slots; slot != NULL; slot = slot->next) {
        slot->value = NULL;
    }
    world_life(node->world, &node->env, how);
}

void node_pause(struct node *node)
{
    if (node->state != NODE_DOWN && !node->is_paused) {
        node->is_paused = true;
        node->pauses++;
        cpu_stop(&node->host->cpu, node->index);
        world_life(node->world, &node->env, SQ_LIFE_PAUSE);
    }
}

void node_resume(struct node *node)
{
    if (node->is_paused) {
        node->is_paused = false;
        cpu_continue(&node->host->cpu, node->index);
        world_life(node->world, &node->env, SQ_LIFE_RESUME);
        node_run(node);
    }
}

static bool waits_for_clock(const void *context, const struct sched_event *event)
{
    const struct node *node = context;
    if (event->kind == TRACE_WAKE) {
        return ((const struct task *)event->context)->node == node;
    }
    return watchdog_is_timer(node, event) ||
           (event->kind == TRACE_TIMER && event->context == node && event->words[1] == node->life);
}

/* What waits for the clock as it was waits for it as it is. */
static void move_timers(struct node *node, const struct clock *before, int64_t jump_ns)
{
    struct sched *sched = &node->world->sched;
    struct vec list = sched_list(sched, waits_for_clock, node);
    node->clock.spans += list.count;
    for (uint32_t i = 0; i < list.count; i++) {
        const struct sched_pending *timer = vec_at(&list, i);
        const int64_t left_ns = clock_left(before, sched->now_ns, timer->time_ns);
        const int64_t rest_ns = left_ns == INT64_MAX ? left_ns : time_add(left_ns, -jump_ns);
        sched_rearm(sched, timer->handle,
                    clock_due(&node->clock, sched->now_ns, rest_ns > 0 ? rest_ns : 0));
    }
    vec_release(&list);
}

void node_jump(struct node *node, int64_t jump_ns)
{
    const struct clock before = node->clock;
    clock_jump(&node->clock, world_now(node->world), jump_ns);
    move_timers(node, &before, jump_ns);
}

void node_stop_clocks(struct node *node)
{
    const struct clock before = node->clock;
    clock_stop(&node->clock, world_now(node->world));
    move_timers(node, &before, 0);
}

void node_start_clocks(struct node *node, enum spec_catch_up how)
{
    const struct clock before = node->clock;
    clock_go_on(&node->clock, world_now(node->world), how);
    move_timers(node, &before, 0);
}

/* Which of the group's policies is for calls to `group`. */
static uint32_t policy_index(const struct node *node, uint32_t group)
{
    const struct spec_group *own = node->group;
    uint32_t index = 0;
    while (index < own->client_count &&
           group - own->clients[index].target_group >= spec_copies(&own->clients[index])) {
        index++;
    }
    ASSERT(index < own->client_count);
    return index;
}

void node_set_policies(struct node *node, const struct spec_client *policies)
{
    ASSERT(policies != NULL);
    node->policies = policies;
    for (uint32_t group = 0; group < node->stub_count; group++) {
        if (node->stubs[group] != NULL) {
            stub_set_policy(node->stubs[group], &policies[policy_index(node, group)]);
        }
    }
}

static void put_off(void *process, void (*run)(struct sq_env *env, void *argument), void *argument)
{
    node_post(process, (struct item){.kind = ITEM_POST, .run = run, .argument = argument});
}

/* The first policy has the node's own name for its streams, each further one also its target's, and
 * so have the copies of a target: a policy that is added moves no draw of those before it. */
struct stub *node_stub(struct node *node, uint32_t group)
{
    if (node->stubs[group] == NULL) {
        const uint32_t index = policy_index(node, group);
        const uint32_t copy = group - node->group->clients[index].target_group;
        const char *name = node->env.name;
        if (index > 0 || copy > 0) {
            name = arena_printf(&node->world->arena, "%s/%s", name,
                                node->world->spec->groups[group].name);
        }
        const struct stub_caller caller = {
            .endpoint = node->index,
            .slot = group,
            .copy = copy,
            .name = name,
            .incarnation = node->env.incarnation,
            .counts = world_calls(node->world, node->world->spec->load_count + node->group_index),
            .process = node,
            .is_stopped = &node->is_paused,
            .put_off = put_off};
        node->stubs[group] = stub_new(node->world, &caller, &node->policies[index]);
    }
    return node->stubs[group];
}
