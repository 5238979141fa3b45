/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/share.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

#define SHARE_VERSION       2
#define SHARE_VERSION_QUIET 1 /* without calls */

enum { FLAG_VIOLATED = 1, FLAG_KNOWN = 2, FLAG_UNKNOWN = 4 };

static uint32_t hash_name(const char *name)
{
    return (uint32_t)hash_bytes(name, strlen(name));
}

/* -------------------------------------------------------------------------------------- writing */

static void put_number(struct vec *out, uint64_t number)
{
    do {
        const uint8_t byte = (uint8_t)((number & 127) | (number > 127 ? 128 : 0));
        vec_append(out, &byte);
        number >>= 7;
    } while (number > 0);
}

static uint32_t hash_call(const struct result_call *call)
{
    return (uint32_t)hash_mix(hash_mix(hash_name(call->caller), hash_name(call->callee)),
                              call->is_load ? 1 : 0);
}

static void put_hash(struct vec *out, uint32_t hash)
{
    for (uint32_t shift = 0; shift < 32; shift += 8) {
        const uint8_t byte = (uint8_t)(hash >> shift);
        vec_append(out, &byte);
    }
}

static void put_name(struct vec *out, const char *name)
{
    put_hash(out, hash_name(name));
}

static void put_calls(struct vec *out, const struct vec *calls)
{
    put_number(out, calls->count);
    for (uint32_t i = 0; i < calls->count; i++) {
        const struct result_call *call = vec_at(calls, i);
        put_hash(out, hash_call(call));
        put_number(out, (uint64_t)call->measured_ns / 1000);
        put_number(out, call->sent);
        put_number(out, call->ok);
    }
}

static void put_histogram(struct vec *out, const struct histogram *histogram)
{
    const struct histogram_span span = histogram_span(histogram);
    uint32_t filled = 0;
    for (uint32_t i = span.first; i < span.end; i++) {
        filled += histogram->bins[i] > 0 ? 1 : 0;
    }
    put_number(out, filled);
    uint32_t before = 0;
    for (uint32_t i = span.first; i < span.end; i++) {
        if (histogram->bins[i] > 0) {
            put_number(out, i - before);
            put_number(out, histogram->bins[i]);
            before = i;
        }
    }
}

void share_encode(const struct run_result *result, struct vec *out)
{
    ASSERT(result != NULL);
    ASSERT(out->item_size == 1);
    put_number(out, SHARE_VERSION);
    put_number(out, result->checks.count);
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *check = vec_at(&result->checks, i);
        put_name(out, check->name);
        put_number(out, (check->is_violated ? FLAG_VIOLATED : 0) |
                            (check->is_known ? FLAG_KNOWN : 0) |
                            (check->is_unknown ? FLAG_UNKNOWN : 0));
        put_number(out, check->comparisons);
    }
    uint32_t hit = 0;
    for (uint32_t i = 0; i < result->probes.count; i++) {
        hit += ((const struct result_probe *)vec_at(&result->probes, i))->hits > 0 ? 1 : 0;
    }
    put_number(out, hit);
    for (uint32_t i = 0; i < result->probes.count; i++) {
        const struct result_probe *probe = vec_at(&result->probes, i);
        if (probe->hits > 0) {
            put_name(out, probe->name);
        }
    }
    put_histogram(out, &result->latency);
    put_histogram(out, &result->visibility);
    put_calls(out, &result->calls);
}

/* -------------------------------------------------------------------------------------- reading */

struct reader {
    const uint8_t *at;
    const uint8_t *end;
    bool is_fine;
};

static uint64_t take_number(struct reader *reader)
{
    uint64_t number = 0;
    for (uint32_t shift = 0; shift < 64; shift += 7) {
        if (reader->at == reader->end) {
            break;
        }
        const uint8_t byte = *reader->at++;
        number |= (uint64_t)(byte & 127) << shift;
        if (byte < 128) {
            return number;
        }
    }
    reader->is_fine = false;
    return 0;
}

static uint32_t take_hash(struct reader *reader)
{
    uint32_t hash = 0;
    if (reader->end - reader->at < 4) {
        reader->is_fine = false;
        return 0;
    }
    for (uint32_t shift = 0; shift < 32; shift += 8) {
        hash |= (uint32_t)*reader->at++ << shift;
    }
    return hash;
}

/* The name with the next hash; NULL: the cell has none. */
static const char *take_name(struct reader *reader, const struct vec *names)
{
    const uint32_t hash = take_hash(reader);
    for (uint32_t i = 0; i < names->count; i++) {
        if (hash_name(vec_at(names, i)) == hash) {
            return vec_at(names, i);
        }
    }
    return NULL;
}

static void take_histogram(struct reader *reader, struct histogram *histogram)
{
    const uint64_t filled = take_number(reader);
    const uint32_t bins = HISTOGRAM_BINS;
    uint64_t bin = 0;
    for (uint64_t i = 0; i < filled && reader->is_fine; i++) {
        bin += take_number(reader);
        const uint64_t count = take_number(reader);
        if (bin >= bins || count > UINT32_MAX) {
            reader->is_fine = false;
            return;
        }
        const uint64_t lo = histogram_bin_lo((uint32_t)bin);
        histogram->minimum = lo < histogram->minimum ? lo : histogram->minimum;
        histogram->maximum = lo;
        histogram->bins[bin] = (uint32_t)count;
        histogram->count += count;
    }
}

static void take_checks(struct reader *reader, const struct share_names *names,
                        struct run_result *result)
{
    const uint64_t count = take_number(reader);
    for (uint64_t i = 0; i < count && reader->is_fine; i++) {
        const char *name = take_name(reader, &names->checks);
        const uint64_t flags = take_number(reader);
        const uint64_t comparisons = take_number(reader);
        if (name != NULL && reader->is_fine) {
            struct result_check *check = result_check_row(result, name);
            check->is_violated = (flags & FLAG_VIOLATED) != 0;
            check->is_known = (flags & FLAG_KNOWN) != 0;
            check->is_unknown = (flags & FLAG_UNKNOWN) != 0;
            check->comparisons = comparisons;
        }
    }
}

static void take_probes(struct reader *reader, const struct share_names *names,
                        struct run_result *result)
{
    for (uint32_t i = 0; i < names->probes.count && i < RESULT_PROBES_MAX; i++) {
        struct result_probe *probe = vec_push(&result->probes);
        result_copy_text(probe->name, sizeof(probe->name), vec_at(&names->probes, i));
    }
    const uint64_t count = take_number(reader);
    for (uint64_t i = 0; i < count && reader->is_fine; i++) {
        const char *name = take_name(reader, &names->probes);
        for (uint32_t k = 0; k < result->probes.count && name != NULL; k++) {
            struct result_probe *probe = vec_at(&result->probes, k);
            probe->hits = strcmp(probe->name, name) == 0 ? 1 : probe->hits;
        }
    }
}

static void take_calls(struct reader *reader, const struct share_names *names,
                       struct run_result *result)
{
    const uint64_t count = take_number(reader);
    for (uint64_t i = 0; i < count && reader->is_fine; i++) {
        const uint32_t hash = take_hash(reader);
        const uint64_t measured_us = take_number(reader);
        const uint64_t sent = take_number(reader);
        const uint64_t ok = take_number(reader);
        for (uint32_t k = 0; k < names->calls.count; k++) {
            const struct result_call *known = vec_at(&names->calls, k);
            if (hash_call(known) == hash && reader->is_fine) {
                struct result_call *call = vec_push(&result->calls);
                *call = *known;
                call->measured_ns = (int64_t)measured_us * 1000;
                call->sent = sent;
                call->ok = ok;
            }
        }
    }
}

bool share_decode(const void *data, size_t size, const struct share_names *names,
                  struct run_result *result)
{
    ASSERT(names->checks.item_size == RESULT_NAME_SIZE);
    ASSERT(names->probes.item_size == RESULT_NAME_SIZE);
    struct reader reader = {data, (const uint8_t *)data + size, true};
    const uint64_t version = take_number(&reader);
    if (version != SHARE_VERSION && version != SHARE_VERSION_QUIET) {
        return false;
    }
    take_checks(&reader, names, result);
    take_probes(&reader, names, result);
    take_histogram(&reader, &result->latency);
    take_histogram(&reader, &result->visibility);
    if (version == SHARE_VERSION) {
        take_calls(&reader, names, result);
    }
    return reader.is_fine && reader.at == reader.end;
}

bool share_decode_times(const void *data, size_t size, struct run_result *result)
{
    struct reader reader = {data, (const uint8_t *)data + size, true};
    const uint64_t version = take_number(&reader);
    for (uint64_t checks = take_number(&reader); checks > 0 && reader.is_fine; checks--) {
        take_hash(&reader);
        take_number(&reader);
        take_number(&reader);
    }
    for (uint64_t probes = take_number(&reader); probes > 0 && reader.is_fine; probes--) {
        take_hash(&reader);
    }
    take_histogram(&reader, &result->latency);
    take_histogram(&reader, &result->visibility);
    return reader.is_fine && (version == SHARE_VERSION || version == SHARE_VERSION_QUIET);
}
