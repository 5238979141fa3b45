/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A shrunk run may have too few requests to tell a fixed system from a dead one. So a regression
 * test (sim/spec/regression.h) is repeated with a light, steady load. At the time limit all faults
 * end, and the run continues until the system has shown that it is alive. */
#include "sim/worker/run/control/controls.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/part.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>

#define RATE_PER_1000S 10000
#define STEP_NS        NS_PER_S /* between two looks at the requests */

struct control {
    int64_t healed_ns;
    char subject[PART_NAME_SIZE]; /* what has not shown that it is alive; "": nothing */
    const char *lack;
};

static void make_steady(struct spec_load *load, int64_t healed_ns)
{
    if (load->executor == SPEC_REPLAY) { /* a log has its own times */
        load->start_ns = healed_ns;
        return;
    }
    const bool is_slow = load->executor == SPEC_CONSTANT_ARRIVAL_RATE && load->rate_per_1000s > 0 &&
                         load->rate_per_1000s < RATE_PER_1000S;
    load->executor = spec_load_is_closed(load) ? SPEC_CONSTANT_VUS : SPEC_CONSTANT_ARRIVAL_RATE;
    load->vus = spec_load_is_closed(load) ? max_u32(load->vus, 1) : load->vus;
    load->rate_per_1000s = is_slow ? load->rate_per_1000s : RATE_PER_1000S;
    load->start_ns = min_i64(load->start_ns, healed_ns);
    load->duration_ns = INT64_MAX;
    load->stage_count = 0;
}

static const struct run_spec *longer_spec(const struct run_spec *own, struct arena *arena)
{
    struct run_spec *spec = arena_memdup(arena, own, sizeof(*spec));
    spec->loads = arena_memdup(arena, own->loads, own->load_count * sizeof(*own->loads));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (!spec_is_detector(spec, i)) {
            make_steady(&spec->loads[i], own->limit_ns);
        }
    }
    spec->limit_ns += own->regression.within_ns;
    spec->check_count = 0;
    spec->counts_writes = false;
    spec->outage = NULL;
    return spec;
}

static void name_lack(struct control *control, const char *subject, const char *lack)
{
    if (control->subject[0] == '\0') {
        result_copy_text(control->subject, sizeof(control->subject), subject);
        control->lack = lack;
    }
}

static bool accepts(const struct run_spec *spec, enum interference_kind kind, const char *subject)
{
    return spec_accepts(spec, interference_row_of(kind)->word, subject);
}

/* A kind that the load has not sent after the faults demands nothing, but the whole load does. */
static bool is_served(const struct request_flow *flow, struct flow_filter filter, int64_t since_ns)
{
    bool is_demanded = filter.label == FLOW_WHOLE;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        if (flow_matches(filter, request) && request->start_ns >= since_ns) {
            is_demanded = true;
            if (flow_is_success(request)) {
                return true;
            }
        }
    }
    return !is_demanded;
}

static void review_load(const struct world *world, uint32_t index, struct control *control)
{
    static const char lack[] = "had no successful request";
    const struct spec_load *load = &world->spec->loads[index];
    const struct request_flow *flow = flows_at(&world->flows, index);
    if (spec_is_detector(world->spec, index) ||
        accepts(world->spec, INTERFERENCE_UNTESTED_LOAD, load->name)) {
        return;
    }
    if (!is_served(flow, (struct flow_filter){FLOW_WHOLE, 0}, control->healed_ns)) {
        name_lack(control, load->name, lack);
    }
    for (uint32_t i = 0; i < part_request_count(load); i++) {
        char name[PART_NAME_SIZE];
        part_request_name(load, i, name);
        if (!is_served(flow, (struct flow_filter){FLOW_PART, i}, control->healed_ns) &&
            !accepts(world->spec, INTERFERENCE_UNTESTED_REQUEST, name)) {
            name_lack(control, name, lack);
        }
    }
}

static bool serves_loads(const struct world *world, struct control *control)
{
    control->subject[0] = '\0';
    for (uint32_t i = 0; i < world->spec->load_count; i++) {
        review_load(world, i, control);
    }
    return control->subject[0] == '\0';
}

static void observe_program(void *context, enum part_kind kind, const char *name, int64_t value)
{
    if (kind == PART_UNTESTED_SERVICE && value == SERVICE_BROKEN) {
        name_lack(context, name, "was not running and healthy");
    } else if (kind == PART_UNFINISHED_WORKLOAD && value == 0) {
        name_lack(context, name, "did not complete");
    }
}

/* Without a load, only the end of the run shows the state of the programs. */
static void repeat(const struct runner *runner, struct world *world, void *context)
{
    struct control *control = context;
    const struct run_spec *spec = longer_spec(runner->world->spec, &runner->world->arena);
    world_reset(world, spec, runner->world->own_seed, NULL);
    enum world_end end = world_run(world, control->healed_ns, UINT64_MAX);
    fault_heal(world->faults);
    bool is_alive = false;
    for (int64_t at_ns = control->healed_ns + STEP_NS; end == WORLD_RUNNING && !is_alive;
         at_ns += STEP_NS) {
        end = world_run(world, at_ns, UINT64_MAX);
        is_alive = spec->load_count > 0 && serves_loads(world, control) &&
                   !lifecycle_awaits_workload(world);
    }
    world_finish(world);
    if (!is_alive && serves_loads(world, control) && world->services != NULL) {
        const struct part_observer observer = {observe_program, control};
        services_observe(world, &observer);
        lifecycle_observe(world, &observer);
    }
    if (!is_alive && end != WORLD_TIME_LIMIT) {
        name_lack(control, spec->name, "ended early");
    }
}

static bool is_needed(const struct control_subject *subject)
{
    return subject->runner->world->spec->regression.is_asked &&
           subject->result->verdict == VERDICT_PASS;
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    const struct run_spec *spec = subject->runner->world->spec;
    struct control control = {.healed_ns = spec->limit_ns};
    if (!control_run(subject->runner, repeat, &control)) {
        name_lack(&control, spec->name, "had too many nodes");
    }
    char within[UNITS_BYTES];
    struct result_note *note = &finding->note;
    *note = (struct result_note){.kind = interference_note(INTERFERENCE_UNTESTED_REGRESSION),
                                 .count = 1};
    result_copy_text(note->subject, sizeof(note->subject), control.subject);
    (void)snprintf(note->text, sizeof(note->text),
                   "the system may be dead: in a run with %s more after all faults, '%.100s' %s",
                   units_format_duration(spec->regression.within_ns, within, sizeof(within)),
                   control.subject, control.lack != NULL ? control.lack : "");
    return control.subject[0] != '\0';
}

const struct control_ops regression_control = {is_needed, compare};
