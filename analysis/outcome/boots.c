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
    static const struct boot_figure failed = {"0", "r.verdict='fail'"};
    cell->boots = count_boots(judging, cell->id, &boot_figure_runs);
    cell->boots_failed = count_boots(judging, cell->id, &failed);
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

const char *judging_needed_text(struct arena *arena, uint64_t count, const char *unit,
                                uint64_t boots)
{
    const char *text = arena_printf(arena, "%llu %s", (unsigned long long)count, unit);
    return boots == 0 ? text
                      : arena_printf(arena, "%llu boots (%s)", (unsigned long long)boots, text);
}

void judge_boots(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    long long runs = 0;
    long long failed = 0;
    bool could_share = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        struct outcome_cell *cell = &outcome->cells[i];
        cell->boots = cell->runs;
        cell->boots_failed = cell->fail;
        judging->sums[i].boots_ended = judging->sums[i].digests.count;
        if (spec_shares_boots(judging->asked->cells[i].spec)) {
            regroup(judging, cell, &judging->sums[i]);
            could_share |= cell->runs > 1;
        }
        runs += cell->runs;
        failed += cell->boots_failed;
        outcome->boots += cell->boots;
    }
    if (outcome->boots < runs) {
        const char *result =
            failed == 0 ? describe_bound(outcome)
                        : arena_printf(&outcome->arena, " Runs failed in %lld of %lld boots.",
                                       failed, (long long)outcome->boots);
        outcome->boots_text = arena_printf(
            &outcome->arena,
            "The %lld runs shared %lld %s (seedsPerBoot). Confidence intervals count "
            "boots, not runs.%s",
            runs, (long long)outcome->boots, outcome->boots == 1 ? "boot" : "boots", result);
    } else if (could_share) {
        outcome->boots_text = "No runs shared a boot: seedsPerBoot needs more consecutive seeds.";
    }
}
