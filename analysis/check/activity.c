/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/activity.h"

#include "sim/base/probe_name.h"
#include "sim/spec/program.h"

#include <stdio.h>

void activity_begin(struct activity *activity, const struct check_run *run, struct probes *probes)
{
    activity->probes = probes;
    activity->run = run;
    operations_begin(&activity->operations, run);
    activity->leading = (struct node_set){0};
    activity->following = (struct node_set){0};
    activity->first_leading = (struct node_set){0};
    for (uint32_t i = 0; i < run->spec->group_count; i++) {
        activity->leaders[i] = SQ_NODE_NONE;
    }
    if (run->spec->fault_count > 0) {
        probes_declare(probes, "node.restarted");
    }
}

static uint32_t count_in_group(const struct node_set *nodes, const struct spec_group *group)
{
    struct node_set members = node_set_range(group->first, group->count);
    node_set_keep(&members, nodes);
    return node_set_count(&members);
}

/* Programs start in any role, and a group with shards has several leaders. There, only a promotion
 * changes the leader of a shard. A replica of Redis Cluster also starts as a primary for a moment.
 */
static bool is_leader_change(const struct activity *activity, sq_node node, sq_time time)
{
    const uint32_t index = activity->run->nodes[node].group;
    const struct spec_group *group = &activity->run->spec->groups[index];
    if (spec_runs_programs(group) &&
        (time <= 0 || count_in_group(&activity->first_leading, group) > 1)) {
        return time > 0 && node_set_has(&activity->following, node);
    }
    return activity->leaders[index] != node;
}

void activity_on_role(struct activity *activity, sq_node node, sq_time time, enum sq_role role)
{
    const struct sq_node_info *info = &activity->run->nodes[node];
    sq_node *leader = &activity->leaders[info->group];
    if (time <= 0 || activity->run->faults.span.count == 0) {
        (role == SQ_ROLE_LEADER ? node_set_add : node_set_remove)(&activity->first_leading, node);
    }
    if (role == SQ_ROLE_FOLLOWER) {
        node_set_add(&activity->following, node);
    }
    if (role != SQ_ROLE_LEADER || info->group_size < 2) {
        node_set_remove(&activity->leading, node);
        return;
    }
    node_set_add(&activity->leading, node);
    if (*leader == SQ_NODE_NONE) {
        probes_declare(activity->probes, "leader.changed");
    } else if (is_leader_change(activity, node, time)) {
        probes_hit(activity->probes, "leader.changed", time);
        operations_on_failover(&activity->operations, node, time);
    }
    node_set_remove(&activity->following, node);
    *leader = node;
}

void activity_on_life(struct activity *activity, const struct sq_life_event *life)
{
    operations_on_life(&activity->operations, life);
    if (life->what == SQ_LIFE_BOOT && life->incarnation > 1) {
        probes_hit(activity->probes, "node.restarted", life->time);
    } else if (life->what == SQ_LIFE_POWER) {
        probes_hit(activity->probes, "node.lost-power", life->time);
    }
    if (life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER || life->what == SQ_LIFE_EXIT) {
        node_set_remove(&activity->leading, life->node);
        node_set_remove(&activity->following, life->node);
    }
}

/* A Redis Cluster has one leader for each shard. */
static bool has_leader_per_shard(const struct activity *activity, const struct spec_group *group,
                                 sq_time end)
{
    return probes_was_hit(activity->probes, "client.redis-moved", end) &&
           count_in_group(&activity->leading, group) <=
               count_in_group(&activity->first_leading, group);
}

/* Does a program still lead although another one has become the leader after it? */
static bool is_deposed(const struct activity *activity, sq_node node, sq_time time)
{
    const uint32_t index = activity->run->nodes[node].group;
    const struct spec_group *group = &activity->run->spec->groups[index];
    const sq_node latest = activity->leaders[index];
    return node_set_has(&activity->leading, node) && node != latest && spec_runs_programs(group) &&
           !has_leader_per_shard(activity, group, time);
}

void activity_on_wrong_result(struct activity *activity, sq_time time)
{
    for (sq_node node = 0; node < activity->run->node_count; node++) {
        if (is_deposed(activity, node, time)) {
            probes_hit(activity->probes, "leader.deposed-at-failure", time);
        }
    }
}

void activity_finish(struct activity *activity, sq_time end, struct run_result *result)
{
    const struct check_run *run = activity->run;
    bool has_leaders = false;
    for (sq_node node = 0; node < run->node_count; node++) {
        const uint32_t group = run->nodes[node].group;
        has_leaders |= activity->leaders[group] != SQ_NODE_NONE;
        if (is_deposed(activity, node, end) &&
            node_set_has(&activity->leading, activity->leaders[group])) {
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), PROBE_LEADERS_METRIC "%s",
                           run->spec->groups[group].name);
            result_add_metric(result, name, 1);
            probes_hit(activity->probes, "leader.several-at-end", end);
        }
    }
    operations_finish(&activity->operations, has_leaders, result);
    probes_finish(activity->probes, result);
}
