/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines of the list "Tested" on the episodes of availability estimates. */
#include "analysis/claims/judging.h"
#include "analysis/doubt/interference.h"
#include "analysis/figures/downtime.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/spec/judging.h"

#include <math.h>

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

/* The gaps between requests make some outages slightly positive in a kind of transition that costs
 * nothing on average. They do not count, as in the table of the downtime by event. */
static uint64_t count_outages(const struct decompose_report *report)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        for (uint32_t k = 0; k < report->part_count; k++) {
            const struct decompose_part *part = &report->parts[k];
            if (part->kind == report->fleet.classes[i].kind && part->share > 0) {
                count += report->sums[i].hits;
            }
        }
    }
    return count;
}

static void observe_episodes(struct judging *judging)
{
    unsigned long long episodes = 0;
    unsigned long long outages = 0;
    const char *skipped = NULL;
    int64_t warmup_ns = 0;
    double absence_s = 0;
    for (uint32_t i = 0; i < judging->outcome->decomposition_count; i++) {
        const struct outcome_decomposition *part = &judging->outcome->decompositions[i];
        episodes += part->report->estimate.episodes - part->report->estimate.unsettled;
        warmup_ns = max_i64(warmup_ns, judging->figures->cells[part->cell].warmup_ns);
        absence_s = fmax(absence_s, part->report->extras[EXTRA_ABSENCE_S]);
        outages += count_outages(part->report);
        skipped = skipped != NULL ? skipped : name_skipped_checks(judging, part->cell);
    }
    if (warmup_ns > 0) {
        judging_observation(judging, "warm-up",
                            arena_printf(&judging->outcome->arena,
                                         "episodes waited %g s for the errors of the start to end",
                                         (double)warmup_ns / 1e9));
    }
    if (absence_s > 0) {
        judging_observation(judging, "catch-up",
                            arena_printf(&judging->outcome->arena,
                                         "nodes returned after at most %s",
                                         downtime_words(&judging->outcome->arena, absence_s)));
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

/* True if each loss that left this many nodes was an outage until the repair. */
static bool is_too_few(const struct decompose_report *report, struct fleet_quorum quorum)
{
    uint64_t episodes = 0;
    uint64_t lasting = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const struct decompose_class *class_ = &report->fleet.classes[i];
        if (class_->group == quorum.group && class_->after == quorum.needed &&
            class_->kind <= DECOMPOSE_MACHINE_LOST) {
            episodes += report->sums[i].count;
            lasting += report->states[i].episodes;
        }
    }
    return lasting > 0 && lasting == episodes;
}

static struct fleet_quorum quorum_of_load(const struct decompose_report *report,
                                          struct fleet_quorum stated)
{
    struct fleet_quorum quorum = stated;
    for (; stated.needed < stated.nodes; stated.needed++) {
        quorum.needed = is_too_few(report, stated) ? stated.needed + 1 : quorum.needed;
    }
    return quorum;
}

static void observe_shards(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    const char *text = "";
    for (uint32_t i = 0; i < judging->outcome->decomposition_count; i++) {
        const struct spec_fleet *fleet =
            &judging->asked->cells[judging->outcome->decompositions[i].cell].spec->fleet;
        const struct spec_layout *layout = &fleet->layout;
        if (layout->fatal_size > 0) {
            text = arena_printf(arena, "%s%slosing %u of %u nodes was an outage for %u of %u sets",
                                text, *text != '\0' ? "; " : "", layout->fatal_size,
                                fleet->machines, layout->fatal_sets, layout->tried_sets);
        }
    }
    if (*text != '\0') {
        judging_observation(judging, "shards", text);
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
            const struct fleet_quorum quorum =
                quorum_of_load(part->report, fleet_quorum_of(spec, slot));
            const char *group = spec->group_count > 1 ? spec->groups[quorum.group].name : "";
            const uint64_t key = hash_mix(hash_mix(hash_text(group), quorum.needed), quorum.nodes);
            const bool has_shards = slot == 0 && spec->fleet.layout.fatal_size > 0;
            if (quorum.is_observed && !has_shards && map_find(&listed, key) == NULL) {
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
    observe_shards(judging);
}
