/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/observations.h"

#include "analysis/recovery/recovery_unchecked.h"
#include "analysis/recovery/terms.h"
#include "analysis/run/fact.h"
#include "analysis/run/inconclusive.h"
#include "analysis/run/result.h"
#include "sim/base/order.h"
#include "sim/core/request_flows.h"
#include "sim/core/world.h"
#include "sim/fault/aim.h"
#include "sim/fault/commands.h"
#include "sim/fault/io_sites.h"
#include "sim/host/node.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"
#include "sim/host/program/templates.h"
#include "sim/host/traffic/reached.h"
#include "sim/spec/load_shape.h"
#include "sim/worker/run/control/reference_run.h"

#include <stdio.h>

static_assert(PART_METRIC_SIZE == RESULT_METRIC_SIZE, "an observation is a metric");
static_assert(PART_NAME_SIZE == RESULT_TARGET_SIZE, "the name of a part is the subject of a note");

static void observations_set(struct run_result *result, enum part_kind kind, const char *name,
                             int64_t value)
{
    char metric[PART_METRIC_SIZE];
    part_metric(kind, name, metric);
    result_set_metric(result, metric, (double)value);
}

static void observe(void *context, enum part_kind kind, const char *name, int64_t value)
{
    observations_set(context, kind, name, value);
}

/* The number of successes or, if there are none, minus the number of failures. False: no such
 * request was sent. */
static bool count_requests(const struct request_flow *flow, struct flow_filter filter,
                           int64_t *value)
{
    bool is_sent = false;
    *value = 0;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        if (flow_matches(filter, request)) {
            is_sent = true;
            *value = flow_is_success(request) ? max_i64(*value, 0) + 1
                                              : *value - (*value <= 0 && request->error != 0);
        }
    }
    return is_sent;
}

static void observe_load(const struct spec_load *load, const struct request_flow *flow,
                         struct run_result *result)
{
    int64_t value;
    for (uint32_t i = 0; i < part_request_count(load); i++) {
        if (count_requests(flow, (struct flow_filter){FLOW_PART, i}, &value)) {
            char name[PART_NAME_SIZE];
            part_request_name(load, i, name);
            observations_set(result, PART_UNTESTED_REQUEST, name, value);
        }
    }
    count_requests(flow, (struct flow_filter){FLOW_WHOLE, 0}, &value);
    observations_set(result, PART_UNTESTED_LOAD, load->name, max_i64(value, 0));
}

/* Two ports of a group may have steps with the same description. */
static void add_count(void *context, const char *metric, uint64_t value)
{
    char name[RESULT_METRIC_SIZE];
    result_copy_text(name, sizeof(name), metric);
    (value > 0 ? result_set_metric : result_add_metric)(context, name, (double)value);
}

struct noting {
    struct notes *notes;
    struct run_result *result;
};

static bool has_note(const struct notes *notes, uint32_t kind, const char *subject)
{
    for (uint32_t i = 0; i < notes->items.count; i++) {
        const struct notes_item *note = vec_at(&notes->items, i);
        if (note->kind == kind && strcmp(note->subject, subject) == 0) {
            return true;
        }
    }
    return false;
}

/* Only a part's first note is shown. A service that has exited has one before its calls are missed.
 */
static void add_note(void *context, enum part_kind kind, const char *name, const char *text,
                     bool has_stopped_calls)
{
    const struct noting *noting = context;
    const uint32_t note_kind = interference_note(part_interference(kind));
    if (has_note(noting->notes, note_kind, name)) {
        return;
    }
    if (has_stopped_calls) {
        fact_set(noting->result, FACT_STOPPED_CALLS, name, 1);
    }
    notes_add(noting->notes, note_kind, SQ_NODE_NONE, name, text);
}

static void observe_recovery(struct world *world, struct run_result *result)
{
    struct recovery_unchecked run = {.spec = world->spec,
                                     .flows = &world->flows,
                                     .observer = {observe, result},
                                     .note = add_note,
                                     .note_context = &(struct noting){&world->notes, result}};
    for (sq_node i = 0; i < world->node_count; i++) {
        if (!node_is_member(&world->nodes[i]) || lifecycle_has_completed(&world->nodes[i])) {
            node_set_add(&run.retired, i);
        }
    }
    recovery_unchecked_review(&run, result);
}

void observations_export(struct world *world, struct reference_run *reference,
                         struct run_result *result)
{
    const struct part_observer observer = {observe, result};
    for (uint32_t i = 0; i < world->load_count && part_has_user_code(world->spec); i++) {
        observe_load(&world->spec->loads[i], flows_at(&world->flows, i), result);
    }
    aim_export(world->faults, add_count, result);
    io_sites_export(world->faults, add_count, result);
    commands_export(world->faults, add_count, result);
    if (world->services != NULL) {
        services_observe(world, &observer);
        lifecycle_observe(world, &observer);
        reached_observe(traffic_reached(world), &observer);
        templates_observe(world, &observer);
    }
    do {
        observe_recovery(world, result);
    } while (reference_run_continue(reference));
    inconclusive_review(world->spec, &world->flows, result);
}

/* ------------------------------------------------------------------------------------ diagnosis */

static bool is_note_of(const struct result_note *note, const struct spec_load *load)
{
    const size_t length = strlen(load->name);
    return strncmp(note->subject, load->name, length) == 0 &&
           ((note->kind == interference_note(INTERFERENCE_UNTESTED_LOAD) &&
             note->subject[length] == '\0') ||
            (note->kind == interference_note(INTERFERENCE_UNTESTED_REQUEST) &&
             note->subject[length] == '/'));
}

static bool is_noted(const struct run_result *result, const struct spec_load *load)
{
    uint32_t i = 0;
    while (i < result->notes.count && !is_note_of(vec_at(&result->notes, i), load)) {
        i++;
    }
    return i < result->notes.count;
}

static void name_outage(const struct spec_load *load, enum part_outage outage,
                        char metric[PART_METRIC_SIZE])
{
    char name[PART_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), "%s%s", load->name, part_outage_suffix(outage));
    part_metric(PART_UNTESTED_LOAD, name, metric);
}

void observations_add_stop(struct world *world, struct fault_gap stop, struct run_result *result)
{
    const struct run_spec *spec = world->spec;
    if (stop.until_ns - stop.from_ns < recovery_grace_ns(spec)) {
        return;
    }
    char since[UNITS_BYTES];
    char metric[PART_METRIC_SIZE];
    notes_add(&world->notes, interference_note(INTERFERENCE_UNTESTED_LOAD), SQ_NODE_NONE,
              spec->loads[0].name,
              arena_printf(&world->arena, "no request of the load '%s' succeeded after %s",
                           spec->loads[0].name,
                           units_format_instant(stop.from_ns, since, sizeof(since))));
    name_outage(&spec->loads[0], PART_OUTAGE_VISIBLE, metric);
    result_set_metric(result, metric, (double)(stop.until_ns - stop.from_ns));
}

static void clear_outages(const struct spec_load *load, struct run_result *result)
{
    struct result_note *notes = result->notes.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        notes[kept] = notes[i];
        kept += is_note_of(&notes[i], load) ? 0 : 1;
    }
    result->notes.count = kept;
    for (enum part_outage outage = 0; outage <= PART_OUTAGE_LASTING; outage++) {
        char metric[PART_METRIC_SIZE];
        name_outage(load, outage, metric);
        if (outage != PART_OUTAGE_ENDED) {
            result_remove_metric(result, metric);
        }
    }
}

void observations_clear_outages(const struct run_spec *spec, const struct run_result *longer,
                                struct run_result *result)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (load_shape_is_held(spec, i) && (longer == NULL || !is_noted(longer, load))) {
            clear_outages(load, result);
        }
    }
}

void observations_doubt_recovery(const struct run_spec *spec, struct run_result *result)
{
    for (uint32_t i = 0; i < spec->load_count && result->suspect_until_ns > 0; i++) {
        const struct spec_load *load = &spec->loads[i];
        struct result_note note = {.kind = interference_note(INTERFERENCE_UNTESTED_LOAD),
                                   .count = 1};
        char metric[PART_METRIC_SIZE];
        if (load_shape_is_held(spec, i) && !is_noted(result, load)) {
            result_copy_text(note.subject, sizeof(note.subject), load->name);
            result_copy_text(note.text, sizeof(note.text),
                             "requests had not recovered at the end of the run, and longer runs "
                             "did not decide whether the temporary faults are the cause");
            result_add_note(result, &note);
            name_outage(load, PART_OUTAGE_LASTING, metric);
            result_set_metric(result, metric, UNITS_RATIO_ONE);
        }
    }
}
