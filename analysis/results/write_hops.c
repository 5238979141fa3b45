/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the tables `hop` and `hop_window`. */
#include "analysis/results/write_run.h"

#include "analysis/results/store.h"
#include "sim/base/base.h"

#define COUNT_PARAMETERS "?,?,?,?,?,?,?,?,?,?,?,?,?,?,?"

static void bind_counts(sqlite3_stmt *statement, int first, const struct traffic_counts *counts)
{
    const int64_t values[] = {
        counts->connections,     counts->failed_connections, counts->bytes_sent,
        counts->bytes_received,  counts->unparsed_bytes,     counts->requests,
        counts->responses,       counts->failures,           counts->errors,
        counts->abandoned,       counts->in_flight,          counts->in_flight_max,
        counts->latency_ns_mean, counts->latency_ns_p50,     counts->latency_ns_p99,
    };
    _Static_assert(sizeof(values) == sizeof(*counts), "every figure has a column");
    for (uint32_t i = 0; i < ARRAY_COUNT(values); i++) {
        bind_optional(statement, first + (int)i, values[i]);
    }
}

static bool add_hop(struct results *results, int64_t run_id, const struct result_hop *hop,
                    uint32_t ord, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO hop VALUES(?,?,?,?,?,?,?,?," COUNT_PARAMETERS ")", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, run_id);
    bind_integer(statement, 2, ord);
    bind_integer(statement, 3, hop->is_load);
    bind_text(statement, 4, hop->caller);
    bind_text(statement, 5, hop->callee);
    bind_integer(statement, 6, hop->port);
    bind_text(statement, 7, hop->protocol[0] != '\0' ? hop->protocol : NULL);
    bind_integer(statement, 8, hop->duration_ns);
    bind_counts(statement, 9, &hop->counts);
    return store_finish(results, statement, err);
}

static bool add_window(struct results *results, int64_t run_id,
                       const struct result_hop_window *window, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO hop_window VALUES(?,?,?,?," COUNT_PARAMETERS ")", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, run_id);
    bind_integer(statement, 2, window->hop);
    bind_integer(statement, 3, window->t_ns);
    bind_integer(statement, 4, window->duration_ns);
    bind_counts(statement, 5, &window->counts);
    return store_finish(results, statement, err);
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
