/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The smaller scenario has one configuration and one seed. Its threshold therefore loses the tag
 * `cell`, which `text` omits, and the confidence level, which a single run could never reach. */
#include "sim/search/shrink_threshold.h"

#include "analysis/figures/crossing.h"
#include "sim/base/units.h"
#include "sim/search/tree_edit.h"

#include <string.h>

#define TAIL_NS_MIN NS_PER_S

static const struct yaml_node *with_only(struct shrink *shrink, const struct spec_threshold *asked)
{
    static const struct spec_place nowhere = {0};
    struct arena *arena = &shrink->arena;
    size_t length = strcspn(asked->expression, "@");
    while (length > 0 && asked->expression[length - 1] == ' ') {
        length--;
    }
    const struct yaml_node *key = yaml_scalar_new(arena, nowhere, asked->text);
    const struct yaml_node *condition =
        yaml_scalar_new(arena, nowhere, arena_strndup(arena, asked->expression, length));
    const struct yaml_node *conditions = tree_edit_list(arena, &condition, 1);
    return yaml_with(
        arena, shrink->tree, yaml_scalar_new(arena, nowhere, "thresholds"),
        yaml_with(arena, yaml_mapping_new(arena, nowhere, NULL, NULL, 0), key, conditions));
}

bool shrink_threshold_find(struct shrink *shrink, const char *name)
{
    const struct run_spec *spec = shrink->original;
    shrink->trials.wants_crossing = true;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        if (crossing_applies(asked) && (name == NULL || crossing_is_named(asked, name))) {
            const struct yaml_node *tree = with_only(shrink, asked);
            if (shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = 1})) {
                shrink->threshold = asked;
                return true;
            }
        }
    }
    shrink->trials.wants_crossing = false;
    return false;
}

void shrink_threshold_protect(struct shrink *shrink)
{
    const struct threshold *limit = &shrink->threshold->limit;
    const bool is_minimum = limit->comparison != THRESHOLD_LESS &&
                            limit->comparison != THRESHOLD_LESS_EQUAL &&
                            !(limit->comparison == THRESHOLD_EQUAL && limit->value <= 0);
    /* Where faults are needed, the run without them already rejects such a reduction. */
    const bool needs_volume = is_minimum && !threshold_is_share(limit) && !shrink->needs_faults;
    const bool measures_return = limit->metric == THRESHOLD_RECOVERY ||
                                 limit->metric == THRESHOLD_OUTAGE ||
                                 limit->metric == THRESHOLD_METASTABLE;
    /* A fault weighs more in a shorter run, and a failed request weighs more among fewer. */
    const bool is_relative = limit->aggregation != THRESHOLD_MAX &&
                             limit->aggregation != THRESHOLD_MIN &&
                             limit->aggregation != THRESHOLD_COUNT;
    shrink->keeps_loads = needs_volume || measures_return || is_relative;
    shrink->keeps_end = needs_volume || measures_return || is_relative;
    shrink->keeps_schedule = measures_return || is_relative;
    /* A recovery time needs its baseline and its trigger, and has no value without faults. */
    shrink->keeps_times = needs_volume || (measures_return && limit->metric != THRESHOLD_OUTAGE);
    /* Requests that still wait at the end can count as failures, even in a repaired system. */
    shrink->tail_ns = TAIL_NS_MIN;
    for (uint32_t i = 0; i < shrink->original->load_count; i++) {
        const int64_t timeout_ns = shrink->original->loads[i].client.timeout_ns;
        if (timeout_ns > shrink->tail_ns && timeout_ns < shrink->original->limit_ns) {
            shrink->tail_ns = timeout_ns;
        }
    }
}
