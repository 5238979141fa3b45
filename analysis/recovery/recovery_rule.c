/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for recovery: requests must succeed as often after the faults as in a reference, such
 * as the time before them.
 *
 * 1. Find the outages. An outage is a stretch of requests with a lower success rate than the
 *    reference. It must be lower by more than 2%, by more than chance explains (Fisher's exact
 *    test), and by more than the reference's own bursts of failures. A stretch that follows a good
 *    request is none if a run without the faults has it too.
 * 2. Take the last outage. It has ended if the later requests are significantly better, and
 *    closer to the reference than to the outage.
 * 3. The recovery is in time if it ended before the deadline, and late if it ended after it. If
 *    it continues beyond the deadline without an end, there is no recovery.
 *
 * Example: all 500 requests succeeded before a fault that ends at 30 s, and the deadline is 40
 * s. All requests fail until 45 s, and then all succeed. The recovery is late. */
#include "analysis/recovery/recovery_rule.h"

#include "sim/base/order.h"
#include "sim/spec/verdict.h"
#include "squall.h"

#include <float.h>
#include <stdlib.h>
#include <string.h>

#define MILLION INT64_C(1000000)

enum grade { LEFT_OUT, GOOD, BAD };

/* A span with the grade of each of its requests, because the search passes over them often. */
struct graded {
    struct recovery_span span;
    uint8_t *grades;
    uint32_t size; /* the later ones are left out */
    struct recovery_count count;
};

struct search {
    const struct recovery_question *question;
    struct graded reference; /* from its first success */
    struct graded after;
    struct recovery_count required; /* the reference, times the ratio */
    int64_t slow_ns;                /* a request that has waited for longer is slow, or hangs */
    int64_t floor_millionths;       /* the share of good requests below which a stretch grows */
};

/* The requests from one bad request to another. */
struct stretch {
    uint32_t first;
    uint32_t last;
    struct recovery_count count;
    int64_t excess_millionths; /* its bad requests beyond those that the floor allows */
    int64_t later;             /* requests that followed it, until they had made up for it */
    bool is_made_up;
    uint32_t number;   /* of an outage: the first is 1 */
    uint32_t origin;   /* `first`, or that of a partial outage which this one may continue */
    uint32_t distance; /* in indexes, from the outage before it */
};

/* ---------------------------------------------------------------------------------- statistics */

/* Sums the hypergeometric probabilities of at most, and of more than, `count.good` successes. Both
 * sums are relative to the probability of exactly that number.
 *
 * It uses only the basic operations of IEEE 754, one per statement where they could be fused. Its
 * result is therefore the same on every host. */
bool recovery_is_worse(struct recovery_count count, struct recovery_count other, uint64_t odds)
{
    const int64_t successes = count.good + other.good;
    const int64_t spare = other.judged - successes;
    if (count.good * other.judged >= other.good * count.judged) {
        return false;
    }
    double at_most = 1;
    double term = 1;
    for (int64_t k = count.good; k > max_i64(0, -spare) && term > DBL_EPSILON; k--) {
        term *= (double)k * (double)(spare + k) /
                ((double)(successes - k + 1) * (double)(count.judged - k + 1));
        at_most += term;
    }
    const double limit = at_most * (double)(odds - 1);
    double more = 0;
    term = 1;
    for (int64_t k = count.good;
         k < min_i64(count.judged, successes) && more < limit && term > DBL_EPSILON; k++) {
        term *= (double)(successes - k) * (double)(count.judged - k) /
                ((double)(k + 1) * (double)(spare + k + 1));
        more += term;
    }
    return more >= limit;
}

bool recovery_is_healthy(struct recovery_count count)
{
    return VERDICT_MILD_ONE_IN * (count.judged - count.good) <= count.judged;
}

uint64_t recovery_odds(uint32_t odds, uint64_t seed)
{
    const uint64_t rank = min_u64(max_u64(seed, 1), VERDICT_STRICTEST_SEED);
    return odds * rank * rank;
}

/* Without requests, all are assumed to be good. */
static int64_t millionths_of(struct recovery_count count)
{
    return count.judged == 0 ? MILLION : count.good * MILLION / count.judged;
}

static struct recovery_count scaled(struct recovery_count count, int64_t millionths)
{
    count.good = ((count.good * min_i64(millionths, MILLION)) + (MILLION / 2)) / MILLION;
    return count;
}

uint32_t recovery_unseen_percent(int64_t judged, struct recovery_count reference,
                                 int64_t ratio_millionths)
{
    const struct recovery_count required = scaled(reference, ratio_millionths);
    uint32_t low = VERDICT_MARGIN_MILLIONTHS / (MILLION / 100);
    uint32_t high = 100;
    while (low < high) {
        const uint32_t percent = (low + high) / 2;
        const struct recovery_count count =
            scaled((struct recovery_count){judged, judged},
                   millionths_of(reference) * (100 - percent) / 100);
        const bool is_seen = recovery_is_worse(count, required, VERDICT_ODDS_OUTAGE);
        low = is_seen ? low : percent + 1;
        high = is_seen ? percent : high;
    }
    return low;
}

/* ------------------------------------------------------------------------------------ requests */

static const struct flow_request *request_at(const struct recovery_span *span, uint32_t index)
{
    return vec_at(span->requests, index);
}

/* A transaction that conflicts with another is neither a success nor a sign of an outage. */
static inline enum grade grade_of(const struct search *search, const struct recovery_span *span,
                                  const struct flow_request *request)
{
    if (!flow_matches(span->filter, request) || request->start_ns >= span->until_ns) {
        return LEFT_OUT;
    }
    if (request->end_ns >= span->until_ns) {
        return span->until_ns - request->start_ns > search->slow_ns ? BAD : LEFT_OUT;
    }
    if (request->start_ns < span->from_ns || request->error == SQ_E_CONFLICT) {
        return LEFT_OUT;
    }
    if (!search->question->is_about_latency) {
        return request->error == 0 ? GOOD : BAD;
    }
    const bool is_slow = request->end_ns - request->start_ns > search->slow_ns;
    return request->error != 0 ? LEFT_OUT : is_slow ? BAD : GOOD;
}

static void add(struct recovery_count *count, enum grade grade)
{
    count->judged += grade != LEFT_OUT ? 1 : 0;
    count->good += grade == GOOD ? 1 : 0;
}

static struct graded graded_of(const struct search *search, struct recovery_span span)
{
    const struct flow_request *requests = span.requests->items;
    struct graded graded = {span, .grades = malloc(span.requests->count + 1)};
    ASSERT(graded.grades != nullptr);
    for (uint32_t i = 0; i < span.requests->count; i++) {
        const enum grade grade = grade_of(search, &span, &requests[i]);
        graded.grades[i] = (uint8_t)grade;
        graded.size = grade != LEFT_OUT ? i + 1 : graded.size;
        add(&graded.count, grade);
    }
    return graded;
}

/* The first index from this one on with that grade, or else `size`. */
static uint32_t find(const struct graded *graded, uint32_t index, enum grade grade)
{
    const uint8_t *found = index < graded->size
                               ? memchr(graded->grades + index, grade, graded->size - index)
                               : nullptr;
    return found != nullptr ? (uint32_t)(found - graded->grades) : graded->size;
}

/* All requests from this index on. `last` is the last bad one, if there is any. */
static struct stretch rest_of(const struct graded *graded, uint32_t first)
{
    struct stretch rest = {.first = first};
    for (uint32_t i = first; i < graded->size; i++) {
        add(&rest.count, graded->grades[i]);
        rest.last = graded->grades[i] == BAD ? i : rest.last;
    }
    return rest;
}

static struct search search_of(const struct recovery_question *question)
{
    const struct recovery_span *span = &question->reference;
    struct search search = {.question = question, .slow_ns = INT64_MAX};
    struct recovery_span reference = *span;
    int64_t successes = 0;
    int64_t slowest_ns = 0;
    __int128 sum_ns = 0;
    for (uint32_t i = 0; i < span->requests->count; i++) {
        const struct flow_request *request = request_at(span, i);
        if (grade_of(&search, span, request) == GOOD) {
            reference.from_ns = successes++ == 0 ? request->start_ns : reference.from_ns;
            slowest_ns = max_i64(slowest_ns, request->end_ns - request->start_ns);
            sum_ns += request->end_ns - request->start_ns;
        }
    }
    const int64_t mean_ns = successes > 0 ? (int64_t)(sum_ns / successes) : 0;
    search.slow_ns = question->is_about_latency
                         ? (VERDICT_UNUSUAL_FACTOR * mean_ns) + question->slack_ns
                         : max_i64(VERDICT_UNUSUAL_FACTOR * slowest_ns, VERDICT_GRACE_NS);
    search.reference = graded_of(&search, reference);
    search.after = graded_of(&search, question->after);
    return search;
}

/* ----------------------------------------------------------------------------------- stretches */

/* Finds the stretch with the largest excess that begins at the next bad request from *index on, and
 * moves *index behind it. */
static bool next_stretch(const struct search *search, const struct graded *graded, uint32_t *index,
                         struct stretch *stretch)
{
    uint32_t at = find(graded, *index, BAD);
    struct stretch open = {.first = at};
    *stretch = open;
    for (; at < graded->size && !stretch->is_made_up; at++) {
        add(&open.count, graded->grades[at]);
        open.last = at;
        open.excess_millionths =
            (open.count.judged * search->floor_millionths) - (open.count.good * MILLION);
        if (open.excess_millionths > stretch->excess_millionths) {
            *stretch = open;
        }
        stretch->is_made_up = open.excess_millionths <= 0;
    }
    stretch->later = open.count.judged - stretch->count.judged;
    *index = stretch->last + 1;
    return stretch->count.judged > 0;
}

/* The largest excess from which the reference recovered. Failures that come in bursts, such as
 * those of a periodic job, are not as independent as Fisher's test assumes. */
static int64_t usual_excess(const struct search *search)
{
    int64_t excess = 0;
    struct stretch stretch;
    for (uint32_t index = 0; next_stretch(search, &search->reference, &index, &stretch);) {
        if (stretch.is_made_up || stretch.later >= stretch.count.judged) {
            excess = max_i64(excess, stretch.excess_millionths);
        }
    }
    return excess;
}

/* True if the reference is another run, and has the same trouble at the same time. */
static bool is_shared(const struct search *search, const struct stretch *stretch)
{
    const struct recovery_span *span = &search->question->after;
    const struct recovery_span *other = &search->reference.span;
    const int64_t from_ns = request_at(span, stretch->first)->start_ns;
    const int64_t until_ns = request_at(span, stretch->last)->start_ns;
    struct recovery_count same = {0};
    for (uint32_t i = 0; other->until_ns > from_ns && i < search->reference.size; i++) {
        const struct flow_request *request = request_at(other, i);
        if (request->start_ns >= from_ns && request->start_ns <= until_ns) {
            add(&same, search->reference.grades[i]);
        }
    }
    return VERDICT_UNUSUAL_FACTOR * (same.judged - same.good) >=
               stretch->count.judged - stretch->count.good &&
           !recovery_is_worse(stretch->count, same, VERDICT_ODDS_ENDED);
}

/* Returns the last outage that follows `known`, or else `known`. */
static struct stretch last_outage(const struct search *search, struct stretch known)
{
    const struct recovery_question *question = search->question;
    const struct recovery_span *span = &question->after;
    const uint32_t good = find(&search->after, 0, GOOD);
    const int64_t unusual = VERDICT_UNUSUAL_FACTOR * usual_excess(search);
    struct stretch stretch;
    for (uint32_t index = known.count.judged > 0 ? known.last + 1 : 0;
         next_stretch(search, &search->after, &index, &stretch);) {
        const uint32_t odds = stretch.last < good ? VERDICT_ODDS_DEAD : VERDICT_ODDS_OUTAGE;
        const int64_t length_ns =
            request_at(span, stretch.last)->start_ns - request_at(span, stretch.first)->start_ns;
        if (stretch.count.judged - stretch.count.good >= VERDICT_FAILURES_MIN &&
            stretch.excess_millionths > unusual &&
            (stretch.first < good || length_ns >= question->relapse_ns) &&
            (question->is_screening || recovery_is_worse(stretch.count, search->required,
                                                         recovery_odds(odds, question->seed))) &&
            (stretch.first < good || (question->needs_ending && !stretch.is_made_up) ||
             !is_shared(search, &stretch))) {
            stretch.number = known.number + 1;
            stretch.distance = stretch.first - known.last;
            stretch.origin = known.number > 0 && !recovery_is_mostly_bad(known.count)
                                 ? known.origin
                                 : stretch.first;
            known = stretch;
        }
    }
    return known;
}

/* The usual distance between the bursts of an outage, in indexes. It takes three bursts. */
static int64_t pause_of(const struct search *search, const struct stretch *outage)
{
    int64_t longest = 0;
    int64_t second = 0;
    for (uint32_t i = outage->first, good = 0, bad = i; i <= outage->last; i++) {
        const enum grade grade = search->after.grades[i];
        const int64_t pause = grade == BAD && good > bad ? i - bad : 0;
        second = max_i64(second, min_i64(longest, pause));
        longest = max_i64(longest, pause);
        good = grade == GOOD ? i : good;
        bad = grade == BAD ? i : bad;
    }
    return max_i64(second, outage->number >= VERDICT_FAILURES_MIN ? outage->distance : 0);
}

/* The latest requests are left out if a bad one among them would still be in flight. */
static bool has_ended(const struct search *search, const struct stretch *outage)
{
    const struct recovery_span *span = &search->question->after;
    const struct flow_request *last = request_at(span, outage->last);
    const int64_t waited_ns = min_i64(last->end_ns, span->until_ns) - last->start_ns;
    if ((span->requests->count - outage->last) / VERDICT_UNUSUAL_FACTOR <
        pause_of(search, outage)) {
        return false; /* outages recur, and the next one may still come */
    }
    struct recovery_count rest = {0};
    for (uint32_t i = outage->last + 1; i < search->after.size; i++) {
        if (span->until_ns - request_at(span, i)->start_ns > min_i64(waited_ns, search->slow_ns)) {
            add(&rest, search->after.grades[i]);
        }
    }
    /* The search ends a partial outage where chance made it lighter, so the rest must prove more.
     */
    if (!recovery_is_mostly_bad(outage->count) && rest.judged - rest.good >= VERDICT_FAILURES_MIN &&
        millionths_of(rest) < search->floor_millionths &&
        recovery_is_worse(rest, search->required, VERDICT_ODDS_ENDED)) {
        return false;
    }
    return recovery_is_worse(outage->count, rest, VERDICT_ODDS_ENDED) &&
           2 * millionths_of(rest) > millionths_of(outage->count) + millionths_of(search->required);
}

static void describe(const struct search *search, struct stretch outage,
                     struct recovery_answer *answer)
{
    const struct recovery_span *span = &search->question->after;
    const bool is_over = has_ended(search, &outage);
    const int64_t well_ns = outage.number > 1
                                ? request_at(span, outage.first - outage.distance)->start_ns
                                : span->from_ns;
    answer->number = outage.number;
    answer->lull_ns = request_at(span, outage.first)->start_ns - well_ns;
    outage = is_over ? outage : rest_of(&search->after, outage.origin);
    const struct flow_request *last = request_at(span, outage.last);
    const bool hangs = !is_over && last->end_ns >= span->until_ns;
    answer->outage = outage.count;
    answer->from_ns = request_at(span, outage.first)->start_ns;
    answer->until_ns = hangs ? span->until_ns : last->start_ns;
    answer->error = hangs ? SQ_E_TIMEOUT : last->error;
    answer->waited_ns = min_i64(last->end_ns, span->until_ns) - last->start_ns;
    answer->is_outright =
        outage.first < find(&search->after, 0, GOOD) && recovery_is_mostly_bad(outage.count);
    if (answer->until_ns >= search->question->due_ns) {
        answer->state = is_over ? RECOVERY_LATE : RECOVERY_NEVER;
    } else {
        answer->state = is_over ? RECOVERY_IN_TIME : RECOVERY_UNDECIDED;
    }
}

/* Stretches are found with a cumulative sum (Page's CUSUM), the most severe kind first. A total
 * outage therefore ends at its last request, and a partial one that follows is tested by itself. */
struct recovery_answer recovery_rule(const struct recovery_question *question)
{
    static const int64_t losses[] = {MILLION / 2, MILLION / 8, VERDICT_MARGIN_MILLIONTHS};
    struct search search = search_of(question);
    struct recovery_answer answer = {.reference = search.reference.count,
                                     .after = search.after.count,
                                     .slow_ns = question->is_about_latency ? search.slow_ns : 0};
    struct stretch outage = {0};
    search.required = scaled(answer.reference, question->ratio_millionths);
    for (uint32_t i = 0; i < ARRAY_COUNT(losses) && answer.after.good < answer.after.judged; i++) {
        search.floor_millionths = millionths_of(answer.reference) *
                                  min_i64(MILLION - losses[i], question->ratio_millionths) /
                                  MILLION;
        outage = last_outage(&search, outage);
    }
    if (outage.count.judged > 0) {
        describe(&search, outage, &answer);
    } else if (answer.after.judged > 0 && answer.after.good == 0 &&
               !recovery_is_mostly_bad(answer.reference)) {
        answer.state = RECOVERY_UNDECIDED;
        answer.outage = answer.after;
    }
    free(search.reference.grades);
    free(search.after.grades);
    return answer;
}
