/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdict of the four arms, the runs behind it and their time series. */
#include "analysis/recovery/metastability.h"
#include "analysis/results/store.h"
#include "analysis/results/write_run.h"
#include "analysis/recovery/tally.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

static bool add_arm(struct results *results, int64_t run_id, const struct result_arm *arm,
                    struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO arm VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,?18)",
        err);
    if (statement == NULL) {
        return false;
    }
    char digest[17];
    snprintf(digest, sizeof(digest), "%016" PRIx64, arm->digest);
    bind_integer(statement, 1, run_id);
    bind_text(statement, 2, arm_name(arm->arm));
    bind_text(statement, 3, digest);
    bind_text(statement, 4, arm_outcome_name(arm->outcome));
    bind_count(statement, 5, arm->events);
    bind_integer(statement, 6, arm->sim_ns);
    bind_integer(statement, 7, arm->since_ns);
    bind_optional(statement, 8, arm->after_ns);
    bind_integer(statement, 9, arm->looked_ns);
    bind_count(statement, 10, arm->offered);
    bind_count(statement, 11, arm->good);
    bind_count(statement, 12, arm->attempts);
    bind_count(statement, 13, arm->ok);
    bind_count(statement, 14, arm->timeouts);
    bind_count(statement, 15, arm->unwanted);
    bind_real(statement, 16, metastability_ratio(arm));
    bind_real(statement, 17, metastability_amplification(arm));
    bind_real(statement, 18, metastability_useless(arm));
    return store_finish(results, statement, err);
}

static bool add_arm_window(struct results *results, int64_t run_id,
                           const struct result_arm_window *one, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results, "INSERT INTO arm_window VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)", err);
    if (statement == NULL) {
        return false;
    }
    const struct result_window *window = &one->window;
    bind_integer(statement, 1, run_id);
    bind_text(statement, 2, arm_name(one->arm));
    bind_integer(statement, 3, window->t_ns);
    bind_integer(statement, 4, window->duration_ns);
    bind_integer(statement, 5, window->offered);
    bind_integer(statement, 6, window->judged);
    bind_integer(statement, 7, window->good);
    bind_integer(statement, 8, window->attempts);
    bind_integer(statement, 9, window->ok);
    bind_integer(statement, 10, window->timeouts);
    bind_integer(statement, 11, window->unwanted);
    return store_finish(results, statement, err);
}

bool write_verdict(struct results *results, int64_t run_id, const struct run_result *result,
                   struct err *err)
{
    const struct result_arm *arm = metastability_outcome(result);
    if (result->metastability == METASTABILITY_NONE || arm == NULL) {
        return true;
    }
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO metastability VALUES(?1,?2,?3,?4,?5)", err);
    if (statement == NULL) {
        return false;
    }
    bool has_recovery = result->metastability == METASTABILITY_STABLE;
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    const bool is_stuck =
        tally_class(metastability_name(result->metastability),
                    doubled == NULL ? "" : arm_outcome_name(doubled->outcome)) == TALLY_STUCK;
    bind_integer(statement, 1, run_id);
    bind_text(statement, 2, metastability_name(result->metastability));
    bind_integer(statement, 3, arm->since_ns);
    bind_optional(statement, 4, has_recovery ? arm->after_ns : RESULT_RECOVERY_NEVER);
    bind_integer(statement, 5, arm->looked_ns);
    bool is_fine = store_finish(results, statement, err) &&
                   write_metric(results, run_id, "metastability.stuck", is_stuck, err) &&
                   write_metric(results, run_id, "metastability.goodput_ratio",
                                metastability_ratio(arm), err) &&
                   write_metric(results, run_id, "metastability.amplification",
                                metastability_amplification(arm), err) &&
                   write_metric(results, run_id, "metastability.useless_share",
                                metastability_useless(arm), err) &&
                   write_metric(results, run_id, "metastability.recovery_s",
                                has_recovery ? (double)arm->after_ns / 1e9 : (double)NAN, err);
    for (uint32_t i = 0; i < result->arms.count && is_fine; i++) {
        is_fine = add_arm(results, run_id, vec_at(&result->arms, i), err);
    }
    for (uint32_t i = 0; i < result->arm_windows.count && is_fine; i++) {
        is_fine = add_arm_window(results, run_id, vec_at(&result->arm_windows, i), err);
    }
    return is_fine;
}
