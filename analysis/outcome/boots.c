/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the boots of a campaign, and regroups the sums of the cells that share boots. */
#include "analysis/outcome/judging.h"

#include "analysis/results/boot_rows.h"

static int64_t count_boots(struct judging *judging, int64_t cell_id,
                           const struct boot_figure *figure)
{
    struct boot_sample sample;
    boot_sample_init(&sample);
    judging->is_fine = judging->is_fine &&
                       boot_rows_load(judging->results, cell_id, figure, &sample, judging->err);
    const int64_t count = sample.parts.count;
    boot_sample_release(&sample);
    return count;
}

static void regroup(struct judging *judging, struct outcome_cell *cell, struct cell_sums *sums)
{
    static const struct boot_figure down = {"r.measured_ns-r.up_ns", "r.measured_ns"};
    static const struct boot_figure unanswered = {"r.offered-r.ok", "r.offered"};
    static const struct boot_figure ended = {"0", "r.verdict<>'error'"};
    cell->boots = count_boots(judging, cell->id, &boot_figure_runs);
    sums->boots_ended = count_boots(judging, cell->id, &ended);
    judging->is_fine =
        judging->is_fine &&
        boot_rows_regroup(judging->results, cell->id, &down, &sums->down, judging->err) &&
        boot_rows_regroup(judging->results, cell->id, &unanswered, &sums->unanswered, judging->err);
}

/* Many passing runs look convincing even if they had few boots. */
static const char *describe_bound(struct outcome *outcome)
{
    int64_t fewest = INT64_MAX;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (cell->boots == 0 || cell->pass < cell->runs) {
            return "";
        }
        fewest = cell->boots < fewest ? cell->boots : fewest;
    }
    const double bound = interval_clopper_pearson(0, (uint64_t)fewest, 0.9).high; /* one-sided */
    return arena_printf(&outcome->arena,
                        " The probability that a run fails may be up to %.2g%% (95%% confidence).",
                        100 * bound);
}

void judge_boots(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    long long runs = 0;
    bool could_share = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        struct outcome_cell *cell = &outcome->cells[i];
        cell->boots = cell->runs;
        judging->sums[i].boots_ended = judging->sums[i].digests.count;
        if (spec_shares_boots(judging->asked->cells[i].spec)) {
            regroup(judging, cell, &judging->sums[i]);
            could_share |= cell->runs > 1;
        }
        runs += cell->runs;
        outcome->boots += cell->boots;
    }
    if (outcome->boots < runs) {
        outcome->boots_text =
            arena_printf(&outcome->arena,
                         "The %lld runs shared %lld %s (seedsPerBoot). Confidence intervals count "
                         "boots, not runs.%s",
                         runs, (long long)outcome->boots, outcome->boots == 1 ? "boot" : "boots",
                         describe_bound(outcome));
    } else if (could_share) {
        outcome->boots_text = "No runs shared a boot: seedsPerBoot needs more consecutive seeds.";
    }
}
