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

static_assert(PART_METRIC_SIZE == RESULT_METRIC_SIZE, "an observation is a metric");
static_assert(PART_NAME_SIZE == RESULT_TARGET_SIZE, "the name of a part is the subject of a note");

static void add_metric(void *context, enum part_kind kind, const char *name, int64_t value)
{
    char metric[PART_METRIC_SIZE];
    part_metric(kind, name, metric);
    result_add_metric(context, metric, (double)value);
}

/* When the last fault ended. INT64_MAX: one lasted until the end, or not all are stored. */
static int64_t quiet_ns_of(const struct run_result *result)
{
    int64_t quiet_ns = result->fault_total > result->faults.count ? INT64_MAX : 0;
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct result_fault *fault = vec_at(&result->faults, i);
        quiet_ns = max_i64(quiet_ns, fault->end_ns);
    }
    return quiet_ns;
}

void observations_export(struct world *world, struct run_result *result)
{
    const struct part_observer observer = {add_metric, result};
    if (world->services == NULL) {
        return;
    }
    const int64_t quiet_ns = quiet_ns_of(result);
    for (uint32_t i = 0; i < world->load_count; i++) {
        load_tally_observe(load_tally(world->loads[i]), quiet_ns, &observer);
    }
    services_observe(world, &observer);
    lifecycle_observe(world, &observer);
    templates_observe(world, &observer);
}
