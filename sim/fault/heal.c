/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Ends all faults, for a while or until the end of the run. NodeChaos faults end last, because
 * nodes that start need their disks and the network. */
#include "sim/fault/process.h"

#include "sim/base/order.h"
#include "sim/fault/membership.h"
#include "sim/fault/permanent.h"
#include "sim/fault/pods.h"
#include "sim/fault/reset.h"
#include "sim/host/node.h"
#include "sim/spec/interference.h"

static void end_kind(struct fault_set *set, bool is_node_chaos,
                     void (*end)(struct fault_process *process))
{
    for (uint32_t i = 0; i < set->count; i++) {
        struct fault_process *process = &set->processes[i];
        if (process->is_active && (process->fault->kind == SPEC_NODE_CHAOS) == is_node_chaos) {
            end(process);
        }
    }
}

void fault_stop_until(struct fault_set *set, int64_t until_ns)
{
    set->quiet_until_ns = max_i64(set->quiet_until_ns, until_ns);
    end_kind(set, false, fault_cut_short);
    end_kind(set, true, fault_cut_short);
}

/* Only the run shows how long orderly stops take, so the scenario's checks cannot predict this. */
static void note_unfinished_rollout(const struct fault_process *process)
{
    const struct spec_fault *fault = process->fault;
    const bool is_slow = fault->grace_ns > 0 || spec_changes_members(fault->action) ||
                         spec_is_pod_operation(fault->action);
    if (process->is_active && is_slow && fault_is_once(fault) &&
        !node_set_is_empty(&process->waiting)) {
        notes_add(&process->set->world->notes, SQ_NOTE_FAILED_COMMAND,
                  node_set_first(&process->waiting), fault->name,
                  "the rolling fault did not reach this node before `time.limit`");
    }
}

void fault_cease(struct fault_set *set)
{
    set->is_healed = true;
    for (uint32_t i = 0; i < set->count; i++) {
        if (!set->processes[i].is_active && set->processes[i].event != 0) {
            sched_cancel(&set->world->sched, set->processes[i].event);
            set->processes[i].event = 0;
        }
    }
}

static void on_cease(void *context, struct sched_event *)
{
    fault_cease(context);
}

void fault_cease_at(struct fault_set *set, int64_t time_ns)
{
    struct sched_event *event = sched_push(&set->world->sched, time_ns, NULL);
    event->fire = on_cease;
    event->context = set;
    event->kind = TRACE_FAULT;
}

static void heal(struct fault_set *set, void (*end)(struct fault_process *process))
{
    set->is_healed = true;
    set->world->awaited = 0;
    membership_heal(set);
    pods_heal(set);
    for (uint32_t i = 0; i < set->count; i++) {
        note_unfinished_rollout(&set->processes[i]);
        if (set->processes[i].event != 0) {
            sched_cancel(&set->world->sched, set->processes[i].event);
            set->processes[i].event = 0;
        }
    }
    end_kind(set, false, end);
    const struct node_set away = set->away;
    fault_give_back(set, &away);
    fault_end_reboots(set);
    end_kind(set, true, end);
    for (sq_node i = 0; i < set->world->node_count; i++) {
        struct node *node = &set->world->nodes[i]; /* it may have exited by itself */
        if (!node->group->host.restart.is_never) {
            fault_start_again(set, node);
        }
    }
}

void fault_heal(struct fault_set *set)
{
    heal(set, fault_end_instance);
}

/* The failures in an availability estimate are repaired, though perhaps after the episode. */
static bool stops_forever(const struct fault_process *process)
{
    const struct spec_fault *fault = process->fault;
    const bool stops = fault_traits[fault->action].life == FAULT_LIFE_KILL || fault_is_power(fault);
    return stops && fault->has_no_end && !process->set->world->spec->fleet.is_asked;
}

/* A partition with a target or a direction leaves its nodes some of their links. */
static bool is_loss(const struct fault_process *process)
{
    const struct spec_fault *fault = process->fault;
    const bool isolates = fault->action == SPEC_ACTION_PARTITION && !fault->has_target &&
                          fault->direction == SPEC_DIRECTION_BOTH && process->places == NULL;
    const bool freezes = fault_traits[fault->action].life == FAULT_LIFE_FREEZE;
    return stops_forever(process) ||
           (fault->has_no_end && (isolates || freezes || fault->action == SPEC_ACTION_IDLE_DROP));
}

static void end_temporary(struct fault_process *process)
{
    if (!(process->set->keeps_losses ? is_loss(process) : stops_forever(process))) {
        fault_end_instance(process);
    }
}

void fault_heal_temporary(struct fault_set *set)
{
    heal(set, end_temporary);
}

int64_t fault_latest_loss_ns(const struct fault_set *set)
{
    int64_t latest_ns = -1;
    for (uint32_t i = 0; i < set->count; i++) {
        if (set->processes[i].is_active && is_loss(&set->processes[i])) {
            latest_ns = max_i64(latest_ns, set->processes[i].began_ns);
        }
    }
    return latest_ns >= 0 ? latest_ns : INT64_MAX;
}

void fault_heal_but_losses(struct fault_set *set)
{
    set->keeps_losses = true;
    heal(set, end_temporary);
}

bool fault_has_kept_losses(const struct fault_set *set)
{
    return set->keeps_losses;
}

bool fault_end_permanent(struct fault_set *set, bool is_needed)
{
    bool has_any = false;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        if (process->is_active && is_needed && stops_forever(process) &&
            !node_set_is_empty(&process->struck)) {
            notes_add(
                &set->world->notes, interference_note(INTERFERENCE_IGNORED_KEY),
                node_set_first(&process->struck),
                arena_printf(&set->world->arena, "faults.%s.duration", process->fault->name),
                "was to stay down forever, but the final reads stalled, so squall restarted it");
        }
        has_any |=
            process->is_active && (process->fault->kind == SPEC_NODE_CHAOS || is_loss(process));
    }
    if (set->keeps_losses) {
        set->keeps_losses = false;
        end_kind(set, false, fault_end_instance);
    }
    end_kind(set, true, fault_end_instance);
    return has_any;
}

struct node_set fault_lost_nodes(const struct fault_set *set)
{
    const struct run_spec *spec = set->world->spec;
    struct node_set lost = {{0}};
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const enum fault_life life = fault_traits[fault->action].life;
        const bool only_slows =
            fault->action == SPEC_ACTION_IO_LATENCY || fault->action == SPEC_ACTION_SHORT_WRITE;
        const bool disables = life == FAULT_LIFE_KILL || life == FAULT_LIFE_FREEZE ||
                              fault_is_power(fault) || fault->action == SPEC_ACTION_PARTITION ||
                              fault_traits[fault->action].strains != FAULT_STRAINS_NOTHING;
        if (fault->has_no_end && disables && !only_slows) {
            node_set_join(&lost, &set->last[i]);
        }
    }
    return lost;
}

void fault_leave_down(struct fault_set *set, uint32_t node)
{
    ASSERT(set->is_healed);
    node_set_add(&set->away, node);
    node_crash(&set->world->nodes[node], SQ_LIFE_CRASH);
}

void fault_leave_cut_off(struct fault_set *set, uint32_t node, const struct node_set *peers)
{
    static const struct spec_fault partition = {.kind = SPEC_NETWORK_CHAOS,
                                                .action = SPEC_ACTION_PARTITION};
    struct arena *arena = &set->world->arena;
    struct fault_process *process = arena_alloc(arena, sizeof(*process));
    ASSERT(set->is_healed);
    *process = (struct fault_process){.set = set,
                                      .fault = &partition,
                                      .count = arena_alloc(arena, sizeof(*process->count)),
                                      .is_active = true,
                                      .struck = node_set_range(node, 1),
                                      .other = *peers};
    strike_links(process, NULL);
}
