/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps two counts per node: the users that it shows as online, and how many of those are present.
 * Each arrival or departure costs one pass over the group's nodes, as does notifying them. */
#include "analysis/measure/presence.h"

#include "analysis/measure/measure.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/node_set.h"
#include "sim/spec/model.h"

#include <string.h>

#define PEOPLE_MAX (UINT32_C(1) << 22)

struct person {
    struct node_set at;    /* nodes that report the user as connected */
    struct node_set shown; /* nodes that show the user as present */
};

struct roll {
    uint64_t shown;
    uint64_t right;   /* of them, those that are present */
    uint64_t present; /* in the whole group; of its first node */
};

struct presence {
    struct map places; /* (user, group) -> index in people */
    struct vec people; /* struct person */
    struct roll rolls[NODE_SET_MAX];
};

static void init(void *state)
{
    struct presence *presence = state;
    map_init(&presence->places);
    vec_init(&presence->people, sizeof(struct person), PEOPLE_MAX);
}

static void release(void *state)
{
    struct presence *presence = state;
    map_release(&presence->places);
    vec_release(&presence->people);
}

static bool is_shown_by(const struct sq_model *model)
{
    for (uint32_t i = 0; model != NULL && i < model->name_count; i++) {
        if (strcmp(model->names[i].name, PRESENCE_SHOWN) == 0) {
            return true;
        }
    }
    return false;
}

static bool begin(struct measure *measure)
{
    const struct run_spec *spec = measure->run->spec;
    struct presence *presence = measure->state;
    bool is_asked = measure_is_asked(spec, NULL, PRESENCE_GHOSTS) ||
                    measure_is_asked(spec, NULL, PRESENCE_MISSING);
    for (uint32_t i = 0; i < spec->group_count && !is_asked; i++) {
        is_asked = is_shown_by(spec->groups[i].model);
    }
    if (is_asked) {
        map_clear(&presence->places);
        vec_clear(&presence->people);
        memset(presence->rolls, 0, sizeof(presence->rolls));
    }
    return is_asked;
}

/* Records that a node starts or stops showing the user. */
static void show(struct presence *presence, struct person *person, sq_node node, bool is_shown)
{
    struct roll *roll = &presence->rolls[node];
    if (node_set_has(&person->shown, node) == is_shown) {
        return;
    }
    (is_shown ? node_set_add : node_set_remove)(&person->shown, node);
    roll->shown += is_shown ? 1 : UINT64_MAX;
    if (!node_set_is_empty(&person->at)) {
        roll->right += is_shown ? 1 : UINT64_MAX;
    }
}

/* Records that the user connects to or leaves this node. */
static void place(struct presence *presence, struct person *person, const struct sq_node_info *info,
                  sq_node node, bool is_there)
{
    const bool was_present = !node_set_is_empty(&person->at);
    (is_there ? node_set_add : node_set_remove)(&person->at, node);
    const bool is_present = !node_set_is_empty(&person->at);
    if (was_present == is_present) {
        return;
    }
    presence->rolls[info->group_first].present += is_present ? 1 : UINT64_MAX;
    for (sq_node i = info->group_first; i < info->group_first + info->group_size; i++) {
        if (node_set_has(&person->shown, i)) {
            presence->rolls[i].right += is_present ? 1 : UINT64_MAX;
        }
    }
}

static struct person *find(struct presence *presence, uint32_t group, uint64_t who)
{
    const uint64_t key = hash_mix(group, who);
    const uint64_t *known = map_find(&presence->places, key);
    if (known != NULL) {
        return vec_at(&presence->people, (uint32_t)*known);
    }
    map_put(&presence->places, key, presence->people.count);
    struct person *person = vec_push(&presence->people);
    *person = (struct person){0};
    return person;
}

static void add_gauge(struct measure *measure, const struct sq_seen *seen, const char *name,
                      uint64_t value)
{
    struct sq_seen sample = *seen;
    sample.a = value;
    sample.text = name;
    gauges_on_seen(&measure->run->gauges, &sample);
}

static void on_seen(struct measure *measure, const struct sq_seen *seen)
{
    struct presence *presence = measure->state;
    const struct sq_node_info *info = &measure->run->nodes[seen->node];
    if (seen->what == SQ_SEE_PRESENT) {
        struct person *person = find(presence, info->group, seen->a);
        show(presence, person, seen->node, seen->c != 0);
        place(presence, person, info, seen->node, seen->b != 0);
    } else if (seen->text != NULL && strcmp(seen->text, PRESENCE_SHOWN) == 0) {
        const struct roll *roll = &presence->rolls[seen->node];
        const uint64_t present = presence->rolls[info->group_first].present;
        add_gauge(measure, seen, PRESENCE_GHOSTS, roll->shown - roll->right);
        add_gauge(measure, seen, PRESENCE_MISSING, present - roll->right);
    }
}

/* The users of a crashed node are gone, and its view no longer counts. */
static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct presence *presence = measure->state;
    if (life->what != SQ_LIFE_CRASH && life->what != SQ_LIFE_POWER && life->what != SQ_LIFE_EXIT) {
        return;
    }
    for (uint32_t i = 0; i < presence->people.count; i++) {
        struct person *person = vec_at(&presence->people, i);
        show(presence, person, life->node, false);
        place(presence, person, &measure->run->nodes[life->node], life->node, false);
    }
}

const struct measure_ops measure_presence = {
    .state_size = sizeof(struct presence),
    .sees = 1u << SQ_SEE_PRESENT | 1u << SQ_SEE_GAUGE,
    .init = init,
    .release = release,
    .begin = begin,
    .on_seen = on_seen,
    .on_life = on_life,
};
