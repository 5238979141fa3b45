/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counters in windows that grow with time. The operations of the closing audit are not load and are
 * passed over; those intended during the warm-up appear in the time series and nowhere else.
 *
 * Quantiles of single windows are needed only for the few runs whose series is kept: latencies are
 * stored as they come, each window remembers where its own begin, and only metrics_windows sorts
 * them. All sums are integers; the widest products (2^32 operations times 2^32 of a probability,
 * counts times 10^12) are taken in 128 bits. */
#include "analysis/measure/metrics.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"

#include <stdlib.h>
#include <string.h>

#define LATENCIES_MAX (UINT32_C(1) << 28)
#define CLOSING_MAX   (UINT32_C(1) << 28)

typedef unsigned __int128 wide;

struct series_window {
    uint32_t offered;
    uint32_t attempts;
    uint32_t ok;
    uint32_t failed;
    uint32_t info;
    uint32_t in_flight;     /* at its end */
    uint32_t latency_first; /* index in metrics->latencies */
    uint32_t timeouts;      /* attempts that timed out in it */
    uint32_t unwanted;      /* good answers in it that nobody waited for */
    uint32_t good;          /* of those intended in it: OK within one time-out */
    uint32_t answered;      /* of those intended in it: OK in the end */
    uint32_t cut_off;       /* of those intended in it: open at the end, for less than a time-out */
    uint32_t judged_attempts; /* of those intended in it and not cut off: all their attempts */
};

struct availability_window {
    uint32_t offered;
    uint32_t ok;
    uint32_t ok_fast;   /* of them, within p99_max */
    uint32_t in_flight; /* at its end */
    bool is_evidence;   /* set at the end, as is_up */
    bool is_up;
};

struct closing_operation {
    int64_t intended;
    int64_t invoked;
    uint32_t load;
    uint32_t attempts;
};

void metrics_init(struct metrics *metrics)
{
    ASSERT(metrics != NULL);
    memset(metrics, 0, sizeof(*metrics));
    vec_init(&metrics->windows, sizeof(struct series_window), 2 * RESULT_WINDOWS_MAX);
    vec_init(&metrics->latencies, sizeof(int64_t), LATENCIES_MAX);
    vec_init(&metrics->availability, sizeof(struct availability_window), 2 * RESULT_WINDOWS_MAX);
    vec_init(&metrics->faults, sizeof(struct result_fault), RESULT_FAULTS_MAX);
    vec_init(&metrics->closing, sizeof(struct closing_operation), CLOSING_MAX);
    cut_off_init(&metrics->cut_off);
}

void metrics_release(struct metrics *metrics)
{
    ASSERT(metrics != NULL);
    vec_release(&metrics->windows);
    vec_release(&metrics->latencies);
    vec_release(&metrics->availability);
    vec_release(&metrics->faults);
    vec_release(&metrics->closing);
    cut_off_release(&metrics->cut_off);
}

/* A window that cuts a run into at most RESULT_WINDOWS_MAX pieces. */
static int64_t window_of(int64_t asked_ns, int64_t limit_ns)
{
    int64_t window_ns = asked_ns > 0 ? asked_ns : NS_PER_S;
    while (limit_ns / window_ns >= RESULT_WINDOWS_MAX) {
        window_ns *= 2;
    }
    return window_ns;
}

bool metrics_are_alike(const struct run_spec *one, const struct run_spec *other)
{
    return window_of(one->window_ns, one->limit_ns) ==
               window_of(other->window_ns, other->limit_ns) &&
           window_of(one->availability.window_ns, one->limit_ns) ==
               window_of(other->availability.window_ns, other->limit_ns);
}

void metrics_begin(struct metrics *metrics, const struct run_spec *spec, uint32_t region)
{
    ASSERT(spec != NULL);
    ASSERT(spec->warmup_ns >= 0);
    metrics->spec = spec;
    metrics->region = region;
    metrics->window_ns = window_of(spec->window_ns, spec->limit_ns);
    metrics->availability_ns = window_of(spec->availability.window_ns, spec->limit_ns);
    int64_t before = (spec->warmup_ns + metrics->availability_ns - 1) / metrics->availability_ns;
    metrics->origin_ns = spec->warmup_ns - before * metrics->availability_ns;
    metrics->window_from_ns = INT64_MAX;
    metrics->availability_from_ns = INT64_MAX;
    metrics->open_until_ns = 0;
    metrics->has_quantiles = region == 0;
    metrics->in_flight = 0;
    metrics->fault_total = 0;
    metrics->closing_ns = -1;
    metrics->offered = 0;
    metrics->attempts = 0;
    metrics->ok = 0;
    metrics->failed = 0;
    metrics->info = 0;
    metrics->timeouts = 0;
    metrics->unwanted = 0;
    metrics->dropped = 0;
    memset(metrics->unanswered, 0, sizeof(metrics->unanswered));
    vec_clear(&metrics->windows);
    vec_clear(&metrics->latencies);
    vec_clear(&metrics->availability);
    vec_clear(&metrics->faults);
    vec_clear(&metrics->closing);
    cut_off_begin(&metrics->cut_off, spec);
}

void metrics_omit_quantiles(struct metrics *metrics)
{
    metrics->has_quantiles = false;
}

/* ------------------------------------------------------------------------------------- counting */

static bool is_load(const struct metrics *metrics, const struct sq_operation *operation)
{
    const struct run_spec *spec = metrics->spec;
    return (spec->load_count == 0 || operation->load < spec->load_count) &&
           !spec_is_detector(spec, operation->load) && metrics_is_here(metrics, operation->load);
}

static bool is_counted(const struct metrics *metrics, const struct sq_operation *operation)
{
    return operation->intended >= metrics->spec->warmup_ns;
}

static struct series_window *last_window(const struct metrics *metrics)
{
    return (struct series_window *)metrics->windows.items + (metrics->windows.count - 1);
}

static struct availability_window *availability_at(const struct metrics *metrics, uint32_t index)
{
    return (struct availability_window *)metrics->availability.items + index;
}

static uint32_t availability_index(const struct metrics *metrics, int64_t time)
{
    ASSERT(time >= metrics->origin_ns);
    return time >= metrics->availability_from_ns
               ? metrics->availability.count - 1
               : (uint32_t)((time - metrics->origin_ns) / metrics->availability_ns);
}

/* Of a time for which it is open. */
static struct series_window *window_of_time(const struct metrics *metrics, int64_t time)
{
    const uint32_t index = time >= metrics->window_from_ns ? metrics->windows.count - 1
                                                           : (uint32_t)(time / metrics->window_ns);
    return (struct series_window *)metrics->windows.items + index;
}

/* Opens the windows up to `now`, and closes those before with what is in flight. */
static void open_windows(struct metrics *metrics, int64_t now)
{
    ASSERT(now >= 0);
    uint32_t index = (uint32_t)(now / metrics->window_ns);
    while (metrics->windows.count <= index) {
        if (metrics->windows.count > 0) {
            last_window(metrics)->in_flight = metrics->in_flight;
        }
        struct series_window *window = vec_push(&metrics->windows);
        window->latency_first = metrics->latencies.count;
    }
    metrics->window_from_ns = index * metrics->window_ns;
    metrics->availability_from_ns = INT64_MAX;
    index = availability_index(metrics, now);
    while (metrics->availability.count <= index) {
        if (metrics->availability.count > 0) {
            availability_at(metrics, metrics->availability.count - 1)->in_flight =
                metrics->in_flight;
        }
        vec_push(&metrics->availability);
    }
    metrics->availability_from_ns = metrics->origin_ns + index * metrics->availability_ns;
    const int64_t one_ns = metrics->window_from_ns + metrics->window_ns;
    const int64_t other_ns = metrics->availability_from_ns + metrics->availability_ns;
    metrics->open_until_ns = one_ns < other_ns ? one_ns : other_ns;
}

/* Time goes forward only, so what happens is in the last ones or behind them. */
static void advance(struct metrics *metrics, int64_t now)
{
    if (now >= metrics->open_until_ns) {
        open_windows(metrics, now);
    }
}

void metrics_on_invoke(struct metrics *metrics, const struct sq_operation *operation)
{
    if (!is_load(metrics, operation)) {
        return;
    }
    ASSERT(operation->intended >= 0);
    ASSERT(operation->intended <= operation->invoked);
    advance(metrics, operation->invoked);
    struct series_window *window = window_of_time(metrics, operation->intended);
    window->offered++;
    availability_at(metrics, availability_index(metrics, operation->intended))->offered++;
    metrics->offered += is_counted(metrics, operation);
    metrics->in_flight++;
}

void metrics_on_attempt(struct metrics *metrics, const struct sq_operation *operation, sq_time now)
{
    if (!is_load(metrics, operation)) {
        return;
    }
    advance(metrics, now);
    last_window(metrics)->attempts++;
    window_of_time(metrics, operation->intended)->judged_attempts++;
    metrics->attempts += is_counted(metrics, operation);
}

/* How long a client of this load waits for an answer. */
static int64_t patience_of(const struct metrics *metrics, uint32_t load)
{
    if (load >= metrics->spec->load_count) {
        return NS_PER_S;
    }
    const struct spec_client *client = &metrics->spec->loads[load].client;
    return client->timeout_ns < client->deadline_ns ? client->timeout_ns : client->deadline_ns;
}

static bool is_measured(const struct metrics *metrics, sq_time now)
{
    return now >= metrics->spec->warmup_ns && now < metrics->spec->limit_ns;
}

void metrics_on_timeout(struct metrics *metrics, sq_time now)
{
    advance(metrics, now);
    last_window(metrics)->timeouts++;
    metrics->timeouts += is_measured(metrics, now);
}

void metrics_on_unwanted(struct metrics *metrics, sq_time now)
{
    advance(metrics, now);
    last_window(metrics)->unwanted++;
    metrics->unwanted += is_measured(metrics, now);
}

void metrics_on_dropped(struct metrics *metrics, sq_time now)
{
    metrics->dropped += is_measured(metrics, now);
}

static void complete_ok(struct metrics *metrics, const struct sq_operation *operation)
{
    int64_t latency = sq_latency(operation);
    ASSERT(latency >= 0);
    last_window(metrics)->ok++;
    if (metrics->has_quantiles) {
        *(int64_t *)vec_add(&metrics->latencies) = latency;
    }
    struct availability_window *window =
        availability_at(metrics, availability_index(metrics, operation->intended));
    window->ok++;
    window->ok_fast += latency <= metrics->spec->availability.p99_max_ns;
    struct series_window *intended = window_of_time(metrics, operation->intended);
    const bool is_good = latency <= patience_of(metrics, operation->load);
    intended->good += is_good;
    intended->answered++;
    if (is_counted(metrics, operation)) {
        metrics->ok++;
        cut_off_on_answer(&metrics->cut_off, operation->load, operation->intended,
                          operation->intended + latency);
    }
}

/* It may be the end of the run that made the client give up: remember who did at this very moment.
 */
static void complete_info(struct metrics *metrics, const struct sq_operation *operation)
{
    last_window(metrics)->info++;
    metrics->info += is_counted(metrics, operation);
    if (operation->status != SQ_E_TIMEOUT) {
        return; /* somebody answered, or hung up */
    }
    if (metrics->closing_ns != operation->completed) {
        metrics->closing_ns = operation->completed;
        vec_clear(&metrics->closing);
    }
    struct closing_operation closing = {.intended = operation->intended,
                                        .invoked = operation->invoked,
                                        .load = operation->load,
                                        .attempts = operation->attempts};
    vec_append(&metrics->closing, &closing);
}

/* Why it was not answered, as status_failure_name has it. */
static uint32_t failure_of(uint32_t attempts, uint32_t failure)
{
    return attempts == 0 ? SQ_OK : failure;
}

void metrics_on_complete(struct metrics *metrics, const struct sq_operation *operation)
{
    if (!is_load(metrics, operation)) {
        return;
    }
    ASSERT(metrics->in_flight > 0);
    advance(metrics, operation->completed);
    switch (sq_is_answered(operation) ? SQ_OUTCOME_OK : operation->outcome) {
    case SQ_OUTCOME_OK:
        complete_ok(metrics, operation);
        break;
    case SQ_OUTCOME_FAIL:
        last_window(metrics)->failed++;
        metrics->failed += is_counted(metrics, operation);
        metrics->unanswered[failure_of(operation->attempts, status_failure_of(operation))] +=
            is_counted(metrics, operation);
        break;
    case SQ_OUTCOME_INFO:
        complete_info(metrics, operation);
        metrics->unanswered[failure_of(operation->attempts, status_failure_of(operation))] +=
            is_counted(metrics, operation);
        break;
    case SQ_OUTCOME_OPEN:
        UNREACHABLE();
    }
    metrics->in_flight--;
}

void metrics_on_fault(struct metrics *metrics, const struct sq_fault_event *fault)
{
    if (fault->id < metrics->faults.count) {
        struct result_fault *known = vec_at(&metrics->faults, fault->id);
        known->end_ns = fault->end;
        return;
    }
    if (fault->id < metrics->fault_total) {
        return; /* the end of one that is not kept */
    }
    ASSERT(fault->id == metrics->fault_total);
    metrics->fault_total++;
    if (metrics->faults.count == RESULT_FAULTS_MAX) {
        return;
    }
    struct result_fault *made = vec_push(&metrics->faults);
    result_copy_text(made->name, sizeof(made->name), fault->name);
    result_copy_text(made->kind, sizeof(made->kind), fault->kind);
    result_copy_text(made->action, sizeof(made->action), fault->action);
    result_copy_text(made->target, sizeof(made->target), fault->target);
    made->start_ns = fault->start;
    made->end_ns = fault->end;
}

bool metrics_are_served(const struct metrics *metrics, int64_t from_ns, int64_t until_ns,
                        int64_t millionths)
{
    struct metrics_sum sum = {0};
    const int64_t first = from_ns > 0 ? (from_ns + metrics->window_ns - 1) / metrics->window_ns : 0;
    for (int64_t i = first; i < until_ns / metrics->window_ns && i < metrics->windows.count; i++) {
        metrics_sum_add(metrics, i, &sum);
    }
    return sum.asked > 0 && sum.good * 1000000 >= sum.asked * (uint64_t)millionths;
}

/* -------------------------------------------------------------------------------------- the end */

/* Takes the operations that the end of the run cut off out of what was offered. Whether one would
 * have been good within a time-out is another question: of that nothing is known before it has
 * waited for so long. */
static void forget_cut_off(struct metrics *metrics, int64_t sim_ns, struct run_result *result)
{
    for (uint32_t i = 0; i < metrics->closing.count && metrics->closing_ns == sim_ns; i++) {
        const struct closing_operation *closing = vec_at(&metrics->closing, i);
        int64_t timeout_ns = NS_PER_S;
        if (closing->load < metrics->spec->load_count) {
            timeout_ns = metrics->spec->loads[closing->load].client.timeout_ns;
        }
        if (sim_ns - closing->invoked < timeout_ns) {
            struct series_window *windows = metrics->windows.items;
            windows[closing->intended / metrics->window_ns].cut_off++;
            windows[closing->intended / metrics->window_ns].judged_attempts -= closing->attempts;
        }
        if (!cut_off_has(&metrics->cut_off, closing->load, closing->intended)) {
            continue;
        }
        availability_at(metrics, availability_index(metrics, closing->intended))->offered--;
        if (closing->intended >= metrics->spec->warmup_ns) {
            result->cut_off++;
            metrics->offered--;
            metrics->info--;
            metrics->attempts -= closing->attempts;
            metrics->unanswered[failure_of(closing->attempts, SQ_E_TIMEOUT)]--;
        }
    }
    vec_clear(&metrics->closing);
}

static bool is_up(const struct metrics *metrics, const struct availability_window *window)
{
    bool is_successful =
        (wide)window->ok << 32 >= (wide)metrics->spec->availability.success_min * window->offered;
    bool is_fast = (uint64_t)window->ok_fast * 100 >= (uint64_t)window->ok * 99;
    return is_successful && is_fast && window->ok > 0;
}

static void judge_availability(struct metrics *metrics, struct run_result *result)
{
    for (uint32_t i = 0; i < metrics->availability.count; i++) {
        struct availability_window *window = availability_at(metrics, i);
        const struct availability_window *before = i > 0 ? availability_at(metrics, i - 1) : NULL;
        int64_t start = metrics->origin_ns + (int64_t)i * metrics->availability_ns;
        int64_t stop = start + metrics->availability_ns;
        stop = stop > metrics->end_ns ? metrics->end_ns : stop;
        if (window->offered > 0) {
            window->is_evidence = true;
            window->is_up = is_up(metrics, window);
        } else if (before != NULL && before->in_flight > 0) {
            window->is_evidence = before->is_evidence;
            window->is_up = before->is_up;
        }
        if (window->is_evidence && start >= metrics->spec->warmup_ns && stop > start) {
            result->measured_ns += stop - start;
            result->up_ns += window->is_up ? stop - start : 0;
        }
    }
}

bool metrics_stretch(const struct metrics *metrics, uint32_t index, struct metrics_stretch *stretch)
{
    if (index >= metrics->availability.count) {
        return false;
    }
    const struct availability_window *window = availability_at(metrics, index);
    const int64_t start = metrics->origin_ns + (int64_t)index * metrics->availability_ns;
    const int64_t stop = start + metrics->availability_ns;
    const bool is_early = start < metrics->spec->warmup_ns;
    stretch->from_ns = start < metrics->end_ns ? start : metrics->end_ns;
    stretch->until_ns = stop < metrics->end_ns ? stop : metrics->end_ns;
    stretch->is_evidence = window->is_evidence && !is_early;
    stretch->is_up = window->is_up;
    return true;
}

/* A sparse load leaves windows without requests. They say nothing about availability, but they are
 * part of the time in which the load ran. That time ends one mean gap after its last window.
 *
 * Example: requests at 0, 5 and 10 s fill 3 windows of 1 s, and have 12 s of gaps. */
static int64_t gaps_ns_of(const struct metrics *metrics, int64_t measured_ns)
{
    struct metrics_stretch stretch;
    int64_t gaps_ns = 0;
    int64_t last_ns = 0;
    int64_t count = 0;
    for (uint32_t i = 0; metrics_stretch(metrics, i, &stretch); i++) {
        if (stretch.is_evidence && stretch.until_ns > stretch.from_ns) {
            gaps_ns += count > 0 ? stretch.from_ns - last_ns : 0;
            last_ns = stretch.until_ns;
            count++;
        }
    }
    const int64_t unmeasured_ns = metrics->end_ns - metrics->spec->warmup_ns - measured_ns;
    return count > 1 ? min_i64(gaps_ns + (gaps_ns / (count - 1)), unmeasured_ns) : 0;
}

void metrics_finish(struct metrics *metrics, int64_t sim_ns, struct run_result *result)
{
    ASSERT(sim_ns >= 0);
    ASSERT(result != NULL);
    metrics->end_ns = sim_ns < metrics->spec->limit_ns ? sim_ns : metrics->spec->limit_ns;
    advance(metrics, sim_ns);
    last_window(metrics)->in_flight = metrics->in_flight;
    availability_at(metrics, metrics->availability.count - 1)->in_flight = metrics->in_flight;
    cut_off_end(&metrics->cut_off, sim_ns, &result->latency);
    forget_cut_off(metrics, sim_ns, result);
    judge_availability(metrics, result);
    result->gaps_ns = gaps_ns_of(metrics, result->measured_ns);
    result->offered = metrics->offered;
    result->attempts = metrics->attempts;
    result->ok = metrics->ok;
    result->failed = metrics->failed;
    result->info = metrics->info;
    result->timeouts = metrics->timeouts;
    result->unwanted = metrics->unwanted;
    result->dropped = metrics->dropped;
    memcpy(result->unanswered, metrics->unanswered, sizeof(result->unanswered));
    result->fault_total = metrics->fault_total;
    for (uint32_t i = 0; i < metrics->faults.count; i++) {
        vec_append(&result->faults, vec_at(&metrics->faults, i));
    }
}

/* Nearest rank: the smallest value that at least per_mille thousandths do not exceed. */
static int64_t quantile(const int64_t *sorted, uint32_t count, uint32_t per_mille)
{
    ASSERT(count > 0);
    uint64_t rank = ((uint64_t)count * per_mille + 999) / 1000;
    return sorted[rank == 0 ? 0 : rank - 1];
}

void metrics_windows(struct metrics *metrics, struct vec *windows)
{
    ASSERT(windows->item_size == sizeof(struct result_window));
    int64_t *latencies = metrics->latencies.items;
    for (uint32_t i = 0; i < metrics->windows.count && i < RESULT_WINDOWS_MAX; i++) {
        const struct series_window *from = vec_at(&metrics->windows, i);
        int64_t start = (int64_t)i * metrics->window_ns;
        int64_t left = metrics->end_ns - start;
        if (left <= 0) {
            break;
        }
        struct result_window *to = vec_push(windows);
        *to = (struct result_window){
            .t_ns = start,
            .duration_ns = left < metrics->window_ns ? left : metrics->window_ns,
            .offered = from->offered,
            .attempts = from->attempts,
            .ok = from->ok,
            .failed = from->failed,
            .info = from->info,
            .in_flight = from->in_flight,
            .timeouts = from->timeouts,
            .unwanted = from->unwanted,
            .judged = from->offered - from->cut_off,
            .good = from->good,
            .judged_attempts = from->judged_attempts,
            .p50_ns = -1,
            .p99_ns = -1,
            .is_up = availability_at(metrics, availability_index(metrics, start))->is_up,
        };
        if (from->ok > 0 && metrics->has_quantiles) {
            sort_stable(latencies + from->latency_first, from->ok, sizeof(int64_t), compare_i64);
            to->p50_ns = quantile(latencies + from->latency_first, from->ok, 500);
            to->p99_ns = quantile(latencies + from->latency_first, from->ok, 990);
        }
    }
}

/* ----------------------------------------------------------------------------------------- sums */

static struct metrics_sum sum_of(const struct metrics *metrics, int64_t index)
{
    if (index >= metrics->windows.count) {
        return (struct metrics_sum){0};
    }
    const struct series_window *window = vec_at(&metrics->windows, (uint32_t)index);
    return (struct metrics_sum){
        .asked = window->offered,
        .judged = window->offered - window->cut_off,
        .good = window->good,
        .answered = window->answered,
        .ok = window->ok,
        .failed = window->failed,
        .info = window->info,
    };
}

void metrics_sum_add(const struct metrics *metrics, int64_t window, struct metrics_sum *sum)
{
    const struct metrics_sum one = sum_of(metrics, window);
    sum->asked += one.asked;
    sum->judged += one.judged;
    sum->good += one.good;
    sum->answered += one.answered;
    sum->ok += one.ok;
    sum->failed += one.failed;
    sum->info += one.info;
}
