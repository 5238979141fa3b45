/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One observer in front of many. At the start of a run the judge finds the checkers that the spec
 * names and lists, for each kind of report that nodes make, those that want it: an event costs one
 * look at a short list, and the shared view of the logs is kept only when a checker of the raft
 * family is there. Checkers see the view as it was before the event.
 *
 * VERDICT. A violation that is not a known defect fails the run. Otherwise a limit that was
 * reached, or a checker that could not decide, makes it unknown. Otherwise it passes. Whether a
 * check was ever put to the test is a question to all seeds of a cell (analysis/claims/checks.c):
 * of a run it is told how much was compared. One that was cut short, or in which another check was
 * violated, had no chance to compare, and says nothing of a check that compared nothing.
 *
 * EVIDENCE. A check without a violation is undecided if the run lacks the evidence that the check
 * declares (analysis/check/evidence.h). Only `add_row` applies this rule.
 *
 * The model's own invariants are always judged: a model that says it is broken is believed without
 * being asked. */
#include "analysis/run/judge.h"

#include "analysis/check/known.h"
#include "analysis/check/signature.h"
#include "analysis/check/missed_writes.h"
#include "analysis/check/write_counts.h"
#include "analysis/measure/freshness.h"
#include "analysis/measure/goodput_recovery.h"
#include "analysis/run/fact.h"
#include "analysis/run/fault_effects.h"
#include "analysis/run/inconclusive.h"
#include "analysis/run/judge_replicas.h"
#include "analysis/run/judge_state.h"
#include "analysis/run/regression.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/base/text.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ATTEMPTS_MAX (UINT32_C(1) << 28)

/* No scenario has asked for it, so it needs no evidence, and has a row only if it fails. */
static const struct spec_check counted_writes = {SPEC_ALWAYS, .name = SPEC_LOST_WRITES_CHECK};

/* ----------------------------------------------------------------------------------- violations */

bool judge_is_accepted(const struct judge *judge, const struct judge_finding *finding,
                       const char *alias)
{
    return known_covers(&judge->run,
                        &(struct known_violation){finding->check, alias, finding->signature.text,
                                                  finding->place->node, finding->place->time,
                                                  &judge->violations, &judge->probes});
}

bool judge_knows(const struct judge *judge, const struct result_violation *violation)
{
    const struct check_place place = {.time = violation->time_ns, .node = violation->node};
    return judge_is_accepted(
        judge, &(struct judge_finding){violation->check, &place, "", violation->signature}, NULL);
}

bool judge_is_prevented(const struct judge *judge, const struct judge_finding *finding,
                        struct text *why)
{
    const sq_node node = known_crashes_find(&judge->known_crashes, finding->place->time);
    if (node == SQ_NODE_NONE || judge_is_accepted(judge, finding, NULL)) {
        return false;
    }
    text_clear(why);
    text_printf(why,
                "a known crash kept %s down. Repair that bug, or list this check in its "
                "'consequences'",
                judge->run.nodes[node].name);
    return true;
}

void judge_add_violation(struct judge *judge, const struct judge_finding *finding, bool is_known)
{
    const struct check_place *place = finding->place;
    if (!signature_has_room(&judge->violations, is_known)) {
        return;
    }
    struct result_violation *violation = vec_push(&judge->violations);
    violation->time_ns = place->time;
    violation->event = place->event;
    violation->node = place->node;
    violation->is_known = is_known;
    violation->other_order = place->other_order;
    violation->operation_count = place->operation_count < RESULT_OPERATIONS_MAX
                                     ? place->operation_count
                                     : RESULT_OPERATIONS_MAX;
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        violation->operations[i] = place->operations[i];
    }
    result_copy_text(violation->check, sizeof(violation->check), finding->check);
    result_copy_text(violation->message, sizeof(violation->message),
                     secrets_mask(finding->message));
    violation->signature = finding->signature;
    if (place->node < judge->run.node_count) {
        result_copy_text(violation->node_name, sizeof(violation->node_name),
                         judge->run.nodes[place->node].name);
    }
    if (judge->on_violation != NULL) {
        judge->on_violation(judge->on_violation_context, violation);
    }
}

static struct check *active_named(const struct judge *judge, const char *name)
{
    for (uint32_t i = 0; i < judge->active_count; i++) {
        if (strcmp(judge->active[i]->name, name) == 0) {
            return judge->active[i];
        }
    }
    return NULL;
}

static void on_check_violation(void *context, const struct check *check,
                               const struct check_place *place, const char *message)
{
    const struct signature signature = check->ops == &check_plugin
                                           ? signature_of_foreign(check->name, message)
                                           : signature_of_check(check->name, place->anomaly);
    const struct judge_finding finding = {check->name, place, message, signature};
    /* Operations with wrong results violate safety, whichever node is down. The crash of a plugin
     * has no `ops`. */
    const bool is_liveness =
        check->ops != NULL && check->ops->needs_time && place->operation_count == 0;
    struct judge *judge = context;
    /* At the end of a run, the roles are no longer those of the response. */
    if (place->operation_count > 0 && judge->is_running) {
        activity_on_wrong_result(&judge->activity, place->time);
    }
    struct text why;
    text_init(&why);
    if (is_liveness && judge_is_prevented(context, &finding, &why)) {
        struct check *prevented = active_named(context, check->name);
        prevented->is_violated = false;
        check_doubt(prevented, "%s", text_of(&why));
    } else {
        judge_add_violation(context, &finding, judge_is_accepted(context, &finding, NULL));
    }
    text_release(&why);
}

/* ------------------------------------------------------------------------------ life of a judge */

static void init_check(struct judge *judge, struct check *check)
{
    check->run = &judge->run;
    check->listener = (struct check_listener){.on_violation = on_check_violation, .context = judge};
}

static void release_check(struct check *check)
{
    if (check->state != NULL && check->ops->release != NULL) {
        check->ops->release(check);
    }
    free(check->state);
    check->state = NULL;
}

struct judge *judge_new(void)
{
    struct judge *judge = calloc(1, sizeof(*judge));
    if (judge == NULL) {
        fprintf(stderr, "squall: out of memory (checker)\n");
        abort();
    }
    judge->keep = JUDGE_WINDOWS_FAILING;
    evidence_init(&judge->evidence);
    measures_init(&judge->measures);
    raft_view_init(&judge->run.raft);
    kv_history_init(&judge->run.history);
    op_history_init(&judge->run.op_history);
    vec_init(&judge->violations, sizeof(struct result_violation), RESULT_VIOLATIONS_MAX);
    probes_init(&judge->probes);
    vec_init(&judge->last_attempt, sizeof(sq_time), ATTEMPTS_MAX);
    for (uint32_t i = 0; i < CHECK_COUNT; i++) {
        struct check *check = &judge->checks[i];
        check->name = check_table[i].name;
        check->ops = check_table[i].ops;
        check->evidence = check_table[i].evidence;
        init_check(judge, check);
    }
    for (uint32_t i = 0; i < OWN_MAX; i++) {
        init_check(judge, &judge->own[i]);
    }
    return judge;
}

void judge_free(struct judge *judge)
{
    if (judge == NULL) {
        return;
    }
    for (uint32_t i = 0; i < CHECK_COUNT; i++) {
        release_check(&judge->checks[i]);
    }
    for (uint32_t i = 0; i < OWN_MAX; i++) {
        release_check(&judge->own[i]);
    }
    evidence_release(&judge->evidence);
    measures_release(&judge->measures);
    raft_view_release(&judge->run.raft);
    kv_history_release(&judge->run.history);
    op_history_release(&judge->run.op_history);
    vec_release(&judge->violations);
    probes_release(&judge->probes);
    vec_release(&judge->last_attempt);
    free(judge);
}

void judge_keep_windows(struct judge *judge, enum judge_windows windows)
{
    ASSERT(judge != NULL);
    judge->keep = windows;
}

void judge_read_signatures(struct judge *judge, const struct signature *const *source)
{
    judge->signature_source = source;
}

void judge_on_violation(struct judge *judge,
                        void (*on_violation)(void *context,
                                             const struct result_violation *violation),
                        void *context)
{
    ASSERT(judge != NULL);
    judge->on_violation = on_violation;
    judge->on_violation_context = context;
}

const struct sq_observer *judge_observer(struct judge *judge)
{
    ASSERT(judge != NULL);
    return &judge->observer;
}

bool judge_is_served(const struct judge *judge, int64_t from_ns, int64_t until_ns,
                     int64_t millionths)
{
    return metrics_are_served(&judge->measures.run.metrics, from_ns, until_ns, millionths);
}

bool judge_has_plugins(const struct judge *judge)
{
    return judge->plugins.count > 0;
}

const struct vec *judge_violations(const struct judge *judge)
{
    return &judge->violations;
}

const struct unrecovered *judge_unrecovered(const struct judge *judge)
{
    return judge->unrecovered.finding.flow != NULL ? &judge->unrecovered : NULL;
}

const struct result_violation *judge_first_violation(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->violations.count; i++) {
        const struct result_violation *violation = vec_at(&judge->violations, i);
        if (!violation->is_known) {
            return violation;
        }
    }
    return NULL;
}

/* ---------------------------------------------------------------------------------------- begin */

static struct check *own_check(struct judge *judge, struct check_row row)
{
    ASSERT(judge->own_count < OWN_MAX);
    struct check *check = &judge->own[judge->own_count++];
    if (check->ops != row.ops) {
        release_check(check);
    }
    check->ops = row.ops;
    check->name = row.name;
    check->evidence = row.evidence;
    return check;
}

/* A name that squall does not know is that of a model's invariant. */
static struct check *check_of(struct judge *judge, const struct spec_check *asked)
{
    const char *name = asked->name;
    if (asked->sql != NULL) {
        return own_check(judge, (struct check_row){name, &check_sql, EVIDENCE_OF_SQL});
    }
    if (asked->checker != NULL) {
        return own_check(judge, (struct check_row){name, &check_plugin, EVIDENCE_OF_PLUGIN});
    }
    for (uint32_t i = 0; i < CHECK_COUNT; i++) {
        if (strcmp(check_table[i].name, name) == 0) {
            return &judge->checks[i];
        }
    }
    return own_check(judge, (struct check_row){name, &check_invariant, EVIDENCE_OF_INVARIANT});
}

static void activate(struct judge *judge, const struct spec_check *asked)
{
    struct check *check = check_of(judge, asked);
    const struct check_ops *ops = check->ops;
    check->asked = asked;
    for (uint32_t i = 0; i < judge->active_count; i++) {
        if (judge->active[i] == check) {
            return;
        }
    }
    judge->active[judge->active_count++] = check;
    if (asked->checker != NULL) {
        judge->plugins.checks[judge->plugins.count++] = check;
    }
    for (uint32_t what = 0; what < SQ_SEE_COUNT; what++) {
        if (ops->sees >> what & 1) {
            judge->seers[what][judge->seer_count[what]++] = check;
        }
    }
    judge->needs_history = judge->needs_history || ops->on_complete != NULL || ops->finish != NULL;
    judge->needs_op_history = judge->needs_op_history || ops->needs_op_history ||
                              (ops->needs_steps && check_has_steps(judge->run.spec));
    judge->needs_view = judge->needs_view || ops->needs_view;
}

/* A threshold on lost writes is a durability check: unread keys would count as not lost. */
static bool counts_lost_writes(const struct run_spec *spec)
{
    return measure_is_asked(spec, NULL, FRESHNESS_LOST);
}

static void begin_checks(struct judge *judge)
{
    uint32_t needs =
        EVIDENCE_OF_RECOVERY | (counts_lost_writes(judge->run.spec) ? EVIDENCE_DURABILITY : 0);
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        needs |= check->asked != &counted_writes ? check->evidence : 0;
        check->comparisons = 0;
        check->lost_elements = 0;
        check->unobserved = 0;
        check->is_violated = false;
        check->is_unknown = false;
        check->lacks_evidence = false;
        check->gap = GAP_OTHER;
        check->why[0] = '\0';
        if (check->state == NULL && check->ops->state_size > 0) {
            check->state = calloc(1, check->ops->state_size);
            ASSERT(check->state != NULL);
        }
        if (check->ops->begin != NULL) {
            check->ops->begin(check);
        }
    }
    evidence_begin(&judge->evidence, judge->run.spec, needs);
}

void judge_begin(struct judge *judge, const struct run_spec *spec, uint64_t seed)
{
    ASSERT(judge != NULL);
    ASSERT(spec != NULL);
    judge->seed = seed;
    judge->observer = judge_observer_of_all(judge);
    judge->is_series_only = false;
    judge->undecided = NULL;
    judge->unrecovered.finding.flow = NULL;
    judge->active_count = 0;
    judge->own_count = 0;
    memset(judge->implied_held, 0, sizeof(judge->implied_held));
    judge->plugins.count = 0;
    memset(judge->seer_count, 0, sizeof(judge->seer_count));
    memset(judge->leaders, 0, spec->group_count * sizeof(*judge->leaders));
    judge->needs_view = false;
    vec_clear(&judge->violations);
    probes_begin(&judge->probes);
    known_crashes_begin(&judge->known_crashes, spec);
    vec_clear(&judge->last_attempt);
    check_describe_nodes(spec, judge->nodes, judge->node_names);
    judge->run.spec = spec;
    judge->run.nodes = judge->nodes;
    judge->run.node_count = spec->node_count;
    judge->run.faults = (struct check_faults){0};
    judge->run.look_at = INT64_MAX;
    judge->run.seed = spec_boot_seed(spec, seed); /* checkers begin before a boot is forked */
    judge->run.last_look = NULL;
    activity_begin(&judge->activity, &judge->run, &judge->probes);
    raft_view_begin(&judge->run.raft, judge->nodes, spec->node_count);
    kv_history_begin(&judge->run.history, spec);
    op_history_clear(&judge->run.op_history);
    measures_begin(&judge->measures, spec, judge->nodes, &judge->run.history);
    judge->needs_history = judge->measures.needs_history;
    judge->needs_op_history = false;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        if (check->word == SPEC_ALWAYS && (i < ROWS_MAX || judge->own_count < ROWS_MAX)) {
            activate(judge, check);
        } else if (check->word == SPEC_SOMETIMES) {
            probes_ask(&judge->probes, check->name);
        }
    }
    if (spec->counts_writes) {
        activate(judge, &counted_writes);
    }
    begin_checks(judge);
    judge->observer.wants_updates =
        judge->seer_count[SQ_SEE_HEARD] > 0 || plugins_want_updates(&judge->plugins);
    judge->is_running = true;
}

/* --------------------------------------------------------------------------------------- finish */

static bool has_limit(const struct judge_end *end)
{
    return end->limit != NULL && end->limit[0] != '\0';
}

/* A violation, or the check's own doubt, outranks missing evidence. */
static void add_row(struct judge *judge, const struct check *check, struct run_result *result)
{
    struct result_check *row = result_check_row(result, check->name);
    row->comparisons = check->comparisons;
    if (check->is_unknown && !check->lacks_evidence && judge->undecided == NULL) {
        judge->undecided = check->name;
    }
    if (check->lost_elements > 0) {
        fact_set(result, FACT_LOST_ELEMENTS, check->name, check->lost_elements);
    }
    if (check->ops == &check_no_lost_acked_write && spec_has_programs(judge->run.spec) &&
        missed_writes_look_unparsed(missed_writes_of(check))) {
        result_add_metric(result, MISSED_WRITES_UNPARSED_METRIC, 1);
    } else if (check->missed_writes > 0) {
        result_add_metric(result, FRESHNESS_MISSED_METRIC, (double)check->missed_writes);
        const struct missed_writes *missed = missed_writes_of(check);
        if (missed_writes_look_stale(missed)) {
            result_add_metric(result, MISSED_WRITES_STALE_METRIC, (double)missed->behind_count);
        }
    }
    if (check->loss_windows != CHECK_WINDOWS_NONE) {
        result_add_metric(result, EVIDENCE_METRIC_OLD_WRITE,
                          check->loss_windows == CHECK_WINDOWS_TESTED ? 1 : 0);
    }
    if ((check->unobserved & EVIDENCE_HANDOVER) != 0) {
        result_add_metric(result, EVIDENCE_METRIC_NO_HANDOVER, 1);
    }
    if ((check->unobserved & EVIDENCE_EXPIRY) != 0) {
        result_add_metric(result, EVIDENCE_METRIC_NO_EXPIRY, 1);
    }
    result_copy_text(row->why, sizeof(row->why), secrets_mask(check->why));
    row->is_unknown = check->is_unknown ||
                      (!check->is_violated && evidence_is_missing(&judge->evidence, check->evidence,
                                                                  row->why, sizeof(row->why)));
    if (check->is_unknown ? check->lacks_evidence : row->is_unknown) {
        fact_set(result, FACT_MISSING_EVIDENCE, row->name, strlen(EVIDENCE_PREFIX));
    }
    if (row->is_unknown) {
        inconclusive_mark(result, row->name,
                          check->is_unknown ? check->gap
                                            : evidence_gap(&judge->evidence, check->evidence));
    }
}

/* One row for each always and eventually check, in the order of the spec. */
static void finish_checks(struct judge *judge, const struct judge_end *end,
                          struct run_result *result)
{
    const struct run_spec *spec = judge->run.spec;
    bool is_complete = !has_limit(end) && judge_first_violation(judge) == NULL;
    judge->run.end =
        is_complete && !end->has_lost_program ? judge->measures.run.metrics.end_ns : -1;
    const struct sq_look last_look = {end->sim_ns, end->events, end->disks};
    judge->evidence.final_error = end->final_error;
    judge->run.last_look = has_limit(end) || end->disks == NULL ? NULL : &last_look;
    judge->run.again = has_limit(end) ? NULL : end->again;
    for (uint32_t i = 0; i < judge->active_count; i++) {
        struct check *check = judge->active[i];
        if (check->ops->finish != NULL) {
            check->ops->finish(check);
        }
    }
    if (judge->run.last_look != NULL) {
        judge->observer.on_look(judge, judge->run.last_look);
    }
    is_complete = is_complete && judge_first_violation(judge) == NULL;
    bool is_late = false;
    uint32_t late_count = 0;
    for (uint32_t i = 0; i < spec->check_count && i < ROWS_MAX; i++) {
        const struct spec_check *asked = &spec->checks[i];
        if (asked->word == SPEC_SOMETIMES) {
            continue;
        }
        if (spec_is_outage_check(spec, asked)) {
            const bool is_hurried = judge_outage(judge, end, result);
            is_late = is_late || is_hurried;
            late_count += is_hurried ? 1 : 0;
            continue;
        }
        if (asked->word == SPEC_EVENTUALLY) {
            late_count += judge_eventually(judge, asked, end, &is_late, result) ? 1 : 0;
            continue;
        }
        const struct check *check = active_named(judge, asked->name);
        ASSERT(check != NULL);
        if (check->comparisons > 0 || check->is_violated || check->is_unknown || is_complete) {
            add_row(judge, check, result);
        }
    }
    if (is_late && !has_limit(end)) {
        result_add_metric(result, GOODPUT_RECOVERY_METRIC_LATE, late_count);
    }
    if (counts_lost_writes(spec)) {
        add_row(judge, &(struct check){.name = FRESHNESS_LOST, .evidence = EVIDENCE_DURABILITY},
                result);
    }
}

/* They come last, and add nothing to another failure: reads also miss writes at a broken replica.
 */
static void finish_counted_writes(struct judge *judge, const struct judge_end *end,
                                  struct run_result *result)
{
    if (!judge->run.spec->counts_writes) {
        return;
    }
    struct check *check = active_named(judge, SPEC_LOST_WRITES_CHECK);
    if (end->has_lost_writes && judge_first_violation(judge) == NULL) {
        missed_writes_report_settled(check);
    }
    if (check->is_violated) {
        add_row(judge, check, result);
    }
}

/* Linearizability alone cannot tell a lost write from a stale read. */
static void count_writes(struct judge *judge, struct run_result *result)
{
    const struct run_spec *spec = judge->run.spec;
    const struct check *check = active_named(judge, SPEC_LOST_WRITES_CHECK);
    const struct missed_writes *missed =
        check != NULL && check->ops == &check_no_lost_acked_write ? missed_writes_of(check) : NULL;
    const bool is_checked = missed != NULL ? (!spec_has_programs(spec) && !spec->counts_writes) ||
                                                 !missed_writes_look_unparsed(missed)
                                           : active_named(judge, "linearizable") != NULL;
    /* The reads of transactions are no operations of a register, so they would confirm nothing. */
    const bool is_read = !check_has_steps(spec) || (missed != NULL && check->comparisons > 0);
    if (is_checked && is_read) {
        struct write_counting counting = {.may_be_stale =
                                              missed == NULL || missed_writes_look_stale(missed) ||
                                              (spec->counts_writes && !check->is_violated),
                                          .has_other_writers = check_has_steps(spec)};
        const struct vec *faults = &judge->measures.run.metrics.faults;
        if (faults->count > 0) {
            counting.last_fault =
                ((const struct result_fault *)vec_at(faults, faults->count - 1))->start_ns;
        }
        write_counts_add(&judge->run.history, counting, result);
    }
}

static void add_implied_rows(const struct judge *judge, struct run_result *result)
{
    for (uint32_t i = 0; i < SPEC_IMPLIED_COUNT; i++) {
        if (judge->implied_held[i] > 0 && active_named(judge, spec_implied_name(i)) == NULL &&
            result->checks.count < RESULT_CHECKS_MAX) {
            result_check_row(result, spec_implied_name(i))->comparisons = judge->implied_held[i];
        }
    }
}

/* All but the series. */
static void judge_rest(struct judge *judge, const struct judge_end *end, struct run_result *result)
{
    judge_recovery_time(judge, end->flows, result);
    finish_checks(judge, end, result);
    add_implied_rows(judge, result);
    judge_replicas(judge, end, result);
    finish_counted_writes(judge, end, result);
    count_writes(judge, result);
    for (uint32_t i = 0; i < judge->violations.count; i++) {
        vec_append(&result->violations, vec_at(&judge->violations, i));
    }
    result_mark_violated(result);
    for (uint32_t i = fault_effects_add(judge->run.spec, end->faults, result); i > 0; i--) {
        probes_hit(&judge->probes, "fault.struck", end->sim_ns);
    }
    activity_finish(&judge->activity, end->sim_ns, result);
    measures_finish(&judge->measures, end->sim_ns, result);
    evidence_add_metrics(&judge->evidence, result);
    fault_effects_add_power(judge->run.spec, end->powers, result);
    regression_review(judge->run.spec, end->flows, result);
}

void judge_finish(struct judge *judge, const struct judge_end *end, struct run_result *result)
{
    ASSERT(judge->is_running);
    ASSERT(end != NULL);
    judge->is_running = false;
    result_clear(result);
    result->seed = judge->seed;
    result->digest = end->digest;
    result->events = end->events;
    result->sim_ns = end->sim_ns;
    result->cpu_ns = end->cpu_ns;
    result->is_cut = has_limit(end);
    metrics_finish(&judge->measures.run.metrics, end->sim_ns, result);
    judge->measures.run.flows = end->flows;
    if (!judge->is_series_only) {
        judge->run.faults.stalled_until_ns = end->stalled_until_ns;
        judge_rest(judge, end, result);
        judge_trigger(judge, end->flows, result);
    }
    run_verdict_add_doubt(result, has_limit(end) ? end->limit : judge->undecided);
    run_verdict_decide(result);
    bool is_wanted = judge->keep == JUDGE_WINDOWS_ALL ||
                     (judge->keep == JUDGE_WINDOWS_FAILING && result->verdict != VERDICT_PASS);
    if (is_wanted) {
        judge_add_series(judge, result);
    }
}

void judge_add_series(struct judge *judge, struct run_result *result)
{
    if (result->windows.count == 0) {
        metrics_windows(&judge->measures.run.metrics, &result->windows);
        if (!judge->is_series_only) {
            gauges_export(&judge->measures.run.gauges, judge->nodes, result);
        }
    }
}

void judge_peek(struct judge *judge, struct run_result *result)
{
    struct metrics *metrics = &judge->measures.run.metrics;
    metrics->end_ns = judge->run.spec->limit_ns;
    metrics_windows(metrics, &result->windows);
    vec_append_all(&result->faults, metrics->faults.items, metrics->faults.count);
    result->fault_total = metrics->fault_total;
}
