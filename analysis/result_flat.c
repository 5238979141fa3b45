/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The flat form of a run_result, for pipes between a campaign and its workers:
 *
 *     u32 magic, u32 version, u64 size of the whole message in bytes
 *     all fields in the order of the struct: integers as 8 bytes little-endian, texts as a length
 *     and their bytes, vectors as a count and their items, the histogram as (bin, count) of the
 *     bins that are not empty
 *     u64 XXH3 of all that comes before
 *
 * The reader trusts nothing: the checksum is compared first, then every length is checked against
 * what is left, and every count against its limit. A worker may have died in the middle of a
 * message; that must be an error with a text. */
#include "analysis/result_flat.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

#define MAGIC         0x6c757173u /* "squl" */
#define VERSION       13
#define CHECKSUM_SIZE 8
#define BYTES_MAX     (UINT32_C(1) << 30)

/* -------------------------------------------------------------------------------------- writing */

static void put_bytes(struct vec *out, const void *data, size_t size)
{
    vec_append_all(out, data, (uint32_t)size);
}

static void put_u64(struct vec *out, uint64_t value)
{
    uint8_t bytes[8];
    for (uint32_t i = 0; i < 8; i++) {
        bytes[i] = (uint8_t)(value >> (8 * i));
    }
    put_bytes(out, bytes, sizeof(bytes));
}

static void put_text(struct vec *out, const char *text)
{
    size_t length = strlen(text);
    put_u64(out, length);
    put_bytes(out, text, length);
}

static void put_violation(struct vec *out, const struct result_violation *violation)
{
    put_text(out, violation->check);
    put_u64(out, (uint64_t)violation->time_ns);
    put_u64(out, violation->event);
    put_u64(out, violation->node);
    put_text(out, violation->node_name);
    put_text(out, violation->message);
    put_u64(out, violation->is_known);
    put_u64(out, violation->operation_count);
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        put_u64(out, violation->operations[i]);
    }
}

static void put_fault(struct vec *out, const struct result_fault *fault)
{
    put_text(out, fault->name);
    put_text(out, fault->kind);
    put_text(out, fault->action);
    put_text(out, fault->target);
    put_u64(out, (uint64_t)fault->start_ns);
    put_u64(out, (uint64_t)fault->end_ns);
}

static void put_effect(struct vec *out, const struct result_effect *effect)
{
    put_text(out, effect->name);
    put_u64(out, effect->count.began);
    put_u64(out, effect->count.passed);
    put_u64(out, effect->count.changed);
    put_u64(out, (uint64_t)effect->count.reach);
}

static void put_window(struct vec *out, const struct result_window *window)
{
    put_u64(out, (uint64_t)window->t_ns);
    put_u64(out, (uint64_t)window->duration_ns);
    put_u64(out, window->offered);
    put_u64(out, window->attempts);
    put_u64(out, window->ok);
    put_u64(out, window->failed);
    put_u64(out, window->info);
    put_u64(out, window->in_flight);
    put_u64(out, window->timeouts);
    put_u64(out, window->unwanted);
    put_u64(out, window->judged);
    put_u64(out, window->good);
    put_u64(out, window->judged_attempts);
    put_u64(out, (uint64_t)window->p50_ns);
    put_u64(out, (uint64_t)window->p99_ns);
    put_u64(out, window->is_up);
}

static void put_arm(struct vec *out, const struct result_arm *arm)
{
    put_u64(out, (uint64_t)arm->arm);
    put_u64(out, (uint64_t)arm->outcome);
    put_u64(out, arm->digest);
    put_u64(out, arm->events);
    put_u64(out, (uint64_t)arm->sim_ns);
    put_u64(out, arm->offered);
    put_u64(out, arm->good);
    put_u64(out, arm->attempts);
    put_u64(out, arm->ok);
    put_u64(out, arm->timeouts);
    put_u64(out, arm->unwanted);
    put_u64(out, arm->control_offered);
    put_u64(out, arm->control_good);
    put_u64(out, (uint64_t)arm->since_ns);
    put_u64(out, (uint64_t)arm->after_ns);
    put_u64(out, (uint64_t)arm->looked_ns);
}

static void put_scalars(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->seed);
    put_u64(out, (uint64_t)result->verdict);
    put_text(out, result->reason);
    put_u64(out, result->digest);
    put_u64(out, result->events);
    put_u64(out, (uint64_t)result->sim_ns);
    put_u64(out, result->offered);
    put_u64(out, result->attempts);
    put_u64(out, result->ok);
    put_u64(out, result->failed);
    put_u64(out, result->info);
    for (uint32_t i = 0; i < SQ_STATUS_COUNT; i++) {
        put_u64(out, result->unanswered[i]);
    }
    put_u64(out, result->cut_off);
    put_u64(out, result->dropped);
    put_u64(out, result->timeouts);
    put_u64(out, result->unwanted);
    put_u64(out, (uint64_t)result->up_ns);
    put_u64(out, (uint64_t)result->measured_ns);
    put_u64(out, result->fault_total);
    put_u64(out, (uint64_t)result->metastability);
    put_u64(out, result->is_metastable);
    put_u64(out, result->is_cut);
    put_u64(out, (uint64_t)result->baseline_per_1000s);
    put_u64(out, (uint64_t)result->recovery_ns);
    put_u64(out, (uint64_t)result->cpu_ns);
}

static uint64_t bits_of(double value)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof(bits));
    return bits;
}

static void put_gauges(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->metrics.count);
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        put_text(out, metric->name);
        put_u64(out, bits_of(metric->value));
    }
    put_u64(out, result->gauges.count);
    for (uint32_t i = 0; i < result->gauges.count; i++) {
        const struct result_gauge *gauge = vec_at(&result->gauges, i);
        put_text(out, gauge->name);
        put_text(out, gauge->node);
        put_u64(out, gauge->is_counter);
        put_u64(out, (uint64_t)gauge->window_ns);
    }
    put_u64(out, result->gauge_windows.count);
    for (uint32_t i = 0; i < result->gauge_windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&result->gauge_windows, i);
        put_u64(out, window->gauge);
        put_u64(out, (uint64_t)window->t_ns);
        put_u64(out, window->count);
        put_u64(out, (uint64_t)window->sum);
        put_u64(out, (uint64_t)window->minimum);
        put_u64(out, (uint64_t)window->maximum);
        put_u64(out, (uint64_t)window->last);
        put_u64(out, (uint64_t)window->last_ns);
    }
}

static void put_estimate(struct vec *out, const struct estimate_sums *sums)
{
    put_text(out, sums->service);
    put_u64(out, (uint64_t)sums->method);
    put_u64(out, sums->is_paired);
    put_u64(out, sums->count);
    put_u64(out, sums->lengths);
    put_u64(out, sums->hits);
    put_u64(out, sums->events);
    put_u64(out, sums->worst_digest);
    put_text(out, sums->worst_path);
    const double numbers[] = ESTIMATE_NUMBERS(sums);
    for (uint32_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        put_u64(out, bits_of(numbers[i]));
    }
}

static void put_episode(struct vec *out, const struct result_episode *episode)
{
    put_text(out, episode->class_);
    put_u64(out, episode->number);
    put_u64(out, episode->has_struck);
    put_u64(out, episode->is_settled);
    put_u64(out, episode->is_recovered);
    put_u64(out, (uint64_t)episode->at_ns);
    put_u64(out, (uint64_t)episode->outage_ns);
    put_u64(out, (uint64_t)episode->up_ns);
    put_u64(out, (uint64_t)episode->recovery_ns);
    put_u64(out, (uint64_t)episode->steady_ns);
    put_u64(out, (uint64_t)episode->steady_down_ns);
    put_u64(out, episode->digest);
    put_u64(out, episode->events);
    put_u64(out, (uint64_t)episode->sim_ns);
}

static void put_call(struct vec *out, const struct result_call *call)
{
    put_u64(out, call->is_load);
    put_text(out, call->caller);
    put_text(out, call->callee);
    put_u64(out, (uint64_t)call->measured_ns);
    put_u64(out, call->sent);
    put_u64(out, call->ok);
}

static void put_vectors(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->violations.count);
    for (uint32_t i = 0; i < result->violations.count; i++) {
        put_violation(out, vec_at(&result->violations, i));
    }
    put_u64(out, result->faults.count);
    for (uint32_t i = 0; i < result->faults.count; i++) {
        put_fault(out, vec_at(&result->faults, i));
    }
    put_u64(out, result->effects.count);
    for (uint32_t i = 0; i < result->effects.count; i++) {
        put_effect(out, vec_at(&result->effects, i));
    }
    put_u64(out, result->probes.count);
    for (uint32_t i = 0; i < result->probes.count; i++) {
        const struct result_probe *probe = vec_at(&result->probes, i);
        put_text(out, probe->name);
        put_u64(out, probe->hits);
        put_u64(out, probe->is_asked);
    }
    put_u64(out, result->checks.count);
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *check = vec_at(&result->checks, i);
        put_text(out, check->name);
        put_u64(out, check->comparisons);
        put_u64(out, check->is_violated);
        put_u64(out, check->is_known);
        put_u64(out, check->is_unknown);
        put_text(out, check->why);
    }
    put_u64(out, result->windows.count);
    for (uint32_t i = 0; i < result->windows.count; i++) {
        put_window(out, vec_at(&result->windows, i));
    }
    put_u64(out, result->arms.count);
    for (uint32_t i = 0; i < result->arms.count; i++) {
        put_arm(out, vec_at(&result->arms, i));
    }
    put_u64(out, result->arm_windows.count);
    for (uint32_t i = 0; i < result->arm_windows.count; i++) {
        const struct result_arm_window *one = vec_at(&result->arm_windows, i);
        put_u64(out, (uint64_t)one->arm);
        put_window(out, &one->window);
    }
    put_gauges(out, result);
    put_u64(out, result->estimates.count);
    for (uint32_t i = 0; i < result->estimates.count; i++) {
        put_estimate(out, vec_at(&result->estimates, i));
    }
    put_u64(out, result->episodes.count);
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        put_episode(out, vec_at(&result->episodes, i));
    }
    put_u64(out, result->calls.count);
    for (uint32_t i = 0; i < result->calls.count; i++) {
        put_call(out, vec_at(&result->calls, i));
    }
}

static void put_histogram(struct vec *out, const struct histogram *histogram)
{
    const struct histogram_span span = histogram_span(histogram);
    uint32_t used = 0;
    for (uint32_t i = span.first; i < span.end; i++) {
        used += histogram->bins[i] != 0;
    }
    put_u64(out, histogram->count);
    put_u64(out, histogram->minimum);
    put_u64(out, histogram->maximum);
    put_u64(out, used);
    for (uint32_t i = span.first; i < span.end; i++) {
        if (histogram->bins[i] != 0) {
            put_u64(out, i);
            put_u64(out, histogram->bins[i]);
        }
    }
}

static void put_moments(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->moments.count);
    for (uint32_t i = 0; i < result->moments.count; i++) {
        const struct result_moment *moment = vec_at(&result->moments, i);
        put_text(out, moment->kind);
        put_u64(out, (uint64_t)moment->start_ns);
        put_u64(out, (uint64_t)moment->end_ns);
        put_text(out, moment->who);
        put_text(out, moment->whom);
        put_text(out, moment->text);
        put_u64(out, moment->is_marked);
    }
}

static void put_regions(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->regions.count);
    for (uint32_t i = 0; i < result->regions.count; i++) {
        const struct result_region *region = vec_at(&result->regions, i);
        put_text(out, region->name);
        put_u64(out, region->offered);
        put_u64(out, region->attempts);
        put_u64(out, region->ok);
        put_u64(out, region->cut_off);
        put_u64(out, (uint64_t)region->up_ns);
        put_u64(out, (uint64_t)region->measured_ns);
        put_u64(out, (uint64_t)region->recovery_ns);
        put_histogram(out, &region->latency);
    }
}

static void put_notes(struct vec *out, const struct run_result *result)
{
    put_u64(out, result->notes.count);
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        put_u64(out, (uint64_t)note->kind);
        put_u64(out, note->count);
        put_text(out, note->node);
        put_text(out, note->subject);
        put_text(out, note->text);
    }
    put_u64(out, result->inputs.count);
    if (result->inputs.count > 0) {
        put_bytes(out, result->inputs.items, result->inputs.count);
    }
}

void result_encode(const struct run_result *result, struct vec *out)
{
    ASSERT(result != NULL);
    ASSERT(out->item_size == 1);
    uint32_t start = out->count;
    put_u64(out, (uint64_t)VERSION << 32 | MAGIC);
    put_u64(out, 0);
    put_scalars(out, result);
    put_vectors(out, result);
    put_histogram(out, &result->latency);
    put_histogram(out, &result->visibility);
    put_notes(out, result);
    put_regions(out, result);
    put_moments(out, result);
    uint64_t size = (uint64_t)(out->count - start) + CHECKSUM_SIZE;
    ASSERT(size <= BYTES_MAX);
    uint8_t *message = (uint8_t *)out->items + start;
    for (uint32_t i = 0; i < 8; i++) {
        message[8 + i] = (uint8_t)(size >> (8 * i));
    }
    put_u64(out, hash_bytes(message, out->count - start));
}

/* -------------------------------------------------------------------------------------- reading */

/* Reads behind the end give zeros and set is_bad, so that one look at the end is enough. */
struct reader {
    const uint8_t *data;
    size_t size;
    size_t at;
    bool is_bad;
};

static uint64_t load_u64(const uint8_t *bytes)
{
    uint64_t value = 0;
    for (uint32_t i = 0; i < 8; i++) {
        value |= (uint64_t)bytes[i] << (8 * i);
    }
    return value;
}

static uint64_t get_u64(struct reader *reader)
{
    if (reader->is_bad || reader->size - reader->at < 8) {
        reader->is_bad = true;
        return 0;
    }
    uint64_t value = load_u64(reader->data + reader->at);
    reader->at += 8;
    return value;
}

static int64_t get_i64(struct reader *reader)
{
    return (int64_t)get_u64(reader);
}

/* A number up to `maximum`. */
static uint64_t get_up_to(struct reader *reader, uint64_t maximum)
{
    uint64_t value = get_u64(reader);
    if (value > maximum) {
        reader->is_bad = true;
        return 0;
    }
    return value;
}

static uint32_t get_u32(struct reader *reader)
{
    return (uint32_t)get_up_to(reader, UINT32_MAX);
}

static bool get_bool(struct reader *reader)
{
    return get_up_to(reader, 1) == 1;
}

static void get_text(struct reader *reader, char *field, size_t size)
{
    size_t length = (size_t)get_up_to(reader, size - 1);
    memset(field, 0, size);
    if (reader->is_bad || reader->size - reader->at < length ||
        memchr(reader->data + reader->at, 0, length) != NULL) {
        reader->is_bad = true;
        return;
    }
    memcpy(field, reader->data + reader->at, length);
    reader->at += length;
}

static void get_violation(struct reader *reader, struct result_violation *violation)
{
    get_text(reader, violation->check, sizeof(violation->check));
    violation->time_ns = get_i64(reader);
    violation->event = get_u64(reader);
    violation->node = get_u32(reader);
    get_text(reader, violation->node_name, sizeof(violation->node_name));
    get_text(reader, violation->message, sizeof(violation->message));
    violation->is_known = get_bool(reader);
    violation->operation_count = (uint32_t)get_up_to(reader, RESULT_OPERATIONS_MAX);
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        violation->operations[i] = get_u32(reader);
    }
}

static void get_fault(struct reader *reader, struct result_fault *fault)
{
    get_text(reader, fault->name, sizeof(fault->name));
    get_text(reader, fault->kind, sizeof(fault->kind));
    get_text(reader, fault->action, sizeof(fault->action));
    get_text(reader, fault->target, sizeof(fault->target));
    fault->start_ns = get_i64(reader);
    fault->end_ns = get_i64(reader);
}

static void get_effect(struct reader *reader, struct result_effect *effect)
{
    get_text(reader, effect->name, sizeof(effect->name));
    effect->count.began = get_u64(reader);
    effect->count.passed = get_u64(reader);
    effect->count.changed = get_u64(reader);
    effect->count.reach = (enum fault_reach)get_up_to(reader, FAULT_REACH_COUNT - 1);
}

static void get_window(struct reader *reader, struct result_window *window)
{
    window->t_ns = get_i64(reader);
    window->duration_ns = get_i64(reader);
    window->offered = get_u32(reader);
    window->attempts = get_u32(reader);
    window->ok = get_u32(reader);
    window->failed = get_u32(reader);
    window->info = get_u32(reader);
    window->in_flight = get_u32(reader);
    window->timeouts = get_u32(reader);
    window->unwanted = get_u32(reader);
    window->judged = get_u32(reader);
    window->good = get_u32(reader);
    window->judged_attempts = get_u32(reader);
    window->p50_ns = get_i64(reader);
    window->p99_ns = get_i64(reader);
    window->is_up = get_bool(reader);
}

static void get_arm(struct reader *reader, struct result_arm *arm)
{
    arm->arm = (enum run_arm)get_up_to(reader, ARM_COUNT - 1);
    arm->outcome = (enum arm_outcome)get_up_to(reader, ARM_OUTCOME_COUNT - 1);
    arm->digest = get_u64(reader);
    arm->events = get_u64(reader);
    arm->sim_ns = get_i64(reader);
    arm->offered = get_u64(reader);
    arm->good = get_u64(reader);
    arm->attempts = get_u64(reader);
    arm->ok = get_u64(reader);
    arm->timeouts = get_u64(reader);
    arm->unwanted = get_u64(reader);
    arm->control_offered = get_u64(reader);
    arm->control_good = get_u64(reader);
    arm->since_ns = get_i64(reader);
    arm->after_ns = get_i64(reader);
    arm->looked_ns = get_i64(reader);
}

static void get_scalars(struct reader *reader, struct run_result *result)
{
    result->seed = get_u64(reader);
    result->verdict = (enum verdict)get_up_to(reader, VERDICT_COUNT - 1);
    get_text(reader, result->reason, sizeof(result->reason));
    result->digest = get_u64(reader);
    result->events = get_u64(reader);
    result->sim_ns = get_i64(reader);
    result->offered = get_u64(reader);
    result->attempts = get_u64(reader);
    result->ok = get_u64(reader);
    result->failed = get_u64(reader);
    result->info = get_u64(reader);
    for (uint32_t i = 0; i < SQ_STATUS_COUNT; i++) {
        result->unanswered[i] = get_u64(reader);
    }
    result->cut_off = get_u64(reader);
    result->dropped = get_u64(reader);
    result->timeouts = get_u64(reader);
    result->unwanted = get_u64(reader);
    result->up_ns = get_i64(reader);
    result->measured_ns = get_i64(reader);
    result->fault_total = get_u64(reader);
    result->metastability = (enum metastability)get_up_to(reader, METASTABILITY_COUNT - 1);
    result->is_metastable = get_bool(reader);
    result->is_cut = get_bool(reader);
    result->baseline_per_1000s = get_i64(reader);
    result->recovery_ns = get_i64(reader);
    result->cpu_ns = get_i64(reader);
}

static double double_of(uint64_t bits)
{
    double value;
    memcpy(&value, &bits, sizeof(value));
    return value;
}

static void get_gauges(struct reader *reader, struct run_result *result)
{
    uint64_t count = get_up_to(reader, RESULT_METRICS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_metric *metric = vec_push(&result->metrics);
        get_text(reader, metric->name, sizeof(metric->name));
        metric->value = double_of(get_u64(reader));
    }
    uint64_t gauges = get_up_to(reader, RESULT_GAUGES_MAX);
    for (uint64_t i = 0; i < gauges && !reader->is_bad; i++) {
        struct result_gauge *gauge = vec_push(&result->gauges);
        get_text(reader, gauge->name, sizeof(gauge->name));
        get_text(reader, gauge->node, sizeof(gauge->node));
        gauge->is_counter = get_bool(reader);
        gauge->window_ns = get_i64(reader);
    }
    count = get_up_to(reader, gauges == 0 ? 0 : RESULT_GAUGE_WINDOWS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_gauge_window *window = vec_push(&result->gauge_windows);
        window->gauge = (uint32_t)get_up_to(reader, gauges - 1);
        window->t_ns = get_i64(reader);
        window->count = get_u64(reader);
        window->sum = get_i64(reader);
        window->minimum = get_i64(reader);
        window->maximum = get_i64(reader);
        window->last = get_i64(reader);
        window->last_ns = get_i64(reader);
    }
}

static void get_estimate(struct reader *reader, struct estimate_sums *sums)
{
    get_text(reader, sums->service, sizeof(sums->service));
    sums->method = (enum estimate_method)get_up_to(reader, ESTIMATE_METHOD_COUNT - 1);
    sums->is_paired = get_bool(reader);
    sums->count = get_u64(reader);
    sums->lengths = get_u64(reader);
    sums->hits = get_u64(reader);
    sums->events = get_u64(reader);
    sums->worst_digest = get_u64(reader);
    get_text(reader, sums->worst_path, sizeof(sums->worst_path));
    double *const numbers[] = ESTIMATE_NUMBERS(&sums);
    for (uint32_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        *numbers[i] = double_of(get_u64(reader));
    }
}

static void get_episode(struct reader *reader, struct result_episode *episode)
{
    get_text(reader, episode->class_, sizeof(episode->class_));
    episode->number = (uint32_t)get_up_to(reader, UINT32_MAX);
    episode->has_struck = get_bool(reader);
    episode->is_settled = get_bool(reader);
    episode->is_recovered = get_bool(reader);
    episode->at_ns = get_i64(reader);
    episode->outage_ns = get_i64(reader);
    episode->up_ns = get_i64(reader);
    episode->recovery_ns = get_i64(reader);
    episode->steady_ns = get_i64(reader);
    episode->steady_down_ns = get_i64(reader);
    episode->digest = get_u64(reader);
    episode->events = get_u64(reader);
    episode->sim_ns = get_i64(reader);
}

static void get_call(struct reader *reader, struct result_call *call)
{
    call->is_load = get_bool(reader);
    get_text(reader, call->caller, sizeof(call->caller));
    get_text(reader, call->callee, sizeof(call->callee));
    call->measured_ns = get_i64(reader);
    call->sent = get_u64(reader);
    call->ok = get_u64(reader);
}

static void get_vectors(struct reader *reader, struct run_result *result)
{
    uint64_t count = get_up_to(reader, RESULT_VIOLATIONS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_violation(reader, vec_push(&result->violations));
    }
    count = get_up_to(reader, RESULT_FAULTS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_fault(reader, vec_push(&result->faults));
    }
    count = get_up_to(reader, RESULT_EFFECTS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_effect(reader, vec_push(&result->effects));
    }
    count = get_up_to(reader, RESULT_PROBES_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_probe *probe = vec_push(&result->probes);
        get_text(reader, probe->name, sizeof(probe->name));
        probe->hits = get_u64(reader);
        probe->is_asked = get_bool(reader);
    }
    count = get_up_to(reader, RESULT_CHECKS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_check *check = vec_push(&result->checks);
        get_text(reader, check->name, sizeof(check->name));
        check->comparisons = get_u64(reader);
        check->is_violated = get_bool(reader);
        check->is_known = get_bool(reader);
        check->is_unknown = get_bool(reader);
        get_text(reader, check->why, sizeof(check->why));
    }
    count = get_up_to(reader, RESULT_WINDOWS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_window(reader, vec_push(&result->windows));
    }
    count = get_up_to(reader, ARM_COUNT);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_arm(reader, vec_push(&result->arms));
    }
    count = get_up_to(reader, RESULT_ARM_WINDOWS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_arm_window *one = vec_push(&result->arm_windows);
        one->arm = (enum run_arm)get_up_to(reader, ARM_COUNT - 1);
        get_window(reader, &one->window);
    }
    get_gauges(reader, result);
    count = get_up_to(reader, RESULT_ESTIMATES_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_estimate(reader, vec_push(&result->estimates));
    }
    count = get_up_to(reader, RESULT_EPISODES_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_episode(reader, vec_push(&result->episodes));
    }
    count = get_up_to(reader, RESULT_CALLS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        get_call(reader, vec_push(&result->calls));
    }
}

static void get_histogram(struct reader *reader, struct histogram *histogram)
{
    histogram->count = get_u64(reader);
    histogram->minimum = get_u64(reader);
    histogram->maximum = get_u64(reader);
    const uint32_t bins = HISTOGRAM_BINS;
    uint64_t used = get_up_to(reader, bins);
    for (uint64_t i = 0; i < used && !reader->is_bad; i++) {
        uint64_t bin = get_up_to(reader, HISTOGRAM_BINS - 1);
        histogram->bins[bin] = get_u32(reader);
    }
}

static void get_moments(struct reader *reader, struct run_result *result)
{
    const uint64_t count = get_up_to(reader, RESULT_MOMENTS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_moment *moment = vec_push(&result->moments);
        get_text(reader, moment->kind, sizeof(moment->kind));
        moment->start_ns = get_i64(reader);
        moment->end_ns = get_i64(reader);
        get_text(reader, moment->who, sizeof(moment->who));
        get_text(reader, moment->whom, sizeof(moment->whom));
        get_text(reader, moment->text, sizeof(moment->text));
        moment->is_marked = get_bool(reader);
    }
}

static void get_regions(struct reader *reader, struct run_result *result)
{
    const uint64_t count = get_up_to(reader, RESULT_REGIONS_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_region *region = vec_push(&result->regions);
        get_text(reader, region->name, sizeof(region->name));
        region->offered = get_u64(reader);
        region->attempts = get_u64(reader);
        region->ok = get_u64(reader);
        region->cut_off = get_u64(reader);
        region->up_ns = get_i64(reader);
        region->measured_ns = get_i64(reader);
        region->recovery_ns = get_i64(reader);
        get_histogram(reader, &region->latency);
    }
}

static void get_notes(struct reader *reader, struct run_result *result)
{
    const uint64_t count = get_up_to(reader, RESULT_NOTES_MAX);
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        struct result_note *note = vec_push(&result->notes);
        note->kind = (enum sq_note)get_up_to(reader, SQ_NOTE_COUNT - 1);
        note->count = get_u64(reader);
        get_text(reader, note->node, sizeof(note->node));
        get_text(reader, note->subject, sizeof(note->subject));
        get_text(reader, note->text, sizeof(note->text));
    }
    const uint64_t size = get_up_to(reader, RESULT_INPUT_BYTES_MAX);
    reader->is_bad = reader->is_bad || size > reader->size - reader->at;
    if (!reader->is_bad && size > 0) {
        vec_append_all(&result->inputs, reader->data + reader->at, (uint32_t)size);
        reader->at += size;
    }
}

size_t result_encoded_size(const void *header)
{
    const uint8_t *bytes = header;
    uint64_t size = load_u64(bytes + 8);
    if (load_u64(bytes) != ((uint64_t)VERSION << 32 | MAGIC) ||
        size < RESULT_HEADER_SIZE + CHECKSUM_SIZE || size > BYTES_MAX) {
        return 0;
    }
    return (size_t)size;
}

bool result_decode(struct run_result *result, const void *data, size_t size, struct err *err)
{
    ASSERT(result != NULL);
    ASSERT(data != NULL || size == 0);
    result_clear(result);
    const uint8_t *bytes = data;
    if (size < RESULT_HEADER_SIZE + CHECKSUM_SIZE) {
        return err_set(err, ERR_SYSTEM, "the run's result is truncated: %zu bytes", size);
    }
    if (result_encoded_size(bytes) != size) {
        return err_set(err, ERR_SYSTEM, "the run's result has an invalid header");
    }
    if (hash_bytes(bytes, size - CHECKSUM_SIZE) != load_u64(bytes + size - CHECKSUM_SIZE)) {
        return err_set(err, ERR_SYSTEM, "the run's result has an invalid checksum");
    }
    struct reader reader = {.data = bytes, .size = size - CHECKSUM_SIZE, .at = RESULT_HEADER_SIZE};
    get_scalars(&reader, result);
    get_vectors(&reader, result);
    get_histogram(&reader, &result->latency);
    get_histogram(&reader, &result->visibility);
    get_notes(&reader, result);
    get_regions(&reader, result);
    get_moments(&reader, result);
    if (reader.is_bad || reader.at != reader.size) {
        result_clear(result);
        return err_set(err, ERR_SYSTEM, "the run's result is malformed at byte %zu", reader.at);
    }
    return true;
}
