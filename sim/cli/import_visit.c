/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only one request is in flight, so the traffic between programs meanwhile is likely its effect. */
#include "sim/cli/import_visit.h"

#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/exchange.h"
#include "sim/input/source.h"
#include "sim/run.h"

#include <string.h>

#define TIMEOUT_NS      (3 * NS_PER_S)   /* as that of the test's client */
#define REPLY_BYTES_MAX SOURCE_BYTES_MAX /* as for an OpenAPI document in a file */

struct call {
    struct exchange exchange; /* first, so that the two pointers convert */
    struct dialogue_pool pool;
    struct dialogue dialogue; /* finds the end of the reply */
    struct text reply;
    bool is_over;
};

static void on_note(struct traffic_listener *listener, const struct traffic_note *note)
{
    const struct import_visit *own = CONTAINER_OF(listener, struct import_visit, listener);
    struct survey_node *nodes = own->visit.survey->nodes;
    if (note->is_built_in || note->kind == TRAFFIC_OPENING) {
        return;
    }
    if (note->kind == TRAFFIC_UNOPENED) {
        nodes[note->caller].refuser = nodes[note->callee].group;
        nodes[note->caller].refused_ports[note->callee] = note->port;
    } else {
        nodes[note->caller].callees[note->callee] = true;
    }
    if (note->kind == TRAFFIC_SENT && own->reached != NULL) {
        own->reached[note->callee] = true;
    }
}

static bool step(struct world *world, int64_t until_ns)
{
    return !world->is_cpu_spent && !world->is_spinning && world_fire_held(world, until_ns);
}

static void on_alarm(void *, struct sched_event *)
{
}

/* Time advances only to an event. */
static void pass_time(struct survey_visit *visit, int64_t ns)
{
    struct world *world = CONTAINER_OF(visit, struct import_visit, visit)->world;
    const int64_t until_ns = world_now(world) + ns;
    sched_push(&world->sched, until_ns, NULL)->fire = on_alarm;
    while (step(world, until_ns)) {
    }
}

static void on_dialogue(struct dialogue *, enum dialogue_event, const struct dialogue_origin *)
{
}

static void on_data(struct exchange *exchange, const char *data, size_t size)
{
    struct call *call = (struct call *)exchange;
    if (!call->is_over) {
        text_add_bytes(&call->reply, data, size);
        (void)dialogue_feed(&call->dialogue, DIALOGUE_CALLEE, data, size);
        call->is_over = call->dialogue.first == NULL || call->reply.length > REPLY_BYTES_MAX;
    }
}

static uint32_t count_lives(const struct world *world)
{
    uint32_t sum = 0;
    for (sq_node i = 0; i < world->node_count; i++) {
        sum += world->nodes[i].life;
    }
    return sum;
}

static struct survey_reply send_request(struct survey_visit *visit,
                                        const struct survey_node *target, uint16_t port,
                                        bool uses_tls, const char *request)
{
    struct import_visit *own = CONTAINER_OF(visit, struct import_visit, visit);
    struct world *world = own->world;
    struct node *node = &world->nodes[target - visit->survey->nodes];
    bool *reached = arena_alloc_array(own->arena, world->node_count, sizeof(bool));
    struct survey_reply reply = {.data = "", .reached = reached};
    if (!operator_listens_on(node, port)) {
        return reply;
    }
    const uint32_t lives = count_lives(world);
    const uint32_t life = node->life;
    const int64_t until_ns = world_now(world) + TIMEOUT_NS;
    struct call *call = arena_alloc(own->arena, sizeof(*call));
    call->exchange = (struct exchange){.port = port,
                                       .uses_tls = uses_tls,
                                       .number = own->request_count++,
                                       .request = {request, strlen(request)},
                                       .on_data = on_data};
    call->pool = (struct dialogue_pool){.arena = own->arena, .on_event = on_dialogue};
    text_init(&call->reply);
    dialogue_init(&call->dialogue, &call->pool);
    (void)dialogue_feed(&call->dialogue, DIALOGUE_CALLER, request, strlen(request));
    own->reached = reached;
    node_post(node, (struct item){.kind = ITEM_POST, .run = exchange_open, .argument = call});
    while (!call->is_over && !call->exchange.is_closed && node->life == life &&
           step(world, until_ns)) {
    }
    own->reached = NULL;
    reply.has_ended_node = count_lives(world) != lives;
    if (call->is_over || call->exchange.is_closed) {
        reply.size = call->reply.length;
        reply.data = arena_memdup(own->arena, text_of(&call->reply), reply.size + 1);
    }
    call->is_over = true;
    text_release(&call->reply);
    if (node->life == life) {
        node_post(node, (struct item){.kind = ITEM_POST, .run = exchange_close, .argument = call});
    }
    return reply;
}

void import_visit_init(struct import_visit *own, struct world *world, const struct survey *survey,
                       struct arena *arena)
{
    *own = (struct import_visit){
        .visit = {survey, send_request, pass_time, world->spec->date_shift_ns},
        .listener = {on_note},
        .world = world,
        .arena = arena};
    traffic_listen(world, &own->listener);
}

void import_visit_run(struct import_visit *own, const struct survey_request *request)
{
    struct world *world = own->world;
    const struct sq_observer *observer = world->observer;
    const int64_t programs_cpu_ns = world->programs_cpu_ns;
    if (request->on_visit != NULL && world->end == WORLD_TIME_LIMIT) {
        world_hold(world);
        request->on_visit(request->context, &own->visit);
        world->observer = observer;
        world->programs_cpu_ns += programs_cpu_ns;
    }
    traffic_listen(world, NULL);
}
