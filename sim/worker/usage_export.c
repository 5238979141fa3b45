/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Totals become metrics, and time series become gauges. Both follow those of the model, so they
 * never displace them when a result is full. */
#include "sim/worker/usage_export.h"

#include "analysis/run/usage_names.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program_memory.h"
#include "sim/host/traffic/traffic.h"
#include "sim/host/usage.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"

#include <stdio.h>
#include <string.h>

#define STARVED_NS_MIN (100 * NS_PER_MS)
#define ZOMBIES_MIN    5 /* a start script may leave a few behind once */
#define SUBJECT_SIZE   160
#define BUSY           (USAGE_FULL / 2)

static const char *const resource_names[USAGE_RESOURCE_COUNT] = {"CPU", "busiest-thread", "disk",
                                                                 "workers", "CPU-quota"};

static void add_metric(struct run_result *result, const char *prefix, const char *subject,
                       double value)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), "%s%s", prefix, subject);
    result_add_metric(result, name, value);
}

/* Returns false if the result keeps no series, has no room, or already has this gauge. */
static bool add_gauge(const struct usage *usage, const char *name, const char *subject,
                      struct run_result *result)
{
    if (result->windows.count == 0 || result->gauges.count == RESULT_GAUGES_MAX) {
        return false;
    }
    struct result_gauge gauge = {.window_ns = usage->window_ns};
    result_copy_text(gauge.name, sizeof(gauge.name), name);
    result_copy_text(gauge.node, sizeof(gauge.node), subject);
    for (uint32_t i = 0; i < result->gauges.count; i++) {
        const struct result_gauge *other = vec_at(&result->gauges, i);
        if (strcmp(other->name, gauge.name) == 0 && strcmp(other->node, gauge.node) == 0) {
            return false;
        }
    }
    vec_append(&result->gauges, &gauge);
    return true;
}

/* Adds a window to the latest gauge. */
static void add_window(const struct usage *usage, uint32_t window, struct run_result *result,
                       int64_t value)
{
    const int64_t t_ns = usage->start_ns + (window * usage->window_ns);
    const struct result_gauge_window row = {
        result->gauges.count - 1, t_ns, 1, value, value, value, value, t_ns};
    if (result->gauge_windows.count < RESULT_GAUGE_WINDOWS_MAX) {
        vec_append(&result->gauge_windows, &row);
    }
}

static void add_group(const struct usage *usage, const struct usage_group *group,
                      enum usage_resource resource, struct run_result *result)
{
    struct usage_summary summary;
    char subject[SUBJECT_SIZE];
    const bool is_used = usage_summarize(usage, group, resource, &summary);
    if (!is_used) {
        return;
    }
    (void)snprintf(subject, sizeof(subject), "%s %s", group->name, resource_names[resource]);
    add_metric(result, USAGE_MEAN, subject, (double)summary.mean / USAGE_FULL);
    add_metric(result, USAGE_BUSIEST, subject, (double)summary.busiest / USAGE_FULL);
    add_metric(result, USAGE_PEAK, subject, (double)summary.peak / USAGE_FULL);
    if (add_gauge(usage, USAGE_GAUGE_UTILIZATION, subject, result)) {
        for (uint32_t i = 0; i < usage_full_windows(usage); i++) {
            add_window(usage, i, result, group->busiest[resource][i] / (USAGE_FULL / 1000));
        }
    }
}

static void add_memory(const struct world *world, const struct usage_group *group,
                       struct run_result *result)
{
    uint64_t peak_bytes = 0;
    uint32_t zombies = 0;
    for (sq_node node = group->first; node < group->first + group->count; node++) {
        const uint64_t bytes = operator_memory_peak(world, node);
        peak_bytes = bytes > peak_bytes ? bytes : peak_bytes;
        if (bytes > 0) {
            zombies = max_u32(zombies, operator_memory(&world->nodes[node])->zombies);
        }
    }
    if (zombies >= ZOMBIES_MIN) {
        add_metric(result, USAGE_ZOMBIES, group->name, zombies);
    }
    if (peak_bytes > 0) {
        add_metric(result, USAGE_MEMORY, group->name, (double)peak_bytes);
    }
}

static void add_tier(const struct usage *usage, const struct usage_tier *tier,
                     struct run_result *result)
{
    const uint32_t first = usage_first_measured(usage);
    char subject[SUBJECT_SIZE];
    if (usage->sample_count <= first + 1) {
        return;
    }
    const uint32_t last = usage->sample_count - 1;
    (void)snprintf(subject, sizeof(subject), "%s -> %s", tier->caller, tier->callee);
    add_metric(result, USAGE_REQUESTS, subject,
               (double)(tier->requests[last] - tier->requests[first]));
    add_metric(result, USAGE_ATTEMPTS, subject,
               (double)(tier->attempts[last] - tier->attempts[first]));
    if (!add_gauge(usage, USAGE_GAUGE_ATTEMPTS, subject, result)) {
        return;
    }
    for (uint32_t i = first; i < usage_full_windows(usage); i++) {
        const uint64_t requests = tier->requests[i + 1] - tier->requests[i];
        const uint64_t attempts = tier->attempts[i + 1] - tier->attempts[i];
        if (requests > 0) {
            add_window(usage, i, result, (int64_t)(attempts * 1000 / requests));
        }
    }
}

static void add_hop(const struct world *world, const struct traffic_hop *hop,
                    struct run_result *result)
{
    const struct usage *usage = world->usage;
    const struct run_spec *spec = world->spec;
    struct result_hop row = {.is_load = hop->is_load,
                             .port = hop->port,
                             .duration_ns = usage->sampled_ns - usage->warmup_ns,
                             .counts = hop->total};
    result_copy_text(row.caller, sizeof(row.caller),
                     hop->is_load ? spec->loads[hop->caller].name : spec->groups[hop->caller].name);
    result_copy_text(row.callee, sizeof(row.callee), spec->groups[hop->callee].name);
    result_copy_text(row.protocol, sizeof(row.protocol), hop->protocol);
    for (uint32_t i = 0; i + 1 < usage->sample_count; i++) {
        const int64_t t_ns = usage->start_ns + (i * usage->window_ns);
        const int64_t left_ns = usage->sampled_ns - t_ns;
        const struct result_hop_window window = {
            result->hops.count, t_ns, left_ns < usage->window_ns ? left_ns : usage->window_ns,
            hop->windows[i]};
        vec_append(&result->hop_windows, &window);
    }
    vec_append(&result->hops, &row);
}

/* The requests to the group that left the in-flight ones in a window. Traffic within a group, and
 * traffic that could not be parsed, has none. */
static int64_t finished_in(const struct world *world, const struct usage_group *group,
                           const struct traffic_hop *hop, uint32_t window)
{
    const struct traffic_counts *counts = &hop->windows[window];
    const int64_t before = window > 0 ? hop->windows[window - 1].in_flight : 0;
    if (world->spec->groups[hop->callee].first - group->first >= group->count ||
        (!hop->is_load && hop->caller == hop->callee) || counts->requests == TRAFFIC_UNKNOWN ||
        before == TRAFFIC_UNKNOWN) {
        return 0;
    }
    return counts->requests + before - counts->in_flight;
}

static void add_cpu_per_request(const struct world *world, const struct usage_group *group,
                                const struct traffic_hop *const *hops, uint32_t hop_count,
                                struct run_result *result)
{
    const struct usage *usage = world->usage;
    bool has_gauge = false;
    uint64_t ns = 0;
    for (uint32_t i = 0; i < usage_full_windows(usage); i++) {
        int64_t finished = 0;
        for (uint32_t k = 0; k < hop_count; k++) {
            finished += finished_in(world, group, hops[k], i);
        }
        ns += group->cpu_ns[i];
        if (finished <= 0) {
            continue;
        }
        if (!has_gauge && !add_gauge(usage, USAGE_GAUGE_CPU, group->name, result)) {
            return;
        }
        has_gauge = true;
        add_window(usage, i, result, (int64_t)ns / finished);
        ns = 0;
    }
}

/* A request ends after its wait, so the previous window counts too. The result has its hops. */
static void add_coincidence(const struct usage *usage, const struct usage_group *group,
                            enum usage_resource resource, struct run_result *result)
{
    const uint32_t *shares = group->busiest[resource];
    struct usage_summary summary;
    char subject[SUBJECT_SIZE];
    int64_t failures = 0;
    int64_t busy_failures = 0;
    int64_t latency_ns_max = 0;
    bool is_busy_at_slowest = false;
    if (!usage_summarize(usage, group, resource, &summary) || summary.peak < BUSY) {
        return;
    }
    for (uint32_t i = 0; i < result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&result->hop_windows, i);
        const struct result_hop *hop = vec_at(&result->hops, window->hop);
        const int64_t at = (window->t_ns - usage->start_ns) / usage->window_ns;
        if (!hop->is_load || window->t_ns < usage->warmup_ns) {
            continue;
        }
        const bool is_busy = shares[at] >= BUSY || (at > 0 && shares[at - 1] >= BUSY);
        const int64_t count = max_i64(window->counts.failures, window->counts.failed_connections);
        failures += count;
        busy_failures += is_busy ? count : 0;
        if (window->counts.latency_ns_p99 > latency_ns_max) {
            latency_ns_max = window->counts.latency_ns_p99;
            is_busy_at_slowest = is_busy;
        }
    }
    (void)snprintf(subject, sizeof(subject), "%s %s", group->name, resource_names[resource]);
    if (failures > 0) {
        add_metric(result, USAGE_AT_FAILURES, subject, (double)busy_failures / (double)failures);
    }
    if (latency_ns_max > 0) {
        add_metric(result, USAGE_AT_SLOWEST, subject, is_busy_at_slowest);
    }
}

/* The messages that found a host's queue full. The answer of a recovery test mentions them. */
static void add_overflows(const struct world *world, struct run_result *result)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        count += world->nodes[i].dropped;
    }
    if (count > 0 && world->spec->metastability.is_asked) {
        add_metric(result, "host.overflows ", "all", (double)count);
    }
}

/* A plugin cannot see or reject the requests that wait for a core in its host's queue. */
static void add_starvation(const struct world *world, struct run_result *result)
{
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (node->starved_ns > longest_ns && node->group->model_name != NULL &&
            spec_is_plugin(node->group->model_name)) {
            longest_ns = node->starved_ns;
        }
    }
    if (longest_ns >= STARVED_NS_MIN) {
        add_metric(result, "host.starved_ns ", "all", (double)longest_ns);
    }
}

void usage_export(const struct world *world, struct run_result *result)
{
    const struct usage *usage = world->usage;
    for (uint32_t i = 0; i < world->spec->load_count; i++) {
        const struct spec_load *load = &world->spec->loads[i];
        if (load->utilization > 0) {
            ASSERT(load->capacity_per_1000s > 0);
            add_metric(result, USAGE_CAPACITY, load->name, (double)load->capacity_per_1000s / 1000);
            add_metric(result, USAGE_RATE, load->name, (double)load->rate_per_1000s / 1000);
        }
    }
    for (uint32_t i = 0; i < usage->group_count; i++) {
        for (uint32_t k = 0; k < USAGE_RESOURCE_COUNT; k++) {
            add_group(usage, &usage->groups[i], (enum usage_resource)k, result);
        }
        add_memory(world, &usage->groups[i], result);
    }
    for (uint32_t i = 0; i < usage->tier_count; i++) {
        add_tier(usage, &usage->tiers[i], result);
    }
    add_overflows(world, result);
    add_starvation(world, result);
    const struct traffic_hop *hops[TRAFFIC_HOPS_MAX];
    const uint32_t hop_count = traffic_finish(world, hops);
    for (uint32_t i = 0; i < hop_count; i++) {
        add_hop(world, hops[i], result);
    }
    for (uint32_t i = 0; i < usage->group_count; i++) {
        const struct usage_group *group = &usage->groups[i];
        for (uint32_t k = 0; k < USAGE_RESOURCE_COUNT; k++) {
            add_coincidence(usage, group, (enum usage_resource)k, result);
        }
        if (spec_has_cpu_costs(spec_program_of(world->nodes[group->first].group))) {
            add_cpu_per_request(world, group, hops, hop_count, result);
        }
    }
}
