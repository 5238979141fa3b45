/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How a node runs. Everything that can make it runnable (a packet, a timer, an unpark, a finished
 * disk operation) puts a task on the ready list or an item into the inbox and calls node_run,
 * which loops: ready tasks first, in order, then the next item. The main fiber handles one item,
 * says that it is free, and suspends itself; an item that costs processor time waits for the
 * host's processor before the main fiber gets it.
 *
 * A crash never happens under the feet of a running fiber: faults strike from events of their own,
 * and a node that dooms itself (boot failed) is buried by node_run once the fiber has yielded. */
#include "sim/host/node_private.h"

#include "sim/base/time.h"
#include "sim/fault/fault.h"
#include "sim/host/plugin/plugin.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/model.h"

#define WAKEUPS_MAX 1000 /* that wait for a program, whose sockets hold the data */

static _Thread_local struct node *current_node;

struct node *node_current(void)
{
    return current_node;
}

struct node *node_step_aside(void)
{
    struct node *node = current_node;
    current_node = NULL;
    return node;
}

void node_step_back(struct node *node)
{
    current_node = node;
}

struct sq_env *sq_env_current(void)
{
    return current_node == NULL ? NULL : &current_node->env;
}

/* ---------------------------------------------------------------------------------------- tasks */

sq_fiber task_id(const struct task *task)
{
    return ((uint64_t)task->generation << 32) | (task->slot + 1);
}

static inline bool is_alive(const struct task *task)
{
    return task->fiber != NULL || task->is_resting;
}

struct task *task_find(struct node *node, sq_fiber fiber)
{
    uint32_t slot = (uint32_t)fiber - 1;
    if (slot >= node->tasks.count) {
        return NULL;
    }
    struct task *task = *(struct task **)vec_at(&node->tasks, slot);
    return is_alive(task) && task->generation == fiber >> 32 ? task : NULL;
}

static void ready(struct task *task)
{
    struct node *node = task->node;
    ASSERT(!task->is_ready);
    task->is_ready = true;
    task->next_ready = NULL;
    if (node->ready_last != NULL) {
        node->ready_last->next_ready = task;
    } else {
        node->ready_first = task;
    }
    node->ready_last = task;
}

void task_wake(struct task *task)
{
    ready(task);
    node_run(task->node);
}

void task_interrupt(struct task *task)
{
    if (task->wait != 0) {
        sched_cancel(&task->node->world->sched, task->wait);
        task->wait = 0;
    }
    task_wake(task);
}

void task_block(struct task *task)
{
    ASSERT(task->node->running == task);
    fiber_yield(task->fiber);
}

static void wake_fire(void *context, struct sched_event *event)
{
    struct task *task = context;
    task->wait = 0;
    world_trace(task->node->world, (enum trace_kind)event->kind, task->node->index, task->slot,
                event->words[0]);
    task_wake(task);
}

void task_sleep(struct task *task, int64_t ns, enum trace_kind kind)
{
    if (ns <= 0) {
        return;
    }
    struct world *world = task->node->world;
    struct sched_event *event =
        sched_push(&world->sched, time_add(world_now(world), ns), &task->wait);
    event->fire = wake_fire;
    event->context = task;
    event->kind = kind;
    event->words[0] = (uint64_t)ns;
    task_block(task);
}

static void work_done(struct cpu_job *job)
{
    task_wake(CONTAINER_OF(job, struct task, job));
}

static void spend(struct task *task, int64_t ns, bool has_no_core, int64_t *account_ns)
{
    if (ns <= 0) {
        return;
    }
    task->job.ns = ns;
    task->job.has_no_core = has_no_core;
    task->job.node = task->node->index;
    task->job.on_done = work_done;
    task->job.account_ns = account_ns;
    cpu_submit(&task->node->host->cpu, &task->job);
    task_block(task);
}

void task_work(struct task *task, int64_t ns)
{
    spend(task, ns, false, NULL);
}

void task_work_on_account(struct task *task, int64_t ns, int64_t *account_ns)
{
    spend(task, ns, false, account_ns);
}

void task_pass(struct task *task, int64_t ns)
{
    spend(task, ns, true, NULL);
}

static void task_main(void *argument)
{
    struct task *task = argument;
    task->entry(&task->node->env, task->argument);
}

static struct task *task_slot(struct node *node)
{
    for (uint32_t i = 0; i < node->tasks.count; i++) {
        struct task *task = *(struct task **)vec_at(&node->tasks, i);
        if (!is_alive(task)) {
            return task;
        }
    }
    struct task *task = arena_alloc(&node->world->arena, sizeof(*task));
    task->node = node;
    task->slot = node->tasks.count;
    vec_append(&node->tasks, &task);
    return task;
}

struct task *task_spawn(struct node *node, void (*entry)(struct sq_env *env, void *argument),
                        void *argument)
{
    struct task *task = task_slot(node);
    task->generation++;
    task->entry = entry;
    task->argument = argument;
    task->is_ready = false;
    task->is_parked = false;
    task->is_resting = false;
    task->rests = false;
    task->has_permit = false;
    task->wait = 0;
    task->priority = node->running != NULL ? node->running->priority : SQ_PRIORITY_CRITICAL;
    task->fiber = fiber_new(&node->world->fibers, task_main, task);
    ready(task);
    return task;
}

void node_task_abandon(struct task *task)
{
    task->is_resting = false;
    if (task->fiber == NULL) {
        return;
    }
    if (task->wait != 0) {
        sched_cancel(&task->node->world->sched, task->wait);
        task->wait = 0;
    }
    cpu_cancel(&task->job);
    fiber_free(&task->node->world->fibers, task->fiber);
    task->fiber = NULL;
}

/* ------------------------------------------------------------------------------------ the inbox */

static bool is_counted(enum item_kind kind)
{
    return kind == ITEM_MESSAGE || kind == ITEM_REQUEST || kind == ITEM_REPLY;
}

static void inbox_push(struct node *node, struct item content)
{
    struct world *world = node->world;
    struct item *item = world->free_items;
    if (item != NULL) {
        world->free_items = item->next;
    } else {
        item = arena_alloc(&world->arena, sizeof(*item));
    }
    *item = content;
    item->next = NULL;
    if (node->inbox_last != NULL) {
        node->inbox_last->next = item;
    } else {
        node->inbox_first = item;
    }
    node->inbox_last = item;
    node->inbox_count += is_counted(item->kind) ? 1 : 0;
}

struct item *node_inbox_take(struct node *node)
{
    struct item *item = node->inbox_first;
    node->inbox_first = item->next;
    if (node->inbox_first == NULL) {
        node->inbox_last = NULL;
    }
    node->inbox_count -= is_counted(item->kind) ? 1 : 0;
    return item;
}

void node_post(struct node *node, struct item item)
{
    inbox_push(node, item);
    node_run(node);
}

void node_signal(struct node *node, const char *name, int64_t value)
{
    if (node->state == NODE_UP) {
        node_post(node, (struct item){.kind = ITEM_SIGNAL, .name = name, .value = value});
    }
}

bool node_hear_break(struct node *node, sq_node peer, enum sq_status how)
{
    const bool hears = node->state == NODE_UP && node->group->model->broken != NULL;
    if (hears) {
        node_post(node, (struct item){.kind = ITEM_BROKEN, .tag = peer, .value = how});
    }
    return hears;
}

static int64_t charge_item(struct node *node, const struct item *item)
{
    const struct spec_host *host = &node->group->host;
    if (item->kind == ITEM_REQUEST && acceptor_is_meant(item->packet)) {
        node_pay(node, cpu_cost_bit(CPU_COST_ACCEPT));
        return host->per_accept_ns;
    }
    if (is_counted(item->kind)) {
        node_pay(node, (host->per_message_ns > 0 ? cpu_cost_bit(CPU_COST_MESSAGE) : 0) |
                           (host->per_byte_ps > 0 ? cpu_cost_bit(CPU_COST_BYTE) : 0));
        return host->per_message_ns + time_scale(item->packet->size, host->per_byte_ps, 1000);
    }
    if (item->kind == ITEM_TIMER && host->per_timer_ns > 0) {
        node_pay(node, cpu_cost_bit(CPU_COST_TIMER));
        return host->per_timer_ns;
    }
    return 0;
}

static void handle(struct node *node, struct item *item)
{
    const struct sq_model *model = node->group->model;
    struct packet *packet = item->packet;
    node->running->priority = item->priority;
    switch (item->kind) {
    case ITEM_MESSAGE:
        if (packet->slot == NET_SLOT_KERNEL) {
            node->kernel.ops->wake(&node->env, NULL);
        } else if (model->deliver != NULL) {
            model->deliver(&node->env, packet->from, packet->data, packet->size);
        }
        break;
    case ITEM_REQUEST:
        if (acceptor_is_meant(packet)) {
            acceptor_accept(node, packet);
            break;
        }
        if (model->request == NULL) {
            net_answer(
                node->world->net, node->index,
                &(struct sq_reply_options){.to = packet->reply_to, .status = SQ_E_NOT_SUPPORTED},
                0);
            break;
        }
        model->request(&node->env,
                       &(struct sq_request){packet->reply_to, packet->data, packet->size,
                                            clock_local_time(&node->clock, packet->deadline_ns),
                                            packet->previous_attempts, packet->priority});
        break;
    case ITEM_REPLY:
        if (packet->slot < node->stub_count && node->stubs[packet->slot] != NULL) {
            stub_on_reply(node->stubs[packet->slot], packet);
        }
        break;
    case ITEM_HANG_UP:
        for (uint32_t i = 0; i < node->stub_count; i++) {
            if (node->stubs[i] != NULL) {
                stub_on_hang_up(node->stubs[i], packet->from, packet->sent_ns);
            }
        }
        break;
    case ITEM_TIMER:
        if (model->timer != NULL) {
            model->timer(&node->env, item->tag);
        }
        break;
    case ITEM_POST:
        item->run(&node->env, item->argument);
        break;
    case ITEM_SIGNAL:
        node->last_signal = item->name;
        if (model->signal != NULL) {
            model->signal(&node->env, item->name, item->value);
        }
        break;
    case ITEM_BROKEN:
        model->broken(&node->env, (sq_node)item->tag, (enum sq_status)item->value);
        break;
    }
}

static void tell_item(struct node *node, enum trace_kind kind)
{
    struct trace *trace = &node->world->trace;
    if (trace->sinks != NULL) {
        trace_about(trace, node->current);
        trace_tell(trace, &(struct trace_record){world_now(node->world), kind, node->index, 0, 0});
    }
}

/* One item after another. Between two of them the stack serves whatever node has one next. */
static void serve(void *argument)
{
    (void)argument;
    for (;;) {
        struct node *node = current_node;
        if (node->current != NULL) {
            handle(node, node->current);
            tell_item(node, TRACE_END);
            item_free(node, node->current);
            node->current = NULL;
        }
        node->main_busy = false;
        struct task *task = node->running;
        struct fiber *fiber = task->fiber;
        task->fiber = NULL;
        task->is_resting = true;
        fiber_rest(&node->world->fibers, fiber);
    }
}

void node_main_entry(struct sq_env *env, void *argument)
{
    struct node *node = node_of(env);
    plugin_begin(node->group->model);
    enum sq_status status = node->group->model->boot(env);
    if (status != SQ_OK) {
        node->is_doomed = true;
        return;
    }
    node->state = NODE_UP;
    world_life(node->world, &node->env, SQ_LIFE_READY);
    serve(argument);
}

static void main_job_done(struct cpu_job *job)
{
    task_wake(CONTAINER_OF(job, struct node, main_job)->main);
}

static void start_item(struct node *node)
{
    ASSERT(node->current == NULL);
    node->current = node_inbox_take(node);
    node->main_busy = true;
    tell_item(node, TRACE_BEGIN);
    int64_t cost = charge_item(node, node->current);
    if (cost == 0) {
        ready(node->main);
        return;
    }
    node->main_job.ns = cost;
    node->main_job.node = node->index;
    node->main_job.on_done = main_job_done;
    cpu_submit(&node->host->cpu, &node->main_job);
    if (node->main_job.is_queued && node->current->kind == ITEM_REQUEST &&
        !node->world->is_auditing) {
        const int64_t waited_ns = world_now(node->world) - node->current->packet->arrived_ns;
        node->starved_ns = waited_ns > node->starved_ns ? waited_ns : node->starved_ns;
    }
}

/* -------------------------------------------------------------------------------------- running */

/* The fiber has something to do again. */
static void stand_up(struct node *node, struct task *task)
{
    struct fiber_pool *fibers = &node->world->fibers;
    const bool is_main = task->slot == 0;
    struct fiber *fiber = is_main ? fiber_rouse(fibers) : NULL;
    task->fiber = fiber != NULL ? fiber : fiber_new(fibers, is_main ? serve : task_main, task);
    task->is_resting = false;
}

/* The stack of a fiber that has finished is free, also when the fiber will go on. */
static void lie_down(struct node *node, struct task *task)
{
    fiber_free(&node->world->fibers, task->fiber);
    task->fiber = NULL;
    task->is_resting = task->rests;
    task->is_parked = task->rests && !task->has_permit;
    task->rests = false;
    if (task->is_resting && task->has_permit) {
        task->has_permit = false;
        ready(task);
    }
}

static void run_task(struct node *node, struct task *task)
{
    if (task->is_resting) {
        stand_up(node, task);
    }
    node->ready_first = task->next_ready;
    if (node->ready_first == NULL) {
        node->ready_last = NULL;
    }
    task->is_ready = false;
    struct node *before = current_node;
    current_node = node;
    node->running = task;
    statics_set_enter(&node->statics);
    fiber_resume(task->fiber);
    node->running = NULL;
    current_node = before;
    if (before != NULL) {
        statics_set_enter(&before->statics);
    }
    if (task->fiber != NULL && fiber_is_finished(task->fiber)) {
        lie_down(node, task);
    }
}

/* The process has ended by itself. */
static void bury(struct node *node)
{
    struct world *world = node->world;
    const struct node_death death = node->death;
    node->is_doomed = false;
    node->death = (struct node_death){0};
    node->last_words = (struct node_last_words){0};
    world->signature = death.signature;
    if (death.how != NULL && world->observer->on_always != NULL &&
        !program_excuse_failure(&node->env, death.how, death.text)) {
        world->observer->on_always(world->observer->context, node->index, world_now(world),
                                   world_event(world), death.how, death.text);
    }
    world->signature = NULL;
    node->is_dying = true;
    node_crash(node, death.how != NULL ? SQ_LIFE_CRASH : SQ_LIFE_EXIT);
    node->is_dying = false;
    if (node->has_left) {
        fault_start_again(world->faults, node);
    } else {
        supervisor_ended(node);
    }
}

void node_run(struct node *node)
{
    if (node->is_running) {
        return;
    }
    node->is_running = true;
    while (node->state != NODE_DOWN && !node->is_paused && !node->is_doomed) {
        bool has_ready = node->ready_first != NULL;
        bool has_item = !node->main_busy && node->inbox_first != NULL;
        if ((!has_ready && !has_item) || !world_step(node->world, &node->env)) {
            break;
        }
        if (has_ready) {
            run_task(node, node->ready_first);
        } else {
            start_item(node);
        }
    }
    node->is_running = false;
    if (node->is_doomed) {
        bury(node);
    }
}

void node_violate(struct node *node, struct node_death violation)
{
    node->world->signature = violation.signature;
    node->env.trace->always(&node->env, false, violation.how, violation.text);
    node->world->signature = NULL;
}

void node_die(struct node *node, struct node_death death)
{
    ASSERT(node == current_node);
    struct arena *arena = &node->world->arena;
    node->death =
        (struct node_death){arena_strdup(arena, death.how), arena_strdup(arena, death.text), NULL};
    if (death.signature != NULL) {
        node->death.signature = memcpy(arena_alloc(arena, sizeof(*death.signature)),
                                       death.signature, sizeof(*death.signature));
    }
    node->is_doomed = true;
    fiber_forsake(node->running->fiber);
}

/* Nobody listens (gRPC: no connection), or who listens is full (gRPC: REFUSED_STREAM). Only in the
 * latter case the answer is marked as one by a server that did not look at the request. */
static void refuse(struct node *node, struct packet *packet, enum sq_status status)
{
    if (packet->kind != PACKET_REQUEST) {
        trace_about(&node->world->trace, packet);
        world_trace(node->world, TRACE_DROP, node->index, packet->from, 3);
    } else if (status == SQ_E_REFUSED && packet->channel != 0) {
        acceptor_refuse(node, packet);
    } else if (status == SQ_E_OVERLOADED) {
        net_turn_away(node->world->net, node->index, packet->reply_to);
    } else {
        net_answer(node->world->net, node->index,
                   &(struct sq_reply_options){.to = packet->reply_to, .status = status}, 0);
    }
    packet_unref(node->world->net, packet);
}

static bool is_for_kernel(const struct packet *packet)
{
    return packet->kind == PACKET_MESSAGE && packet->slot == NET_SLOT_KERNEL;
}

/* True if no host has the packet's destination address any more. A stopped container still refuses
 * the built-in clients, which stand for users who come through a published port. */
static bool is_for_old_address(const struct node *node, const struct packet *packet)
{
    return (node->state == NODE_DOWN && node->needs_new_address) ||
           (packet->address != 0 && !networks_has_address(node, packet->address)) ||
           (is_for_kernel(packet) && networks_is_vacant(node, packet->address)) ||
           (node->world->arp != NULL && arp_discards(node, packet));
}

enum net_port node_port(const struct node *node, const struct packet *packet)
{
    const bool is_awaited = packet->kind >= PACKET_REPLY && node->state == NODE_BOOTING;
    if (is_for_kernel(packet) && networks_is_misdirected(node, packet)) {
        return NET_PORT_CLOSED;
    }
    if (node->host->is_off || node->host->is_suspended || is_for_old_address(node, packet)) {
        return NET_PORT_OFF;
    }
    if (is_for_kernel(packet) && node->kernel.ops == NULL) {
        return NET_PORT_CLOSED;
    }
    return node->state == NODE_UP || is_awaited ? NET_PORT_OPEN : NET_PORT_CLOSED;
}

void node_receive(struct node *node, struct packet *packet)
{
    const enum net_port port = node_port(node, packet);
    if (port == NET_PORT_OFF) {
        trace_about(&node->world->trace, packet);
        world_trace(node->world, TRACE_DROP, node->index, packet->from, 4);
        packet_unref(node->world->net, packet);
        return;
    }
    if (port == NET_PORT_CLOSED) {
        if (is_for_kernel(packet)) {
            kernel_refuse(node, packet);
        }
        refuse(node, packet, SQ_E_REFUSED);
        return;
    }
    if (packet->channel != 0 && acceptor_receive(node, packet)) {
        packet_unref(node->world->net, packet);
        return;
    }
    /* The network stack keeps the data, so a full inbox loses nothing. */
    const struct spec_host *host = &node->group->host;
    const uint32_t wakeups_max = host->is_queue_unlimited ? WAKEUPS_MAX : host->queue_limit;
    if (is_for_kernel(packet) &&
        (!kernel_receive(node, packet) || node->inbox_count >= wakeups_max)) {
        packet_unref(node->world->net, packet);
        return;
    }
    if (packet->kind == PACKET_REPLY &&
        (packet->reply_to.caller >> 24) != (node->env.incarnation & 0xff)) {
        packet_unref(node->world->net, packet);
        return;
    }
    if (node->inbox_count >= host->queue_limit && packet->kind != PACKET_HANG_UP) {
        if (node->dropped++ == 0 && host->is_queue_unlimited) {
            program_interfere(&node->env, INTERFERENCE_QUEUE_LIMIT,
                              "squall dropped requests beyond 1,000,000 queued ones in the group");
        }
        if (host->on_full == SPEC_FULL_REJECT && !node->is_paused) {
            refuse(node, packet, SQ_E_OVERLOADED);
        } else {
            trace_about(&node->world->trace, packet);
            world_trace(node->world, TRACE_DROP, node->index, packet->from, 5);
            packet_unref(node->world->net, packet);
        }
        return;
    }
    packet->arrived_ns = world_now(node->world);
    static const enum item_kind kinds[] = {[PACKET_MESSAGE] = ITEM_MESSAGE,
                                           [PACKET_REQUEST] = ITEM_REQUEST,
                                           [PACKET_REPLY] = ITEM_REPLY,
                                           [PACKET_HANG_UP] = ITEM_HANG_UP};
    node_post(
        node,
        (struct item){.kind = kinds[packet->kind], .packet = packet, .priority = packet->priority});
}
