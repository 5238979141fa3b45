/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the tables `hop` and `hop_window`. */
#include "analysis/results/write_run.h"

#include "analysis/results/store.h"
#include "sim/base/base.h"

#define COUNT_PARAMETERS "?,?,?,?,?,?,?,?,?,?,?,?,?,?,?"
#define COUNTS           (sizeof(struct traffic_counts) / sizeof(int64_t))

static void fill_counts(struct store_value row[COUNTS], const struct traffic_counts *counts)
{
    const int64_t values[] = {
        counts->connections,     counts->failed_connections, counts->bytes_sent,
        counts->bytes_received,  counts->unparsed_bytes,     counts->requests,
        counts->responses,       counts->failures,           counts->errors,
        counts->abandoned,       counts->in_flight,          counts->in_flight_max,
        counts->latency_ns_mean, counts->latency_ns_p50,     counts->latency_ns_p99,
    };
    static_assert(sizeof(values) == sizeof(*counts), "every figure has a column");
    for (uint32_t i = 0; i < ARRAY_COUNT(values); i++) {
        row[i] = as_optional(values[i]);
    }
}

static bool add_hop(struct results *results, int64_t run_id, const struct result_hop *hop,
                    uint32_t ord, struct err *err)
{
    struct store_value row[8 + COUNTS] = {as_integer(run_id),
                                          as_integer(ord),
                                          as_integer(hop->is_load),
                                          as_text(hop->caller),
                                          as_text(hop->callee),
                                          as_integer(hop->port),
                                          as_text(hop->protocol[0] != '\0' ? hop->protocol : NULL),
                                          as_integer(hop->duration_ns)};
    fill_counts(&row[8], &hop->counts);
    return store_put(results, "INSERT INTO hop VALUES(?,?,?,?,?,?,?,?," COUNT_PARAMETERS ")", row,
                     ARRAY_COUNT(row), err);
}

static bool add_window(struct results *results, int64_t run_id,
                       const struct result_hop_window *window, struct err *err)
{
    struct store_value row[4 + COUNTS] = {as_integer(run_id), as_integer(window->hop),
                                          as_integer(window->t_ns),
                                          as_integer(window->duration_ns)};
    fill_counts(&row[4], &window->counts);
    return store_put(results, "INSERT INTO hop_window VALUES(?,?,?,?," COUNT_PARAMETERS ")", row,
                     ARRAY_COUNT(row), err);
}

bool write_hops(struct results *results, int64_t run_id, const struct run_result *result,
                struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < result->hops.count && is_fine; i++) {
        is_fine = add_hop(results, run_id, vec_at(&result->hops, i), i, err);
    }
    for (uint32_t i = 0; i < result->hop_windows.count && is_fine; i++) {
        is_fine = add_window(results, run_id, vec_at(&result->hop_windows, i), err);
    }
    return is_fine;
}
