/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/activity.h"

void activity_begin(struct activity *activity, const struct check_run *run, struct probes *probes)
{
    activity->probes = probes;
    activity->run = run;
    for (uint32_t i = 0; i < run->spec->group_count; i++) {
        activity->leaders[i] = SQ_NODE_NONE;
    }
    if (run->spec->fault_count > 0) {
        probes_declare(probes, "node.restarted");
    }
}

void activity_on_role(struct activity *activity, sq_node node, enum sq_role role)
{
    const struct sq_node_info *info = &activity->run->nodes[node];
    sq_node *leader = &activity->leaders[info->group];
    if (role != SQ_ROLE_LEADER || info->group_size < 2) {
        return;
    }
    if (*leader == SQ_NODE_NONE) {
        probes_declare(activity->probes, "leader.changed");
    } else if (*leader != node) {
        probes_hit(activity->probes, "leader.changed");
    }
    *leader = node;
}

void activity_on_life(struct activity *activity, const struct sq_life_event *life)
{
    if (life->what == SQ_LIFE_BOOT && life->incarnation > 1) {
        probes_hit(activity->probes, "node.restarted");
    } else if (life->what == SQ_LIFE_POWER) {
        probes_hit(activity->probes, "node.lost-power");
    }
}
