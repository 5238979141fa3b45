/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The judge's observer. It passes each event of a run to the active checkers, the measures and the
 * plugins. */
#include "analysis/check/signature.h"
#include "analysis/history/record.h"
#include "analysis/run/judge_state.h"
#include "sim/base/base.h"
#include "sim/spec/check_kind.h"

#include <string.h>

static void on_invoke(void *context, const struct sq_operation *operation)
{
    struct judge *judge = context;
    metrics_on_invoke(&judge->measures.run.metrics, operation);
    ASSERT(operation->id == judge->last_attempt.count);
    *(sq_time *)vec_add(&judge->last_attempt) = operation->invoked;
    if (judge->needs_history) {
        kv_history_on_invoke(&judge->run.history, operation);
    }
    if (judge->needs_op_history) {
        record_on_invoke(&judge->run.op_history, judge->run.spec, operation);
    }
    evidence_on_invoke(&judge->evidence, operation);
    measures_on_invoke(&judge->measures, operation);
    plugins_tell(&judge->plugins, (struct plugin_event){.kind = PLUGIN_INVOKE,
                                                        .thing = operation,
                                                        .time = operation->invoked,
                                                        .node = SQ_NODE_NONE});
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->on_invoke != NULL) {
            check->ops->on_invoke(check, operation);
        }
    }
}

/* An attempt that follows the one before by at least the time-out follows a time-out. */
static void on_attempt(void *context, const struct sq_operation *operation, sq_time now)
{
    struct judge *judge = context;
    const struct run_spec *spec = judge->run.spec;
    metrics_on_attempt(&judge->measures.run.metrics, operation, now);
    measures_on_attempt(&judge->measures, operation, now);
    plugins_tell(&judge->plugins, (struct plugin_event){.kind = PLUGIN_ATTEMPT,
                                                        .thing = operation,
                                                        .time = now,
                                                        .node = SQ_NODE_NONE});
    sq_time *last = (sq_time *)judge->last_attempt.items + operation->id;
    ASSERT(operation->id < judge->last_attempt.count);
    if (now > *last && spec->load_count > 0) {
        const struct spec_client *client = &spec->loads[operation->load % spec->load_count].client;
        if (now - *last >= client->timeout_ns) {
            probes_hit(&judge->probes, "client.retried-after-timeout", now);
        }
    }
    *last = now;
}

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct judge *judge = context;
    metrics_on_complete(&judge->measures.run.metrics, operation);
    if (judge->needs_history) {
        kv_history_on_complete(&judge->run.history, operation);
    }
    if (judge->needs_op_history) {
        record_on_complete(&judge->run.op_history, operation);
    }
    operations_on_complete(&judge->activity.operations, operation);
    evidence_on_complete(&judge->evidence, operation);
    measures_on_complete(&judge->measures, operation);
    plugins_tell(&judge->plugins, (struct plugin_event){.kind = PLUGIN_COMPLETE,
                                                        .thing = operation,
                                                        .time = operation->completed,
                                                        .node = operation->replied_by});
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->on_complete != NULL) {
            check->ops->on_complete(check, operation);
        }
    }
}

static void note_leader(struct judge *judge, const struct sq_seen *seen)
{
    uint32_t group = judge->nodes[seen->node].group;
    struct group_leader *leader = &judge->leaders[group];
    if (leader->is_known && (leader->node != seen->node || leader->term != seen->a)) {
        probes_hit(&judge->probes, "raft.leader-changed", seen->time);
    }
    *leader = (struct group_leader){.term = seen->a, .node = seen->node, .is_known = true};
}

static void on_seen(void *context, const struct sq_seen *seen)
{
    struct judge *judge = context;
    ASSERT((unsigned)seen->what < SQ_SEE_COUNT);
    ASSERT(seen->node < judge->run.node_count);
    uint32_t count = judge->seer_count[seen->what];
    for (uint32_t i = 0; i < count; i++) {
        struct check *check = judge->seers[seen->what][i];
        check->ops->on_seen(check, seen);
    }
    activity_on_seen(&judge->activity, seen);
    measures_on_seen(&judge->measures, seen);
    plugins_tell(&judge->plugins, (struct plugin_event){.kind = PLUGIN_SEEN,
                                                        .thing = seen,
                                                        .time = seen->time,
                                                        .event = seen->event,
                                                        .node = seen->node});
    if (judge->needs_view) {
        raft_view_on_seen(&judge->run.raft, seen);
    }
    if (seen->what == SQ_SEE_LEADER) {
        note_leader(judge, seen);
        evidence_on_leader(&judge->evidence);
    }
}

static void on_life(void *context, const struct sq_life_event *life)
{
    struct judge *judge = context;
    ASSERT(life->node < judge->run.node_count);
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->on_life != NULL) {
            check->ops->on_life(check, life);
        }
    }
    activity_on_life(&judge->activity, life);
    evidence_on_life(&judge->evidence, life);
    known_crashes_on_life(&judge->known_crashes, life);
    measures_on_life(&judge->measures, life);
    plugins_tell(&judge->plugins, (struct plugin_event){.kind = PLUGIN_LIFE,
                                                        .thing = life,
                                                        .time = life->time,
                                                        .event = life->event,
                                                        .node = life->node});
    if (judge->needs_view) {
        raft_view_on_life(&judge->run.raft, life);
    }
}

/* Once the load is over all faults heal, which tells checkers nothing. */
static void tell_fault(struct judge *judge, const struct sq_fault_event *fault, bool is_new)
{
    const struct run_spec *spec = judge->run.spec;
    const struct fault_span_options options = {
        .spec = spec, .selection = FAULT_SPAN_TESTED, .healed_ns = spec->limit_ns};
    if (!fault_span_observe(&judge->run.faults.span, &options, fault, is_new)) {
        return;
    }
    judge->run.fault = fault;
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->on_fault != NULL) {
            check->ops->on_fault(check);
        }
    }
}

static void on_fault(void *context, const struct sq_fault_event *fault)
{
    struct judge *judge = context;
    bool is_new = fault->id == judge->measures.run.metrics.fault_total;
    metrics_on_fault(&judge->measures.run.metrics, fault);
    operations_on_fault(&judge->activity.operations, fault);
    evidence_on_fault(&judge->evidence, fault);
    measures_on_fault(&judge->measures, fault);
    plugins_tell(&judge->plugins,
                 (struct plugin_event){.kind = PLUGIN_FAULT,
                                       .thing = fault,
                                       .time = fault->end == INT64_MAX ? fault->start : fault->end,
                                       .node = SQ_NODE_NONE});
    /* A load that comes and goes; of the others it is known at the end what they did. */
    if (is_new && fault->fault >= judge->run.spec->fault_count) {
        probes_hit(&judge->probes, "fault.struck", fault->start);
    }
    tell_fault(judge, fault, is_new);
}

/* Something happened to a load, and there is no more to say. */
static void tell_load(const struct judge *judge, struct plugin_event event, uint32_t load)
{
    event.load = load;
    event.node = SQ_NODE_NONE;
    plugins_tell(&judge->plugins, event);
}

static void on_timeout(void *context, uint32_t load, sq_time now)
{
    struct judge *judge = context;
    tell_load(judge, (struct plugin_event){.kind = PLUGIN_TIMEOUT, .time = now}, load);
    if (!spec_is_detector(judge->run.spec, load)) {
        metrics_on_timeout(&judge->measures.run.metrics, now);
    }
}

static void on_unwanted(void *context, uint32_t load, sq_time now)
{
    struct judge *judge = context;
    tell_load(judge, (struct plugin_event){.kind = PLUGIN_UNWANTED, .time = now}, load);
    if (!spec_is_detector(judge->run.spec, load)) {
        metrics_on_unwanted(&judge->measures.run.metrics, now);
    }
}

static void on_dropped(void *context, uint32_t load, sq_time now)
{
    struct judge *judge = context;
    tell_load(judge, (struct plugin_event){.kind = PLUGIN_DROPPED, .time = now}, load);
    if (!spec_is_detector(judge->run.spec, load)) {
        metrics_on_dropped(&judge->measures.run.metrics, now);
    }
}

static void on_always(void *context, sq_node node, sq_time time, uint64_t event, const char *name,
                      const char *text)
{
    struct judge *judge = context;
    struct check_place place = {.time = time, .event = event, .node = node};
    plugins_tell(&judge->plugins,
                 (struct plugin_event){PLUGIN_ALWAYS, NULL, time, event, node, 0, name, text});
    char cut[RESULT_NAME_SIZE];
    result_copy_text(cut, sizeof(cut), name);
    text = text != NULL && text[0] != '\0' ? text : "the model's invariant was violated";
    /* Each model asserts its invariants, and process.runs is one of the model `process`. */
    const char *alias = check_is_model_death(name) ? NULL : check_table[CHECK_model_always].name;
    const struct signature *given =
        judge->signature_source != NULL ? *judge->signature_source : NULL;
    const struct judge_finding finding = {cut, &place, text,
                                          given != NULL ? *given : signature_of_foreign(cut, text)};
    const bool is_known = judge_is_accepted(judge, &finding, alias);
    if (is_known) {
        known_crashes_on_violation(&judge->known_crashes, &place);
    }
    if (!signature_is_among(&judge->violations, &finding.signature, is_known)) {
        judge_add_violation(judge, &finding, is_known);
    }
}

static void on_held(void *context, sq_node node, sq_time time, const char *name)
{
    struct judge *judge = context;
    plugins_tell(&judge->plugins,
                 (struct plugin_event){PLUGIN_HELD, NULL, time, 0, node, 0, name, NULL});
    if (name[0] == SPEC_ANTITHESIS[0] && spec_implied_index(name) < SPEC_IMPLIED_COUNT) {
        judge->implied_held[spec_implied_index(name)]++;
    }
    for (uint32_t i = 0; i < judge->active_count; i++) {
        if (judge->active[i]->ops->on_held != NULL) {
            judge->active[i]->ops->on_held(judge->active[i], name);
        }
    }
}

static void on_role(void *context, sq_node node, sq_time time, enum sq_role role)
{
    struct judge *judge = context;
    activity_on_role(&judge->activity, node, time, role);
    plugins_tell(&judge->plugins,
                 (struct plugin_event){PLUGIN_ROLE, &role, time, 0, node, 0, NULL, NULL});
    for (uint32_t i = 0; i < judge->active_count; i++) {
        if (judge->active[i]->ops->on_role != NULL) {
            judge->active[i]->ops->on_role(judge->active[i], node, time, role);
        }
    }
}

static void on_sometimes(void *context, sq_node node, sq_time time, const char *name)
{
    struct judge *judge = context;
    plugins_tell(
        &judge->plugins,
        (struct plugin_event){.kind = PLUGIN_SOMETIMES, .time = time, .node = node, .name = name});
    probes_hit(&judge->probes, name, time);
    operations_on_probe(&judge->activity.operations, node, name, time);
    measures_on_probe(&judge->measures, node, name);
    for (uint32_t i = 0; i < judge->active_count; i++) {
        if (judge->active[i]->ops->on_probe != NULL) {
            judge->active[i]->ops->on_probe(judge->active[i], node, name);
        }
    }
}

static void on_declared(void *context, const char *name)
{
    probes_declare(&((struct judge *)context)->probes, name);
}

static void on_look(void *context, const struct sq_look *look)
{
    struct judge *judge = context;
    judge->run.look_at = INT64_MAX;
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->on_look != NULL) {
            check->ops->on_look(check, look);
        }
    }
}

struct sq_observer judge_observer_of_all(struct judge *judge)
{
    return (struct sq_observer){
        .context = judge,
        .on_invoke = on_invoke,
        .on_attempt = on_attempt,
        .on_complete = on_complete,
        .on_seen = on_seen,
        .on_life = on_life,
        .on_fault = on_fault,
        .on_always = on_always,
        .on_sometimes = on_sometimes,
        .on_timeout = on_timeout,
        .on_unwanted = on_unwanted,
        .on_dropped = on_dropped,
        .look_at = &judge->run.look_at,
        .on_look = on_look,
        .on_held = on_held,
        .on_role = on_role,
        .on_declared = on_declared,
    };
}

/* ------------------------------------------------------------------------------- the series alone
 */

static void count_invoke(void *context, const struct sq_operation *operation)
{
    metrics_on_invoke(&((struct judge *)context)->measures.run.metrics, operation);
}

static void count_attempt(void *context, const struct sq_operation *operation, sq_time now)
{
    metrics_on_attempt(&((struct judge *)context)->measures.run.metrics, operation, now);
}

static void count_complete(void *context, const struct sq_operation *operation)
{
    metrics_on_complete(&((struct judge *)context)->measures.run.metrics, operation);
}

static void count_fault(void *context, const struct sq_fault_event *fault)
{
    metrics_on_fault(&((struct judge *)context)->measures.run.metrics, fault);
}

void judge_series_only(struct judge *judge)
{
    ASSERT(judge->is_running);
    judge->is_series_only = true;
    metrics_omit_quantiles(&judge->measures.run.metrics);
    judge->plugins.count = 0;
    judge->observer = (struct sq_observer){
        .context = judge,
        .on_invoke = count_invoke,
        .on_attempt = count_attempt,
        .on_complete = count_complete,
        .on_fault = count_fault,
        .on_timeout = on_timeout,
        .on_unwanted = on_unwanted,
        .on_dropped = on_dropped,
    };
}
