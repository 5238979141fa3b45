/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/part.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/http.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/judging.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/spec/replicas.h"
#include "sim/spec/threshold.h"

#include <stdio.h>

static const struct {
    const char *noun;
    enum interference_kind interference;
} rows[] = {
#define PART(noun, kind, ...) {#noun, INTERFERENCE_##kind},
#include "sim/spec/doubt.def"
};

static const char *const operations[] = {
    [SQ_KV_READ - 1] = "read", [SQ_KV_UPDATE - 1] = "update", [SQ_KV_STEPS - 1] = "transaction"};

const char *part_noun(enum part_kind kind)
{
    ASSERT(kind < PART_KIND_COUNT);
    return rows[kind].noun;
}

enum interference_kind part_interference(enum part_kind kind)
{
    ASSERT(kind < PART_KIND_COUNT);
    return rows[kind].interference;
}

enum part_kind part_of_interference(enum interference_kind kind)
{
    enum part_kind part = 0;
    while (part < PART_KIND_COUNT && rows[part].interference != kind) {
        part++;
    }
    return part;
}

void part_metric(enum part_kind kind, const char *name, char metric[PART_METRIC_SIZE])
{
    (void)snprintf(metric, PART_METRIC_SIZE, PART_METRIC_PREFIX "%s:%s", part_noun(kind), name);
}

bool part_knows_key(const char *key)
{
    static const char keys[] =
        /* Sources of parts */
        " system load client faults swarm faultMix outages testTemplates checks thresholds "
        /* Questions that have a verdict only with the evidence of their own runs */
        " metastability availability expect baseline regression "
        /* Conditions that hold throughout every run */
        " time regions network dns services disk "
        /* Keys that select and describe runs */
        " squall name formerName summary description captions labels extends presets seeds "
        "seedsPerBoot "
        " sweep zip accept knownDefects ";
    char word[PART_NAME_SIZE];
    (void)snprintf(word, sizeof(word), " %s ", key);
    return strstr(keys, word) != NULL;
}

bool part_has_user_code(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const char *model = spec->groups[i].model_name;
        if (model != NULL && (spec_is_process_model(model) || spec_is_plugin(model))) {
            return true;
        }
    }
    return false;
}

static bool has_listed_requests(const struct spec_load *load)
{
    return load->requests != NULL && load->access_count == 0;
}

uint32_t part_request_count(const struct spec_load *load)
{
    return has_listed_requests(load) ? load->request_count
           : load->requests != NULL  ? 0
                                     : ARRAY_COUNT(operations);
}

/* Entries without a name may have equal methods and paths. */
static bool is_ambiguous(const struct spec_load *load, const struct spec_http_request *request)
{
    for (const struct spec_http_request *other = load->requests; other < request; other++) {
        if (strcmp(other->method, request->method) == 0 &&
            strcmp(other->path, request->path) == 0) {
            return request->name == NULL;
        }
    }
    return false;
}

void part_request_name(const struct spec_load *load, uint32_t index, char name[PART_NAME_SIZE])
{
    ASSERT(index < part_request_count(load));
    if (!has_listed_requests(load)) {
        (void)snprintf(name, PART_NAME_SIZE, "%s/%s", load->name, operations[index]);
        return;
    }
    const struct spec_http_request *request = &load->requests[index];
    const bool has_name = request->name != NULL;
    struct text path;
    text_init(&path);
    secrets_add_masked(&path, has_name ? "" : request->path);
    const int length =
        snprintf(name, PART_NAME_SIZE, "%s/%s%s%s", load->name,
                 has_name ? request->name : request->method, has_name ? "" : " ", text_of(&path));
    const bool is_masked = strstr(text_of(&path), "***") != NULL; /* and so may equal another */
    text_release(&path);
    const size_t room = PART_NAME_SIZE - sizeof(" #4294967295");
    if ((size_t)length > room || is_masked || is_ambiguous(load, request)) {
        size_t end = (size_t)length < room ? (size_t)length : room;
        while (((unsigned char)name[end] & 0xc0) == 0x80) {
            end--; /* do not split a character */
        }
        (void)snprintf(name + end, PART_NAME_SIZE - end, " #%u", index + 1);
    }
}

static bool is_lower_limit(const struct threshold *limit)
{
    return limit->comparison == THRESHOLD_GREATER || limit->comparison == THRESHOLD_GREATER_EQUAL;
}

/* True for a threshold that holds only if requests fail. */
static bool demands_failures(const struct threshold *limit)
{
    const bool is_upper_limit =
        limit->comparison == THRESHOLD_LESS || limit->comparison == THRESHOLD_LESS_EQUAL;
    const bool rises_with_failures =
        limit->metric == THRESHOLD_FAILURES || limit->metric == THRESHOLD_OUTAGE ||
        limit->metric == THRESHOLD_SHARDS_OUT || limit->metric == THRESHOLD_GRAY;
    return limit->metric != THRESHOLD_RECOVERY &&
           (rises_with_failures ? is_lower_limit(limit) : is_upper_limit);
}

/* True if failed requests of the load can change the value that the threshold limits. */
static bool counts_failures(const struct run_spec *spec, const struct spec_threshold *threshold,
                            const struct spec_load *load)
{
    static const bool counts[THRESHOLD_METRIC_COUNT] = {
        [THRESHOLD_RECOVERY] = true,   [THRESHOLD_AVAILABILITY] = true,
        [THRESHOLD_SUCCESS] = true,    [THRESHOLD_FAILURES] = true,
        [THRESHOLD_GOODPUT] = true,    [THRESHOLD_USER_UPTIME] = true,
        [THRESHOLD_MCR] = true,        [THRESHOLD_YIELD] = true,
        [THRESHOLD_GRAY] = true,       [THRESHOLD_WORST_SHARD] = true,
        [THRESHOLD_SHARDS_OUT] = true, [THRESHOLD_OUTAGE] = true};
    const bool is_in_region =
        threshold->region == NULL ||
        (load->region > 0 && strcmp(spec->regions[load->region - 1].name, threshold->region) == 0);
    bool has_all = threshold->request == NULL || load->request_count > 0;
    for (uint32_t i = 0; threshold->request != NULL && i < load->request_count; i++) {
        has_all = has_all && spec_http_is_called(&load->requests[i], threshold->request);
    }
    return counts[threshold->limit.metric] && is_in_region && has_all && !threshold->is_elsewhere &&
           (threshold->hop.to == NULL || strcmp(threshold->hop.from, load->name) == 0);
}

bool part_measures_failures(const struct run_spec *spec, const struct spec_load *load,
                            bool is_hidden)
{
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        const bool is_own = threshold->scope != NULL || threshold->hop.to != NULL;
        const bool sees_all = threshold->status == NULL && (is_own || !is_hidden);
        if (counts_failures(spec, threshold, load) &&
            (sees_all || demands_failures(&threshold->limit))) {
            return true;
        }
    }
    return false;
}

bool part_has_threshold(const struct run_spec *spec, enum threshold_metric metric)
{
    bool has_any = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        has_any |= spec->thresholds[i].limit.metric == metric;
    }
    return has_any;
}

bool part_checks_recovery(const struct run_spec *spec)
{
    bool has_check = spec->metastability.is_asked;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        has_check = has_check || spec->checks[i].word == SPEC_EVENTUALLY;
    }
    return has_check;
}

/* The runs of an estimate are measurements. With measured CPU time, a longer run would take another
 * course. An outage test checks its clients itself, so only its replicas need a diagnosis. */
bool part_has_diagnosis(const struct run_spec *spec)
{
    if (spec->metastability.is_asked || spec->load_count == 0 || spec->fleet.is_asked ||
        spec_measures_cpu(spec)) {
        return false;
    }
    return (spec->fault_count > 0 && spec_examines_replicas(spec)) ||
           (spec->outage == NULL && (spec->mix != NULL || spec_has_temporary_trouble(spec)));
}

int64_t part_kept_millionths(const struct run_spec *spec)
{
    int64_t kept = UNITS_RATIO_ONE;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_EVENTUALLY) {
            kept = min_i64(kept, spec->checks[i].ratio_millionths);
        }
    }
    return kept;
}

/* The requests per second that the threshold counts in a lasting state. A closed load adds none,
 * because its rate is not known here. */
static double steady_rate(const struct run_spec *spec, const struct spec_threshold *threshold)
{
    int64_t rate_per_1000s = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (load_shape_is_held(spec, i) && counts_failures(spec, threshold, &spec->loads[i])) {
            rate_per_1000s += load_shape_of(spec, &spec->loads[i]).rate_per_1000s;
        }
    }
    return (double)rate_per_1000s / 1000;
}

/* The value of a threshold's metric in a lasting state. Below 0: the metric does not show it. */
static double lasting_value(const struct run_spec *spec, const struct spec_threshold *threshold,
                            double failed)
{
    const struct threshold *limit = &threshold->limit;
    if (limit->metric == THRESHOLD_GOODPUT) {
        const double rate = steady_rate(spec, threshold);
        return rate > 0 ? (1 - failed) * rate : -1;
    }
    if (limit->metric == THRESHOLD_FAILURES) {
        return threshold->status == NULL && limit->aggregation == THRESHOLD_RATE ? failed : -1;
    }
    return is_lower_limit(limit) ? 1 - failed : -1;
}

bool part_tolerates(const struct run_spec *spec, const struct spec_load *load,
                    enum part_outage state, int64_t value)
{
    const bool is_slow = state != PART_OUTAGE_LASTING;
    bool is_met = false;
    bool is_crossed = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        const struct threshold *limit = &threshold->limit;
        if (is_slow ? limit->metric != THRESHOLD_LATENCY || threshold->is_elsewhere
                    : !counts_failures(spec, threshold, load)) {
            continue;
        }
        if (limit->is_difference || limit->metric == THRESHOLD_RECOVERY ||
            (is_slow ? is_lower_limit(limit) : demands_failures(limit))) {
            return true; /* the scenario is about such a state */
        }
        const double own = is_slow
                               ? (double)value
                               : lasting_value(spec, threshold, (double)value / UNITS_RATIO_ONE);
        const bool holds = is_lower_limit(limit) ? own >= limit->value : own <= limit->value;
        is_met |= own >= 0 && holds;
        is_crossed |= own >= 0 && !holds && state != PART_OUTAGE_SLOW;
    }
    return is_met && !is_crossed;
}

bool part_may_tolerate(const struct run_spec *spec, const struct spec_threshold *threshold)
{
    struct run_spec alone = *spec;
    struct spec_threshold only = *threshold;
    bool may_tolerate = false;
    alone.thresholds = &only;
    alone.threshold_count = 1;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        may_tolerate |=
            part_tolerates(&alone, load, PART_OUTAGE_LASTING, VERDICT_MARGIN_MILLIONTHS) ||
            part_tolerates(&alone, load, PART_OUTAGE_SLOW, VERDICT_SLOW_NS);
    }
    return may_tolerate;
}
