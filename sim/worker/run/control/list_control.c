/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An application may answer a find with only one page of its records, which looks like lost data.
 */
#include "sim/worker/run/control/controls.h"

#include "analysis/metastability/trigger.h"
#include "sim/client/load.h"
#include "sim/client/session.h"
#include "sim/client/workload.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>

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

static bool is_needed(const struct control_subject *subject)
{
    return result_find_violation(subject->result, CHECK_NAME) != NULL;
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    const struct world *world = subject->runner->world;
    for (uint32_t i = 0; i < world->load_count; i++) {
        struct control control = {.load = i};
        const uint32_t length = length_in(world, i);
        const bool may_be_page = length > 0;
        if (may_be_page && control_run(subject->runner, repeat, &control) &&
            control.length == length) {
            finding->name = CHECK_NAME;
            (void)snprintf(finding->note.text, sizeof(finding->note.text),
                           "the find of the load '%s' lists only %u records, even without faults. "
                           "If the list has pages, give the find '{page}' or 'pages'",
                           world->spec->loads[i].name, length);
            return true;
        }
    }
    return false;
}

const struct control_ops list_control = {is_needed, compare};
