/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/operations.h"

#include "sim/spec/operations.h"

void operations_begin(struct operations *operations, const struct check_run *run)
{
    const struct spec_mix *mix = run->spec->mix;
    operations->run = NULL;
    if (mix != NULL && run->spec->outage == NULL && !node_set_is_empty(&mix->replicas)) {
        *operations = (struct operations){.run = run};
    }
}

static bool is_member(const struct operations *operations, sq_node node)
{
    return operations->run != NULL && node < operations->run->node_count &&
           node_set_has(&operations->run->spec->mix->replicas, node);
}

void operations_on_failover(struct operations *operations, sq_node leader, sq_time time)
{
    if (is_member(operations, leader)) {
        operations->counts[WORK_FAILOVER]++;
        operations->ends[leader][WORK_FAILOVER] = time + operations->run->spec->mix->timeout_ns;
    }
}

static void on_return(struct operations *operations, sq_node node, sq_time time)
{
    if (node_set_has(&operations->behind, node)) {
        operations->counts[WORK_CATCH_UP]++;
        operations->ends[node][WORK_CATCH_UP] = time + operations->run->spec->mix->timeout_ns;
    }
    node_set_remove(&operations->behind, node);
    node_set_remove(&operations->away, node);
}

void operations_on_life(struct operations *operations, const struct sq_life_event *life)
{
    if (!is_member(operations, life->node)) {
        return;
    }
    if (life->what == SQ_LIFE_BOOT) {
        on_return(operations, life->node, life->time);
    } else if (life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER ||
               life->what == SQ_LIFE_EXIT) {
        node_set_add(&operations->away, life->node);
        memset(operations->ends[life->node], 0, sizeof(operations->ends[0]));
    }
}

/* The target is "n3" or "n1,n2 | n3". */
static bool affects(const struct sq_fault_event *event, const char *name)
{
    for (const char *at = event->target; *at != '\0'; at += strspn(at, ", |")) {
        const size_t length = strcspn(at, ", |");
        if (length == strlen(name) && memcmp(at, name, length) == 0) {
            return true;
        }
        at += length;
    }
    return false;
}

static bool takes_away(const struct spec_fault *fault)
{
    return fault_traits[fault->action].life == FAULT_LIFE_FREEZE ||
           (fault->action == SPEC_ACTION_PARTITION && fault->shape == SPEC_SHAPE_NONE &&
            fault->direction == SPEC_DIRECTION_BOTH && !fault->has_target);
}

void operations_on_fault(struct operations *operations, const struct sq_fault_event *event)
{
    const struct check_run *run = operations->run;
    if (run == NULL || event->fault >= run->spec->fault_count) {
        return;
    }
    const struct spec_fault *fault = &run->spec->faults[event->fault];
    const bool is_start = event->end == INT64_MAX;
    for (sq_node node = 0; node < run->node_count && operation_is_disturbed_by(fault); node++) {
        if (!is_member(operations, node) || !affects(event, run->nodes[node].name)) {
            continue;
        }
        for (uint32_t work = 0; work < MEMBER_WORKS && is_start; work++) {
            operations->hit_counts[work] += event->start < operations->ends[node][work];
            operations->ends[node][work] = 0;
        }
        if (takes_away(fault) && is_start) {
            node_set_add(&operations->away, node);
        } else if (takes_away(fault)) {
            on_return(operations, node, event->end);
        }
    }
}

/* The first copy of a new replica, before time 0, is no catch-up. */
void operations_on_probe(struct operations *operations, sq_node node, const char *name,
                         sq_time time)
{
    if (!is_member(operations, node)) {
        return;
    }
    if (strcmp(name, OPERATION_PROBE_STARTED) == 0) {
        operations->counts[WORK_SNAPSHOT] += time > 0;
        operations->ends[node][WORK_SNAPSHOT] = time > 0 ? INT64_MAX : 0;
        node_set_add(&operations->installing, node);
    } else if (strcmp(name, OPERATION_PROBE_INSTALLED) == 0) {
        operations->counts[WORK_SNAPSHOT] +=
            time > 0 && !node_set_has(&operations->installing, node);
        sq_time *end = &operations->ends[node][WORK_SNAPSHOT];
        *end = *end == INT64_MAX ? time + operations->run->spec->mix->timeout_ns : 0;
        node_set_remove(&operations->installing, node);
    }
}

static bool has_probe(const struct run_spec *spec, const char *name)
{
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        is_found |= spec_find_entry(spec_program_of(at.part)->probes, name) != NULL;
    }
    return is_found;
}

void operations_finish(const struct operations *operations, bool has_leaders,
                       struct run_result *result)
{
    const uint64_t *all = operations->counts;
    const uint64_t *hit = operations->hit_counts;
    if (operations->run == NULL) {
        return;
    }
    if (all[WORK_FAILOVER] > 0 || (has_leaders && !spec_has_fixed_leaders(operations->run->spec))) {
        result_add_metric(result, OPERATION_METRIC_ALL OPERATION_FAILOVER,
                          (double)all[WORK_FAILOVER]);
        result_add_metric(result, OPERATION_METRIC_HIT OPERATION_FAILOVER,
                          (double)hit[WORK_FAILOVER]);
    }
    result_add_metric(result, OPERATION_METRIC_ALL OPERATION_CATCH_UP, (double)all[WORK_CATCH_UP]);
    result_add_metric(result, OPERATION_METRIC_HIT OPERATION_CATCH_UP, (double)hit[WORK_CATCH_UP]);
    if (has_probe(operations->run->spec, OPERATION_PROBE_INSTALLED)) {
        result_add_metric(result, OPERATION_METRIC_ALL OPERATION_SNAPSHOT,
                          (double)all[WORK_SNAPSHOT]);
    }
    if (has_probe(operations->run->spec, OPERATION_PROBE_STARTED)) {
        result_add_metric(result, OPERATION_METRIC_HIT OPERATION_SNAPSHOT,
                          (double)hit[WORK_SNAPSHOT]);
    }
}
