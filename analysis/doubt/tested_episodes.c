/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines of the list "Tested" on the episodes of availability estimates. */
#include "analysis/claims/judging.h"
#include "analysis/doubt/interference.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/spec/judging.h"

/* A clause for the observation of episodes. NULL: they evaluate all checks. */
static const char *name_skipped_checks(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const char *text = NULL;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (!episode_evaluates(spec, &spec->checks[i])) {
            text = arena_printf(&judging->outcome->arena, "%s%s '%s'", text != NULL ? text : "",
                                text != NULL ? "," : "; they do not test", spec->checks[i].name);
        }
    }
    return text;
}

static void observe_episodes(struct judging *judging)
{
    unsigned long long episodes = 0;
    unsigned long long outages = 0;
    const char *skipped = NULL;
    int64_t warmup_ns = 0;
    for (uint32_t i = 0; i < judging->outcome->decomposition_count; i++) {
        const struct outcome_decomposition *part = &judging->outcome->decompositions[i];
        episodes += part->report->estimate.episodes - part->report->estimate.unsettled;
        warmup_ns = max_i64(warmup_ns, judging->figures->cells[part->cell].warmup_ns);
        outages += part->report->estimate.hits;
        skipped = skipped != NULL ? skipped : name_skipped_checks(judging, part->cell);
    }
    if (warmup_ns > 0) {
        judging_observation(judging, "warm-up",
                            arena_printf(&judging->outcome->arena,
                                         "episodes waited %g s for the errors of the start to end",
                                         (double)warmup_ns / 1e9));
    }
    if (episodes > 0) {
        judging_observation(
            judging, "episodes",
            arena_printf(&judging->outcome->arena,
                         "%llu failures and repairs of nodes; %llu caused an outage "
                         "while a quorum was up%s",
                         episodes, outages, skipped != NULL ? skipped : ""));
    }
}

/* Each distinct quorum appears once. */
static void observe_quorums(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    const char *text = "";
    struct map listed;
    map_init(&listed);
    for (uint32_t i = 0; i < judging->outcome->decomposition_count; i++) {
        const struct outcome_decomposition *part = &judging->outcome->decompositions[i];
        const struct run_spec *spec = judging->asked->cells[part->cell].spec;
        for (uint32_t slot = 0; slot <= spec->fleet.node_group_count; slot++) {
            const struct fleet_quorum quorum = fleet_quorum_of(spec, slot);
            const char *group = spec->group_count > 1 ? spec->groups[quorum.group].name : "";
            const uint64_t key = hash_mix(hash_mix(hash_text(group), quorum.needed), quorum.nodes);
            if (quorum.is_observed && map_find(&listed, key) == NULL) {
                map_put(&listed, key, 0);
                text = arena_printf(arena, "%s%s%u of %u%s%s", text, text[0] != '\0' ? ", " : "",
                                    quorum.needed, quorum.nodes, spec->group_count > 1 ? " " : "",
                                    group);
            }
        }
    }
    map_release(&listed);
    if (text[0] != '\0') {
        judging_observation(judging, "quorum",
                            arena_printf(arena, "the load needed %s replicas", text));
    }
}

void judge_episodes(struct judging *judging)
{
    observe_episodes(judging);
    observe_quorums(judging);
}
