/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdict of the four arms, the runs behind it and their time series. */
#include "analysis/metastability/metastability.h"
#include "analysis/results/store.h"
#include "analysis/results/write_run.h"
#include "analysis/metastability/tally.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

/* Wasted work is counted in late responses. A client that closes its connection at a timeout, as
 * with HTTP, gets none. NaN: most of the abandoned requests had no late response. */
static double wasted_work(const struct run_result *result, const struct result_arm *arm)
{
    uint64_t abandoned = 0;
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        abandoned += hop->is_load ? hop->counts.abandoned : 0;
    }
    const bool is_unseen = arm->timeouts > 0 && 2 * result->unwanted < abandoned;
    return is_unseen ? (double)NAN : metastability_useless(arm);
}

static bool add_arm(struct results *results, int64_t run_id, const struct run_result *result,
                    const struct result_arm *arm, struct err *err)
{
    char digest[17];
    snprintf(digest, sizeof(digest), "%016" PRIx64, arm->digest);
    const struct store_value row[] = {as_integer(run_id),
                                      as_text(arm_name(arm->arm)),
                                      as_text(digest),
                                      as_text(arm_outcome_name(arm->outcome)),
                                      as_count(arm->events),
                                      as_integer(arm->sim_ns),
                                      as_integer(arm->since_ns),
                                      as_optional(arm->after_ns),
                                      as_integer(arm->looked_ns),
                                      as_count(arm->offered),
                                      as_count(arm->good),
                                      as_count(arm->attempts),
                                      as_count(arm->ok),
                                      as_count(arm->timeouts),
                                      as_count(arm->unwanted),
                                      as_real(metastability_ratio(arm)),
                                      as_real(metastability_amplification(arm)),
                                      as_real(wasted_work(result, arm))};
    return store_put(
        results,
        "INSERT INTO arm VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,?18)",
        row, ARRAY_COUNT(row), err);
}

static bool add_arm_window(struct results *results, int64_t run_id,
                           const struct result_arm_window *one, struct err *err)
{
    const struct result_window *window = &one->window;
    const struct store_value row[] = {as_integer(run_id),          as_text(arm_name(one->arm)),
                                      as_integer(window->t_ns),    as_integer(window->duration_ns),
                                      as_integer(window->offered), as_integer(window->judged),
                                      as_integer(window->good),    as_integer(window->attempts),
                                      as_integer(window->ok),      as_integer(window->timeouts),
                                      as_integer(window->unwanted)};
    return store_put(results, "INSERT INTO arm_window VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)",
                     row, ARRAY_COUNT(row), err);
}

bool write_verdict(struct results *results, int64_t run_id, const struct run_result *result,
                   struct err *err)
{
    const struct result_arm *arm = metastability_outcome(result);
    if (result->metastability == METASTABILITY_NONE || arm == NULL) {
        return true;
    }
    bool has_recovery = result->metastability == METASTABILITY_STABLE;
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    const bool is_stuck =
        tally_class(metastability_name(result->metastability),
                    doubled == NULL ? "" : arm_outcome_name(doubled->outcome)) == TALLY_STUCK;
    const struct store_value row[] = {
        as_integer(run_id), as_text(metastability_name(result->metastability)),
        as_integer(arm->since_ns),
        as_optional(has_recovery ? arm->after_ns : RESULT_RECOVERY_NEVER),
        as_integer(arm->looked_ns)};
    bool is_fine = store_put(results, "INSERT INTO metastability VALUES(?1,?2,?3,?4,?5)", row,
                             ARRAY_COUNT(row), err) &&
                   write_metric(results, run_id, "metastability.stuck", is_stuck, err) &&
                   write_metric(results, run_id, "metastability.goodput_ratio",
                                metastability_ratio(arm), err) &&
                   write_metric(results, run_id, "metastability.amplification",
                                metastability_amplification(arm), err) &&
                   write_metric(results, run_id, "metastability.useless_share",
                                wasted_work(result, arm), err) &&
                   write_metric(results, run_id, "metastability.recovery_s",
                                has_recovery ? (double)arm->after_ns / 1e9 : (double)NAN, err);
    for (uint32_t i = 0; i < result->arms.count && is_fine; i++) {
        is_fine = add_arm(results, run_id, result, vec_at(&result->arms, i), err);
    }
    for (uint32_t i = 0; i < result->arm_windows.count && is_fine; i++) {
        is_fine = add_arm_window(results, run_id, vec_at(&result->arm_windows, i), err);
    }
    return is_fine;
}
