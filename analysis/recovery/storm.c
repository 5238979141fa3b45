/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/recovery/storm.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/cause_note.h"

#include <inttypes.h>
#include <stdio.h>

#define RATE_PER_S_MIN  100 /* of failed attempts, for each calling node */
#define ATTEMPTS_MIN    1000
#define PER_REQUEST_MIN 10 /* a busy service may well try a few times for each request */

struct storm {
    int64_t attempts;
    int64_t duration_ns;
    int64_t from_ns;
    int64_t until_ns;
};

static struct storm measure(const struct run_spec *spec, const struct run_result *result,
                            uint32_t index)
{
    const struct result_hop *hop = vec_at(&result->hops, index);
    int64_t nodes = 1;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        nodes = strcmp(spec->groups[i].name, hop->caller) == 0 ? spec->groups[i].count : nodes;
    }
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
        struct result_note note = {.kind = NOTE_STORM, .count = (uint64_t)storm.attempts};
        result_copy_text(note.node, sizeof(note.node), hop->caller);
        (void)snprintf(note.subject, sizeof(note.subject), "%s:%" PRIu32, hop->callee, hop->port);
        (void)snprintf(note.text, sizeof(note.text),
                       "%s made %" PRId64 " failed attempts to connect to %s:%" PRIu32 ", %" PRId64
                       " per second",
                       hop->caller, storm.attempts, hop->callee, hop->port,
                       storm.attempts * NS_PER_S / storm.duration_ns);
        result_add_note(result, &note);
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
