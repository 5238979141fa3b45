/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the nodes of a group that have each state, so the cost of a change does not depend on the
 * group's size. The group has converged when the count of the changed node's state equals the
 * number of nodes. */
#include "analysis/measure/agreement.h"

#include "analysis/measure/measure.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

struct agreement {
    struct map content;  /* node -> content and group as one number; those that have said it */
    struct map holders;  /* that number -> nodes */
    struct map present;  /* group -> nodes that have said it */
    struct map parted;   /* group -> since when they do not hold the same */
    sq_time last_repair; /* end of a fault */
};

static void init(void *state)
{
    struct agreement *agreement = state;
    map_init(&agreement->content);
    map_init(&agreement->holders);
    map_init(&agreement->present);
    map_init(&agreement->parted);
}

static void release(void *state)
{
    struct agreement *agreement = state;
    map_release(&agreement->content);
    map_release(&agreement->holders);
    map_release(&agreement->present);
    map_release(&agreement->parted);
}

static bool begin(struct measure *measure)
{
    struct agreement *agreement = measure->state;
    map_clear(&agreement->content);
    map_clear(&agreement->holders);
    map_clear(&agreement->present);
    map_clear(&agreement->parted);
    agreement->last_repair = 0;
    return measure_is_asked(measure->run->spec, NULL, AGREEMENT_TIME);
}

/* One more, or one less; returns how many there are. */
static uint64_t count(struct map *map, uint64_t key, bool is_more)
{
    const uint64_t *found = map_find(map, key);
    const uint64_t now = (found == NULL ? 0 : *found) + (is_more ? 1 : UINT64_MAX);
    if (now == 0) {
        (void)map_remove(map, key);
    } else {
        map_put(map, key, now);
    }
    return now;
}

static void forget(struct agreement *agreement, sq_node node, uint32_t group)
{
    const uint64_t *content = map_find(&agreement->content, node);
    if (content != NULL) {
        (void)count(&agreement->holders, *content, false);
        (void)count(&agreement->present, group, false);
        (void)map_remove(&agreement->content, node);
    }
}

static void on_seen(struct measure *measure, const struct sq_seen *seen)
{
    struct agreement *agreement = measure->state;
    const uint32_t group = measure->run->nodes[seen->node].group;
    const uint64_t content = hash_mix(group, seen->b);
    forget(agreement, seen->node, group);
    map_put(&agreement->content, seen->node, content);
    const uint64_t same = count(&agreement->holders, content, true);
    const bool is_agreed = same == count(&agreement->present, group, true);
    const uint64_t *parted = map_find(&agreement->parted, group);
    if (!is_agreed && parted == NULL) {
        map_put(&agreement->parted, group, (uint64_t)seen->time);
    } else if (is_agreed && parted != NULL) {
        const sq_time since =
            (sq_time)*parted > agreement->last_repair ? (sq_time)*parted : agreement->last_repair;
        struct sq_seen sample = *seen;
        sample.what = SQ_SEE_GAUGE;
        sample.a = (uint64_t)(seen->time - since + 500) / 1000;
        sample.text = AGREEMENT_TIME;
        gauges_on_seen(&measure->run->gauges, &sample);
        (void)map_remove(&agreement->parted, group);
    }
}

static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    if (life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER || life->what == SQ_LIFE_EXIT) {
        forget(measure->state, life->node, measure->run->nodes[life->node].group);
    }
}

static void on_fault(struct measure *measure, const struct sq_fault_event *fault)
{
    struct agreement *agreement = measure->state;
    if (fault->end != INT64_MAX) {
        agreement->last_repair = fault->end;
    }
}

const struct measure_ops measure_agreement = {
    .state_size = sizeof(struct agreement),
    .sees = 1u << SQ_SEE_STATE,
    .init = init,
    .release = release,
    .begin = begin,
    .on_seen = on_seen,
    .on_life = on_life,
    .on_fault = on_fault,
};
