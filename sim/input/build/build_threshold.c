/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads thresholds, and checks that they make sense in their scenario. The catalog defines the
 * metrics and their syntax. */
#include "sim/input/build/build.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/predicate.h"
#include "sim/spec/http.h"
#include "sim/spec/program.h"

#include <stdlib.h>
#include <string.h>

static void check_service(struct build *build, const struct yaml_node *metric,
                          const struct spec_threshold *threshold)
{
    const struct spec_fleet *fleet = &build->spec->fleet;
    const char *asked = threshold->estimate.service;
    const bool is_loss = strcmp(threshold->metric, "loss") == 0;
    const struct yaml_node *availability = view_node(build->root, "availability");
    if (asked == NULL || (availability != NULL && availability->is_bad)) {
        return;
    }
    if (fleet->placement.is_asked && (strcmp(threshold->metric, "failed-requests") == 0 ||
                                      strcmp(threshold->metric, "missed-objective") == 0)) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_MISSING_PREREQUISITE,
                   "%s: a placement has no requests: use the metric 'loss'", metric->text);
    }
    if (is_loss && fleet->is_asked && !fleet->placement.is_asked) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_MISSING_PREREQUISITE,
                   "%s: this metric needs availability.placement. For lost writes, use 'data-loss'",
                   metric->text);
    }
    const char **names = arena_alloc_array(build->arena, fleet->service_count + 1, sizeof(*names));
    for (uint32_t i = 0; i < fleet->service_count; i++) {
        names[i] = fleet->services[i].name;
        if (strcmp(names[i], asked) == 0) {
            return;
        }
    }
    if (fleet->is_asked) {
        const char *nearest = text_nearest(asked, names, fleet->service_count);
        diag_error(build->diag, metric->place, metric->width,
                   err_suggest(MISTAKE_UNKNOWN_SERVICE, nearest),
                   nearest != NULL ? "%s: %s '%s'; did you mean '%s'?"
                                   : "%s: %s '%s'; write for example '%s'",
                   metric->text,
                   fleet->placement.is_asked ? "no placement has the name"
                                             : "availability.services has no",
                   asked, nearest != NULL ? nearest : names[0]);
        return;
    }
    diag_error(build->diag, metric->place, metric->width, MISTAKE_UNKNOWN_SERVICE,
               is_loss ? "%s: there is no placement '%s'; define one with availability.placement"
                       : "%s: there is no fleet with a service '%s'; set the time to failure of "
                         "machines with availability.life",
               metric->text, asked);
}

/* Only the recovery test classifies runs as metastable. Without it, such a threshold always
 * holds. */
static void check_recovery_test(struct build *build, const struct yaml_node *metric,
                                const struct spec_threshold *threshold)
{
    if (!build->spec->metastability.is_asked && strcmp(threshold->metric, "metastable") == 0) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_MISSING_PREREQUISITE,
                   "%s: this metric needs the recovery test: add 'metastability'", metric->text);
    }
}

/* Reports a threshold that no value can violate. */
static void check_can_fail(struct build *build, const struct yaml_node *text,
                           const struct spec_threshold *threshold)
{
    if (threshold->limit.is_void) {
        diag_demand(build->diag, text->place, text->width, MISTAKE_CANNOT_FAIL,
                    "%s: '%s' cannot fail: every value satisfies it", threshold->metric,
                    text->text);
    }
}

/* Removes a tag such as "cell:" from "metric{cell:rate=9/s,name:x}", and also the braces if they
 * become empty. Returns the tag's value, or NULL if it is absent. */
static const char *take_tag(struct arena *arena, const char *tag, const char **metric)
{
    const char *open = strchr(*metric, '{');
    const char *at = open == NULL ? NULL : strstr(open, tag);
    const char *from = at == NULL ? NULL : at + strlen(tag);
    while (at != NULL && at[-1] == ' ') {
        at--;
    }
    if (at == NULL || (at[-1] != '{' && at[-1] != ',')) {
        return NULL;
    }
    size_t length = strcspn(at, ",}");
    from += strspn(from, " ");
    const char *value = arena_strndup(arena, from, (size_t)(at + length - from));
    const char *rest = at + length;
    bool is_first = at[-1] == '{';
    if (is_first && strcmp(rest, "}") == 0) {
        *metric = arena_strndup(arena, *metric, (size_t)(open - *metric));
    } else {
        size_t before = (size_t)(at - *metric) - (is_first ? 0 : 1);
        *metric = arena_printf(arena, "%.*s%s", (int)before, *metric,
                               rest + (is_first && *rest == ',' ? 1 : 0));
    }
    return value;
}

/* Reports an invalid comparison of cells. The catalog checks whether the metric supports it. */
static void check_than(struct build *build, const struct yaml_node *metric,
                       const struct spec_threshold *threshold)
{
    const char *why = NULL;
    if (threshold->than == NULL) {
        return;
    }
    if (threshold->cell == NULL || threshold->cell[0] == '\0' || threshold->than[0] == '\0') {
        why = "'than:' compares two cells: write '{cell:TEXT,than:TEXT}' for the first minus the "
              "second";
    } else if (threshold->estimate.is_ratio) {
        why = "'than:' (difference from another cell) and 'against:' (ratio to the exact model) "
              "cannot be combined";
    } else if (threshold->estimate.service == NULL && build->spec->fleet.is_asked) {
        why =
            "an availability estimate has no runs to compare: write 'unavailability{service:...}'";
    } else if (threshold->estimate.service == NULL && build->spec->metastability.is_asked) {
        why = "runs of the recovery test cannot be compared: use 'than:' only without "
              "'metastability'";
    }
    if (why != NULL) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_INVALID_COMPARISON, "%s: %s",
                   metric->text, why);
    }
}

/* The tag `region` needs a metric of operations, and a region that has clients. */
static void check_region(struct build *build, const struct yaml_node *metric,
                         const struct spec_threshold *threshold)
{
    static const uint32_t told = 1u << THRESHOLD_LATENCY | 1u << THRESHOLD_RECOVERY |
                                 1u << THRESHOLD_AVAILABILITY | 1u << THRESHOLD_SUCCESS |
                                 1u << THRESHOLD_FAILURES | 1u << THRESHOLD_GOODPUT |
                                 1u << THRESHOLD_AMPLIFICATION;
    const struct run_spec *spec = build->spec;
    if (threshold->region == NULL) {
        return;
    }
    if ((told >> threshold->limit.metric & 1) == 0 || threshold->than != NULL ||
        threshold->status != NULL) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_INVALID_CONDITION,
                   "%s: 'region:' applies only to latency, recovery, availability, success, "
                   "failures, goodput and amplification",
                   metric->text);
    } else if (!build_has_clients(spec, build_region_bit(spec, threshold->region))) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_UNKNOWN_REGION,
                   "%s: no load is in the region '%s' ('load.NAME.region')", metric->text,
                   threshold->region);
    }
}

static bool sends(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        for (uint32_t k = 0; k < load->request_count && !spec_is_detector(spec, i); k++) {
            if (spec_http_is_called(&load->requests[k], name)) {
                return true;
            }
        }
    }
    return false;
}

/* The regions, and the different requests of the thresholds so far and of this one. */
static uint32_t count_scopes(const struct run_spec *spec, const char *request)
{
    uint32_t count = spec->region_count + 1;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        count += spec_threshold_adds_request(spec->thresholds, i) &&
                 strcmp(spec->thresholds[i].request, request) != 0;
    }
    return count;
}

static void check_request(struct build *build, const struct yaml_node *metric,
                          const struct spec_threshold *threshold)
{
    static const uint32_t measured = 1U << THRESHOLD_LATENCY | 1U << THRESHOLD_SUCCESS |
                                     1U << THRESHOLD_FAILURES | 1U << THRESHOLD_GOODPUT;
    const char *why = NULL;
    if (threshold->request == NULL) {
        return;
    }
    if ((measured >> threshold->limit.metric & 1) == 0 || threshold->than != NULL ||
        threshold->status != NULL || threshold->region != NULL || threshold->hop.to != NULL) {
        why = "'request:' applies only to latency, success, failures and goodput, and combines "
              "only with 'cell:'";
    } else if (!sends(build->spec, threshold->request)) {
        why = "no entry of a load's 'requests' has this 'name' or tag: add it there";
    } else if (strlen(threshold->scope) >= THRESHOLD_SCOPE_SIZE) {
        why = "the name of the request is too long: shorten it";
    } else if (count_scopes(build->spec, threshold->request) > THRESHOLD_SCOPES_MAX) {
        why = "the thresholds name too many requests: let some share a tag";
    }
    if (why != NULL) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_INVALID_TAG, "%s: %s",
                   metric->text, why);
    }
}

/* Removes the tags of a hop from a metric that accepts them. An invalid port becomes UINT32_MAX. */
static struct spec_hop_tags take_hop(struct arena *arena, const char **metric)
{
    static const char *const heads[] = {"requests{", "connections{", "abandoned{",    "in-flight{",
                                        "latency{",  "failures{",    "amplification{"};
    struct spec_hop_tags hop = {0};
    for (uint32_t i = 0; i < ARRAY_COUNT(heads); i++) {
        if (strncmp(*metric, heads[i], strlen(heads[i])) != 0) {
            continue;
        }
        hop.from = take_tag(arena, "from:", metric);
        hop.to = take_tag(arena, "to:", metric);
        const char *port = take_tag(arena, "port:", metric);
        if (port != NULL) {
            char *end = NULL;
            const unsigned long number = strtoul(port, &end, 10);
            const bool is_port = *end == '\0' && number >= 1 && number <= UINT16_MAX;
            hop.port = is_port ? (uint32_t)number : UINT32_MAX;
        }
    }
    return hop;
}

/* Is it the name of a group of real programs, or the common name of its copies? */
static bool is_program(const struct run_spec *spec, const char *name)
{
    const size_t length = strlen(name);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const char *group = spec->groups[i].name;
        if (spec_runs_programs(&spec->groups[i]) && strncmp(group, name, length) == 0 &&
            group[length + strspn(group + length, "-0123456789")] == '\0') {
            return true;
        }
    }
    return false;
}

static bool is_load(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (strcmp(spec->loads[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Why a threshold cannot apply to its hop, or NULL. */
static const char *hop_obstacle(const struct run_spec *spec, const struct spec_threshold *threshold)
{
    const struct spec_hop_tags *hop = &threshold->hop;
    const struct threshold *limit = &threshold->limit;
    if (hop->from == NULL || hop->to == NULL) {
        return "a hop needs both of its ends: write '{from:CALLER,to:GROUP}'";
    }
    if (hop->port == UINT32_MAX) {
        return "'port:' must be a number from 1 to 65535";
    }
    if (threshold->region != NULL || threshold->status != NULL) {
        return "a hop cannot be combined with 'region:' or 'status:'";
    }
    if (limit->metric == THRESHOLD_LATENCY && limit->aggregation != THRESHOLD_AVG &&
        limit->aggregation != THRESHOLD_MED && limit->percentile_milli != 99000) {
        return "the latency of a hop has only avg, med and p(99)";
    }
    if (limit->metric == THRESHOLD_AMPLIFICATION && is_load(spec, hop->from)) {
        return "a load receives no requests: write 'amplification' without tags for its retries";
    }
    return NULL;
}

static void check_hop(struct build *build, const struct yaml_node *metric,
                      const struct spec_threshold *threshold)
{
    static const uint32_t needs_hop = 1U << THRESHOLD_REQUESTS | 1U << THRESHOLD_CONNECTIONS |
                                      1U << THRESHOLD_ABANDONED | 1U << THRESHOLD_IN_FLIGHT;
    const struct spec_hop_tags *hop = &threshold->hop;
    if (hop->from == NULL && hop->to == NULL && hop->port == 0 &&
        (needs_hop >> threshold->limit.metric & 1) == 0) {
        return;
    }
    const char *why = hop_obstacle(build->spec, threshold);
    if (why != NULL) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_INVALID_TAG, "%s: %s",
                   metric->text, why);
    } else if (!is_program(build->spec, hop->to)) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_UNKNOWN_GROUP,
                   "%s: '%s' is not a group of real programs ('model: process')", metric->text,
                   hop->to);
    } else if (!is_program(build->spec, hop->from) && !is_load(build->spec, hop->from)) {
        diag_error(build->diag, metric->place, metric->width, MISTAKE_UNKNOWN_GROUP,
                   "%s: '%s' is neither a load nor a group of real programs", metric->text,
                   hop->from);
    }
}

static bool covers(const char *tag, const char *other)
{
    return tag == NULL || (other != NULL && strcmp(tag, other) == 0);
}

static bool is_default(struct view client, const char *key, int64_t value_ns)
{
    const struct schema_key *described = schema_key_of(client.object, key);
    int64_t default_ns = 0;
    return schema_read(described, described->initial, &default_ns, NULL) && value_ns == default_ns;
}

/* True if one of squall's defaults can end a request within that time. A stored scenario spells out
 * all defaults, so only their values identify them. */
static bool has_default_wait(const struct build *build, double within_ns)
{
    const struct view view = view_at(build->root, "client");
    bool has_any = false;
    for (uint32_t i = 0; i < build->spec->load_count; i++) {
        const struct spec_client *client = &build->spec->loads[i].client;
        has_any |= (!build->sweeps_timeout && is_default(view, "timeout", client->timeout_ns)) ||
                   (is_default(view, "deadline", client->deadline_ns) &&
                    (double)client->deadline_ns < within_ns);
    }
    return has_any;
}

/* A threshold on the failures with one status counts them whatever their latency. A timeout that
 * the user has chosen is part of the system, so it excuses no failure. */
static void set_allowed_latency(const struct build *build, struct spec_threshold *threshold)
{
    const struct run_spec *spec = build->spec;
    for (uint32_t i = 0; i < spec->threshold_count && threshold->status == NULL; i++) {
        const struct spec_threshold *other = &spec->thresholds[i];
        const struct threshold *limit = &other->limit;
        if (limit->metric == THRESHOLD_LATENCY && other->hop.to == NULL &&
            (limit->comparison == THRESHOLD_LESS || limit->comparison == THRESHOLD_LESS_EQUAL) &&
            covers(other->cell, threshold->cell) && covers(other->scope, threshold->scope) &&
            limit->value > threshold->limit.latency_ns_allowed &&
            has_default_wait(build, limit->value)) {
            threshold->limit.latency_ns_allowed = limit->value;
        }
    }
}

void build_thresholds(struct build *build)
{
    struct run_spec *spec = build->spec;
    const struct yaml_node *map = view_node(build->root, "thresholds");
    const struct catalog *catalog = build->catalog;
    uint32_t total = 0;
    for (uint32_t index = 0; map != NULL && index < map->count; index++) {
        total += map->items[index]->count;
    }
    ASSERT(total == 0 || catalog->read_threshold != NULL);
    spec->thresholds = arena_alloc_array(build->arena, total + 1, sizeof(*spec->thresholds));
    for (uint32_t index = 0; map != NULL && index < map->count; index++) {
        const char *metric = map->keys[index]->text;
        const char *cell = take_tag(build->arena, "cell:", &metric);
        const char *shown = metric;
        const char *than = take_tag(build->arena, "than:", &metric);
        const char *region = take_tag(build->arena, "region:", &metric);
        const char *request = take_tag(build->arena, "request:", &metric);
        const char *scope =
            request != NULL ? arena_printf(build->arena, "request:%s", request) : region;
        const struct spec_hop_tags hop = take_hop(build->arena, &metric);
        if (map->items[index]->count == 0) {
            diag_demand(build->diag, map->keys[index]->place, map->keys[index]->width,
                        MISTAKE_CANNOT_FAIL, "'%s' has no limit, so it cannot fail", metric);
        }
        for (uint32_t at = 0; at < map->items[index]->count; at++) {
            const struct yaml_node *text = map->items[index]->items[at];
            struct err err = {0};
            struct spec_threshold threshold = {.text = shown,
                                               .expression = text->text,
                                               .place = text->place,
                                               .cell = cell,
                                               .than = than,
                                               .hop = hop,
                                               .region = region,
                                               .request = request,
                                               .scope = scope};
            if (!predicate_metric(build->arena, metric, &threshold, &err)) {
                const struct yaml_node *key = map->keys[index];
                diag_error(build->diag, key->place, key->width,
                           err_kind_or(&err, MISTAKE_INVALID_CONDITION), "%s", err.text);
            } else if (!catalog->read_threshold(&threshold, &err)) {
                diag_error(build->diag, text->place, text->width,
                           err_kind_or(&err, MISTAKE_INVALID_CONDITION), "%s: %s", metric,
                           err.text);
            } else {
                check_service(build, map->keys[index], &threshold);
                check_than(build, map->keys[index], &threshold);
                check_region(build, map->keys[index], &threshold);
                check_request(build, map->keys[index], &threshold);
                check_hop(build, map->keys[index], &threshold);
                check_recovery_test(build, map->keys[index], &threshold);
                check_can_fail(build, text, &threshold);
                build_check_shown(build, map->keys[index],
                                  threshold.limit.metric == THRESHOLD_COUNTER ? SQ_NAME_COUNTER
                                                                              : SQ_NAME_GAUGE,
                                  threshold.gauge.name);
            }
            spec->thresholds[spec->threshold_count++] = threshold;
        }
    }
    ASSERT(spec->threshold_count == total);
    for (uint32_t i = 0; i < total; i++) {
        set_allowed_latency(build, &spec->thresholds[i]);
    }
}
