/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program may stop pinging its watchdog just before a fault begins, which then seems to explain
 * the reset. To find such a program, the run is repeated, and gets no faults from that moment on.
 */
#include "sim/worker/run/control/controls.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/watchdog_pings.h"
#include "sim/spec/interference.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>

#define STEP_NS NS_PER_S /* between two looks at the pings */

enum control_end {
    CONTROL_PINGS,
    CONTROL_IDLES, /* it has neither a further ping nor a reset */
    CONTROL_RESETS,
    CONTROL_LIMIT,
    CONTROL_NO_WORLD,
};

struct control {
    sq_node node;
    const struct watchdog_cut *cut;
    int64_t healed_ns;
    enum control_end end;
};

/* Repeats the run without faults from `healed_ns` on. The last ping may then come later, and so may
 * the reset. A further ping exceeds the series in both number and time. */
static void repeat(const struct runner *runner, struct world *world, void *context)
{
    struct control *control = context;
    const struct watchdog_cut *cut = control->cut;
    const int64_t healed_ns = control->healed_ns;
    const int64_t end_ns = cut->reset_ns + (cut->reset_ns - cut->fault_ns);
    int64_t until_ns = max_i64(cut->fault_ns - 1, 0);
    world_reset(world, runner->world->spec, runner->seed, NULL);
    enum world_end end = world_run(world, max_i64(healed_ns - 1, 0), UINT64_MAX);
    fault_heal(world->faults);
    if (end == WORLD_RUNNING && healed_ns < cut->fault_ns) {
        end = world_run(world, until_ns, UINT64_MAX);
    }
    const struct watchdog_pings *pings = operator_watchdog_pings(&world->nodes[control->node]);
    const uint64_t total = max_u64(cut->pings, pings->total);
    while (end == WORLD_RUNNING && until_ns < end_ns && pings->total <= total &&
           pings->resets <= cut->resets) {
        until_ns += STEP_NS;
        end = world_run(world, until_ns, UINT64_MAX);
    }
    control->end = pings->resets > cut->resets                          ? CONTROL_RESETS
                   : end == WORLD_CPU_LIMIT || end == WORLD_EVENT_LIMIT ? CONTROL_LIMIT
                   : pings->total > total                               ? CONTROL_PINGS
                                                                        : CONTROL_IDLES;
    world_finish(world);
}

/* Why the faults do not explain the reset; NULL: they do. An earlier fault may be the cause, if the
 * next one was unrelated. Only a further ping shows that. */
static const char *find_doubt(struct runner *runner, sq_node node, const struct watchdog_cut *cut)
{
    struct control control = {node, cut, cut->fault_ns, CONTROL_NO_WORLD};
    control_run(runner, repeat, &control);
    if (control.end == CONTROL_RESETS && cut->first_ns < cut->fault_ns) {
        control.healed_ns = cut->first_ns;
        control_run(runner, repeat, &control);
        control.end = control.end != CONTROL_IDLES ? control.end : CONTROL_RESETS;
    }
    switch (control.end) {
    case CONTROL_PINGS:
    case CONTROL_IDLES:
        break;
    case CONTROL_RESETS:
        return "its program also stops pinging without that fault";
    case CONTROL_LIMIT:
        return "the run without that fault reached time.cpuLimit or time.eventLimit";
    case CONTROL_NO_WORLD:
        return "squall could not repeat the run without that fault";
    }
    return NULL;
}

/* The reset that only a fault seems to explain, or NULL. */
static const struct watchdog_cut *cut_of(struct node *node)
{
    return operator_ops_of(node) != NULL ? watchdog_doubtful_cut(node) : NULL;
}

static bool is_needed(const struct control_subject *subject)
{
    struct world *world = subject->runner->world;
    for (sq_node i = 0; subject->result->verdict == VERDICT_PASS && i < world->node_count; i++) {
        if (cut_of(&world->nodes[i]) != NULL) {
            return true;
        }
    }
    return false;
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    struct world *world = subject->runner->world;
    for (sq_node i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        const struct watchdog_cut *cut = cut_of(node);
        const char *doubt = cut != NULL ? find_doubt(subject->runner, i, cut) : NULL;
        if (doubt != NULL) {
            finding->note = controls_note(INTERFERENCE_UNPINGED_WATCHDOG, node);
            (void)snprintf(finding->note.text, sizeof(finding->note.text),
                           "a watchdog reset %.64s during a fault, but %s", node->env.name, doubt);
            return true;
        }
    }
    return false;
}

const struct control_ops watchdog_control = {is_needed, compare};
