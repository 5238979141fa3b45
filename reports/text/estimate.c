/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Every sampled estimate is printed with its method and sample size, after the results. */
#include "reports/text/estimate.h"

#include "analysis/fleet/fleet_exact.h"
#include "reports/text/downtime.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

/* The evidence of a sampled estimate, and the command that replays its longest outage. */
static void print_sample(const struct asked_cell *cell, const struct outcome_downtime *row,
                         FILE *out)
{
    const struct estimate *estimate = &row->estimate;
    const double low = estimate->rate.low * HOURS_IN_A_YEAR;
    const double high = estimate->rate.high * HOURS_IN_A_YEAR;
    if (row->is_loss) {
        fprintf(out, ", data lost in %llu of %llu trials\n", (unsigned long long)estimate->hits,
                (unsigned long long)estimate->events);
        return;
    }
    if (row->sums->method == ESTIMATE_DECOMPOSE) {
        fprintf(out, ", %llu episodes", (unsigned long long)estimate->hits);
    } else if (estimate->hits > 0) {
        fprintf(out, ", %llu samples with an outage (%.0f effective)",
                (unsigned long long)estimate->hits, estimate->effective);
    }
    fprintf(out, "\n      %llu events, %.4g h simulated", (unsigned long long)estimate->events,
            estimate->simulated_h);
    if (!isnan(estimate->weight_share)) {
        fprintf(out, ", largest weight %.2g%%", 100 * estimate->weight_share);
    }
    fprintf(out, "; CI method: %s\n", estimate->interval_method);
    if (!isnan(high)) {
        fprintf(out, "      %.4g .. %.4g outages per year (Poisson CI)\n", low, high);
    }
    if (row->sums->worst_path[0] != '\0') {
        const bool has_services = cell->spec->fleet.service_count > 1;
        fprintf(out, "      longest outage %.4g h: %s --seed %s%s%s\n", row->sums->worst_h,
                cell->replay, row->sums->worst_path, has_services ? " --service " : "",
                has_services ? row->service : "");
    }
}

/* Was the same said of an earlier cell? */
static bool is_said(const struct asked *asked, uint32_t index, const char *why)
{
    for (uint32_t i = 0; i < index; i++) {
        const struct spec_fleet *fleet = &asked->cells[i].spec->fleet;
        char earlier[ESTIMATE_WHY_SIZE];
        if (fleet->is_asked && fleet->estimator == SPEC_ESTIMATOR_AUTO) {
            estimate_choose(fleet, earlier);
            if (strcmp(earlier, why) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* What auto was, and why: each answer with the first cell that it is about. */
static void print_choices(const struct asked *asked, FILE *out)
{
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct asked_cell *cell = &asked->cells[i];
        char why[ESTIMATE_WHY_SIZE];
        if (!cell->spec->fleet.is_asked || cell->spec->fleet.estimator != SPEC_ESTIMATOR_AUTO) {
            continue;
        }
        const enum spec_estimator chosen = estimate_choose(&cell->spec->fleet, why);
        if (!is_said(asked, i, why)) {
            fprintf(out, "    auto chose '%s'%s%s because %s.\n", estimate_estimator_name(chosen),
                    cell->label[0] == '\0' ? "" : " for ", cell->label, why);
        }
    }
}

static void print_methods(const struct asked *asked, const struct outcome *outcome,
                          struct arena *arena, FILE *out)
{
    bool is_named[ESTIMATE_METHOD_COUNT] = {false};
    bool is_sequential = false;
    fputs("\n  METHOD\n", out);
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        const enum estimate_method method = row->sums->method;
        const long long runs = outcome->cells[row->cell].runs;
        if (!estimate_is_exact(method)) {
            fprintf(out, "    %s: %s, %lld run%s", text_downtime_name(outcome, row, arena),
                    estimate_method_name(method), runs, runs == 1 ? "" : "s");
            print_sample(&asked->cells[row->cell], row, out);
            is_sequential = is_sequential || row->sums->is_sequential;
        } else if (!is_named[method]) {
            fprintf(out,
                    "    %s: computed from the failure model, without sampling. The system's code "
                    "was not run.\n",
                    estimate_method_name(method));
            is_named[method] = true;
        }
    }
    if (is_sequential) {
        fprintf(out,
                "    Seeds were run until the CI was narrow enough. To compensate, it is shown "
                "%.0f%% wider.\n",
                100 * (ESTIMATE_SEQUENTIAL - 1));
    }
    print_choices(asked, out);
}

void text_estimates(const struct asked *asked, const struct outcome *outcome, FILE *out)
{
    if (outcome->downtime_count == 0) {
        return;
    }
    struct arena arena;
    arena_init(&arena);
    text_downtime(outcome, &arena, out);
    print_methods(asked, outcome, &arena, out);
    arena_release(&arena);
}
