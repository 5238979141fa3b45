/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/observations.h"

#include "analysis/run/result.h"
#include "sim/base/order.h"
#include "sim/client/load.h"
#include "sim/client/load_tally.h"
#include "sim/core/world.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"
#include "sim/host/program/templates.h"

#define MILD_ONE_IN 10 /* of the packets, or of the timeout */

static_assert(PART_METRIC_SIZE == RESULT_METRIC_SIZE, "an observation is a metric");
static_assert(PART_NAME_SIZE == RESULT_TARGET_SIZE, "the name of a part is the subject of a note");

static void add_metric(void *context, enum part_kind kind, const char *name, int64_t value)
{
    char metric[PART_METRIC_SIZE];
    part_metric(kind, name, metric);
    result_add_metric(context, metric, (double)value);
}

/* False for a mild fault, under which a correct system keeps serving. */
static bool can_block(const struct spec_fault *fault, const struct spec_load *load)
{
    const enum spec_fault_action action = fault->action;
    if (action == SPEC_ACTION_DELAY) {
        return dist_mean(&fault->delay) > load->client.timeout_ns / MILD_ONE_IN;
    }
    if (action == SPEC_ACTION_LOSS || action == SPEC_ACTION_CORRUPT) {
        return fault->probability > RNG_ALWAYS / MILD_ONE_IN || fault->bursts.loss_bad > 0;
    }
    return action != SPEC_ACTION_CLOCK && action != SPEC_ACTION_DUPLICATE;
}

struct faults {
    const struct run_spec *spec;
    const struct run_result *result;
};

static bool is_blocking(const struct run_spec *spec, const char *name, const struct spec_load *load)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (strcmp(spec->faults[i].name, name) == 0) {
            return can_block(&spec->faults[i], load);
        }
    }
    return true; /* a load spike */
}

/* struct load_context. The result has the faults in the order of their starts, up to a limit. */
static int64_t calm_ns(const void *context, const struct spec_load *load, int64_t from_ns,
                       int64_t until_ns)
{
    const struct faults *faults = context;
    const struct vec *list = &faults->result->faults;
    int64_t calm = 0;
    for (uint32_t i = 0; i < list->count && from_ns < until_ns; i++) {
        const struct result_fault *fault = vec_at(list, i);
        if (fault->end_ns > from_ns && is_blocking(faults->spec, fault->name, load)) {
            calm += max_i64(min_i64(fault->start_ns, until_ns) - from_ns, 0);
            from_ns = max_i64(fault->end_ns, fault->start_ns + 1);
        }
    }
    return faults->result->fault_total > list->count ? calm : calm + max_i64(until_ns - from_ns, 0);
}

void observations_export(struct world *world, struct run_result *result)
{
    const struct part_observer observer = {add_metric, result};
    if (world->services == NULL) {
        return;
    }
    const struct faults faults = {world->spec, result};
    struct load_context context = {.calm_ns = calm_ns, .faults = &faults};
    for (uint32_t i = 0; i < world->load_count; i++) {
        const int64_t success_ns = load_tally_success_ns(load_tally(world->loads[i]));
        context.success_ns = max_i64(context.success_ns, success_ns);
    }
    for (uint32_t i = 0; i < world->load_count; i++) {
        load_tally_observe(load_tally(world->loads[i]), &context, &observer);
    }
    services_observe(world, &observer);
    lifecycle_observe(world, &observer);
    templates_observe(world, &observer);
}
