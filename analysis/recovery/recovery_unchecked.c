/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks for lasting damage that none of the scenario's checks asks about. It notes the broken
 * requests or service as "untested", and makes the run suspect. After a temporary trouble, a
 * diagnosis (sim/worker/run/diagnosis.c) then clears the note or fails the run. Any other note
 * turns a PASS into UNKNOWN, unless the scenario allows the damage, such as by accepting it.
 *
 * 1. In each load (a stream of test requests), look for requests that have stopped succeeding
 *    altogether, even while no fault was active.
 * 2. If there are none, check that the load recovered after the last fault (recovery_review.c). If
 *    the run ends too soon for that, use the last long gap between two faults. Without a
 *    finding, the load's last requests can still raise a suspicion (load_ending.c).
 * 3. If no load is broken, check the nodes and the calls between programs in the same way.
 *
 * Example: a scenario checks only `linearizable`. After a kill, every write fails for the rest
 * of the run. The history is linearizable, but the writes are noted, and the run is suspect. */
#include "analysis/recovery/recovery_unchecked.h"

#include "analysis/recovery/call_notes.h"
#include "analysis/recovery/calm.h"
#include "analysis/recovery/decide.h"
#include "analysis/recovery/load_ending.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/judging.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/lookup.h"
#include "sim/spec/verdict.h"

struct review {
    const struct recovery_unchecked *run;
    struct run_result *result;
    int64_t grace_ns;
    int64_t success_ns;        /* the latest of any load */
    int64_t steady_success_ns; /* the same without the triggers of a recovery test */
    bool has_check;            /* of recovery */
    bool is_explained;         /* a load has not recovered, which explains failures behind it */
    struct flows flows;        /* the run's, up to the end of the time that the rule judges */
    /* Of the current load: */
    const struct spec_load *load;
    const struct request_flow *flow;
    struct calm calm;
    int64_t load_success_ns; /* A success after the time limit may be due to squall's healing. */
    int64_t ended_ns;        /* as PART_OUTAGE_ENDED */
    bool is_diagnosed; /* a diagnosis would continue it, so this review requests no longer run */
    bool is_pausing;   /* its requests fail at the end, if only for as long as they have before */
    bool is_allowed;   /* the scenario accepts or tolerates the harm that was found */
    int64_t harm_until_ns; /* its latest sign; 0: there is none */
    uint32_t observed;     /* bits 1 << enum part_outage */
};

static const struct flow_filter whole = {FLOW_WHOLE, 0};

static void observe(struct review *review, enum part_outage outage, int64_t value)
{
    const struct part_observer *observer = &review->run->observer;
    struct text name;
    text_init(&name);
    text_printf(&name, "%s%s", review->load->name, part_outage_suffix(outage));
    observer->observe(observer->context, PART_UNTESTED_LOAD, text_of(&name), value);
    text_release(&name);
    review->observed |= 1U << outage;
}

static bool has_observed(const struct review *review, enum part_outage outage)
{
    return (review->observed & 1U << outage) != 0;
}

/* Thresholds allow a harm only if they would still hold if it lasted forever. */
static void tolerate(struct review *review, enum part_outage state, int64_t value)
{
    review->is_allowed |= part_tolerates(review->run->spec, review->load, state, value);
}

static void suspect(struct review *review, struct recovery_subject subject, int64_t until_ns)
{
    const char *word = interference_row_of(part_interference(subject.kind))->word;
    review->is_allowed |= spec_accepts(review->run->spec, word, subject.name);
    review->harm_until_ns = max_i64(review->harm_until_ns, max_i64(until_ns, 1));
}

/* Ends the review of a load, or of a flow's nodes. */
static void conclude_harm(struct review *review)
{
    struct run_result *result = review->result;
    if (review->is_allowed) {
        result->has_allowed_harm = true;
    } else {
        result->suspect_until_ns = max_i64(result->suspect_until_ns, review->harm_until_ns);
    }
    review->is_allowed = false;
    review->harm_until_ns = 0;
}

static void note(struct review *review, const struct recovery_finding *finding, struct text *text)
{
    const struct recovery_unchecked *run = review->run;
    const struct recovery_subject subject = recovery_subject_of(run->spec, finding);
    suspect(review, subject, finding->answer.until_ns);
    const bool has_stopped_calls = finding->kind != NULL && finding->is_without_fault;
    run->note(run->note_context, subject.kind, subject.name, text_of(text), has_stopped_calls);
    if (subject.kind == PART_UNTESTED_SERVICE) {
        run->observer.observe(run->observer.context, PART_UNTESTED_SERVICE, subject.name,
                              SERVICE_BROKEN);
    }
    text_release(text);
}

/* ---------------------------------------------------------------------- requests that stopped */

static int64_t calm_in(const struct review *review, struct fault_gap gap, int64_t success_ns)
{
    gap.until_ns = min_i64(gap.until_ns, review->run->flows->until_ns);
    return calm_ns(&review->calm, gap, success_ns);
}

/* Returns how long the requests have gone without a success and without a fault at the end of the
 * run. Raises `ended_ns` to their longest earlier gap. */
static int64_t final_gap_ns(struct review *review, struct flow_filter filter, int64_t success_ns)
{
    struct fault_gap series = {FLOW_NEVER, 0};
    int64_t failures = 0;
    int64_t waited_ns = 0;
    int64_t gap_from_ns = FLOW_NEVER;
    int64_t served_ns = 0;
    for (uint32_t i = 0; i < review->flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&review->flow->requests, i);
        if (!flow_matches(filter, request)) {
            continue;
        }
        gap_from_ns = min_i64(gap_from_ns, max_i64(request->start_ns, served_ns));
        if (flow_is_success(request)) {
            const struct fault_gap gap = {gap_from_ns, request->end_ns};
            const bool may_be_longest =
                gap.until_ns - gap.from_ns > max_i64(review->ended_ns, review->grace_ns / 2);
            if (may_be_longest) {
                review->ended_ns = max_i64(review->ended_ns, calm_in(review, gap, 0));
            }
            served_ns = max_i64(served_ns, request->end_ns);
            gap_from_ns = FLOW_NEVER;
        } else if (request->end_ns >= success_ns) {
            const struct fault_gap own = {max_i64(request->start_ns, success_ns), request->end_ns};
            waited_ns = waited_ns < review->grace_ns
                            ? max_i64(waited_ns, calm_in(review, own, success_ns))
                            : waited_ns;
            series = (struct fault_gap){min_i64(series.from_ns, own.from_ns),
                                        max_i64(series.until_ns, own.until_ns)};
            failures += request->end_ns != FLOW_NEVER ? 1 : 0;
        }
    }
    return failures >= VERDICT_FAILURES_MIN ? calm_in(review, series, success_ns) : waited_ns;
}

/* Notes the requests if they have stopped, and the scenario has no check for that. Other
 * requests that succeed can hide them from a criterion on all requests. True: they have stopped. */
static bool review_stop(struct review *review, struct flow_filter filter)
{
    const struct run_spec *spec = review->run->spec;
    const int64_t success_ns = flows_success_ns(review->flow, filter, review->run->flows->until_ns);
    const int64_t gap_ns = final_gap_ns(review, filter, success_ns);
    const bool is_hidden = review->success_ns - success_ns >= VERDICT_GRACE_NS;
    const bool is_hidden_from_check = review->steady_success_ns - success_ns >= VERDICT_GRACE_NS;
    const bool have_all_stopped = review->load_success_ns - success_ns < VERDICT_GRACE_NS;
    const bool has_criterion =
        (review->has_check && !is_hidden_from_check) || (spec->outage != NULL && have_all_stopped);
    const enum part_outage outage = is_hidden ? PART_OUTAGE_HIDDEN : PART_OUTAGE_VISIBLE;
    const bool has_stopped = gap_ns >= review->grace_ns && part_outlasts(gap_ns, review->ended_ns);
    if (has_stopped && !has_criterion && !has_observed(review, outage)) {
        const struct recovery_finding finding = {.flow = review->flow, .filter = filter};
        char since[UNITS_BYTES];
        struct text text;
        text_init(&text);
        text_add(&text, "no ");
        recovery_name(spec, &finding, &text);
        text_printf(&text, " succeeded after %s, even while no fault was active",
                    units_format_instant(max_i64(success_ns, review->load->start_ns), since,
                                         sizeof(since)));
        note(review, &finding, &text);
        observe(review, outage, gap_ns);
        review->is_allowed |=
            is_hidden ? part_measures_failures(spec, review->load, true)
                      : part_tolerates(spec, review->load, PART_OUTAGE_LASTING, UNITS_RATIO_ONE);
    }
    review->is_pausing |= gap_ns >= review->grace_ns;
    return has_stopped;
}

/* The nodes of an HTTP target are interchangeable, unless the client looks for a store's leader. */
static bool must_each_node_serve(const struct spec_load *load)
{
    for (uint32_t i = 0; load->requests != NULL && i < load->request_count; i++) {
        if (load->requests[i].operation != SPEC_HTTP_OTHER &&
            load->client.route == SPEC_ROUTE_LEADER) {
            return false;
        }
    }
    return load->requests != NULL;
}

static bool review_stops(struct review *review)
{
    const struct spec_group *target = &review->run->spec->groups[review->flow->callee];
    const bool has_parts = part_has_user_code(review->run->spec);
    bool has_stopped = review_stop(review, whole);
    for (uint32_t i = 0; has_parts && i < part_request_count(review->load); i++) {
        has_stopped |= review_stop(review, (struct flow_filter){FLOW_PART, i});
    }
    for (uint32_t i = 0; must_each_node_serve(review->load) && i < target->count; i++) {
        if (review->run->flows->up_since_ns[target->first + i] != FLOW_NEVER) {
            has_stopped |= review_stop(review, (struct flow_filter){FLOW_NODE, target->first + i});
        }
    }
    return has_stopped;
}

/* ----------------------------------------------------------------------- the rule for recovery */

/* A node that nothing has restarted is a fault that lasts. The rules for services judge it. */
static bool lacks_node(const struct review *review)
{
    const struct recovery_unchecked *run = review->run;
    for (sq_node i = 0; i < run->spec->node_count; i++) {
        const bool is_down = run->flows->up_since_ns[i] == FLOW_NEVER;
        const bool is_needed =
            node_set_has(&review->calm.reach, i) && !node_set_has(&run->retired, i);
        if (is_down && is_needed) {
            return true;
        }
    }
    return false;
}

/* A load spike lasts until its clients have stopped retrying. */
static int64_t spikes_end_ns(const struct recovery_unchecked *run)
{
    int64_t end_ns = 0;
    for (uint32_t i = 0; i < run->spec->load_count; i++) {
        const struct vec *requests = &flows_at(run->flows, i)->requests;
        for (uint32_t k = 0; spec_load_is_surge(run->spec, i) && k < requests->count; k++) {
            const struct flow_request *request = vec_at(requests, k);
            end_ns = max_i64(end_ns, request->end_ns != FLOW_NEVER ? request->end_ns : 0);
        }
    }
    return end_ns;
}

/* If the last fault leaves no time, the last pause before it is evaluated. False: there is none, or
 * a check or a violation speaks for the run. */
static bool find_terms_after(struct review *review, const struct fault_span *faults,
                             struct recovery_terms *terms)
{
    const struct fault_gap rest = {max_i64(faults->end_ns, spikes_end_ns(review->run)),
                                   review->run->flows->until_ns};
    const bool leaves_time =
        fault_span_is_over(faults) && rest.until_ns - rest.from_ns > review->grace_ns;
    const struct fault_gap span = leaves_time ? rest : faults->pause;
    const bool is_judged_elsewhere = review->has_check || review->result->violations.count > 0;
    const bool has_calm_time = span.until_ns > 0;
    const bool has_removal = faults->has_endless;
    if (is_judged_elsewhere || !has_calm_time || (lacks_node(review) && !has_removal)) {
        return false;
    }
    ASSERT(faults->start_ns <= span.from_ns && span.from_ns < span.until_ns);
    review->flows = *review->run->flows;
    review->flows.until_ns = span.until_ns;
    *terms =
        recovery_terms_unasked(review->run->spec, &review->flows, faults->start_ns, span.from_ns);
    terms->ends_with_run = !leaves_time || review->is_diagnosed;
    return true;
}

static bool find_terms(struct review *review, struct recovery_terms *terms)
{
    const struct fault_span faults = calm_excuses(&review->calm, FAULT_SPAN_ENDLESS_LASTS);
    return find_terms_after(review, &faults, terms);
}

/* The review is repeated once the requested branch has run, and notes nothing before that. */
static bool is_waiting(const struct review *review)
{
    return flows_have_request(review->run->flows);
}

static bool has_faults(const struct recovery_terms *terms)
{
    return terms->end_ns > 0;
}

static void note_finding(struct review *review, const struct recovery_finding *finding)
{
    struct text text;
    text_init(&text);
    recovery_explain(review->run->spec, finding, &text);
    note(review, finding, &text);
}

static void observe_finding(struct review *review, const struct recovery_finding *finding)
{
    const struct recovery_answer *answer = &finding->answer;
    const struct recovery_count outage = answer->outage;
    review->is_explained |= answer->slow_ns == 0;
    note_finding(review, finding);
    if (answer->slow_ns > 0) {
        const enum part_outage state =
            recovery_is_mostly_bad(outage) ? PART_OUTAGE_MOSTLY_SLOW : PART_OUTAGE_SLOW;
        observe(review, state, answer->waited_ns);
        tolerate(review, state, answer->waited_ns);
        return;
    }
    ASSERT(outage.judged > 0);
    const int64_t failed = (outage.judged - outage.good) * UNITS_RATIO_ONE / outage.judged;
    if (answer->state == RECOVERY_NEVER) {
        observe(review, PART_OUTAGE_LASTING, failed);
    } else {
        observe(review, PART_OUTAGE_VISIBLE, PART_LOAD_DEGRADED);
    }
    tolerate(review, PART_OUTAGE_LASTING, failed);
}

/* A threshold that measures a stop may hold only because the run ended. A scenario that allows the
 * stop to last needs no longer run. Nor does one with a diagnosis, which makes that run itself. */
static void review_lasting_stop(struct review *review, uint32_t index)
{
    struct recovery_terms terms;
    if (!has_observed(review, PART_OUTAGE_VISIBLE) || !find_terms(review, &terms) ||
        !has_faults(&terms)) {
        return;
    }
    if (review->is_diagnosed) {
        review->harm_until_ns = terms.end_ns + VERDICT_WITHIN_NS;
    }
    if (review->is_allowed || review->is_diagnosed ||
        (recovery_of_load(&terms, index).answer.state == RECOVERY_NEVER && !is_waiting(review))) {
        observe(review, PART_OUTAGE_LASTING, UNITS_RATIO_ONE);
    }
}

/* A few successes must not hide that a load hardly works, even if it never did. */
static void review_ending(struct review *review, const struct recovery_terms *terms)
{
    const struct vec *requests = &review->flow->requests;
    struct recovery_count count = {0};
    for (uint32_t i = requests->count; i > 0 && count.judged < INT64_C(3) * VERDICT_SAMPLE_MIN;
         i--) {
        const struct flow_request *request = vec_at(requests, i - 1);
        if (request->start_ns >= terms->due_ns && request->end_ns < terms->flows->until_ns) {
            count.judged++;
            count.good += request->error == 0 ? 1 : 0;
        }
    }
    const bool hardly_works = count.judged >= VERDICT_SAMPLE_MIN && 4 * count.good <= count.judged;
    if (hardly_works) {
        struct text text;
        text_init(&text);
        text_printf(
            &text,
            "%lld of the last %lld requests of the load '%s' failed while no fault was active",
            (long long)(count.judged - count.good), (long long)count.judged, review->load->name);
        note(review, &(struct recovery_finding){.flow = review->flow, .filter = whole}, &text);
        observe(review, PART_OUTAGE_VISIBLE, PART_LOAD_DEGRADED);
    }
}

static void review_recovery(struct review *review, uint32_t index)
{
    const struct run_spec *spec = review->run->spec;
    struct recovery_terms terms;
    if (!find_terms(review, &terms)) {
        return;
    }
    const struct recovery_finding finding =
        has_faults(&terms) ? recovery_of_load(&terms, index) : (struct recovery_finding){0};
    if (finding.answer.state != RECOVERY_IN_TIME || is_waiting(review)) {
        terms.flows = review->run->flows; /* it may have recovered after that pause */
        terms.ends_with_run = review->is_diagnosed;
        const bool was_pause = review->flows.until_ns < terms.flows->until_ns;
        if ((!was_pause || recovery_of_load(&terms, index).answer.state != RECOVERY_IN_TIME) &&
            !is_waiting(review)) {
            observe_finding(review, &finding);
        }
        return;
    }
    if (has_faults(&terms)) {
        recovery_add_unseen(&terms, index, review->result);
    }
    if (part_has_user_code(spec)) {
        review_ending(review, &terms);
    }
}

/* After the scenario has lost nodes, the others must take over. A total outage is the scenario's
 * purpose if too few are left. A partial one may be its purpose under a check of safety. */
static void review_removal(struct review *review, uint32_t index)
{
    const struct run_spec *spec = review->run->spec;
    if (review->observed != 0) {
        return;
    }
    const struct fault_span faults = calm_excuses(&review->calm, FAULT_SPAN_REMOVAL_IS_OVER);
    struct recovery_terms terms;
    if (!faults.has_endless || !find_terms_after(review, &faults, &terms)) {
        return;
    }
    const bool is_total_outage = review->load_success_ns <= terms.due_ns;
    if (is_total_outage ? calm_has_enough_nodes(&review->calm, review->load)
                        : spec->check_count == 0 && part_has_user_code(spec)) {
        terms.ends_with_run = review->flows.until_ns < review->run->flows->until_ns;
        const struct recovery_finding finding = recovery_of_load(&terms, index);
        if (finding.answer.state == RECOVERY_NEVER && !is_waiting(review)) {
            observe_finding(review, &finding);
        }
    }
}

/* Leaves no note, because only a diagnosis can tell whether the harm lasts. */
static void review_suspicion(struct review *review)
{
    const struct run_spec *spec = review->run->spec;
    const bool is_noted = (review->observed & ~(1U << PART_OUTAGE_ENDED)) != 0;
    if (is_noted || !review->is_diagnosed || review->result->is_cut || is_waiting(review)) {
        return;
    }
    const int64_t failed = load_ending_harm(&review->calm, review->flow);
    if (failed > 0 && (!lacks_node(review) ||
                       calm_excuses(&review->calm, FAULT_SPAN_REMOVAL_IS_OVER).has_endless)) {
        const struct recovery_finding all = {.flow = review->flow, .filter = whole};
        suspect(review, recovery_subject_of(spec, &all), 0);
        tolerate(review, PART_OUTAGE_LASTING, failed);
    }
}

static void review_load(struct review *review, uint32_t index)
{
    const struct run_spec *spec = review->run->spec;
    review->load = &spec->loads[index];
    review->flow = flows_at(review->run->flows, index);
    ASSERT(review->flow != NULL && review->flow->role == FLOW_LOAD);
    review->calm = calm_of(spec, review->result, review->load);
    review->load_success_ns = flows_success_ns(review->flow, whole, review->run->flows->until_ns);
    review->observed = 0;
    review->is_pausing = false;
    review->is_diagnosed = part_has_diagnosis(spec) && spec->outage == NULL &&
                           load_shape_is_held(spec, index) &&
                           fault_span_is_followed(spec, review->result);
    review->ended_ns = 0;
    if (review_stops(review)) {
        review->is_explained = true;
        review_lasting_stop(review, index);
    } else if (!review->is_pausing) {
        review_recovery(review, index);
        review_removal(review, index);
    }
    review_suspicion(review);
    conclude_harm(review);
    if (review->ended_ns > 0) {
        observe(review, PART_OUTAGE_ENDED, review->ended_ns);
    }
}

static void review_nodes(struct review *review)
{
    const struct recovery_unchecked *run = review->run;
    struct recovery_terms terms;
    review->calm = calm_of(run->spec, review->result, NULL);
    review->is_diagnosed = false;
    if (review->is_explained || !find_terms(review, &terms) || !has_faults(&terms)) {
        return;
    }
    struct recovery_terms to_the_end = terms;
    to_the_end.flows = run->flows;
    to_the_end.ends_with_run = false;
    const struct request_flow *flow = NULL;
    for (uint32_t at = 0; (flow = recovery_next_flow(&terms, &at)) != NULL;) {
        const struct recovery_finding finding = recovery_of_nodes(&terms, flow);
        if (finding.answer.state == RECOVERY_IN_TIME ||
            recovery_of_nodes(&to_the_end, flow).answer.state == RECOVERY_IN_TIME ||
            is_waiting(review)) {
            continue;
        }
        note_finding(review, &finding);
        conclude_harm(review);
        if (flow->role == FLOW_ATTEMPTS) {
            review->load = &run->spec->loads[flow->caller];
            observe(review, PART_OUTAGE_RETRIED, PART_LOAD_DEGRADED);
        }
    }
    /* A recovery test adds these notes itself, and a search leaves no calm time for them. */
    if (!run->spec->metastability.is_asked && run->spec->mix == nullptr && !is_waiting(review)) {
        call_notes_add(&terms, review->result);
    }
}

/* For an episode in which all nodes have returned. */
static void review_episode(struct review *review)
{
    const struct run_spec *spec = review->run->spec;
    struct recovery_terms terms;
    review->calm = calm_of(spec, review->result, NULL);
    if (find_terms(review, &terms) && has_faults(&terms)) {
        const struct recovery recovery = recovery_decide(&terms);
        review->result->lag = (struct result_lag){.state = recovery.state};
        if (recovery.state != RECOVERY_IN_TIME) {
            recovery_describe_lag(spec, &recovery.finding, &review->result->lag);
        }
    }
}

void recovery_unchecked_review(const struct recovery_unchecked *run, struct run_result *result)
{
    ASSERT(run->observer.observe != NULL && run->note != NULL);
    ASSERT(run->flows->count == 0 || run->flows->up_since_ns != NULL);
    const struct run_spec *spec = run->spec;
    struct review review = {run, result, recovery_grace_ns(spec),
                            .has_check = part_checks_recovery(spec)};
    if (spec->fleet.episodes.checks_return) {
        review_episode(&review);
    }
    if (run->flows->count == 0 || spec->fleet.is_asked) {
        return;
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t success_ns =
            flows_success_ns(flows_at(run->flows, i), whole, run->flows->until_ns);
        review.success_ns = max_i64(review.success_ns, success_ns);
        if (!spec->loads[i].is_trigger) {
            review.steady_success_ns = max_i64(review.steady_success_ns, success_ns);
        }
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (recovery_judges_load(spec, i)) {
            review_load(&review, i);
        }
    }
    review_nodes(&review);
}
