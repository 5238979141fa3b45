/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for recovery on a hop: steady traffic must resume (recovery_review.h). It applies to the
 * whole hop and to each calling node. Keep-alives do not stand in for larger messages,
 * and neither does a part of the traffic for the whole. */
#include "analysis/recovery/recovery_review.h"

#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#define VERBS_MAX 16 /* of a hop */

/* Some messages of a hop, in whole seconds. */
struct selection {
    int64_t from_s;
    int64_t until_s;
    struct flow_filter caller;
    uint32_t size_min;
    uint32_t verb; /* 0: any */
};

struct pulse {
    int64_t messages;
    int64_t busy_s;      /* seconds with a message */
    int64_t pause_s_max; /* before a message */
    int64_t last_pause_s;
    uint32_t size_max;
};

static struct selection during(struct selection selection, int64_t from_s, int64_t until_s)
{
    return (struct selection){from_s, until_s, selection.caller, selection.size_min,
                              selection.verb};
}

static struct pulse pulse_of(const struct request_flow *flow, struct selection selection)
{
    const struct flow_message *messages = flow->messages.items;
    struct pulse pulse = {0};
    int64_t since_s = selection.from_s;
    for (uint32_t i = 0; i < flow->messages.count && messages[i].second < selection.until_s; i++) {
        const struct flow_message *message = &messages[i];
        if (message->second >= selection.from_s && message->size >= selection.size_min &&
            (selection.verb == 0 || message->verb == selection.verb) &&
            (selection.caller.label == FLOW_WHOLE || message->caller == selection.caller.value)) {
            pulse.messages++;
            pulse.busy_s += message->second >= since_s;
            pulse.size_max = (uint32_t)max_i64(pulse.size_max, message->size);
            pulse.pause_s_max = max_i64(pulse.pause_s_max, message->second - since_s);
            since_s = (int64_t)message->second + 1;
        }
    }
    pulse.last_pause_s = selection.until_s - since_s;
    return pulse;
}

static bool is_unusual(struct selection silence, struct pulse usual)
{
    return usual.messages > 0 &&
           silence.until_s - silence.from_s >=
               VERDICT_SILENCE_FACTOR * (max_i64(usual.pause_s_max, usual.last_pause_s) + 1);
}

/* True if most of the traffic went to the other nodes of the hop, or to hops to the same port that
 * share an end with it. The gain of a much busier hop can be noise. */
static bool has_moved(const struct flows *flows, const struct flows *usual,
                      const struct request_flow *flow, struct selection silence)
{
    const int64_t lost =
        pulse_of(recovery_twin(usual, flow), silence).messages - pulse_of(flow, silence).messages;
    int64_t gain = 0;
    silence.caller.label = FLOW_WHOLE;
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *other = vec_at(&flows->items, i);
        if (other->role == FLOW_HOP && other->port == flow->port &&
            (other->caller == flow->caller || other->callee == flow->callee ||
             other->callee == flow->caller)) {
            const int64_t before = pulse_of(recovery_twin(usual, other), silence).messages;
            const int64_t after = pulse_of(other, silence).messages;
            gain += other == flow                                    ? after - (before - lost)
                    : VERDICT_MILD_ONE_IN * (after - before) > after ? after - before
                                                                     : 0;
        }
    }
    return 2 * gain >= lost;
}

/* `after` begins when the faults have ended and both ends are running. Only the run without faults
 * tells a hop that they broke from one that fell silent by itself. */
static struct recovery_finding review(const struct recovery_terms *terms,
                                      const struct request_flow *flow, struct selection after)
{
    const struct selection run = during(after, 0, after.until_s);
    const struct pulse own = pulse_of(flow, run);
    const int64_t since_s = run.until_s - own.last_pause_s;
    const struct selection silence = during(after, max_i64(since_s, after.from_s), after.until_s);
    const int64_t length_s = silence.until_s - silence.from_s;
    /* A rare caller may have had its only turn before the scenario's time began. */
    const bool is_mute = since_s <= after.from_s && after.size_min == 0 && after.verb == 0 &&
                         (own.messages > 0 || after.caller.label == FLOW_WHOLE);
    if (length_s < VERDICT_LONG_GRACE_NS / NS_PER_S ||
        !(is_mute ||
          is_unusual(silence, pulse_of(flow, during(run, 0, (terms->start_ns / NS_PER_S) + 1))))) {
        return (struct recovery_finding){0};
    }
    struct recovery_finding finding = {{.state = RECOVERY_UNDECIDED,
                                        .from_ns = since_s * NS_PER_S,
                                        .until_ns = run.until_s * NS_PER_S},
                                       flow,
                                       after.caller,
                                       .is_silent = true,
                                       .is_partial = after.size_min > 0 || after.verb != 0};
    const struct flows *other = terms->flows->reference(terms->flows->context);
    if (other == NULL) {
        return finding;
    }
    const struct pulse usual = pulse_of(recovery_twin(other, flow), run);
    const bool has_missed_turn = is_mute && usual.last_pause_s < length_s &&
                                 usual.last_pause_s < VERDICT_UNUSUAL_FACTOR * usual.pause_s_max;
    finding.is_without_fault = true;
    finding.is_tentative = !recovery_is_worse((struct recovery_count){length_s, 0},
                                              (struct recovery_count){run.until_s, usual.busy_s},
                                              recovery_odds(VERDICT_ODDS_DEAD, terms->flows->seed));
    finding.answer.state = is_unusual(silence, usual) ? RECOVERY_NEVER : RECOVERY_UNDECIDED;
    return (is_unusual(silence, usual) || has_missed_turn) &&
                   !has_moved(terms->flows, other, flow, silence)
               ? finding
               : (struct recovery_finding){0};
}

/* Each command that the hop carried in the last half of the time before the faults must resume. */
static struct recovery_finding review_verbs(const struct recovery_terms *terms,
                                            const struct request_flow *flow, struct selection after)
{
    const struct flow_message *messages = flow->messages.items;
    const int64_t start_s = terms->start_ns / NS_PER_S;
    struct recovery_finding finding = {0};
    uint32_t verbs[VERBS_MAX] = {0};
    for (uint32_t i = 0;
         i < flow->messages.count && messages[i].second < start_s && !finding.is_silent; i++) {
        uint32_t at = 0;
        while (at + 1 < VERBS_MAX && verbs[at] != 0 && verbs[at] != messages[i].verb) {
            at++;
        }
        if (verbs[at] == 0 && messages[i].verb != 0 && messages[i].second >= start_s / 2) {
            after.verb = verbs[at] = messages[i].verb;
            finding = review(terms, flow, after);
        }
    }
    return finding;
}

/* True if a quarter of the messages are missing, by this many standard deviations of a count. */
static bool is_reduced(const struct recovery_terms *terms, struct recovery_count count,
                       int64_t deviations)
{
    const int64_t missing = count.judged - count.good;
    return VERDICT_CHANGE_ONE_IN * count.good * UNITS_RATIO_ONE <
               (VERDICT_CHANGE_ONE_IN - 1) * count.judged * terms->ratio_millionths &&
           missing * missing > deviations * deviations * count.judged;
}

/* Only open loads fix the rate of the work, and a fault that lasts may change it. */
static bool has_fixed_rate(const struct run_spec *spec)
{
    bool is_fixed = spec->load_count > 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_fixed &= !spec_load_is_closed(&spec->loads[i]);
    }
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        is_fixed &= !spec->faults[i].has_no_end ||
                    spec_fault_is_permanent(&spec->faults[i], spec->warmup_ns);
    }
    return is_fixed;
}

/* Heartbeats or other threads can keep a hop busy although its worker is stuck. */
static struct recovery_finding review_rate(const struct recovery_terms *terms,
                                           const struct request_flow *flow, struct selection late)
{
    const int64_t start_s = terms->start_ns / NS_PER_S;
    const int64_t length_s = late.until_s - late.from_s;
    if (start_s < 2 || length_s < VERDICT_LONG_GRACE_NS / NS_PER_S ||
        !has_fixed_rate(terms->spec)) {
        return (struct recovery_finding){0};
    }
    struct recovery_count count = {
        pulse_of(flow, during(late, start_s - (start_s / 2), start_s)).messages * length_s /
            (start_s / 2),
        pulse_of(flow, late).messages};
    const struct flows *other = is_reduced(terms, count, VERDICT_DEVIATIONS)
                                    ? terms->flows->reference(terms->flows->context)
                                    : NULL;
    count.judged = other != NULL ? pulse_of(recovery_twin(other, flow), late).messages : 0;
    if (other == NULL || !is_reduced(terms, count, VERDICT_DEVIATIONS) ||
        has_moved(terms->flows, other, flow, late)) {
        return (struct recovery_finding){0};
    }
    /* A caller that has resumed within this time is no finding, so only a longer run is certain. */
    const bool is_certain = length_s >= VERDICT_WITHIN_NS / NS_PER_S &&
                            is_reduced(terms, count, INT64_C(2) * VERDICT_DEVIATIONS);
    return (struct recovery_finding){{.state = is_certain ? RECOVERY_NEVER : RECOVERY_UNDECIDED,
                                      .outage = count,
                                      .from_ns = late.from_s * NS_PER_S,
                                      .until_ns = late.until_s * NS_PER_S},
                                     flow,
                                     late.caller,
                                     .is_silent = true,
                                     .is_reduced = true,
                                     .is_without_fault = true};
}

/* The instant since which one of these nodes of the group has been running. */
static int64_t up_ns_of(const struct recovery_terms *terms, uint32_t index,
                        struct flow_filter nodes)
{
    const struct spec_group *group = &terms->spec->groups[index];
    int64_t up_ns = FLOW_NEVER;
    for (uint32_t i = group->first; i < group->first + group->count; i++) {
        if (nodes.label == FLOW_WHOLE || nodes.value == i) {
            up_ns = min_i64(up_ns, terms->flows->up_since_ns[i]);
        }
    }
    return up_ns;
}

/* A hop may carry nothing but the work of the loads, so their end limits most reviews.
 */
struct recovery_finding recovery_of_silence(const struct recovery_terms *terms,
                                            const struct request_flow *flow,
                                            struct flow_filter caller)
{
    const int64_t up_ns =
        max_i64(up_ns_of(terms, flow->caller, caller),
                up_ns_of(terms, flow->callee, (struct flow_filter){FLOW_WHOLE, 0}));
    const struct selection all = {max_i64(terms->end_ns, up_ns) / NS_PER_S,
                                  terms->flows->until_ns / NS_PER_S, caller, 0, 0};
    struct selection loaded = during(all, all.from_s, recovery_loads_end_ns(terms) / NS_PER_S);
    struct recovery_finding finding = review(terms, flow, loaded);
    finding = finding.is_silent ? finding : review_verbs(terms, flow, loaded);
    const struct selection late = during(all, (all.from_s + loaded.until_s) / 2, loaded.until_s);
    const uint32_t size = pulse_of(flow, late).size_max;
    if (!finding.is_silent && size > 0 && size <= VERDICT_KEEP_ALIVE_BYTES) {
        loaded.size_min = size + (size / 4) + 3; /* more than a longer number would add */
        finding = review(terms, flow, loaded);
    }
    finding = finding.is_silent || size == 0 ? finding : review_rate(terms, flow, late);
    return !finding.is_silent && loaded.until_s < all.until_s && pulse_of(flow, all).messages == 0
               ? review(terms, flow, all)
               : finding;
}
