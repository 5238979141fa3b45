/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the keys that aim a fault at the messages of real programs. */
#include "sim/input/build/build.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/fault_step.h"

#include <string.h>

#define AIM_WINDOW_NS_MAX NS_PER_S /* of the default */

static void check_programs(struct build *build, struct view view, const char *key,
                           const struct spec_selector *selector)
{
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct spec_group *group = &build->spec->groups[i];
        if (build_is_selected(selector, group) && strcmp(group->model_name, "process") == 0) {
            return;
        }
    }
    build_complain(
        build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
        "'%s' aims at the messages of real programs: select a group with 'model: process'", key);
}

static void read_window(struct build *build, struct view view, struct spec_fault *fault)
{
    const bool can_aim = spec_is_sudden_stop(fault) && fault->mode != SPEC_MODE_ROLLING &&
                         (view_has(view, "at") || view_has(view, "every"));
    if (fault->aim_window_ns > 0 && !can_aim) {
        build_complain(
            build, view, "aimWindow", MISTAKE_INAPPLICABLE_KEY,
            "'aimWindow' requires 'at' or 'every', without 'gracePeriod' or 'mode: rolling'");
    } else if (fault->aim_window_ns > 0) {
        check_programs(build, view, "aimWindow", &(struct spec_selector){.nodes = node_set_all()});
    } else if (can_aim && !view_has(view, "aimWindow") && fault->every.kind != DIST_CONSTANT &&
               spec_has_several_services(build->spec)) {
        fault->aim_window_ns = min_i64(dist_mean(&fault->every) / 2, AIM_WINDOW_NS_MAX);
    }
}

static const struct node_set *read_peers(struct build *build, struct view when)
{
    if (!view_has(when, "peer")) {
        return NULL;
    }
    const struct node_set nodes = build_nodes(
        build, when, "peer", arena_printf(build->arena, "group=%s", view_text(when, "peer")));
    return arena_memdup(build->arena, &nodes, sizeof(nodes));
}

static void read_message(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const links[] = {"target", "ports"};
    const struct view when = view_at(view, "when");
    struct spec_event *event = &fault->when;
    if (!view_has(when, "selector")) {
        const char *as = fault->selector.as;
        event->selector = fault->selector;
        event->selector.as = as != NULL && strcmp(as, SPEC_AS_EVENT) == 0 ? NULL : as;
        if (as != NULL) {
            spec_spare_clients(build->spec, &event->selector.nodes);
        }
    }
    for (uint32_t i = 0; i < view_count(when, "step"); i++) {
        event->what |= 1U << view_item_number(when, "step", i);
    }
    if ((event->what & STEP_IN_USE) != 0 && event->what != STEP_IN_USE) {
        build_complain(build, when, "step", MISTAKE_INCONSISTENT_VALUES,
                       "'in-use' stands for several steps: remove it, or the others");
    }
    if (view_number(when, "outlastExpiry", 0) != 0) {
        event->what |= STEP_OUTLASTS_EXPIRY;
        if (!view_has(view, "duration")) {
            build_complain(build, when, "outlastExpiry", MISTAKE_MISSING_PREREQUISITE,
                           "'outlastExpiry' requires the fault's 'duration'");
        }
    }
    event->peers = read_peers(build, when);
    check_programs(build, view, event->is_numbered ? "crashAt" : "when", &event->selector);
    for (uint32_t i = 0; i < ARRAY_COUNT(links); i++) {
        if (fault->action == SPEC_ACTION_RESET && view_has(view, links[i])) {
            build_complain(
                build, view, links[i], MISTAKE_CONFLICTING_KEYS,
                "a reset at a message ends that connection: replace '%s' with 'when.peer'",
                links[i]);
        }
    }
}

void build_steps(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const keys[] = {"step", "peer", "meanWait", "outlastExpiry"};
    const struct view when = view_at(view, "when");
    if (build->diag->count > 0) { /* the groups or the schedule may be incomplete */
        return;
    }
    read_window(build, view, fault);
    if (fault->when.kind == SPEC_EVENT_MESSAGE) {
        read_message(build, view, fault);
        return;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const bool is_of_io = fault->when.kind == SPEC_EVENT_IO && strcmp(keys[i], "meanWait") == 0;
        if (view_has(when, keys[i]) && !is_of_io) {
            build_complain(build, when, keys[i], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires 'message': write for example 'message: \"*\"'", keys[i]);
        }
    }
}
