/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether rejected or unsent requests could have crossed a threshold, by counting them in
 * the worst way.
 *
 * A rejected request already counts as a failure, which is the worst case for the request itself.
 * In a test of overload it also relieved the system, by an amount that nothing bounds. An unsent
 * request was dropped by the scenario's own client, so only its missing count matters. */
#include "analysis/doubt/interference.h"

#include "analysis/doubt/timing_claims.h"
#include "analysis/figures/threshold_data.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/program.h"

bool interference_is_about_overload(const struct run_spec *spec)
{
    bool is_overload = spec->metastability.is_asked || spec_charges_cpu(spec);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_overload = is_overload || spec_load_is_surge(spec, i);
    }
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const bool raises_load = fault->kind == SPEC_LOAD_CHAOS && fault->factor >= UNITS_RATIO_ONE;
        is_overload = is_overload || (raises_load && fault->mixed == NULL);
    }
    return is_overload;
}

const struct outcome_claim *interference_passed_threshold(const struct judging *judging,
                                                          uint32_t cell,
                                                          const struct spec_threshold *threshold)
{
    const struct outcome_claim *claim =
        timing_claims_next(judging, cell, &(struct speed_question){.threshold = threshold}, NULL);
    return claim != NULL && claim->status == EXIT_HELD && !claim->is_expected ? claim : NULL;
}

/* No request succeeds after its deadline. */
static uint64_t latency_ns_max(const struct run_spec *spec)
{
    int64_t most_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t deadline_ns = spec->loads[i].client.deadline_ns;
        most_ns = deadline_ns > most_ns ? deadline_ns : most_ns;
    }
    return (uint64_t)(most_ns < 2 * spec->limit_ns ? most_ns : 2 * spec->limit_ns);
}

/* Each unsent request fails, and takes another availability window down. */
static void count_unsent_as_failed(const struct run_spec *spec, struct threshold_data *data)
{
    const int64_t window_ns = spec->availability.window_ns;
    for (uint32_t i = 0; i < data->runs.count; i++) {
        struct threshold_run *run = vec_at(&data->runs, i);
        const bool is_all = window_ns <= 0 || run->dropped > (uint64_t)(run->up_ns / window_ns);
        run->up_ns -= run->dropped == 0 ? 0
                      : is_all          ? run->up_ns
                                        : (int64_t)run->dropped * window_ns;
        run->offered += run->dropped;
        run->failed += run->dropped;
    }
}

static bool holds_at_worst(struct judging *judging, uint32_t cell,
                           const struct spec_threshold *threshold, int64_t requests)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    struct threshold_data data;
    bool holds = false;
    threshold_data_init(&data);
    judging->query->is_fine =
        judging->query->is_fine &&
        threshold_data_load(&data, judging->query->results, asked->id, judging->query->err) &&
        threshold_data_load_failed(&data, judging->query->results, asked->id, threshold->status,
                                   judging->query->err);
    if (judging->query->is_fine) {
        histogram_sum_add_bin(&data.latency, latency_ns_max(asked->spec), (uint64_t)requests);
        count_unsent_as_failed(asked->spec, &data);
        holds = threshold_judge(&threshold->limit, &data).verdict == THRESHOLD_HELD;
    }
    threshold_data_release(&data);
    return holds;
}

static bool is_doubted(struct judging *judging, uint32_t cell,
                       const struct spec_threshold *threshold,
                       const struct interference *interference)
{
    const enum threshold_metric metric = threshold->limit.metric;
    const bool is_unsent = interference_row_of(interference->kind)->reach == REACH_UNSENT;
    const bool is_about_requests = threshold_rule(&threshold->limit)->is_of_operations ||
                                   metric == THRESHOLD_RECOVERY || metric == THRESHOLD_OUTAGE ||
                                   threshold->hop.to != NULL;
    if (!is_unsent && interference_is_about_overload(judging->asked->cells[cell].spec)) {
        return is_about_requests || metric == THRESHOLD_GOODPUT ||
               metric == THRESHOLD_AMPLIFICATION;
    }
    if (is_unsent ? !is_about_requests : metric != THRESHOLD_LATENCY) {
        return false;
    }
    const bool has_worst_case = threshold->scope == NULL && threshold->than == NULL &&
                                threshold->hop.to == NULL &&
                                (metric == THRESHOLD_LATENCY || metric == THRESHOLD_SUCCESS ||
                                 metric == THRESHOLD_FAILURES || metric == THRESHOLD_AVAILABILITY);
    return !has_worst_case || !holds_at_worst(judging, cell, threshold, interference->requests);
}

/* A scenario that limits the dropped requests has decided how many it tolerates. */
static bool limits_dropped(const struct run_spec *spec)
{
    bool has_limit = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        has_limit |= threshold->limit.metric == THRESHOLD_DROPPED && !threshold->is_elsewhere;
    }
    return has_limit;
}

const char *interference_doubted_threshold(struct judging *judging, uint32_t cell,
                                           const struct interference *interference)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    ASSERT(interference->requests > 0);
    if (interference_row_of(interference->kind)->reach == REACH_UNSENT && limits_dropped(spec)) {
        return NULL;
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct outcome_claim *claim =
            interference_passed_threshold(judging, cell, &spec->thresholds[i]);
        if (claim != NULL && is_doubted(judging, cell, &spec->thresholds[i], interference)) {
            return claim->name;
        }
    }
    return NULL;
}
