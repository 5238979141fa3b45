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
        sqlite3_stmt *statement =
            store_write(results,
                        "INSERT INTO estimate "
                        "VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,"
                        "?18,?19,?20,?21,?22,?23,?24,?25)",
                        err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_text(statement, 2, sums->service);
        bind_text(statement, 3, estimate_method_name(sums->method));
        bind_integer(statement, 4, i);
        bind_integer(statement, 5, sums->is_paired);
        bind_count(statement, 6, sums->count);
        bind_count(statement, 7, sums->lengths);
        bind_count(statement, 8, sums->hits);
        bind_count(statement, 9, sums->events);
        for (uint32_t n = 0; n < ARRAY_COUNT(numbers); n++) {
            bind_real(statement, 10 + (int)n, numbers[n]);
        }
        char digest[17];
        snprintf(digest, sizeof(digest), "%016llx", (unsigned long long)sums->worst_digest);
        bind_text(statement, 24, sums->worst_path);
        bind_text(statement, 25, digest);
        if (!store_finish(results, statement, err)) {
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
        sqlite3_stmt *statement = store_write(
            results,
            "INSERT INTO episode VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15)", err);
        if (statement == NULL) {
            return false;
        }
        snprintf(digest, sizeof(digest), "%016" PRIx64, episode->digest);
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, episode->class_);
        bind_integer(statement, 4, episode->number);
        bind_integer(statement, 5, episode->has_struck);
        bind_optional(statement, 6, episode->is_settled ? episode->is_recovered : -1);
        bind_integer(statement, 7, episode->at_ns);
        bind_integer(statement, 8, episode->outage_ns);
        bind_integer(statement, 9, episode->up_ns);
        bind_optional(statement, 10, episode->recovery_ns);
        bind_integer(statement, 11, episode->steady_ns);
        bind_integer(statement, 12, episode->steady_down_ns);
        bind_text(statement, 13, digest);
        bind_count(statement, 14, episode->events);
        bind_integer(statement, 15, episode->sim_ns);
        if (!store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

bool results_add_fleet_service(struct results *results, int64_t cell_id,
                               const struct results_fleet_service *service, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO fleet_service VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15) ON "
        "CONFLICT DO NOTHING",
        err);
    if (statement == NULL) {
        return false;
    }
    const double numbers[] = {service->failover_h, service->half_width, service->confidence};
    const double theory[] = {service->unavailability, service->outages_per_h, service->mttf_h,
                             service->month,          service->year,          service->decade};
    bind_integer(statement, 1, cell_id);
    bind_text(statement, 2, service->name);
    bind_integer(statement, 3, service->order);
    bind_integer(statement, 4, service->machines);
    bind_integer(statement, 5, service->needed);
    for (uint32_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        bind_real(statement, 6 + (int)i, numbers[i]);
    }
    bind_text(statement, 9, service->theory);
    for (uint32_t i = 0; i < ARRAY_COUNT(theory); i++) {
        bind_real(statement, 10 + (int)i, theory[i]);
    }
    return store_finish(results, statement, err);
}

bool results_add_fleet_estimator(struct results *results, int64_t cell_id, const char *asked,
                                 const char *why, bool is_sequential, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results, "INSERT INTO fleet_estimator VALUES(?1,?2,?3,?4) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    bind_text(statement, 2, asked);
    bind_text(statement, 3, why);
    bind_integer(statement, 4, is_sequential);
    return store_finish(results, statement, err);
}
