/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A service causes a connection storm if it tries to connect again and again, without a pause.
 *
 * 1. Take the time windows in which it had over 100 failed attempts per second and node, to one
 *    port of another service.
 * 2. They are a storm if they hold at least 1,000 attempts, and at least 10 for each request
 *    that the service itself received meanwhile.
 *
 * Example: db is down for 5 s, and api tries to connect 6,000 times. That is a storm if api
 * received 5 requests in that time. It is none if api received 3,000. */
#include "analysis/recovery/storm.h"

#include "analysis/recovery/failure_cause.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/cause_note.h"

#define RATE_PER_S_MIN  100 /* of failed attempts, for each calling node */
#define ATTEMPTS_MIN    1000
#define PER_REQUEST_MIN 10 /* a busy service may well try a few times for each request */

struct storm {
    int64_t attempts;
    int64_t duration_ns;
    int64_t from_ns;
    int64_t until_ns;
};

static uint32_t caller_of(const struct run_spec *spec, const struct result_hop *hop)
{
    uint32_t group = 0;
    while (strncmp(spec->groups[group].name, hop->caller, sizeof(hop->caller) - 1) != 0) {
        group++;
        ASSERT(group < spec->group_count);
    }
    return group;
}

static struct storm measure(const struct run_spec *spec, const struct run_result *result,
                            uint32_t index)
{
    const int64_t nodes = spec->groups[caller_of(spec, vec_at(&result->hops, index))].count;
    struct storm storm = {.from_ns = INT64_MAX};
    for (uint32_t i = 0; i < result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&result->hop_windows, i);
        const int64_t failed = window->counts.failed_connections;
        if (window->hop == index &&
            failed > nodes * window->duration_ns / (NS_PER_S / RATE_PER_S_MIN)) {
            storm.attempts += failed;
            storm.duration_ns += window->duration_ns;
            storm.from_ns = min_i64(storm.from_ns, window->t_ns);
            storm.until_ns = window->t_ns + window->duration_ns;
        }
    }
    return storm;
}

static int64_t requests_to(const struct run_result *result, const char *group, struct storm storm)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&result->hop_windows, i);
        const struct result_hop *hop = vec_at(&result->hops, window->hop);
        if (window->t_ns >= storm.from_ns && window->t_ns < storm.until_ns &&
            strcmp(hop->callee, group) == 0 && (hop->is_load || strcmp(hop->caller, group) != 0)) {
            count += max_i64(window->counts.requests, window->counts.connections);
        }
    }
    return count;
}

void storm_add_notes(const struct run_spec *spec, struct run_result *result)
{
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        if (hop->is_load || hop->counts.failed_connections < ATTEMPTS_MIN) {
            continue;
        }
        const struct storm storm = measure(spec, result, i);
        if (storm.attempts < ATTEMPTS_MIN || storm.duration_ns == 0 ||
            storm.attempts < PER_REQUEST_MIN * requests_to(result, hop->caller, storm)) {
            continue;
        }
        const struct failure_cause cause = {.form = FORM_STORM,
                                            .group = caller_of(spec, hop),
                                            .node = SQ_NODE_NONE,
                                            .time_ns = storm.from_ns,
                                            .duration_ns = storm.duration_ns,
                                            .peer = hop->callee,
                                            .port = hop->port,
                                            .attempts = storm.attempts};
        failure_cause_add(spec, &cause, result);
    }
}

const struct result_note *storm_largest(const struct run_result *result)
{
    const struct result_note *largest = NULL;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        if (note->kind == NOTE_STORM && (largest == NULL || note->count > largest->count)) {
            largest = note;
        }
    }
    return largest;
}
