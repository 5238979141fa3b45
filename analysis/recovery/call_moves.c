/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether calls that a service stopped making after a fault have only moved elsewhere, as
 * in a failover. Calls that have moved are no failure.
 *
 * 1. Count the missing calls, compared with the run without faults.
 * 2. Count the additional calls of that kind from other callers and to other callees. Add those
 *    whose name differs only in a value, such as a worker's ID.
 * 3. The calls have moved if the additional ones make up for at least half of the missing ones.
 *
 * Example: after a failover, api sends 100 fewer "SET cart" to east, and 95 more to west. They
 * have moved. So has "HSET worker:17" if a restarted worker sends "HSET worker:23" instead. */
#include "analysis/recovery/call_moves.h"

#include "analysis/recovery/recovery_review.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#define PARTS         8
#define DIPS_IN_NOISE 4 /* about 3 standard deviations, for random calls */

struct search {
    const struct call_question *question;
    /* Holds count by their length, so a consumer does not replace a dead one by being busier. */
    bool is_about_holds;
};

/* The calls, or the seconds of the holds, in both runs. */
struct volume {
    int64_t own;
    int64_t usual;
};

static struct volume volume_of(const struct search *search, const struct request_flow *hop,
                               struct call_selection period)
{
    const struct call_question *question = search->question;
    const struct call_pulse own = call_pulse_of(recovery_twin(question->own, hop), period);
    const struct call_pulse usual = call_pulse_of(recovery_twin(question->usual, hop), period);
    return search->is_about_holds
               ? (struct volume){own.held_ns / NS_PER_S, usual.held_ns / NS_PER_S}
               : (struct volume){own.count, usual.count};
}

/* The noise of random calls is 3 standard deviations. Regular calls vary less. That shows in their
 * dip, which is how far the quietest part of the period is below the mean. */
static bool exceeds_noise(const struct search *search, const struct request_flow *hop,
                          struct call_selection period, struct volume volume)
{
    const int64_t gain = volume.own - volume.usual;
    if (gain * gain > volume.usual * VERDICT_DEVIATIONS * VERDICT_DEVIATIONS) {
        return true;
    }
    const int64_t part_ns = (period.until_ns - period.from_ns) / PARTS;
    if (search->is_about_holds || part_ns == 0) {
        return false;
    }
    const int64_t least =
        call_pulse_least(recovery_twin(search->question->usual, hop), period, part_ns);
    return least != INT64_MAX && gain > DIPS_IN_NOISE * max_i64((volume.usual / PARTS) - least, 1);
}

/* A small gain of something much busier can be noise. */
static int64_t gain_of(const struct search *search, const struct request_flow *hop,
                       struct call_selection period, struct volume volume)
{
    const int64_t gain = volume.own - volume.usual;
    const bool is_real = gain > 0 && (VERDICT_MILD_ONE_IN * gain > volume.own ||
                                      exceeds_noise(search, hop, period, volume));
    return is_real ? gain : 0;
}

static bool has_end(const struct request_flow *hop, uint32_t group)
{
    return hop->caller == group || hop->callee == group;
}

/* A name says what a member serves. Unparsed data has none, so its hops must share an end. */
static bool may_replace(const struct request_flow *other, const struct request_flow *hop,
                        const struct call_kind *kind)
{
    return other->role == FLOW_HOP && (kind->level > CALL_LEVEL_VERB ||
                                       has_end(other, hop->caller) || has_end(other, hop->callee));
}

/* The gain of the hop's other callers, and of other hops. */
static int64_t gain_of_members(const struct search *search, struct call_selection period)
{
    const struct call_question *question = search->question;
    const struct request_flow *hop = recovery_twin(question->own, question->hop);
    const struct volume caller = volume_of(search, question->hop, period);
    period.caller.label = FLOW_WHOLE;
    const struct volume all = volume_of(search, question->hop, period);
    int64_t gain = max_i64((all.own - caller.own) - (all.usual - caller.usual), 0);
    for (uint32_t i = 0; i < question->own->count; i++) {
        const struct request_flow *other = vec_at(&question->own->items, i);
        if (other != hop && may_replace(other, question->hop, period.kind)) {
            gain += gain_of(search, other, period, volume_of(search, other, period));
        }
    }
    return gain;
}

/* The gain of the kinds that differ only in the last word, if that can be a value. A verb is none,
 * and neither is a word that the caller still tries. */
static int64_t gain_of_values(const struct search *search, struct call_selection period)
{
    const struct call_question *question = search->question;
    const struct request_flow *own = recovery_twin(question->own, question->hop);
    const struct request_flow *usual = recovery_twin(question->usual, question->hop);
    const struct call_kind *kind = period.kind;
    struct call_selection failed =
        call_during(period, (period.from_ns + period.until_ns) / 2, period.until_ns);
    failed.measure = CALLS_FAILED;
    if (kind->level <= CALL_LEVEL_VERB || call_pulse_of(own, failed).count > 0) {
        return 0;
    }
    const struct call_kind *parent = hop_kind_like(own, vec_at(&usual->kinds, kind->parent));
    int64_t gain = 0;
    for (period.kind = parent != NULL ? hop_kind_at(own, parent->first_child) : NULL;
         period.kind != NULL; period.kind = hop_kind_at(own, period.kind->next_sibling)) {
        const struct volume volume = volume_of(search, question->hop, period);
        const bool is_value = volume.usual == 0 || (kind->has_digit && period.kind->has_digit);
        gain += is_value ? gain_of(search, question->hop, period, volume) : 0;
    }
    return gain;
}

/* A move may show only among the narrower kinds, if the other member is much busier. It shows only
 * in a wider kind if the name has changed too. */
bool call_has_moved(const struct call_question *question, struct call_selection period)
{
    const struct request_flow *usual = recovery_twin(question->usual, question->hop);
    const struct call_kind *kind = period.kind;
    const struct search search = {question, 2 * call_pulse_of(usual, period).held_ns >
                                                period.until_ns - period.from_ns};
    const struct volume lacking = volume_of(&search, question->hop, period);
    int64_t gains[CALL_LEVELS] = {0};
    int64_t most = 0;
    for (uint32_t i = 0; i < usual->kinds.count; i++) {
        period.kind = vec_at(&usual->kinds, i);
        const bool is_wider =
            period.kind->level > CALL_LEVEL_HOP && call_kind_is_within(kind, period.kind);
        if (!is_wider && !call_kind_is_within(period.kind, kind)) {
            continue;
        }
        const struct volume volume = volume_of(&search, question->hop, period);
        if (volume.own < volume.usual) {
            const int64_t gain =
                gain_of_members(&search, period) + (is_wider ? gain_of_values(&search, period) : 0);
            gains[period.kind->level] += min_i64(gain, volume.usual - volume.own);
            most = max_i64(most, gains[period.kind->level]);
        }
    }
    return most > 0 && 2 * most >= lacking.usual - lacking.own;
}

bool call_has_new_value(const struct call_question *question)
{
    const struct request_flow *hop = recovery_twin(question->own, question->hop);
    for (const struct call_kind *kind = hop_kind_like(hop, question->after.kind);
         kind != NULL && kind->level > CALL_LEVEL_VERB; kind = hop_kind_at(hop, kind->parent)) {
        const struct call_kind *parent = vec_at(&hop->kinds, kind->parent);
        const struct call_kind *newest = vec_at(&hop->kinds, parent->first_child);
        const struct hop_call *first = vec_at(&hop->calls, newest->first_call);
        if (kind->has_digit && newest != kind && newest->has_digit &&
            first->at_ns > question->start_ns) {
            return true;
        }
    }
    return false;
}
