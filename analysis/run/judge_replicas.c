/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A member that lacks the data that it owes fails `replicas-agree`, or else each check of replicas
 * that the scenario lists. A missing failover fails `fails-over`. What squall could not test
 * becomes a note, and leaves only a listed check undecided.
 *
 * These findings often follow from another failure. So a run that has already failed gets them only
 * for listed checks. A known bug in a member's program excuses them.
 *
 * Example: `knownDefects` accepts that n2 cannot read its torn log. n2 is then empty, and the run
 * passes with the note that the replicas were not compared. */
#include "analysis/run/judge_replicas.h"

#include "analysis/check/names.h"
#include "analysis/check/signature.h"
#include "analysis/recovery/fault_span.h"
#include "analysis/run/judge_state.h"
#include "analysis/run/replica_text.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"
#include "sim/spec/replicas.h"
#include "sim/spec/verdict.h"

#include <stdio.h>

struct review {
    struct judge *judge;
    const struct judge_end *end;
    const struct store_report *store;
    struct run_result *result;
    bool has_failed; /* before these checks */
    struct text words;
};

/* A violation with operations is about what clients saw, and has stopped no program. */
static bool has_known_bug(const struct review *review)
{
    const struct vec *violations = &review->judge->violations;
    for (uint32_t i = 0; i < violations->count; i++) {
        const struct result_violation *violation = vec_at(violations, i);
        if (violation->is_known && violation->operation_count == 0 &&
            !check_has(violation->check, CHECK_OF_REPLICAS) &&
            node_set_has(&review->store->nodes, violation->node)) {
            return true;
        }
    }
    return false;
}

static void add_metric(const struct review *review, const char *prefix, int64_t value)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), "%s%s", prefix, review->store->group->name);
    result_add_metric(review->result, name, (double)value);
}

/* The next three functions take their text from `words`. */

static void add_note(const struct review *review, enum interference_kind kind)
{
    struct result_note note = {.kind = interference_note(kind), .count = 1};
    result_copy_text(note.subject, sizeof(note.subject), review->store->group->name);
    result_copy_text(note.text, sizeof(note.text), text_of(&review->words));
    if (!review->has_failed) {
        result_add_note(review->result, &note);
    }
}

static void leave_undecided(const struct review *review, const char *check)
{
    struct result_check *row = result_check_row(review->result, check);
    row->is_unknown = true;
    result_copy_text(row->why, sizeof(row->why), text_of(&review->words));
    review->judge->undecided = review->judge->undecided != NULL ? review->judge->undecided : check;
}

static void violate(const struct review *review, const char *check, sq_node node,
                    const char *anomaly)
{
    struct judge *judge = review->judge;
    const struct check_place place = {
        .time = review->end->sim_ns, .event = RESULT_EVENT_NONE, .node = node};
    const struct judge_finding finding = {check, &place, text_of(&review->words),
                                          signature_of_name(check, anomaly, strlen(anomaly))};
    const bool is_known = judge_is_accepted(judge, &finding, NULL);
    if (!signature_is_among(&judge->violations, &finding.signature, is_known)) {
        judge_add_violation(judge, &finding, is_known);
    }
}

/* ------------------------------------------------------------------------------------ replicas */

static void decide_copies(struct review *review, const char *check)
{
    static const char *const anomalies[] = {[REPLICA_UNREADABLE] = "unreadable",
                                            [REPLICA_EMPTY] = "empty",
                                            [REPLICA_BEHIND] = "behind",
                                            [REPLICA_DIFFERENT] = "different"};
    const struct store_report *store = review->store;
    if (store->comparisons + store->finding_count > 0) {
        result_check_row(review->result, check)->comparisons +=
            store->comparisons + store->finding_count;
    }
    for (uint32_t i = 0; i < store->finding_count; i++) {
        const struct replica_finding *finding = &store->findings[i];
        replica_text_finding(store, finding, review->judge->nodes, &review->words);
        if (store->is_unfinished) {
            leave_undecided(review, check);
        } else {
            violate(review, check, finding->node, anomalies[finding->state]);
        }
    }
}

/* True if the scenario compares the members with `compare`, or with a check such as `import`
 * writes. A listed check needs the reads anyway. */
static bool has_own_comparison(const struct run_spec *spec, const struct store_report *store)
{
    bool has_any = spec_program_of(store->group)->compare[0] != '\0';
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_command *command = spec->checks[i].command;
        has_any |= command != NULL && text_glob("*-agrees", spec->checks[i].name) &&
                   node_set_equals(&store->nodes, &command->nodes);
    }
    return has_any && !spec_lists_replica_check(spec);
}

/* A replica in a resync loop catches up once the load ends. Only the arms of a recovery test tell
 * that from a slow catch-up, and some runs cannot get them (sim/worker/run/diagnosis.c). */
static bool may_hide_loop(const struct review *review)
{
    const struct run_spec *spec = review->judge->run.spec;
    const struct metrics *metrics = &review->judge->measures.run.metrics;
    const struct fault_span faults = fault_span_of(&(struct fault_span_options){.spec = spec},
                                                   &metrics->faults, metrics->fault_total);
    const bool gets_arms =
        spec->metastability.is_asked || (spec->outage == NULL && !spec_measures_cpu(spec) &&
                                         spec->limit_ns - faults.end_ns >= VERDICT_LONG_GRACE_NS);
    const bool may_lag = spec_replica_of(spec_program_of(review->store->group), "").delay_ns > 0;
    return faults.count > 0 && !gets_arms && !may_lag &&
           review->store->complete_after_ns >= VERDICT_LAG_NS;
}

/* The first listed check that forbids a lost write, or NULL. */
static const char *find_durability_check(const struct run_spec *spec)
{
    const char *found = NULL;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        const bool is_better = found == NULL || strcmp(check->name, SPEC_LOST_WRITES_CHECK) == 0;
        if (check->word == SPEC_ALWAYS && is_better &&
            (checks_evidence(check->name) & EVIDENCE_READ_AFTER_CRASH) != 0) {
            found = check->name;
        }
    }
    return found;
}

static void review_copies(struct review *review)
{
    const struct run_spec *spec = review->judge->run.spec;
    struct store_report store = *review->store;
    const bool is_excused = store.finding_count > 0 && has_known_bug(review);
    if (is_excused) {
        store.gap = REPLICA_GAP_STOPPED;
        store.gap_node = store.findings[0].node;
    }
    if (store.gap != REPLICA_NO_GAP && !has_own_comparison(spec, &store) &&
        (store.finding_count == 0 || is_excused)) {
        replica_text_gap(&store, review->judge->nodes, &review->words);
        add_note(review, INTERFERENCE_UNTESTED_REPLICAS);
    } else if (store.finding_count == 0 && may_hide_loop(review)) {
        replica_text_idle_catch_up(&store, &review->words);
        add_note(review, INTERFERENCE_UNTESTED_REPLICAS);
    }
    if (store.finding_count == 0 && store.complete_count > 0) {
        add_metric(review, REPLICAS_METRIC_COMPLETE, store.complete_count);
        add_metric(review, REPLICAS_METRIC_LAG, store.complete_after_ns);
    }
    for (uint32_t i = 0; i < spec->check_count && !is_excused; i++) {
        if (spec->checks[i].word == SPEC_ALWAYS &&
            check_has(spec->checks[i].name, CHECK_OF_REPLICAS)) {
            decide_copies(review, spec->checks[i].name);
        }
    }
    /* `shrink` may have removed the step that joins the replicas again, such as a demotion. */
    const bool asks_only_for_writes =
        spec->regression.is_asked && find_durability_check(spec) != NULL;
    if (!is_excused && !review->has_failed && !spec_lists_replica_check(spec) &&
        !asks_only_for_writes) {
        decide_copies(review, SPEC_REPLICAS_CHECK);
    }
}

/* ------------------------------------------------------------------------------------ failovers */

static void review_failover(struct review *review)
{
    struct store_report store = *review->store;
    struct failover_report *failover = &store.failover;
    const bool is_listed = spec_has_check(review->judge->run.spec, SPEC_FAILOVER_CHECK);
    if (failover->state == FAILOVER_UNASKED || (review->has_failed && !is_listed)) {
        return;
    }
    if (failover->state >= FAILOVER_NO_LEADER &&
        (has_known_bug(review) || store.finding_count > 0)) {
        failover->state = FAILOVER_UNHEALTHY;
    }
    if (failover->state == FAILOVER_OTHER_SEED) {
        add_metric(review, FAILOVER_METRIC_LEFT, 1);
        return;
    }
    add_metric(review, FAILOVER_METRIC_DONE, failover->done_count);
    if (failover->done_count > 0) {
        result_check_row(review->result, SPEC_FAILOVER_CHECK)->comparisons += failover->done_count;
        add_metric(review, FAILOVER_METRIC_WRITTEN, failover->written_count);
        add_metric(review, FAILOVER_METRIC_LONGEST, failover->longest_ns);
    }
    replica_text_failover(&store, review->judge->nodes, &review->words);
    const bool has_failed = failover->state >= FAILOVER_NO_LEADER && failover->is_owed;
    if (has_failed && failover->hider != SQ_NODE_NONE) {
        leave_undecided(review, SPEC_FAILOVER_CHECK);
    } else if (has_failed) {
        result_check_row(review->result, SPEC_FAILOVER_CHECK)->comparisons++;
        violate(review, SPEC_FAILOVER_CHECK, failover->witness,
                failover->state == FAILOVER_NO_LEADER ? "no-leader" : "no-writes");
    } else if (failover->state != FAILOVER_DONE && judge_first_violation(review->judge) == NULL) {
        add_note(review, INTERFERENCE_UNTESTED_FAILOVER);
    }
}

static void review_successor(struct review *review)
{
    const struct failover_loss *loss = &review->store->failover.loss;
    const char *check = find_durability_check(review->judge->run.spec);
    evidence_discount_crashes(&review->judge->evidence, review->store->failover.kill_count);
    if (check == NULL || loss->comparisons == 0) {
        return;
    }
    result_check_row(review->result, check)->comparisons += loss->comparisons;
    if (loss->key_count > 0 && !has_known_bug(review)) {
        replica_text_loss(loss, review->judge->nodes, &review->words);
        violate(review, check, loss->node, "after-failover");
    }
}

void judge_replicas(struct judge *judge, const struct judge_end *end, struct run_result *result)
{
    if (end->replicas == NULL || end->replicas->count == 0 || end->has_lost_program) {
        return;
    }
    struct review review = {.judge = judge,
                            .end = end,
                            .result = result,
                            .has_failed = judge_first_violation(judge) != NULL};
    text_init(&review.words);
    for (uint32_t i = 0; i < end->replicas->count; i++) {
        review.store = &end->replicas->stores[i];
        review_successor(&review);
        review_copies(&review);
        review_failover(&review);
    }
    text_release(&review.words);
}
