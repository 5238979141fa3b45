/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates decompositions. A validation makes two comparisons per cell, and any of them may fail
 * at random, so their confidence intervals are simultaneous (Bonferroni). */
#include "analysis/outcome/judging.h"

#include "analysis/doubt/estimate_reach.h"
#include "analysis/doubt/speed_question.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/estimate_store.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/order.h"
#include "sim/spec/judging.h"

#include <string.h>

static void claim_validation(struct judging *judging, const struct outcome_decomposition *part)
{
    const struct decompose_validation *validation = part->validation;
    judging_claim(judging, (struct outcome_claim){
                               .kind = OUTCOME_DECOMPOSITION,
                               .cell = part->cell,
                               .topic = "decomposition",
                               .name = "clients see what the episodes say",
                               .observed = arena_printf(
                                   &judging->outcome->arena, "%s (%llu cycles)",
                                   !validation->is_enough ? "not validated: too few failures"
                                   : validation->agrees   ? "validated"
                                                          : "disagrees",
                                   (unsigned long long)validation->cycles),
                               .status = !validation->is_enough ? EXIT_UNKNOWN
                                         : validation->agrees   ? EXIT_HELD
                                                                : EXIT_THRESHOLD,
                           });
}

/* `risk`: of each comparison. */
static void judge_part(struct judging *judging, uint32_t cell, double risk)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const struct spec_fleet *fleet = &asked->spec->fleet;
    struct arena *arena = &judging->outcome->arena;
    struct outcome_decomposition part = {
        .cell = cell,
        .report = arena_alloc(arena, sizeof(*part.report)),
        .sums = arena_alloc_array(arena, ESTIMATE_STORE_MAX, sizeof(*part.sums)),
        .validation = arena_alloc(arena, sizeof(*part.validation)),
    };
    struct err own = {0}; /* without an error the cell has no episodes */
    if (!decompose_load(judging->results, asked->id, asked->spec, arena, part.report, &own) ||
        !estimate_load(judging->results, asked->id, NULL, part.sums, &part.sum_count, &own)) {
        judging->is_fine = own.code == ERR_NONE || err_set(judging->err, own.code, "%s", own.text);
        return;
    }
    if (decompose_validation(fleet, part.report, part.sums, part.sum_count, risk,
                             part.validation)) {
        claim_validation(judging, &part);
    } else {
        part.validation = NULL;
    }
    vec_append(&judging->decompositions, &part);
}

const struct decompose_report *judging_episodes(const struct judging *judging, uint32_t cell,
                                                const struct estimate_sums *sums)
{
    const bool is_estimate =
        sums->method == ESTIMATE_DECOMPOSE && strchr(sums->service, '@') == NULL;
    for (uint32_t i = 0; i < judging->decompositions.count && is_estimate; i++) {
        const struct outcome_decomposition *part = vec_at(&judging->decompositions, i);
        if (part->cell == cell) {
            return part->report;
        }
    }
    return NULL;
}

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
    for (uint32_t i = 0; i < judging->decompositions.count; i++) {
        const struct outcome_decomposition *part = vec_at(&judging->decompositions, i);
        episodes += part->report->estimate.episodes - part->report->estimate.unsettled;
        warmup_ns = max_i64(warmup_ns, estimate_warmup_ns(judging, part->cell));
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
    for (uint32_t i = 0; i < judging->decompositions.count; i++) {
        const struct outcome_decomposition *part = vec_at(&judging->decompositions, i);
        const struct run_spec *spec = judging->asked->cells[part->cell].spec;
        for (uint32_t slot = 0; slot <= spec->fleet.node_group_count; slot++) {
            const struct fleet_quorum quorum = fleet_quorum_of(spec, slot);
            const char *own =
                arena_printf(arena, " %u of %u%s%s,", quorum.needed, quorum.nodes,
                             spec->group_count > 1 ? " " : "",
                             spec->group_count > 1 ? spec->groups[quorum.group].name : "");
            text = quorum.is_observed && strstr(text, own) == NULL
                       ? arena_printf(arena, "%s%s", text, own)
                       : text;
        }
    }
    if (text[0] != '\0') {
        judging_observation(
            judging, "quorum",
            arena_printf(arena, "the load needed%.*s replicas", (int)strlen(text) - 1, text));
    }
}

void judge_decompositions(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    uint32_t comparisons = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        comparisons += speed_has_episodes(spec) && spec->fleet.episodes.validate_ns > 0 ? 2 : 0;
    }
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (speed_has_episodes(asked->cells[i].spec) && judging->is_fine &&
            !judging->sums[i].is_estimate_withheld) {
            judge_part(judging, i, comparisons > 0 ? 1.0 / comparisons : 1);
        }
    }
    observe_episodes(judging);
    observe_quorums(judging);
}
