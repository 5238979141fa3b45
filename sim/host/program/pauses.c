/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/pauses.h"

#include "sim/host/node.h"

static int64_t pace = PAUSES_PACE_ONE;

void pauses_set_pace(int64_t factor)
{
    ASSERT(factor > 0);
    pace = factor;
}

int64_t pauses_standard_ns(int64_t host_ns)
{
    return (int64_t)((__int128)host_ns * pace / PAUSES_PACE_ONE);
}

struct pause_log *pauses_log(struct world *world)
{
    if (world->pauses == NULL) {
        world->pauses = arena_alloc(&world->arena, sizeof(*world->pauses));
    }
    return world->pauses;
}

enum pauses_control pauses_control_of(struct sq_env *env)
{
    const struct pause_log *log = node_of(env)->world->pauses;
    return log != NULL ? log->control : PAUSES_NO_CONTROL;
}

void pauses_on_pause_points(struct sq_env *env)
{
    pauses_log(node_of(env)->world)->has_pause_points = true;
}

void pauses_on_coverage(struct sq_env *env)
{
    pauses_log(node_of(env)->world)->has_coverage = true;
}

struct pause *pauses_add(struct sq_env *env)
{
    struct world *world = node_of(env)->world;
    struct pause_log *log = pauses_log(world);
    const uint32_t count = log->latest != NULL ? log->latest->number : 0;
    if (count == PAUSES_LOGGED_MAX) {
        return NULL;
    }
    struct pause *pause = arena_alloc(&world->arena, sizeof(*pause));
    *pause = (struct pause){.earlier = log->latest,
                            .number = count + 1,
                            .node = env->self,
                            .time_ns = world_now(world),
                            .event = world_event(world)};
    log->latest = pause;
    return pause;
}

void pauses_end(struct sq_env *env, struct pause *pause)
{
    pause->has_ended = true;
    pause->length_ns = world_now(node_of(env)->world) - pause->time_ns;
}

bool pauses_is_named(struct sq_env *env, const struct pause *pause)
{
    const struct pause_log *log = pauses_log(node_of(env)->world);
    bool is_named = false;
    for (uint32_t i = 0; i < PAUSES_NAMED; i++) {
        is_named = is_named || log->named[i] == pause->number;
    }
    return is_named;
}

const struct pause *pauses_find(struct world *world, uint64_t number)
{
    const struct pause *pause = pauses_log(world)->latest;
    while (pause != NULL && pause->number != number) {
        pause = pause->earlier;
    }
    return pause;
}

struct pause *pauses_find_open(struct sq_env *env, int32_t tid)
{
    struct pause *pause = pauses_log(node_of(env)->world)->latest;
    if (pause != NULL && pause->number == PAUSES_LOGGED_MAX) {
        return NULL; /* the search for each pause that is not logged would be long */
    }
    while (pause != NULL && (pause->node != env->self || pause->thread.tid != tid)) {
        pause = pause->earlier;
    }
    return pause != NULL && !pause->has_ended ? pause : NULL;
}
