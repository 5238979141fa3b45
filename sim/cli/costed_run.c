/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The campaign begins with the costs of its baseline or of its earlier runs. The first seed then
 * shows whether it needs others, in which case it starts again. */
#include "sim/cli/costed_run.h"

#include "reports/text/wrap.h"
#include "sim/base/mistakes.h"
#include "sim/campaign/derived_costs.h"
#include "sim/cli/cli.h"
#include "sim/cli/live_rows.h"
#include "sim/cli/open_bundle.h"
#include "sim/spec/derived_setting.h"

#include <string.h>

struct review {
    struct costed_run *costs;
    struct results *results;
    const struct campaign_outcome *outcome;
    const char *setting; /* the one that the plan needs; NULL: it has not been chosen */
    bool is_other;
};

/* Stored runs with derived costs belong to the same programs, so a resumed campaign keeps them. */
static bool review_costs(void *context, bool *is_outdated, struct err *err)
{
    struct review *review = context;
    struct plan *plan = &review->costs->opened->plan;
    const char *own = derived_setting_of(&plan->cells[0].spec, &plan->arena);
    struct cpu_uses uses;
    if (!derived_costs_measure(review->results, plan, review->outcome->cell_ids, &uses, err)) {
        return false;
    }
    const bool is_resumed =
        *own != '\0' && review->outcome->skipped > 0 && review->costs->baseline == nullptr;
    review->setting = is_resumed ? own : derived_costs_choose(plan, &uses, review->costs->baseline);
    *is_outdated = review->is_other = strcmp(review->setting, own) != 0;
    return true;
}

void costed_run_end(struct costed_run *costs)
{
    shared_options.set_count -= costs->has_setting;
    costs->has_setting = false;
}

static bool adopt(struct costed_run *costs, const char *setting, struct err *err)
{
    struct opened *opened = costs->opened;
    costed_run_end(costs);
    if (shared_options.set_count == SETS_MAX) {
        return err_input(err, MISTAKE_TOO_MANY_ARGUMENTS, "too many --set options");
    }
    costs->has_setting = *setting != '\0';
    shared_options.sets[shared_options.set_count] = setting;
    shared_options.set_count += costs->has_setting;
    struct opened next;
    const struct plan_options options = {.sets = shared_options.sets,
                                         .set_count = shared_options.set_count};
    if (open_plan(&next, scenario_file(opened->scenario), &options) != EXIT_HELD) {
        *err = next.error;
        return false;
    }
    next.plan.seeds = opened->plan.seeds;
    next.plan.seed_range_count = opened->plan.seed_range_count;
    next.plan.seed_count = opened->plan.seed_count;
    next.plan.regressions = opened->plan.regressions;
    ASSERT(costs->replaced_count < ARRAY_COUNT(costs->replaced));
    costs->replaced[costs->replaced_count++] = *opened;
    *opened = next;
    return true;
}

static bool run(struct costed_run *costs, struct results *results, struct campaign_options *options,
                struct campaign_outcome *outcome, struct err *err)
{
    options->set_count = shared_options.set_count;
    live_rows_attach(options, results, &costs->opened->plan, outcome);
    return campaign_run(results, &costs->opened->plan, options, outcome, err);
}

bool costed_run_campaign(struct costed_run *costs, struct results *results,
                         struct campaign_options *options, struct campaign_outcome *outcome,
                         struct err *err)
{
    struct plan *plan = &costs->opened->plan;
    struct review review = {costs, results, .outcome = outcome};
    const char *earlier = "";
    if (bundle_in_use() != nullptr || !derived_costs_apply(plan)) {
        return run(costs, results, options, outcome, err);
    }
    if (!derived_costs_recall(results, plan, costs->baseline, &earlier, err) ||
        (*earlier != '\0' && !adopt(costs, earlier, err))) {
        return false;
    }
    options->review = review_costs;
    options->review_context = &review;
    const bool is_fine = run(costs, results, options, outcome, err);
    options->review = nullptr;
    options->review_context = nullptr;
    if (!is_fine || !review.is_other) {
        return is_fine;
    }
    if (options->shard.of > 0) {
        return err_input(err, MISTAKE_MISSING_PREREQUISITE,
                         "the programs' CPU time matters, and all shards need the same costs. Add "
                         "'cpuCosts: ./costs.yaml' to 'system', and run: squall calibrate %s "
                         "--allow-processes --set '%s'",
                         scenario_file(costs->opened->scenario), review.setting);
    }
    if (costs->out != nullptr) {
        wrap_printf(costs->out,
                    "  The first seed has measured the programs' CPU time, and the "
                    "campaign starts again with %s.\n",
                    *review.setting != '\0' ? "it" : "no costs");
        (void)fflush(costs->out);
    }
    *outcome = (struct campaign_outcome){0};
    return adopt(costs, review.setting, err) && run(costs, results, options, outcome, err);
}

void costed_run_release(struct costed_run *costs)
{
    for (uint32_t i = 0; i < costs->replaced_count; i++) {
        close_plan(&costs->replaced[i]);
    }
}
