/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/activity.h"

#include "sim/spec/program.h"

void activity_begin(struct activity *activity, const struct check_run *run, struct probes *probes)
{
    activity->probes = probes;
    activity->run = run;
    activity->leading = (struct node_set){0};
    for (uint32_t i = 0; i < run->spec->group_count; i++) {
        activity->leaders[i] = SQ_NODE_NONE;
    }
    if (run->spec->fault_count > 0) {
        probes_declare(probes, "node.restarted");
    }
}

void activity_on_role(struct activity *activity, sq_node node, sq_time time, enum sq_role role)
{
    const struct sq_node_info *info = &activity->run->nodes[node];
    sq_node *leader = &activity->leaders[info->group];
    if (role != SQ_ROLE_LEADER || info->group_size < 2) {
        node_set_remove(&activity->leading, node);
        return;
    }
    node_set_add(&activity->leading, node);
    if (*leader == SQ_NODE_NONE) {
        probes_declare(activity->probes, "leader.changed");
    } else if (*leader != node) {
        probes_hit(activity->probes, "leader.changed", time);
    }
    *leader = node;
}

void activity_on_life(struct activity *activity, const struct sq_life_event *life)
{
    if (life->what == SQ_LIFE_BOOT && life->incarnation > 1) {
        probes_hit(activity->probes, "node.restarted", life->time);
    } else if (life->what == SQ_LIFE_POWER) {
        probes_hit(activity->probes, "node.lost-power", life->time);
    }
    if (life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER || life->what == SQ_LIFE_EXIT) {
        node_set_remove(&activity->leading, life->node);
    }
}

void activity_finish(struct activity *activity, sq_time end, struct run_result *result)
{
    const struct check_run *run = activity->run;
    for (sq_node node = 0; node < run->node_count; node++) {
        const uint32_t group = run->nodes[node].group;
        const sq_node latest = activity->leaders[group];
        if (node_set_has(&activity->leading, node) && node != latest &&
            node_set_has(&activity->leading, latest) &&
            spec_runs_programs(&run->spec->groups[group])) {
            probes_hit(activity->probes, "leader.several-at-end", end);
        }
    }
    probes_finish(activity->probes, result);
}
