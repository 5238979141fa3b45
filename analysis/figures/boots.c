/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the boots of a campaign, and regroups the sums of the cells that share boots. */
#include "analysis/figures/loading.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/boot_rows.h"

static int64_t count_boots(struct loading *loading, int64_t cell_id,
                           const struct boot_figure *figure)
{
    struct boot_sample sample;
    boot_sample_init(&sample);
    loading->query->is_fine =
        loading->query->is_fine &&
        boot_rows_load(loading->query->results, cell_id, figure, &sample, loading->query->err);
    const int64_t count = sample.parts.count;
    boot_sample_release(&sample);
    return count;
}

static void regroup(struct loading *loading, struct outcome_cell *cell, struct cell_figures *sums)
{
    static const struct boot_figure down = {"r.measured_ns-r.up_ns", "r.measured_ns"};
    static const struct boot_figure unanswered = {"r.offered-r.ok", "r.offered"};
    static const struct boot_figure ended = {"0", "r.verdict<>'error'"};
    static const struct boot_figure failed = {"0", "r.verdict='fail'"};
    cell->boots = count_boots(loading, cell->id, &boot_figure_runs);
    cell->boots_failed = count_boots(loading, cell->id, &failed);
    sums->boots_ended = count_boots(loading, cell->id, &ended);
    loading->query->is_fine = loading->query->is_fine &&
                              boot_rows_regroup(loading->query->results, cell->id, &down,
                                                &sums->down, loading->query->err) &&
                              boot_rows_regroup(loading->query->results, cell->id, &unanswered,
                                                &sums->unanswered, loading->query->err);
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

void load_boots(struct loading *loading)
{
    struct outcome *outcome = loading->outcome;
    long long runs = 0;
    long long failed = 0;
    bool could_share = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        struct outcome_cell *cell = &loading->outcome_cells[i];
        cell->boots = cell->runs;
        cell->boots_failed = cell->fail;
        loading->cells[i].boots_ended = loading->cells[i].digests.count;
        if (spec_shares_boots(loading->asked->cells[i].spec)) {
            regroup(loading, cell, &loading->cells[i]);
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
