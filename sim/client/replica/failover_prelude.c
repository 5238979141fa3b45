/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/replica/failover_prelude.h"

#include "sim/fault/permanent.h"
#include "sim/host/program/log_topic.h"
#include "sim/host/program/operator.h"
#include "sim/spec/mix.h"
#include "sim/spec/operations.h"

static bool is_action_of(const struct run_spec *spec, const struct spec_fault *fault,
                         sq_node leader)
{
    return fault->mixed != NULL && fault->mixed->is_action && fault->mixed->unless == NULL &&
           spec_runs_command(spec, fault) && node_set_has(&fault->selector.nodes, leader) &&
           (fault->selector.role == SQ_ROLE_NONE || fault->selector.role == SQ_ROLE_LEADER);
}

/* The actions take turns. NULL: the leader has none. */
static const struct spec_fault *choose_action(const struct run_spec *spec, sq_node leader,
                                              uint64_t turn)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        count += is_action_of(spec, &spec->faults[i], leader);
    }
    for (uint32_t i = 0, index = 0; i < spec->fault_count && count > 0; i++) {
        if (is_action_of(spec, &spec->faults[i], leader) && index++ == turn % count) {
            return &spec->faults[i];
        }
    }
    return NULL;
}

bool failover_prelude_begin(const struct failover_plan *plan,
                            void (*kill)(void *, struct sched_event *), void *context)
{
    struct world *world = plan->store->world;
    const uint64_t turn = failover_plan_turn(world);
    if (!failover_plan_settings(plan->store)->may_be_hasty || turn % 2 == 0 ||
        plan->store->report.failover.kill_count > 0) {
        return false;
    }
    struct node *leader = &world->nodes[plan->leader];
    const struct spec_fault *action = choose_action(world->spec, plan->leader, turn / 2);
    log_topic_print(&leader->env, LOG_FAILOVER,
                    "[squall] the leader is partitioned from its followers, to test the failover");
    fault_leave_cut_off(world->faults, plan->leader, &plan->followers);
    if (action != NULL) {
        (void)operator_run(leader, action->signal, action->name);
    }
    /* Other nodes get time to hear of the change, but the followers do not yet miss the leader. */
    replicas_schedule(world, world->spec->mix->timeout_ns * 3 / 4, kill, context);
    return true;
}
