/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads clock and CPU faults: which clocks jump, and whether a slowdown has any work to slow. */
#include "sim/input/build/build.h"

#include <string.h>

/* Checks that the node's service time uses the CPU, which is all that a slowdown affects. */
static void check_slowdown(struct build *build, struct view view,
                           const struct spec_selector *selector)
{
    const struct run_spec *spec = build->spec;
    const struct spec_group *idle = NULL;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        const struct sq_model *model = group->model;
        if (!build_is_selected(selector, group) || model == NULL || group->options == NULL) {
            continue;
        }
        bool takes_time = false;
        for (uint32_t j = 0; j < model->option_count; j++) {
            const char *text = group->options[j].text;
            takes_time = takes_time || (strcmp(model->options[j].name, "uses") == 0 &&
                                        text != NULL && strcmp(text, "time") == 0);
        }
        if (!takes_time) {
            return;
        }
        idle = group;
    }
    if (idle != NULL) {
        build_report(build, view, "slowdown", diag_demand, MISTAKE_INEFFECTIVE_FAULT,
                     "'slowdown' does not affect '%s', whose service time uses no CPU: write "
                     "'uses: processor' there, or 'action: capacity, factor: 25%%'",
                     idle->name);
    }
}

/* Reads which clocks jump. */
static void read_clocks(struct build *build, struct view view, struct spec_fault *fault)
{
    enum { REALTIME, MONOTONIC };
    const uint32_t count = view_count(view, "clockIds");
    fault->keeps_date = count > 0;
    for (uint32_t i = 0; i < count; i++) {
        const int64_t id = view_item_number(view, "clockIds", i);
        fault->keeps_date = fault->keeps_date && id != REALTIME;
        fault->jumps_monotonic = fault->jumps_monotonic || id == MONOTONIC;
    }
    if (count > 0 && !view_has(view, "timeOffset")) {
        build_complain(build, view, "clockIds", MISTAKE_MISSING_PREREQUISITE,
                       "'clockIds' requires 'timeOffset'");
    }
}

void build_host_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    if (fault->action == SPEC_ACTION_CPU) {
        check_slowdown(build, view, &fault->selector);
    } else {
        read_clocks(build, view, fault);
    }
}
