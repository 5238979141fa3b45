/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/list_control.h"

#include "analysis/metastability/trigger.h"
#include "analysis/run/run_verdict.h"
#include "sim/client/load.h"
#include "sim/client/session.h"
#include "sim/client/workload.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>
#include <string.h>

#define CHECK_NAME "no-lost-acked-write"

struct control {
    uint32_t load;
    uint32_t length; /* as session_partial_list */
};

static uint32_t length_in(const struct world *world, uint32_t load)
{
    return session_partial_list(load_workload(world->loads[load])->session);
}

static void repeat(const struct runner *runner, struct world *world, void *context)
{
    struct control *control = context;
    struct run_spec *spec = arena_alloc(&runner->world->arena, sizeof(*spec));
    trigger_leave_out(runner->world->spec, &runner->world->arena, spec);
    spec->check_count = runner->world->spec->check_count; /* they ask for the final reads */
    spec->outage = NULL;
    world_reset(world, spec, runner->world->own_seed, NULL);
    const enum world_end end = world_run(world, INT64_MAX, UINT64_MAX);
    control->length = end == WORLD_TIME_LIMIT ? length_in(world, control->load) : 0;
    world_finish(world);
}

static void withdraw(struct run_result *result, const char *load, uint32_t length)
{
    struct result_violation *violations = result->violations.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        if (strcmp(violations[i].check, CHECK_NAME) != 0) {
            violations[kept++] = violations[i];
        }
    }
    result->violations.count = kept;
    struct result_check *row = result_check_row(result, CHECK_NAME);
    row->is_violated = row->is_known = false;
    row->is_unknown = true;
    (void)snprintf(row->why, sizeof(row->why),
                   "the find of the load '%s' lists only %u records, even without faults. If the "
                   "list has pages, give the find '{page}' or 'pages'",
                   load, length);
    run_verdict_decide(result,
                       (struct run_verdict_causes){.failure = result_first_violation(result)});
}

void list_control(struct runner *runner, struct run_result *result)
{
    const struct world *world = runner->world;
    for (uint32_t i = 0; i < world->load_count && result_find_violation(result, CHECK_NAME) != NULL;
         i++) {
        struct control control = {.load = i};
        const uint32_t length = length_in(world, i);
        if (length > 0 && control_run(runner, repeat, &control) && control.length == length) {
            withdraw(result, world->spec->loads[i].name, length);
        }
    }
}
