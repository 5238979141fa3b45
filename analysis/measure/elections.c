/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terms that nobody led lie between the terms of two leaders in a row, so they need not be seen. A
 * term that a candidate began and that a second leader of a lower term overtook does not count. */
#include "analysis/measure/elections.h"

#include "analysis/measure/measure.h"
#include "sim/base/base.h"

#include <string.h>

static void elections_begin(struct elections *elections)
{
    for (uint32_t group = 0; group < NODE_SET_MAX; group++) {
        elections->groups[group].leader = SQ_NODE_NONE;
        elections->groups[group].term = 1;
        elections->groups[group].since = 0;
    }
}

static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct elections *elections = measure->state;
    uint32_t group = measure->run->nodes[life->node].group;
    ASSERT(group < NODE_SET_MAX);
    bool is_death = life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER;
    if (is_death && elections->groups[group].leader == life->node) {
        elections->groups[group].leader = SQ_NODE_NONE;
        elections->groups[group].since = life->time;
    }
}

static void show(struct gauges *gauges, const struct sq_seen *seen, const char *name,
                 uint64_t value)
{
    struct sq_seen sample = *seen;
    sample.what = strcmp(name, ELECTIONS_SPLIT) == 0 ? SQ_SEE_COUNTER : SQ_SEE_GAUGE;
    sample.a = value;
    sample.text = name;
    gauges_on_seen(gauges, &sample);
}

static void on_seen(struct measure *measure, const struct sq_seen *seen)
{
    struct elections *elections = measure->state;
    struct gauges *gauges = &measure->run->gauges;
    uint32_t group = measure->run->nodes[seen->node].group;
    ASSERT(group < NODE_SET_MAX);
    if (elections->groups[group].leader == SQ_NODE_NONE &&
        seen->a > elections->groups[group].term) {
        sq_time took = seen->time - elections->groups[group].since;
        show(gauges, seen, ELECTIONS_TIME, (uint64_t)(took + 500) / 1000);
        show(gauges, seen, ELECTIONS_SPLIT, seen->a - elections->groups[group].term - 1);
    }
    elections->groups[group].leader = seen->node;
    elections->groups[group].term = seen->a;
}

static bool begin(struct measure *measure)
{
    const struct run_spec *spec = measure->run->spec;
    const bool is_asked = measure_is_asked(spec, NULL, ELECTIONS_TIME) ||
                          measure_is_asked(spec, NULL, ELECTIONS_SPLIT);
    if (is_asked) { /* there is room for as many groups as a world may have */
        elections_begin(measure->state);
    }
    return is_asked;
}

const struct measure_ops measure_elections = {
    .state_size = sizeof(struct elections),
    .sees = 1u << SQ_SEE_LEADER,
    .begin = begin,
    .on_seen = on_seen,
    .on_life = on_life,
};
