/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks when a node is down because of a crash that the scenario accepts in `knownDefects`. A
 * check that demands progress is undecided, and does not fail, if it finds none during that time.
 * The time lasts from the node's first such crash until its restart after the last one, so a crash
 * loop is one outage.
 *
 * Example: a server exits at 12 s with the known "torn record", and stays down. No update succeeds
 * until the load ends at 30 s, and `stays-writable` is undecided. If the server had started again
 * at 13 s, and had then refused all updates, that check would fail. */
#include "analysis/run/known_crashes.h"

#include "sim/base/order.h"

void known_crashes_begin(struct known_crashes *crashes, const struct run_spec *spec)
{
    crashes->node_count = spec->known_count > 0 ? spec->node_count : 0;
    for (sq_node node = 0; node < crashes->node_count; node++) {
        crashes->nodes[node] = (struct known_crash){.violated = -1, .from = INT64_MAX};
    }
}

void known_crashes_on_violation(struct known_crashes *crashes, const struct check_place *place)
{
    if (place->node < crashes->node_count) {
        crashes->nodes[place->node].violated = place->time;
    }
}

void known_crashes_on_life(struct known_crashes *crashes, const struct sq_life_event *life)
{
    if (life->node >= crashes->node_count) {
        return;
    }
    struct known_crash *crash = &crashes->nodes[life->node];
    const bool has_ended = life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_EXIT;
    if (has_ended && life->time == crash->violated) {
        crash->from = min_i64(crash->from, life->time);
        crash->until = INT64_MAX;
    } else if (life->what == SQ_LIFE_BOOT && crash->until == INT64_MAX) {
        crash->until = life->time;
    }
}

sq_node known_crashes_find(const struct known_crashes *crashes, sq_time time)
{
    for (sq_node node = 0; node < crashes->node_count; node++) {
        if (crashes->nodes[node].from <= time && time <= crashes->nodes[node].until) {
            return node;
        }
    }
    return SQ_NODE_NONE;
}
