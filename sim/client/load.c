/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clients. An operation takes an idle client identity, last used first, or makes a new one: an open
 * load never waits for a client. An identity whose operation ended INFO is never used again, for
 * that operation may still take effect; the next new one takes its place in memory. A process has
 * the number load * 2^24 + identity (2^20 where there are more than 256 loads), and its session on
 * the wire the next one: both are unique in the run.
 *
 * Callers. Operations take turns with the clients of the load, each of which has a stub of its own:
 * a connection, a belief about the leader, a budget, a breaker and limits. A client that has not
 * asked anything yet costs a pointer. Where the keys are shared out among copies of a group, a
 * client has a stub for each of them.
 *
 * Relief. While the spec's relief sheds load (a probe arm), an open load draws every operation and
 * starts its share of them, by a stream of its own; of a closed load, users beyond the share rest.
 * So what is asked afterwards is what would have been asked without it.
 *
 * Scale (a fault). Below one, an open load draws every operation as ever and a coin of its own
 * stream decides which of them start. Above one, a second arrival process runs beside the first, at
 * the rate that is missing, and its operations come from a second source: the superposition of two
 * Poisson processes is one of the sum of the rates. Each scale starts it anew, with a whole gap.
 * Neither touches a stream of the first, so two runs that differ in the scale agree on all else.
 *
 * Virtual users (closed loop) are sources of operations, each with streams of its own, so what one
 * draws does not depend on how fast another is. An open load is one source, two when it is scaled
 * up. The number of users may change, by stages or by a scale: user i acts while the number is
 * above i. One that is to stop ends its operation, and rests when it would start the next; a ramp
 * has changed by a user when the straight line has reached the next whole number.
 *
 * Read, modify, write (YCSB) is two operations of one client: an update follows the answer at once.
 *
 * Not here: when an open load asks (arrivals.h), and what is asked (workload.h); sessions that
 * outlive a time-out. */
#include "sim/client/load.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/vec.h"
#include "sim/client/arrivals.h"
#include "sim/client/contenders.h"
#include "sim/client/read_back.h"
#include "sim/client/reader.h"
#include "sim/client/request.h"
#include "sim/client/session.h"
#include "sim/client/spared_keys.h"
#include "sim/client/watchers.h"
#include "sim/client/workload.h"
#include "sim/core/request_flows.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/status.h"

#include <stdlib.h>

#define IDENTITY_BITS      24
#define IDENTITY_BITS_MANY 20 /* of many loads, each can have fewer clients */
#define USERS_MAX          1000000
#define IDLE_NS            1000000 /* a virtual user waits so long if no contender is idle */
#define CONFINED_IN_FLIGHT 8 /* operations, beyond which a confined load adds none */

enum {
    SOURCE_ALL = 0,   /* of an open load: what it does anyhow */
    SOURCE_EXTRA = 1, /* and what it does when it is scaled up */
};

static_assert(1 << IDENTITY_BITS_MANY > USERS_MAX, "each user has an identity");
static_assert(SPEC_LOADS_MAX <= 1 << (32 - IDENTITY_BITS_MANY), "the index of a load fits above");

/* One for an open load, one for each virtual user. */
struct source {
    struct workload_source asks;
    struct rng think;
    struct rng shed;
    bool is_resting; /* a user who is one too many */
};

struct identity {
    uint32_t number;
    uint32_t source;      /* of the running operation */
    uint64_t sequence;    /* operations so far */
    uint64_t next_value;  /* that its key is updated to when it is answered; 0: it is not */
    uint32_t value_bytes; /* that it writes */
    uint32_t actor;       /* this and the next two: as in struct workload_call */
    uint32_t node;
    bool has_node;
    uint32_t request; /* the index of the running operation in the load's flow */
};

struct load {
    struct world *world;
    const struct spec_load *spec;
    uint32_t index;
    uint32_t identity_bits;
    int64_t end_ns;
    const struct spec_client *policy; /* of its clients, at present */
    struct stub **stubs;              /* by group and client; NULL: it has not asked there yet */
    uint32_t client_count;
    struct vec active; /* struct stub *: those that are there */
    struct arrivals arrivals;
    uint32_t factor;       /* millionths */
    struct rng thin;       /* a factor below one: who stays */
    struct arrivals extra; /* above one: beside `arrivals` */
    struct rng extra_rng;
    sched_handle extra_event;
    bool is_confined; /* a fault limits its keys */
    bool has_failed; /* the operation that ended last */
    struct vec sources;    /* struct source */
    uint32_t user_count;   /* closed loop: who act, before the factor */
    uint32_t active_count; /* and after it */
    struct workload workload;
    struct watchers *watchers;     /* NULL unless the workload is `watch` */
    struct contenders *contenders; /* NULL unless it is `lock` */
    const char *name;              /* of its streams */
    uint64_t arrival_count;
    uint64_t extra_count;
    struct load_scaling scaled; /* `due` without the operations of the workload */
    uint32_t next_user;         /* of an open load: they take turns */
    struct vec identities;      /* struct identity */
    uint32_t identity_count;    /* that there have been */
    struct vec idle;            /* uint32_t, places among them, the last used on top */
    struct vec given_up;        /* the same of those that are never used again */
    unsigned char *payload;
    uint8_t *usual_statuses;
    struct spared_keys spared;
};

static void *allocate(size_t count, size_t size)
{
    void *memory = calloc(count, size);
    if (memory == NULL) {
        machine_refused("out of memory (%zu items of %zu bytes of a load)", count, size);
    }
    return memory;
}

/* ----------------------------------------------------------------------------------- operations */

static uint32_t make_identity(struct load *load)
{
    ASSERT(load->identity_count >> load->identity_bits == 0);
    if (load->given_up.count == 0) {
        *(uint32_t *)vec_add(&load->given_up) = load->identities.count;
        vec_add(&load->identities);
    }
    const uint32_t index = *(uint32_t *)vec_pop(&load->given_up);
    struct identity *identity = vec_at(&load->identities, index);
    *identity = (struct identity){.number = load->identity_count++};
    return index;
}

static uint32_t take_identity(struct load *load)
{
    return load->idle.count > 0 ? *(uint32_t *)vec_pop(&load->idle) : make_identity(load);
}

static bool is_closed(const struct load *load)
{
    return spec_load_is_closed(load->spec);
}

static struct source *source_at(const struct load *load, uint32_t index)
{
    return vec_at(&load->sources, index);
}

/* A source that is not there yet draws what it would have drawn. */
static void grow_sources(struct load *load, uint32_t count)
{
    const uint64_t seed = load->world->seed;
    for (uint32_t i = load->sources.count; i < count; i++) {
        const bool is_extra = !is_closed(load) && i == SOURCE_EXTRA;
        struct source *source = vec_push(&load->sources);
        *source = (struct source){
            .asks = {.keys = rng_stream(seed, load->name, i, is_extra ? "extra keys" : "keys"),
                     .kinds = rng_stream(seed, load->name, i, is_extra ? "extra kinds" : "kinds"),
                     .amounts =
                         rng_stream(seed, load->name, i, is_extra ? "extra amounts" : "amounts")},
            .think = rng_stream(seed, load->name, i, "think"),
            .shed = rng_stream(seed, load->name, i, is_extra ? "extra shed" : "shed"),
            .is_resting = true,
        };
    }
}

static void on_vu(void *context, struct sched_event *event);

static void push(struct load *load, int64_t time_ns,
                 void (*fire)(void *context, struct sched_event *event), uint64_t word)
{
    if (time_ns >= load->end_ns &&
        !(fire == on_vu && workload_is_amid(load->spec, &source_at(load, (uint32_t)word)->asks))) {
        return;
    }
    struct sched_event *event = sched_push(&load->world->sched, time_ns, NULL);
    event->fire = fire;
    event->context = load;
    event->kind = TRACE_LOAD;
    event->words[0] = word;
}

static void on_attempt(void *context, uint64_t word)
{
    struct load *load = context;
    history_attempt(&load->world->history, (uint32_t)word);
}

static void on_done(void *context, uint64_t word, const struct stub_result *result);

/* Whom the operation is sent by: its client, to the group that has its key. */
static struct stub *stub_for(struct load *load, const struct sq_operation *operation)
{
    const uint32_t user = operation->user;
    return load_stub(load, user < load->client_count ? user : user % load->client_count,
                     spec_group_of(&load->spec->client, operation->key));
}

/* Sends an operation of the identity, whose process it gets. */
static void ask(struct load *load, struct stub *stub, uint32_t index,
                struct sq_operation *operation)
{
    const int64_t now = world_now(load->world);
    struct identity *identity = vec_at(&load->identities, index);
    identity->sequence++;
    operation->process = load->index << load->identity_bits | identity->number;
    const struct request_sender sender = {.session = (uint64_t)operation->process + 1,
                                          .sequence = identity->sequence,
                                          .value_bytes = identity->value_bytes,
                                          .http = &load->workload.http};
    const size_t size = request_write(load->payload, operation, &sender);
    const uint64_t place = history_invoke(&load->world->history, operation, now);
    struct request_flow *flow = flows_at(&load->world->flows, load->index);
    if (flow != NULL) {
        const bool is_http = load->spec->requests != NULL;
        const uint16_t entry = (uint16_t)load->workload.http.request;
        identity->request = flow->requests.count;
        *(struct flow_request *)vec_add(&flow->requests) = (struct flow_request){
            .start_ns = now,
            .end_ns = FLOW_NEVER,
            .labels = {[FLOW_KIND] = is_http ? entry : operation_kind_of(operation),
                       [FLOW_PART] = is_http ? entry : operation->kind - 1,
                       [FLOW_NODE] = UINT16_MAX}};
    }
    stub_call(stub, &(struct stub_call_options){
                        .data = load->payload,
                        .size = size,
                        .intended_ns = now,
                        .has_index = identity->has_node,
                        .index = identity->node,
                        .has_condition = operation->kind == SQ_KV_STEPS,
                        .on_attempt = on_attempt,
                        .on_done = on_done,
                        .context = load,
                        .word = (uint64_t)index << 32 | place,
                    });
}

/* Read, modify, write: the second half. False when there is none. */
static bool write_back(struct load *load, uint32_t index, const struct sq_operation *read)
{
    struct identity *identity = vec_at(&load->identities, index);
    const uint64_t value = identity->next_value;
    identity->next_value = 0;
    if (value == 0 || read->outcome != SQ_OUTCOME_OK || load->world->is_auditing ||
        world_now(load->world) >= load->end_ns) {
        return false;
    }
    struct sq_operation update = {.load = read->load,
                                  .user = read->user,
                                  .kind = SQ_KV_UPDATE,
                                  .key = read->key,
                                  .argument = value};
    ask(load, stub_for(load, &update), index, &update);
    return true;
}

/* Tells the read-back, and faults that wait for an acknowledgement. */
static void on_success(struct world *world, const struct sq_operation *operation)
{
    if (world->read_back != NULL) {
        read_back_on_success(world->read_back, operation);
    }
    bool is_update = operation->kind == SQ_KV_UPDATE;
    for (uint32_t i = 0; world->awaited != 0 && i < operation->step_count; i++) {
        is_update = is_update || spec_step_is_storing(operation->steps[i].kind);
    }
    if (is_update && world->awaited != 0) {
        node_happen(&world->nodes[operation->replied_by], SPEC_EVENT_ACKNOWLEDGED, 0, NULL);
    }
}

static void on_done(void *context, uint64_t word, const struct stub_result *result)
{
    struct load *load = context;
    struct world *world = load->world;
    const struct sq_operation *operation = vec_at(&world->history.operations, (uint32_t)word);
    const uint32_t identity = (uint32_t)(word >> 32);
    request_complete(&world->history, (uint32_t)word, result);
    load->has_failed = operation->outcome != SQ_OUTCOME_OK;
    if (operation->outcome == SQ_OUTCOME_OK) {
        on_success(world, operation);
    }
    const struct identity *sender = vec_at(&load->identities, identity);
    struct request_flow *flow = flows_at(&world->flows, load->index);
    if (flow != NULL) {
        struct flow_request *request = flows_end_request(flow, sender->request, operation);
        /* A follower that says so is not at fault. */
        if (result->status != SQ_E_NOT_LEADER || result->http_status == 0) {
            request->labels[FLOW_NODE] =
                (uint16_t)(result->replied_by != SQ_NODE_NONE ? result->replied_by
                                                              : result->sent_to);
        }
    }
    if (load->watchers != NULL) {
        watchers_complete(load->watchers, sender->actor, operation);
    } else if (load->contenders != NULL) {
        contenders_complete(load->contenders, sender->actor, operation);
    }
    if (write_back(load, identity, operation)) {
        return;
    }
    const bool is_given_up = operation->outcome == SQ_OUTCOME_INFO;
    *(uint32_t *)vec_add(is_given_up ? &load->given_up : &load->idle) = identity;
    if (is_closed(load)) {
        const struct identity *user = vec_at(&load->identities, identity);
        int64_t think_ns = dist_sample(&load->spec->think, &source_at(load, user->source)->think);
        push(load, time_add(world_now(world), think_ns), on_vu, user->source);
    }
}

/* Whose operation it is. */
static uint32_t user_of(struct load *load, uint32_t source)
{
    if (is_closed(load)) {
        return source;
    }
    const uint32_t user = load->next_user;
    load->next_user = user + 1 < load->spec->client.count ? user + 1 : 0;
    return user;
}

static bool is_shedding(const struct load *load)
{
    const struct spec_relief *relief = &load->world->spec->relief;
    int64_t now = world_now(load->world);
    return relief->is_shed && now >= relief->from_ns && now < relief->until_ns;
}

/* Does an operation of an open load start, or is it left out? */
static bool is_let_in(struct load *load, uint32_t source)
{
    bool is_in = true;
    if (source == SOURCE_ALL && load->factor < LOAD_SCALE_ONE) {
        is_in = rng_below(&load->thin, LOAD_SCALE_ONE) < load->factor;
        load->scaled.changed += !is_in;
    }
    if (is_shedding(load)) {
        bool is_kept =
            rng_chance(&source_at(load, source)->shed, load->world->spec->relief.shed_to);
        is_in = is_in && is_kept;
    }
    return is_in;
}

/* Has the client no room for one more, where that makes it none? Counts those. */
static bool is_unsent(struct load *load, const struct stub *stub)
{
    const struct spec_client *policy = load->policy;
    const uint64_t room = (uint64_t)policy->concurrency_max + policy->queue_limit;
    const struct sq_observer *observer = load->world->observer;
    const int64_t now = world_now(load->world);
    if (!policy->is_drop_unsent || policy->concurrency_max == 0 || stub_in_flight(stub) < room) {
        return false;
    }
    if (observer->on_dropped != NULL) {
        observer->on_dropped(observer->context, load->index, now);
    }
    world_probe(load->world, SQ_NODE_NONE, "client.operation-dropped");
    return true;
}

/* An operation that a scale has added is counted already. */
static void count_confined(struct load *load, uint32_t source)
{
    const bool is_added = is_closed(load) ? source >= load->user_count : source == SOURCE_EXTRA;
    load->scaled.changed += !is_added && load->workload.law.limit < load->workload.law.count;
}

/* A watcher or contender waits for the operation that it draws, so arrivals that are left out must
 * not draw one. */
static void start_call(struct load *load, uint32_t source)
{
    const int64_t now = world_now(load->world);
    const uint32_t user = user_of(load, source);
    struct stub *stub = stub_for(load, &(struct sq_operation){.user = user});
    struct workload_source *asks = &source_at(load, source)->asks;
    struct workload_call call = workload_begin_call(&load->workload);
    load->workload.count++;
    if (!is_closed(load) && (!is_let_in(load, source) || is_unsent(load, stub))) {
        return;
    }
    if (load->watchers != NULL) {
        watchers_draw(load->watchers, asks, now, &call);
    } else if (!contenders_draw(load->contenders, asks, now, &call)) {
        if (is_closed(load)) {
            push(load, time_add(now, IDLE_NS), on_vu, source);
        }
        return;
    }
    count_confined(load, source);
    struct sq_operation operation = workload_end_call(&load->workload, &call);
    operation.user = user;
    const uint32_t index = take_identity(load);
    struct identity *identity = vec_at(&load->identities, index);
    identity->source = source;
    identity->actor = call.actor;
    identity->node = call.node;
    identity->has_node = call.has_node;
    ask(load, stub, index, &operation);
}

/* Starts the source's next operation, intended now. */
static void start_operation(struct load *load, uint32_t source)
{
    if (spec_workload_is_coordination(load->spec->workload)) {
        start_call(load, source);
        return;
    }
    struct sq_operation operation;
    uint32_t draws = 0;
    do {
        workload_draw(&load->workload, &source_at(load, source)->asks, &operation);
    } while (load->spared.is_wanted && draws++ < SPARED_KEYS_REDRAWS &&
             spared_keys_are_hit(&load->spared, load->world, load->index, &operation));
    operation.user = user_of(load, source);
    struct stub *stub = stub_for(load, &operation);
    if (!is_closed(load) && (!is_let_in(load, source) || is_unsent(load, stub))) {
        return;
    }
    count_confined(load, source);
    const uint32_t index = take_identity(load);
    struct identity *identity = vec_at(&load->identities, index);
    identity->source = source;
    identity->next_value = load->workload.next_value;
    identity->value_bytes = load->workload.value_bytes;
    ask(load, stub, index, &operation);
}

static void on_vu(void *context, struct sched_event *event)
{
    struct load *load = context;
    struct world *world = load->world;
    uint32_t source = (uint32_t)event->words[0];
    world_trace(world, TRACE_LOAD, world->node_count + load->index, source, load->workload.count);
    if (world->is_auditing) {
        return;
    }
    const struct spec_relief *relief = &world->spec->relief;
    const bool is_scaled = (source < load->user_count) != (source < load->active_count);
    load->scaled.changed += is_scaled;
    if (source >= load->active_count &&
        (is_scaled || !workload_is_amid(load->spec, &source_at(load, source)->asks))) {
        load->scaled.due += is_scaled;
        source_at(load, source)->is_resting = true;
        return;
    }
    uint64_t kept = (uint64_t)load->active_count * (relief->shed_to >> 16) >> 16;
    if (is_shedding(load) && source >= kept) {
        push(load, relief->until_ns, on_vu, source);
        return;
    }
    start_operation(load, source);
}

static void on_arrival(void *context, struct sched_event *event);

static void push_arrival(struct load *load)
{
    int64_t time_ns = arrivals_advance(&load->arrivals, arrivals_draw_gap(&load->arrivals));
    push(load, time_add(load->spec->start_ns, time_ns), on_arrival, load->arrival_count);
    load->arrival_count++;
}

static void on_arrival(void *context, struct sched_event *event)
{
    struct load *load = context;
    struct world *world = load->world;
    world_trace(world, TRACE_LOAD, world->node_count + load->index, event->words[0],
                load->workload.count);
    if (world->is_auditing) {
        return;
    }
    push_arrival(load);
    start_operation(load, SOURCE_ALL);
}

/* ---------------------------------------------------------------------------------------- scale */

static void on_extra(void *context, struct sched_event *event);

static void push_extra(struct load *load)
{
    ASSERT(load->factor > LOAD_SCALE_ONE);
    const wide gap = (wide)arrivals_draw_gap(&load->extra) * LOAD_SCALE_ONE;
    const int64_t since_ns = arrivals_advance(&load->extra, gap / (load->factor - LOAD_SCALE_ONE));
    const int64_t time_ns = time_add(load->spec->start_ns, since_ns);
    if (time_ns < load->end_ns) {
        struct sched_event *event = sched_push(&load->world->sched, time_ns, &load->extra_event);
        event->fire = on_extra;
        event->context = load;
        event->kind = TRACE_LOAD;
        event->words[0] = load->extra_count;
    }
    load->extra_count++;
}

/* A confined load is to provoke conflicts. An overload would instead leave a backlog, which can
 * keep a correct server from recovering in time. */
static bool backs_off(const struct load *load)
{
    const uint32_t in_flight = load->identities.count - load->idle.count - load->given_up.count;
    return load->is_confined && (load->has_failed || in_flight >= CONFINED_IN_FLIGHT);
}

static void on_extra(void *context, struct sched_event *event)
{
    struct load *load = context;
    struct world *world = load->world;
    load->extra_event = 0;
    world_trace(world, TRACE_LOAD, world->node_count + load->index, event->words[0],
                load->workload.count);
    if (world->is_auditing) {
        return;
    }
    push_extra(load);
    if (!backs_off(load)) {
        load->scaled.changed++;
        start_operation(load, SOURCE_EXTRA);
    }
}

/* The second arrival process, from now on. */
static void scale_arrivals(struct load *load)
{
    if (load->extra_event != 0) {
        sched_cancel(&load->world->sched, load->extra_event);
        load->extra_event = 0;
    }
    if (load->factor <= LOAD_SCALE_ONE) {
        return;
    }
    grow_sources(load, SOURCE_EXTRA + 1);
    const int64_t since_ns = world_now(load->world) - load->spec->start_ns;
    const struct rng rng = load->extra.spec != NULL ? load->extra.rng : load->extra_rng;
    arrivals_init(&load->extra, load->spec, rng);
    arrivals_seek(&load->extra, since_ns > 0 ? since_ns : 0);
    push_extra(load);
}

/* As many users act as the stages and the scale say; those who rest and are to act start. */
static void set_users(struct load *load, uint32_t user_count)
{
    const int64_t now = world_now(load->world);
    const int64_t start_ns = load->spec->start_ns > now ? load->spec->start_ns : now;
    const uint32_t before = load->active_count;
    const uint64_t scaled = (uint64_t)user_count * load->factor / LOAD_SCALE_ONE;
    load->user_count = user_count;
    load->active_count = scaled < USERS_MAX ? (uint32_t)scaled : USERS_MAX;
    grow_sources(load, load->active_count);
    for (uint32_t i = before; i < load->active_count; i++) {
        struct source *source = source_at(load, i);
        if (source->is_resting) {
            source->is_resting = false;
            push(load, start_ns, on_vu, i);
        }
    }
}

/* ---------------------------------------------------------------------------------------- ramps */

/* Users of a ramping load since_ns after its start, and in *next_ns when that changes, INT64_MAX:
 * no more. */
static uint32_t ramp_at(const struct spec_load *spec, int64_t since_ns, int64_t *next_ns)
{
    uint32_t from = spec->vus;
    int64_t start_ns = 0;
    for (uint32_t i = 0; i < spec->stage_count; i++) {
        const struct spec_stage *stage = &spec->stages[i];
        const int64_t inside_ns = since_ns - start_ns;
        if (inside_ns < stage->duration_ns) {
            const uint32_t to = (uint32_t)stage->target_per_1000s;
            const bool is_rising = to > from;
            const uint32_t change = is_rising ? to - from : from - to;
            const wide length = (uint64_t)stage->duration_ns;
            const uint32_t done = (uint32_t)((wide)(uint64_t)inside_ns * change / length);
            const wide next = change > 0 ? (length * (done + 1) + change - 1) / change : length;
            *next_ns = start_ns + (int64_t)next;
            return is_rising ? from + done : from - done;
        }
        start_ns += stage->duration_ns;
        from = (uint32_t)stage->target_per_1000s;
    }
    *next_ns = INT64_MAX;
    return from;
}

static void on_ramp(void *context, struct sched_event *event)
{
    struct load *load = context;
    struct world *world = load->world;
    int64_t next_ns;
    const uint32_t count = ramp_at(load->spec, world_now(world) - load->spec->start_ns, &next_ns);
    world_trace(world, TRACE_LOAD, world->node_count + load->index, event->words[0], count);
    if (world->is_auditing) {
        return;
    }
    set_users(load, count);
    push(load, time_add(load->spec->start_ns, next_ns), on_ramp, event->words[0] + 1);
}

/* --------------------------------------------------------------------------------------- public */

static void make_identities(struct load *load)
{
    vec_init(&load->identities, sizeof(struct identity), UINT32_C(1) << load->identity_bits);
    vec_init(&load->idle, sizeof(uint32_t), UINT32_C(1) << load->identity_bits);
    vec_init(&load->given_up, sizeof(uint32_t), UINT32_C(1) << load->identity_bits);
    for (uint32_t i = 0; i < load->spec->client.count; i++) {
        make_identity(load);
    }
    for (uint32_t i = load->spec->client.count; i > 0; i--) {
        *(uint32_t *)vec_add(&load->idle) = i - 1;
    }
}

static struct stub *stub_at(const struct load *load, uint32_t index)
{
    return *(struct stub **)vec_at(&load->active, index);
}

/* Apart, as a client has its stubs already but the first time. */
__attribute__((noinline)) static struct stub *make_stub(struct load *load, uint32_t client,
                                                        uint32_t copy)
{
    struct world *world = load->world;
    const char *name = load->name;
    if (copy > 0) { /* chance of its own */
        const uint32_t group = load->spec->client.target_group + copy;
        name = arena_printf(&world->arena, "%s/%s", name, world->spec->groups[group].name);
    }
    const struct stub_caller caller = {.endpoint = world->node_count + load->index,
                                       .name = name,
                                       .incarnation = client,
                                       .client = client,
                                       .copy = copy,
                                       .counts = world_calls(world, load->index)};
    struct stub *stub = stub_new(world, &caller, load->policy);
    vec_append(&load->active, &stub);
    load->stubs[(size_t)copy * load->client_count + client] = stub;
    return stub;
}

struct stub *load_stub(struct load *load, uint32_t client, uint32_t group)
{
    const uint32_t copy = group - load->spec->client.target_group;
    ASSERT(client < load->client_count);
    ASSERT(copy < spec_copies(&load->spec->client));
    struct stub *stub = load->stubs[(size_t)copy * load->client_count + client];
    return stub != NULL ? stub : make_stub(load, client, copy);
}

void load_renew_chance(struct load *load, uint64_t chance)
{
    struct rng *const own[] = {&load->arrivals.rng, &load->extra.rng, &load->extra_rng,
                               &load->thin};
    for (uint32_t i = 0; i < ARRAY_COUNT(own); i++) {
        rng_renew(own[i], chance);
    }
    for (uint32_t i = 0; i < load->sources.count; i++) {
        struct source *source = source_at(load, i);
        rng_renew(&source->asks.keys, chance);
        rng_renew(&source->asks.kinds, chance);
        rng_renew(&source->think, chance);
        rng_renew(&source->shed, chance);
    }
    for (uint32_t i = 0; i < load->active.count; i++) {
        stub_renew_chance(stub_at(load, i), chance);
    }
}

void load_set_policy(struct load *load, const struct spec_client *policy)
{
    load->policy = policy;
    for (uint32_t i = 0; i < load->active.count; i++) {
        stub_set_policy(stub_at(load, i), policy);
    }
}

void load_on_hang_up(struct load *load, sq_node node, int64_t before_ns)
{
    for (uint32_t i = 0; i < load->active.count; i++) {
        stub_on_hang_up(stub_at(load, i), node, before_ns);
    }
}

void load_on_reset(struct load *load, sq_node node, bool (*is_hit)(void *context), void *context)
{
    for (uint32_t i = 0; i < load->active.count; i++) {
        stub_on_reset(stub_at(load, i), node, is_hit, context);
    }
}

bool load_is_at_rest(const struct load *load)
{
    uint32_t at = 0;
    while (at < load->active.count && stub_in_flight(stub_at(load, at)) == 0) {
        at++;
    }
    return at == load->active.count;
}

uint32_t load_new_process(struct load *load)
{
    ASSERT(load->identity_count >> load->identity_bits == 0);
    return load->index << load->identity_bits | load->identity_count++;
}

struct watchers *load_watchers(struct load *load)
{
    return load->watchers;
}

uint8_t *load_usual_statuses(struct load *load)
{
    return load->usual_statuses;
}

struct workload *load_workload(struct load *load)
{
    return &load->workload;
}

struct load *load_new(struct world *world, uint32_t index)
{
    ASSERT(index < world->spec->load_count);
    ASSERT(world->spec->load_count <= SPEC_LOADS_MAX);
    const struct spec_load *spec = &world->spec->loads[index];
    ASSERT(spec->record_count >= 1);
    ASSERT(spec->start_ns >= 0);
    ASSERT(spec->duration_ns >= 0);
    struct load *load = allocate(1, sizeof(*load));
    load->world = world;
    load->spec = spec;
    load->index = index;
    load->identity_bits =
        world->spec->load_count > 1 << (32 - IDENTITY_BITS) ? IDENTITY_BITS_MANY : IDENTITY_BITS;
    load->end_ns = time_add(spec->start_ns, spec->duration_ns);
    const char *name = arena_printf(&world->arena, "load %s", spec->name);
    load->name = name;
    load->usual_statuses = arena_alloc(&world->arena, world->spec->loads[index].request_count + 1);
    load->spared.is_wanted = spared_keys_are_wanted(world->spec);
    load->factor = LOAD_SCALE_ONE;
    load->policy = &spec->client;
    load->client_count = spec_callers(&spec->client);
    const uint32_t copies = spec_copies(&spec->client);
    load->stubs = allocate((size_t)copies * load->client_count, sizeof(struct stub *));
    vec_init(&load->active, sizeof(struct stub *), UINT32_MAX);
    load_stub(load, 0, spec->client.target_group);
    arrivals_init(&load->arrivals, spec, rng_stream(world->seed, name, 0, "arrivals"));
    load->thin = rng_stream(world->seed, name, 0, "thin");
    load->extra_rng = rng_stream(world->seed, name, 0, "extra arrivals");
    vec_init(&load->sources, sizeof(struct source), USERS_MAX);
    grow_sources(load, is_closed(load) ? 0 : SOURCE_ALL + 1);
    make_identities(load);
    workload_init(&load->workload, spec, index, &world->zipf);
    load->workload.session = session_new(world, index);
    if (spec->workload == SPEC_WORKLOAD_WATCH) {
        const struct spec_group *group = &world->spec->groups[spec->client.target_group];
        load->watchers = watchers_new(&load->workload, &world->nodes[group->first], group->count);
    } else if (spec->workload == SPEC_WORKLOAD_LOCK) {
        load->contenders = contenders_new(&load->workload);
    }
    load->payload = allocate(request_size_max(workload_bytes_max(spec)), 1);
    return load;
}

void load_free(struct load *load)
{
    if (load == NULL) {
        return;
    }
    for (uint32_t i = 0; i < load->active.count; i++) {
        stub_free(stub_at(load, i));
    }
    vec_release(&load->active);
    free(load->stubs);
    vec_release(&load->identities);
    vec_release(&load->idle);
    vec_release(&load->given_up);
    vec_release(&load->sources);
    watchers_free(load->watchers);
    contenders_free(load->contenders);
    workload_release(&load->workload);
    free(load->payload);
    free(load);
}

void load_start(struct load *load)
{
    ASSERT(load->arrival_count == 0);
    if (!is_closed(load)) {
        push_arrival(load);
        return;
    }
    if (load->spec->executor == SPEC_CONSTANT_VUS) {
        set_users(load, load->spec->vus);
        return;
    }
    int64_t next_ns;
    set_users(load, ramp_at(load->spec, 0, &next_ns));
    push(load, time_add(load->spec->start_ns, next_ns), on_ramp, 0);
}

void load_set_scale(struct load *load, uint32_t factor)
{
    ASSERT(factor <= LOAD_SCALE_MAX);
    if (factor == load->factor) {
        return;
    }
    load->factor = factor;
    if (is_closed(load)) {
        set_users(load, load->user_count);
    } else {
        scale_arrivals(load);
    }
}

void load_confine_keys(struct load *load, uint32_t count)
{
    struct keys *keys = &load->workload.law;
    ASSERT(count > 0);
    load->is_confined = count != UINT32_MAX;
    keys->limit = count < keys->count ? count : keys->count;
}

struct load_scaling load_scaling(const struct load *load)
{
    return (struct load_scaling){.due = load->scaled.due + load->workload.count,
                                 .changed = load->scaled.changed};
}
