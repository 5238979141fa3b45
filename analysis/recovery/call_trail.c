/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the service at fault by following failed requests from one service to the next. A hop is
 * the traffic from one service to a port of another.
 *
 * 1. Start at the service whose requests fail.
 * 2. Compare its outgoing hops with the time before the faults, and take the worst. From worst to
 *    best, a hop has failed connections, errors, no replies, no calls, or good replies. A busy hop
 * that squall cannot parse may carry errors, so the hops behind it count too.
 * 3. If the calls on that hop fail, move to the called service, and repeat step 2.
 * 4. If the trail ends at a service that has stopped, that is the cause. Otherwise the cause is
 *    what happens on the last hop.
 *
 * Example: clients get errors from proxy, and proxy gets HTTP 500 from api. api called db every
 * second before the faults, and has not called it since. The cause is that api no longer calls
 * db. */
#include "analysis/recovery/call_trail.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/interference.h"
#include "sim/spec/node_names.h"

#define MISSED_PAUSES_MIN 3 /* a shorter silence may be an ordinary pause between calls */

static const struct flow_filter whole = {FLOW_WHOLE, 0};
static const struct call_kind any_kind;

/* In ascending order of what it explains. A call that fails keeps the later ones from being made.
 */
enum hop_state { HOP_IDLE, HOP_ANSWERED, HOP_SILENT, HOP_UNANSWERED, HOP_ERRORS, HOP_UNCONNECTED };

struct step {
    enum hop_state state;
    const struct request_flow *hop;
    const struct call_kind *kind; /* that is silent, or gets errors */
    int64_t last_ns;              /* of a silent kind */
    bool is_unparsed;             /* it is busy, but its replies are unknown */
};

struct tracing {
    const struct recovery_terms *terms;
    const struct recovery_finding *finding;
    const struct run_result *result;
    struct call_selection early;
    struct call_selection late;
    struct node_set visited; /* groups */
};

static const char *name_of(const struct tracing *tracing, uint32_t group)
{
    return tracing->terms->spec->groups[group].name;
}

/* The sums that this file needs. `in_flight` is the least of any window. */
static struct traffic_counts traffic_of(const struct tracing *tracing,
                                        const struct request_flow *flow,
                                        struct call_selection period)
{
    struct traffic_counts sum = {0};
    bool is_first = true;
    for (uint32_t i = 0; i < tracing->result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&tracing->result->hop_windows, i);
        const struct result_hop *hop = vec_at(&tracing->result->hops, window->hop);
        const struct traffic_counts *counts = &window->counts;
        if (window->t_ns >= period.from_ns &&
            window->t_ns + window->duration_ns <= period.until_ns && !hop->is_load &&
            hop->port == flow->port && strcmp(hop->caller, name_of(tracing, flow->caller)) == 0 &&
            strcmp(hop->callee, name_of(tracing, flow->callee)) == 0) {
            sum.connections += counts->connections;
            sum.failed_connections += counts->failed_connections;
            sum.responses += max_i64(counts->responses, 0);
            sum.errors += max_i64(counts->errors, 0);
            sum.failures += max_i64(counts->failures, 0);
            sum.in_flight =
                is_first ? counts->in_flight : min_i64(sum.in_flight, counts->in_flight);
            is_first = false;
        }
    }
    return sum;
}

static struct call_pulse pulse_of(const struct step *step, struct call_selection period,
                                  enum call_measure measure)
{
    period.kind = step->kind;
    period.measure = measure;
    return call_pulse_of(step->hop, period);
}

/* The widest kind that was regular and has stopped. Keep-alives may still continue. */
static bool find_silence(const struct tracing *tracing, struct step *step)
{
    for (uint32_t i = 0; i < step->hop->kinds.count; i++) {
        step->kind = vec_at(&step->hop->kinds, i);
        if (step->kind->level > CALL_LEVEL_VERB) {
            continue;
        }
        const struct call_pulse early = pulse_of(step, tracing->early, CALLS_ALIVE);
        const struct call_selection all = call_during(tracing->late, 0, tracing->late.until_ns);
        const int64_t pause_ns = max_i64(early.pause_ns, tracing->early.until_ns - early.last_ns);
        step->last_ns = max_i64(pulse_of(step, all, CALLS_ALIVE).last_ns,
                                pulse_of(step, all, CALLS_FAILED).last_ns);
        if (early.busy_s > 1 && early.has_work && step->last_ns < tracing->late.from_ns &&
            all.until_ns - step->last_ns > MISSED_PAUSES_MIN * pause_ns) {
            return true;
        }
    }
    return false;
}

/* The narrowest kind with the most failures. */
static const struct call_kind *most_failed(const struct tracing *tracing, struct step step)
{
    const struct call_kind *found = &any_kind;
    int64_t most = 1;
    for (uint32_t i = 0; i < step.hop->kinds.count; i++) {
        step.kind = vec_at(&step.hop->kinds, i);
        const int64_t count = pulse_of(&step, tracing->late, CALLS_FAILED).count;
        found = count >= most ? step.kind : found;
        most = max_i64(most, count);
    }
    return found;
}

/* What also went wrong before the faults explains nothing. */
static struct step examine(const struct tracing *tracing, const struct request_flow *hop)
{
    const struct traffic_counts early = traffic_of(tracing, hop, tracing->early);
    const struct traffic_counts late = traffic_of(tracing, hop, tracing->late);
    struct step step = {.hop = hop, .kind = &any_kind};
    const bool is_alive = pulse_of(&step, tracing->late, CALLS_ALIVE).busy_s > 0;
    if (late.failed_connections > 0 && early.failed_connections == 0) {
        step.state = HOP_UNCONNECTED;
    } else if (late.errors > 0 && early.errors == 0) {
        step.state = HOP_ERRORS;
        step.kind = most_failed(tracing, step);
    } else if ((late.failures > 0 && early.failures == 0) || (late.in_flight > 0 && !is_alive)) {
        step.state = HOP_UNANSWERED;
    } else if (find_silence(tracing, &step)) {
        step.state = HOP_SILENT;
    } else if (late.responses > 0 && late.failures == 0) {
        step.state = HOP_ANSWERED;
    } else {
        step.is_unparsed = is_alive || late.connections > 0;
    }
    return step;
}

/* The group, and those that it reaches over unparsed hops. */
static struct node_set callers_for(const struct tracing *tracing, uint32_t group)
{
    const struct flows *flows = tracing->terms->flows;
    struct node_set callers = node_set_range(group, 1);
    for (uint32_t before = 0; before != node_set_count(&callers);) {
        before = node_set_count(&callers);
        for (uint32_t i = 0; i < flows->count; i++) {
            const struct request_flow *hop = vec_at(&flows->items, i);
            if (hop->role == FLOW_HOP && node_set_has(&callers, hop->caller) &&
                !node_set_has(&tracing->visited, hop->callee) &&
                examine(tracing, hop).is_unparsed) {
                node_set_add(&callers, hop->callee);
            }
        }
    }
    return callers;
}

/* Among silent hops, the one that stopped first has starved the others. */
static struct step next_step(const struct tracing *tracing, uint32_t group)
{
    const struct flows *flows = tracing->terms->flows;
    const struct node_set callers = callers_for(tracing, group);
    struct step worst = {.state = HOP_IDLE};
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *hop = vec_at(&flows->items, i);
        if (hop->role == FLOW_HOP && node_set_has(&callers, hop->caller) &&
            !node_set_has(&tracing->visited, hop->callee)) {
            const struct step step = examine(tracing, hop);
            const bool is_earlier = step.state == worst.state && step.last_ns < worst.last_ns;
            /* Good replies behind an unparsed hop do not show on which side of it the errors arise.
             */
            const bool counts = hop->caller == group || step.state > HOP_ANSWERED;
            worst = counts && (step.state > worst.state || is_earlier) ? step : worst;
        }
    }
    return worst;
}

/* ------------------------------------------------------------------------------------ the end */

static struct call_trail blame(enum failure_cause_form form, uint32_t group)
{
    return (struct call_trail){{form, group, SQ_NODE_NONE, .time_ns = FAILURE_CAUSE_NO_TIME},
                               .witness = group};
}

/* Sets the trail if a node of the group was broken at the end of the run, or all were down. */
static bool find_stopped(const struct tracing *tracing, uint32_t index, struct call_trail *trail)
{
    const struct run_spec *spec = tracing->terms->spec;
    const struct spec_group *group = &spec->groups[index];
    bool is_down = true;
    for (sq_node node = group->first; node < group->first + group->count; node++) {
        char buffer[SPEC_NODE_NAME_SIZE];
        const char *name = spec_node_name(spec, group, node, buffer);
        is_down &= tracing->terms->flows->up_since_ns[node] == FLOW_NEVER;
        for (uint32_t i = 0; i < tracing->result->notes.count; i++) {
            const struct result_note *note = vec_at(&tracing->result->notes, i);
            if (note->kind == interference_note(INTERFERENCE_UNTESTED_SERVICE) &&
                strcmp(note->node, name) == 0) {
                *trail = blame(FORM_BROKEN, index);
                trail->cause.node = node;
                result_copy_text(trail->cause.error, sizeof(trail->cause.error), note->text);
                return true;
            }
        }
    }
    if (is_down) {
        *trail = blame(FORM_DOWN, index);
    }
    return is_down;
}

static enum failure_cause_form form_of(const struct tracing *tracing, const struct step *step)
{
    switch (step->state) {
    case HOP_IDLE:
        break;
    case HOP_ANSWERED:
        return tracing->finding->answer.slow_ns > 0 ? FORM_SLOW_ITSELF : FORM_FAILS_ITSELF;
    case HOP_SILENT:
        return FORM_NO_CALLS;
    case HOP_UNANSWERED:
        return FORM_NO_REPLY;
    case HOP_ERRORS:
        /* HTTP tells whose mistake it is. A store's error is mostly about the call. */
        return text_glob("HTTP 5*", step->kind->last_error) ? FORM_ANSWERS_ERRORS
                                                            : FORM_IS_REJECTED;
    case HOP_UNCONNECTED:
        return FORM_REFUSES;
    }
    UNREACHABLE();
}

static struct call_trail end_at_step(const struct tracing *tracing, const struct step *step)
{
    const struct request_flow *hop = step->hop;
    const enum failure_cause_form form = form_of(tracing, step);
    const bool blames_callee = form == FORM_ANSWERS_ERRORS || form == FORM_REFUSES;
    struct call_trail trail = blame(form, blames_callee ? hop->callee : hop->caller);
    struct failure_cause *cause = &trail.cause;
    cause->peer = name_of(tracing, blames_callee ? hop->caller : hop->callee);
    cause->port = hop->port;
    if (step->state == HOP_SILENT) {
        cause->call = step->kind;
        cause->time_ns = trail.last_call_ns = step->last_ns;
        trail.has_stopped = true;
    } else if (step->state == HOP_ERRORS) {
        cause->call = step->kind;
        result_copy_text(cause->error, sizeof(cause->error), step->kind->last_error);
        trail.witness = hop->callee;
    }
    return trail;
}

/* Without a trail, the caller answers for missing calls, and the callee for failed requests. */
static struct call_trail end_at_finding(const struct tracing *tracing)
{
    const struct recovery_finding *finding = tracing->finding;
    const struct request_flow *flow = finding->flow;
    struct call_trail trail;
    struct failure_cause *cause = &trail.cause;
    if (finding->kind != NULL) {
        trail =
            blame(finding->calls.is_silent ? FORM_CALLS_ENDED : FORM_CALLS_DECREASED, flow->caller);
        cause->peer = name_of(tracing, flow->callee);
        cause->call = finding->kind;
        const struct step step = {.hop = flow, .kind = finding->kind};
        trail.has_stopped = finding->calls.is_silent;
        trail.last_call_ns =
            pulse_of(&step, call_during(tracing->late, 0, tracing->late.until_ns), CALLS_ALIVE)
                .last_ns;
        result_copy_text(cause->error, sizeof(cause->error), finding->error);
    } else {
        trail = blame(finding->answer.slow_ns > 0 ? FORM_REQUESTS_SLOW : FORM_REQUESTS_FAIL,
                      flow->callee);
        cause->peer = flow->role == FLOW_HOP ? name_of(tracing, flow->caller)
                                             : tracing->terms->spec->loads[flow->caller].name;
        cause->call = recovery_most_failed(finding);
        result_copy_text(cause->error, sizeof(cause->error),
                         cause->call != NULL ? cause->call->last_error : "");
    }
    cause->node = finding->filter.label == FLOW_NODE ? finding->filter.value : SQ_NODE_NONE;
    cause->port = flow->port;
    cause->time_ns = finding->answer.from_ns;
    cause->finding = finding;
    return trail;
}

/* Starts at the group whose requests fail. The deepest service that is broken explains those in
 * front of it. */
static void follow(struct tracing *tracing, struct call_trail *trail)
{
    struct step last = {.state = HOP_IDLE};
    uint32_t group = trail->cause.group;
    for (bool goes_on = true; goes_on;) {
        node_set_add(&tracing->visited, group);
        const struct step step = next_step(tracing, group);
        goes_on = step.state > HOP_SILENT;
        if (step.state == HOP_SILENT && find_stopped(tracing, step.hop->callee, trail)) {
            return;
        }
        /* A service that gets no connection has no reason to make calls. */
        last = goes_on || (step.state != HOP_IDLE && last.state != HOP_UNCONNECTED) ? step : last;
        group = goes_on ? step.hop->callee : group;
    }
    if (!find_stopped(tracing, group, trail) && last.state != HOP_IDLE) {
        *trail = end_at_step(tracing, &last);
    }
}

/* True if the finding is a hop whose callee blames the calls, as for a stale token or a write to a
 * replica. */
static bool is_rejected(const struct tracing *tracing)
{
    const struct step step = {.hop = tracing->finding->flow};
    if (step.hop->role != FLOW_HOP) {
        return false;
    }
    const char *error = most_failed(tracing, step)->last_error;
    if (text_glob("HTTP *", error)) {
        return text_glob("HTTP 4*", error);
    }
    /* A store's latest error may date from its start. */
    return *error != '\0' && traffic_of(tracing, step.hop, tracing->late).errors > 0;
}

struct call_trail call_trail_follow(const struct unrecovered *unrecovered,
                                    const struct run_result *result)
{
    const struct recovery_terms *terms = &unrecovered->terms;
    const struct recovery_finding *finding = &unrecovered->finding;
    const struct call_selection all = {.caller = whole, .callee = whole};
    const int64_t start_ns = max_i64(terms->start_ns, 0);
    const int64_t from_ns = max_i64(finding->answer.from_ns, terms->end_ns);
    const int64_t until_ns = min_i64(finding->answer.until_ns, terms->flows->until_ns);
    struct tracing tracing = {terms, finding, result, call_during(all, start_ns / 2, start_ns),
                              .late = call_during(all, (from_ns + until_ns) / 2, until_ns)};
    const bool lacks_calls = finding->kind != NULL;
    struct call_trail trail = end_at_finding(&tracing);
    if (lacks_calls) {
        (void)(find_stopped(&tracing, finding->flow->callee, &trail) ||
               find_stopped(&tracing, finding->flow->caller, &trail));
    } else if (from_ns < until_ns && is_rejected(&tracing)) {
        struct step step = {HOP_ERRORS, .hop = finding->flow};
        step.kind = most_failed(&tracing, step);
        trail = end_at_step(&tracing, &step);
    } else if (from_ns < until_ns) { /* otherwise only a longer run has shown it */
        follow(&tracing, &trail);
    }
    return trail;
}
