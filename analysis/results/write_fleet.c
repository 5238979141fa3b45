/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores fleet availability: a cell's fleet parameters, the theoretical values, and the result of
 * each replication of an estimate and each episode of a decomposition. */
#include "analysis/fleet/estimate.h"
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_run.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <stdio.h>

bool write_estimates(struct results *results, int64_t run_id, const struct run_result *result,
                     struct err *err)
{
    for (uint32_t i = 0; i < result->estimates.count; i++) {
        const struct estimate_sums *sums = vec_at(&result->estimates, i);
        const double numbers[] = ESTIMATE_NUMBERS(sums);
        char digest[17];
        snprintf(digest, sizeof(digest), "%016llx", (unsigned long long)sums->worst_digest);
        struct store_value row[25] = {as_integer(run_id),
                                      as_text(sums->service),
                                      as_text(estimate_method_name(sums->method)),
                                      as_integer(i),
                                      as_integer(sums->is_paired),
                                      as_count(sums->count),
                                      as_count(sums->lengths),
                                      as_count(sums->hits),
                                      as_count(sums->events),
                                      [23] = as_text(sums->worst_path),
                                      as_text(digest)};
        for (uint32_t n = 0; n < ARRAY_COUNT(numbers); n++) {
            row[9 + n] = as_real(numbers[n]);
        }
        if (!store_put(results,
                       "INSERT INTO estimate "
                       "VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,"
                       "?18,?19,?20,?21,?22,?23,?24,?25)",
                       row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

bool write_episodes(struct results *results, int64_t run_id, const struct run_result *result,
                    struct err *err)
{
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *episode = vec_at(&result->episodes, i);
        char digest[17];
        snprintf(digest, sizeof(digest), "%016" PRIx64, episode->digest);
        const struct store_value row[] = {
            as_integer(run_id),
            as_integer(i),
            as_text(episode->class_),
            as_integer(episode->number),
            as_integer(episode->has_struck),
            as_optional(episode->is_settled ? episode->is_recovered : -1),
            as_integer(episode->at_ns),
            as_integer(episode->outage_ns),
            as_integer(episode->up_ns),
            as_optional(episode->recovery_ns),
            as_integer(episode->steady_ns),
            as_integer(episode->steady_down_ns),
            as_text(digest),
            as_count(episode->events),
            as_integer(episode->sim_ns)};
        if (!store_put(
                results,
                "INSERT INTO episode VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15)",
                row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

bool results_add_fleet_service(struct results *results, int64_t cell_id,
                               const struct results_fleet_service *service, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id),
                                      as_text(service->name),
                                      as_integer(service->order),
                                      as_integer(service->machines),
                                      as_integer(service->needed),
                                      as_real(service->failover_h),
                                      as_real(service->half_width),
                                      as_real(service->confidence),
                                      as_text(service->theory),
                                      as_real(service->unavailability),
                                      as_real(service->outages_per_h),
                                      as_real(service->mttf_h),
                                      as_real(service->month),
                                      as_real(service->year),
                                      as_real(service->decade)};
    return store_put(
        results,
        "REPLACE INTO fleet_service VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15)",
        row, ARRAY_COUNT(row), err);
}

bool results_add_fleet_estimator(struct results *results, int64_t cell_id, const char *asked,
                                 const char *why, bool is_sequential, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id), as_text(asked), as_text(why),
                                      as_integer(is_sequential)};
    return store_put(results,
                     "INSERT INTO fleet_estimator VALUES(?1,?2,?3,?4) ON CONFLICT DO NOTHING", row,
                     ARRAY_COUNT(row), err);
}
