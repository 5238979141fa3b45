/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Classifies what the clients of one load saw while a service was away. The first match decides:
 *
 * 1. Down: at least 90% of its requests, or of one kind of them, failed or waited for the
 *    service.
 * 2. Unaffected, or only slower: no request failed. If some failed even before the faults, their
 *    share must not have risen significantly.
 * 3. Failover: the failures ended within the first 80% of the service's absence.
 * 4. Partial: some requests kept failing.
 *
 * Example: the primary is away from 15 s to 75 s. Requests fail from 15 s to 21 s, and then
 * succeed. That is a failover of 6 s. */
#include "analysis/recovery/load_outage.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/status.h"
#include "sim/spec/verdict.h"

/* The requests of one kind, or all of them. */
struct stream {
    const struct vec *list;
    const struct flow_request *requests;
    uint32_t count;
    uint32_t kind; /* kind_count: all */
    uint32_t kind_count;
    const struct outage_times *times;
    int64_t baseline_from_ns;
    struct recovery_count baseline;
    int64_t slow_ns; /* a longer latency is an effect of the faults */
};

/* The failures that count. */
struct series {
    const struct flow_request *first; /* NULL: there are none */
    const struct flow_request *last;
    int64_t gap; /* the most requests between two of them */
};

/* The successes after a series. */
struct tail {
    int64_t count;
    int64_t first_end_ns;
};

static bool is_member(const struct stream *stream, const struct flow_request *request)
{
    return stream->kind == stream->kind_count || request->labels[FLOW_KIND] == stream->kind;
}

static bool is_before(const struct stream *stream, const struct flow_request *request)
{
    return request->end_ns < stream->times->start_ns;
}

static int64_t latency_of(const struct flow_request *request)
{
    return request->end_ns - request->start_ns;
}

/* The index for status_failure_name. */
static uint32_t slot_of(int64_t error)
{
    const bool is_status = error >= 0 && error < SQ_STATUS_COUNT;
    return status_failure_of(&(struct sq_operation){.result = is_status ? 0 : (uint64_t)error,
                                                    .status = is_status ? error : SQ_E_CRASH});
}

/* ------------------------------------------------------------------------------------ baseline */

/* A short baseline extends backwards, but not into the failures before the first success. */
static int64_t baseline_start(const struct stream *stream)
{
    uint32_t first_success = 0;
    while (first_success < stream->count &&
           (stream->requests[first_success].error != 0 ||
            !is_before(stream, &stream->requests[first_success]))) {
        first_success++;
    }
    const uint32_t lowest = first_success < stream->count ? first_success : 0;
    int64_t from_ns = stream->times->start_ns / 2;
    for (uint32_t i = stream->count, seen = 0; i > lowest && seen < VERDICT_REQUESTS_MIN; i--) {
        if (is_before(stream, &stream->requests[i - 1])) {
            from_ns = min_i64(from_ns, stream->requests[i - 1].start_ns);
            seen++;
        }
    }
    return stream->times->may_be_early && first_success < stream->count
               ? max_i64(from_ns, stream->requests[first_success].start_ns)
               : from_ns;
}

static void measure_baseline(struct stream *stream)
{
    int64_t slowest_ns = 0;
    stream->baseline = (struct recovery_count){0};
    for (uint32_t i = 0; i < stream->count; i++) {
        const struct flow_request *request = &stream->requests[i];
        if (is_member(stream, request) && is_before(stream, request) &&
            request->start_ns >= stream->baseline_from_ns) {
            stream->baseline.judged++;
            stream->baseline.good += request->error != 0 ? 0 : 1;
            slowest_ns = max_i64(slowest_ns, request->error != 0 ? 0 : latency_of(request));
        }
    }
    stream->slow_ns = (VERDICT_UNUSUAL_FACTOR * slowest_ns) + VERDICT_SLOW_NS;
}

static struct stream stream_of_kind(const struct stream *all, uint32_t kind)
{
    struct stream stream = *all;
    stream.kind = kind;
    measure_baseline(&stream);
    return stream;
}

/* False if the baseline shows nothing but a system that is still starting. */
static bool has_baseline(const struct stream *stream)
{
    const struct recovery_count baseline = stream->baseline;
    return stream->times->may_be_early
               ? baseline.good > 0 && baseline.judged >= VERDICT_REQUESTS_MIN
               : baseline.judged > 0;
}

static int64_t usual_failures(const struct stream *stream)
{
    return has_baseline(stream) ? stream->baseline.judged - stream->baseline.good : 0;
}

static bool has_success(const struct stream *stream)
{
    uint32_t i = 0;
    while (i < stream->count &&
           (!is_member(stream, &stream->requests[i]) || stream->requests[i].error != 0)) {
        i++;
    }
    return i < stream->count;
}

/* A load needs a success rate of 90%. One kind has fewer requests, and needs one success. */
static bool is_unhealthy(const struct stream *stream)
{
    const struct recovery_count baseline = stream->baseline;
    if (stream->kind != stream->kind_count) {
        return usual_failures(stream) >= VERDICT_FAILURES_MIN && baseline.good == 0;
    }
    if (!has_baseline(stream)) {
        return !stream->times->may_be_early || !has_success(stream);
    }
    return !stream->times->was_unlucky &&
           (baseline.good == 0 || usual_failures(stream) >= VERDICT_FAILURES_MIN) &&
           !recovery_is_healthy(baseline);
}

/* -------------------------------------------------------------------------------------- series */

/* Among the requests since the first fault that start before `until_ns`. */
static struct series series_of(const struct stream *all, int64_t until_ns)
{
    const struct outage_times *times = all->times;
    const struct flow_filter whole = {FLOW_WHOLE, 0};
    const bool is_clean = usual_failures(all) == 0;
    const struct recovery_answer answer = recovery_rule(&(struct recovery_question){
        .reference = {all->list, whole, all->baseline_from_ns, is_clean ? 0 : times->start_ns},
        .after = {all->list, whole, times->start_ns, until_ns},
        .ratio_millionths = UNITS_RATIO_ONE,
        .is_screening = is_clean});
    /* The time of the faults as a whole needs no search, so it can show a smaller effect. */
    const bool is_hit =
        is_clean || (answer.outage.judged == 0 &&
                     recovery_is_worse(answer.after, all->baseline, VERDICT_ODDS_DEAD));
    struct series series = {0};
    for (uint32_t i = 0; i < all->count && all->requests[i].start_ns < until_ns; i++) {
        const struct flow_request *request = &all->requests[i];
        const bool counts =
            (is_hit && request->start_ns < times->end_ns) ||
            (request->start_ns >= answer.from_ns && request->start_ns <= answer.until_ns);
        if (request->error != 0 && !is_before(all, request) && counts) {
            series.gap = series.last != NULL ? max_i64(series.gap, request - series.last - 1) : 0;
            series.first = series.first != NULL ? series.first : request;
            series.last = request;
        }
    }
    return series;
}

/* The successes that follow the series and end in [from_ns, until_ns). */
static struct tail tail_of(const struct stream *stream, const struct series *series,
                           int64_t from_ns, int64_t until_ns)
{
    struct tail tail = {.first_end_ns = INT64_MAX};
    const struct flow_request *request = series->last != NULL ? series->last : stream->requests;
    for (; request < stream->requests + stream->count; request++) {
        if (request->error == 0 && request->end_ns >= from_ns && request->end_ns < until_ns) {
            tail.count++;
            tail.first_end_ns = min_i64(tail.first_end_ns, request->end_ns);
        }
    }
    return tail;
}

/* If some requests keep failing, the last few may succeed at random. */
static bool shows_end(const struct series *series, struct tail tail)
{
    return tail.count >= VERDICT_FAILURES_MIN && tail.count > VERDICT_SILENCE_FACTOR * series->gap;
}

/* -------------------------------------------------------------------- while the service is away */

/* The most frequent error of the requests since the first fault that start before `until_ns`. With
 * the start of that fault, it is that of the earlier requests. */
static int64_t commonest_error(const struct stream *stream, int64_t until_ns)
{
    uint32_t tally[STATUS_FAILURE_COUNT] = {0};
    uint32_t most = 0;
    int64_t error = OUTAGE_ERROR_WAITED;
    for (uint32_t i = 0; i < stream->count && stream->requests[i].start_ns < until_ns; i++) {
        const struct flow_request *request = &stream->requests[i];
        if (request->error != 0 &&
            (until_ns == stream->times->start_ns || !is_before(stream, request))) {
            const uint32_t seen = ++tally[slot_of(request->error)];
            error = seen > most ? request->error : error;
            most = seen > most ? seen : most;
        }
    }
    return error;
}

/* A fast request that spans the service's return shows nothing about its absence. */
static void count_away(const struct stream *stream, struct load_outage *outage)
{
    for (uint32_t i = 0; i < stream->count; i++) {
        const struct flow_request *request = &stream->requests[i];
        const bool is_late = request->end_ns >= stream->times->end_ns;
        const bool has_waited = is_late && latency_of(request) > stream->slow_ns;
        if (is_member(stream, request) && !is_before(stream, request) &&
            request->start_ns < stream->times->end_ns &&
            (request->error != 0 || has_waited || !is_late)) {
            outage->away++;
            outage->away_hung += request->error == 0 && has_waited ? 1 : 0;
            outage->away_failed += request->error != 0 || has_waited ? 1 : 0;
            outage->slowest_ns =
                max_i64(outage->slowest_ns, request->error != 0 ? 0 : latency_of(request));
        }
    }
}

static bool is_down(const struct stream *all)
{
    for (uint32_t kind = 0; kind <= all->kind_count; kind++) {
        struct stream stream = *all;
        struct load_outage counted = {0};
        stream.kind = kind;
        count_away(&stream, &counted);
        if (counted.away >= (kind == all->kind_count ? 1 : VERDICT_KIND_FAILURES_MIN) &&
            10 * counted.away_failed >= 9 * counted.away) {
            return true;
        }
    }
    return false;
}

static void judge_impact(const struct stream *all, struct load_outage *outage)
{
    const struct outage_times *times = all->times;
    const struct series series = series_of(all, times->end_ns);
    const struct tail tail = tail_of(all, &series, times->start_ns, times->end_ns);
    count_away(all, outage);
    if (series.first != NULL) {
        outage->first_failure_ns = max_i64(series.first->start_ns - times->start_ns, 0);
    }
    if (outage->away == 0) {
        outage->impact = IMPACT_NO_REQUEST;
    } else if (is_down(all)) {
        outage->impact = IMPACT_DOWN;
        outage->first_failure_ns = 0;
    } else if (series.last == NULL) {
        outage->impact = outage->slowest_ns > all->slow_ns ? IMPACT_SLOWER : IMPACT_NONE;
    } else if (shows_end(&series, tail) &&
               10 * (tail.first_end_ns - times->start_ns) < 8 * outage->away_ns) {
        outage->impact = IMPACT_FAILOVER;
        outage->failover_ns = tail.first_end_ns - times->start_ns;
    } else {
        outage->impact = IMPACT_PARTIAL;
    }
    outage->error =
        commonest_error(all, outage->impact >= IMPACT_FAILOVER ? times->end_ns : INT64_MAX);
}

/* ------------------------------------------------------------------------------------ recovery */

/* True if a request failed after the service's return, or the next one was slow. Otherwise the time
 * to the next success shows only the rate of the load. */
static bool is_recovery_delayed(const struct stream *all, const struct series *series)
{
    const int64_t back_ns = all->times->end_ns;
    uint32_t next = 0;
    while (next < all->count && all->requests[next].start_ns < back_ns) {
        next++;
    }
    return (series->last != NULL && series->last->end_ns >= back_ns) ||
           (next < all->count && all->requests[next].error == 0 &&
            latency_of(&all->requests[next]) > all->slow_ns);
}

/* A success that has waited beyond the deadline is late too. */
static void judge_recovery(const struct stream *all, const struct recovery_answer *answer,
                           struct load_outage *outage)
{
    const struct outage_times *times = all->times;
    const struct series series = series_of(all, times->due_ns);
    const struct tail tail =
        tail_of(all, &series, max_i64(times->end_ns, answer->until_ns), INT64_MAX);
    outage->recovery = answer->state;
    for (uint32_t kind = 0; kind <= all->kind_count; kind++) {
        const struct stream stream = stream_of_kind(all, kind);
        if (is_unhealthy(&stream) && (kind == all->kind_count || answer->state < RECOVERY_LATE)) {
            outage->recovery = RECOVERY_UNHEALTHY;
        }
    }
    if (outage->recovery != RECOVERY_IN_TIME && outage->recovery != RECOVERY_LATE) {
        return;
    }
    if (tail.count == 0) { /* only a longer run can have seen an end */
        const bool is_late = outage->recovery == RECOVERY_LATE;
        outage->recovery = is_late ? RECOVERY_LATE : RECOVERY_UNDECIDED;
        outage->recovery_ns = is_late ? answer->until_ns - times->end_ns : -1;
        return;
    }
    const bool is_delayed = answer->until_ns > 0 || is_recovery_delayed(all, &series);
    const struct tail any = tail_of(all, &(struct series){0}, times->end_ns, INT64_MAX);
    outage->recovery_ns = is_delayed ? tail.first_end_ns - times->end_ns : 0;
    outage->recovery =
        is_delayed && any.first_end_ns > times->due_ns ? RECOVERY_LATE : outage->recovery;
}

struct load_outage load_outage_of(const struct vec *requests, uint32_t kind_count,
                                  const struct outage_times *times,
                                  const struct recovery_answer *answer)
{
    static const struct flow_request none;
    struct stream all = {.list = requests,
                         .requests = requests->count > 0 ? requests->items : &none,
                         .count = requests->count,
                         .kind = kind_count,
                         .kind_count = kind_count,
                         .times = times};
    all.baseline_from_ns = baseline_start(&all);
    measure_baseline(&all);
    const struct series series = series_of(&all, INT64_MAX);
    struct load_outage outage = {
        .before = all.baseline.judged,
        .before_failed = all.baseline.judged - all.baseline.good,
        .away_ns = times->end_ns - times->start_ns,
        .first_failure_ns =
            series.last != NULL ? max_i64(series.first->start_ns - times->start_ns, 0) : -1,
        .failover_ns = -1,
        .recovery_ns = -1,
        .observed_ns = max_i64(times->limit_ns - times->end_ns, 0),
    };
    judge_impact(&all, &outage);
    judge_recovery(&all, answer, &outage);
    if (outage.recovery == RECOVERY_UNHEALTHY && outage.before_failed > 0) {
        outage.error = commonest_error(&all, times->start_ns);
    }
    /* The load itself may have used up a quota, so such failures say nothing about the fault. */
    if ((outage.recovery >= RECOVERY_LATE || outage.recovery_ns > NS_PER_S) &&
        series.last != NULL && series.last->error == OUTAGE_ERROR_RATE_LIMIT) {
        outage.recovery = RECOVERY_UNDECIDED;
        outage.recovery_ns = -1;
        outage.impact = IMPACT_NO_REQUEST;
        outage.error = OUTAGE_ERROR_RATE_LIMIT;
    }
    return outage;
}

const char *outage_error_name(int64_t error)
{
    return error == OUTAGE_ERROR_WAITED ? "waited" : status_failure_name(slot_of(error));
}
