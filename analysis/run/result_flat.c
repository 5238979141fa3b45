/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The flat form of a run_result, for pipes between a campaign and its workers:
 *
 *     u32 magic, u32 version, u64 size of the whole message in bytes
 *     the scalar fields, each vector of result.def, the inputs, the recording and the flows
 *     u64 XXH3 of all preceding bytes
 *
 * A number takes 8 bytes, little-endian. A text is its length and its bytes. A vector is its count
 * and its items. A histogram lists (bin, count) for each bin that is not empty. The writer and the
 * reader follow the same field tables, so a new member of a struct needs one entry.
 *
 * A worker can die in the middle of a message. The reader therefore verifies the checksum first. It
 * then checks each length against the remaining bytes, and each count against its limit. */
#include "analysis/run/result_flat.h"

#include "sim/base/base.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/interference.h"
#include "sim/base/hash.h"

#include <string.h>

#define MAGIC         0x6c757173u /* "squl" */
#define VERSION       19
#define CHECKSUM_SIZE 8
#define BYTES_MAX     (UINT32_C(1) << 30)

/* --------------------------------------------------------------------------------- field tables */

enum field_kind {
    FIELD_END,
    FIELD_BOOL,
    FIELD_32, /* one or more uint32_t, or an enum */
    FIELD_64, /* one or more uint64_t, an int64_t or a double */
    FIELD_TEXT,
    FIELD_HISTOGRAM,
};

struct field {
    enum field_kind kind;
    uint32_t offset;
    uint32_t size;
    uint32_t maximum; /* valid value of a FIELD_32 */
};

/* The member's type selects the kind, so a member of any other type does not compile. */
/* clang-format off */
#define MEMBER(name) (((RECORD *)0)->name)
#define KIND(name) _Generic(MEMBER(name),                                                          \
    bool: FIELD_BOOL, uint32_t: FIELD_32, uint32_t *: FIELD_32,                                    \
    uint64_t: FIELD_64, uint64_t *: FIELD_64, int64_t: FIELD_64, double: FIELD_64,                 \
    char *: FIELD_TEXT, struct histogram: FIELD_HISTOGRAM)
#define FIELD(name) {KIND(name), offsetof(RECORD, name), sizeof(MEMBER(name)), UINT32_MAX}
/* An enum or a count, which the reader requires to be less than `limit`. */
#define BELOW(name, limit) {KIND(name), offsetof(RECORD, name), sizeof(MEMBER(name)), (limit) - 1}

#define RECORD struct run_result
static const struct field scalar_fields[] = {
    FIELD(seed), BELOW(verdict, VERDICT_COUNT), FIELD(reason), FIELD(digest), FIELD(events),
    FIELD(sim_ns), FIELD(offered), FIELD(attempts), FIELD(ok), FIELD(failed), FIELD(info),
    FIELD(unanswered), FIELD(cut_off), FIELD(dropped), FIELD(timeouts), FIELD(unwanted),
    FIELD(up_ns), FIELD(measured_ns), FIELD(gaps_ns), FIELD(is_cut), FIELD(fault_total),
    BELOW(metastability, METASTABILITY_COUNT), FIELD(is_metastable), FIELD(baseline_per_1000s),
    FIELD(recovery_ns), FIELD(cpu_ns), FIELD(programs_cpu_ns), FIELD(boot_cpu_ns),
    FIELD(lag.state), FIELD(doubt), FIELD(lag.name), FIELD(lag.text),
    FIELD(is_unbooted), FIELD(is_suspect), FIELD(has_allowed_harm), FIELD(suspect_until_ns),
    FIELD(lag.hidden), FIELD(latency), FIELD(visibility), {0}};
#undef RECORD

/* `other_order` is not sent. */
#define RECORD struct result_violation
static const struct field violations_fields[] = {
    FIELD(check), FIELD(time_ns), FIELD(event), FIELD(node), FIELD(node_name), FIELD(message),
    FIELD(signature.text), FIELD(stack), FIELD(is_known),
    BELOW(operation_count, RESULT_OPERATIONS_MAX + 1), FIELD(operations), {0}};
#undef RECORD

#define RECORD struct result_fault
static const struct field faults_fields[] = {
    FIELD(name), FIELD(kind), FIELD(action), FIELD(target), FIELD(start_ns), FIELD(end_ns), {0}};
#undef RECORD

#define RECORD struct result_effect
static const struct field effects_fields[] = {
    FIELD(name), FIELD(count.began), FIELD(count.passed), FIELD(count.changed),
    BELOW(count.reach, FAULT_REACH_COUNT), {0}};
#undef RECORD

#define RECORD struct result_probe
static const struct field probes_fields[] = {
    FIELD(name), FIELD(hits), FIELD(is_asked), {0}};
#undef RECORD

#define RECORD struct result_check
static const struct field checks_fields[] = {
    FIELD(name), FIELD(comparisons), FIELD(is_violated), FIELD(is_known), FIELD(is_unknown),
    FIELD(why), {0}};
#undef RECORD

/* `in` is the path to the window within its record. */
#define WINDOW_FIELDS(in)                                                                          \
    FIELD(in t_ns), FIELD(in duration_ns), FIELD(in offered), FIELD(in attempts), FIELD(in ok),    \
    FIELD(in failed), FIELD(in info), FIELD(in in_flight), FIELD(in timeouts),                     \
    FIELD(in unwanted), FIELD(in judged), FIELD(in good), FIELD(in judged_attempts),               \
    FIELD(in p50_ns),                                                                              \
    FIELD(in p99_ns), FIELD(in is_up)

#define RECORD struct result_window
static const struct field windows_fields[] = {
    WINDOW_FIELDS(), {0}};
#undef RECORD

#define RECORD struct result_arm_window
static const struct field arm_windows_fields[] = {
    BELOW(arm, ARM_COUNT), WINDOW_FIELDS(window.), {0}};
#undef RECORD

#define RECORD struct result_arm
static const struct field arms_fields[] = {
    BELOW(arm, ARM_COUNT), BELOW(outcome, ARM_OUTCOME_COUNT), FIELD(digest), FIELD(events),
    FIELD(sim_ns), FIELD(offered), FIELD(good), FIELD(attempts), FIELD(ok), FIELD(timeouts),
    FIELD(unwanted), FIELD(control_offered), FIELD(control_good), FIELD(since_ns), FIELD(after_ns),
    FIELD(looked_ns), FIELD(limit_ns), FIELD(well_ns), FIELD(is_shed), {0}};
#undef RECORD

#define RECORD struct result_work
static const struct field work_fields[] = {
    BELOW(arm, ARM_COUNT), BELOW(subject.kind, WORK_KIND_COUNT), FIELD(subject.node.index),
    FIELD(subject.node.group), FIELD(subject.node.has_role), FIELD(subject.peer.index),
    FIELD(subject.peer.group), FIELD(subject.peer.has_role), FIELD(subject.shape),
    FIELD(subject.text), FIELD(subject.silence_ns), FIELD(subject.is_probed), FIELD(quarter_ns),
    FIELD(quarters), FIELD(lagging_percent), FIELD(is_stuck), FIELD(lag_ms), FIELD(bin_ns),
    FIELD(bins), {0}};
#undef RECORD

#define RECORD struct result_metric
static const struct field metrics_fields[] = {
    FIELD(name), FIELD(value), {0}};
#undef RECORD

#define RECORD struct result_gauge
static const struct field gauges_fields[] = {
    FIELD(name), FIELD(node), FIELD(is_counter), FIELD(window_ns), {0}};
#undef RECORD

#define RECORD struct result_gauge_window
static const struct field gauge_windows_fields[] = {
    FIELD(gauge), FIELD(t_ns), FIELD(count), FIELD(sum), FIELD(minimum), FIELD(maximum),
    FIELD(last), FIELD(last_ns), {0}};
#undef RECORD

/* `is_sequential` is not sent, because only the results file knows it. */
#define RECORD struct estimate_sums
static const struct field estimates_fields[] = {
    FIELD(service), BELOW(method, ESTIMATE_METHOD_COUNT), FIELD(is_paired), FIELD(count),
    FIELD(down), FIELD(down2), FIELD(outages), FIELD(cross), FIELD(lengths), FIELD(hours),
    FIELD(hours2), FIELD(hits), FIELD(weights), FIELD(weights2), FIELD(weight_max), FIELD(events),
    FIELD(simulated_h), FIELD(worst_h), FIELD(worst_digest), FIELD(worst_path),
    FIELD(unavailability), FIELD(outages_per_h), FIELD(mttf_h), {0}};
#undef RECORD

#define RECORD struct result_episode
static const struct field episodes_fields[] = {
    FIELD(class_), FIELD(number), FIELD(has_struck), FIELD(is_settled), FIELD(is_recovered),
    FIELD(at_ns), FIELD(outage_ns), FIELD(up_ns), FIELD(recovery_ns), FIELD(steady_ns),
    FIELD(steady_down_ns), FIELD(digest), FIELD(events), FIELD(sim_ns), {0}};
#undef RECORD

#define RECORD struct result_call
static const struct field calls_fields[] = {
    FIELD(is_load), FIELD(caller), FIELD(callee), FIELD(measured_ns), FIELD(sent), FIELD(ok), {0}};
#undef RECORD

#define TRAFFIC_FIELDS                                                                             \
    FIELD(counts.connections), FIELD(counts.failed_connections), FIELD(counts.bytes_sent),         \
    FIELD(counts.bytes_received), FIELD(counts.unparsed_bytes), FIELD(counts.requests),            \
    FIELD(counts.responses), FIELD(counts.failures), FIELD(counts.errors),                         \
    FIELD(counts.abandoned), FIELD(counts.in_flight), FIELD(counts.in_flight_max),                 \
    FIELD(counts.latency_ns_mean), FIELD(counts.latency_ns_p50), FIELD(counts.latency_ns_p99)

#define RECORD struct result_hop
static const struct field hops_fields[] = {
    FIELD(is_load), FIELD(caller), FIELD(callee), FIELD(port), FIELD(protocol), FIELD(duration_ns),
    TRAFFIC_FIELDS, {0}};
#undef RECORD

#define RECORD struct result_hop_window
static const struct field hop_windows_fields[] = {
    BELOW(hop, TRAFFIC_HOPS_MAX), FIELD(t_ns), FIELD(duration_ns), TRAFFIC_FIELDS, {0}};
#undef RECORD

#define RECORD struct result_moment
static const struct field moments_fields[] = {
    FIELD(kind), FIELD(start_ns), FIELD(end_ns), FIELD(who), FIELD(whom), FIELD(text),
    FIELD(is_marked), {0}};
#undef RECORD

#define RECORD struct result_region
static const struct field regions_fields[] = {
    FIELD(name), FIELD(offered), FIELD(attempts), FIELD(ok), FIELD(cut_off), FIELD(up_ns),
    FIELD(measured_ns), FIELD(gaps_ns), FIELD(recovery_ns), FIELD(latency), {0}};
#undef RECORD

#define RECORD struct result_note
static const struct field notes_fields[] = {
    BELOW(kind, NOTE_RESULT_KIND_COUNT), FIELD(count), FIELD(node), FIELD(subject), FIELD(text),
    {0}};
#undef RECORD
/* clang-format on */

static const struct {
    size_t offset;
    const struct field *fields;
} vectors[] = {
#define VECTOR(member, type, limit) {offsetof(struct run_result, member), member##_fields},
#include "analysis/run/result.def"
#undef VECTOR
};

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

static void put_field(struct vec *out, const struct field *field, const char *member)
{
    switch (field->kind) {
    case FIELD_END:
        UNREACHABLE();
    case FIELD_BOOL:
        put_u64(out, *(const bool *)member);
        break;
    case FIELD_32:
        for (uint32_t at = 0; at < field->size; at += sizeof(uint32_t)) {
            uint32_t value;
            memcpy(&value, member + at, sizeof(value));
            put_u64(out, value);
        }
        break;
    case FIELD_64:
        for (uint32_t at = 0; at < field->size; at += sizeof(uint64_t)) {
            uint64_t value;
            memcpy(&value, member + at, sizeof(value));
            put_u64(out, value);
        }
        break;
    case FIELD_TEXT:
        put_text(out, member);
        break;
    case FIELD_HISTOGRAM:
        put_histogram(out, (const void *)member);
        break;
    }
}

static void put_record(struct vec *out, const struct field *fields, const void *record)
{
    for (const struct field *field = fields; field->kind != FIELD_END; field++) {
        put_field(out, field, (const char *)record + field->offset);
    }
}

static void put_byte_vector(struct vec *out, const struct vec *bytes)
{
    put_u64(out, bytes->count);
    if (bytes->count > 0) {
        put_bytes(out, bytes->items, bytes->count);
    }
}

static void put_result(struct vec *out, const struct run_result *result)
{
    put_record(out, scalar_fields, result);
    for (uint32_t i = 0; i < ARRAY_COUNT(vectors); i++) {
        const struct vec *items = (const void *)((const char *)result + vectors[i].offset);
        put_u64(out, items->count);
        for (uint32_t k = 0; k < items->count; k++) {
            put_record(out, vectors[i].fields, vec_at(items, k));
        }
    }
    put_byte_vector(out, &result->inputs);
    put_byte_vector(out, &result->recording);
    put_byte_vector(out, &result->flows);
}

void result_encode(const struct run_result *result, struct vec *out)
{
    ASSERT(result != NULL);
    ASSERT(out->item_size == 1);
    uint32_t start = out->count;
    put_u64(out, (uint64_t)VERSION << 32 | MAGIC);
    put_u64(out, 0);
    put_result(out, result);
    uint64_t size = (uint64_t)(out->count - start) + CHECKSUM_SIZE;
    ASSERT(size <= BYTES_MAX);
    uint8_t *message = (uint8_t *)out->items + start;
    for (uint32_t i = 0; i < 8; i++) {
        message[8 + i] = (uint8_t)(size >> (8 * i));
    }
    put_u64(out, hash_bytes(message, out->count - start));
}

/* -------------------------------------------------------------------------------------- reading */

/* A read past the end returns zero and sets is_bad, so one check at the end is enough. */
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

/* Reads a number, which must not exceed `maximum`. */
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

static void get_field(struct reader *reader, const struct field *field, char *member)
{
    switch (field->kind) {
    case FIELD_END:
        UNREACHABLE();
    case FIELD_BOOL:
        *(bool *)member = get_up_to(reader, 1) == 1;
        break;
    case FIELD_32:
        for (uint32_t at = 0; at < field->size; at += sizeof(uint32_t)) {
            const uint32_t value = (uint32_t)get_up_to(reader, field->maximum);
            memcpy(member + at, &value, sizeof(value));
        }
        break;
    case FIELD_64:
        for (uint32_t at = 0; at < field->size; at += sizeof(uint64_t)) {
            const uint64_t value = get_u64(reader);
            memcpy(member + at, &value, sizeof(value));
        }
        break;
    case FIELD_TEXT:
        get_text(reader, member, field->size);
        break;
    case FIELD_HISTOGRAM:
        get_histogram(reader, (void *)member);
        break;
    }
}

static void get_record(struct reader *reader, const struct field *fields, void *record)
{
    for (const struct field *field = fields; field->kind != FIELD_END; field++) {
        get_field(reader, field, (char *)record + field->offset);
    }
}

static void get_byte_vector(struct reader *reader, struct vec *bytes)
{
    const uint64_t size = get_up_to(reader, bytes->limit);
    reader->is_bad = reader->is_bad || size > reader->size - reader->at;
    if (!reader->is_bad && size > 0) {
        vec_append_all(bytes, reader->data + reader->at, (uint32_t)size);
        reader->at += size;
    }
}

static void get_result(struct reader *reader, struct run_result *result)
{
    get_record(reader, scalar_fields, result);
    for (uint32_t i = 0; i < ARRAY_COUNT(vectors); i++) {
        struct vec *items = (void *)((char *)result + vectors[i].offset);
        const uint64_t count = get_up_to(reader, items->limit);
        for (uint64_t k = 0; k < count && !reader->is_bad; k++) {
            get_record(reader, vectors[i].fields, vec_push(items));
        }
    }
    for (uint32_t i = 0; i < result->gauge_windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&result->gauge_windows, i);
        reader->is_bad = reader->is_bad || window->gauge >= result->gauges.count;
    }
    get_byte_vector(reader, &result->inputs);
    get_byte_vector(reader, &result->recording);
    get_byte_vector(reader, &result->flows);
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
    get_result(&reader, result);
    if (reader.is_bad || reader.at != reader.size) {
        result_clear(result);
        return err_set(err, ERR_SYSTEM, "the run's result is malformed at byte %zu", reader.at);
    }
    return true;
}
