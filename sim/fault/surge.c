/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/surge.h"

#include "sim/spec/part.h"

#define BURST_OPERATIONS_MIN 10

struct surge {
    struct world *world;
    int64_t end_ns;
    struct sq_fault_event told;
};

static void tell(struct surge *surge)
{
    struct world *world = surge->world;
    trace_about(&world->trace, &surge->told);
    world_trace(world, TRACE_FAULT, TRACE_NOBODY, surge->told.id, surge->told.fault);
    if (world->observer->on_fault != NULL) {
        world->observer->on_fault(world->observer->context, &surge->told);
    }
}

static void push(struct surge *surge, int64_t time_ns, void (*fire)(void *, struct sched_event *))
{
    struct sched_event *event = sched_push(&surge->world->sched, time_ns, NULL);
    event->fire = fire;
    event->context = surge;
    event->kind = TRACE_FAULT;
}

static void fire_end(void *context, struct sched_event *event)
{
    (void)event;
    struct surge *surge = context;
    surge->told.end = world_now(surge->world);
    tell(surge);
}

static void fire_start(void *context, struct sched_event *event)
{
    (void)event;
    struct surge *surge = context;
    surge->told.id = fault_next_id(surge->world->faults);
    surge->told.start = world_now(surge->world);
    surge->told.end = INT64_MAX;
    tell(surge);
    push(surge, surge->end_ns, fire_end);
}

/* A small burst is a step of a script, and no fault, unless a recovery is measured from it. */
static bool is_step(const struct run_spec *spec, const struct spec_load *load)
{
    return load->executor == SPEC_BURST && load->operation_count < BURST_OPERATIONS_MIN &&
           !load->is_trigger && !spec->metastability.is_asked && !part_checks_recovery(spec);
}

void surge_start(struct world *world)
{
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (!spec_load_is_surge(spec, i) || is_step(spec, &spec->loads[i])) {
            continue;
        }
        const struct spec_load *load = &spec->loads[i];
        struct surge *surge = arena_alloc(&world->arena, sizeof(*surge));
        surge->world = world;
        surge->end_ns = spec_load_end(load);
        surge->told = (struct sq_fault_event){
            .fault = spec->fault_count + i,
            .name = load->name,
            .kind = "Load",
            .action = "surge",
            .target = load->client.target != NULL ? load->client.target : "",
        };
        push(surge, load->start_ns, fire_start);
    }
}
