/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the result of one run: its row, and the rows that refer to it. */
#include "analysis/results/input_rows.h"
#include "analysis/results/results.h"
#include "analysis/results/share.h"
#include "analysis/results/store.h"
#include "analysis/results/sums.h"
#include "analysis/results/write_run.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"
#include "sim/spec/status.h"

#include <inttypes.h>
#include <stdio.h>

/* Rows lie in the order of ids, and what is written or read together should lie together: a million
 * runs all over the file would cost a page of each table for each. So 2^32 neighbouring seeds have
 * ids one after the other, from a hash on. */
int64_t results_run_id(const struct results *results, int64_t cell_id, uint64_t seed)
{
    const bool is_near = results->version > 1;
    const uint64_t words[2] = {(uint64_t)cell_id, is_near ? seed >> 32 : seed};
    const uint64_t hash = hash_bytes(words, sizeof(words)) >> 1;
    const uint64_t id = is_near ? (hash + (uint32_t)seed) & INT64_MAX : hash;
    return id == 0 ? 1 : (int64_t)id;
}

/* Which of the 64 runs with the ids from `first` on does the file have? */
static bool look_up(struct results *results, int64_t first, uint64_t *has, struct err *err)
{
    /* Within a transaction the file is locked once, and not for each question. */
    if (results->mode == RESULTS_APPEND && !store_begin(results, err)) {
        return false;
    }
    sqlite3_stmt *statement = store_prepare(
        results, "SELECT run_id FROM main.run WHERE run_id BETWEEN ?1 AND ?1+63", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, first);
    int rc;
    *has = 0;
    while ((rc = sqlite3_step(statement)) == SQLITE_ROW) {
        *has |= UINT64_C(1) << (sqlite3_column_int64(statement, 0) - first);
    }
    const bool is_fine = rc == SQLITE_DONE || store_fail(results, "read", err);
    sqlite3_reset(statement);
    return is_fine;
}

bool results_has_run(struct results *results, int64_t cell_id, uint64_t seed, bool *has,
                     struct err *err)
{
    const uint64_t run_id = (uint64_t)results_run_id(results, cell_id, seed);
    const uint64_t *known = map_find(&results->known, run_id / 64);
    uint64_t runs = 0;
    if (known != NULL) {
        runs = *known;
    } else if (look_up(results, (int64_t)(run_id / 64 * 64), &runs, err)) {
        map_put(&results->known, run_id / 64, runs);
    } else {
        return false;
    }
    *has = (runs >> run_id % 64 & 1) != 0;
    return true;
}

static bool add_run_row(struct results *results, int64_t run_id, int64_t cell_id,
                        const struct run_result *result, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO run VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,?18)",
        err);
    if (statement == NULL) {
        return false;
    }
    char hex[19];
    char digest[17];
    snprintf(digest, sizeof(digest), "%016" PRIx64, result->digest);
    bind_integer(statement, 1, run_id);
    bind_integer(statement, 2, cell_id);
    bind_text(statement, 3, store_hex(result->seed, hex));
    bind_text(statement, 4, verdict_name(result->verdict));
    bind_text(statement, 5, result->reason);
    bind_text(statement, 6, digest);
    bind_count(statement, 7, result->events);
    bind_integer(statement, 8, result->sim_ns);
    bind_count(statement, 9, result->offered);
    bind_count(statement, 10, result->attempts);
    bind_count(statement, 11, result->ok);
    bind_count(statement, 12, result->failed);
    bind_count(statement, 13, result->info);
    bind_integer(statement, 14, result->up_ns);
    bind_integer(statement, 15, result->measured_ns);
    bind_count(statement, 16, result->fault_total);
    bind_integer(statement, 17, result->is_metastable);
    bind_optional(statement, 18, result->recovery_ns);
    return store_finish(results, statement, err);
}

/* Violations that fail the run come first, so `ord` 0 is the most relevant. */
static bool add_violations(struct results *results, int64_t run_id, const struct run_result *result,
                           bool is_known, uint32_t *ord, struct err *err)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (violation->is_known != is_known) {
            continue;
        }
        sqlite3_stmt *statement = store_write(
            results,
            "INSERT INTO violation(run_id,ord,invariant,sim_ns,event_no,node,message,known,detail) "
            "VALUES(?1,?2,?3,?4,?5,?6,?7,?8,iif(?10='',json_object('signature',?9),"
            "json_object('signature',?9,'stack',?10)))",
            err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, (*ord)++);
        bind_text(statement, 3, violation->check);
        bind_integer(statement, 4, violation->time_ns);
        bind_integer(statement, 5,
                     violation->event == RESULT_EVENT_NONE ? -1 : (int64_t)violation->event);
        bind_text(statement, 6, violation->node_name[0] == '\0' ? NULL : violation->node_name);
        bind_text(statement, 7, violation->message);
        bind_integer(statement, 8, violation->is_known);
        bind_text(statement, 9,
                  violation->signature.text[0] == '\0' ? NULL : violation->signature.text);
        bind_text(statement, 10, violation->stack);
        if (!store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

static bool add_doubts(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *check = vec_at(&result->checks, i);
        if (!check->is_unknown || check->why[0] == '\0') {
            continue;
        }
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO doubt VALUES(?1,?2,?3,?4)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, check->name);
        bind_text(statement, 4, check->why);
        if (!store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

/* All in one statement: that costs a third of one for each. */
static bool write_metrics(struct results *results, int64_t run_id, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT OR FAIL INTO metric SELECT ?1, column1, column2 FROM (VALUES(?2,?3),(?4,?5),"
        "(?6,?7),(?8,?9),(?10,?11),(?12,?13),(?14,?15),(?16,?17),(?18,?19),(?20,?21),(?22,?23),"
        "(?24,?25)) WHERE column1 IS NOT NULL",
        err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, run_id);
    for (uint32_t i = 0; i < results->metric_count; i++) {
        bind_text(statement, (int)(2 * i + 2), results->metrics[i].name);
        bind_real(statement, (int)(2 * i + 3), results->metrics[i].value);
    }
    results->metric_count = 0;
    return store_finish(results, statement, err);
}

bool write_metric(struct results *results, int64_t run_id, const char *name, double value,
                  struct err *err)
{
    results->metrics[results->metric_count++] = (struct store_metric){name, value};
    return results->metric_count < METRICS_AT_ONCE || write_metrics(results, run_id, err);
}

/* Stores the metrics that cannot be derived from the columns of `run` or the cell's sums. */
static bool add_metrics(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    bool is_fine = true;
    if (result->latency.count > 0) {
        is_fine = write_metric(results, run_id, "latency_p50_ns",
                               (double)histogram_quantile(&result->latency, 500), err) &&
                  write_metric(results, run_id, "latency_p99_ns",
                               (double)histogram_quantile(&result->latency, 990), err);
    }
    if (is_fine && result->baseline_per_1000s >= 0) {
        is_fine = write_metric(results, run_id, "baseline_per_s",
                               (double)result->baseline_per_1000s / 1000, err);
    }
    if (is_fine && result->recovery_ns == RESULT_RECOVERY_UNKNOWN) {
        is_fine = write_metric(results, run_id, RESULT_UNKNOWN_RECOVERY, 1, err);
    }
    if (is_fine && result->cut_off > 0) {
        is_fine = write_metric(results, run_id, "cut_off", (double)result->cut_off, err);
    }
    if (is_fine && result->dropped > 0) {
        is_fine = write_metric(results, run_id, "dropped", (double)result->dropped, err);
    }
    for (uint32_t i = 0; i < result->metrics.count && is_fine; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        is_fine = write_metric(results, run_id, metric->name, metric->value, err);
    }
    return is_fine;
}

static bool add_unanswered(struct results *results, int64_t run_id, const struct run_result *result,
                           struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT && is_fine; i++) {
        if (result->unanswered[i] == 0) {
            continue;
        }
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO unanswered VALUES(?1,?2,?3)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_text(statement, 2, status_failure_name(i));
        bind_count(statement, 3, result->unanswered[i]);
        is_fine = store_finish(results, statement, err);
    }
    return is_fine;
}

static bool add_notes(struct results *results, int64_t run_id, const struct run_result *result,
                      struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < result->notes.count && is_fine; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO note VALUES(?1,?2,?3,?4,?5,?6,?7)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, note_kind_name(note->kind));
        bind_text(statement, 4, note->node);
        bind_text(statement, 5, note->subject);
        bind_text(statement, 6, note->text);
        bind_count(statement, 7, note->count);
        is_fine = store_finish(results, statement, err);
    }
    return is_fine;
}

/* {"38010880": 3}: the lower ends of the bins and what is in them. */
static void add_latency(struct text *text, const struct histogram *latency)
{
    text_add(text, "{");
    const struct histogram_span span = histogram_span(latency);
    for (uint32_t bin = span.first; bin < span.end; bin++) {
        if (latency->bins[bin] > 0) {
            text_printf(text, "%s\"%" PRIu64 "\":%" PRIu32, text->length > 1 ? "," : "",
                        histogram_bin_lo(bin), latency->bins[bin]);
        }
    }
    text_add(text, "}");
}

static bool add_regions(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    struct text latency;
    bool is_fine = true;
    text_init(&latency);
    for (uint32_t i = 0; i < result->regions.count && is_fine; i++) {
        const struct result_region *region = vec_at(&result->regions, i);
        const bool is_known = region->recovery_ns >= RESULT_RECOVERY_NEVER;
        sqlite3_stmt *statement = store_write(
            results, "INSERT INTO region VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12)", err);
        if (statement == NULL) {
            is_fine = false;
            break;
        }
        text_clear(&latency);
        add_latency(&latency, &region->latency);
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, region->name);
        bind_count(statement, 4, region->offered);
        bind_count(statement, 5, region->attempts);
        bind_count(statement, 6, region->ok);
        bind_count(statement, 7, region->cut_off);
        bind_integer(statement, 8, region->up_ns);
        bind_integer(statement, 9, region->measured_ns);
        bind_optional(statement, 10, is_known ? region->recovery_ns >= 0 : -1);
        bind_optional(statement, 11, region->recovery_ns);
        bind_text(statement, 12, text_of(&latency));
        is_fine = store_finish(results, statement, err);
    }
    text_release(&latency);
    return is_fine;
}

/* Stores a window's counts that are attributed to an operation's scheduled start. */
static bool add_window_good(struct results *results, int64_t run_id,
                            const struct result_window *window, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO window_good VALUES(?1,?2,?3,?4,?5,?6)", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, run_id);
    bind_integer(statement, 2, window->t_ns);
    bind_integer(statement, 3, window->judged);
    bind_integer(statement, 4, window->good);
    bind_integer(statement, 5, window->timeouts);
    bind_integer(statement, 6, window->unwanted);
    return store_finish(results, statement, err);
}

static bool add_windows(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    for (uint32_t i = 0; i < result->windows.count; i++) {
        const struct result_window *window = vec_at(&result->windows, i);
        sqlite3_stmt *statement = store_write(
            results, "INSERT INTO window VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, window->t_ns);
        bind_integer(statement, 3, window->duration_ns);
        bind_integer(statement, 4, window->offered);
        bind_integer(statement, 5, window->attempts);
        bind_integer(statement, 6, window->ok);
        bind_integer(statement, 7, (int64_t)window->failed + window->info);
        bind_optional(statement, 8, window->p50_ns);
        bind_optional(statement, 9, window->p99_ns);
        bind_real(statement, 10, window->in_flight);
        bind_integer(statement, 11, window->is_up);
        if (!store_finish(results, statement, err) ||
            !add_window_good(results, run_id, window, err)) {
            return false;
        }
    }
    return true;
}

static bool add_gauges(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->gauge_windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&result->gauge_windows, i);
        const struct result_gauge *gauge = vec_at(&result->gauges, window->gauge);
        sqlite3_stmt *statement = store_write(
            results, "INSERT INTO gauge VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_text(statement, 2, gauge->name);
        bind_text(statement, 3, gauge->node);
        bind_text(statement, 4, gauge->is_counter ? "counter" : "gauge");
        bind_integer(statement, 5, window->t_ns);
        bind_integer(statement, 6, gauge->window_ns);
        bind_count(statement, 7, window->count);
        bind_integer(statement, 8, window->sum);
        bind_integer(statement, 9, window->minimum);
        bind_integer(statement, 10, window->maximum);
        bind_integer(statement, 11, window->last);
        if (!store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

static bool add_faults(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct result_fault *fault = vec_at(&result->faults, i);
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO fault VALUES(?1,?2,?7,?3,?8,?4,?5,?6,NULL)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, fault->kind);
        bind_text(statement, 4, fault->target);
        bind_integer(statement, 5, fault->start_ns);
        bind_optional(statement, 6, fault->end_ns == INT64_MAX ? -1 : fault->end_ns);
        bind_text(statement, 7, fault->name);
        bind_text(statement, 8, fault->action);
        if (!store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

static bool add_effects(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < result->effects.count && is_fine; i++) {
        const struct result_effect *effect = vec_at(&result->effects, i);
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO fault_effect VALUES(?1,?2,?3,?4,?5,?6,?7)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, run_id);
        bind_integer(statement, 2, i);
        bind_text(statement, 3, effect->name);
        bind_count(statement, 4, effect->count.began);
        bind_count(statement, 5, effect->count.passed);
        bind_count(statement, 6, effect->count.changed);
        bind_integer(statement, 7, (int64_t)effect->count.reach);
        is_fine = store_finish(results, statement, err);
    }
    return is_fine;
}

static bool add_cost(struct results *results, int64_t run_id, const struct run_result *result,
                     const struct results_cost *cost, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO run_cost VALUES(?1,?2,?3,?4,?5)", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, run_id);
    bind_optional(statement, 2, cost->shard_id == 0 ? -1 : cost->shard_id);
    bind_integer(statement, 3, result->cpu_ns);
    bind_optional(statement, 4, cost->wall_ns == 0 ? -1 : cost->wall_ns);
    bind_optional(statement, 5, cost->rss_kib == 0 ? -1 : cost->rss_kib);
    return store_finish(results, statement, err);
}

static bool add_share(struct results *results, int64_t run_id, const struct run_result *result,
                      struct err *err)
{
    sqlite3_stmt *statement = store_write(results, "INSERT INTO run_share VALUES(?1,?2)", err);
    if (statement == NULL) {
        return false;
    }
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    share_encode(result, &bytes);
    bind_integer(statement, 1, run_id);
    const int rc = sqlite3_bind_blob(statement, 2, bytes.items, (int)bytes.count, SQLITE_TRANSIENT);
    vec_release(&bytes);
    ASSERT(rc == SQLITE_OK);
    return store_finish(results, statement, err);
}

bool results_add_run(struct results *results, int64_t cell_id, const struct run_result *result,
                     const struct results_cost *cost, bool *added, struct err *err)
{
    ASSERT(results != NULL);
    ASSERT(result != NULL);
    bool has = false;
    if (!results_has_run(results, cell_id, result->seed, &has, err)) {
        return false;
    }
    if (added != NULL) {
        *added = !has;
    }
    if (has) {
        return true;
    }
    int64_t run_id = results_run_id(results, cell_id, result->seed);
    uint32_t ord = 0;
    if (!add_run_row(results, run_id, cell_id, result, err) ||
        !add_violations(results, run_id, result, false, &ord, err) ||
        !add_violations(results, run_id, result, true, &ord, err) ||
        !add_doubts(results, run_id, result, err) || !add_metrics(results, run_id, result, err) ||
        !add_unanswered(results, run_id, result, err) || !add_notes(results, run_id, result, err) ||
        !input_rows_add(results, run_id, result, err) ||
        !add_regions(results, run_id, result, err) || !add_windows(results, run_id, result, err) ||
        !add_faults(results, run_id, result, err) || !add_effects(results, run_id, result, err) ||
        !add_gauges(results, run_id, result, err) || !write_hops(results, run_id, result, err) ||
        !write_estimates(results, run_id, result, err) ||
        !write_episodes(results, run_id, result, err) ||
        !write_verdict(results, run_id, result, err) || !write_metrics(results, run_id, err) ||
        !add_share(results, run_id, result, err) ||
        (cost != NULL && !add_cost(results, run_id, result, cost, err))) {
        return false;
    }
    if (!sums_add(results, cell_id, result, err)) {
        return false;
    }
    *map_find(&results->known, (uint64_t)run_id / 64) |= UINT64_C(1) << run_id % 64;
    results->runs_since_commit++;
    bool is_due =
        results->commit_every > 0 && results->runs_since_commit % results->commit_every == 0;
    return !is_due || results_commit_soon(results, err);
}

bool results_add_recheck(struct results *results, int64_t cell_id, uint64_t seed, uint64_t digest,
                         int64_t shard_id, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO recheck VALUES(?1,?2,?3) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    char hex[17];
    snprintf(hex, sizeof(hex), "%016" PRIx64, digest);
    bind_integer(statement, 1, results_run_id(results, cell_id, seed));
    bind_optional(statement, 2, shard_id == 0 ? -1 : shard_id);
    bind_text(statement, 3, hex);
    return store_finish(results, statement, err);
}

bool results_set_metastable(struct results *results, int64_t cell_id, uint64_t seed,
                            bool is_metastable, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "UPDATE run SET metastable=?2 WHERE run_id=?1", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, results_run_id(results, cell_id, seed));
    bind_integer(statement, 2, is_metastable);
    return store_finish(results, statement, err);
}
