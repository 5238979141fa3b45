/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports what an availability estimate leaves out: groups without failure rates, episodes that
 * measured nothing, and uncharged CPU time. */
#include "analysis/doubt/interference.h"
#include "analysis/fleet/episode.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/threshold_data.h"

#define REMEDY_NEVER_SERVED "no request succeeded, so repair this configuration or remove it"

/* Would a passed threshold be crossed with that much more unavailability? */
static bool could_cross(struct judging *judging, const struct outcome_decomposition *part,
                        double more, bool is_in_interval)
{
    const struct run_spec *spec = judging->asked->cells[part->cell].spec;
    const double value = part->report->estimate.unavailability;
    const double factor = (value + more) / value;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        const struct outcome_claim *claim =
            interference_passed_threshold(judging, part->cell, threshold);
        if (claim != NULL && threshold->estimate.service != NULL &&
            !(is_in_interval && threshold->limit.confidence != 0) &&
            !threshold_holds(&threshold->limit, claim->value * factor)) {
            return true;
        }
    }
    return false;
}

static void report_discarded(struct judging *judging, const struct outcome_decomposition *part)
{
    const struct decompose_report *report = part->report;
    const uint64_t discarded = report->estimate.unsettled + report->idle;
    const uint64_t all = report->estimate.episodes + report->idle;
    if (discarded == 0) {
        return;
    }
    const char *text = arena_printf(
        &judging->outcome->arena,
        "squall discarded %llu of %llu episodes, because the service was already down or no node "
        "could be stopped",
        (unsigned long long)discarded, (unsigned long long)all);
    /* No wait helps a system that does not even start. */
    const bool has_never_served = discarded == all && judging->outcome->cells[part->cell].ok == 0;
    judging_interference(
        judging, part->cell,
        &(struct interference){.kind = INTERFERENCE_DISCARDED_EPISODES,
                               .text = text,
                               .remedy = has_never_served ? REMEDY_NEVER_SERVED : NULL,
                               .is_harmless =
                                   !could_cross(judging, part, precision_discarded(report), true)});
}

/* An overload matters if it could double the estimate. */
static void report_overload(struct judging *judging, const struct outcome_decomposition *part)
{
    struct query_rows row = query_select(
        judging->query, part->cell,
        "SELECT c.group_name, avg(c.value), min(r.seed) FROM run r CROSS JOIN computation c "
        "USING(run_id) WHERE r.cell_id=?1 AND c.value>0 AND c.figure='" EPISODE_FIGURE_OVERLOAD
        "' GROUP BY 1");
    while (query_next(&row)) {
        const double more = row.values[1].real / downtime_s_per_year(1);
        struct arena *arena = &judging->outcome->arena;
        if (more > part->report->estimate.unavailability ||
            could_cross(judging, part, more, false)) {
            const char *text =
                arena_printf(arena,
                             "the CPU time of %s would overload its running nodes for "
                             "about %s per year",
                             judging_group(judging, row.values[0].text),
                             downtime_words(arena, row.values[1].real));
            judging_interference(judging, row.cell,
                                 &(struct interference){.kind = INTERFERENCE_IGNORED_CPU,
                                                        .subject = row.values[0].text,
                                                        .text = text,
                                                        .seed = row.values[2].text,
                                                        .doubted = ""});
        }
    }
}

static void report_spared(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (downtime_is_spared(spec, i)) {
            const char *name = spec->groups[i].name;
            const char *text = arena_printf(&judging->outcome->arena,
                                            "squall assumed that the group '%s' never fails", name);
            judging_interference(judging, cell,
                                 &(struct interference){.kind = INTERFERENCE_NEVER_FAILS,
                                                        .subject = name,
                                                        .text = text});
        }
    }
}

void judge_downtime_interference(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->outcome->decomposition_count; i++) {
        struct outcome_decomposition *part = &judging->outcome->decompositions[i];
        report_discarded(judging, part);
        report_overload(judging, part);
    }
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct spec_fleet *fleet = &judging->asked->cells[cell].spec->fleet;
        if (fleet->is_asked && !fleet->placement.is_asked) {
            report_spared(judging, cell);
        }
    }
}
