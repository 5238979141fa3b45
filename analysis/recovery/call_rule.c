/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether one kind of call between two programs has resumed after the faults. The reference
 * is a run of the same seed without faults. The calls are suspect (CALLS_LACKING) if the run ends
 * in one of these states:
 *
 * - Silence: no call has succeeded for at least 8 s, and for at least 3 times the longest pause in
 *   the reference. Keep-alives, such as a pool's pings, need not resume.
 * - Low rate: in the second half of the time after the faults, the rate is clearly below three
 *   quarters of the reference's lowest rate. Or a steady rate has fallen with the number of lasting
 *   connections, as when 1 of 8 workers dies. This applies only if the loads have fixed rates,
 *   and the requests have not grown by a quarter.
 *
 * Suspect calls count as lost if too many are missing to be chance. A low rate must also have been
 * measured over at least 75 s. Calls that have only moved to another node or name are fine
 * (call_moves.c).
 *
 * Example: without faults, a worker polls every 5 s. After the faults, it is silent for the last
 * 60 s. That exceeds 3 pauses, and 12 missed polls are no accident, so the calls are lost. */
#include "analysis/recovery/call_rule.h"

#include "analysis/recovery/call_moves.h"
#include "analysis/recovery/recovery_review.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

/* A missed turn of a timer counts as this many missed random calls. It is no more, because random
 * calls can look like a timer for a few turns. */
#define TIMER_WEIGHT 3

/* The question, with its hop in both runs. */
struct comparison {
    const struct call_question *question;
    const struct request_flow *own;
    const struct request_flow *usual;
    struct call_selection after;
    struct call_selection late; /* the second half of that */
};

static int64_t length_of(struct call_selection selection)
{
    return selection.until_ns - selection.from_ns;
}

static struct call_selection second_half(struct call_selection selection)
{
    return call_during(selection, selection.from_ns + (length_of(selection) / 2),
                       selection.until_ns);
}

/* Unparsed data has no names. If all of it is small at the end, it may be only keep-alives. The
 * useful messages are then those that are clearly larger. */
static struct comparison compare(const struct call_question *question, const struct flows *usual)
{
    ASSERT(question->hop->role == FLOW_HOP && question->after.measure != CALLS_FAILED);
    ASSERT(question->start_ns >= 0 && length_of(question->after) > 0);
    struct comparison comparison = {question, recovery_twin(question->own, question->hop),
                                    recovery_twin(usual, question->hop), question->after,
                                    second_half(question->after)};
    const uint32_t size = call_pulse_of(comparison.own, comparison.late).size_max;
    if (size > 0 && size <= VERDICT_KEEP_ALIVE_BYTES) {
        const uint32_t larger = size + (size / 4) + 3; /* more than a longer number would add */
        comparison.after.size_min = comparison.late.size_min = larger;
    }
    return comparison;
}

/* ------------------------------------------------------------------------------------- silence */

/* The length from which a silence is unusual. The time from the last call to `until_ns` is a pause
 * too, which exempts calls that a program makes only at its start. */
static int64_t unusual_ns(const struct call_pulse *usual, int64_t until_ns)
{
    const int64_t pause_ns = max_i64(usual->pause_ns, until_ns - usual->last_ns);
    return max_i64(VERDICT_SILENCE_FACTOR * pause_ns, VERDICT_LONG_GRACE_NS);
}

/* A pool need not reopen a connection that only idled, so its pings need not resume. Small messages
 * that come every second or two are work, because keep-alives have longer intervals. */
static bool is_only_keep_alive(const struct call_pulse *pulse)
{
    return !pulse->has_work && pulse->pause_ns > VERDICT_GRACE_NS;
}

/* A sign test. In a healthy system, a random call is as likely in one run as in the other. So the
 * chance that N busy seconds all fall to the run without faults is one in 2^N. */
static bool is_significant(const struct call_pulse *missed, bool is_timer, uint64_t odds)
{
    const int64_t bits = missed->busy_s * (is_timer ? TIMER_WEIGHT : 1);
    return bits >= 64 || UINT64_C(1) << bits >= odds;
}

/* True if the name seems to have a serial number, as "GET job:7" does on a hop with "GET job:8". */
static bool has_number(const struct request_flow *hop, const struct call_kind *kind)
{
    for (kind = hop_kind_like(hop, kind); kind != NULL && kind->level > CALL_LEVEL_HOP;
         kind = hop_kind_at(hop, kind->parent)) {
        const struct call_kind *parent = vec_at(&hop->kinds, kind->parent);
        for (const struct call_kind *other = hop_kind_at(hop, parent->first_child);
             other != NULL && kind->has_digit; other = hop_kind_at(hop, other->next_sibling)) {
            if (other != kind && other->has_digit) {
                return true;
            }
        }
    }
    return false;
}

/* The time from the last call to the end of the run, and what the run without faults has. */
struct silence {
    int64_t length_ns;
    bool is_total;            /* no call has followed the faults */
    struct call_pulse missed; /* without faults, in the same time */
    struct call_pulse rhythm; /* without faults, in the whole run */
};

/* For a silence that is not unusual yet: true if a longer run can show whether it ends. */
static bool is_overdue(const struct silence *silence, const struct call_kind *kind)
{
    const int64_t pause_ns = silence->rhythm.pause_ns;
    const bool has_skipped_turn =
        silence->length_ns > pause_ns + (pause_ns / VERDICT_CHANGE_ONE_IN);
    const bool was_hardly_watched = silence->is_total && silence->length_ns < VERDICT_WITHIN_NS;
    if (call_pulse_is_timer(&silence->rhythm) && (has_skipped_turn || was_hardly_watched)) {
        return true;
    }
    /* Irregular calls often skip a turn, so they must have missed several, or be all of the hop. */
    const bool has_missed_several =
        has_skipped_turn && silence->missed.turns >= VERDICT_FAILURES_MIN;
    return silence->is_total && (has_missed_several || kind->level == CALL_LEVEL_HOP);
}

/* An unusual silence is LOST or LACKING. A shorter one is FINE if the calls end without faults too.
 * Otherwise it is OVERDUE if a longer run can tell, and RARE if no call has shown a recovery. */
static enum call_state state_of_silence(const struct comparison *comparison,
                                        const struct silence *silence)
{
    const struct call_selection after = comparison->after;
    const struct call_pulse *rhythm = &silence->rhythm;
    const bool is_timer = call_pulse_is_timer(rhythm);
    const bool has_missed_work = silence->length_ns >= VERDICT_LONG_GRACE_NS &&
                                 silence->missed.busy_s > 0 &&
                                 !is_only_keep_alive(&silence->missed);
    if (has_missed_work && silence->length_ns >= unusual_ns(rhythm, after.until_ns)) {
        const uint64_t odds = recovery_odds(VERDICT_ODDS_DEAD, comparison->question->own->seed);
        return is_significant(&silence->missed, is_timer, odds) ? CALLS_LOST : CALLS_LACKING;
    }
    const bool ends_anyway =
        after.until_ns - rhythm->last_ns >= VERDICT_UNUSUAL_FACTOR * rhythm->pause_ns;
    if (ends_anyway) {
        return CALLS_FINE;
    }
    if (has_missed_work && is_overdue(silence, after.kind)) {
        return CALLS_OVERDUE;
    }
    const bool may_recur = rhythm->last_ns >= comparison->question->start_ns &&
                           (is_timer || !has_number(comparison->usual, after.kind));
    return silence->is_total && may_recur ? CALLS_RARE : CALLS_FINE;
}

/* The end of an unusual pause that the faults began; 0: there is none. */
static int64_t find_resumption(const struct comparison *comparison, const struct call_pulse *own,
                               const struct call_pulse *usual)
{
    const struct call_selection after = comparison->after;
    const struct call_selection pause =
        call_during(after, own->pause_end_ns - own->pause_ns, own->pause_end_ns);
    const int64_t usual_ns = max_i64(usual->pause_ns, after.until_ns - usual->last_ns);
    const bool is_unusual = own->pause_ns > VERDICT_SILENCE_FACTOR * usual_ns &&
                            own->pause_ns > VERDICT_RELAPSE_NS &&
                            usual->busy_s >= VERDICT_REQUESTS_MIN;
    if (!is_unusual || pause.from_ns > after.from_ns + VERDICT_LONG_GRACE_NS) {
        return 0;
    }
    const struct call_pulse missed = call_pulse_of(comparison->usual, pause);
    return is_only_keep_alive(&missed) || call_has_moved(comparison->question, pause)
               ? 0
               : pause.until_ns;
}

/* ---------------------------------------------------------------------------------------- rate */

/* True if a quarter of the required replies are missing, by this many standard deviations of a
 * count. */
static bool is_reduced(const struct call_question *question, struct recovery_count count,
                       int64_t deviations)
{
    const int64_t missing = count.judged - count.good;
    return VERDICT_CHANGE_ONE_IN * count.good * UNITS_RATIO_ONE <
               (VERDICT_CHANGE_ONE_IN - 1) * count.judged * question->ratio_millionths &&
           missing * missing > deviations * deviations * count.judged;
}

/* True if fewer lasting connections make the calls, and have not taken over the others' share. */
static bool has_lost_callers(const struct comparison *comparison, struct recovery_count count,
                             struct call_selection reference)
{
    if (count.good * UNITS_RATIO_ONE >= count.judged * comparison->question->ratio_millionths) {
        return false;
    }
    const int64_t own = call_pulse_connections(comparison->own, comparison->late);
    const int64_t usual = call_pulse_connections(comparison->usual, reference);
    return own < usual && count.judged >= VERDICT_FAILURES_MIN * usual &&
           2 * count.good * usual < count.judged * (own + usual);
}

/* The quietest stretch without faults sets the standard, because a fault can shift a burst, and can
 * set back work that grows with the data. */
static struct recovery_count count_replies(const struct comparison *comparison,
                                           struct call_selection period)
{
    const int64_t least = call_pulse_least(
        comparison->usual, call_during(period, 0, period.until_ns), length_of(period));
    return (struct recovery_count){min_i64(least, call_pulse_of(comparison->usual, period).replies),
                                   call_pulse_of(comparison->own, period).replies};
}

/* The rate of a whole hop includes its keep-alives. */
static bool has_rate(const struct comparison *comparison)
{
    return comparison->after.kind->level > CALL_LEVEL_HOP &&
           comparison->question->ratio_millionths > 0 &&
           length_of(comparison->late) >= VERDICT_LONG_GRACE_NS;
}

/* A caller that has enlarged its batches needs fewer calls for the same work. */
static bool has_larger_calls(const struct comparison *comparison)
{
    const struct call_pulse own = call_pulse_of(comparison->own, comparison->late);
    const struct call_pulse usual = call_pulse_of(comparison->usual, comparison->late);
    if (own.replies == 0 || usual.replies == 0) {
        return false;
    }
    const int64_t usual_bytes = usual.sent_bytes / usual.replies;
    return own.sent_bytes / own.replies > usual_bytes + (usual_bytes / VERDICT_CHANGE_ONE_IN);
}

/* One of several threads may be stuck. */
static enum call_state state_of_rate(const struct comparison *comparison)
{
    const struct call_question *question = comparison->question;
    const struct recovery_count count = count_replies(comparison, comparison->late);
    const bool is_long = length_of(comparison->late) >= VERDICT_WITHIN_NS;
    /* In a short time, the quietest stretch may lack a whole turn of the callers. */
    const int64_t usual = call_pulse_of(comparison->usual, comparison->late).replies;
    const bool is_steady =
        usual - count.judged <= usual / (is_long ? VERDICT_MILD_ONE_IN : VERDICT_CHANGE_ONE_IN);
    const struct recovery_count due = {is_long ? count.judged : usual, count.good};
    if (is_steady && has_lost_callers(comparison, due, comparison->late)) {
        return is_long ? CALLS_LOST : CALLS_LACKING;
    }
    if (!is_reduced(question, count, VERDICT_DEVIATIONS) ||
        !is_reduced(question, count_replies(comparison, second_half(comparison->late)), 0)) {
        return CALLS_FINE;
    }
    /* A caller that resumes within this time is no finding, so only a longer one is certain. */
    const bool is_certain = is_long && is_reduced(question, count, INT64_C(2) * VERDICT_DEVIATIONS);
    return is_certain ? CALLS_LOST : CALLS_LACKING;
}

/* ------------------------------------------------------------------------------------ the rule */

struct call_answer call_rule(const struct call_question *question)
{
    const struct comparison comparison = compare(question, question->usual);
    const struct call_selection after = comparison.after;
    if (hop_kind_is_value(comparison.own, after.kind) ||
        hop_kind_is_value(comparison.usual, after.kind)) {
        return (struct call_answer){0};
    }
    const struct call_pulse own = call_pulse_of(comparison.own, after);
    struct call_selection deficit = call_during(after, own.last_ns, after.until_ns);
    const struct silence silence = {
        .length_ns = length_of(deficit),
        .is_total = deficit.from_ns == after.from_ns,
        .missed = call_pulse_of(comparison.usual, deficit),
        .rhythm = call_pulse_of(comparison.usual, call_during(after, 0, after.until_ns))};
    struct call_answer answer = {.state = state_of_silence(&comparison, &silence),
                                 .is_silent = true,
                                 .from_ns = deficit.from_ns,
                                 .usual = silence.missed};
    if (answer.state == CALLS_FINE && has_rate(&comparison) && !has_larger_calls(&comparison)) {
        deficit = comparison.late;
        answer = (struct call_answer){.state = state_of_rate(&comparison),
                                      .from_ns = deficit.from_ns,
                                      .own = call_pulse_of(comparison.own, deficit),
                                      .usual = call_pulse_of(comparison.usual, deficit)};
    }
    answer.is_seen = own.busy_s > 0;
    if (answer.state == CALLS_FINE) {
        answer.resumed_ns = find_resumption(&comparison, &own, &silence.rhythm);
    } else if (call_has_moved(question, deficit)) {
        answer.state = CALLS_FINE;
        answer.is_seen = true;
    }
    return answer;
}

/* The run is its own reference here. */
enum call_state call_rule_screen(const struct call_question *question)
{
    const struct comparison comparison = compare(question, question->own);
    const struct call_selection after = comparison.after;
    const int64_t start_ns = question->start_ns;
    /* Earlier calls may belong to the start of their program. A timer would have fired again. */
    const struct call_selection recent = call_during(after, start_ns / 2, start_ns);
    struct call_selection failed = call_during(after, recent.from_ns, after.until_ns);
    failed.measure = CALLS_FAILED;
    const struct call_pulse before = call_pulse_of(comparison.own, recent);
    const struct call_pulse own = call_pulse_of(comparison.own, after);
    const bool is_known = before.busy_s > 0 || (after.measure == CALLS_ALIVE &&
                                                call_pulse_of(comparison.own, failed).count > 0);
    const bool is_serial = before.busy_s < 2 && has_number(comparison.own, after.kind);
    if (!is_known || is_serial || hop_kind_is_value(comparison.own, after.kind)) {
        return CALLS_FINE;
    }
    const int64_t expected = (int64_t)((__int128)before.replies * length_of(comparison.late) /
                                       max_i64(length_of(recent), NS_PER_S));
    const struct recovery_count count = {expected,
                                         call_pulse_of(comparison.own, comparison.late).replies};
    const bool is_lacking =
        (before.busy_s > 1 && after.until_ns - own.last_ns >= unusual_ns(&before, start_ns)) ||
        (has_rate(&comparison) && (is_reduced(question, count, VERDICT_DEVIATIONS) ||
                                   has_lost_callers(&comparison, count, recent)));
    if ((!is_lacking && own.busy_s > 0) || call_has_new_value(question)) {
        return CALLS_FINE;
    }
    return is_lacking ? CALLS_LACKING : CALLS_RARE;
}
