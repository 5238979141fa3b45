/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/recovery/call_trail.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/interference.h"
#include "sim/spec/node_names.h"

#include <inttypes.h>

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
};

struct tracing {
    const struct recovery_terms *terms;
    const struct recovery_finding *finding;
    const struct run_result *result;
    struct call_selection early;
    struct call_selection late;
    struct node_set visited; /* groups */
    struct text text;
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
        if (step->kind->level > 1) {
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
    }
    return step;
}

/* Among silent hops, the one that stopped first has starved the others. */
static struct step next_step(const struct tracing *tracing, uint32_t group)
{
    const struct flows *flows = tracing->terms->flows;
    struct step worst = {.state = HOP_IDLE};
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *hop = vec_at(&flows->items, i);
        if (hop->role == FLOW_HOP && hop->caller == group &&
            !node_set_has(&tracing->visited, hop->callee)) {
            const struct step step = examine(tracing, hop);
            const bool is_earlier = step.state == worst.state && step.last_ns < worst.last_ns;
            worst = step.state > worst.state || is_earlier ? step : worst;
        }
    }
    return worst;
}

/* ------------------------------------------------------------------------------------ the end */

/* Describes a node of the group that was broken at the end of the run, or a group that was down. */
static bool say_broken(struct tracing *tracing, uint32_t index, struct call_trail *trail)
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
                *trail = (struct call_trail){"stopped", index, node, .witness = index};
                text_add(&tracing->text, note->text);
                return true;
            }
        }
    }
    if (is_down) {
        *trail = (struct call_trail){"stopped", index, SQ_NODE_NONE, .witness = index};
        text_printf(&tracing->text, "at the end of the run, %s was down", group->name);
    }
    return is_down;
}

/* The service at fault is the subject. */
static void say_errors(struct tracing *tracing, const struct step *step, bool blames_caller)
{
    struct text *text = &tracing->text;
    const char *caller = name_of(tracing, step->hop->caller);
    const char *callee = name_of(tracing, step->hop->callee);
    text_printf(text, blames_caller ? "%s keeps sending " : "%s answers ",
                blames_caller ? caller : callee);
    recovery_name_kind(step->kind, text);
    text_printf(text, blames_caller ? " that %s rejects with %s" : " from %s with %s",
                blames_caller ? callee : caller,
                step->kind->last_error[0] != '\0' ? step->kind->last_error : "errors");
}

static void say_step(struct tracing *tracing, const struct step *step, struct call_trail *trail)
{
    struct text *text = &tracing->text;
    const char *caller = name_of(tracing, step->hop->caller);
    const char *callee = name_of(tracing, step->hop->callee);
    trail->group = trail->witness = step->hop->caller;
    switch (step->state) {
    case HOP_IDLE:
        UNREACHABLE();
    case HOP_ANSWERED:
        trail->kind = "own-errors";
        text_printf(text,
                    "requests %s in %s, although it still calls %s and gets replies without errors",
                    tracing->finding->answer.slow_ns > 0 ? "are slow" : "fail", caller, callee);
        break;
    case HOP_SILENT:
        trail->kind = "missing-calls";
        text_printf(text, "%s gets requests, but has not %s", caller,
                    step->kind->level > 0 ? "sent " : "called ");
        if (step->kind->level > 0) {
            recovery_name_kind(step->kind, text);
            text_add(text, " to ");
        }
        text_printf(text, "%s since %" PRId64 "s", callee, step->last_ns / NS_PER_S);
        break;
    case HOP_UNANSWERED:
        trail->kind = "unanswered-calls";
        text_printf(text, "%s gets no reply to its calls to %s, although %s is running", caller,
                    callee, callee);
        break;
    case HOP_ERRORS:
        trail->kind = "failed-calls";
        trail->witness = step->hop->callee;
        /* HTTP tells whose mistake it is. A store's error is mostly about the call. */
        trail->group = text_glob("HTTP 5*", step->kind->last_error) ? trail->witness : trail->group;
        say_errors(tracing, step, trail->group == step->hop->caller);
        break;
    case HOP_UNCONNECTED:
        trail->kind = "failed-connections";
        trail->group = trail->witness = step->hop->callee;
        text_printf(text, "%s:%" PRIu32 " does not accept the connections of %s", callee,
                    step->hop->port, caller);
        break;
    }
}

/* Starts at the group whose requests fail. The deepest service that is broken explains those in
 * front of it. */
static void follow(struct tracing *tracing, struct call_trail *trail)
{
    struct step last = {.state = HOP_IDLE};
    uint32_t group = trail->group;
    for (bool goes_on = true; goes_on;) {
        node_set_add(&tracing->visited, group);
        const struct step step = next_step(tracing, group);
        goes_on = step.state > HOP_SILENT;
        if (step.state == HOP_SILENT && say_broken(tracing, step.hop->callee, trail)) {
            return;
        }
        /* A service that gets no connection has no reason to make calls. */
        last = goes_on || (step.state != HOP_IDLE && last.state != HOP_UNCONNECTED) ? step : last;
        group = goes_on ? step.hop->callee : group;
    }
    if (!say_broken(tracing, group, trail) && last.state != HOP_IDLE) {
        say_step(tracing, &last, trail);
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
    const uint32_t group = lacks_calls ? finding->flow->caller : finding->flow->callee;
    struct call_trail trail = {lacks_calls ? "missing-calls" : "own-errors", group, SQ_NODE_NONE,
                               .witness = group};
    text_init(&tracing.text);
    if (lacks_calls) {
        (void)(say_broken(&tracing, finding->flow->callee, &trail) ||
               say_broken(&tracing, group, &trail));
    } else if (from_ns < until_ns && is_rejected(&tracing)) {
        struct step step = {HOP_ERRORS, .hop = finding->flow};
        step.kind = most_failed(&tracing, step);
        say_step(&tracing, &step, &trail);
    } else if (from_ns < until_ns) { /* otherwise only a longer run has shown it */
        follow(&tracing, &trail);
    }
    if (tracing.text.length == 0) {
        trail.node = finding->filter.label == FLOW_NODE ? finding->filter.value : SQ_NODE_NONE;
        recovery_explain(terms->spec, finding, &tracing.text);
    }
    result_copy_text(trail.text, sizeof(trail.text), text_of(&tracing.text));
    text_release(&tracing.text);
    return trail;
}
